"""A wrapper script named etcd that runs raftetcd, for test suites that start etcd by its name."""

import os
import shlex
import signal
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

MARK = "BOOK_ETCD_WRAPPER"  # an environment variable that holds the folder of a member's script
# A suite chooses its flags by the version, and expects JSON logs, which are etcd's default.
SCRIPT = """#!/bin/bash
[ "$1" = --version ] && exec echo "etcd Version: 3.7.0"
flags=()
while [ $# -gt 0 ]; do
  case "$1" in
    --data-dir) flags+=("$1" "$2"{below}); shift ;;
    --data-dir=*) flags+=("$1"{below}) ;;
    {dropped}=*) ;;
{moved}    *) flags+=("$1") ;;
  esac
  shift
done
{mark} ETCD_LOG_FORMAT=json exec {program} "${{flags[@]}}"
"""
MOVED = """    --listen-peer-urls=*:{}) flags+=("${{1%:*}}:{}") ;;\n"""


def write(
    folder: Path,
    raftetcd: Path,
    dropped: str = "",
    data_suffix: str = "",
    moved: dict[int, int] | None = None,
) -> Path:
    """Writes the script to `folder`. It removes the flag `dropped`, appends `data_suffix` to the
    data directory, and replaces each peer port that is a key of `moved` with that key's value."""
    substitutions = {"program": str(raftetcd), "dropped": dropped, "below": data_suffix}
    script = folder / "etcd"
    quoted = {name: shlex.quote(word) for name, word in substitutions.items()}
    quoted["mark"] = f"{MARK}={shlex.quote(str(folder))}"
    quoted["moved"] = "".join(MOVED.format(*ports) for ports in (moved or {}).items())
    script.write_text(SCRIPT.format(**quoted), encoding="utf-8")
    script.chmod(0o755)
    return script


@contextmanager
def without_orphans(folder: Path) -> Iterator[None]:
    """Kills the members that are left when the block ends. A suite starts each member in its own
    session, so members outlive a suite that panics, and would keep their ports."""
    try:
        yield
    finally:
        mark = os.fsencode(f"{MARK}={folder}")
        for environment in Path("/proc").glob("[0-9]*/environ"):
            with suppress(OSError):
                if mark in environment.read_bytes().split(b"\0"):
                    os.kill(int(environment.parent.name), signal.SIGKILL)
