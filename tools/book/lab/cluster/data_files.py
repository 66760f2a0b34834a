"""The log and the snapshots of a stopped member, and the faults that a disk can inflict on them."""

import os
import random
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

SECTOR = 512  # bytes
BLOCK = 1 << 20  # bytes that are read at a time
ENTRY, STATE = 2, 3  # record types of the write-ahead log
DATA = (".wal", ".snap", ".snap.db")
KINDS = ("zero", "flip", "truncate", "delete", "older")


@dataclass(frozen=True)
class Content:
    """A file without the zeros at its end, which are most of a preallocated log segment."""

    used: bytes
    size: int


Files = Mapping[str, Content]


@dataclass(frozen=True)
class DiskFault:
    """One fault in one file."""

    kind: str
    name: str
    content: Content | None  # what the file holds afterwards; None if it is deleted
    offset: int = 0

    def __str__(self) -> str:
        return f"fault {self.kind!r} in {self.name} at offset {self.offset}"


def read(folder: Path) -> dict[str, Content]:
    """Reads every file of a directory."""
    files, zeros = {}, bytes(BLOCK)
    for path in folder.iterdir():
        used = bytearray()
        with path.open("rb") as file:
            while block := file.read(BLOCK):
                if block != zeros:
                    used += bytes(file.tell() - len(block) - len(used)) + block
            files[path.name] = Content(bytes(used.rstrip(b"\0")), file.tell())
    return files


def write(folder: Path, changes: Mapping[str, Content | None]) -> None:
    """Replaces or deletes files, and fsyncs them so that a later power cut does not undo it."""
    for name, content in changes.items():
        if content is None:
            (folder / name).unlink()
            continue
        with (folder / name).open("wb") as file:
            if content.size:
                os.posix_fallocate(file.fileno(), 0, content.size)
            file.write(content.used)
            file.flush()
            os.fsync(file.fileno())
    directory = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)


def newest_segment(files: Files) -> str:
    return max((name for name in files if name.endswith(".wal")), default="")


def snapshot_indexes(files: Files) -> list[int]:
    return [int(name[17:33], 16) for name in files if name.endswith(".snap")]


def protected_bytes(segment: bytes) -> int:
    """Returns how many bytes, in whole sectors, are provably not part of the last write.

    A hard state that follows an entry ends a write, so any further record starts another one."""
    records, at = [], 0
    while at + 10 <= len(segment) and (size := int.from_bytes(segment[at : at + 7], "little")):
        records.append((at, segment[at + 9]))
        at += 8 + size + -size % 8
    ends = [
        start
        for (start, first), (_, second) in zip(records[:-2], records[1:-1], strict=True)
        if (first, second) == (ENTRY, STATE)
    ]
    return max(ends, default=0) // SECTOR * SECTOR


def choose(files: Files, earlier: Files, rng: random.Random) -> DiskFault | None:
    """Returns a fault that changes `files`, or None if this attempt found none. `earlier` is an
    older state of the directory. Zeros and flipped bits spare the last writes of the log, where
    they would look like a torn write."""
    segment, kind = newest_segment(files), rng.choice(KINDS)
    names = sorted(name for name in files if name.endswith(DATA))
    name = rng.choice([segment, rng.choice(names)])
    content = files[name]
    is_tail_spared = name == segment and kind in ("zero", "flip")
    limit = protected_bytes(content.used) if is_tail_spared else len(content.used)
    if not limit:
        return None
    at = rng.randrange(limit)
    sector = at - at % SECTOR
    used = bytearray(content.used)
    if kind == "delete":
        return DiskFault(kind, name, None)
    if kind == "truncate":
        return DiskFault(kind, name, Content(content.used[:sector].rstrip(b"\0"), sector), sector)
    if kind == "older":
        older = _older_copy(name, {**files, **earlier})
        return DiskFault(kind, name, older) if older and older != content else None
    if kind == "flip":
        used[at] ^= 1 << rng.randrange(8)
    else:
        at, used[sector : sector + SECTOR] = sector, bytes(SECTOR)
    changed = Content(bytes(used.rstrip(b"\0")), content.size)
    return DiskFault(kind, name, changed, at) if changed != content else None


def _older_copy(name: str, earlier: Files) -> Content | None:
    """Returns an older version of the file, if there is one. Snapshot files never change, so the
    corresponding file of the previous snapshot is used for them."""
    if name.endswith(".wal"):
        return earlier[name]
    suffix = name[name.index(".") :]
    older = [each for each in earlier if each < name and each.endswith(suffix)]
    return earlier[max(older)] if older else None
