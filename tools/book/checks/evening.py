"""The checks of "Raft in an evening" that compile its steps and run raftcheck on them."""

import json
import re
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from book.checks import evening_rules
from book.checks.outcome import Check, Context, Outcome, of_errors
from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import step_check, step_failures, step_programs, steps
from book.exercises.model import Exercise, Run
from weave.files import write_if_changed

INPUTS = (*step_check.INPUTS, "tools/book/exercises")
SHORT, LONG = 1000, 10_000  # schedules
FAILURE = ("rule", "statement", "detail", "nodes", "requests")  # the fields that a page shows
Findings = Iterator[str]  # one per assertion: the problem, or "" if it holds


def checks() -> list[Check]:
    check = partial(Check, inputs=INPUTS, tools="chapters")
    return [
        *(
            check(
                f"tutorial-{steps.milestone(step)}",
                "the step's starter and mutants fail, its solution passes, its runs are current",
                partial(check_step, step),
            )
            for step in steps.all_steps()
        ),
        check(
            "evening-long",
            f"the tutorial's finished Raft passes {SHORT:,} schedules, or {LONG:,} with --only",
            long_run,
            quick=False,
        ),
    ]


def check_step(step: Exercise, context: Context) -> Outcome:
    """With `--rewrite`, the runs that the page plays are recorded again."""
    findings = [
        *_starter_and_solution(step),
        *evening_rules.check(step),
        *_mutants(step),
        *(_recorded(step, run, context.rewrite) for run in step.shown),
    ]
    problems = [f"FAILED {step.id}: {finding}" for finding in findings if finding]
    return of_errors(len(findings), problems, "\n".join(problems))


def long_run(context: Context) -> Outcome:
    last = steps.all_steps()[-1]
    with _node(steps.solution(last.step), last.step) as (program, out):
        options = [
            "--until",
            steps.milestone(last),
            "--runs",
            str(LONG if context.named else SHORT),
        ]
        done = step_check.raftcheck(options, [program, *steps.features(last)], out, timeout=3600)
    return Outcome(int(done.ok), int(not done.ok), done.output)


@contextmanager
def _node(text: str, number: int) -> Iterator[tuple[str, Path]]:
    """A program built from this raft.cpp, and a folder for raftcheck's files."""
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        folder = Path(scratch)
        step_programs.write_sources(folder, text)
        built = step_programs.build(folder, number)
        if not built.ok:
            raise Refusal(f"step {number} does not compile:\n{cmake.error_excerpt(built.output)}")
        yield str(folder / step_programs.PROGRAM), folder / "out"


def _starter_and_solution(step: Exercise) -> Findings:
    starter = step_check.judge(step, steps.starter(step))
    as_stated = not starter.passed and not starter.broken
    as_stated &= bool(re.search(step.fails_with, starter.text(), re.MULTILINE))
    yield "" if as_stated else f"the starter does not fail as `fails_with` says:\n{starter.text()}"
    solution = step_check.judge(step, steps.solution(step.step))
    yield "" if solution.passed else f"the solution does not pass:\n{solution.text()}"


def _mutants(step: Exercise) -> Findings:
    mutants = [evening_rules.Variant(*each) for each in steps.mutants(step).items()]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        for number, node in enumerate(evening_rules.build(step, mutants, Path(scratch))):
            yield _mutant(step, mutants[number].name, node, Path(scratch, str(number)))


def _mutant(step: Exercise, name: str, node: list[str], out: Path) -> str:
    """Checks that raftcheck, without the probes, rejects this mutant with a run to display."""
    found = step_check.run_schedules(step, node, out)
    if not isinstance(found, step_failures.Failure):
        return "\n".join([f"this mistake has no failed run: {name}", *found])
    if evening_rules.WIRE_WORDS.search(report := "\n".join(found.report())):
        return f"this mistake is explained in terms of the protocol: {name}\n{report}"
    return ""


def _recorded(step: Exercise, run: Run, rewrite: bool) -> str:
    if run.mutant:
        text, number = steps.mutants(step)[run.mutant], step.step
    elif step.step == 1:
        text, number = steps.starter(step), 1
    else:
        text, number = steps.solution(step.step - 1), step.step - 1
    schedule, saved = steps.schedule_of(step, run.name), steps.trace_of(step, run.name)
    with _node(text, number) as (program, out):
        done = step_check.raftcheck(
            ["--replay", str(schedule)], [program, *steps.features(step)], out
        )
        if done.code != 1:
            return f"{in_repository(schedule)} breaks no rule:\n{done.output}"
        trace = json.loads((out / "trace.json").read_text("utf-8"))
    # The page explains the run itself, and the other fields contain paths.
    trace["failure"] = {key: trace["failure"][key] for key in FAILURE if key in trace["failure"]}
    if rewrite:
        write_if_changed(saved, _one_event_a_line(trace))
    if not saved.exists() or _facts(json.loads(saved.read_text("utf-8"))) != _facts(trace):
        remedy = f"./book test --only tutorial-{steps.milestone(step)} --rewrite"
        return f"{in_repository(saved)} is out of date; run {remedy}, and compare with the page"
    return ""


def _facts(trace: dict[str, Any]) -> tuple[object, ...]:
    """Returns the violated rule and the events of a trace, without raftcheck's wording."""
    return trace["failure"]["rule"], trace["events"]


def _one_event_a_line(trace: object) -> str:
    text = json.dumps(trace, ensure_ascii=False, separators=(",", ":"))
    return re.sub(r'(?<=[\[,])(?=\{")', "\n", text) + "\n"
