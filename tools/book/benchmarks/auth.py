"""CPU time and log entries of raftetcd's puts, reads and logins, with each kind of token."""

import tempfile
from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from book.benchmarks import api, clusters, go_client, measuring
from book.cluster.members import Member
from book.common import terminal
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.lab.cluster import pki
from book.lab.cluster.gateway import Gateway
from book.packing import packages

ROUNDS = 3
SECONDS = 1
CLIENTS = {"put": 100, "read": 100, "login": 4}  # a member runs at most four logins at once
OFF, SIMPLE, JWT = "off", "simple token", "JWT"

Case = tuple[str, str]  # an operation, and the kind of authentication


@dataclass(frozen=True)
class Usage:
    """The CPU time of all members, and the number of committed log entries."""

    cpu_seconds: float
    entries: float


def per_operation(before: Usage, after: Usage, count: float) -> Usage:
    if not count:
        raise Refusal("the load generator completed no request", "retry on a less busy machine")
    return Usage(
        (after.cpu_seconds - before.cpu_seconds) / count, (after.entries - before.entries) / count
    )


def rows(rounds: Mapping[Case, Sequence[Usage]]) -> list[str]:
    """Formats the medians, and the range of the CPU times, with equal operations together."""
    lines = [["operation", "authentication", "CPU µs", "lowest", "highest", "log entries"]]
    for case in sorted(rounds, key=lambda case: list(CLIENTS).index(case[0])):
        micros = [each.cpu_seconds * 1e6 for each in rounds[case]]
        entries = median(each.entries for each in rounds[case])
        times = (f"{time:,.0f}" for time in (median(micros), min(micros), max(micros)))
        lines.append([*case, *times, f"{entries:.2f}"])
    return aligned(lines, left=(0, 1))


def _measure(load: Path, operation: str, cluster: Sequence[Member], user: Gateway) -> Usage:
    def usage() -> Usage:
        status = user.call(cluster[0].client, "maintenance/status", {})
        return Usage(api.cpu_seconds(cluster), int(status["raftIndex"]))

    token = "" if operation == "login" else user.token
    arguments = ("-token", token, operation, str(CLIENTS[operation]), str(SECONDS))
    before = usage()
    found = go_client.run(load, *arguments, *(member.client for member in cluster))
    return per_operation(before, usage(), found["count"])


def _rounds(raftetcd: Path, load: Path) -> dict[Case, list[Usage]]:
    """The three clusters take turns, so that a change in the machine's load affects them all."""
    rounds: dict[Case, list[Usage]] = defaultdict(list)
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="book-bench-")))
        key = pki.Authority(folder).private_key("jwt", pki.RSA)
        jwt = f"--auth-token=jwt,sign-method=RS256,priv-key={key}"
        flags: dict[str, list[str]] = {OFF: [], SIMPLE: [], JWT: [jwt]}
        started = {
            kind: stack.enter_context(api.three(raftetcd, flags=flags[kind])) for kind in flags
        }
        users = {kind: clusters.prepare(each[0], kind != OFF) for kind, each in started.items()}
        cases = [(op, kind) for op in CLIENTS for kind in flags if (op, kind) != ("login", OFF)]
        for operation, kind in cases * ROUNDS:
            rounds[operation, kind].append(_measure(load, operation, started[kind], users[kind]))
    return rounds


def table() -> list[str]:
    with terminal.Step("Building etcd's client and raftetcd") as step:
        load, raftetcd = go_client.build_load(), packages.program("raftetcd", step.at)
    with terminal.Step("Measuring (about half a minute)"):
        rounds = _rounds(raftetcd, load)
    return [
        *measuring.conditions(with_go=True),
        f"three members of raftetcd; per operation, median of {ROUNDS} rounds",
        "",
        *rows(rounds),
    ]
