"""What the restart of a member costs: with a gigabyte of data, and while a peer hangs."""

import os
import shutil
import signal
import tempfile
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from book.benchmarks import api, go_client, measuring, rounds
from book.benchmarks.go_client import OURS
from book.cluster.members import Member
from book.common import terminal
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.lab.api import running
from book.lab.cluster.gateway import encode

KEYS = 62_500  # with values of 16,000 bytes
LARGE_ROUNDS = 15  # one round's CPU time varies widely
HUNG_ROUNDS = 5
ROLES = ("follower", "leader")  # of the member that restarts
TIMEOUT_SECONDS = 120
IDLE_SECONDS, IDLE_SHARE = 0.5, 0.1  # a member is idle if it uses less of a core for that long


@dataclass(frozen=True)
class Large:
    """A restart with a gigabyte of data."""

    seconds: float  # until the member is healthy
    cpu_seconds: float  # until the member is idle


def _start(member: Member) -> float:
    """Starts the member, and returns the seconds until it reports that it is healthy."""
    start = time.monotonic()
    member.start()
    while (member.send_request("/health") or {}).get("health") != "true":
        if not member.is_up or time.monotonic() - start > TIMEOUT_SECONDS:
            raise running.no_response(member)
        time.sleep(0.02)
    return time.monotonic() - start


def _cpu_seconds_when_idle(member: Member) -> float:
    """Includes the work that a member postpones until after it has become healthy."""
    used = api.cpu_seconds([member])
    for _ in range(int(TIMEOUT_SECONDS / IDLE_SECONDS)):
        time.sleep(IDLE_SECONDS)
        before, used = used, api.cpu_seconds([member])
        if used - before < IDLE_SECONDS * IDLE_SHARE:
            return used
    raise Refusal(f"{member.command[0]} is still busy {TIMEOUT_SECONDS} seconds after its restart")


def _crashed(member: Member) -> Path:
    return member.folder.with_name("crashed")


def _fill_and_kill(server: Path, load: Path, folder: Path) -> Member:
    [member] = running.planned(server, folder)
    with running.running([member]):
        go_client.run(load, "fill-large", str(KEYS), member.client)
    member.folder.rename(_crashed(member))
    return member


def _restart_large(member: Member) -> Large:
    """Starts from a copy, because a restart changes the directory and can make the next cheaper."""
    shutil.copytree(_crashed(member), member.folder)
    os.sync()  # otherwise the member's first fsync would write the copy
    try:
        found = Large(_start(member), _cpu_seconds_when_idle(member))
        request = {"key": encode("big/"), "range_end": encode("big0"), "count_only": True}
        count = int(running.post(member, "kv/range", request).get("count", 0))
    finally:
        member.end(signal.SIGKILL)
    if count != KEYS:
        raise Refusal(f"{member.command[0]} has {count:,} of {KEYS:,} keys after its restart")
    shutil.rmtree(member.folder)
    return found


def _large_rounds(programs: go_client.Programs) -> dict[str, list[Large]]:
    with tempfile.TemporaryDirectory(prefix="book-bench-") as folder:
        with terminal.Step("Writing 1 GB to each server"):
            filled = {
                server: _fill_and_kill(server, programs.load, Path(folder, str(number)))
                for number, server in enumerate(dict.fromkeys(programs.servers.values()))
            }
        return rounds.alternate(
            "Restarting with 1 GB",
            programs.servers,
            LARGE_ROUNDS,
            lambda server: _restart_large(filled[server]),
        )


def _restart_beside_hung_peer(server: Path) -> dict[str, float]:
    """Stops a follower, so that the cluster has no quorum until the restarted member is back."""
    seconds = {}
    with api.three(server) as cluster:
        *awake, hung = cluster
        for member in awake:
            member.command += ["--initial-cluster-state", "existing"]
        hung.send(signal.SIGSTOP)
        for role in ROLES:
            leader, follower = api.leader_first(awake)
            member = leader if role == "leader" else follower
            member.end(signal.SIGKILL)
            seconds[role] = _start(member)
    return seconds


def report(
    large: Mapping[str, Sequence[Large]], hung: Mapping[str, Sequence[Mapping[str, float]]]
) -> list[str]:
    """Formats the medians of every server, and then our spreads. The first server is etcd."""
    series = {
        "CPU seconds with 1 GB": [[each.cpu_seconds for each in own] for own in large.values()],
        "seconds until healthy, with 1 GB": [[e.seconds for e in own] for own in large.values()],
    }
    etcd = next(iter(large))
    cpu = rounds.ratio(*([each.cpu_seconds for each in large[name]] for name in (OURS, etcd)))
    spreads = [[f"CPU time with 1 GB, divided by {etcd}", f"{cpu:.2f}"]]
    for role in ROLES:
        label = f"seconds until healthy, {role} with a hung peer"
        series[label] = [[each[role] for each in own] for own in hung.values()]
        ours = rounds.estimate(each[role] for each in hung[OURS])
        spreads.append([label, f"{ours:.2f}"])
    medians = [[label, *(f"{median(own):.2f}" for own in all_)] for label, all_ in series.items()]
    return [
        f"medians of {len(large[OURS])} rounds with 1 GB, and {len(hung[OURS])} with a hung peer",
        *aligned([["", *large], *medians], left=[0]),
        "",
        f"{OURS}: the median, and its spread",
        *aligned([["figure", "measured"], *spreads], left=[0]),
    ]


def table(programs: go_client.Programs) -> list[str]:
    large = _large_rounds(programs)
    title = "Restarting while a peer hangs"
    hung = rounds.alternate(title, programs.servers, HUNG_ROUNDS, _restart_beside_hung_peer)
    return [
        *measuring.conditions(with_go=True),
        "",
        *report(large, hung),
    ]
