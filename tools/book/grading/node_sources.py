"""Finds a student's Raft in the uploads, and reads it without generated and system files."""

from __future__ import annotations

import unicodedata
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from book.common import saved
from book.common.refusal import Refusal
from book.exercises import model
from book.grading.copies import Work
from book.grading.handed_in import MAX_FILE_BYTES, is_junk_file

RUN, BUILD = "run.sh", "build.sh"
CPP = (".cpp", ".cc", ".cxx")
MAKEFILES = ("Makefile", "makefile", "GNUmakefile")
ENTRY_FILES = (RUN, *MAKEFILES, "go.mod", "node.py", "Node.java")
# Languages that need a run.sh.
OTHER_SOURCES = (".c", ".cs", ".ex", ".hs", ".js", ".kt", ".ml", ".rb", ".rs", ".scala", ".ts")
GENERATED_FOLDERS = ("raftcheck-out", "__pycache__", "venv", "target", "build")
GENERATED_FILES = (".o", ".gch", ".class", ".pyc", ".exe")
# The magic numbers of Linux and macOS executables.
PROGRAMS = (b"\x7fELF", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe")
LAYOUTS = "a node.py, a Makefile, a go.mod, Java files or a run.sh"


@dataclass(frozen=True)
class Project:
    """A student's sources. `kind` selects how they are built, and `guess` explains why the grader
    may have misread the project."""

    kind: str
    files: dict[str, bytes]
    label: str = field(default="", compare=False)
    guess: str = field(default="", compare=False)

    def named(self, *suffixes: str) -> list[str]:
        return [path for path in self.files if path.endswith(suffixes)]


def find(work: Work) -> list[Project]:
    """The different projects in the uploads, the outermost first."""
    folders = [(label, folder) for label, folder in work.folders if _may_be_project(label)]
    kinds = {folder: _kinds(folder) for _, folder in folders}
    if not any(kinds.values()):
        kinds = {folder: _guessed_kinds(folder) for _, folder in folders}
    roots: list[Path] = []
    found: list[Project] = []
    for label, folder in folders:
        if kinds[folder] and not any(_is_part_of(folder, root) for root in roots):
            roots.append(folder)
            if (project := _read(label, folder, kinds[folder])) not in found:
                found.append(project)
    return found


def has_other_sources(work: Work) -> bool:
    return any(path.suffix in OTHER_SOURCES for label, path in work.files if _may_be_project(label))


def _may_be_project(label: str) -> bool:
    """Whether the path is outside all exercise folders and all generated folders."""
    parts = label.split("/")
    return not {*parts} & {*GENERATED_FOLDERS} and not any(
        (model.EXERCISES / chapter / name / model.FILE).is_file()
        for chapter, name in zip(parts, parts[1:])
    )


def _names(folder: Path) -> list[str]:
    return [p.name for p in folder.iterdir() if _is_plain_file(p) and not is_junk_file(p.name)]


def _is_plain_file(path: Path) -> bool:
    return path.is_file() and not path.is_symlink()


def _kinds(folder: Path) -> list[str]:
    """Returns the kinds of project, such as "make" or "go", that the folder's files match."""
    names = _names(folder)
    # A script that calls raftcheck is the student's own test, and does not start a node.
    if RUN in names and b"raftcheck --" not in (folder / RUN).read_bytes()[:MAX_FILE_BYTES]:
        return ["scripts"]
    has = {
        "make": any(name in MAKEFILES for name in names)
        and any(path.suffix in (*CPP, ".c") for path in folder.rglob("*")),
        "go": any(name == "go.mod" or name.endswith(".go") for name in names),
        "python": "node.py" in names,
        "java": any(name.endswith(".java") for name in names) or any(folder.glob("src/**/*.java")),
    }
    return [kind for kind, is_present in has.items() if is_present]


def _guessed_kinds(folder: Path) -> list[str]:
    suffixes = {Path(name).suffix for name in _names(folder)}
    return ["cpp"] if suffixes & {*CPP} else ["python"] if ".py" in suffixes else []


def _is_part_of(folder: Path, root: Path) -> bool:
    """Whether `folder` belongs to the project at `root`. A subfolder that repeats the project's
    entry file is probably another version of the project."""
    return folder.is_relative_to(root) and not {*ENTRY_FILES} & {*_names(folder)} & {*_names(root)}


def _read(label: str, root: Path, kinds: list[str]) -> Project:
    files, guess = {}, ""
    for path in sorted(root.rglob("*")):
        parts = path.relative_to(root).parts
        if any(map(is_junk_file, parts)) or {*parts[:-1]} & {*GENERATED_FOLDERS}:
            continue
        name = "/".join(map(_repaired, parts))
        if path.is_symlink():
            guess = f"the symbolic link {name} was left out"
        elif not path.is_file() or path.suffix in GENERATED_FILES:
            continue
        elif path.suffix == ".d" and kinds[0] == "make":
            continue  # make's dependency files name headers on the student's computer
        elif path.stat().st_size <= MAX_FILE_BYTES:
            if not (data := path.read_bytes()).startswith(PROGRAMS):
                files[name] = _normalised(data)
        elif path.suffix in (*CPP, ".h", ".hpp", ".a", ".go", ".java", ".jar", ".py"):
            guess = f"{name} was left out because it is larger than {MAX_FILE_BYTES // 1000} kB"
    if len(kinds) > 1:
        guess = f"it could be built in several ways ({', '.join(kinds)})"
    elif not _kinds(root):
        guess = f"it does not have {LAYOUTS}, so the grader guessed how to start it"
    return Project(kinds[0], files, label or ".", guess)


def _repaired(name: str) -> str:
    """Repairs a file name from a macOS zip file, whose unmarked UTF-8 was decoded as CP437."""
    with suppress(UnicodeError):
        name = name.encode("cp437").decode("utf-8")
    return unicodedata.normalize("NFC", name)


def _normalised(data: bytes) -> bytes:
    """Text becomes UTF-8 with LF line ends. Other files, such as libraries, stay unchanged."""
    try:
        return saved.text(data, "").encode("utf-8")
    except Refusal:
        return data
