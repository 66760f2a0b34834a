"""The key on an exam sheet or an incident sheet: an explanation of the notation that it uses.

A student may not have read the chapter that teaches the scenario language, and has no book in an
exam, so each sheet explains the directives, options and output lines that occur on it.
"""

import re
import textwrap

from weave.pages import rst

WIDTH = 100
EMPHASIS = re.compile(r"(?<![\w*])\*(?=\w)([^*]+)(?<=\S)\*(?![\w*])")
# Each key is an example. A sheet is searched for the key's first word, up to an equals sign.
DIRECTIVES = {
    "add-nodes N": "creates N nodes, numbered from 1, which all start as followers",
    "voters=(A,B)": "lists the members that vote and count towards a majority",
    "learners=(A)": "lists the members that receive the log but do not vote",
    "index=I": "starts every log with a snapshot at index I, so the first new entry is I + 1",
    "prevote=true": "enables pre-vote on the new nodes",
    "checkquorum=true": "enables checkQuorum on the new nodes",
    "campaign A": "makes node A start an election",
    "propose A red": "asks node A to append an entry with the data red",
    "propose-conf-change A": "asks node A to change the members: vB makes node B a voter, lB makes "
    "it a learner, rB removes it, and uB updates its address",
    "v1=true": "selects the simple membership change, of one member; it does not refer to a node",
    "transition=explicit": "keeps the joint configuration until the application proposes to leave "
    "it",
    "transfer-leadership": "asks the leader to transfer its leadership",
    "from=A": "names the node that receives the request to transfer leadership",
    "to=B": "names the node that is to become the leader",
    "read-index A x": "asks node A for a read index on behalf of the read named x",
    "process-ready A": "makes node A process its Ready, the batch of pending work: the node writes "
    "to its disk, sends its messages and applies committed entries. Sent messages stay in flight "
    "until they are delivered",
    "deliver-msgs A": "delivers the messages in flight to node A, which updates its memory but "
    "writes and sends nothing until it processes its Ready",
    "drop=(A,B)": "discards the messages in flight to nodes A and B",
    "duplicate-msgs A": "makes a second copy of the messages in flight to node A",
    "type=MsgApp": "restricts the directive to messages of that type",
    "nth=N": "restricts the directive to the Nth of the matching messages",
    "stabilize": "repeats process-ready and deliver-msgs until no work is left, for the listed "
    "nodes or else for all nodes. No time passes",
    "tick-heartbeat A": "advances only the clock of node A, by one heartbeat interval",
    "tick-election A": "advances only the clock of node A, by one election timeout",
    "partition A B": "separates the listed nodes from the other nodes; messages between the two "
    "groups are lost",
    "heal": "ends the partition",
    "crash A": "stops node A, which loses everything that is not on its disk",
    "restart A": "starts node A again from its disk",
    "compact A I": "makes node A discard its log entries up to index I",
    "raft-state": "prints each node's role, its term, and the leader that it knows (0 for none)",
    "raft-log A": "prints the entries on the disk of node A",
    "status A": "prints what the leader, node A, has recorded for each member: match is the last "
    "index that the member has acknowledged, and next is the next index to send",
}
# A regular expression for an output line, with an example and its meaning.
OUTPUT = {
    r"\d/\d+ Entry": ("1/12", "is the entry of term 1 at index 12"),
    r"\d->\d": ("1->3", "is a message from node 1 to node 3"),
    r"MsgApp .*Log:": ("MsgApp Log:1/12", "carries the entries that follow entry 1/12"),
    r"MsgAppResp .*Log:0/": ("MsgAppResp Log:0/13", "acknowledges the entries up to index 13"),
    r"\(Hint: ": ("Rejected (Hint: 11)", "means that the logs can match up to index 11 at most"),
    r"(INFO|WARN|DEBUG) \d": ("INFO 2", "starts a log line of node 2, as do WARN and DEBUG"),
    r"\[logterm: ": (
        "[logterm: 1, index: 12, vote: 3]",
        "describes the node named before it: its last entry is 1/12, and it has voted for node 3 "
        "in its current term (0 for no vote)",
    ),
    r"inflight=": ("inflight=2", "counts the unacknowledged messages with entries"),
    r"newRaft": ("newRaft 2", "is logged when node 2 starts, with the state that it has loaded"),
    r"AppendThread->": ("AppendThread->1", "reports a completed disk write to node 1"),
    r"ApplyThread->": ("ApplyThread->1", "reports to node 1 that entries have been applied"),
}


def key(text: str) -> str:
    """Explains the notation that occurs in `text`. Empty if there is none."""
    words = used(text)
    found = [pair for pair in DIRECTIVES.items() if word_of(pair[0]) in words]
    found += [pair for pattern, pair in OUTPUT.items() if re.search(pattern, text)]
    lines = (
        textwrap.fill(
            f"{example}  {meaning}.", WIDTH, initial_indent="  ", subsequent_indent=" " * 6
        )
        for example, meaning in found
    )
    return "\n".join(["Notation:", *lines]) if found else ""


def used(text: str) -> set[str]:
    """The directives in a run or a log, and the names of their options."""
    lines = re.findall(r"^(?:\$ )?([a-z][a-z-]*)\b(.*)", text, re.MULTILINE)
    return {word for name, rest in lines for word in (name, *re.findall(r"[\w-]+=", rest))}


def plain(markup: str) -> str:
    """Markup as text for a printed sheet, without the asterisks of emphasis."""
    return EMPHASIS.sub(r"\1", rst.plain(markup))


def word_of(example: str) -> str:
    """The name of a directive, or the name of an option with its equals sign."""
    name, equals, _ = example.split()[0].partition("=")
    return name + equals
