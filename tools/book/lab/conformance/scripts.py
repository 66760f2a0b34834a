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


def etcd_test_files(module: Path) -> list[Path]:
    """Returns the interaction tests in etcd's Go module."""
    done = process.run(["go", "list", "-m", "-f", "{{.Dir}}", "go.etcd.io/raft/v3"], cwd=module)
    return sorted(Path(done.output.strip(), "testdata").glob("*.txt"))


def outcome(program: Path, script: Path) -> str:
    """Returns an empty string if the test passes. Otherwise returns the stage that it needs, or
    else the error."""
    done = process.run([program, "--quiet", script])
    if done.ok:
        return ""
    missing_stage = NEEDS_STAGE.search(done.output)
    return missing_stage[1] if missing_stage else done.tail(1)


def report(outcomes: Mapping[str, str], story: Story) -> str:
    """Returns the report that the page shows."""
    passed = [name for name, stage in outcomes.items() if not stage]
    lines = [f"{len(passed)} of etcd's {len(outcomes)} files are played byte for byte:"]
    lines += _wrapped(passed)
    for chapter in story.coming:
        blocked = [name for name, stage in outcomes.items() if stage in chapter.planned]
        if blocked:
            lines += ["", f'{len(blocked)} wait for "{chapter.title}":', *_wrapped(blocked)]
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
