"""Decides whether a run lost an acknowledged write or a watch event. It starts no process."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class Version:
    """One version of an object, as a response, an event or a list reports it."""

    name: str
    revision: int  # the object's resourceVersion
    value: str


Objects = Mapping[str, Version]  # by name


def _report(description: str, cases: Collection[object]) -> Iterator[str]:
    if cases:
        yield f"{description}: {len(cases)}, such as {next(iter(cases))}"


def lost_writes(acknowledged: Sequence[Version], listed: Objects) -> Iterator[str]:
    """The list must show each object's last acknowledged version, or a later version: a write
    without a response may have been applied."""
    last = {write.name: write for write in sorted(acknowledged, key=lambda write: write.revision)}
    lost = [
        write
        for write in last.values()
        if not (found := listed.get(write.name))
        or (found != write and found.revision <= write.revision)
    ]
    yield from _report("acknowledged writes that the list lacks", lost)


def lost_events(
    acknowledged: Sequence[Version], events: Sequence[Version], listed: Objects
) -> Iterator[str]:
    """The watch must deliver every write once and in order, and so arrive at the listed state."""
    delivered = set(events)
    missing = [write for write in acknowledged if write not in delivered]
    yield from _report("acknowledged writes without an event", missing)
    disordered = [b for a, b in zip(events, events[1:]) if b.revision <= a.revision]
    yield from _report("events that are repeated or out of order", disordered)
    replayed = {event.name: event for event in events}
    yield from differences("the events and the list", replayed, listed)


def differences(description: str, one: Objects, other: Objects) -> Iterator[str]:
    names = sorted(name for name in {*one, *other} if one.get(name) != other.get(name))
    yield from _report(f"objects that differ between {description}", names)


def worse_restart(ours: Sequence[str], etcds: Sequence[str]) -> Iterator[str]:
    """Compares the requests that failed during the same number of rolling restarts."""
    if len(ours) > len(etcds):
        yield (
            f"rolling restarts failed {len(ours)} requests with raftetcd and {len(etcds)} with "
            f"etcd, such as: {ours[0]}"
        )


def unnoticed_restore(newest_before: int, first_after: int, watch_error: int) -> Iterator[str]:
    """After a restore, clients must not see a revision twice, and old watches must fail with
    410."""
    if first_after <= newest_before:
        yield f"the revision went back from {newest_before} to {first_after} in the restore"
    if watch_error != 410:
        yield f"a watch from before the restore got {watch_error or 'no error'} instead of 410 Gone"
