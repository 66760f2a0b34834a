"""The resource limits of a student's program, and its launcher script. Handouts include this
file."""

import json
import shlex
import sys
from pathlib import Path

from book.common import memory

LAUNCHER = Path(__file__).with_name("launcher.py")
MAX_SECONDS = 300  # the wall-clock limit for one exercise of one submission
# Assembly is forbidden because it can embed files from the build tree, such as the mutants. This
# variable adds options to clang's command line; with g++, only the source text is checked.
# libstdc++'s <iostream> has a line of assembly if __ELF__ is defined.
NO_ASSEMBLY = {
    "CCC_OVERRIDE_OPTIONS": "+-fno-gnu-inline-asm +-U__ELF__ +-Xclang +-fno-validate-pch"
}
# The limits for a program and its children together, in bytes and CPU seconds.
RUN_LIMITS = {"memory": memory.MAX_TEST_BYTES, "output": 1_000_000, "seconds": 40}


def write_launcher(start: Path, **settings: object) -> Path:
    """Writes the script that the checker runs in place of the program, and its settings."""
    file = start.with_suffix(".json")
    file.write_text(json.dumps(RUN_LIMITS | settings), encoding="utf-8")
    command = [sys.executable, "-I", "-S", "-B", LAUNCHER, file]
    start.write_text(f'#!/bin/sh\nexec {shlex.join(map(str, command))} "$@"\n', "utf-8")
    start.chmod(0o755)
    return start
