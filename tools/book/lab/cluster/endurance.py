"""`./book endure`: injects process, network and disk faults into a cluster while clients write, and
checks that the clients' history is linearizable."""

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

from book.cluster import members, stock_etcd
from book.cluster.members import Address, Member
from book.common import process, terminal
from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.lab.cluster import comparisons, damage, etcds, stream_clients
from book.lab.cluster.clients import Client, KvConnection, Opener
from book.lab.cluster.disks import Disks
from book.lab.cluster.faults import Cut, Fault, Full, Kill, Pause, Power, Wipe
from book.lab.cluster.mixed import Program, require
from book.lab.cluster.mixed_faults import Mix
from book.lab.cluster.network import Network
from weave.errors import did_you_mean

# Faults are undone in this order: a disk needs power before space can be freed on it, and a wiped
# member can be replaced only while its peers run.
FAULTS = ("kill", "pause", "cut", "power", "full", "wipe", "damage")
# A --snapshot-count so low that members try to write snapshots while a disk is full.
LOW_SNAPSHOT_COUNT = "20"
FAST_FLAGS = ("--heartbeat-interval", "10", "--election-timeout", "100", "--snapshot-count", "500")
PROGRESS = ("--watch-progress-notify-interval", "100ms")
MEMBERS, CLIENTS = 3, 4
KEYS = [f"key{number}" for number in range(10)]
ROUND = 25  # injections between two checks of the history
PAUSE_SECONDS = 0.5  # after every third fault, if `System.pauses_between_faults` is set
HISTORIES = BUILD / "endure"
TIMEOUT_SECONDS = 30.0  # for all members to recover


@dataclass(frozen=True)
class System:
    """The program under test, and how to configure it and connect to it."""

    program: Path
    of: Callable[..., list[Member]] = members.of
    opener: Opener = KvConnection
    has_streams: bool = False  # whether to test watches and leases too
    verify: Callable[[Sequence[Member], Counter[str]], None] | None = None  # after each round
    pauses_between_faults: bool = (
        False  # after every third fault, all members must serve before the next one
    )


@dataclass
class Report:
    """The faults, writes and violations so far."""

    injections: int = 0
    acknowledged: int = 0
    faults: Counter[str] = field(default_factory=Counter)
    violations: list[str] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)
    # Counts the outcomes of starting a member with a damaged file.
    damaged: Counter[str] = field(default_factory=Counter)

    def line(self) -> str:
        faults = ", ".join(f"{name} {self.faults[name]:,}" for name in FAULTS if self.faults[name])
        more = "".join(f", {count:,} {name}" for name, count in sorted(self.counts.items()))
        if self.damaged:
            outcomes = (f"{name} {count:,}" for name, count in sorted(self.damaged.items()))
            more += f"; after damage: {', '.join(outcomes)}"
        writes = f"{self.acknowledged:,} acknowledged writes"
        return f"{self.injections:,} faults ({faults}), {writes}{more}"


@contextmanager
def fault_rounds(
    system: System, names: Sequence[str], seed: int, checker: Path
) -> Iterator[Callable[[], Report]]:
    """Sets up a cluster, and yields a function that runs one more round of faults. `checker` is the
    program `linearizable`."""
    with tempfile.TemporaryDirectory(prefix="book-endure-") as name, ExitStack() as stack:
        folder = Path(name)
        addresses = [Address(port) for port in members.free_ports(MEMBERS)]
        faults: list[Fault] = [Kill(), Pause()]
        if Cut.name in names:
            network = Network(MEMBERS)
            stack.callback(network.remove)
            addresses = network.addresses
            faults.append(Cut(network))
        disks = Disks() if {Power.name, Full.name} & set(names) else None
        if disks:
            stack.callback(disks.remove)
            addresses = [replace(addr, inside=addr.inside + disks.inside) for addr in addresses]
            faults += [Power(disks), Full(disks)]
        report = Report()
        # Before a wipe, check that the member can start from its directory, because the wipe would
        # otherwise hide a directory that was corrupted by a bug.
        faults.append(Wipe(disks, damage.must_start if damage.Damage.name in names else None))
        faults.append(damage.Damage(disks, report.damaged))
        faults = [fault for fault in faults if fault.name in names]
        flags: tuple[str, ...] = (
            (*FAST_FLAGS[:-1], LOW_SNAPSHOT_COUNT) if Full.name in names else FAST_FLAGS
        )
        flags += PROGRESS if system.has_streams else ()
        cluster = system.of(system.program, addresses, folder, *flags)
        if disks:
            for member in cluster:
                disks.add(member.folder)
        stack.callback(_end, cluster)
        tally = comparisons.Tally(cluster)
        run_state = _Run(system, cluster, faults, random.Random(seed), checker, report, tally)
        if system.has_streams:
            findings = stream_clients.Findings(run_state.report.counts, run_state.report.violations)
            stack.enter_context(stream_clients.running(cluster, findings))
        yield run_state.round


def _end(cluster: Sequence[Member]) -> None:
    for member in cluster:
        member.end(signal.SIGKILL)


@dataclass
class _Run:
    system: System
    cluster: Sequence[Member]
    faults: Sequence[Fault]
    rng: random.Random
    checker: Path
    report: Report
    tally: comparisons.Tally

    @property
    def opener(self) -> Opener:
        return self.system.opener

    def round(self) -> Report:
        """Runs one round of faults, with new clients and keys so that the history stays small."""
        number = self.report.injections // ROUND
        try:
            self._settle()
            with self._writing(number) as clients:
                for _ in range(ROUND):
                    self._inject()
                    if self.system.pauses_between_faults and self.report.injections % 3 == 0:
                        self._settle()
                        time.sleep(PAUSE_SECONDS)
            self._settle()
            history = [line for client in clients for line in client.history]
            self._check_history(history + self._last_reads(number))
            if self.system.verify:
                self.system.verify(self.cluster, self.report.counts)
            self.tally.await_all_pairs(TIMEOUT_SECONDS)
            require(comparisons.reports(self.tally.members))
        except Refusal as refusal:
            # A corruption alarm also makes the members stop responding, so report any mismatch as
            # the likely cause of the failure.
            reports = comparisons.reports(self.tally.members)
            self.report.violations += [line for line in reports if line not in str(refusal)]
            self.report.violations.append(f"{refusal}; the logs are in {shown(self._logs())}")
        return self.report

    def _logs(self) -> Path:
        """Copies the logs out of the temporary folder, because a seed does not reproduce the timing
        of a run."""
        log_dir = HISTORIES / f"{os.getpid()}-logs"
        log_dir.mkdir(parents=True, exist_ok=True)
        for member in self.cluster:
            with suppress(FileNotFoundError):
                shutil.copy(member.log, log_dir)
        return log_dir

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

    def _inject(self) -> None:
        """Injects one or more faults at once, and undoes them."""
        self.report.injections += 1
        time.sleep(self.rng.uniform(0.05, 0.3))
        if compared := self.tally.count():
            self.report.counts["comparisons between faults"] += compared
        count = self.rng.randint(1, len(self.faults))
        undo = {}
        for fault in self.rng.sample(self.faults, count):
            self.report.faults[fault.name] += 1
            undo[fault.name] = fault.inject(self.cluster, self.rng)
        time.sleep(self.rng.uniform(0, 0.4))
        for name in sorted(undo, key=FAULTS.index):
            undo[name]()
        for member in self.cluster:
            member.start()

    def _settle(self) -> None:
        """Waits until every member runs and serves a read."""
        end = time.monotonic() + TIMEOUT_SECONDS
        for member in self.cluster:
            member.start()
        for member in self.cluster:
            if member.crashes:  # the restart after a fault would otherwise hide the crash
                raise Refusal(member.crashes[0])
            while not self._serves_read(member):
                if not member.is_up:
                    raise Refusal(members.exit_message(member))
                if time.monotonic() > end:
                    raise Refusal(
                        f"{member.name} does not respond after {TIMEOUT_SECONDS:.0f} seconds"
                    )

    def _serves_read(self, member: Member) -> bool:
        connection = self.opener(member.client, 3)
        try:
            return Client("early", [member], self.opener, [], 0).request(connection, KEYS[0])
        finally:
            connection.link.close()

    def _last_reads(self, number: int) -> list[str]:
        reader = Client("last", [], self.opener, [], 0)
        connection = self.opener(self.rng.choice(self.cluster).client, 10)
        for key in self._keys(number):
            while not reader.request(connection, key):
                connection.link.close()
        connection.link.close()
        return reader.history

    def _check_history(self, history: list[str]) -> None:
        """Checks that the history is linearizable, and keeps its file if it is not."""
        HISTORIES.mkdir(parents=True, exist_ok=True)
        file = HISTORIES / f"{os.getpid()}-{self.report.injections}.txt"
        file.write_text("".join(f"{line}\n" for line in history))
        done = process.run([self.checker, file], timeout=120)
        if done.ok:
            file.unlink()
        else:
            reason = "the checker timed out" if done.timed_out else done.tail(1)
            self.report.violations.append(
                f"not linearizable: {reason}; the history is in {shown(file)}"
            )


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
    minutes: float, names: list[str], seed: int, use_etcd: bool, use_raftetcd: bool = False
) -> None:
    """Implements `./book endure` for a cluster whose members all run the same program."""
    if use_etcd and use_raftetcd:
        raise Refusal("--etcd and --raftetcd cannot be combined", "run them one after the other")
    if use_etcd and {Wipe.name, damage.Damage.name} & set(names):
        raise Refusal(
            "the faults wipe and damage do not support etcd", "omit these faults, or omit --etcd"
        )
    with terminal.Step("Building the programs") as step:
        checker = members.program("linearizable", step.at)
        ours = members.program("raftetcd" if use_raftetcd else "raftkv", step.at)
        system = _etcd() if use_etcd else raftetcd_system(ours) if use_raftetcd else System(ours)
    run_endurance_test(system, checker, minutes, names, seed)


def raftetcd_system(program: Path) -> System:
    return System(program, comparisons.of, etcds.CompactingConnection, has_streams=True)


def run_mixed(minutes: float, names: list[str], seed: int, version: str, count: int) -> None:
    """Implements `./book endure --mixed`: `count` members run etcd, and the others raftetcd."""
    if {Wipe.name, damage.Damage.name} & set(names):
        raise Refusal(
            "the faults wipe and damage do not support etcd", "omit these faults, or omit --mixed"
        )
    etcd, etcdctl = etcds.for_command(version)
    mix = Mix(Program(etcd, version), etcdctl, count)
    with terminal.Step("Building the programs") as step:
        checker = members.program("linearizable", step.at)
        ours = members.program("raftetcd", step.at)
    # Without the pauses, an etcd would often be killed again before it has rejoined the cluster.
    system = System(
        ours,
        mix.members,
        etcds.CompactingConnection,
        has_streams=True,
        verify=mix.verify,
        pauses_between_faults=True,
    )
    run_endurance_test(system, checker, minutes, names, seed)


def run_endurance_test(
    system: System, checker: Path, minutes: float, names: list[str], seed: int
) -> None:
    """Runs rounds until the time is over, and raises a Refusal if a round fails."""
    started, seconds = time.monotonic(), minutes * 60
    with (
        terminal.Step(f"Injecting faults into {MEMBERS} members") as step,
        fault_rounds(system, names, seed, checker) as run_round,
    ):
        report = run_round()  # at least one round runs
        while not report.violations and (elapsed := time.monotonic() - started) < seconds:
            step.at(elapsed, seconds, report.line())
            report = run_round()
        step.ok = not report.violations
    terminal.line(report.line())
    if report.violations:
        raise Refusal("; ".join(report.violations), f"--seed {seed} repeats the same faults")
    terminal.good("No violation: the clients' history is linearizable.")


def _etcd() -> System:
    found = stock_etcd.programs()
    if not found:
        raise Refusal(
            "etcd is not installed, and its Debian package is unavailable",
            "put an etcd binary on your PATH",
        )
    return System(Path(found[0]), stock_etcd.of, etcds.EtcdConnection)
