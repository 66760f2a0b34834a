"""What an operator sees of a scenario: the nodes' words, and none of the faults behind them.

Comments of the file give the orders. Each holds from the directive below it on:

    # log: lines MsgApp lost    what the student is shown; with nothing behind it, nothing
    # cure: lines applied       the same, for what is shown with the answer
    # without: became | sent    lines with one of these words are left out
    # note: A minute later.     stands in the log, behind a #

Apart from notes, nothing gets into a log that the run has not printed or been asked.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from book.common.refusal import Refusal
from book.teaching.exam import SAID, SILENT
from weave.errors import did_you_mean

KINDS = {
    "lines": "the nodes' log lines, from INFO up",
    "debug": "their DEBUG lines",
    "applied": "the entries that a Ready hands out to be applied",
    "reads": "the indexes that a Ready hands out for reads",
    "lost": "whether a message that is shown has arrived",
    "asked": "what clients and operators ask for",
}
LOOKS = ("raft-state", "raft-log", "status")
REQUESTS = ("propose", "propose-conf-change", "read-index", "transfer-leadership")
ORDER = re.compile(r"^# (log|cure|without|note):[ ]*(.*)$", re.M)
LEVEL = re.compile(r"(DEBUG|INFO|WARN|ERROR) ")
MESSAGE = re.compile(r"(?P<loss>dropped: |lost, [^:]+: )?(?P<said>\w+->\w+ (?P<type>Msg\w+) .*)")
HEADER = re.compile(r"^> (\d+) (.+)\n", re.M)
COMMITTED = re.compile(r"^ *CommittedEntries:\n((?: *\d+/\d+ .*\n)+)", re.M)
# How a scenario's output goes on in further lines: a message's entries, and its snapshot.
CONTINUED = re.compile(r"Entries:\[\n(?:.*\n)*? *\]|\n +Snapshot: Index:\d+ Term:\d+")


@dataclass
class Logs:
    """The two excerpts of a run."""

    log: list[str] = field(default_factory=list)
    cure: list[str] = field(default_factory=list)


def of(text: str, place: str) -> Logs:
    """What the orders in a scenario's text pick from its answers."""
    logs = Logs()
    into = logs.log
    kinds: set[str] = set()
    without: list[str] = []
    for block in re.split(r"\n{2,}", text.strip()):
        for order, words in ORDER.findall(block):
            if order == "note":
                into.append(f"# {words}")
            elif order == "without":
                without = [word.strip() for word in words.split("|") if word.strip()]
            else:
                into, kinds = getattr(logs, order), _kinds(words, place)
        found = SAID.search(block + "\n")
        if found and kinds:
            seen = _seen(" ".join(found["asked"].split()), found["answer"], kinds)
            into += [line for line in seen if not any(word in line for word in without)]
    if all(line.startswith("#") for line in logs.log):
        raise Refusal(f"{place} selects no log output", "write above a directive: # log: lines")
    return logs


def numbered(lines: list[str]) -> str:
    """With numbers, by which a diagnosis can cite them."""
    return "\n".join(f"{number:2}  {line}" for number, line in enumerate(lines, 1))


def _kinds(words: str, place: str) -> set[str]:
    for word in words.split():
        if word not in KINDS and not word.startswith("Msg"):
            raise Refusal(f"{place}: {word} is not a kind of log line", did_you_mean(word, KINDS))
    return set(words.split())


def _seen(asked: str, answer: str, kinds: set[str]) -> Iterator[str]:
    command, _, arguments = asked.partition(" ")
    said = [] if answer.strip() == SILENT else answer.splitlines()
    if command in LOOKS:
        yield f"$ {asked}"
        yield from (f"  {line}" for line in said)
    elif command in REQUESTS:
        if "asked" in kinds:
            yield f"$ {asked}"
            yield from (f"  {line}" for line in said)
    else:
        first, *rest = HEADER.split(answer)
        yield from _of_part(arguments, command == "deliver-msgs", first, kinds)
        for node, what, part in zip(rest[::3], rest[1::3], rest[2::3]):
            yield from _of_part(node, what == "receiving messages", part, kinds)


def _of_part(node: str, receives: bool, part: str, kinds: set[str]) -> Iterator[str]:
    """Of one thing that one node does. A message is shown once: when it arrives, or would."""
    for entries in COMMITTED.findall(part) if "applied" in kinds else []:
        yield from (f"{node} applies {entry.strip()}" for entry in entries.splitlines())
    for line in CONTINUED.sub(lambda found: " " + found[0].replace("\n", " "), part).splitlines():
        line = " ".join(line.partition(" ConfState:")[0].split())
        if level := LEVEL.match(line):
            if ("debug" if level[1] == "DEBUG" else "lines") in kinds:
                yield line
        elif line.startswith("ReadStates") and "reads" in kinds:
            yield f"{node} hands out {line}"
        elif receives and (message := MESSAGE.match(line)) and message["type"] in kinds:
            lost = message["loss"] and "lost" in kinds
            yield message["said"] + (" (never arrives)" if lost else "")
