"""Finds a student's Raft in the uploads, and reads it without generated and system files."""

import re
import unicodedata
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from book.common import saved
from book.common.refusal import Refusal
from book.exercises import model
from book.grading.copies import Work, is_environment, is_tool_output
from book.grading.handed_in import MAX_FILE_BYTES, is_junk_file

RUN, BUILD = "run.sh", "build.sh"
CPP = (".cpp", ".cc", ".cxx")
MAKEFILES = ("Makefile", "makefile", "GNUmakefile")
CMAKE, CARGO = "CMakeLists.txt", "Cargo.toml"
ENTRY_FILES = (RUN, *MAKEFILES, CMAKE, CARGO, "go.mod", "node.py", "Node.java")
# Languages that need a run.sh.
OTHER_SOURCES = (".c", ".cs", ".ex", ".hs", ".js", ".kt", ".ml", ".rb", ".rs", ".scala", ".ts")
GENERATED_FOLDERS = ("raftcheck-out", "__pycache__", "venv", "target", "build")
GENERATED_FILES = (".o", ".gch", ".class", ".pyc", ".exe")
# The magic numbers of Linux and macOS executables.
PROGRAMS = (b"\x7fELF", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe")
LAYOUTS = "a node.py, Makefile, CMakeLists.txt, go.mod, Cargo.toml, run.sh or Java files"
TEST_PATH = re.compile(r"(^|[/_-])(?i:(unit)?tests?|testdata)($|[/_.-])|Tests?\.java$")
# A run.sh that only calls `cargo run`, which cannot work in a node's read-only folder.
CARGO_RUN = re.compile(
    rb"(((#|cd |set ).*|\r)?\n)*(exec )?cargo run( -q| --quiet| --release| --offline)*\s*"
)
# A project has each of these once: the definition of its node, and the call that starts the node.
NODE_MARKERS = (
    re.compile(rb"(?m)^(?:public )?(?:class|type) Node\b(?!;)"),
    re.compile(rb"(?m)^[ \t]*(?:Host::|Host\.|glue\.)?serve\("),
)
VENDOR = "vendor"  # cargo verifies the checksum of every file in this folder
LIBRARY_FOLDERS = (VENDOR, "third_party", "external")
LIBRARIES = ".libraries"  # the folder in which the build finds `Project.libraries`
INSTALLERS = ("pip", "setuptools", "pkg_resources", "distutils-precedence.pth")


@dataclass(frozen=True)
class Project:
    """A student's sources. `kind` selects how they are built, and `guess` explains why the grader
    may have misread the project. `dropped` lists what was left out, and a folder there ends with a
    slash. `libraries` are the packages of the virtual environment in the folder `environment`."""

    kind: str
    files: dict[str, bytes]
    label: str = field(default="", compare=False)
    guess: str = field(default="", compare=False)
    dropped: tuple[str, ...] = field(default=(), compare=False)
    environment: str = field(default="", compare=False)
    libraries: dict[str, bytes] = field(default_factory=dict, compare=False)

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
                parents = [parent for _, parent in folders if parent in folder.parents]
                found.append(_with_outer_environment(project, parents))
    tests = [project for project in found if is_test(project.label)]
    if tests and len(found) == len(tests) + 1:
        (project,) = (project for project in found if project not in tests)
        return [replace(project, guess=f"{tests[0].label} was taken for tests, and not graded")]
    return found


def files_in(work: Work) -> set[Path]:
    """The files in the folders of all projects."""
    folders = tuple("" if it.label == "." else f"{it.label}/" for it in find(work))
    return {it for name, it in work.files if name.startswith(folders) and _may_be_project(name)}


def is_test(path: str) -> bool:
    return bool(TEST_PATH.search(path))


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
    files = (p for p in folder.iterdir() if _is_plain_file(p) and not is_junk_file(p.name))
    return [path.name for path in files if not _is_from_cmake(path)]


def _is_from_cmake(file: Path) -> bool:
    is_generated = file.name == "Makefile" and _start(file).startswith(b"# CMAKE generated file")
    return is_generated or file.name == "CMakeCache.txt"


def _start(file: Path, size: int = MAX_FILE_BYTES) -> bytes:
    with file.open("rb") as stream:
        return stream.read(size)


def _is_plain_file(path: Path) -> bool:
    return path.is_file() and not path.is_symlink()


def _kinds(folder: Path) -> list[str]:
    """Returns the kinds of project, such as "make" or "go", that the folder's files match."""
    names = _names(folder)
    # A script that calls raftcheck is the student's own test, and does not start a node.
    if RUN in names and b"raftcheck --" not in _start(folder / RUN):
        is_cargo = CARGO in names and CARGO_RUN.fullmatch(_start(folder / RUN))
        return ["cargo" if is_cargo else "scripts"]
    makefile = next((folder / name for name in MAKEFILES if name in names), None)
    if makefile and CMAKE in names and b"cmake" in _start(makefile):
        makefile = None  # it only calls CMake
    has = {
        "make": makefile and any(path.suffix in (*CPP, ".c") for path in _walk(folder)),
        "cmake": CMAKE in names,
        "cargo": CARGO in names,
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
    entry file is probably another version of the project, unless it is a library or a module."""
    if not folder.is_relative_to(root):
        return False
    parts = folder.relative_to(root).parts
    repeated = {*ENTRY_FILES} & {*_names(folder)} & {*_names(root)}
    if not repeated or parts[0] in LIBRARY_FOLDERS:
        return True
    manifests = b"".join(_start(root / name) for name in repeated & {CMAKE, CARGO})
    mention = rf"(?i)(add_subdirectory\s*\(|members\s*=|path\s*=)[^)\]]*\b{re.escape(parts[0])}\b"
    return bool(re.search(mention, manifests.decode(errors="replace")))


def _walk(folder: Path, is_vendored: bool = False) -> Iterator[Path]:
    """Yields the files and links in `folder`, and the subfolders that are empty or left out."""
    for path in sorted(folder.iterdir()):
        is_kept = is_vendored or not _is_left_out(path)
        if is_kept and path.is_dir() and not path.is_symlink() and any(path.iterdir()):
            yield from _walk(path, is_vendored or _is_vendor(path))
        else:
            yield path


def _is_vendor(folder: Path) -> bool:
    return folder.name == VENDOR and (folder.parent / CARGO).is_file()


def _is_left_out(path: Path) -> bool:
    if path.is_symlink() or (is_junk_file(path.name) and path.name != ".cargo"):
        return True
    if path.is_dir():
        return path.name in GENERATED_FOLDERS or is_tool_output(path)
    if not path.is_file() or path.suffix in GENERATED_FILES:
        return True
    return _is_from_cmake(path) or _start(path, 4) in PROGRAMS


def _is_readable(path: Path) -> bool:
    return _is_plain_file(path) and path.stat().st_size <= MAX_FILE_BYTES


def _read(label: str, root: Path, kinds: list[str]) -> Project:
    files, dropped = {}, {}
    for path in _walk(root):
        name = "/".join(map(_repaired, path.relative_to(root).parts))
        # make's dependency files name headers on the student's computer.
        is_stale = path.suffix == ".d" and kinds[0] == "make"
        if _is_readable(path) and _is_vendor(root / name.partition("/")[0]):
            files[name] = path.read_bytes()
        elif _is_readable(path) and not _is_left_out(path) and not is_stale:
            files[name] = _normalised(path.read_bytes())
        else:
            dropped[name + "/" * (path.is_dir() and not path.is_symlink())] = path
    guess = next(filter(None, (_why_needed(*each, files) for each in dropped.items())), "")
    if len(kinds) > 1:
        guess = f"it could be built in several ways ({', '.join(kinds)})"
    elif not _kinds(root):
        guess = f"it does not have {LAYOUTS}, so the grader guessed how to start it"
    project = Project(kinds[0], files, label or ".", guess or _versions(files), tuple(dropped))
    for name, path in dropped.items():
        if kinds[0] in ("python", "scripts") and name.endswith("/") and is_environment(path):
            return replace(project, environment=name.rstrip("/"), libraries=_libraries(path))
    return project


def _versions(files: dict[str, bytes]) -> str:
    """Returns a remark if the student's work may be in an unused file, such as `node (1).py`."""
    sources = {p: data for p, data in files.items() if not is_test(p) and not p.endswith(".md")}
    for marker in NODE_MARKERS:
        paths = {data: path for path, data in sources.items() if marker.search(data)}.values()
        if len(paths) > 1:
            return f"it has several versions of the node ({', '.join(paths)}), and only one ran"
    return ""


def _with_outer_environment(project: Project, parents: list[Path]) -> Project:
    """Adds the nearest virtual environment in `parents`, for sources in a folder such as src/."""
    if project.kind == "python" and not project.environment:
        for path in (path for parent in reversed(parents) for path in sorted(parent.iterdir())):
            if not path.is_symlink() and is_environment(path):
                return replace(project, environment=".venv", libraries=_libraries(path))
    return project


def _why_needed(name: str, path: Path, files: dict[str, bytes]) -> str:
    """Returns a remark if the project may fail because this file was left out."""
    if path.is_symlink():
        return f"the symbolic link {name} was left out"
    if not path.is_file() or "." not in path.name:
        return ""
    sources = (*CPP, ".h", ".hpp", ".a", ".go", ".java", ".jar", ".py")
    if path.suffix in sources and not _is_readable(path):
        return f"{name} was left out because it is larger than {MAX_FILE_BYTES // 1000} kB"
    quoted = re.compile(rb"[\"'/]%s[\"']" % re.escape(path.name.encode(errors="replace")))
    user = next((source for source, data in files.items() if quoted.search(data)), "")
    return user and f"{name} was left out, but {user} names it"


def _libraries(environment: Path) -> dict[str, bytes]:
    return {
        str(path.relative_to(packages)): path.read_bytes()
        for packages in _walk(environment)
        if packages.name == "site-packages" and packages.is_dir() and not packages.is_symlink()
        for path in _walk(packages, is_vendored=True)  # a package may have a folder named build
        if _is_readable(path) and not _is_left_out(path)
        if path.relative_to(packages).parts[0] not in INSTALLERS
    }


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
