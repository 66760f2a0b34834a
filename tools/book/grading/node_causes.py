"""Reads from a failed project's output and sources why it failed, and what the teacher can do.

No list of errors is complete, so a crash is withheld even if nothing here recognizes it.
"""

import re
from pathlib import PurePath
from statistics import mode

from book.grading.node_sources import CPP, OTHER_SOURCES, Project, is_test
from book.raftcheck import program

ERROR = re.compile(
    r"(?i:error|exception)(?: ?\[\w+\])?:|^Exception in|^CMake Error|^panic:|panicked at"
    r"|^[\w.]+(?:Error|Exception)\b|undefined reference|multiple definition|^\S+\.(?:go|mod):\d+:"
)
SOURCES = (".py", ".go", ".java", ".h", ".hpp", ".mjs", *CPP, *OTHER_SOURCES)
# Code that lets a node continue after an exception, an error value or a missing file.
HANDLER = re.compile(
    r"^\s*(?:except\b.*:|except \(|rescue\b)|\bcatch\s*[({]|err\w* [!=]= nil|\b[io]?fstream\b"
    r"|\b(?:suppress|recover|Err|Ok|ok|is_ok|is_err|fopen|exists|existsSync|is_?file)\("
    r"|_ :?= (?:os|exec|ioutil)\."
)
AGAIN = "and run the command again"
UNKNOWN = (
    f"if the project needs a newer language version or another system, install or adapt it {AGAIN}"
    "; if the mistake is the student's, enter the mark by hand"
)
# Failures that may not happen on the student's computer, each with its remedy. The first that
# matches counts.
CAUSES = {
    r"Sanitizer.*(?:failed to (?:allocate|mmap)|CHECK failed)|ReserveShadowMemory|ASan runtime": (
        f"sanitizers do not work in the sandbox: remove -fsanitize from the project, {AGAIN}"
    ),
    r"Read-only file system|Permission denied": (
        "a node may write only to /tmp: move that file there, or move the commands that build "
        f"from run.sh to build.sh, {AGAIN}"
    ),
    r"^bwrap:|temporarily unavailable|No space left|File too large|out of memory|OutOfMemory"
    r"|MemoryError|bad_alloc|(?:annot|ailed to|ould not) (?:allocate|reserve|fork|create .*thread)"
    r"|status (?:137|152|153)\b|signal 9\b|(?-i:Killed)(?:$|\s)": (
        "the project reached a limit on memory, processes or files: decide whether a bug is the "
        "cause, and enter the mark by hand"
    ),
    r"did not happen again|got the same inputs twice": (
        "the node behaves differently from run to run: look for real clocks, threads and unseeded "
        "random numbers, and enter the mark by hand"
    ),
    r"requires go\b|is not in (?:GOROOT|std)|cannot import name|unexpected keyword argument"
    r"|(?:module '\S+'|type object '\w+') has no attribute|is not a function|NoSuchMethod"
    r"|'(?:int|float|str|bytes|Random|PosixPath)' object has no attribute|UnsupportedClassVersion"
    r"|^SyntaxError:|^ReferenceError:": UNKNOWN,
    r": (?:command )?not found|No such file|NoSuchFile|No module named|Cannot find module"
    r"|NoClassDefFound|GOPROXY=off|missing go.sum|package \S+ does not exist|no matching package"
    r"|Could not resolve host|status 12[67]\b": (
        "a file, a library or a newer compiler is missing, and the sandbox has no network: add it "
        f"to the project or install it under /usr, {AGAIN}"
    ),
}
# Even these errors can come from the sandbox: os.environ["USER"] raises a KeyError there.
USUAL_BUG = re.compile(
    r"KeyError|IndexError|NoneType|[Aa]ssertion|out.of.(?:range|bounds)|nil (?:pointer|map)"
    r"|NullPointer|status 139\b"
)
CONFIRM = (
    "this is usually a bug: enter the provisional points, unless the failing code depends on a "
    "file, an environment variable or a language version"
)
UNHIDE = (
    "if that code hides an error from a file, a library or a newer language version, fix the "
    f"cause {AGAIN}; otherwise enter the provisional points"
)


def first_error(lines: list[str]) -> int | None:
    return next((at for at, line in enumerate(lines) if ERROR.search(line)), None)


def _known(project: Project, lines: list[str]) -> tuple[str, str] | None:
    """Returns a line and a remedy if the grading machine may have caused the failure."""
    for pattern, remedy in CAUSES.items():
        for line in dict.fromkeys(lines):
            if re.search(pattern, line, re.IGNORECASE):
                return line.strip(), _missing_file(project, line) or remedy
    return None


def likeliest(project: Project, lines: list[str]) -> tuple[str, str]:
    """Returns the line that best explains the failure, and a remedy."""
    if found := _known(project, lines):
        return found
    if "to standard output" in lines[-1]:
        return lines[-1], f"send that output to standard error {AGAIN}, or enter the mark by hand"
    if (at := first_error(lines)) is None:
        line = " ".join(lines[-3:])
    else:
        line = " ".join(lines[at : at + 1 + lines[at].endswith(":")])
    return " ".join(line.split()), _missing_file(project, line) or UNKNOWN


def of_crash(project: Project, lines: list[str]) -> tuple[str, str]:
    """Like `likeliest`, for a node that had started. The cause quotes the failing code."""
    cause, remedy = likeliest(project, lines)
    if remedy == UNKNOWN and USUAL_BUG.search(cause):
        remedy = CONFIRM
    text = "\n".join(lines)
    # Only Python prints the innermost call last.
    frames = re.findall(r'([^/"]+)", line (\d+)', text)[::-1]
    paths = {PurePath(path).name: path for path in project.files}
    for name, number in frames or re.findall(r"([\w.-]+):(\d+)", text):
        if name in paths and (code := _code(project, paths[name]).get(number)):
            return f"{cause}, at {paths[name]}:{number} `{code}`", remedy
    return cause, remedy


def of_survived_error(project: Project, log: list[str], is_stuck: bool) -> tuple[str, str] | None:
    """Returns a cause and a remedy if a node logged an error, or is stuck and may have hidden
    one."""
    if _known(project, log) or first_error(log) is not None:
        cause, remedy = of_crash(project, log)
        return f"it logged {cause}", f"check whether that error caused the failure; if so, {remedy}"
    if not is_stuck:
        return None
    starters = {path.read_bytes() for path in program.SOURCE.glob("starters/*/*.*")}
    handlers = [
        f"{path}:{number} `{code}`"
        for path in project.named(*SOURCES)
        if not is_test(path) and project.files[path] not in starters
        for number, code in _code(project, path).items()
        if HANDLER.search(code)
    ]
    # A caught error recurs with every retry, so quote the most frequent line.
    printed = f'it printed "{mode(log)[:100]}" and ' if log else "it "
    return (f"{printed}may hide an error at {', '.join(handlers)}", UNHIDE) if handlers else None


def _code(project: Project, path: str) -> dict[str, str]:
    """Returns a file's lines by their numbers."""
    lines = project.files[path].decode(errors="replace").split("\n")
    return {str(number): line.strip() for number, line in enumerate(lines, 1)}


def _missing_file(project: Project, line: str) -> str:
    """Returns a remedy if the line complains about a file that the student did submit."""
    if not re.search(r"(?i)no such|no module|no rule|not (find|found|open)|unable to access", line):
        return ""
    words = set(re.findall(r"[\w.+-]+", line))
    words |= {word + suffix for word in words for suffix in (".py", ".class")}
    for name in project.dropped:
        if name.rstrip("/").rpartition("/")[2] in words:
            return f"the grader left out {name}: make the build create what is needed, {AGAIN}"
    names = {part for path in project.files for part in path.split("/")}
    spellings = {word.lower(): word for word in words - names}
    for name in sorted(names - words):
        if wanted := spellings.get(name.lower()):
            return f"letter case matters on Linux: rename {name} to {wanted}, {AGAIN}"
    return ""
