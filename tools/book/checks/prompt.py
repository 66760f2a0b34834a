"""The check `prompt`: builds the server for the pages, and runs the tests of tools/site/prompt."""

import json

from book.checks import player
from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.common.paths import ROOT
from book.cpp import probes
from book.wasm import limits, prompt


def check(_: Context) -> Outcome:
    if why := prompt.absent():
        return Outcome(skipped=why)
    prompt.place()
    if (size := prompt.DOWNLOAD.stat().st_size) > limits.PROMPT:
        return broken(f"{prompt.DOWNLOAD.name}: {size} bytes exceed the limit of {limits.PROMPT}")
    tests = sorted((prompt.FOLDER / "tests").glob("*.test.mjs"))
    command = ["node", "--no-warnings", "--test", "--test-reporter=tap", *map(str, tests)]
    rows = json.dumps({row.name: row.says for row in probes.table()})
    env = {"BOOK_SERVER": str(prompt.MODULE), "BOOK_PATH_ROWS": rows}
    return player.judged(process.run(command, cwd=ROOT, env=env, timeout=600))
