"""The content of the directive `etcd-walk`: a call path through etcd, goroutine by goroutine.

docs/contributing/directives.rst describes the syntax.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from weave.errors import WeaveError
from weave.etcd import links

MAX_GOROUTINES = 5  # more lanes leave no room for the text on a phone
KEYWORD = re.compile(r"(?P<keyword>goroutine|hand-off): *(?P<text>.*)")
STEP = re.compile(
    r"(?P<indent> *)(?P<function>\w+(?:\.\w+)?) (?P<target>\S+\.go\S*?)"
    r"(?: via (?P<via>\w+))?:(?: +(?P<text>.*))?"
)


@dataclass
class Step:
    """One function. `caller` is the step that calls it, directly or through the value `via`."""

    function: str
    link: links.Link
    text: str
    line: int
    caller: Step | None = None
    via: str = ""

    @property
    def depth(self) -> int:
        return self.caller.depth + 1 if self.caller else 0


@dataclass
class Leg:
    """The steps that one goroutine takes, and the hand-off through which it gets the request."""

    goroutine: str
    hand_off: str
    line: int
    steps: list[Step] = field(default_factory=list)


def goroutines(legs: Sequence[Leg]) -> list[str]:
    """The lanes of a walk, in the order of their first appearance."""
    return list(dict.fromkeys(leg.goroutine for leg in legs))


def parse(content: Sequence[str], file: str, first_line: int) -> list[Leg]:
    """Parses the lines of a directive. Raises WeaveError with the line of the first mistake."""
    legs: list[Leg] = []
    hand_off = ""
    for number, line in _joined(content, first_line):
        try:
            hand_off = _add(legs, hand_off, line, number)
        except WeaveError as error:
            raise error.at(file, number) from None
    empty = next((leg.line for leg in legs if not leg.steps), 0)
    if not legs or empty or hand_off:
        problem = "every `goroutine:` needs a step, and every `hand-off:` a goroutine after it"
        raise WeaveError(file, empty or first_line, "the walk is incomplete", problem)
    if len(goroutines(legs)) > MAX_GOROUTINES:
        problem = f"the walk has more than {MAX_GOROUTINES} goroutines"
        raise WeaveError(file, first_line, problem, "split it into two walks")
    return legs


def _joined(content: Sequence[str], first_line: int) -> list[tuple[int, str]]:
    """Each line with its number, after appending continuation lines to the line above."""
    lines: list[tuple[int, str]] = []
    for number, line in enumerate(content, first_line):
        if not line.strip():
            continue
        if not lines or KEYWORD.fullmatch(line.strip()) or STEP.fullmatch(line) or ".go#L" in line:
            lines.append((number, line))
        else:
            lines[-1] = (lines[-1][0], f"{lines[-1][1]} {line.strip()}")
    return lines


def _add(legs: list[Leg], hand_off: str, line: str, number: int) -> str:
    """Adds one line to the walk. Returns the hand-off that still awaits its goroutine."""
    keyword = KEYWORD.fullmatch(line.strip())
    if not keyword:
        if not legs or hand_off:
            raise WeaveError("", None, "this step has no goroutine", "add `goroutine: NAME` above")
        legs[-1].steps.append(_step(line, number, legs[-1].steps))
        return ""
    if keyword["keyword"] == "hand-off":
        if not legs or hand_off:
            raise WeaveError("", None, "a hand-off must follow a step", "move or remove it")
        return keyword["text"]
    if legs and not hand_off:
        remedy = "add `hand-off: the channel or queue` above"
        raise WeaveError("", None, "the walk changes goroutines without a hand-off", remedy)
    legs.append(Leg(keyword["text"], hand_off, number))
    return ""


def _step(line: str, number: int, earlier: list[Step]) -> Step:
    match = STEP.fullmatch(line)
    link = links.parse(match["target"]) if match else None
    if not match or not link or not link.first or not match["text"]:
        remedy = "write `Receiver.function file.go#L10: What it does.`"
        raise WeaveError("", None, "this is not a step of a walk", remedy)
    depth, odd = divmod(len(match["indent"]), 2)
    caller = earlier[-1] if earlier else None
    while caller and caller.depth >= depth:
        caller = caller.caller
    step = Step(match["function"], link, match["text"], number, caller, match["via"] or "")
    if odd or step.depth != depth:
        remedy = "indent it two spaces more than its caller"
        raise WeaveError("", None, f"{step.function} has no caller at its indentation", remedy)
    return step
