"""Unpacks a student's zip or tar file. Both formats get the same limits and path checks."""

import bz2
import gzip
import lzma
import re
import stat
import tarfile
import tempfile
import zipfile
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Any

from book.common.saved import printable
from book.grading.handed_in import MAX_FILE_BYTES, is_junk_file
from book.grading.invalid_submission import InvalidSubmission

MAX_FILES = 10_000  # the maximum number of files in an archive
MAX_TOTAL_BYTES = 200_000_000  # their maximum total size
TAR_BYTES_PER_FILE = 2048  # headers and padding
ZIP_RECORD = b"PK\x01\x02"  # begins each record of a zip's central directory
# Canvas and browsers number a second upload as raft.tar-1.gz or raft.tar (1).gz.
SUFFIX = re.compile(r"(?i)\.(zip|tgz|tbz2?|txz|tar|tar(-\d+| ?\(\d+\))?\.(gz|bz2|xz))$")
DECOMPRESSORS: dict[bytes, Callable[..., Any]] = {
    b"\x1f\x8b": gzip.open,
    b"BZh": bz2.open,
    b"\xfd7zXZ": lzma.open,
}
BROKEN = (
    *(zipfile.BadZipFile, tarfile.TarError, zlib.error, lzma.LZMAError),
    *(RuntimeError, OSError, EOFError, ValueError, OverflowError, MemoryError),
)


@dataclass(frozen=True)
class Entry:
    """A folder's name ends with a slash. `read` is None for a link, a device or a pipe."""

    name: str
    size: int = 0
    read: Callable[[], bytes] | None = None


def is_archive(path: Path) -> bool:
    return bool(SUFFIX.search(path.name)) and not path.is_dir()


def unpack(file: Path, root: Path) -> list[str]:
    """Unpacks regular files within the size limits. Any other file becomes a dangling link, so
    that reading the answer reports it. Returns the paths that occur again with different contents;
    the last version is the one that remains."""
    repeated = []
    try:
        with _entries(file) as entries:
            if len(entries) > MAX_FILES:
                raise InvalidSubmission(
                    f"{file.name} contains too many files", f"the limit is {MAX_FILES}"
                )
            if sum(entry.size for entry in entries) > MAX_TOTAL_BYTES:
                raise _too_large(file)
            for entry in entries:
                target = _target(file, entry, root)
                earlier = target.read_bytes() if target.is_file() else None
                _write(entry, target, root)
                if earlier is not None and earlier != target.read_bytes():
                    repeated.append(target.relative_to(root).as_posix())
    except BROKEN as error:
        raise InvalidSubmission(
            f"{file.name} can't be unpacked: {error}", "ask the student to submit it again"
        ) from None
    return [path for path in repeated if not any(map(is_junk_file, path.split("/")))]


def unpack_unambiguous(file: Path, root: Path) -> None:
    """Like `unpack`, but rejects an archive that has two versions of a file."""
    if repeated := unpack(file, root):
        raise InvalidSubmission(
            printable(f"{file.name} has {repeated[0]} twice, with different contents"),
            "create a new archive that has only the version you want",
        )


def _too_large(file: Path) -> InvalidSubmission:
    return InvalidSubmission(f"{file.name} is too large", "submit only text files")


def _target(file: Path, entry: Entry, root: Path) -> Path:
    name = entry.name.replace("\\", "/")  # Windows PowerShell writes backslashes
    if ".." in Path(name).parts or Path(name).is_absolute():
        raise InvalidSubmission(
            f"{file.name} contains a path that leads outside the archive: {name}"
        )
    return root / name


def _write(entry: Entry, target: Path, root: Path) -> None:
    if entry.name.endswith(("/", "\\")) or target == root:
        target.mkdir(parents=True, exist_ok=True)
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    if entry.read is None:
        target.symlink_to("nowhere")
    elif entry.size <= MAX_FILE_BYTES or is_archive(target):
        target.write_bytes(entry.read())
    else:
        with target.open("wb") as large:
            large.truncate(entry.size)  # rejected later by its size


@contextmanager
def _entries(file: Path) -> Iterator[list[Entry]]:
    """Recognizes the format by the contents, because students rename archives."""
    with file.open("rb") as stream:
        start = stream.read(tarfile.BLOCKSIZE)
    opener = next((it for magic, it in DECOMPRESSORS.items() if start.startswith(magic)), None)
    is_tar = opener or start[257:].startswith(b"ustar")
    if not is_tar and (start.startswith(b"PK") or file.suffix.lower() == ".zip"):
        with zipfile.ZipFile(file) as zipped:
            yield list(_zip_entries(zipped))
        return
    # Decompressing first limits the headers too, which tarfile would read whatever their size.
    with (opener or open)(file, "rb") as stream, tempfile.TemporaryFile() as plain:
        while chunk := stream.read(1 << 20):
            plain.write(chunk)
            if plain.tell() > MAX_TOTAL_BYTES + MAX_FILES * TAR_BYTES_PER_FILE:
                raise _too_large(file)
        plain.seek(0)
        with tarfile.TarFile(fileobj=plain, encoding="utf-8", errors="replace") as archive:
            entries = list(islice(_tar_entries(archive), MAX_FILES + 1))
            plain.seek(archive.offset)  # tarfile takes a damaged header for the archive's end
            if len(entries) <= MAX_FILES and set(plain.read(tarfile.BLOCKSIZE)) != {0}:
                raise EOFError("it is damaged or incomplete")
            yield entries


def _zip_entries(archive: zipfile.ZipFile) -> Iterator[Entry]:
    for member in archive.infolist():
        # If a record's length is damaged, zipfile takes the next files' records for its comment.
        if ZIP_RECORD in member.comment:
            raise zipfile.BadZipFile("its list of files is damaged")
        if stat.S_ISLNK(member.external_attr >> 16):
            yield Entry(member.filename)
        elif not member.filename.startswith("__MACOSX/"):
            yield Entry(member.filename, member.file_size, partial(archive.read, member))


def _tar_entries(archive: tarfile.TarFile) -> Iterator[Entry]:
    def read(member: tarfile.TarInfo) -> bytes:
        stream = archive.extractfile(member)
        assert stream
        return stream.read()

    files: dict[str, Entry] = {}
    for member in archive:
        if member.isfile() and member.size >= 0:
            files[member.name] = Entry(member.name, member.size, partial(read, member))
            yield files[member.name]
        elif member.islnk() and member.linkname in files:
            yield replace(files[member.linkname], name=member.name)
        else:
            yield Entry(member.name + "/" * member.isdir())
