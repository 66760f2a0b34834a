"""The CPU time of a browser's orphaned processes is charged to the check that started it."""

import sys

from book.checks import cpu, subreaper
from book.common import process

ORPHAN = """
import os, sys, time
if os.fork():
    sys.exit(3)
while time.process_time() < 0.3:
    pass
"""


def charged(command):
    account = cpu.Account()
    with cpu.metering(), cpu.charged_to(account):
        assert process.run(command).code == 3
    return account.seconds


def test_an_orphan_is_counted_only_under_the_subreaper_and_the_exit_status_is_kept():
    command = [sys.executable, "-I", "-S", "-c", ORPHAN]
    assert charged(command) < 0.3 <= charged(subreaper.around(command))
