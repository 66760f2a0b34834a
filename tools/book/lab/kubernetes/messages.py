"""Describes recorded gRPC messages in words. The field numbers are those of etcd's rpc.proto."""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property

VARINT, BYTES = 0, 2  # the only wire types in etcd's API
COMPARE_TARGETS = ("version", "create_revision", "mod_revision")
COMPARE_RESULTS = ("=", ">", "<", "!=")


class Fields:
    """The fields of a protobuf message, by number. A missing field has its default value."""

    def __init__(self, data: bytes) -> None:
        self._numbers: dict[int, int] = {}
        self._strings: dict[int, list[bytes]] = defaultdict(list)
        at = 0
        while at < len(data):
            tag, at = _varint(data, at)
            value, at = _varint(data, at)
            if tag & 7 == VARINT:
                self._numbers[tag >> 3] = value - (1 << 64) if value >> 63 else value
            elif tag & 7 == BYTES:
                self._strings[tag >> 3].append(data[at : at + value])
                at += value
            else:
                raise ValueError(f"field {tag >> 3} has the unexpected wire type {tag & 7}")

    def has(self, field: int) -> bool:
        return bool(self._strings[field])

    def number(self, field: int) -> int:
        return self._numbers.get(field, 0)

    def raw(self, field: int) -> bytes:
        return self._strings[field][-1] if self.has(field) else b""

    def all_raw(self, field: int) -> list[bytes]:
        return self._strings[field]

    def text(self, field: int) -> str:
        return self.raw(field).decode(errors="replace").replace("\0", "\\0")

    def child(self, field: int) -> Fields:
        return Fields(self.raw(field))

    def children(self, field: int) -> list[Fields]:
        return [Fields(each) for each in self._strings[field]]


def _varint(data: bytes, at: int) -> tuple[int, int]:
    """Returns the number that starts at `at`, and the position after it."""
    value = shift = 0
    while True:
        value |= (data[at] & 0x7F) << shift
        at, shift = at + 1, shift + 7
        if data[at - 1] < 0x80:
            return value, at


@dataclass(frozen=True)
class Message:
    call: tuple[int, int]  # the connection and the HTTP/2 stream
    method: str
    is_request: bool
    data: bytes
    error: str = ""  # the gRPC status message, if the call failed

    @cached_property
    def fields(self) -> Fields:
        return Fields(self.data)

    @property
    def title(self) -> str:
        return f"{self.method} {'request' if self.is_request else 'response'}"

    @property
    def key(self) -> str:
        """The first key that a request names, or an empty string."""
        if not self.is_request:
            return ""
        if self.method == "Txn":
            return next((compare.text(3) for compare in self.fields.children(1)), "")
        if self.method == "Watch":
            return self.fields.child(1).text(1)
        return self.fields.text(1) if self.method == "Range" else ""

    @property
    def revision(self) -> int:
        """The revision in the header of a response."""
        return self.fields.child(1).number(3)

    @property
    def succeeded(self) -> bool:
        """Whether the compares of a Txn response were true."""
        return bool(self.fields.number(2))

    def describe(self) -> list[str]:
        return [f"error: {self.error}"] if self.error else DESCRIPTIONS[self.title](self.fields)


def _options(**values: int) -> str:
    return ", ".join(f"{name} {value}" for name, value in values.items() if value)


def _revision(response: Fields) -> str:
    return f"header revision {response.child(1).number(3)}"


def _record(record: Fields) -> str:
    return f"{record.text(1)}, mod_revision {record.number(3)}"


def _range_request(request: Fields) -> list[str]:
    lines = [f"key {request.text(1)}"]
    if request.has(2):
        lines.append(f"range_end {request.text(2)}")
    options = [_options(limit=request.number(3), revision=request.number(4))]
    options += [name for name, at in (("keys_only", 8), ("count_only", 9)) if request.number(at)]
    return [*lines, ", ".join(filter(None, options))]


def _range_response(response: Fields) -> list[str]:
    more = ", more" if response.number(3) else ""
    summary = f"{_revision(response)}, count {response.number(4)}{more}"
    return [summary, *map(_record, response.children(2))]


def _operation(operation: Fields) -> str:
    if operation.has(2):
        put = operation.child(2)
        value = f'"{put.text(2)}"' if put.raw(2).isdigit() else f"{len(put.raw(2)):,} bytes"
        lease = f", lease {put.number(3):x}" if put.number(3) else ""
        return f"put {put.text(1)} ({value}{lease})"
    if operation.has(3):
        return f"delete {operation.child(3).text(1)}"
    return f"get {operation.child(1).text(1)}"


def _compare(compare: Fields) -> str:
    target, result = compare.number(2), COMPARE_RESULTS[compare.number(1)]
    return f"{COMPARE_TARGETS[target]}({compare.text(3)}) {result} {compare.number(4 + target)}"


def _txn_request(request: Fields) -> list[str]:
    return [
        *(f"if {_compare(each)}" for each in request.children(1)),
        *(f"then {_operation(each)}" for each in request.children(2)),
        *(f"else {_operation(each)}" for each in request.children(3)),
    ]


def _txn_response(response: Fields) -> list[str]:
    records = [record for each in response.children(3) for record in each.child(1).children(2)]
    succeeded = "true" if response.number(2) else "false"
    return [f"succeeded {succeeded}, {_revision(response)}", *map(_record, records)]


def _watch_request(request: Fields) -> list[str]:
    if request.has(3):
        return ["progress request"]
    if request.has(2):
        return [f"cancel watcher {request.child(2).number(1)}"]
    create = request.child(1)
    options = [_options(start_revision=create.number(3))]
    options += [name for name, at in (("progress_notify", 4), ("prev_kv", 6)) if create.number(at)]
    return [
        f"create: key {create.text(1)}, range_end {create.text(2)}",
        ", ".join(filter(None, options)),
    ]


def _watch_response(response: Fields) -> list[str]:
    if events := response.children(11):
        return [f"{'DELETE' if e.number(1) else 'PUT'} {_record(e.child(2))}" for e in events]
    if response.number(3) or response.number(4):
        kind = "created" if response.number(3) else "canceled"
        return [f"{kind}, watch_id {response.number(2)}, {_revision(response)}"]
    return [f"no events, watch_id {response.number(2)}, {_revision(response)}"]


DESCRIPTIONS: dict[str, Callable[[Fields], list[str]]] = {
    "Range request": _range_request,
    "Range response": _range_response,
    "Txn request": _txn_request,
    "Txn response": _txn_response,
    "Watch request": _watch_request,
    "Watch response": _watch_response,
    "LeaseGrant request": lambda request: [f"TTL {request.number(1)}"],
    "LeaseGrant response": lambda lease: [f"ID {lease.number(2):x}, TTL {lease.number(3)}"],
    "Compact request": lambda request: [f"revision {request.number(1)}"],
    "Compact response": lambda response: [_revision(response)],
}
