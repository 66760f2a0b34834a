"""Tests the wrapper script through which etcd's test suites start raftetcd."""

import subprocess

import pytest

from book.lab.api import etcd_wrapper


@pytest.mark.parametrize(
    ("below", "flags", "expected"),
    [
        ("", ["--version"], ["etcd Version: 3.7.0"]),
        ("", ["--name", "a b", "--gates=x", "--gates-too=y"], ["--name", "a b", "--gates-too=y"]),
        ("", ["--data-dir", "d", "--data-dir=e"], ["--data-dir", "d", "--data-dir=e"]),
        ("/w", ["--data-dir", "d", "--data-dir=e"], ["--data-dir", "d/w", "--data-dir=e/w"]),
    ],
)
def test_flags_are_passed_on_dropped_or_moved(tmp_path, below, flags, expected):
    raftetcd = tmp_path / "our program"
    raftetcd.write_text('#!/bin/sh\nprintf "%s\\n" "$@"\n')
    raftetcd.chmod(0o755)
    etcd = etcd_wrapper.write(tmp_path, raftetcd, "--gates", below)
    assert subprocess.check_output([etcd, *flags], text=True).splitlines() == expected


def test_only_the_orphans_of_the_same_suite_are_killed(tmp_path):
    raftetcd = tmp_path / "program"
    raftetcd.write_text("#!/bin/sh\necho up\nread never\n")
    raftetcd.chmod(0o755)
    members = []
    for folder in (tmp_path / "ours", tmp_path / "ours too"):
        folder.mkdir()
        etcd, pipe = etcd_wrapper.write(folder, raftetcd, "--gates"), subprocess.PIPE
        members.append(subprocess.Popen([etcd], stdin=pipe, stdout=pipe, start_new_session=True))
        assert members[-1].stdout.readline() == b"up\n"
    with pytest.raises(TimeoutError), etcd_wrapper.without_orphans(tmp_path / "ours"):
        raise TimeoutError
    assert members[0].wait(10) == -9
    assert members[1].poll() is None
    for member in members:
        member.communicate()
