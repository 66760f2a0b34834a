"""Builds the tables that describe what a node does with each message.

The cases come from the `switch` statements in the code, and their descriptions from
docs/reference/rules.toml. A case without a description is an error, and so is the reverse.
"""

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass

from weave.errors import WeaveError, did_you_mean
from weave.story import Stage
from weave.trees.history import History

DESCRIPTIONS = "docs/reference/rules.toml"
OTHERS = "others"  # the key for a switch's `default` case
# Each section of the rules, and the functions that contain its `switch` statements.
# "later" and "over" are for messages from a higher and a lower term. `stepMessage` serves any role.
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
    handler: str  # the function that the case calls; empty if the case does nothing
    sentences: tuple[tuple[Stage, str], ...]  # the sentence that each stage adds


def dispatch(history: History, stage: Stage, part: str) -> dict[str, str]:
    """Maps each message type to the function that handles it at this stage.

    A `default` case is omitted if it drops the message or forwards it to another `step` function.
    """
    found: dict[str, str] = {}
    for name in PARTS[part]:
        for case in CASE.finditer(_body(history, stage, name)):
            call = CALL.match(case["does"])
            handler = call[1] if call else ""
            for label in LABEL.finditer(case["labels"]):
                if label[1] or (handler and not handler.startswith("step")):
                    found[label[1] or OTHERS] = handler
    return found


def _body(history: History, stage: Stage, name: str) -> str:
    pattern = re.compile(FUNCTION.format(name), re.S | re.M)
    for file, text in history.tree(stage).items():
        if file.startswith("code/raft/raft") and (body := pattern.search(text)):
            return re.sub(r"//[^\n]*", "", body[0])
    return ""


def rules(history: History, part: str) -> list[Rule]:
    """Returns the rules of one section at the last stage, in the order of rules.toml."""
    descriptions = _load_descriptions(history).get(part)
    if part not in PARTS or descriptions is None:
        raise WeaveError("", None, f"there are no rules for `{part}`", did_you_mean(part, PARTS))
    cases = dispatch(history, history.story.last, part)
    described = [message for key in descriptions for message in key.split()]
    for message in cases.keys() - set(described):
        table = f"[{part}.{message}]"
        raise WeaveError(
            DESCRIPTIONS,
            None,
            f"{message} has a case in the code, but no description",
            f"write {table}",
        )
    for message in described:
        if message not in cases:
            remedy = did_you_mean(message, cases, "remove its description")
            raise WeaveError(
                DESCRIPTIONS,
                None,
                f"{part}: {message} has a description, but no case in the code",
                remedy,
            )
    found = []
    for key, by_stage in descriptions.items():
        messages = tuple(key.split())
        ordered = tuple(_in_stage_order(history, part, key, by_stage))
        found.append(Rule(part, messages, cases[messages[0]], ordered))
    return found


def _load_descriptions(history: History) -> dict[str, dict[str, dict[str, str]]]:
    try:
        return tomllib.loads((history.root / DESCRIPTIONS).read_text(encoding="utf-8"))
    except tomllib.TOMLDecodeError as error:
        raise WeaveError(DESCRIPTIONS, None, f"not TOML: {error}", "fix the syntax") from None


def _in_stage_order(
    history: History, part: str, key: str, by_stage: dict[str, str]
) -> Iterator[tuple[Stage, str]]:
    """Yields the sentences in stage order. Raises WeaveError if a stage lacks the described
    case."""
    for stage in sorted((history.story.stage(name) for name in by_stage), key=lambda s: s.number):
        if not set(key.split()) & dispatch(history, stage, part).keys():
            raise WeaveError(
                DESCRIPTIONS,
                None,
                f"{part}: {key} has no case at {stage.name}",
                "name a later stage",
            )
        yield stage, by_stage[stage.name]


def new_rules(history: History, stages: list[Stage]) -> list[Rule]:
    """Returns the rules that these stages extend, with only the sentences that they add."""
    return [
        Rule(part, rule.messages, rule.handler, added)
        for part in PARTS
        for rule in rules(history, part)
        if (added := tuple((stage, text) for stage, text in rule.sentences if stage in stages))
    ]
