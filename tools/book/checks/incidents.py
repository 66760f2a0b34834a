"""Checks that the logs in the incident lab's scenarios match the core's actual output."""

from __future__ import annotations

from book.checks.outcome import Context, Outcome, of_errors
from book.common import process
from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.scenes import scenario_files
from book.teaching import incidents

REMEDY = "if the new output is correct, run ./book test --only incidents --rewrite"


def check(context: Context) -> Outcome:
    player = scenario_files.build_player()
    how = "--rewrite" if context.rewrite else "--quiet"
    files = incidents.files()
    wrong = []
    for file in files:
        done = process.run([player, how, file], timeout=scenario_files.PATIENCE)
        if not done.ok:
            wrong.append(f"{in_repository(file)}: {scenario_files.complaint(done)}\n{REMEDY}")
    try:
        incidents.every()
    except Refusal as refusal:
        wrong.append(str(refusal))
    return of_errors(len(files), wrong, "\n".join(wrong))
