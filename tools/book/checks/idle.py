"""Measures the share of CPU time that the machine spends idle."""

import time
from pathlib import Path

PROC_STAT = Path("/proc/stat")
MIN_INTERVAL_SECONDS = 5.0  # the shortest interval that gives a meaningful measurement


class Idle:
    def __init__(self) -> None:
        self.start()

    def start(self) -> None:
        """Starts a new measurement interval."""
        self._since, self._times = time.monotonic(), _times()

    def share(self) -> float:
        """Returns the idle share of the interval, from 0 to 1, and starts a new interval. Returns 0
        while the interval is too short."""
        if time.monotonic() - self._since < MIN_INTERVAL_SECONDS:
            return 0.0
        before = self._times
        self.start()
        total, unused = (now - earlier for now, earlier in zip(self._times, before, strict=True))
        return unused / total if total else 0.0


def _times() -> tuple[int, int]:
    return parse_ticks(PROC_STAT.read_text())


def parse_ticks(stat: str) -> tuple[int, int]:
    """Parses /proc/stat. Returns the total ticks, and the ticks spent idle or waiting for I/O."""
    ticks = [int(field) for field in stat.split("\n", 1)[0].split()[1:9]]
    return sum(ticks), ticks[3] + ticks[4]
