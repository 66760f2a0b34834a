"""Tests that Debian 12's Go skips the comparisons with etcd instead of failing them."""

import pytest

from book.common import process
from book.lab.conformance import peers


@pytest.mark.parametrize(
    "output",
    [
        "go.mod:3: invalid go version '1.24.0': must match format 1.23",
        "majority.go:18:2: package cmp is not in GOROOT (/usr/lib/go-1.19/src/cmp)",
    ],
)
def test_an_old_go_counts_as_absent(monkeypatch: pytest.MonkeyPatch, output: str) -> None:
    monkeypatch.setattr(peers.shutil, "which", lambda name: name)
    monkeypatch.setattr(process, "run", lambda *_, **__: process.Done(1, output, 0.0))
    with pytest.raises(peers.Absent, match="newer Go"):
        peers.etcd()
