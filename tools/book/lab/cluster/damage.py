"""The fault `damage` of `./book endure`: a disk corrupts one file of a stopped member.

The member is started while its peers are down, so it can recover only from its own directory. It
must either recover its complete earlier state, or exit without changing the directory.

The only accepted loss is the end of the newest log segment, if a crash could have left the same
files; the run then undoes the damage. Zeros and flipped bits spare the last writes of the log,
where they would look like a torn write. A member that exits is removed and added again."""

import random
import signal
import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from book.cluster import members
from book.cluster.members import Member
from book.common.refusal import Refusal
from book.lab.cluster import data_files, replacing
from book.lab.cluster.data_files import DiskFault, Files
from book.lab.cluster.disks import Disks

TIMEOUT_SECONDS = 30.0  # for a start
ATTEMPTS = 20  # to find a fault that changes the directory
COMPLETE, REFUSED, UNDETECTABLE = "all writes present", "refused", "undetectable"


@dataclass(frozen=True)
class State:
    """What a member reports after it has applied its committed entries."""

    term: int
    vote: str
    commit: int
    hash: str


def start_alone(member: Member) -> State | None:
    """Restarts a member on a port that no client knows, and kills it again. Returns its state, or
    None if it refuses to start."""
    member.end(signal.SIGKILL)
    client = f"{member.client.rpartition(':')[0]}:{members.free_ports(1)[0]}"
    command = [client if word == member.client else word for word in member.command]
    isolated = replace(member, client=client, command=command, child=None)
    end = time.monotonic() + TIMEOUT_SECONDS
    isolated.start()
    try:
        while isolated.is_up:
            status = isolated.send_request("/status")
            if status and status["applied"] >= status["commit"]:
                digest = status.get("stateHash", {}).get("hash", "")
                return State(status["term"], status["vote"], status["commit"], digest)
            if time.monotonic() > end:
                raise Refusal(
                    f"{member.name} neither starts nor exits in {TIMEOUT_SECONDS:.0f} seconds"
                )
            time.sleep(0.02)
    finally:
        isolated.end(signal.SIGKILL)
    if isolated.child is None or isolated.child.returncode <= 0:
        raise Refusal(f"a start ends without an error status: {members.exit_message(isolated)}")
    return None


def must_start(member: Member) -> State:
    """Returns the state from `start_alone`, or raises a Refusal if the member does not start. Use
    it for a directory that has suffered only crashes, power cuts and full disks."""
    state = start_alone(member)
    if state is None:
        raise Refusal(f"an undamaged directory is refused: {members.exit_message(member)}")
    return state


def classify(
    fault: DiskFault, before: Files, after: Files, expected: State, found: State | None
) -> str:
    """Returns the outcome of a start after `fault`, or raises a Refusal for a violation. `before`
    is the undamaged directory, in which the member had the state `expected`."""
    if found is None:
        damaged = {**before, fault.name: fault.content}
        if after != {name: content for name, content in damaged.items() if content}:
            raise Refusal(f"a member that refuses to start changes its directory after {fault}")
        return REFUSED
    segment = data_files.newest_segment(before)
    # `State` omits entries that are acknowledged but not yet committed, so also check that the log
    # has not become shorter.
    if (
        found == expected
        and segment in after
        and len(after[segment].used) >= len(before[segment].used)
    ):
        return COMPLETE
    # A member cannot detect a lost end of its log if a crash could have left the same files: a
    # shorter log, and one later snapshot that the leader had just sent. Until the oldest of three
    # snapshots is purged, a second later snapshot may be the member's own.
    has_lost_end = fault.name == segment and fault.kind in ("truncate", "older")
    snapshots = data_files.snapshot_indexes(before)
    later = [index for index in snapshots if index > found.commit]
    if has_lost_end and len(later) <= max(1, len(snapshots) - 1):
        return UNDETECTABLE
    raise Refusal(
        f"a member starts without acknowledged writes after {fault}: {found}, not {expected}"
    )


class Damage:
    """Zeroes a sector, flips a bit, truncates or deletes a file, or puts back an older copy."""

    name = "damage"

    def __init__(self, disks: Disks | None, outcomes: Counter[str]) -> None:
        self.disks, self.outcomes = disks, outcomes
        # Each member's files at the time of its previous damage.
        self.earlier: dict[str, Files] = {}

    def inject(self, cluster: Sequence[Member], rng: random.Random) -> Callable[[], None]:
        """Returns a function that damages a file. The caller runs that function after undoing the
        other faults, when the disks work again."""
        victim, damage_rng = rng.choice(cluster), random.Random(rng.random())
        return lambda: self._damage(victim, cluster, damage_rng)

    def _damage(self, victim: Member, cluster: Sequence[Member], rng: random.Random) -> None:
        for member in cluster:
            member.end(signal.SIGKILL)
        folder = self.disks.outside_path(victim.folder) if self.disks else victim.folder
        expected = must_start(victim)
        before = data_files.read(folder)
        fault = self._choose(victim, before, rng)
        if fault is None:
            return
        data_files.write(folder, {fault.name: fault.content})
        found = start_alone(victim)
        after = data_files.read(folder)
        outcome = classify(fault, before, after, expected, found)
        self.outcomes[outcome] += 1
        if outcome == REFUSED:
            others = [member for member in cluster if member is not victim]
            replacing.replace(victim, folder, others, must_refuse=False)
        elif outcome == UNDETECTABLE or fault.kind == "delete" or after.keys() == before.keys():
            # Undo the damage unless the member has repaired it, because the next fault assumes an
            # undamaged directory.
            _restore(folder, before, after)

    def _choose(self, victim: Member, files: Files, rng: random.Random) -> DiskFault | None:
        earlier = self.earlier.get(victim.name, {})
        self.earlier[victim.name] = files
        if earlier.get("identity") != files.get("identity"):  # the member has been replaced
            earlier = {}
        # Without any snapshot, deleting the only segment is the fault `wipe`.
        can_delete = bool(data_files.snapshot_indexes(files))
        faults = (data_files.choose(files, earlier, rng) for _ in range(ATTEMPTS))
        return next((each for each in faults if each and (each.content or can_delete)), None)


def _restore(folder: Path, before: Files, after: Files) -> None:
    changed = [name for name in {*before, *after} if before.get(name) != after.get(name)]
    data_files.write(folder, {name: before.get(name) for name in changed})
