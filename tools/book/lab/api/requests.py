"""Generates random requests for the JSON gateway. They use few keys, so that requests affect each
other, and include the rarely used options."""

import random
from collections.abc import Callable

from book.lab.cluster.gateway import Json, encode

KEYS = 12  # etcd's sort is stable only for up to 12 items
LEASES = (7, 8, 9)
LEASE_CALLS = {"grant": 4, "revoke": 2, "keepalive": 2, "timetolive": 4, "leases": 1}  # weights
TARGETS = {
    "VERSION": "version",
    "CREATE": "create_revision",
    "MOD": "mod_revision",
    "VALUE": "value",
    "LEASE": "lease",
}
FILTERS = ("min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision")


class Requests:
    """Generates random requests. The caller keeps `revision` equal to the store's revision. If
    `leases` is true, leases are granted, renewed, queried and revoked. Otherwise, a few puts name a
    lease that does not exist."""

    def __init__(self, seed: int, leases: bool) -> None:
        self.rng, self.leases, self.revision = random.Random(seed), leases, 1

    def next(self) -> tuple[str, Json]:
        """Returns the path and the body of the next request."""
        kinds = {"put": 30, "range": 22, "deleterange": 8, "txn": 35, "compaction": 1}
        kinds |= LEASE_CALLS if self.leases else {}
        [kind] = self.rng.choices(list(kinds), list(kinds.values()))
        if kind in LEASE_CALLS:
            return f"lease/{kind}", self._lease(kind)
        if kind == "compaction":
            return "kv/compaction", {"revision": self._recent_revision(), "physical": True}
        generators: dict[str, Callable[[], Json]] = {
            "put": self._put,
            "range": self._range,
            "deleterange": self._delete,
            "txn": lambda: self._txn(2),
        }
        return f"kv/{kind}", generators[kind]()

    def _lease(self, kind: str) -> Json:
        """Returns the body of a lease request. The TTL is so long that no lease expires in a
        run."""
        if kind == "leases":
            return {}
        request: Json = {"ID": self.rng.choice(LEASES)}
        if kind == "grant":
            return request | {"TTL": 100_000}
        return request | ({"keys": not self._one_in(4)} if kind == "timetolive" else {})

    def _one_in(self, count: int) -> bool:
        return self.rng.randrange(count) == 0

    def _recent_revision(self) -> int:
        return max(1, self.revision + 2 - self.rng.randrange(40))

    def _key(self) -> Json:
        return {"key": encode(f"k{self.rng.randrange(KEYS):02}")}

    def _keys(self, ends: tuple[str, ...] = ("k05", "k09", "l", "\0")) -> Json:
        end = {"range_end": encode(self.rng.choice(ends))}
        return self._key() | (end if self._one_in(2) else {})

    def _value(self) -> str:
        return encode("v" * self.rng.randrange(4))

    def _put(self) -> Json:
        value: Json = {"ignore_value": True} if self._one_in(10) else {"value": self._value()}
        request = self._key() | value | {"prev_kv": self._one_in(4)}
        if self._one_in(10):
            return request | {"ignore_lease": True}
        has_lease = self._one_in(3 if self.leases else 40)
        return request | ({"lease": self.rng.choice(LEASES)} if has_lease else {})

    def _delete(self, ends: tuple[str, ...] = ("k05", "k09", "\0")) -> Json:
        keys = self._keys(ends) if self._one_in(3) else self._key()
        return keys | {"prev_kv": self._one_in(3)}

    def _range(self, in_the_past: bool = True) -> Json:
        request = self._keys() | {
            "limit": self.rng.choice((0, 0, 1, 3)),
            "sort_order": self.rng.choice(("NONE", "ASCEND", "DESCEND")),
            "sort_target": self.rng.choice(("KEY", "VERSION", "CREATE", "MOD", "VALUE")),
            "keys_only": self._one_in(6),
            "count_only": self._one_in(10),
        }
        request |= {name: self._recent_revision() for name in FILTERS if self._one_in(8)}
        return request | (
            {"revision": self._recent_revision()} if in_the_past and self._one_in(3) else {}
        )

    def _compare(self) -> Json:
        target = self.rng.choice(list(TARGETS))
        number = self.rng.choice((0, 1, 2, 7, self._recent_revision()))
        return self._keys() | {
            "target": target,
            "result": self.rng.choice(("EQUAL", "GREATER", "LESS", "NOT_EQUAL")),
            TARGETS[target]: self._value() if target == "VALUE" else number,
        }

    def _step(self, depth: int, deletes: bool) -> Json:
        """Generates one operation of a transaction. Avoids two cases in which etcd is inconsistent:
        a read that fails on only one member (etcd#18667), and a duplicate key, which etcd does not
        detect if the deletion is in a nested transaction or has no range end."""
        kind = self.rng.randrange(10)
        if kind < 5:
            return {"request_put": self._put()}
        if kind < 7 and deletes:
            return {"request_delete_range": self._delete(("k05", "k09"))}
        if kind < 9 or depth == 0:
            return {"request_range": self._range(in_the_past=False)}
        return {"request_txn": self._txn(depth - 1, deletes=False)}

    def _txn(self, depth: int, deletes: bool = True) -> Json:
        def steps() -> list[Json]:
            return [self._step(depth, deletes) for _ in range(self.rng.randrange(4))]

        compares = [self._compare() for _ in range(self.rng.randrange(3))]
        return {"compare": compares, "success": steps(), "failure": steps()}
