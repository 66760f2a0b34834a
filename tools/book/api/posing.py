"""A program called etcd that is raftetcd, for suites that start etcd by its name."""

from __future__ import annotations

import shlex
from pathlib import Path

# The version decides which flags a suite dares to give.
SCRIPT = """#!/bin/bash
[ "$1" = --version ] && exec echo "etcd Version: 3.7.0"
flags=()
while [ $# -gt 0 ]; do
  case "$1" in
    --data-dir) flags+=("$1" "$2"{below}); shift ;;
    --data-dir=*) flags+=("$1"{below}) ;;
    {dropped}=*) ;;
    *) flags+=("$1") ;;
  esac
  shift
done
exec {program} "${{flags[@]}}"
"""


def write(folder: Path, raftetcd: Path, dropped: str, below: str = "") -> Path:
    """`dropped` is a flag that raftetcd would refuse; `below` is put behind its directory."""
    words = {"program": str(raftetcd), "dropped": dropped, "below": below}
    script = folder / "etcd"
    quoted = {name: shlex.quote(word) for name, word in words.items()}
    script.write_text(SCRIPT.format(**quoted), encoding="utf-8")
    script.chmod(0o755)
    return script
