"""Replaces a member that has lost its data directory: removes it and adds it again, as
docs/reference/recovery.rst describes."""

import itertools
import json
import signal
import time
from collections.abc import Sequence
from pathlib import Path

from book.cluster import members
from book.cluster.members import Member
from book.common.refusal import Refusal

JOINS = ("--initial-cluster-state", "existing")
TIMEOUT_SECONDS = 30.0


def replace(lost: Member, folder: Path, others: Sequence[Member], must_refuse: bool = True) -> None:
    """Empties the directory of `lost`, removes the member, and adds it again. With `must_refuse`,
    the member is first started with the empty directory, and must exit with an error.

    Each step starts by listing the members, because a request without a response may have been
    applied."""
    old_id, end = None, time.monotonic() + TIMEOUT_SECONDS
    lost.end(signal.SIGKILL)
    empty(folder)
    for other in itertools.cycle(others):
        if time.monotonic() > end:
            raise Refusal(
                f"not replaced in {TIMEOUT_SECONDS:.0f} seconds: {members.exit_message(lost)}"
            )
        other.start()
        # A successful /health ensures that the list is up to date.
        listed = other.send_request("/health") and other.send_request("/members")
        if not listed:
            time.sleep(0.05)
            continue
        entry = next((each for each in listed if lost.peer in each["peerURLs"]), None)
        old_id = old_id or (entry and entry["id"])
        if not entry:
            lost.end(signal.SIGKILL)
            empty(folder)
            learner = {"name": lost.name, "peerURLs": [lost.peer], "isLearner": True}
            other.send_request("/members", "POST", json.dumps(learner))
        elif entry["id"] == old_id and not must_refuse:
            other.send_request(f"/members/{old_id}", "DELETE")
        elif entry["id"] == old_id:
            lost.start()
            if "has been a member before" in members.exit_message(lost):
                other.send_request(f"/members/{old_id}", "DELETE")
        elif entry.get("isLearner"):
            if JOINS[0] not in lost.command:
                lost.command += JOINS
            lost.start()
            other.send_request(f"/members/{entry['id']}/promote", "POST")
        else:
            return


def empty(folder: Path) -> None:
    for file in folder.iterdir():
        file.unlink()
