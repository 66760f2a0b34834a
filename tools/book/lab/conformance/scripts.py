"""Runs etcd's own interaction tests on our core, and reports which pass byte for byte and which
need a later chapter. A page shows the report, and the check `conformance` keeps it up to date."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path

from book.common import process
from book.common.paths import ROOT
from weave.story import Story

REPORT = ROOT / "chapters" / "measured" / "etcd_scripts.txt"
WIDTH = 96
NEEDS_STAGE = re.compile(r" comes with the stage (\w+)$", re.MULTILINE)


def of_etcd(module: Path) -> list[Path]:
    """Returns the interaction tests in etcd's Go module."""
    done = process.run(["go", "list", "-m", "-f", "{{.Dir}}", "go.etcd.io/raft/v3"], cwd=module)
    return sorted(Path(done.output.strip(), "testdata").glob("*.txt"))


def outcome(program: Path, script: Path) -> str:
    """Returns an empty string if the test passes. Otherwise returns the stage that it needs, or
    else the error."""
    done = process.run([program, "--quiet", script])
    if done.ok:
        return ""
    waits = NEEDS_STAGE.search(done.output)
    return waits[1] if waits else done.tail(1)


def report(outcomes: Mapping[str, str], story: Story) -> str:
    """Returns the report that the page shows."""
    played = [name for name, stage in outcomes.items() if not stage]
    lines = [f"{len(played)} of etcd's {len(outcomes)} files are played byte for byte:"]
    lines += _wrapped(played)
    for chapter in story.coming:
        waiting = [name for name, stage in outcomes.items() if stage in chapter.planned]
        if waiting:
            lines += ["", f'{len(waiting)} wait for "{chapter.title}":', *_wrapped(waiting)]
    return "\n".join(lines) + "\n"


def unexpected_failures(outcomes: Mapping[str, str], story: Story) -> list[str]:
    """Returns the failures that no planned chapter explains."""
    planned = {stage for chapter in story.coming for stage in chapter.planned}
    return [
        f"{name}: {reason}" for name, reason in outcomes.items() if reason and reason not in planned
    ]


def _wrapped(names: list[str]) -> list[str]:
    lines = [""]
    for name in (name.removesuffix(".txt") for name in names):
        if len(lines[-1]) + len(name) + 2 > WIDTH:
            lines.append("")
        lines[-1] += "  " + name
    return lines
