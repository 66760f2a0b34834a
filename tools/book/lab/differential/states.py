"""The replicated state of a member, and the description of a difference between members."""

from collections.abc import Callable, Mapping, Sequence

from book.lab.cluster import bolt
from book.lab.kubernetes.messages import Fields

State = dict[str, object]  # such as {"key b'a'": ..., "auth revision": 5}
BUCKETS = ("auth", "authUsers", "authRoles", "lease", "alarm", "meta")
# etcd raises a short TTL to 1.5 election timeouts when it stores the lease, and raftetcd when it
# uses the lease. Clients see the same TTL.
ELECTION_TIMEOUT_MS, MIN_TTL = 2000, 3
MAX_LINES, MAX_WIDTH = 6, 300


def describe_keys(response: Fields) -> State:
    """Describes a RangeResponse."""
    state: State = {"revision": response.child(1).number(3)}
    for record in response.children(2):
        numbers = zip(("created", "modified", "version", "lease"), (2, 3, 4, 6), strict=True)
        described = {name: record.number(field) for name, field in numbers}
        state[f"key {record.raw(1)!r}"] = described | {"value": record.raw(5)}
    return state


def describe_members(response: Fields) -> State:
    """Describes a MemberListResponse."""
    return {
        f"member {member.number(1) % 2**64:x}": (
            "learner" if member.number(5) else "voter",
            member.raw(2),
            member.all_raw(3),
            member.all_raw(4),
        )
        for member in response.children(2)
    }


def describe_backup(chunks: Sequence[bytes], compares_hashes: bool) -> State:
    """Describes the responses to Snapshot, the only call that reveals etcd 3.4's auth revision."""
    buckets = bolt.buckets(b"".join(Fields(chunk).raw(3) for chunk in chunks), BUCKETS)
    auth, meta = buckets.get("auth", {}), buckets["meta"]
    state: State = {
        "authentication": auth.get(b"authEnabled") == b"\1",
        "auth revision": int.from_bytes(auth.get(b"authRevision", b"\1")),
        "compacted revision": int.from_bytes(meta.get(b"scheduledCompactRev", b"")[:8]),
    }
    for name, data in buckets.get("authUsers", {}).items():
        user = Fields(data)
        state[f"user {name!r}"] = {
            "roles": user.all_raw(3),
            "no password": user.child(4).number(1),
            "hash": user.raw(2) if compares_hashes else "not compared",
        }
    for name, data in buckets.get("authRoles", {}).items():
        state[f"role {name!r}"] = [
            (each.number(1), each.raw(2), each.raw(3)) for each in Fields(data).children(2)
        ]
    for lease in map(Fields, buckets.get("lease", {}).values()):
        state[f"lease {lease.number(1)}"] = f"TTL {max(lease.number(2), MIN_TTL)}"
    for alarm in map(Fields, buckets.get("alarm", {})):
        state[f"alarm {alarm.number(2)} of {alarm.number(1) % 2**64:x}"] = "active"
    return state


def differences(states: Mapping[str, State]) -> dict[str, dict[str, object]]:
    """Returns each item that is not the same on all members, with its value on each member."""
    items = dict.fromkeys(item for state in states.values() for item in state)
    table = {item: {name: state.get(item) for name, state in states.items()} for item in items}
    return {item: row for item, row in table.items() if len(set(map(repr, row.values()))) > 1}


def describe(table: Mapping[str, Mapping[str, object]]) -> str:
    lines = [
        f"{_cut(item)}: "
        + "; ".join(f"{name} has {_cut(str(value))}" for name, value in row.items())
        for item, row in table.items()
    ]
    more = [f"and {len(lines) - MAX_LINES} more items"] if len(lines) > MAX_LINES else []
    return "\n".join(lines[:MAX_LINES] + more)


def _cut(text: str) -> str:
    return text if len(text) <= MAX_WIDTH else f"{text[:MAX_WIDTH]}..."


def settled(observe: Callable[[], dict[str, State]], attempts: int) -> dict[str, State] | None:
    """Returns states that the members had at the same time, or None if they kept changing.

    `observe` reads the members one after the other, and an entry such as the expiry of a lease may
    be committed between two reads. A difference therefore counts only if a second observation finds
    every member unchanged.
    """
    previous = None
    for _ in range(attempts):
        states = observe()
        if states == previous or not differences(states):
            return states
        previous = states
    return None
