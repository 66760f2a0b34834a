"""Proves that the build of the last stage rejects the mistakes that we leave to the compiler.

Each probe is compiled with the command of a real module, so the check fails if a flag is lost or
if an annotation stops having an effect.
"""

import re
import shlex
import tempfile
from pathlib import Path

from book.checks import reading
from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree
from weave.lint.rooms import LIBRARIES

PROBES = Path(__file__).with_name("diagnostics.cpp")
PROBED_MODULE = "wal"
FLAGS = ("-Wthread-safety",)
# The precompiled header, passed with -include, is what makes a dropped Error a warning.
MODULE_FLAGS = ("-include",)
EXPECTED = re.compile(r"// rejected: (\S+)$")


def check(_: Context) -> Outcome:
    tree = stage_tree()
    done = shared_build.configure(tree)
    if not done.ok:
        return broken("CMake could not configure the tree:\n" + done.output)
    build = shared_build.directory(tree)
    (probed,) = reading.entries(build, PROBED_MODULE, "code")
    if "clang" not in shlex.split(probed["command"])[0]:
        return Outcome(skipped="clang is not installed, and g++ does not check the locks")
    modules = "|".join(f"{module}|{module}_test" for module in LIBRARIES)
    problems = [
        f"{entry['file']} is compiled without {flag}"
        for targets, flags in ((r"\w+", FLAGS), (modules, MODULE_FLAGS))
        for entry in reading.entries(build, targets, "code")
        for flag in flags
        if flag not in shlex.split(entry["command"])
    ]
    expected = {
        (number, found[1])
        for number, line in enumerate(PROBES.read_text(encoding="utf-8").splitlines(), 1)
        if (found := EXPECTED.search(line))
    }
    output = _compile_probes(probed)
    errors = re.findall(
        rf"{PROBES.name}:(\d+):\d+: error: .*?(?:\[-Werror,(\S+)\])?$", output, re.M
    )
    reported = {(int(number), flag) for number, flag in errors}
    problems += [
        f"{PROBES}:{line}: {flag} accepts it" for line, flag in sorted(expected - reported)
    ]
    problems += [
        f"{PROBES}:{line}: unexpected error" for line, _flag in sorted(reported - expected)
    ]
    return Outcome(len(expected & reported), len(problems), "\n".join([*problems, output]))


def _compile_probes(entry: reading.Entry) -> str:
    """Compiles the probes in place of the entry's source, and returns the compiler's output."""
    words = shlex.split(entry["command"])
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        words[words.index("-c") + 1] = str(PROBES)
        words[words.index("-o") + 1] = f"{scratch}/probes.o"
        command = [*words, "-fsyntax-only", "-Werror", "-ferror-limit=0"]
        return process.run(command, cwd=Path(entry["directory"]), timeout=300).output
