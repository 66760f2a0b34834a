"""Plain `pytest` works in the repository's root, without the environment of ./book."""

import os
import subprocess
import sys

from book.common.paths import ROOT


def test_all_tests_can_be_collected_together() -> None:
    env = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    command = [sys.executable, "-B", "-m", "pytest", "--collect-only", "-qq", "--assert=plain"]
    done = subprocess.run(command, cwd=ROOT, env=env, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
