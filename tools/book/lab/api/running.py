"""Starts temporary etcd or raftetcd members, and sends them requests."""

import http.client
import json
import re
import signal
import ssl
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from book.cluster import members, stock_etcd
from book.cluster.members import Member
from book.common import process
from book.common.refusal import Refusal
from book.lab.cluster.gateway import Gateway, Json, encode

TIMEOUT_SECONDS = 60.0
QUICK = ("--heartbeat-interval", "20", "--election-timeout", "200")  # for a cluster of one


def planned(program: str | Path, folder: Path, *flags: str, count: int = 1) -> list[Member]:
    """Configures members on free ports, without starting them."""
    addresses = [members.Address(port) for port in members.free_ports(count)]
    return stock_etcd.of(Path(program), addresses, folder, *flags)


@contextmanager
def running(cluster: Sequence[Member], tls: ssl.SSLContext | None = None) -> Iterator[None]:
    """Starts the members, waits until all are ready, and kills them after the block."""
    try:
        for member in cluster:
            member.start()
        for member in cluster:
            _await(member, tls)
        yield
    finally:
        for member in cluster:
            member.end(signal.SIGKILL)


def _await(member: Member, tls: ssl.SSLContext | None) -> None:
    end = time.monotonic() + TIMEOUT_SECONDS
    while member.is_up and time.monotonic() < end:
        with suppress(OSError, ValueError, http.client.HTTPException):
            can_read = "header" in post(member, "kv/range", {"key": encode("up")}, tls)
            if can_read and _has_published(member, tls):
                return
        time.sleep(0.05)
    raise no_response(member)


def _has_published(member: Member, tls: ssl.SSLContext | None) -> bool:
    """Returns whether the member list has this member's client URLs. Unlike etcd, a new raftetcd
    can serve requests before it has published them."""
    listed = post(member, "cluster/member/list", {}, tls)
    return any(
        each["ID"] == listed["header"]["member_id"] and each.get("clientURLs")
        for each in listed.get("members", [])
    )


def no_response(member: Member) -> Refusal:
    last = member.log.read_text(encoding="utf-8", errors="replace").splitlines()[-3:]
    return Refusal(f"{member.command[0]} does not respond: " + " | ".join(last))


def post(member: Member, path: str, request: Json, tls: ssl.SSLContext | None = None) -> Json:
    """Returns the JSON gateway's response, which may be an error."""
    link = Gateway(tls).connect(member.client, TIMEOUT_SECONDS)
    try:
        link.request("POST", f"/v3/{path}", json.dumps(request))
        response: Json = json.loads(link.getresponse().read())
        return response
    finally:
        link.close()


def ctl(etcdctl: str, member: Member, *words: str | Path, typed: str = "") -> process.Done:
    """Runs etcdctl against one member, with `typed` as its standard input."""
    command = [etcdctl, "--endpoints", member.client, *words]
    script = 'typed=$1; shift; printf %s "$typed" | "$@"'
    return process.run(["sh", "-c", script, "sh", typed, *command], timeout=TIMEOUT_SECONDS)


def hash_of(etcdctl: str, member: Member, revision: int = 0) -> str:
    """Returns the member's HashKV, or its error. Uses etcdctl, because the gateway of older etcds
    lacks this call."""
    output = ctl(etcdctl, member, "endpoint", "hashkv", "--rev", str(revision), "-w", "json").output
    found = re.search(r'"hash":(\d+)|mvcc: [a-z ]+', output)
    if not found:
        raise Refusal(f"etcdctl endpoint hashkv printed: {output}")
    return found[1] or found[0]
