"""Where the time of a put goes: the members' counters under growing load, and CPU profiles."""

import json
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from book.benchmarks import api, go_client, measuring, profile_figures, puts, stacks, sweep
from book.benchmarks.profile_figures import PROFILED_CLIENTS
from book.benchmarks.stacks import Stack
from book.common import terminal

ROUNDS = 3
PROFILED_SECONDS = 5
WAITING = {  # the heading and the format of each figure of sweep.point
    "meanMs": ("client ms", ".2f"),
    "leaderMs": ("leader ms", ".2f"),
    "fsyncMs": ("fsync ms", ".2f"),
    "cpuMicros": ("CPU µs", ",.0f"),
    "loadCpuMicros": ("load µs", ",.0f"),
    "switches": ("switches", ".1f"),
}
CALLS = {
    "kernel: waking and waiting": ("futex", "epoll_wait", "poll", "select", "pselect6"),
    "kernel: sockets": ("sendto", "sendmsg", "recvfrom", "recvmsg"),
    "kernel: fdatasync": ("fdatasync",),
}
OTHER_KERNEL, LIBRARIES, OWN_CODE = "kernel: other", "libraries", "raftetcd's own code"


@dataclass(frozen=True)
class Result:
    conditions: list[str]
    rounds: dict[str, list[sweep.Round]]  # by the title of the server
    profiles: dict[int, Counter[Stack]]  # by the number of clients


def _profiles(programs: go_client.Programs) -> dict[int, Counter[Stack]]:
    """Uses a cluster of its own, because sampling slows the members down."""
    profiles, raftetcd = {}, programs.servers[go_client.OURS]
    with api.three(raftetcd) as cluster:
        pids = [member.child.pid for member in cluster if member.child]
        roles = dict(zip(pids, ("leader", "followers", "followers"), strict=True))
        sweep.warm_up(programs.load, cluster[0])
        for clients in PROFILED_CLIENTS:
            arguments = ["put", str(clients), str(PROFILED_SECONDS), cluster[0].client]
            script = stacks.record(pids, [str(programs.load), *arguments])
            profiles[clients] = stacks.fold(script, roles, raftetcd.name)
    return profiles


def measure() -> Result:
    programs = go_client.build()
    rounds: dict[str, list[sweep.Round]] = {title: [] for title in programs.servers}
    syncs = []
    with terminal.Step("Measuring (about two minutes)"):
        for _ in range(ROUNDS):
            syncs.append(puts.disk_syncs_per_second())
            for title, server in programs.servers.items():
                rounds[title].append(sweep.measure_round(server, programs.load))
        profiles = _profiles(programs)
    disk = f"the disk alone: {1e3 / median(syncs):.2f} ms for a write and its fdatasync"
    return Result([*measuring.conditions(with_go=True), disk], rounds, profiles)


def waiting_rows(points: sweep.Round) -> list[str]:
    lines = ["clients" + "".join(f"{heading:>11}" for heading, _ in WAITING.values())]
    for clients, point in zip(sweep.CLIENTS, points, strict=True):
        cells = (f"{point[name]:>11{form}}" for name, (_, form) in WAITING.items())
        lines.append(f"{clients:>7,}" + "".join(cells))
    return lines


def _category(stack: Stack) -> str:
    place, _, name = stack[-1].partition(": ")
    if place == "kernel":
        return next((title for title, calls in CALLS.items() if name in calls), OTHER_KERNEL)
    return LIBRARIES if place == "library" else OWN_CODE


def share_rows(profiles: Mapping[int, Counter[Stack]]) -> list[str]:
    """Divides the samples of each profile by the code that was running."""
    headings = (f"with {n} client" + "s" * (n > 1) for n in profiles)
    lines = [f"{'running':<28}" + "".join(f"{heading:>18}" for heading in headings)]
    for title in (*CALLS, OTHER_KERNEL, LIBRARIES, OWN_CODE):
        shares = (
            sum(count for stack, count in each.items() if _category(stack) == title) / each.total()
            for each in profiles.values()
        )
        lines.append(f"{title:<28}" + "".join(f"{share * 100:>16.0f} %" for share in shares))
    totals = "".join(f"{each.total():>18,}" for each in profiles.values())
    return [*lines, f"{'samples':<28}{totals}"]


def table(result: Result) -> list[str]:
    return [
        *result.conditions,
        "",
        "raftetcd: means for one put, or for one fsync",
        *waiting_rows(sweep.medians(result.rounds["raftetcd"])),
        "",
        "raftetcd: shares of the CPU time of all members",
        *share_rows(result.profiles),
    ]


def save_data(result: Result, folder: Path, recordings: Path) -> None:
    """Writes the rounds and the stacks into `folder`, and the figures' data into `recordings`."""
    rounds = json.dumps(result.rounds, separators=(",", ":")).replace('{"puts', '\n{"puts')
    (folder / profile_figures.ROUNDS).write_text(rounds + "\n", encoding="utf-8")
    for clients, counts in result.profiles.items():
        file = folder / profile_figures.STACKS.format(clients=clients)
        file.write_text(stacks.to_text(counts), encoding="utf-8")
    for name, text in profile_figures.recordings(folder).items():
        (recordings / f"{name}.json").write_text(text, encoding="utf-8")
