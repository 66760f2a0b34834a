"""The mark for a milestone of the project "Design your own Raft". The student's command and the
grader of a class both call `mark`.

raftcheck runs outside the sandbox, and ignores the node's state reports while it awards points. A
node can therefore influence its mark only through its answers to clients and its stored records.
"""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from book.common import process, sources
from book.common.refusal import Refusal
from book.grading import node_build, node_causes, node_sources, node_toolchains
from book.grading.copies import KEEP_ONE, Work
from book.grading.node_sources import Project
from book.grading.sandbox import Sandbox
from book.raftcheck import program
from book.teaching.milestones import POINTS, Milestone, Row
from weave.digests import digest

STEP_SECONDS = 20  # for one step of a node, including its start
TEST_SECONDS, SECONDS_PER_SEED = 300, 6  # for one row of a rubric
# The most lines that the feedback quotes from a compiler's output or a failure's events.
MAX_LINES = 30
MAX_LINE_CHARACTERS = 300
MAX_PRINTED_LINES = 20  # in raftcheck's result
MAX_STACK_LINES = 100
MAX_DROPPED = 100  # the most files that the feedback names as left out
MISSING = f"there is no folder with {node_sources.LAYOUTS}"
BY_HAND = "look at the files, and enter the mark by hand"
WHEN_IDLE = "run the command again on an idle machine; if nothing changes, "
RETRY = f"{WHEN_IDLE}enter the provisional points"
# The rules that a node can break by doing nothing, as it may after it has caught an error.
STUCK = ("answers", "progress", "bounded-storage")
# raftcheck's messages about a step that took too long.
TIMEOUT = re.compile(r"did not finish a \w+ within|was silent for \d+ s|waited \d+ s for")
Progress = Callable[[str], None]


@dataclass(frozen=True)
class Mark:
    """`points` are out of 100. `page` is the HTML that plays the failure. A mark with a `concern`
    is provisional, and `remedy` tells the teacher what to do."""

    points: int
    passed: bool
    text: str
    page: str = ""
    concern: str = ""
    remedy: str = ""


@dataclass(frozen=True)
class Failure:
    lines: list[str]
    page: str = ""
    # Why the grading machine, rather than the student, may have caused the failure.
    concern: str = ""
    remedy: str = ""


@cache
def raftcheck() -> Path:
    return program.build()


@cache
def grader_digest() -> str:
    """Returns a digest of everything that a mark depends on, except the submission and seeds."""
    folders = ("tools/raftcheck", "tools/book/grading", "tools/book/teaching")
    return digest(sources.digest(folders), *node_toolchains.find().settings)


def mark(
    work: Work,
    milestone: Milestone,
    seeds: range,
    box: Sandbox,
    jobs: int = 1,
    progress: Progress = lambda _: None,
) -> Mark | None:
    """Builds and tests the project. Returns None if the uploads contain no project, and raises a
    Refusal if the grading machine is at fault."""
    found = node_sources.find(work)
    if not found:
        return None
    with node_build.scratch_folder() as scratch:
        progress("building")
        built = node_build.build(found[0], box, scratch)
        if built.done.ok:
            result = _tested(Tester(milestone, found[0], box, scratch, jobs, progress), seeds)
        else:
            result = _build_failure_mark(found[0], built.done, box)
    if dropped := found[0].dropped:
        names = ", ".join(map(_printable, dropped[:MAX_DROPPED]))
        more = f" and {len(dropped) - MAX_DROPPED} more" if dropped[MAX_DROPPED:] else ""
        result = replace(result, text=f"{result.text}\nThe grader left out: {names}{more}")
    if found[1:]:
        labels = " and ".join(project.label for project in found)
        problem = f"there are {len(found)} different projects: {labels}"
        text = f"{result.text}\n{problem}; only the first was graded"
        return replace(result, text=text, concern=problem, remedy=KEEP_ONE)
    if not result.passed and (guess := _printable(built.concern or found[0].guess)):
        text = f"{result.text}\nNote: {guess}."
        concern = "; ".join(filter(None, [result.concern, guess]))
        return replace(result, text=text, concern=concern, remedy=result.remedy or BY_HAND)
    return result


def _build_failure_mark(project: Project, done: process.Done, box: Sandbox) -> Mark:
    node_build.require_toolchain(project.kind, box)
    if done.timed_out:
        problem = f"the build did not finish in {node_build.BUILD_SECONDS} s"
        return Mark(0, False, f"✗ {problem}", concern=problem, remedy=RETRY)
    lines = done.output.strip().splitlines() or [f"it exited with status {done.code}"]
    shown = _quoted(lines[max(0, (node_causes.first_error(lines) or 0) - 3) :])
    failure = _withheld(
        Failure(shown),
        project,
        "the project does not build",
        *node_causes.likeliest(project, lines),
    )
    text = "\n".join(["✗ The project does not build.", *failure.lines])
    return Mark(0, False, text, concern=failure.concern, remedy=failure.remedy)


def _withheld(failure: Failure, project: Project, problem: str, cause: str, remedy: str) -> Failure:
    lines, concern = failure.lines, f"{problem}: {_printable(cause)}"
    if versions := node_toolchains.versions(list(project.files)):
        lines = [*lines, *_quoted([f"The grader has {versions}."])]
        concern += f" (the grader has {versions})"
    return Failure(lines, failure.page, concern, _printable(remedy))


def _tested(tester: Tester, seeds: range) -> Mark:
    milestone, points, lines = tester.milestone, 0, []
    for at, row in enumerate(milestone.tests):
        if failure := tester.failure(row, seeds, "--ignore-state", "--fresh"):
            lines += [f"✗ 0 of {row.points}: {row.shows}", *failure.lines]
            later = (*milestone.tests[at + 1 :], *milestone.criteria)
            lines += [f"- 0 of {row.points}, not reached: {row.shows}" for row in later]
            text = "\n".join(lines)
            return Mark(points, False, text, failure.page, failure.concern, failure.remedy)
        points += row.points
        lines.append(f"✓ {row.points} of {row.points}: {row.shows}")
    result = Mark(points, True, "\n".join(lines))
    if milestone.criteria:
        text = f"{result.text}\nYour teacher awards the other {POINTS - points} points."
        concern = f"{milestone.id} passes its tests, and its other rows need your mark"
        return replace(result, text=text, concern=concern, remedy=BY_HAND)
    # This milestone runs a single node, so there are no state reports to compare.
    if milestone.tests[-1].until == "store":
        return result
    # The nodes' state reports reveal some bugs that no client observed, but a report may itself be
    # wrong, so such a failure only makes the mark provisional. This test awards no points, so it
    # may reuse processes. New processes must confirm a failure, because `reset` is not graded.
    last = milestone.tests[-1]
    if tester.failure(last, seeds) and (failure := tester.failure(last, seeds, "--fresh")):
        concern = "clients saw no error, but a test that also checks the state reports fails"
        lines += [f"! The points are provisional: {concern}.", *failure.lines]
        remedy = "read the feedback, and decide whether the Raft or only its report is wrong"
        if failure.concern:
            concern, remedy = failure.concern, failure.remedy
        return Mark(points, False, "\n".join(lines), failure.page, concern, remedy)
    return result


@dataclass(frozen=True)
class Tester:
    """Runs raftcheck on a project that has been built in `scratch`."""

    milestone: Milestone
    project: Project
    box: Sandbox
    scratch: Path
    jobs: int
    progress: Progress

    def failure(self, row: Row, chosen: range, *more: str) -> Failure | None:
        self.progress(" ".join([*row.options(), *more]))
        seeds = row.seeds(chosen)
        options = [*row.options(), *more, "--json", "--jobs", str(self.jobs)]
        options += ["--seed", str(seeds.start), "--runs", str(len(seeds))]
        options += ["--timeout", str(STEP_SECONDS), "--", f"./{node_build.START}"]
        limit = TEST_SECONDS + SECONDS_PER_SEED * len(seeds)
        done = process.run([raftcheck(), *options], cwd=self.scratch, timeout=limit)
        if done.timed_out:
            problem = f"the test did not finish in {limit} s"
            return Failure(_quoted([problem]), concern=problem, remedy=RETRY)
        try:
            result = json.loads(done.output.rstrip("\n").rpartition("\n")[2])
        except ValueError:
            problem = f"raftcheck failed: {done.tail(1) or done.code}"
            raise Refusal(problem, "run the command again") from None
        if result["result"] == "pass":
            return None
        return self._diagnosed(result["failure"], result["result"] == "violation", chosen)

    def _diagnosed(self, failure: dict[str, Any], is_violation: bool, chosen: range) -> Failure:
        """Describes a failure. It is final only if running nodes broke a rule, and there is no
        sign that they had survived an error."""
        described, project, log = self._described(failure, chosen), self.project, self._log(failure)
        if is_violation:
            cause = node_causes.of_survived_error(project, log, failure["rule"] in STUCK)
            problem = f"the node breaks the rule `{failure['rule']}`"
            return _withheld(described, project, problem, *cause) if cause else described
        node_build.require_toolchain(project.kind, self.box)
        if TIMEOUT.search(failure["message"]):
            problem = f"a node took more than {STEP_SECONDS} s for one step"
            if cause := node_causes.of_survived_error(project, log, is_stuck=True):
                return _withheld(described, project, problem, cause[0], WHEN_IDLE + cause[1])
            return replace(described, concern=problem, remedy=RETRY)
        lines = [*failure["printed"], failure["message"]]
        inputs = ((self.scratch / name).read_bytes() for name in failure["inputs"])
        if all(received.count(b"\n") <= 1 for received in inputs):  # no node got past `init`
            cause = node_causes.likeliest(project, lines)
            return _withheld(described, project, "the node does not start", *cause)
        if len(failure["printed"]) == MAX_PRINTED_LINES and node_causes.first_error(lines) is None:
            lines = [*log[-MAX_STACK_LINES:], failure["message"]]  # the error precedes its stack
        cause = node_causes.of_crash(project, lines)
        return _withheld(described, project, "the node fails after its start", *cause)

    def _log(self, failure: dict[str, Any]) -> list[str]:
        """Returns the lines that the nodes printed in the failing run."""
        lines = failure["printed"]
        if failure["page"]:
            file = (self.scratch / failure["page"]).with_name("stderr.txt")
            lines = file.read_text(encoding="utf-8", errors="replace").splitlines()
        return [line[:MAX_LINE_CHARACTERS] for line in lines if line.strip()]

    def _described(self, failure: dict[str, Any], chosen: range) -> Failure:
        # raftcheck starts with fixed runs that do not depend on the seed, so any chosen seed
        # repeats a failure in those runs.
        seed = failure["seed"] if failure["seed"] >= chosen.start else chosen.start
        command = f"{self.milestone.command} --seeds {seed}..{seed}"
        events = [f"{number}. {event}" for number, event in enumerate(failure["story"], 1)]
        # Students cannot set --timeout, so remove raftcheck's advice to raise it.
        message = failure["message"].partition(", or raise --timeout")[0]
        lines = _quoted([message, f"Rule: {failure['statement']}"])
        lines += _quoted(events) + _quoted([f"| {line}" for line in failure["printed"]])
        lines += _quoted([f"To repeat the failure: {command}"])
        if not failure["page"]:
            return Failure(lines)
        page = (self.scratch / failure["page"]).read_text(encoding="utf-8", errors="replace")
        # raftcheck's own command names a folder that is about to be deleted.
        replay = json.dumps(failure["replay"], ensure_ascii=False)
        return Failure(lines, page.replace(replay, json.dumps(command)))


def _quoted(lines: list[str]) -> list[str]:
    omitted = [f"… {len(lines) - MAX_LINES} more lines"] if lines[MAX_LINES:] else []
    return [f"    {_printable(line)}" for line in (*lines[:MAX_LINES], *omitted)]


def _printable(line: str) -> str:
    return re.sub(r"[\x00-\x08\x0a-\x1f\x7f-\x9f\ud800-\udfff]", "?", line[:MAX_LINE_CHARACTERS])
