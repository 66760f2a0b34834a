"""Reads a raftetcd cluster's newest keys, leases and watchers for the page of `./book cluster`."""

import json
import re
from base64 import b64decode
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from book.cluster.members import Member
from book.common import local_http

ROWS = 8
MAX_CHARACTERS = 80  # the most characters of a key or a value that the page shows
EVERY_KEY = {"key": "AA==", "range_end": "AA=="}
NEWEST = {"sort_target": "MOD", "sort_order": "DESCEND", "limit": ROWS, "serializable": True}
GAUGE = re.compile(r"^etcd_debugging_mvcc_(\w+) (\d+)$", re.MULTILINE)
GAUGES = {"count": "watcher_total", "behind": "slow_watcher_total", "revision": "current_revision"}


def newest(members: Sequence[Member]) -> dict[str, Any] | None:
    """Returns the most recently written keys, from the first member that responds."""
    for member in members:
        if response := member.send_request("/v3/kv/range", "POST", json.dumps(EVERY_KEY | NEWEST)):
            return shown(response) | {"leases": _leases(member), "watchers": _watchers(members)}
    return None


def _leases(member: Member) -> list[dict[str, Any]]:
    """Returns the first few leases with their remaining TTLs, which only the leader knows."""
    found = []
    for lease in (member.send_request("/v3/lease/leases", "POST", "{}") or {}).get("leases", [])[
        :ROWS
    ]:
        response = member.send_request(
            "/v3/lease/timetolive", "POST", json.dumps(lease | {"keys": True})
        )
        if not response:
            break  # there is no leader
        if "grantedTTL" in response:
            found.append(lease_shown(response))
    return found


def lease_shown(response: dict[str, Any]) -> dict[str, Any]:
    """Converts a TimeToLive response for the page. The ID is hexadecimal, as in etcdctl."""
    keys = ", ".join(_text(key) for key in response.get("keys", [])[:3])
    seconds = {"left": int(response.get("TTL", 0)), "granted": int(response["grantedTTL"])}
    return {"id": f"{int(response['ID']):016x}", "keys": keys} | seconds


def _watchers(members: Sequence[Member]) -> list[dict[str, Any]]:
    """Returns each responding member's number of watchers, number of slow watchers and revision."""
    found = []
    for member in members:
        with (
            suppress(OSError),
            local_http.urlopen(f"{member.client}/metrics", timeout=1) as metrics,
        ):
            gauges = dict(GAUGE.findall(metrics.read().decode()))
            found.append({"name": member.name} | {n: int(gauges[g]) for n, g in GAUGES.items()})
    return found


def shown(response: dict[str, Any]) -> dict[str, Any]:
    """Converts a Range response, in which empty fields are omitted, for the page."""
    keys = [
        {"changed": int(each["mod_revision"]), "version": int(each["version"])}
        | {name: _text(each.get(name, "")) for name in ("key", "value")}
        for each in response.get("kvs", [])
    ]
    revision, count = int(response["header"]["revision"]), int(response.get("count", 0))
    return {"revision": revision, "count": count, "keys": keys}


def _text(encoded: str) -> str:
    text = b64decode(encoded).decode(errors="backslashreplace")
    return text if len(text) <= MAX_CHARACTERS else text[:MAX_CHARACTERS] + "…"
