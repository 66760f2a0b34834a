"""Reads from a failed build's or node's output why it failed, and what the teacher can do."""

from __future__ import annotations

import re

from book.grading.node_sources import Project

ERROR = re.compile(
    r"(?i:error|exception)(?: ?\[\w+\])?:|^Exception in|^CMake Error|^panic:|panicked at"
    r"|undefined reference|multiple definition|\.(?:go|mod):\d+:"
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
    r"did not happen again": (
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


def first_error(lines: list[str]) -> int | None:
    return next((at for at, line in enumerate(lines) if ERROR.search(line)), None)


def known(project: Project, lines: list[str]) -> tuple[str, str] | None:
    """Returns a line and a remedy if the grading machine may have caused the failure."""
    for pattern, remedy in CAUSES.items():
        for line in lines:
            if re.search(pattern, line, re.IGNORECASE):
                return line.strip(), _missing_file(project, line) or remedy
    return None


def likeliest(project: Project, lines: list[str]) -> tuple[str, str]:
    """Returns the line that best explains the failure, and a remedy."""
    if found := known(project, lines):
        return found
    if "to standard output" in lines[-1]:
        return lines[-1], f"send that output to standard error {AGAIN}, or enter the mark by hand"
    if (at := first_error(lines)) is None:
        line = " ".join(lines[-3:])
    else:
        line = " ".join(lines[at : at + 1 + lines[at].endswith(":")])
    return " ".join(line.split()), _missing_file(project, line) or UNKNOWN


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
