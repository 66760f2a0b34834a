"""Selects the messages of a recorded run that the chapter shows, and formats them as tables."""

import textwrap
from collections import Counter
from collections.abc import Callable, Iterable, Sequence

from book.common.refusal import Refusal
from book.common.tables import aligned
from book.lab.kubernetes.control_plane import UNCACHED_CONFIGMAPS
from book.lab.kubernetes.messages import Fields, Message
from book.lab.kubernetes.recorded_run import (
    COMPACTION_INTERVAL,
    EVENT_KEYS,
    EVENT_TTL,
    WEB_KEY,
    Recording,
)

WIDTH = 88
POD_KEYS = "/registry/pods/"
COMPACTION_KEY = "compact_rev_key"


def tables(recording: Recording) -> dict[str, str]:
    """Returns the text of each table, by its name in chapters/measured/."""
    builders = (_create, _writes, _update, _list, _watch, _lease, _compact, _calls)
    return {f"kubernetes{make.__name__}": "\n\n".join(make(recording)) + "\n" for make in builders}


def _block(caption: str, lines: Sequence[str]) -> str:
    return "\n".join([*textwrap.wrap(caption, WIDTH, break_on_hyphens=False), *lines])


def _exchange(caption: str, messages: Sequence[Message], numbered: bool = False) -> str:
    """With `numbered`, a request and its response have the same number."""
    if not messages:
        raise Refusal(f'the run recorded no message for "{caption}"', "run the command again")
    calls = list(dict.fromkeys(message.call for message in messages))
    titles = [f"{m.title} {calls.index(m.call) + 1}" if numbered else m.title for m in messages]
    width = WIDTH - 2 - max(map(len, titles))
    rows = [("message", "content")]
    for title, message in zip(titles, messages):
        lines = [
            part
            for line in message.describe()
            for part in textwrap.wrap(line, width, break_on_hyphens=False)
        ]
        rows += [("" if number else title, line) for number, line in enumerate(lines)]
    return _block(caption, aligned(rows, left=(0, 1)))


def _calls_where(
    messages: Sequence[Message], matches: Callable[[Message], bool], count: int | None = None
) -> list[Message]:
    """Returns all messages of the first `count` calls that have a matching message."""
    calls = list(dict.fromkeys(message.call for message in messages if matches(message)))[:count]
    return [message for message in messages if message.call in calls]


def _names_web(message: Message) -> bool:
    return message.key == WEB_KEY


def _statuses(recording: Recording, step: str) -> str:
    return " and ".join(map(str, recording.statuses[step]))


def _put(txn: Message) -> Fields:
    """The put that a Txn request makes if its compare is true."""
    return txn.fields.child(2).child(2)


def _events(message: Message) -> list[Fields]:
    return message.fields.children(11) if message.title == "Watch response" else []


def _create(recording: Recording) -> Iterable[str]:
    yield _exchange(
        f"A client creates the Deployment web (HTTP status {_statuses(recording, 'create')}).",
        _calls_where(recording.during("create"), _names_web, 1),
    )


def _writes(recording: Recording) -> Iterable[str]:
    messages = [message for message in recording.during("create") if message.method == "Txn"]
    requests = {m.call: m for m in messages if m.is_request and "/default/web" in m.key}
    applied = [m for m in messages if m.call in requests and not m.is_request and m.succeeded]
    rows = [("revision", "guard", "key")]
    for response in sorted(applied, key=lambda message: message.revision):
        request = requests[response.call]
        rows.append((str(response.revision), str(request.fields.child(1).number(6)), request.key))
    yield _block(
        "The writes that follow from creating a Deployment with two replicas. The guard is the "
        "mod_revision that the transaction requires; 0 means that the key must not exist.",
        aligned(rows, left=(2,)),
    )


def _update(recording: Recording) -> Iterable[str]:
    yield _exchange(
        f"A client scales web to three replicas (HTTP status {_statuses(recording, 'update')}).",
        _calls_where(recording.during("update"), _names_web, 1),
    )
    yield _exchange(
        "The client sends the same object again, with a resourceVersion that is now outdated "
        f"(HTTP status {_statuses(recording, 'stale update')}).",
        _calls_where(recording.during("stale update"), _names_web),
    )
    yield _exchange(
        "Two clients patch web at the same time, without a resourceVersion (HTTP statuses "
        f"{_statuses(recording, 'race')}).",
        _calls_where(recording.during("race"), _names_web),
        numbered=True,
    )


def _list(recording: Recording) -> Iterable[str]:
    yield _exchange(
        "A client lists five ConfigMaps in pages of two, and a sixth is created after the first "
        f"page. The watch cache is off for ConfigMaps ({UNCACHED_CONFIGMAPS}).",
        _calls_where(recording.during("pages"), lambda m: "/configmaps/shop/" in m.key),
    )


def _watch(recording: Recording) -> Iterable[str]:
    def is_about_pods(message: Message) -> bool:
        return message.key.startswith(POD_KEYS.rstrip("/")) and message.method != "Txn"

    start = recording.log[: recording.steps["create"].start]
    stream = _calls_where(recording.log, lambda m: m.title == "Watch request" and m.key == POD_KEYS)
    yield _exchange(
        "When kube-apiserver starts, the watch cache lists all pods and then watches them.",
        [*_calls_where(start, lambda m: m.title == "Range request" and m.key == POD_KEYS, 1)]
        + stream[:2],
    )
    calls = {message.call for message in stream}
    yield _exchange(
        "The same stream delivers the creation of two pods and their binding to the node.",
        [m for m in recording.during("create") if m.call in calls and _events(m)],
    )
    yield _exchange(
        "Later a client lists the pods. The cache reads the current revision, and sends a "
        "progress request to learn that it has all events up to that revision.",
        _calls_where(
            recording.during("cached list"), lambda m: is_about_pods(m) or m.call in calls
        ),
    )


def _lease(recording: Recording) -> Iterable[str]:
    writes = [m for m in recording.log if m.title == "Txn request" and m.key.startswith(EVENT_KEYS)]
    first = next(write for write in writes if write.key.startswith(f"{EVENT_KEYS}web"))
    lease = _put(first).number(3)
    yield _exchange(
        f"A controller reports an Event. The run shortens the Events' lifetime with {EVENT_TTL}.",
        _calls_where(
            recording.log,
            lambda m: (
                m is first or m.title == "LeaseGrant response" and m.fields.number(2) == lease
            ),
        ),
    )
    deletion = [
        message
        for message in recording.log
        if any(e.number(1) and e.child(2).text(1) == first.key for e in _events(message))
    ]
    yield _exchange(
        "The lease expires, and a watcher receives the deletion. Events that shared a lease are "
        "deleted in one revision.",
        deletion,
    )


def _compact(recording: Recording) -> Iterable[str]:
    later = recording.log[recording.steps["pages"].stop :]
    yield _exchange(
        f"Two rounds of kube-apiserver's compactor, which runs with {COMPACTION_INTERVAL}.",
        _compaction_rounds(later, 2),
    )
    yield _exchange(
        "A client then asks again for the second page of the earlier list (HTTP status "
        f"{_statuses(recording, 'expired page')}).",
        _calls_where(recording.during("expired page"), lambda m: "/configmaps/shop/" in m.key),
    )


def _compaction_rounds(messages: Sequence[Message], rounds: int) -> list[Message]:
    """Returns the messages of the first `rounds` compactions. Each consists of a Txn on
    COMPACTION_KEY, which decides which API server compacts, and a Compact call."""
    first = next(n for n, m in enumerate(messages) if m.method == "Txn" and m.key == COMPACTION_KEY)
    return _calls_where(
        messages[first:],
        lambda m: m.title == "Compact request" or m.method == "Txn" and m.key == COMPACTION_KEY,
        2 * rounds,
    )


def _calls(recording: Recording) -> Iterable[str]:
    calls = Counter(method for _, method in {(m.call, m.method) for m in recording.log})
    messages = Counter((m.method, m.is_request) for m in recording.log)
    rows = [["method", "calls", "requests", "responses"]]
    for method, count in sorted(calls.items(), key=lambda item: (-item[1], item[0])):
        counts = (count, messages[method, True], messages[method, False])
        rows.append([method, *(f"{each:,}" for each in counts)])
    yield _block(
        f"All gRPC calls of kube-apiserver {recording.version} to three raftetcd members in the "
        "recorded run, including its start. A Watch call is a stream of many messages.",
        aligned(rows, left=(0,)),
    )
