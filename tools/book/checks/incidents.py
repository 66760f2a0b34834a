"""Checks that the logs in the incident lab's scenarios match the core's actual output."""

from book.checks.outcome import Context, Outcome, of_errors
from book.common import process
from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.scenes import scenario_files
from book.teaching import incidents

REMEDY = "if the new output is correct, run ./book test --only incidents --rewrite"


def check(context: Context) -> Outcome:
    player = scenario_files.build_player()
    flag = "--rewrite" if context.rewrite else "--quiet"
    files = incidents.files()
    problems = []
    for file in files:
        done = process.run([player, flag, file], timeout=scenario_files.TIMEOUT_SECONDS)
        if not done.ok:
            problems.append(
                f"{in_repository(file)}: {scenario_files.error_message(done)}\n{REMEDY}"
            )
    try:
        incidents.load_all()
    except Refusal as refusal:
        problems.append(str(refusal))
    return of_errors(len(files), problems, "\n".join(problems))
