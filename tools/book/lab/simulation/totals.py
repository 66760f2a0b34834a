"""The accumulated results of many seeds. Totals can be added, so a range of seeds can be split
across machines."""

import json
from collections import Counter
from dataclasses import dataclass, field

from book.common.tables import aligned


@dataclass
class Totals:
    seeds: int = 0
    events: int = 0
    committed: int = 0
    sights: Counter[str] = field(default_factory=Counter)  # how often each rare situation occurred
    failed: int | None = None  # the lowest seed that violated a guarantee
    complaint: str = ""

    @classmethod
    def read(cls, line: str) -> Totals:
        data = json.loads(line)
        data["sights"] = Counter(data.get("sights", {}))
        return cls(**data)

    def write(self) -> str:
        data = {k: v for k, v in vars(self).items() if v is not None and v != ""}
        return json.dumps(data)

    def add(self, other: Totals) -> None:
        self.seeds += other.seeds
        self.events += other.events
        self.committed += other.committed
        # Adding Counters would drop the zero counts, which `never_seen` needs.
        for name, count in other.sights.items():
            self.sights[name] = self.sights.get(name, 0) + count
        if other.failed is not None and (self.failed is None or other.failed < self.failed):
            self.failed, self.complaint = other.failed, other.complaint

    def never_seen(self) -> list[str]:
        return [name for name, count in self.sights.items() if not count]

    def table(self) -> str:
        return "\n".join(aligned([(f"{n:,}", name) for name, n in self.sights.items()], left={1}))
