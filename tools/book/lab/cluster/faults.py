"""The faults that `./book endure` injects while clients write.

Several faults may hit the same member at once. Afterwards, the caller undoes all of them and
restarts the members that have exited.
"""

import random
import signal
import time
from collections.abc import Callable, Sequence
from typing import Protocol

from book.cluster.members import Member
from book.lab.cluster import replacing
from book.lab.cluster.disks import Disks
from book.lab.cluster.network import Network

ALL = 0.3  # the probability that a fault hits all members at once
MAX_FREE_BYTES = 100_000  # the most free bytes that a full disk has
FULL_SECONDS = 0.7  # how long members are restarted on full disks before space is freed


class Fault(Protocol):
    """One kind of fault."""

    name: str

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        """Injects the fault, and returns a function that undoes it."""


def _victims(cluster: Sequence[Member], rng: random.Random) -> Sequence[Member]:
    return cluster if rng.random() < ALL else [rng.choice(cluster)]


class Pause:
    """Suspends a member's process, and later resumes it."""

    name = "pause"

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        victim = rng.choice(cluster)
        victim.send(signal.SIGSTOP)
        return lambda: victim.send(signal.SIGCONT)


class Kill:
    """Kills processes with SIGKILL. Their writes survive in the kernel's page cache."""

    name = "kill"

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        for member in _victims(cluster, rng):
            member.end(signal.SIGKILL)
        return lambda: None


class Power:
    """Cuts the power of disks, which lose all data that was not fsynced."""

    name = "power"

    def __init__(self, disks: Disks) -> None:
        self.disks = disks

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        victims = _victims(cluster, rng)
        for member in victims:
            self.disks.cut(member.folder)
        for member in victims:
            member.end(signal.SIGKILL)

        def undo() -> None:
            for member in victims:
                self.disks.restore(member.folder)

        return undo


class Cut:
    """Partitions a member from its peers, in one direction or in both."""

    name = "cut"

    def __init__(self, network: Network) -> None:
        self.network = network

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        victim = rng.randrange(len(cluster))
        others = [number for number in range(len(cluster)) if number != victim]
        directions = [[(victim, other) for other in others], [(other, victim) for other in others]]
        links = [
            link
            for direction in rng.choice([directions, directions[:1], directions[1:]])
            for link in direction
        ]
        for link in links:
            self.network.cut(*link)

        def undo() -> None:
            for link in links:
                self.network.heal(*link)

        return undo


class Full:
    """Fills disks. A member that needs more space exits, and its restarts fail until space is
    freed."""

    name = "full"

    def __init__(self, disks: Disks) -> None:
        self.disks = disks

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        victims = _victims(cluster, rng)
        for member in victims:
            self.disks.fill(member.folder, rng.randrange(MAX_FREE_BYTES))

        def undo() -> None:
            end = time.monotonic() + FULL_SECONDS
            while time.monotonic() < end:
                for member in cluster:
                    member.start()
                time.sleep(0.05)
            for member in victims:
                self.disks.free_space(member.folder)
                member.end(signal.SIGKILL)  # the member may be about to exit

        return undo


class Wipe:
    """Deletes a member's data directory, and then replaces the member."""

    name = "wipe"

    def __init__(self, disks: Disks | None, inspect: Callable[[Member], object] | None) -> None:
        self.disks = disks
        self.inspect = inspect  # called with the member before its directory is emptied

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        victim = rng.choice(cluster)
        victim.end(signal.SIGKILL)

        def undo() -> None:
            if self.inspect:
                self.inspect(victim)
            folder = self.disks.outside_path(victim.folder) if self.disks else victim.folder
            others = [member for member in cluster if member is not victim]
            replacing.replace(victim, folder, others)

        return undo
