"""Extracts an incident's log from a scenario: the nodes' output, without the injected faults.

Comments in the scenario file select the lines. Each selector applies from the next directive on:

    # log: lines MsgApp lost    the kinds of line that the student sees; an empty list hides all
    # cure: lines applied       the kinds of line that are shown with the answer
    # without: became | sent    omits the lines that contain one of these words
    # note: A minute later.     adds a comment to the log

Apart from notes, a log contains only the run's own requests and output.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from book.common.refusal import Refusal
from book.teaching.exam import SILENT, STEP
from weave.errors import did_you_mean

KINDS = {
    "lines": "the nodes' log lines, from INFO up",
    "debug": "their DEBUG lines",
    "applied": "the entries that a Ready hands out to be applied",
    "reads": "the indexes that a Ready hands out for reads",
    "lost": "whether a message that is shown has arrived",
    "asked": "what clients and operators ask for",
}
INSPECTIONS = ("raft-state", "raft-log", "status")
REQUESTS = ("propose", "propose-conf-change", "read-index", "transfer-leadership")
SELECTOR = re.compile(r"^# (log|cure|without|note):[ ]*(.*)$", re.M)
LEVEL = re.compile(r"(DEBUG|INFO|WARN|ERROR) ")
MESSAGE = re.compile(r"(?P<loss>dropped: |lost, [^:]+: )?(?P<text>\w+->\w+ (?P<type>Msg\w+) .*)")
HEADER = re.compile(r"^> (\d+) (.+)\n", re.M)
COMMITTED = re.compile(r"^ *CommittedEntries:\n((?: *\d+/\d+ .*\n)+)", re.M)
# Output that continues on further lines: a message's entries or its snapshot.
CONTINUED = re.compile(r"Entries:\[\n(?:.*\n)*? *\]|\n +Snapshot: Index:\d+ Term:\d+")


@dataclass
class Logs:
    """The excerpt that the student sees, and the excerpt that is shown with the answer."""

    log: list[str] = field(default_factory=list)
    cure: list[str] = field(default_factory=list)


def extract(text: str, location: str) -> Logs:
    """Returns the lines of a scenario's output that its selectors choose."""
    logs = Logs()
    target = logs.log
    kinds: set[str] = set()
    without: list[str] = []
    for block in re.split(r"\n{2,}", text.strip()):
        for selector, value in SELECTOR.findall(block):
            if selector == "note":
                target.append(f"# {value}")
            elif selector == "without":
                without = [word.strip() for word in value.split("|") if word.strip()]
            else:
                target, kinds = getattr(logs, selector), _kinds(value, location)
        found = STEP.search(block + "\n")
        if found and kinds:
            seen = _selected(" ".join(found["asked"].split()), found["answer"], kinds)
            target += [line for line in seen if not any(word in line for word in without)]
    if all(line.startswith("#") for line in logs.log):
        raise Refusal(f"{location} selects no log output", "write above a directive: # log: lines")
    return logs


def numbered(lines: list[str]) -> str:
    """Numbers the lines, so that a diagnosis can cite them."""
    return "\n".join(f"{number:2}  {line}" for number, line in enumerate(lines, 1))


def _kinds(words: str, location: str) -> set[str]:
    for word in words.split():
        if word not in KINDS and not word.startswith("Msg"):
            raise Refusal(
                f"{location}: {word} is not a kind of log line", did_you_mean(word, KINDS)
            )
    return set(words.split())


def _selected(directive: str, response: str, kinds: set[str]) -> Iterator[str]:
    command, _, arguments = directive.partition(" ")
    output = [] if response.strip() == SILENT else response.splitlines()
    if command in INSPECTIONS:
        yield f"$ {directive}"
        yield from (f"  {line}" for line in output)
    elif command in REQUESTS:
        if "asked" in kinds:
            yield f"$ {directive}"
            yield from (f"  {line}" for line in output)
    else:
        first, *rest = HEADER.split(response)
        yield from _action_lines(arguments, command == "deliver-msgs", first, kinds)
        for node, action, part in zip(rest[::3], rest[1::3], rest[2::3]):
            yield from _action_lines(node, action == "receiving messages", part, kinds)


def _action_lines(node: str, receives: bool, part: str, kinds: set[str]) -> Iterator[str]:
    """Yields the selected lines of one action of one node. A message is shown only once, where it
    is delivered or dropped."""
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
            yield message["text"] + (" (never arrives)" if lost else "")
