"""Members are killed, paused and cut off, their disks lose power, room or everything, and meanwhile
clients write. What was said to clients is judged: there must be an order in which all of it could
have happened."""

from __future__ import annotations

import os
import random
import shutil
import signal
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.lab.cluster import comparisons, damage, etcds, followers, members
from book.lab.cluster.clients import Client, Door, Opener
from book.lab.cluster.disks import Disks
from book.lab.cluster.faults import Cut, Fault, Full, Kill, Pause, Power, Wipe
from book.lab.cluster.members import Member, Place
from book.lab.cluster.mixed import Program, require
from book.lab.cluster.mixed_faults import Mix
from book.lab.cluster.network import Network
from weave.errors import did_you_mean

# In this order they are mended: a disk has its power back before room is made on it, and whoever
# has lost everything needs the others.
FAULTS = ("kill", "pause", "cut", "power", "full", "wipe", "damage")
SOON = "20"  # entries, and a snapshot needs room
FAST = ("--heartbeat-interval", "10", "--election-timeout", "100", "--snapshot-count", "500")
PROGRESS = ("--watch-progress-notify-interval", "100ms")
MEMBERS, CLIENTS = 3, 4
KEYS = [f"key{number}" for number in range(10)]
ROUND = 25  # blows, and then what was said is judged
REST = 0.5  # seconds
HISTORIES = BUILD / "endure"
PATIENCE = 30.0  # seconds until everybody must answer again


@dataclass(frozen=True)
class System:
    """Whose members are hurt."""

    program: Path
    of: Callable[..., list[Member]] = members.of
    opener: Opener = Door
    is_followed: bool = False  # it has watches and leases, and they are judged, too
    verify: Callable[[Sequence[Member], Counter[str]], None] | None = None  # after each round
    rests: bool = False  # after every third fault, all members must serve before the next one


@dataclass
class Report:
    """What has been done and found."""

    blows: int = 0
    acknowledged: int = 0
    faults: Counter[str] = field(default_factory=Counter)
    wrong: list[str] = field(default_factory=list)
    followed: Counter[str] = field(default_factory=Counter)
    damaged: Counter[str] = field(default_factory=Counter)  # starts after damage, by outcome

    def line(self) -> str:
        told = ", ".join(f"{name} {self.faults[name]:,}" for name in FAULTS if self.faults[name])
        more = "".join(f", {count:,} {name}" for name, count in sorted(self.followed.items()))
        if self.damaged:
            counts = (f"{name} {count:,}" for name, count in sorted(self.damaged.items()))
            more += f"; after damage: {', '.join(counts)}"
        return f"{self.blows:,} faults ({told}), {self.acknowledged:,} acknowledged writes{more}"


@contextmanager
def struggle(
    system: System, names: Sequence[str], seed: int, judge: Path
) -> Iterator[Callable[[], Report]]:
    """A cluster, and what hurts it for a round more. The program `judge` is `linearizable`."""
    with tempfile.TemporaryDirectory(prefix="book-endure-") as name, ExitStack() as stack:
        folder = Path(name)
        places = [Place(port) for port in members.free(MEMBERS)]
        faults: list[Fault] = [Kill(), Pause()]
        if Cut.name in names:
            network = Network(MEMBERS)
            stack.callback(network.remove)
            places = network.places
            faults.append(Cut(network))
        disks = Disks() if {Power.name, Full.name} & set(names) else None
        if disks:
            stack.callback(disks.remove)
            places = [replace(place, inside=place.inside + disks.inside) for place in places]
            faults += [Power(disks), Full(disks)]
        report = Report()
        # A wipe must not hide a directory that the member would have refused.
        faults.append(Wipe(disks, damage.must_start if damage.Damage.name in names else None))
        faults.append(damage.Damage(disks, report.damaged))
        faults = [fault for fault in faults if fault.name in names]
        flags: tuple[str, ...] = (*FAST[:-1], SOON) if Full.name in names else FAST
        flags += PROGRESS if system.is_followed else ()
        cluster = system.of(system.program, places, folder, *flags)
        if disks:
            for member in cluster:
                disks.add(member.folder)
        stack.callback(_end, cluster)
        tally = comparisons.Tally(cluster)
        trial = _Trial(system, cluster, faults, random.Random(seed), judge, report, tally)
        if system.is_followed:
            findings = followers.Findings(trial.report.followed, trial.report.wrong)
            stack.enter_context(followers.following(cluster, findings))
        yield trial.round


def _end(cluster: Sequence[Member]) -> None:
    for member in cluster:
        member.end(signal.SIGKILL)


@dataclass
class _Trial:
    system: System
    cluster: Sequence[Member]
    faults: Sequence[Fault]
    chance: random.Random
    judge: Path
    report: Report
    tally: comparisons.Tally

    @property
    def opener(self) -> Opener:
        return self.system.opener

    def round(self) -> Report:
        """Fresh clients and keys, so that what is judged stays small."""
        number = self.report.blows // ROUND
        try:
            self._settle()
            with self._writing(number) as clients:
                for _ in range(ROUND):
                    self._blow()
                    if self.system.rests and self.report.blows % 3 == 0:
                        self._settle()
                        time.sleep(REST)
            self._settle()
            said = [line for client in clients for line in client.history]
            self._judge(said + self._last_reads(number))
            if self.system.verify:
                self.system.verify(self.cluster, self.report.followed)
            self.tally.await_all_pairs(PATIENCE)
            require(comparisons.reports(self.tally.members))
        except Refusal as refusal:
            # An alarm also makes the members stop responding, which would hide the cause.
            reports = comparisons.reports(self.tally.members)
            self.report.wrong += [line for line in reports if line not in str(refusal)]
            self.report.wrong.append(f"{refusal}; the logs are in {shown(self._logs())}")
        return self.report

    def _logs(self) -> Path:
        """Kept: the members' folders go, and a seed does not bring back their timing."""
        place = HISTORIES / f"{os.getpid()}-logs"
        place.mkdir(parents=True, exist_ok=True)
        for member in self.cluster:
            with suppress(FileNotFoundError):
                shutil.copy(member.log, place)
        return place

    @contextmanager
    def _writing(self, number: int) -> Iterator[list[Client]]:
        clients = [
            Client(f"c{n}", self.cluster, self.opener, self._keys(number), number * CLIENTS + n)
            for n in range(CLIENTS)
        ]
        for client in clients:
            client.start()
        try:
            yield clients
        finally:
            for client in clients:
                client.over.set()
            for client in clients:
                client.join()
            self.report.acknowledged += sum(client.acknowledged for client in clients)

    def _keys(self, number: int) -> list[str]:
        return [f"{key}.{number}" for key in KEYS]

    def _blow(self) -> None:
        """One fault, or several at once."""
        self.report.blows += 1
        time.sleep(self.chance.uniform(0.05, 0.3))
        if compared := self.tally.count():
            self.report.followed["comparisons between faults"] += compared
        often = self.chance.randint(1, len(self.faults))
        mends = {}
        for fault in self.chance.sample(self.faults, often):
            self.report.faults[fault.name] += 1
            mends[fault.name] = fault.strike(self.cluster, self.chance)
        time.sleep(self.chance.uniform(0, 0.4))
        for name in sorted(mends, key=FAULTS.index):
            mends[name]()
        for member in self.cluster:
            member.start()

    def _settle(self) -> None:
        """Everybody is up and answers a read."""
        end = time.monotonic() + PATIENCE
        for member in self.cluster:
            member.start()
        for member in self.cluster:
            if member.crashes:  # started again between two blows, it would pass for killed
                raise Refusal(member.crashes[0])
            while not self._answers(member):
                if not member.is_up:
                    raise Refusal(members.last_words(member))
                if time.monotonic() > end:
                    raise Refusal(f"{member.name} does not answer after {PATIENCE:.0f} seconds")

    def _answers(self, member: Member) -> bool:
        door = self.opener(member.client, 3)
        try:
            return Client("early", [member], self.opener, [], 0).request(door, KEYS[0])
        finally:
            door.link.close()

    def _last_reads(self, number: int) -> list[str]:
        reader = Client("last", [], self.opener, [], 0)
        door = self.opener(self.chance.choice(self.cluster).client, 10)
        for key in self._keys(number):
            while not reader.request(door, key):
                door.link.close()
        door.link.close()
        return reader.history

    def _judge(self, history: list[str]) -> None:
        """What no order explains is kept."""
        HISTORIES.mkdir(parents=True, exist_ok=True)
        file = HISTORIES / f"{os.getpid()}-{self.report.blows}.txt"
        file.write_text("".join(f"{line}\n" for line in history))
        done = process.run([self.judge, file], timeout=120)
        if done.ok:
            file.unlink()
        else:
            why = "took too long to judge" if done.timed_out else done.tail(1)
            self.report.wrong.append(f"not linearizable: {why}; the history is in {shown(file)}")


def parse_faults(text: str) -> list[str]:
    """Returns the faults that the option --faults names."""
    if text == "all":
        return list(FAULTS)
    names = [name.strip() for name in text.split(",") if name.strip()]
    for name in names:
        if name not in FAULTS:
            known = ", ".join(FAULTS)
            raise Refusal(f"there is no fault {name!r}", did_you_mean(name, FAULTS, known))
    if not names:
        raise Refusal("no fault is named", f"choose from {', '.join(FAULTS)}")
    return names


def run(
    minutes: float, names: list[str], seed: int, of_etcd: bool, of_raftetcd: bool = False
) -> None:
    """Implements `./book endure` for a cluster whose members all run the same program."""
    if of_etcd and of_raftetcd:
        raise Refusal("--etcd and --raftetcd cannot be combined", "run them one after the other")
    if of_etcd and {Wipe.name, damage.Damage.name} & set(names):
        raise Refusal(
            "the faults wipe and damage do not support etcd", "omit these faults, or omit --etcd"
        )
    with terminal.Step("Building the programs") as step:
        judge = members.program("linearizable", step.at)
        ours = members.program("raftetcd" if of_raftetcd else "raftkv", step.at)
        system = _etcd() if of_etcd else raftetcd_system(ours) if of_raftetcd else System(ours)
    endure(system, judge, minutes, names, seed)


def raftetcd_system(program: Path) -> System:
    return System(program, comparisons.of, etcds.CompactingDoor, is_followed=True)


def run_mixed(minutes: float, names: list[str], seed: int, version: str, count: int) -> None:
    """Implements `./book endure --mixed`: `count` members run etcd, and the others raftetcd."""
    if {Wipe.name, damage.Damage.name} & set(names):
        raise Refusal(
            "the faults wipe and damage do not support etcd", "omit these faults, or omit --mixed"
        )
    etcd, etcdctl = etcds.for_command(version)
    mix = Mix(Program(etcd, version), etcdctl, count)
    with terminal.Step("Building the programs") as step:
        judge = members.program("linearizable", step.at)
        ours = members.program("raftetcd", step.at)
    # Without rests, an etcd would often be killed again before it has rejoined the cluster.
    system = System(
        ours, mix.members, etcds.CompactingDoor, is_followed=True, verify=mix.verify, rests=True
    )
    endure(system, judge, minutes, names, seed)


def endure(system: System, judge: Path, minutes: float, names: list[str], seed: int) -> None:
    """Runs rounds until the time is over, and raises a Refusal if a round fails."""
    started, seconds = time.monotonic(), minutes * 60
    with (
        terminal.Step(f"Injecting faults into {MEMBERS} members") as step,
        struggle(system, names, seed, judge) as a_round,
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


def _etcd() -> System:
    found = etcds.programs()
    if not found:
        raise Refusal("there is no etcd, and Debian's can't be had", "put one into your PATH")
    return System(Path(found[0]), etcds.of, etcds.EtcdDoor)
