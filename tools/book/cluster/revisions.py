"""What a cluster of raftetcd keeps, for its page."""

from __future__ import annotations

import json
from base64 import b64decode
from collections.abc import Sequence
from typing import Any

from book.cluster.members import Member

ROWS = 8
LETTERS = 80  # of a key or a value
EVERY_KEY = {"key": "AA==", "range_end": "AA=="}
NEWEST = {"sort_target": "MOD", "sort_order": "DESCEND", "limit": ROWS, "serializable": True}


def newest(members: Sequence[Member]) -> dict[str, Any] | None:
    """The keys that were written last, as the first member has them that answers."""
    for member in members:
        if said := member.ask("/v3/kv/range", "POST", json.dumps(EVERY_KEY | NEWEST)):
            return shown(said)
    return None


def shown(said: dict[str, Any]) -> dict[str, Any]:
    """Of the answer to a range, which leaves out what is empty."""
    keys = [
        {"changed": int(each["mod_revision"]), "version": int(each["version"])}
        | {name: _text(each.get(name, "")) for name in ("key", "value")}
        for each in said.get("kvs", [])
    ]
    revision, count = int(said["header"]["revision"]), int(said.get("count", 0))
    return {"revision": revision, "count": count, "keys": keys}


def _text(coded: str) -> str:
    text = b64decode(coded).decode(errors="backslashreplace")
    return text if len(text) <= LETTERS else text[:LETTERS] + "…"
