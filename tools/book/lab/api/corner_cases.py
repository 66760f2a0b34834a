"""Unusual JSON requests, which etcd 3.6 or later and raftetcd must answer alike."""

import http.client
import json
import tempfile
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

from book.cluster.members import Member
from book.lab.api.running import QUICK, TIMEOUT_SECONDS, planned, running

# Each case is a path under /v3 and a body.
CASES = (
    ("auth/authenticate", '{"name":"app","password":"made-up"}'),
    ("auth/status", ""),
    ("lease/grant", '{"ID":-5,"TTL":600.0}'),
    ("lease/grant", '{"ID":9007199254740993.0,"TTL":"6e2"}'),
    ("lease/grant", '{"TTL":30.5}'),
    ("lease/keepalive", '{"ID":-5}\n{"ID":12}{"ID":-5} nonsense'),
    ("lease/keepalive", ""),
    ("lock/lock", '{"name":"bA==","lease":-5}'),
    ("kv/range", '{"key":"YQ=="} nonsense'),
    ("kv/range", '{"key":"YQ==","key":"Yg=="}'),
    ("kv/txn", '{"compare":[{"key":"YQ==","version":0,"value":"YQ=="}]}'),
    ("kv/put", '{"key":"YQ==","value":"' + "A" * 2_400_000 + '"}'),
    ("kv/put", '{"key":"YQ==","value":"' + "A" * 3_000_000 + '"}'),
    ("maintenance/downgrade", '{"version":"3.0"}'),
    ("nosuch", ""),
)


def _response(member: Member, path: str, body: str) -> list[object]:
    """Returns the status, the CORS header and each message without its header or error text."""
    link = http.client.HTTPConnection(urlsplit(member.client).netloc, timeout=TIMEOUT_SECONDS)
    try:
        link.request("POST", f"/v3/{path}", body)
        response = link.getresponse()
        result: list[object] = [response.status, response.getheader("Access-Control-Allow-Origin")]
        for line in response.read().splitlines():
            message = json.loads(line)
            fields = message.get("result", message)
            result.append({k: fields[k] for k in fields.keys() - {"header", "error", "message"}})
        return result
    finally:
        link.close()


def differences(etcd: str, raftetcd: Path) -> Iterator[str]:
    """Yields a line for each case that the two programs answer differently."""
    with tempfile.TemporaryDirectory(prefix="book-api-") as name:
        [etcd_member] = planned(etcd, Path(name, "etcd"), *QUICK)
        [our_member] = planned(raftetcd, Path(name, "ours"), *QUICK)
        with running([etcd_member, our_member]):
            for path, body in CASES:
                expected, found = (
                    _response(member, path, body) for member in (etcd_member, our_member)
                )
                if expected != found:
                    yield f"{path} {body[:60]!r}: with etcd {expected}, with raftetcd {found}"
