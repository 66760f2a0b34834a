"""How much memory one raftetcd needs for stores of several shapes, and whether the formula of the
manual covers them."""

import tempfile
from dataclasses import dataclass
from pathlib import Path

from book.benchmarks import api, measuring
from book.cluster.members import Member
from book.common import terminal
from book.common.refusal import Refusal
from book.lab.api import running
from book.lab.cluster.gateway import encode
from book.packing import packages

MEGABYTE = 1 << 20
KEY_BYTES = 32
PUTS_PER_TRANSACTION = 100
TRANSACTION_BYTES = 1_000_000  # below the limit of a request
STRIDE = 7919  # a prime, so that its multiples visit every key in a scattered order


@dataclass(frozen=True)
class Store:
    records: int
    value_bytes: int

    @property
    def data_bytes(self) -> int:
        return self.records * (KEY_BYTES + self.value_bytes)

    @property
    def estimate_bytes(self) -> int:
        """The formula of docs/reference/maintenance.rst."""
        return 100 * MEGABYTE + 2 * self.data_bytes + 400 * self.records


STORES = (Store(500_000, 16), Store(500_000, 256), Store(60_000, 4096), Store(2500, 100_000))


def _fill(member: Member, store: Store) -> None:
    value = encode("x" * store.value_bytes)
    batch = min(PUTS_PER_TRANSACTION, TRANSACTION_BYTES // store.value_bytes)
    for first in range(0, store.records, batch):
        numbers = range(first, min(first + batch, store.records))
        keys = (f"{number * STRIDE % store.records:0{KEY_BYTES}}" for number in numbers)
        puts = [{"request_put": {"key": encode(key), "value": value}} for key in keys]
        response = running.post(member, "kv/txn", {"success": puts})
        if "header" not in response:
            raise Refusal(f"raftetcd rejected a write: {response}")


def peak_megabytes(raftetcd: Path, store: Store) -> int:
    with tempfile.TemporaryDirectory(prefix="book-bench-") as folder:
        cluster = running.planned(raftetcd, Path(folder))
        with running.running(cluster):
            _fill(cluster[0], store)
            return api.memory_of(cluster)


def rows(peaks: dict[Store, int]) -> list[str]:
    lines = [f"{'records':>9}{'value bytes':>13}{'data MB':>9}{'peak MB':>9}{'formula MB':>12}"]
    for store, peak in peaks.items():
        data, estimate = store.data_bytes // MEGABYTE, store.estimate_bytes // MEGABYTE
        lines.append(f"{store.records:>9,}{store.value_bytes:>13,}{data:>9}{peak:>9}{estimate:>12}")
    return lines


def table() -> list[str]:
    with terminal.Step("Building raftetcd") as step:
        raftetcd = packages.program("raftetcd", step.at)
    with terminal.Step("Measuring (about a minute)"):
        peaks = {store: peak_megabytes(raftetcd, store) for store in STORES}
    return [*measuring.conditions(with_go=False), "", *rows(peaks)]
