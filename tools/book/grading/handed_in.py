"""Reads a student's files for one exercise. The grader and the handouts share this file."""

from collections.abc import Collection
from pathlib import Path

from book.common import saved
from book.common.refusal import Refusal
from book.grading.invalid_submission import InvalidSubmission

MAX_FILE_BYTES = 1_000_000  # the maximum size of a file, in bytes
GIVEN = "given"  # a handout's folder of supplied build files, beside the student's files
# The files and folders that come with an exercise, and so are not reported as ignored.
SUPPLIED = (
    *("BRIEF.txt", "test.cpp", "program.cpp", "scenario.txt", "conversation.txt", GIVEN),
    *("compile_commands.json", "compile_flags.txt", "CMakeLists.txt"),
)
SYSTEM_FILES = ("__macosx", "thumbs.db", "desktop.ini")


def is_junk_file(name: str) -> bool:
    """Returns whether an operating system or an editor has created a file of this name."""
    return name.startswith(".") or name.endswith("~") or name.lower() in SYSTEM_FILES


def files(practice: Path, name: str, paths: Collection[str]) -> dict[str, str]:
    """Reads the files of the exercise `name`. Raises InvalidSubmission for links, special and
    oversized files."""
    wanted = [saved.in_any_case(practice / name / path) for path in paths]
    folders = {parent for path in wanted for parent in path.parents if practice in parent.parents}
    for path in [*sorted(folders), *wanted]:
        shown = path.relative_to(practice)
        if path.is_symlink():
            raise InvalidSubmission(f"{shown} is a symbolic link", "replace it with a regular file")
        if path.exists() and not (path.is_file() if path in wanted else path.is_dir()):
            raise InvalidSubmission(f"{shown} is not a file", "replace it with a regular file")
        if path.is_file() and path.stat().st_size > MAX_FILE_BYTES:
            raise InvalidSubmission(
                f"{shown} is larger than {MAX_FILE_BYTES // 1000} kB", "submit only text files"
            )
    return {path: _text(practice, f"{name}/{path}") for path in paths}


def _text(practice: Path, path: str) -> str:
    try:
        return saved.text(saved.in_any_case(practice / path).read_bytes(), path)
    except FileNotFoundError:
        raise InvalidSubmission(
            f"{path} is missing", "your answer must have exactly this path"
        ) from None
    except Refusal as refusal:
        raise InvalidSubmission(refusal.message, refusal.remedy) from None


def describe_ignored(directory: Path, paths: Collection[str]) -> str:
    """Returns a line that names the files that are not graded, or "" if there are none."""
    found = [
        path.relative_to(directory) for path in sorted(directory.rglob("*")) if not path.is_dir()
    ]
    read = {saved.in_any_case(directory / path) for path in paths}
    others = [
        str(path)
        for path in found
        if directory / path not in read
        and path.parts[0] not in SUPPLIED
        and ".bak" not in path.name
        if not any(map(is_junk_file, path.parts))
    ]
    names = ", ".join(others[:5])
    return f"\nignored because they are not part of the exercise: {names}" if others else ""
