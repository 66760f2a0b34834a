"""Runs the tutorial's probes, and reports a failed run in the terminal. The probes and the words
are those of the page; tools/site/play/evening/terminal.mjs runs its scripts."""

import json
import re
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import ROOT, in_repository
from book.common.refusal import Refusal
from book.exercises.checker import Message, require_node
from book.raftcheck import program

SCRIPT = ROOT / "tools" / "site" / "play" / "evening" / "terminal.mjs"
PAGE = "failure.html"
INPUTS = "inputs.jsonl"
COLUMNS = 100
MAX_PRINTED_LINES = 10  # of one event
CONTROL_CHARACTERS = re.compile(r"[\x00-\x08\x0a-\x1f\x7f-\x9f]")


@dataclass(frozen=True)
class Failure:
    """A failed run, in the tutorial's words."""

    trace: dict[str, Any]
    events: list[dict[str, str]]
    inputs: list[str]  # the lines that the failing node has read since its last start

    @property
    def rule(self) -> str:
        return str(self.trace["failure"]["rule"])

    def report(self, file: str = "", text: str = "") -> list[str]:
        """The lines for the terminal. `file` and `text` are the reader's raft.cpp."""
        failure = self.trace["failure"]
        lines = [f"✗ {self.trace['title']}"]
        if number := failure.get("accident", {}).get("line"):
            lines[0] += f" at {file}:{number}"
            lines += [f"    {code.strip()}" for code in text.split("\n")[number - 1 : number]]
        lines += ["", *self._story()]
        for part in ("detail", "statement", "advice"):
            if failure[part]:
                lines += ["", *textwrap.wrap(failure[part], COLUMNS)]
        return [CONTROL_CHARACTERS.sub("?", line) for line in lines]

    def _story(self) -> Iterator[str]:
        indent = " " * 5
        for number, event in enumerate(self.events):
            yield from textwrap.wrap(
                f"{number:3}. {event['text']}", COLUMNS, subsequent_indent=indent
            )
            if event["received"]:
                yield f"{indent}  {event['received']}"
            printed = event["printed"].splitlines()
            yield from (f"{indent}| {line}" for line in printed[:MAX_PRINTED_LINES])
            if omitted := printed[MAX_PRINTED_LINES:]:
                yield f"{indent}| … and {len(omitted)} more"
        if any(event["received"] for event in self.events):
            yield "Messages whose arrival is not listed were lost or are still on their way."
        if re.search("[₀-₉]", str([self.events, self.trace["failure"]])):
            yield "A name such as B₂ stands for an entry of term 2 that holds request B."
        if "□" in str([self.events, self.trace["failure"]]):
            yield "□ is an entry without a client's request. Logs are shown from index 1 on."

    def save(self, folder: Path) -> None:
        """Writes the page that plays the run, and the inputs for a debugger."""
        page = (program.SOURCE / "page" / PAGE).read_text(encoding="utf-8")
        trace = json.dumps(self.trace).replace("<", "\\u003c")
        (folder / PAGE).write_text(page.replace("@TRACE@", trace), encoding="utf-8")
        (folder / INPUTS).write_text("".join(f"{line}\n" for line in self.inputs), encoding="utf-8")


def probe(step: int, commands: Sequence[Sequence[str]], preload: str = "") -> list[Failure | None]:
    """Probes each node for the rules up to this step. `preload` is the library for backtraces."""
    request = {"way": "probe", "step": step, "preload": preload}
    answers = _ask(*(request | {"command": command} for command in commands))
    return [Failure(**answer) if answer else None for answer in answers]


def retell(out: Path, command: Sequence[str], preload: str = "") -> Failure:
    """Returns the failure whose files raftcheck has written to `out`."""
    trace = json.loads((out / "trace.json").read_text(encoding="utf-8"))
    blamed = trace["failure"]["nodes"] or ["n0"]
    lanes = (event.get("lane") for event in reversed(trace["events"]))
    node = next((lane for lane in lanes if lane in blamed), blamed[0])
    starts = len(list(out.glob(f"{node}-*.jsonl")))
    inputs = (out / f"{node}-{starts}.jsonl").read_text("utf-8").splitlines() if starts else []
    request = {"way": "retell", "trace": trace, "inputs": inputs}
    return Failure(**_ask(request | {"command": command, "preload": preload})[0])


def compile_errors(output: str) -> list[str]:
    return list(_ask({"way": "errors", "said": output})[0]["lines"])


def _ask(*requests: Message) -> list[Message]:
    require_node()
    answers = []
    with process.talk(["node", SCRIPT]) as child:
        for request in requests:
            if (answer := child.ask(request)) is None:
                raise Refusal(
                    f"{in_repository(SCRIPT)} returned no result: {child.complaint()}",
                    "check with node --version that Node.js works",
                )
            answers.append(answer)
    return answers
