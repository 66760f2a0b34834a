"""What a node does with each message: the cases come from the code's dispatch, the words from
docs/reference/rules.toml. A case without words is refused, and so are words without a case.
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass

from weave.errors import WeaveError, did_you_mean
from weave.story import Stage
from weave.trees.history import History

WORDS = "docs/reference/rules.toml"
OTHERS = "others"  # the key of a dispatch's default
# Each part of the rules, and the functions whose switches are its dispatch.
PARTS = {
    "later": ("stepHigherTerm",),
    "over": ("stepLowerTerm",),
    "everybody": ("stepMessage",),
    "follower": ("stepFollower",),
    "precandidate": ("stepPreCandidate",),
    "candidate": ("stepCandidate",),
    "leader": ("stepLeader", "stepProgress"),
}
FUNCTION = r"^\w+ Raft::{}\(.*?^}}$"
CASE = re.compile(r"(?P<labels>(?:\s*(?:case MessageType::\w+|default):)+)\s*(?P<does>[^;]*);")
LABEL = re.compile(r"MessageType::(\w+)|default")
CALL = re.compile(r"(?:return )?(\w+)\(")


@dataclass(frozen=True)
class Rule:
    part: str
    messages: tuple[str, ...]
    does: str  # the function that is called; empty if the case does nothing
    said: tuple[tuple[Stage, str], ...]  # what each stage adds


def dispatch(history: History, stage: Stage, part: str) -> dict[str, str]:
    """Which function a message is given to, at that stage. What a default passes on to another
    dispatch, or drops, is left out."""
    found: dict[str, str] = {}
    for name in PARTS[part]:
        for case in CASE.finditer(_body(history, stage, name)):
            call = CALL.match(case["does"])
            does = call[1] if call else ""
            for label in LABEL.finditer(case["labels"]):
                if label[1] or (does and not does.startswith("step")):
                    found[label[1] or OTHERS] = does
    return found


def _body(history: History, stage: Stage, name: str) -> str:
    pattern = re.compile(FUNCTION.format(name), re.S | re.M)
    for file, text in history.tree(stage).items():
        if file.startswith("code/raft/raft") and (body := pattern.search(text)):
            return re.sub(r"//[^\n]*", "", body[0])
    return ""


def rules(history: History, part: str) -> list[Rule]:
    """The rules of one part as the last stage has them, in the order of their words."""
    words = _words(history).get(part)
    if part not in PARTS or words is None:
        raise WeaveError("", None, f"there are no rules for `{part}`", did_you_mean(part, PARTS))
    cases = dispatch(history, history.story.last, part)
    told = [message for key in words for message in key.split()]
    for message in cases.keys() - set(told):
        table = f"[{part}.{message}]"
        raise WeaveError(
            WORDS, None, f"{message} has a case in the code, but no description", f"write {table}"
        )
    for message in told:
        if message not in cases:
            mend = did_you_mean(message, cases, "remove its description")
            raise WeaveError(
                WORDS, None, f"{part}: {message} has a description, but no case in the code", mend
            )
    found = []
    for key, said in words.items():
        messages = tuple(key.split())
        grown = tuple(_said(history, part, key, said))
        found.append(Rule(part, messages, cases[messages[0]], grown))
    return found


def _words(history: History) -> dict[str, dict[str, dict[str, str]]]:
    try:
        return tomllib.loads((history.root / WORDS).read_text(encoding="utf-8"))
    except tomllib.TOMLDecodeError as error:
        raise WeaveError(WORDS, None, f"not TOML: {error}", "fix the syntax") from None


def _said(
    history: History, part: str, key: str, said: dict[str, str]
) -> Iterator[tuple[Stage, str]]:
    """The sentences in the story's order. None may speak of a case that is still to come."""
    for stage in sorted((history.story.stage(name) for name in said), key=lambda s: s.number):
        if not set(key.split()) & dispatch(history, stage, part).keys():
            raise WeaveError(
                WORDS, None, f"{part}: {key} has no case at {stage.name}", "name a later stage"
            )
        yield stage, said[stage.name]


def new_rules(history: History, stages: list[Stage]) -> list[Rule]:
    """What these stages add to the rules."""
    return [
        Rule(part, rule.messages, rule.does, added)
        for part in PARTS
        for rule in rules(history, part)
        if (added := tuple((stage, text) for stage, text in rule.said if stage in stages))
    ]
