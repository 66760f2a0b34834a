"""Seeded histories of reads, writes and compare-and-swaps, for comparing two checkers.

Each history is first played on a correct store. Most histories are then damaged, which often makes
them invalid, but not always: only the checkers can decide.
"""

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
    expected: str | None = None  # what a compare-and-swap expects; a failed one counts as a read

    def line(self) -> str:
        """The operation in the format of the program `linearizable`."""
        end = "-" if self.end is None else self.end
        if self.expected is None:
            action = f"{'put' if self.is_write else 'get'} {self.key} {self.value}"
        elif self.is_write:
            action = f"cas {self.key} {self.expected} {self.value}"
        else:
            action = f"failed-cas {self.key} {self.expected}"
        return f"{self.call} {end} {action}\n"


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
    operations = _valid_operations(rng)
    is_damaged = rng.random() < DAMAGED_SHARE
    for _ in range(rng.randint(1, 3) if is_damaged else 0):
        _damage(operations, rng)
    rng.shuffle(operations)  # a checker must not rely on the order of the lines
    return History(seed, operations, is_damaged)


def _valid_operations(rng: random.Random) -> list[Operation]:
    """Generates operations and runs them on a correct store. The clock is coarse, so that many
    calls and responses have equal times."""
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
    swap_share = rng.choice((0, 0.3, 0.6))
    for _point, operation in sorted(points, key=lambda pair: pair[0]):
        current = store.get(operation.key, ABSENT)
        if operation.is_write and rng.random() < swap_share:
            guess = f"v{rng.randrange(values)}"
            _make_swap(
                operation, current, guess if current == ABSENT else rng.choice((current, guess))
            )
        elif not operation.is_write:
            operation.value = current
        if operation.is_write and operation.expected in (None, current):
            store[operation.key] = operation.value
    return operations


def _make_swap(write: Operation, current: str, expected: str) -> None:
    """Turns a write into a compare-and-swap, with the response of a correct store."""
    write.expected = expected
    if expected == current or write.end is None:
        return
    write.is_write, write.value = False, current
    if current == ABSENT:  # the response "no such key" is a read
        write.expected = None


def _damage(operations: list[Operation], rng: random.Random) -> None:
    """Changes a response, moves an operation in time, or acknowledges one that timed out."""
    reads, kind = _answered_reads(operations), rng.randrange(4)
    swaps = [o for o in operations if o.expected is not None and o.end is not None]
    if swaps and rng.random() < 0.3:
        swap = rng.choice(swaps)
        swap.is_write = not swap.is_write
        return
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
    return [o for o in operations if not o.is_write and not o.expected and o.end is not None]
