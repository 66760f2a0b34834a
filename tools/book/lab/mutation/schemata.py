"""Compiles all mutants of a sample into one build, each behind a run-time switch."""

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

from book.common import terminal
from book.common.paths import STAGES
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.planted import switched
from book.lab.mutation.sampling import Sample
from book.lab.mutation.sites import Mutant
from weave.files import write_if_changed
from weave.lint.rooms import LIBRARIES
from weave.trees import emit

TREE = STAGES / "mutants"
LOCK = TREE.with_suffix(".lock")  # held while a run builds or uses the tree
SWITCH = [Path(__file__).with_name(name) for name in ("mutant.hpp", "mutant.cpp")]
INCLUDE = '#include "base/mutant.hpp"\n'
DIAGNOSTIC = re.compile(r"^\S*?(code/(?:(?!/code/)\S)+?):(\d+):\d+: (error|note):", re.MULTILINE)


def _switch(mutant: Mutant) -> str:
    return f"::isMutantActive({mutant.number:#x})"


def _guarded(source: bytes, start: int, end: int, mutants: Sequence[Mutant]) -> str:
    """Returns a range of the source with switches. `mutants` is sorted outermost first.

    Only one mutant is active at a time, so only the unchanged branch needs the inner switches."""
    if not mutants:
        return source[start:end].decode()
    first, *others = mutants
    plain = _guarded(source, first.start, first.end, [m for m in others if m.start < first.end])
    if first.operator != "delete":
        plain = f"static_cast<bool>({plain})" if first.operator != "arithmetic" else f"({plain})"
    choice = switched(_switch(first), first.mutated, plain, statement=first.operator == "delete")
    rest = _guarded(source, first.end, end, [m for m in others if m.start >= first.end])
    return source[start : first.start].decode() + choice + rest


def with_mutants(files: Mapping[str, str], mutants: Sequence[Mutant]) -> dict[str, str]:
    """Returns the files of a tree with the mutants and the switch added."""
    by_file: dict[str, list[Mutant]] = defaultdict(list)
    for mutant in sorted(mutants, key=lambda m: (m.start, -m.end, m.id)):
        by_file[mutant.file].append(mutant)
    changed = {f"code/base/{path.name}": path.read_text("utf-8") for path in SWITCH}
    for file, in_file in by_file.items():
        source = files[file].encode()
        changed[file] = INCLUDE + _guarded(source, 0, len(source), in_file)
    return {**files, **changed}


def culprits(output: str, files: Mapping[str, str], mutants: Sequence[Mutant]) -> list[Mutant]:
    """Returns the mutants on the lines that the compiler rejects in the mutated `files`.

    Notes count only if no error is on a mutant's lines, as when an error is inside a template."""

    def lines(mutant: Mutant) -> range:
        text = files[mutant.file]
        first = text.count("\n", 0, text.index(_switch(mutant))) + 1
        return range(first, first + (mutant.original + mutant.mutated).count("\n") + 1)

    diagnostics = DIAGNOSTIC.findall(output)
    for wanted in ("error", "note"):
        locations = {(file, int(line)) for file, line, kind in diagnostics if kind == wanted}
        if found := [m for m in mutants if any((m.file, n) in locations for n in lines(m))]:
            return found
    return []


def _write(files: Mapping[str, str]) -> None:
    """Unchanged files keep their modification times, so the build stays incremental."""
    for path in TREE.glob("code/**/*"):
        if path.is_file() and str(path.relative_to(TREE)) not in files:
            path.unlink()
    for file, text in files.items():
        write_if_changed(TREE / file, text)
    write_if_changed(TREE / emit.MARKER, "mutants\n")  # cmake.py then links fewer modules


def build(
    files: Mapping[str, str], sample: Sample, tests: Sequence[str], on_progress: cmake.Tell
) -> list[Path]:
    """Builds the test programs, from the files `tests` only if any are given, and returns them.

    A mutant that does not compile is replaced in `sample`. The libraries are built first, lowest
    first, and the build stops at the first error, so a replacement recompiles little."""
    folder = TREE / ("d" if tests else "t")
    phases = [["tests"]] if tests else [list(LIBRARIES), ["tests"]]
    while phases:
        mutated = with_mutants(files, sample.mutants)
        _write(mutated)
        done = cmake.configure(TREE, folder, only_tests=tests)
        if done.ok:
            done = cmake.build(folder, phases[0], on_progress)
        if done.ok:
            phases.pop(0)
            _show_warnings(done.output, tests)
            continue
        invalid = culprits(done.output, mutated, sample.mutants) if sample.spares else []
        if not invalid:
            raise Refusal(
                "the tests do not build:\n" + cmake.complaints(done.output)[-6000:], "fix the code"
            )
        for mutant in invalid:
            terminal.line(f"  {mutant.id} in {mutant.file} does not compile, and is replaced")
            sample.replace(mutant)
    return sorted(folder.glob("*_test"))


def _show_warnings(output: str, tests: Sequence[str]) -> None:
    """Mutants cause warnings, so this build allows them. The book's other builds do not."""
    for line in output.splitlines():
        if cmake.WARNING.match(line) and any(f"{test}:" in line for test in tests):
            terminal.warn(line)
