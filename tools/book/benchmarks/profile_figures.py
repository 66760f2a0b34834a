"""Turns the saved results of `./book bench profile` into the recordings of two figures."""

import json
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path
from statistics import median
from typing import Any

from book.benchmarks import stacks, sweep
from book.benchmarks.stacks import Stack

ROUNDS, STACKS = "profile_rounds.json", "profile_{clients}.folded"
PROFILED_CLIENTS = (1, 256)
PLOTTED = ("putsPerSecond", "p99Ms", "putsPerFsync", "cpuMicros")
INITIAL_CLIENTS = 64


def recordings(folder: Path) -> dict[str, str]:
    """Returns the text of each recording by the figure's name."""
    rounds = json.loads((folder / ROUNDS).read_text(encoding="utf-8"))
    profiles = {
        n: stacks.from_text((folder / STACKS.format(clients=n)).read_text(encoding="utf-8"))
        for n in PROFILED_CLIENTS
    }
    return {"put_flames": flames(profiles), "put_scaling": scaling(rounds)}


def flames(profiles: Mapping[int, Counter[Stack]]) -> str:
    """Lists each frame as [name, index of its caller, samples in each profile]."""
    totals = [stacks.inclusive(list(counts.items())) for counts in profiles.values()]
    # Callees come before their caller, so the last frame is the whole profile.
    frames = sorted(set().union(*totals), key=lambda stack: [*((0, name) for name in stack), (1,)])
    index = {stack: at for at, stack in enumerate(frames)}
    rows = [
        [stack[-1] if stack else "all", index[stack[:-1]], [each[stack] for each in totals]]
        for stack in frames
    ]
    controls = [
        {"name": "zoom", "values": list(index.values()), "initial": index[()]},
        {"name": "clients", "values": list(profiles), "initial": min(profiles)},
    ]
    return _recording(controls, {"clients": list(profiles)}, "frames", rows)


def scaling(rounds: Mapping[str, Sequence[sweep.Round]]) -> str:
    """Lists for each server, figure and number of clients the [lowest, median, highest] round."""

    def spread(points: Sequence[sweep.Point], name: str) -> list[float]:
        values = [point[name] for point in points]
        return [min(values), median(values), max(values)]

    servers = [
        {"name": title} | {name: [spread(points, name) for points in zip(*own)] for name in PLOTTED}
        for title, own in rounds.items()
    ]
    controls = [{"name": "clients", "values": sweep.CLIENTS, "initial": INITIAL_CLIENTS}]
    return _recording(controls, {"clients": sweep.CLIENTS}, "servers", servers)


def _recording(controls: Any, facts: Mapping[str, Any], name: str, rows: Sequence[Any]) -> str:
    """All positions of the controls show the same data, so the recording has no states."""

    def compact(value: Any) -> str:
        return json.dumps(value, separators=(",", ":"))

    shared = f'{compact(facts)[:-1]},"{name}":[\n' + ",\n".join(map(compact, rows)) + "]}"
    return f'{{"controls":{compact(controls)},\n"shared":{shared},\n"states":{{}}}}\n'
