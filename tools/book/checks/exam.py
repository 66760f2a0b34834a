"""Checks the exam's scenarios: the core's output must match the files, and must not depend on the
node IDs or entry indexes. The answer key is therefore correct for every seed."""

from pathlib import Path

from book.checks.outcome import Context, Outcome, of_errors
from book.common import process
from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.scenes import scenario_files
from book.teaching import exam, variants

SEEDS = range(1, 6)
REMEDY = "if the new output is correct, run ./book test --only exam --rewrite"


def check(context: Context) -> Outcome:
    player = scenario_files.build_player()
    problems = []
    for file in exam.files():
        flag = "--rewrite" if context.rewrite else "--quiet"
        done = process.run([player, flag, file], timeout=scenario_files.TIMEOUT_SECONDS)
        problem = "" if done.ok else f"{scenario_files.error_message(done)}\n{REMEDY}"
        if problem := problem or _depends_on_names(player, file):
            problems.append(f"{in_repository(file)}: {problem}")
    try:
        count = len(exam.questions())
    except Refusal as refusal:
        count = 1
        problems.append(str(refusal))
    return of_errors(count, problems, "\n".join(problems))


def _depends_on_names(player: Path, file: Path) -> str:
    """Returns an error if the scenario's result changes when it is renumbered, and otherwise ""."""
    text = file.read_text(encoding="utf-8")
    for seed in SEEDS:
        new = variants.numbers(text, seed)
        try:
            run = exam.Run(scenario_files.with_actual_output(player, variants.scenario(text, new)))
        except Refusal as refusal:
            return str(refusal)
        if not variants.same(exam.Run(text).answer, run.answer, new):
            return f"seed {seed} gives a different result:\n{run.answer}"
    return ""
