"""Checks the hashes that code/mvcc/hashes_test.hpp expects against `etcdctl endpoint hashkv` on a
real etcd."""

import json
import signal
import tempfile
from pathlib import Path

from book.cluster import members, stock_etcd
from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal

HISTORY = ROOT / "code" / "mvcc" / "hashes_test.hpp"
BEGIN, END = 'R"(\n', ')"'


def with_etcd_hashes(etcd: str, etcdctl: str, history: list[str]) -> list[str]:
    """Runs the history on a new etcd. Returns its lines, with etcd's hash appended to each `hashkv
    REVISION`."""
    with tempfile.TemporaryDirectory(prefix="book-hashkv-") as name:
        [port] = members.free_ports(1)
        [member] = stock_etcd.of(Path(etcd), [members.Address(port)], Path(name))
        try:
            member.start()
            return [_run_line(member.client, etcdctl, line) for line in history]
        finally:
            member.end(signal.SIGKILL)


def _run_line(client: str, etcdctl: str, line: str) -> str:
    command, *words = line.split()
    if command == "hashkv":
        [revision] = words[:1]
        words = ["--rev", revision, "--write-out", "json"]
        rows = json.loads(_etcdctl(client, etcdctl, "endpoint", "hashkv", *words))
        return f"hashkv {revision} {rows[0]['HashKV']['hash']}"
    if command == "compact":  # the hash includes old revisions until they are deleted
        words.append("--physical")
    _etcdctl(client, etcdctl, command, *words)
    return line


def _etcdctl(client: str, etcdctl: str, *words: str) -> str:
    done = process.run([etcdctl, "--endpoints", client, *words], timeout=20)
    if not done.ok:
        raise Refusal(f"etcdctl {' '.join(words)}: {done.tail(3)}")
    return done.output


def compare(etcd: str, etcdctl: str, rewrite: bool) -> list[str]:
    """Returns the lines on which etcd disagrees with the test, or rewrites the test."""
    text = HISTORY.read_text(encoding="utf-8")
    before, rest = text.split(BEGIN, 1)
    history, after = rest.split(END, 1)
    etcd_lines = with_etcd_hashes(etcd, etcdctl, history.splitlines())
    if rewrite:
        lines = "".join(f"{line}\n" for line in etcd_lines)
        HISTORY.write_text(f"{before}{BEGIN}{lines}{END}{after}", encoding="utf-8")
        return []
    pairs = zip(history.splitlines(), etcd_lines, strict=True)
    return [
        f"the test expects {ours}, but etcd returns {line}" for ours, line in pairs if ours != line
    ]
