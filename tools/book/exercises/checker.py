"""Runs the pages' JavaScript checker under Node.js. tools/judge/terminal/judge.mjs documents the
protocol. Handouts include this file, so it must not depend on the book's sources."""

import shutil
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from book.common import process
from book.common.paths import ROOT, in_repository
from book.common.refusal import Refusal

SCRIPT = ROOT / "tools" / "judge" / "terminal" / "judge.mjs"
KILLS = "kills: "  # the prefix of the keys in `Verdict.parts` that stand for mutants
# Texts that indicate a crash in a report. The last one comes from the thread explorer.
CRASHES = (
    "   crashed: ",
    ": broken invariant: ",
    "the program crashes",
)
Message = dict[str, Any]
Builder = Callable[[str], Message]


class CheckerFailed(Refusal):
    """The checker has given no result, which says nothing about the answer."""


@dataclass(frozen=True)
class Verdict:
    """The result of checking an answer."""

    passed: bool
    lines: list[str]  # the lines of the report, failures first
    broken: bool = False  # the answer did not compile
    printed: list[str] = field(default_factory=list)  # the output of the reader's program
    failed: list[str] = field(default_factory=list)  # the tests that fail on the correct node
    ran: int = 0  # the number of tests that ran
    parts: dict[str, bool] = field(default_factory=dict)  # the result of each test or mutant
    # The part of a long report that can be collapsed: the range of lines after the first failure,
    # and the number of failures in that range.
    fold: tuple[int, int, int] | None = None
    not_run: int = 0  # the number of tests that were omitted because too many others hung

    @property
    def crashed(self) -> bool:
        return any(marker in line for line in self.lines for marker in CRASHES)

    def text(self) -> str:
        return "\n".join(self.lines)

    def for_author(self) -> list[str]:
        """Returns the report, and the names of surviving mutants, which the reader's report
        omits."""
        hidden = [n for n, passed in self.parts.items() if not passed and n not in self.text()]
        return [*self.lines, *(f"failed: {name}" for name in hidden if name.startswith(KILLS))]


def _reject_build(name: str) -> Message:
    raise Refusal(
        f"the checker requested the program {name!r}, but this exercise builds no program"
    )


def require_node() -> None:
    if not shutil.which("node"):
        raise CheckerFailed(
            "the exercise checker needs Node.js, which is not installed",
            "sudo sh tools/toolchain.sh node",
        )


def send_request(request: Message, build: Builder = _reject_build) -> Verdict:
    """Sends a request to the checker, and calls `build` for each program that the checker needs."""
    require_node()
    with process.talk(["node", SCRIPT]) as child:
        response = child.ask(request)
        while response and "build" in response:
            response = child.ask(build(response["build"]))
        if not response:
            raise CheckerFailed(
                f"{in_repository(SCRIPT)} returned no result: {child.complaint()}",
                "check with node --version that Node.js works",
            )
    result = response["verdict"]
    fold = result.get("fold")
    return Verdict(
        result["passed"],
        result["lines"],
        result.get("broken", False),
        result.get("printed", []),
        result.get("failed", []),
        result.get("ran", 0),
        result.get("parts", {}),
        (fold["from"], fold["to"], fold["count"]) if fold else None,
        result.get("notRun", 0),
    )
