"""Seeded histories of reads and writes, for comparing two linearizability checkers.

Each history is first played on a correct store. Most histories are then damaged, which often makes
them invalid, but not always: only the checkers can tell.
"""

from __future__ import annotations

import random
from dataclasses import dataclass

ABSENT = "-"
UNKNOWN_SHARE, DAMAGED_SHARE = 0.15, 0.7


@dataclass
class Operation:
    call: int
    end: int | None  # None if the outcome is unknown
    is_write: bool
    key: str
    value: str

    def line(self) -> str:
        """The operation in the format of the program `linearizable`."""
        end = "-" if self.end is None else self.end
        return f"{self.call} {end} {'put' if self.is_write else 'get'} {self.key} {self.value}\n"


@dataclass(frozen=True)
class History:
    seed: int
    operations: list[Operation]
    is_damaged: bool  # an undamaged history is linearizable by construction

    def text(self) -> str:
        return "".join(operation.line() for operation in self.operations)

    def reads_an_unknown_write(self) -> bool:
        """Whether a read returned a value that only writes with unknown outcomes have written."""
        writes = [o for o in self.operations if o.is_write and o.value != ABSENT]
        unknown = {(o.key, o.value) for o in writes if o.end is None}
        unknown -= {(o.key, o.value) for o in writes if o.end is not None}
        return any((o.key, o.value) in unknown for o in _answered_reads(self.operations))


def generate(seed: int) -> History:
    rng = random.Random(seed)
    operations = _played(rng)
    is_damaged = rng.random() < DAMAGED_SHARE
    for _ in range(rng.randint(1, 3) if is_damaged else 0):
        _damage(operations, rng)
    rng.shuffle(operations)  # a checker must not rely on the order of the lines
    return History(seed, operations, is_damaged)


def _played(rng: random.Random) -> list[Operation]:
    """The clock is coarse, so that many calls and responses have equal times."""
    keys = "xyz"[: rng.randint(1, 3)]
    values = rng.choice((2, 4, 1000))  # few values make reads ambiguous
    operations: list[Operation] = []
    points: list[tuple[float, Operation]] = []
    for _client in range(rng.randint(2, 4)):
        now = 0
        for _ in range(rng.randint(3, 7)):
            call = now + rng.randint(0, 3)
            now = call + rng.randint(0, 6)
            value = ABSENT if rng.random() < 0.1 else f"v{rng.randrange(values)}"
            operation = Operation(call, now, rng.random() < 0.5, rng.choice(keys), value)
            operations.append(operation)
            if rng.random() >= UNKNOWN_SHARE:
                points.append((rng.uniform(call, now), operation))
                continue
            operation.end = None
            if operation.is_write and rng.random() < 0.7:  # applied, perhaps after the timeout
                points.append((rng.uniform(call, now + 8), operation))
    store: dict[str, str] = {}
    for _point, operation in sorted(points, key=lambda pair: pair[0]):
        if operation.is_write:
            store[operation.key] = operation.value
        operation.value = store.get(operation.key, ABSENT)
    return operations


def _damage(operations: list[Operation], rng: random.Random) -> None:
    """Changes a read's result, moves an operation in time, or acknowledges one that timed out."""
    reads, kind = _answered_reads(operations), rng.randrange(4)
    if reads and kind < 2:
        read = rng.choice(reads)
        written = {o.value for o in operations if o.is_write and o.key == read.key}
        read.value = rng.choice(sorted((written | {ABSENT}) - {read.value}) or ["unwritten"])
        return
    unknown = [o for o in operations if o.end is None]
    if unknown and kind == 2:
        operation = rng.choice(unknown)
        operation.end = operation.call + rng.randint(0, 3)
        return
    operation = rng.choice(operations)
    shift = max(rng.randint(-8, 8), -operation.call)
    operation.call += shift
    if operation.end is not None:
        operation.end += shift


def _answered_reads(operations: list[Operation]) -> list[Operation]:
    return [o for o in operations if not o.is_write and o.end is not None]
