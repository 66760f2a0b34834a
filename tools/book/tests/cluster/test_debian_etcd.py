"""Debian's etcd is downloaded and unpacked once, because other checks may be running it."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from book.cluster import stock_etcd
from book.common.refusal import Refusal
from book.lab.cluster import etcds

# A stand-in for apt-get that logs its call and "downloads" one package.
APT_GET = 'echo call >> "$CALLS"; : > etcd.deb'
DPKG_DEB = """
/bin/mkdir -p "$3/usr/bin"
for name in etcd etcdctl; do : > "$3/usr/bin/$name"; /bin/chmod +x "$3/usr/bin/$name"; done
exit "$STATUS"
"""


@pytest.fixture
def calls(tmp_path, monkeypatch):
    for name, script in (("apt-get", APT_GET), ("dpkg-deb", DPKG_DEB)):
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("CALLS", str(tmp_path / "calls"))
    monkeypatch.setenv("STATUS", "0")
    monkeypatch.setattr(stock_etcd, "UNPACKED", tmp_path / "debian")
    return tmp_path / "calls"


def test_concurrent_callers_share_one_download(calls):
    with ThreadPoolExecutor(4) as pool:
        found = set(pool.map(lambda _: stock_etcd.programs(), range(4)))
    assert [Path(path).name for path in found.pop()] == ["etcd", "etcdctl"]
    assert not found
    assert calls.read_text() == "call\n"


def test_programs_from_a_failed_unpacking_are_not_used(calls, monkeypatch):
    monkeypatch.setenv("STATUS", "2")
    assert stock_etcd.programs() is None
    monkeypatch.setenv("STATUS", "0")
    assert stock_etcd.programs() is not None
    assert calls.read_text() == "call\ncall\n"


def test_the_systems_etcd_is_never_taken_for_another_version(calls: Path) -> None:
    def install(version: str) -> None:
        for name in ("etcd", "etcdctl"):
            calls.with_name(name).write_text(f"#!/bin/sh\necho 'etcd Version: {version}'\n")
            calls.with_name(name).chmod(0o755)

    install("3.4.23")
    assert etcds.for_command("3.4")[0] == calls.with_name("etcd")
    install("3.5.16")
    with pytest.raises(Refusal, match=r"the system's etcd is version 3\.5 .* PATH"):
        etcds.for_command("3.4")
