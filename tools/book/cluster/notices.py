"""Describes what has gone wrong in a watched cluster, for its page and for the terminal."""

import signal
from contextlib import suppress
from dataclasses import dataclass

from book.cluster.members import Member

MAX_LOG_LINES = 6  # shown per member
MAX_LOG_BYTES = 4000  # read from the end of a log
MAX_LINE_CHARACTERS = 400  # shown from the end of a line
PATIENCE_SECONDS = 10  # how long a leader or a response may be missing without a notice


@dataclass(frozen=True)
class Notice:
    title: str
    detail: str = ""
    messages: tuple[str, ...] = ()  # lines of the members' logs
    is_failure: bool = True  # false if correct code can also cause the notice
    is_violation: bool = False  # true if the notice reports a violated invariant


def ending(member: Member) -> str:
    """Returns "killed", "stopped" or "crashed", or "" unless the member's process has ended."""
    if member.is_up or not member.child:
        return ""
    endings = {-signal.SIGKILL: "killed", -signal.SIGTERM: "stopped", 0: "stopped"}
    return "crashed" if member.exceeded else endings.get(member.child.returncode, "crashed")


def last_messages(member: Member) -> tuple[str, ...]:
    with suppress(OSError), member.log.open("rb") as log:
        log.seek(max(0, member.log.stat().st_size - MAX_LOG_BYTES))
        lines = log.read(MAX_LOG_BYTES).decode(errors="replace").splitlines()
        return tuple(f"{member.name}: {_shortened(line)}" for line in lines[-MAX_LOG_LINES:])
    return ()


def _shortened(line: str) -> str:
    return line if len(line) <= MAX_LINE_CHARACTERS else "…" + line[-MAX_LINE_CHARACTERS:]


def exited(member: Member) -> Notice:
    assert member.child is not None
    code, how = member.child.returncode, ending(member)
    cause = f"the signal “{signal.strsignal(-code)}”" if code < 0 else f"exit status {code}"
    detail = f"Its process ended with {cause}."
    if member.exceeded:
        detail = f"It was killed for using more than {member.exceeded}. Look for an endless loop."
    return Notice(f"{member.name} has {how}.", detail, last_messages(member), how == "crashed")


def unresponsive(member: Member) -> Notice:
    return Notice(
        f"{member.name} has not responded for {PATIENCE_SECONDS} seconds.",
        "Its process exists, but may be paused, blocked or in an endless loop.",
        last_messages(member),
        is_failure=False,
    )


def no_leader(members: list[Member]) -> Notice:
    return Notice(
        f"No leader has been elected for {PATIENCE_SECONDS} seconds.",
        "Correct code can also go without a leader for a while, for example after split votes. "
        "The members' last messages show how far the elections get.",
        tuple(line for member in members for line in last_messages(member)),
        is_failure=False,
    )


def two_leaders(term: int, names: set[str]) -> Notice:
    return Notice(
        f"{' and '.join(sorted(names))} each became the leader of term {term}.",
        "That violates INV-ELECTION-1 (Election Safety): a term has at most one leader.",
    )
