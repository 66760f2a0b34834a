"""`./book endure`: a cluster under faults, for as long as somebody wants to watch."""

from __future__ import annotations

import time
from pathlib import Path

from book.cluster import endurance, etcds, members
from book.cluster.clients import Door
from book.cluster.damage import Damage
from book.cluster.faults import Wipe
from book.common import terminal
from book.common.refusal import Refusal
from weave.errors import did_you_mean


def faults(text: str) -> list[str]:
    if text == "all":
        return list(endurance.FAULTS)
    names = [name.strip() for name in text.split(",") if name.strip()]
    for name in names:
        if name not in endurance.FAULTS:
            known = ", ".join(endurance.FAULTS)
            raise Refusal(
                f"there is no fault {name!r}", did_you_mean(name, endurance.FAULTS, known)
            )
    if not names:
        raise Refusal("no fault is named", f"choose from {', '.join(endurance.FAULTS)}")
    return names


def run(
    minutes: float, names: list[str], seed: int, of_etcd: bool, of_raftetcd: bool = False
) -> None:
    """Until the time is over, or something is wrong."""
    if of_etcd and of_raftetcd:
        raise Refusal("--etcd and --raftetcd cannot be combined", "run them one after the other")
    if of_etcd and {Wipe.name, Damage.name} & set(names):
        raise Refusal(
            "the faults wipe and damage do not support etcd", "omit these faults, or omit --etcd"
        )
    with terminal.Step("Building the programs") as step:
        judge = members.program("linearizable", step.at)
        ours = members.program("raftetcd" if of_raftetcd else "raftkv", step.at)
        opener = etcds.CompactingDoor if of_raftetcd else Door
        system = (
            _etcd() if of_etcd else endurance.System(ours, opener=opener, is_followed=of_raftetcd)
        )
    started, seconds = time.monotonic(), minutes * 60
    with (
        terminal.Step(f"Injecting faults into {endurance.MEMBERS} members") as step,
        endurance.struggle(system, names, seed, judge) as a_round,
    ):
        report = a_round()  # one at least, however short the time is
        while not report.wrong and (passed := time.monotonic() - started) < seconds:
            step.at(passed, seconds, report.line())
            report = a_round()
        step.ok = not report.wrong
    terminal.line(report.line())
    if report.wrong:
        raise Refusal("; ".join(report.wrong), f"--seed {seed} repeats the same faults")
    terminal.good("No violation: the clients' history is linearizable.")


def _etcd() -> endurance.System:
    found = etcds.programs()
    if not found:
        raise Refusal("there is no etcd, and Debian's can't be had", "put one into your PATH")
    return endurance.System(Path(found[0]), etcds.of, etcds.EtcdDoor)
