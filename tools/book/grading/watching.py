"""The limits of a student's program, and what stands in for it. Handouts carry this file."""

from __future__ import annotations

import json
import shlex
import sys
from pathlib import Path

LAUNCHER = Path(__file__).with_name("launcher.py")
PATIENCE = 300  # seconds for one exercise of one submission, whatever it does
# No assembly: it could read the files that it is compiled beside, wrong nodes for one. This is
# clang's own way to be told more than the command says; with g++, the text alone is looked at.
NO_ASSEMBLY = {"CCC_OVERRIDE_OPTIONS": "+-fno-gnu-inline-asm +-Xclang +-fno-validate-pch"}
# What a program and all that it has started may take, in bytes and seconds of processors.
RUNS = {"memory": 1_000_000_000, "output": 1_000_000, "seconds": 40}


def stand_in(start: Path, **how: object) -> Path:
    """Writes the script that the judge takes for the program; launcher.py reads `how`."""
    told = start.with_suffix(".json")
    told.write_text(json.dumps(RUNS | how), encoding="utf-8")
    words = [sys.executable, "-I", "-S", "-B", LAUNCHER, told]
    start.write_text(f'#!/bin/sh\nexec {shlex.join(map(str, words))} "$@"\n', "utf-8")
    start.chmod(0o755)
    return start
