"""Scripted fragments of interaction tests, for cases that etcd handles but that random steps almost
never reach."""

import random

Lines = list[str]


def random_fragment(rng: random.Random, leader: int, nodes: Lines, compacted: int) -> Lines:
    """Returns a random fragment, or none if there are fewer than three nodes. `compacted` is
    roughly the leader's applied index."""
    others = [node for node in nodes if node != str(leader)]
    if len(others) < 2:
        return []
    rng.shuffle(others)
    one, target, *rest = others
    fragment = rng.choice(
        (_overwritten_entries, _redundant_snapshot, _early_campaign, _inactive_follower)
    )
    return fragment(str(leader), one, [target, *rest], compacted)


def _overwritten_entries(leader: str, slow: str, others: Lines, _: int) -> Lines:
    """A new leader overwrites entries that a follower's slow disk has not written yet."""
    lines = [f"propose {leader} kept", f"process-ready {leader}", f"deliver-msgs {slow}"]
    lines += [f"process-ready {slow}", f"stabilize {leader} {' '.join(others)}"]
    lines += [f"propose {leader} lost", f"process-ready {leader}", f"deliver-msgs {slow}"]
    lines += [f"deliver-msgs drop=({','.join(others)})", f"campaign {others[0]}"]
    lines += [f"stabilize {' '.join(others)}", f"deliver-msgs {slow}", f"process-ready {slow}"]
    return [*lines, f"process-append-thread {slow}", f"process-append-thread {slow}", "stabilize"]


def _redundant_snapshot(leader: str, one: str, others: Lines, _: int) -> Lines:
    """A follower receives a snapshot of entries that it has, but does not know to be committed."""
    lines = [f"propose {leader} known", f"process-ready {leader}", f"deliver-msgs {one}"]
    lines += [f"process-ready {one}", f"process-append-thread {one}", f"deliver-msgs {leader}"]
    lines += [f"stabilize {leader} {' '.join(others)}", f"deliver-msgs drop=({one})"]
    return [*lines, f"send-snapshot {leader} {one}", "stabilize"]


def _early_campaign(leader: str, target: str, _others: Lines, _: int) -> Lines:
    """The target of a leadership transfer campaigns before it receives MsgTimeoutNow."""
    lines = [f"transfer-leadership from={leader} to={target}", f"process-ready {leader}"]
    return [*lines, f"campaign {target}", f"deliver-msgs {target} type=MsgTimeoutNow", "stabilize"]


def _inactive_follower(leader: str, lost: str, others: Lines, compacted: int) -> Lines:
    """A follower needs a snapshot, but has not responded for an election timeout."""
    stabilize = f"stabilize {leader} {' '.join(others)}"
    lines = [*[f"propose {leader} missed"] * 5, stabilize, f"deliver-msgs drop=({lost})"]
    lines += [f"report-unreachable {leader} {lost}", f"compact {leader} {compacted + 5}"]
    lines += [f"set-randomized-election-timeout {leader} timeout=9", f"tick-election {leader}"]
    return [*lines, stabilize, f"deliver-msgs drop=({lost})", f"propose {leader} more", "stabilize"]
