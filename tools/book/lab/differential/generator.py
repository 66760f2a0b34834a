"""Generates episodes from a seed, without any knowledge of which requests cause differences.

Names come from small sets, so that requests affect each other. Every episode draws its own mix of
methods, unusual values and flags (swarm testing), so that one early difference cannot hide the
others in all episodes.
"""

import random
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any, TypeVar

from book.lab.differential import protocol
from book.lab.differential.episodes import (
    ABSENT,
    ADMIN,
    ETCDS,
    FAULTS,
    FLAGS,
    FOUNDERS,
    JOIN,
    PEER_URL,
    RAFTETCD,
    RESTART,
    STOP,
    Episode,
    Step,
)
from book.lab.differential.protocol import Request

T = TypeVar("T")
KEYS = ("a", "b", "c", "d", "e", "f")
USERS = ("root", "ann", "bob")
ROLES = ("root", "one", "two")
NEW_NAME = "new"  # the name of a user and of a role that do not exist at first
PASSWORDS = ("first", "second")
LEASES = (7, 8, 9)
ACTIVATE, DEACTIVATE, NOSPACE, CORRUPT = 1, 2, 1, 2
MAX_DEPTH = 200  # the deepest nesting of transactions; Python's recursion limit allows little more
SUFFIXES = {
    "long": tuple("x" * 2**power for power in range(5, 18)),
    "not UTF-8": ("\udce9", "\udcff\udcfe", "\udced\udca0\udc80", "\udcc0\udc80"),
    "special text": ("\0", "\0z", " ", "\n", "é", "\U0001f600", '"', "/", "<"),
}
UNUSUAL_KINDS = (*SUFFIXES, "empty", "number", "missing", "deep")
UNUSUAL_NUMBERS = (0, -1, 1, 5, 2**31, 2**63 - 1, -(2**63))
# The field that a transaction's compare reads, indexed by the compare's target.
COMPARED = ("version", "create_revision", "mod_revision", "value", "lease")

# The relative frequencies of the methods. An episode omits some of these groups, and favours one.
GROUPS: dict[str, dict[str, float]] = {
    "keys": {"Put": 14, "DeleteRange": 7, "Range": 3},
    "transactions": {"Txn": 30},
    "maintenance": {"Compact": 2, "HashKV": 0.3, "Status": 0.2, "Defragment": 0.1},
    "leases": {"LeaseGrant": 4.0, "LeaseRevoke": 3.0}
    | dict.fromkeys(("LeaseKeepAlive", "LeaseTimeToLive", "LeaseLeases"), 0.5),
    "alarms": {"Alarm": 4},
    "users": dict.fromkeys(protocol.SERVICES["etcdserverpb.Auth"], 0.5)
    | {"UserAdd": 3, "UserChangePassword": 3, "UserGrantRole": 2, "RoleAdd": 1.5}
    | {"RoleGrantPermission": 3, "AuthEnable": 1.5, "Authenticate": 1.5},
    "members": dict.fromkeys(protocol.SERVICES["etcdserverpb.Cluster"], 0.8),
    "locks": dict.fromkeys(("Lock", "Campaign", "Proclaim", "Leader", "Resign"), 0.4)
    | {"Unlock": 0.8},
    "processes": {"MoveLeader": 0.6, RESTART: 0.2, JOIN: 0.2},
}
ROOT_METHODS = {method for name in ("alarms", "users", "members") for method in GROUPS[name]}
# The share of the calls that have a fault. A fault takes seconds, so most faults go to the calls
# whose effect can depend on the release of the etcds.
USUAL_FAULT_SHARE = 0.002
FAULT_SHARES = dict.fromkeys(ROOT_METHODS, 0.015) | {"MemberUpdate": 0.15, RESTART: 0, JOIN: 0}


def episode(seed: int, number: int, length: int) -> Episode:
    """Returns the episode `number` of a seed. A shorter episode is a prefix of a longer one."""
    plain = Generator(random.Random(f"{seed}/{number}")).episode(length)
    rng = random.Random(f"{seed}/{number}/faults")
    return replace(plain, steps=[_maybe_with_fault(step, rng) for step in plain.steps])


def _maybe_with_fault(step: Step, rng: random.Random) -> Step:
    if rng.random() >= FAULT_SHARES.get(step.method, USUAL_FAULT_SHARE):
        return step
    fault = rng.choice(list(FAULTS))
    targets = [each for each in FOUNDERS if fault != STOP or each != step.member]
    return replace(step, fault=fault, target=rng.choice(targets))


class Generator:
    def __init__(self, rng: random.Random) -> None:
        self._rng = rng
        self._weights = dict(GROUPS["keys"])
        for group in GROUPS.values():
            self._weights |= group if self._with(0.7) else {}
        preferred = self._pick(list(GROUPS.values()))
        self._weights |= {method: 3 * weight for method, weight in preferred.items()}
        self._unusual_shares = {kind: self._pick((0, 0, 0, 0.02, 0.06)) for kind in UNUSUAL_KINDS}
        self._unusual_shares[self._pick(UNUSUAL_KINDS)] = 0.3
        self._suffixes = {kind: rng.sample(texts, 2) for kind, texts in SUFFIXES.items()}
        self._is_txn = False  # a transaction has many fields, so each is unusual less often
        # An episode ends at the first known bug of an etcd, so many episodes send an etcd only
        # the administrator's requests, or only ordinary values.
        self._etcds_get_all_users = self._with(0.25)
        self._etcds_get_all_values = self._with(0.6)
        self._reads_old_revisions = self._with(0.3)
        self._alarm_types = (NOSPACE,) * 4 + ((0, CORRUPT) if self._with(0.3) else ())
        self._is_ordinary = not self._etcds_get_all_values  # for the current step
        self._member = RAFTETCD
        self._revision = 1.0  # an estimate of the store's revision
        self._alarms: list[Request] = []  # the alarms that earlier steps tried to activate

    def episode(self, length: int) -> Episode:
        flags = {name: self._pick(values) for name, values in FLAGS.items() if self._with(0.25)}
        leader = self._pick(FOUNDERS)
        steps = self._first_users()
        while len(steps) < length:
            steps.append(self._step())
        return Episode(steps[:length], flags, leader)

    def _first_users(self) -> list[Step]:
        """Returns steps that create users, roles and permissions. Random calls alone would rarely
        reach a state in which permissions matter."""
        calls: list[tuple[str, Request]] = []
        for user, role in zip(USERS, ROLES, strict=True):
            calls += [
                ("UserAdd", {"name": user, "password": self._text(PASSWORDS)}),
                ("RoleAdd", {"role": role}),
                ("UserGrantRole", {"name": user, "role": role}),
            ]
            for _ in range(self._rng.randrange(1, 6) if role != "root" else 0):
                calls.append(("RoleGrantPermission", {"role": role, "perm": self._permission()}))
        calls += [("AuthEnable", {})] if self._with(0.8) else []
        return [Step(self._pick(FOUNDERS), ADMIN, *call) for call in calls]

    def _step(self) -> Step:
        [method] = self._rng.choices(list(self._weights), list(self._weights.values()))
        if self._with(0.4):  # switching members is slow, because it needs a linearizable read
            self._member = self._pick((RAFTETCD, RAFTETCD, *ETCDS))
        is_at_etcd = self._member != RAFTETCD
        self._is_ordinary = is_at_etcd and not self._etcds_get_all_values
        is_admin = self._with(0.7 if method in ROOT_METHODS else 0.2)
        is_admin |= is_at_etcd and not self._etcds_get_all_users
        user = ADMIN if is_admin else self._pick((*USERS, *USERS[1:], *USERS[1:], NEW_NAME, ""))
        self._is_txn = method == "Txn"
        self._revision += 0.25
        request = {} if method in (RESTART, JOIN) else self._request(method)
        return Step(self._member, user, method, request)

    def _with(self, probability: float) -> bool:
        return self._rng.random() < probability

    def _pick(self, choices: Sequence[T]) -> T:
        return self._rng.choice(choices)

    def _is_unusual(self, kind: str) -> bool:
        share = self._unusual_shares[kind] / (5 if self._is_txn else 1)
        return not self._is_ordinary and self._with(share)

    def _text(self, usual: Sequence[str]) -> str:
        text = self._pick(usual)
        if self._is_unusual("empty"):
            return ""
        for kind, suffixes in self._suffixes.items():
            if self._is_unusual(kind):
                return text + self._pick(suffixes)
        return text

    def _number(self, usual: Sequence[int]) -> int:
        return self._pick(UNUSUAL_NUMBERS if self._is_unusual("number") else usual)

    def _some_revision(self) -> int:
        return self._number(range(int(self._revision) + 3))

    def _request(self, method: str) -> Request:
        special: dict[str, Callable[[], Request]] = {
            "Txn": lambda: self._txn(2),
            "Alarm": self._alarm,
            "Compact": lambda: {"revision": self._some_revision(), "physical": self._with(0.5)},
            "MoveLeader": lambda: {"member": self._pick(FOUNDERS)},
            "MemberUpdate": self._member_update,
        }
        if method in special:
            return special[method]()
        return self._fields(method)

    def _fields(self, message: str) -> Request:
        """Generates each field of `message`. A field is omitted if `_field` returns False."""
        request: Request = {}
        for name in protocol.NUMBERS[message]:
            value = self._field(message, name, request)
            if value is not False and not self._is_unusual("missing"):
                request[name] = value
        return request

    def _field(self, message: str, name: str, earlier: Request) -> Any:
        is_lock = message in (*GROUPS["locks"], "leader")
        match name:
            case "key" if is_lock:
                return self._text([f"{key}/{lease:x}" for key in KEYS[:2] for lease in LEASES])
            case "name" if is_lock:
                return self._text(KEYS[:2])
            case "key":
                return self._text(KEYS)
            case "range_end":
                later = [key for key in (*KEYS, "g") if key > earlier.get("key", "")]
                return self._with(0.4) and self._text((*later, *later, "\0", self._pick(KEYS)))
            case "value":
                return self._with(0.85) and self._text(("v", "w"))
            case "name":
                return self._text((*USERS, NEW_NAME))
            case "role":
                return self._text((*ROLES, NEW_NAME))
            case "password":
                return self._with(0.9) and self._text(PASSWORDS)
            case "hashedPassword":
                return self._with(0.1) and self._text(("aGFzaA==", "not base64"))
            case "options":
                return self._with(0.3) and {"no_password": self._with(0.5)}
            case "perm":
                return self._permission()
            case "leader":
                return self._fields(name)
            case "ID":
                return self._number(LEASES)
            case "lease":
                return (is_lock or self._with(0.2)) and self._number(LEASES)
            case "TTL":
                return self._number((100_000, 200_000))
            case "member":
                return self._pick(ABSENT)
            case "peerURLs":
                return [self._peer_url(self._pick((*ABSENT, *ABSENT, RAFTETCD)))]
            case "limit" | "sort_order" | "sort_target":
                return self._with(0.2) and self._number((1, 2))
            case "rev":
                return self._some_revision()
            case _ if name.endswith("revision"):
                share = 0.2 if name == "revision" else 0.05
                return self._reads_old_revisions and self._with(share) and self._some_revision()
            case "isLearner" | "keys":
                return self._with(0.6)
            case "prev_kv":
                return self._with(0.25)
            case _:
                return self._with(0.04)

    def _permission(self) -> Request:
        request: Request = self._fields("perm") | {"permType": self._number((0, 1, 2, 2))}
        if self._is_ordinary and "\0" < request.get("range_end", "") <= request["key"]:
            del request["range_end"]
        return request

    def _peer_url(self, member: int) -> str:
        """Returns a peer URL. Unusual text goes into the query, so the host and port stay valid."""
        if self._is_unusual("empty"):
            return ""
        query = self._text(("",))
        return PEER_URL.format(member) + (f"?{query}" if query else "")

    def _member_update(self) -> Request:
        """Returns a MemberUpdate request. A running member keeps its URL to remain reachable."""
        member = self._pick((*FOUNDERS, *ABSENT, *ABSENT))
        url = self._peer_url(self._pick(ABSENT)) if member in ABSENT else PEER_URL.format(member)
        return {"member": member, "peerURLs": [url]}

    def _alarm(self) -> Request:
        if self._alarms and self._with(0.7):
            return self._alarms.pop() | {"action": DEACTIVATE}
        request = {
            "action": self._number((0, ACTIVATE, ACTIVATE, ACTIVATE, DEACTIVATE)),
            "member": self._pick((*FOUNDERS, *ABSENT)),
            "alarm": self._number(self._alarm_types),
        }
        if request["action"] == ACTIVATE:
            self._alarms.append(request)
        return request

    def _compare(self) -> Request:
        target = self._rng.randrange(len(COMPARED))
        request = self._fields("DeleteRange")  # a compare has the same key and range_end fields
        request.pop("prev_kv", None)
        request |= {"result": self._number(range(4)), "target": self._number((target,))}
        operands = (self._number((0, 1, 2, *LEASES)), self._some_revision())
        operand = self._text(("v", "w")) if COMPARED[target] == "value" else self._pick(operands)
        return request if self._is_unusual("missing") else request | {COMPARED[target]: operand}

    def _operation(self, depth: int) -> Request:
        if self._is_unusual("missing"):
            return {}
        if depth and self._with(0.15):
            return {"request_txn": self._txn(depth - 1)}
        name = self._pick(("request_put", "request_put", "request_range", "request_delete_range"))
        return {name: self._fields(name)}

    def _txn(self, depth: int) -> Request:
        lists = {
            "compare": [self._compare() for _ in range(self._pick((0, 0, 0, 1, 1, 2)))],
            "success": [self._operation(depth) for _ in range(self._pick((0, 1, 1, 2, 2, 3)))],
            "failure": [self._operation(depth) for _ in range(self._pick((0, 0, 0, 1, 2)))],
        }
        request = {name: items for name, items in lists.items() if items}
        if depth == 2 and self._is_unusual("deep"):
            for _ in range(self._rng.randrange(MAX_DEPTH)):
                request = {"success": [{"request_txn": request}]}
        return request
