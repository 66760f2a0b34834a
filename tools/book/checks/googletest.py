"""Runs a GoogleTest program with a time limit for each of its tests."""

import os
import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from book.common import process

MAX_TEST_SECONDS = 240
MAX_SANITIZED_TEST_SECONDS = 1500
EVENT = re.compile(r"\[ +(RUN|OK|FAILED|SKIPPED) +\] ([^\s,]+)")
# GoogleTest's --gtest_brief would also omit the name of a test that hangs or ends the process.
UNEVENTFUL = re.compile(r"^(?:\[ RUN +\] .*\n\[ +OK \] .*|\[-+\] .*|)\n", re.MULTILINE)


def run(
    command: Sequence[str | Path], env: Mapping[str, str], sanitized: bool = False
) -> process.Done:
    """Returns the output without the tests that have passed. If a test exceeds its limit, the
    program is killed, and the last line names the test. A test's own output does not extend the
    limit, because a stuck server may keep logging."""
    limit = (MAX_SANITIZED_TEST_SECONDS if sanitized else MAX_TEST_SECONDS) * _rounds_factor(env)
    running, since, stuck = "", time.monotonic(), ""

    def on_line(line: str) -> None:
        nonlocal running, since
        if event := EVENT.search(line):
            running, since = event[2] if event[1] == "RUN" else "", time.monotonic()

    def is_stuck(_pid: int) -> bool:
        nonlocal stuck
        if stuck or time.monotonic() - since < limit:
            return False
        stuck = running or "the program, outside its tests,"
        return True

    settings = {**env, "GTEST_BRIEF": "0", "GTEST_COLOR": "no"}
    done = process.run(command, env=settings, on_line=on_line, must_kill=is_stuck)
    output = UNEVENTFUL.sub("", done.output)
    if stuck:
        output += f"[  FAILED  ] {stuck} has not ended after {limit:g} seconds, and was stopped\n"
    return replace(done, output=output, timed_out=bool(stuck))


def _rounds_factor(env: Mapping[str, str]) -> float:
    """Randomized tests take longer if RAFT_ROUNDS, a percentage, asks for more rounds."""
    percent = env.get("RAFT_ROUNDS", os.environ.get("RAFT_ROUNDS", ""))
    return max(1, int(percent) / 100) if percent.isdecimal() else 1
