"""Sends the same random requests to etcd and raftetcd and compares the responses. Also replays
etcd's write-ahead log with our code and compares the hashes."""

import json
import signal
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from book.cluster.members import Member
from book.common import process
from book.lab.api.requests import Requests
from book.lab.api.running import QUICK, hash_of, planned, post, running
from book.lab.cluster.gateway import Json

HASH_INTERVAL = 50  # requests between two comparisons of the hashes
MEMBER_FIELDS = ("cluster_id", "member_id", "raft_term")
# Both errors can apply to one put, and versions of etcd differ in which they return.
EQUIVALENT_ERRORS = ("etcdserver: key not found", "etcdserver: requested lease not found")


def normalized(response: Any) -> Any:
    """Returns a response without the fields that identify the responding member."""
    if isinstance(response, list):
        return [normalized(each) for each in response]
    if not isinstance(response, dict):
        return response
    if "code" in response:
        return (
            EQUIVALENT_ERRORS
            if response["message"] in EQUIVALENT_ERRORS
            else (response["code"], response["message"])
        )
    return {
        name: normalized(value) for name, value in response.items() if name not in MEMBER_FIELDS
    }


def _drop_leases_of_keys_only(request: Json, response: Json) -> None:
    """etcd 3.7 omits the lease in a keys-only range, whereas etcd 3.4 and raftetcd include it."""
    if request.get("keys_only"):
        for record in response.get("kvs", []):
            record.pop("lease", None)
    steps = request.get("success" if response.get("succeeded") else "failure", [])
    for step, result in zip(steps, response.get("responses", [])):
        for kind in ("range", "txn"):
            inner = step.get(f"request_{kind}", {})
            _drop_leases_of_keys_only(inner, result.get(f"response_{kind}", {}))


def comparable(path: str, request: Json, response: Json) -> Any:
    """Normalizes a response, and removes what depends on a clock or on the order of a Go map."""
    _drop_leases_of_keys_only(request, response)
    if path == "lease/timetolive" and "grantedTTL" in response:
        response = response | {
            "TTL": int(response["TTL"]) > 0,
            "keys": sorted(response.get("keys", [])),
        }
    if path == "lease/leases" and "leases" in response:
        response = response | {"leases": sorted(lease["ID"] for lease in response["leases"])}
    return normalized(response)


def _send(member: Member, requests: Requests, path: str, request: Json) -> Json:
    response = post(member, path, request)
    requests.revision = int(response.get("header", {}).get("revision", requests.revision))
    return response


def compare_responses(
    etcd: str, etcdctl: str, raftetcd: Path, seed: int, count: int
) -> Iterator[str]:
    """Yields the first difference, if any. Writes take another code path once a lease exists, so
    the first quarter of the requests has no leases."""
    with tempfile.TemporaryDirectory(prefix="book-api-") as name:
        [etcd_member] = planned(etcd, Path(name, "etcd"), *QUICK)
        [our_member] = planned(raftetcd, Path(name, "ours"), *QUICK)
        requests, compacted = Requests(seed, leases=False), 0
        with running([etcd_member, our_member]):
            for number in range(1, count + 1):
                requests.leases = number > count // 4
                path, request = requests.next()
                results = [
                    comparable(path, request, _send(member, requests, path, request))
                    for member in (etcd_member, our_member)
                ]
                if path == "kv/compaction" and "header" in results[0]:
                    compacted = request["revision"]
                if results[0] == results[1] and number % HASH_INTERVAL == 0:
                    # Versions of etcd disagree about the hash at the compacted revision itself.
                    revision = requests.rng.randint(compacted + 1, requests.revision + 1)
                    path, request = "hashkv", {"revision": revision}
                    results = [
                        hash_of(etcdctl, member, revision) for member in (etcd_member, our_member)
                    ]
                if results[0] != results[1]:
                    yield (
                        f"seed {seed}, request {number}, {path} {json.dumps(request)}: etcd "
                        f"returns {results[0]}, raftetcd {results[1]}"
                    )
                    return


def fill(member: Member, seed: int, count: int, leases: bool) -> int:
    """Sends random requests. Returns the member's revision, which is above any compaction."""
    requests = Requests(seed, leases)
    for _ in range(count):
        _send(member, requests, *requests.next())
    _send(member, requests, "kv/put", {"key": "bGFzdA=="})
    return requests.revision


def compare_replay(etcd: str, etcdctl: str, replay: Path, seed: int, count: int) -> Iterator[str]:
    """Replays the log of an etcd that has served random requests, and compares the hashes."""
    with tempfile.TemporaryDirectory(prefix="book-api-") as name:
        [etcd_member] = planned(etcd, Path(name), *QUICK)
        with running([etcd_member]):
            fill(etcd_member, seed, count, leases=True)
            wanted = hash_of(etcdctl, etcd_member)
            etcd_member.end(signal.SIGTERM)
        output = process.run(
            [replay, etcd_member.folder / "member" / "wal"], timeout=60
        ).output.strip()
        if not output.endswith(f"hash {wanted}"):
            yield f"seed {seed}: etcd has the hash {wanted}, but replaying its log gives: {output}"
