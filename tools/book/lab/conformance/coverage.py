"""Counts how often each directive, message type and role change occurred in the generated tests. A
feature that never occurred was not compared."""

import re
from collections import Counter
from collections.abc import Iterable

from book.common.tables import aligned
from book.lab.conformance.players import Transcript

EVENTS = re.compile(
    r"\b(?:Msg[A-Z]\w+|State[A-Z]\w+|became (?:pre-)?\w+|switched to configuration)"
)
DIRECTIVES = """
    add-nodes campaign compact deliver-msgs forget-leader log-level process-append-thread
    process-apply-thread process-ready propose propose-conf-change raft-log raft-state
    report-unreachable send-snapshot set-randomized-election-timeout stabilize status tick-election
    tick-heartbeat transfer-leadership
""".split()
# The events that appear in logs and Readies. The other message types never leave a node.
SHOWN = [
    *("MsgApp MsgAppResp MsgHeartbeat MsgHeartbeatResp MsgPreVote MsgPreVoteResp MsgProp".split()),
    *("MsgSnap MsgStorageAppend MsgStorageAppendResp MsgStorageApply MsgStorageApplyResp".split()),
    *("MsgTimeoutNow MsgTransferLeader MsgVote MsgVoteResp".split()),
    *("StateProbe StateReplicate StateSnapshot".split()),
    *("became follower|became pre-candidate|became candidate|became leader".split("|")),
    "switched to configuration",
]


def count(transcripts: Iterable[Transcript]) -> Counter[str]:
    counts: Counter[str] = Counter()
    for transcript in transcripts:
        for directive, output in transcript:
            counts[directive.split()[0]] += 1
            counts.update(EVENTS.findall(output))
    return counts


def missing(counts: Counter[str]) -> list[str]:
    return [word for word in (*DIRECTIVES, *SHOWN) if not counts[word]]


def table(counts: Counter[str]) -> str:
    rows = [(f"{counts[word]:,}", word) for word in (*DIRECTIVES, *SHOWN)]
    return "\n".join(aligned(rows, left={1}))
