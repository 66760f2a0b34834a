"""Tests the systemctl calls of the .deb's maintainer scripts, with a fake that records them."""

import os
import subprocess
from pathlib import Path

import pytest

from book.common.paths import ROOT


def run(folder: Path, script: str, action: str, root: str = "") -> list[str]:
    """Returns the calls of systemctl. Each call fails, which must not fail the script."""
    text = (ROOT / "tools/package/maintainer-script.in").read_text(encoding="utf-8")
    text = text.replace("@script@", script).replace("@units@", "a.service b.service")
    text = text.replace("/run/systemd/system", str(folder))
    systemctl = folder / "systemctl"
    systemctl.write_text('#!/bin/sh\necho "$@"\nexit 1\n', encoding="utf-8")
    systemctl.chmod(0o755)
    variables = {"PATH": f"{folder}:{os.environ['PATH']}", "DPKG_ROOT": root}
    command = ["sh", "-c", text, script, action]
    return subprocess.check_output(command, env=variables, text=True).splitlines()


@pytest.mark.parametrize(
    ("script", "action", "calls"),
    [
        ("postinst", "configure", ["daemon-reload"]),
        ("prerm", "upgrade", []),
        ("postrm", "upgrade", []),
        ("prerm", "remove", ["stop a.service", "stop b.service"]),
        ("postrm", "remove", ["daemon-reload"]),
    ],
)
def test_only_a_removal_stops_a_member(
    tmp_path: Path, script: str, action: str, calls: list[str]
) -> None:
    assert run(tmp_path, script, action) == calls
    assert run(tmp_path, script, action, root=str(tmp_path)) == []


def test_a_purge_disables_only_our_units(tmp_path: Path) -> None:
    wanted = tmp_path / "etc/systemd/system/multi-user.target.wants"
    wanted.mkdir(parents=True)
    for unit in ("a.service", "other.service"):
        (wanted / unit).symlink_to("gone")
    run(tmp_path, "postrm", "purge", root=str(tmp_path))
    assert [link.name for link in wanted.iterdir()] == ["other.service"]
