"""The check `tutorial-lecture`: the lecture's recorded runs are what the tutorial's code does."""

import tempfile
import tomllib
from pathlib import Path

from book.checks import evening, evening_rules
from book.checks.outcome import Check, Context, Outcome, of_errors
from book.common import process
from book.common.paths import ROOT, in_repository
from book.common.refusal import Refusal
from book.exercises import steps
from book.exercises.model import Edit
from weave.files import write_if_changed

NAME = "tutorial-lecture"
RUNS = ROOT / "diagrams" / "lecture" / "runs.toml"
RECORDER = ROOT / "tools" / "site" / "play" / "evening" / "record.mjs"


def checks() -> list[Check]:
    inputs = (*evening.INPUTS, "diagrams/lecture", "tools/site/play")
    return [Check(NAME, "the lecture's recorded runs are current", check, inputs, tools="chapters")]


def check(context: Context) -> Outcome:
    recorded = _record()
    if context.rewrite:
        for file, trace in recorded.items():
            write_if_changed(file, trace)
    saved = {file: file.read_text("utf-8") for file in RUNS.parent.glob("*.json")}
    errors = [
        f"{in_repository(file)} is out of date; run ./book test --only {NAME} --rewrite"
        for file, trace in recorded.items()
        if saved.get(file) != trace
    ]
    errors += [f"{in_repository(file)} has no run; delete it" for file in saved.keys() - recorded]
    return of_errors(len(saved | recorded), errors, "\n".join(errors))


def _record() -> dict[Path, str]:
    table, tutorial = tomllib.loads(RUNS.read_text("utf-8")), steps.all_steps()
    edits = [Edit(steps.SOURCE, **edit) for edit in table["mutant"]]
    edits += [edit for step in tutorial for edit in step.mutants]
    texts = {"": steps.solution(len(tutorial))}  # by the name of the mutant
    for edit in edits:
        if any(run.get("mutant") == edit.name for run in table["run"].values()):
            tree = {steps.SOURCE: texts.get(edit.name, texts[""])}
            texts[edit.name] = edit.apply(tree, f"{RUNS.name}: {edit.name}")
    variants = [evening_rules.Variant(*each) for each in texts.items()]
    found = {}
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        programs = dict(zip(texts, evening_rules.build(tutorial[-1], variants, Path(scratch))))
        for name, run in table["run"].items():
            for rule in run.keys() & {"wrong", "right"}:
                mutant = run.get("mutant") if rule == "wrong" else ""
                if mutant not in programs:
                    raise Refusal(f"the run {name} names no known mutant", f"fix {RUNS.name}")
                script = f"{run['script']}, {run[rule]}"
                done = process.run(["node", RECORDER, script, *programs[mutant]], timeout=120)
                if not done.ok:
                    raise Refusal(f"{name}-{rule}: {done.tail(3)}", f"fix {RUNS.name}")
                found[RUNS.with_name(f"{name}-{rule}.json")] = done.output
    return found
