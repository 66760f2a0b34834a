"""Builds the programs that write traces, with or without the planted bugs, and runs them."""

from dataclasses import dataclass
from pathlib import Path

from book.common import process
from book.common.paths import ROOT, STAGES
from book.common.refusal import Refusal
from book.cpp import cmake, planted, programs, shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.traces import trace
from book.lab.traces.trace import Line
from weave import story
from weave.trees import emit

BUGS = ROOT / "code" / "sim" / "trace_bugs.toml"
PLANTED_TREE = STAGES / "planted-traces"
TIMEOUT_SECONDS = 120


@dataclass(frozen=True)
class Tracer:
    """The programs `simulate` and `late_append` of one build."""

    folder: Path
    bug: int = 0  # the position in trace_bugs.toml, from 1, of the enabled bug

    def trace_seed(self, seed: int, length: int) -> list[Line]:
        return self._run("simulate", "--trace", str(seed), str(length))

    def trace_example(self) -> list[Line]:
        return self._run("late_append")

    def _run(self, program: str, *arguments: str) -> list[Line]:
        command = " ".join([program, *arguments])
        done = process.run(
            ["sh", "-c", 'ulimit -c 0; exec "$@"', "sh", self.folder / program, *arguments],
            env={"PLANTED": str(self.bug)},
            timeout=TIMEOUT_SECONDS,
        )
        # A planted bug may fail an assertion of the core. The lines before that are still a trace.
        if done.timed_out or (not done.ok and not self.bug):
            raise Refusal(f"`{command}` did not finish:\n{done.tail(3)}")
        return trace.parse(done.output, command)


def correct(progress: cmake.Tell | None = None) -> Tracer:
    """Builds without optimization, which shares its object files with the other checks."""
    tree = stage_tree()
    for program in ("simulate", "late_append"):
        shared_build.program(tree, program, progress)
    return Tracer(shared_build.directory(tree))


def with_bugs(progress: cmake.Tell | None = None) -> dict[str, Tracer]:
    """Builds one copy of the programs that contains every bug. Returns a tracer for each bug."""
    bugs = planted.catalogue(BUGS)
    emit.emit(story.load().last.name, PLANTED_TREE)
    (PLANTED_TREE / "code" / "planted.hpp").write_text(planted.HEADER, "utf-8")
    planted.plant(PLANTED_TREE, bugs)
    folder = PLANTED_TREE / "t"
    for program in ("simulate", "late_append"):
        programs.build(PLANTED_TREE, folder, program, progress, tests=False)
    return {bug.name: Tracer(folder, number) for number, bug in enumerate(bugs, 1)}
