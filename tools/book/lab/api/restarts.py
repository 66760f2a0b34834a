"""Tests that a member's first serializable read is not stale after it has restarted or joined."""

import http.client
import signal
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from book.cluster.members import Member
from book.lab.api import running
from book.lab.cluster.gateway import encode
from book.lab.cluster.replacing import JOINS

KEY = encode("colour")


def differences(raftetcd: Path) -> Iterator[str]:
    """After a restart, a serializable read must return the member's last acknowledged write."""
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder:
        (member,) = cluster = running.planned(raftetcd, Path(folder))
        with running.running(cluster):
            for colour in ("red", "green"):
                running.post(member, "kv/put", {"key": KEY, "value": encode(colour)})
                member.end(signal.SIGKILL)
                member.start()
                if (found := _first_read(member)) != [encode(colour)]:
                    yield f"{colour} was written, and the restarted member has {found}"


def stale_reads_after_join(raftetcd: Path) -> Iterator[str]:
    """A new member's serializable read must return what was written before it was added."""
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder:
        first, second = running.planned(raftetcd, Path(folder), count=2)
        first.command[first.command.index("--initial-cluster") + 1] = f"{first.name}={first.peer}"
        second.command += JOINS
        with running.running([first]):
            running.post(first, "kv/put", {"key": KEY, "value": encode("red")})
            learner = {"peerURLs": [second.peer], "isLearner": True}
            running.post(first, "cluster/member/add", learner)
            try:
                second.start()
                if (found := _first_read(second)) != [encode("red")]:
                    yield f"red was written, and a member that joins has {found}"
            finally:
                second.end(signal.SIGKILL)


def stale_reads_after_leaderless_join(raftetcd: Path) -> Iterator[str]:
    """A new member does not serve its empty store while the cluster briefly has no leader."""
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder:
        first, second, third = running.planned(raftetcd, Path(folder), *running.QUICK, count=3)
        for member in (first, second):
            voters = f"{first.name}={first.peer},{second.name}={second.peer}"
            member.command[member.command.index("--initial-cluster") + 1] = voters
            member.command.append("--strict-reconfig-check=false")
        third.command += JOINS
        with running.running([first, second]):
            running.post(first, "cluster/member/add", {"peerURLs": [third.peer], "isLearner": True})
            running.post(first, "kv/put", {"key": KEY, "value": encode("red")})
            running.post(second, "kv/range", {"key": KEY})  # waits until `second` has the put
            for member in (first, second):
                member.end(signal.SIGKILL)
                # The next election takes longer than three timeouts of the new member.
                member.command[member.command.index("--election-timeout") + 1] = "2500"
            try:
                for member in (first, second, third):
                    member.start()
                if (found := _first_read(third)) != [encode("red")]:
                    yield f"red was written, and a member that joins without a leader has {found}"
            finally:
                third.end(signal.SIGKILL)


def _first_read(member: Member) -> list[str] | None:
    end = time.monotonic() + running.TIMEOUT_SECONDS
    while time.monotonic() < end:
        with suppress(OSError, ValueError, http.client.HTTPException):
            response = running.post(member, "kv/range", {"key": KEY, "serializable": True})
            return [each["value"] for each in response.get("kvs", [])]
        time.sleep(0.01)
    return None
