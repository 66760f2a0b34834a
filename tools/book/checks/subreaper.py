"""Runs a command, and waits for its orphaned descendants too, so that their CPU time is counted.

    python3 subreaper.py COMMAND...

Chromium exits without waiting for its helper processes, which use most of a browser test's time.
"""

from __future__ import annotations

import ctypes
import os
import subprocess
import sys
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
GRACE_SECONDS = 2.0  # for the orphans to exit after the command has


def around(command: Sequence[str | Path]) -> list[str | Path]:
    """Returns a command line that runs `command` under this script."""
    return [sys.executable, "-I", __file__, *command] if sys.platform == "linux" else [*command]


def main() -> int:
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1), 0, 0, 0)
    child = subprocess.Popen(sys.argv[1:])
    pid, status = os.wait()
    while pid != child.pid:
        pid, status = os.wait()
    deadline = time.monotonic() + GRACE_SECONDS
    with suppress(ChildProcessError):
        while time.monotonic() < deadline:
            if not os.waitpid(-1, os.WNOHANG)[0]:
                time.sleep(0.02)
    code = os.waitstatus_to_exitcode(status)
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(main())
