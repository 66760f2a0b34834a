"""The milestones of the project "Design your own Raft": their tasks, hours and rubrics.

milestones.toml is the one source for the page, the handouts, the syllabi and the grader.
"""

import re
import textwrap
import tomllib
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from book.common.refusal import Refusal
from book.exercises.model import Exercise
from weave import story
from weave.errors import did_you_mean

FILE = Path(__file__).with_name("milestones.toml")
KIND = "project"  # the kind of a milestone's exercise, and the prefix of its ID
POINTS = 100  # the total of every rubric
SEEDS = range(1, 101)
MAX_SEED = 10**14  # raftcheck accepts 10**15
PAGES = (
    "docs/design-your-own-raft",
    "docs/reference/raftcheck",
    "docs/reference/raftcheck-protocol",
)
# raftcheck writes a long log if the seed leaves this remainder.
LONG_LOG_PERIOD, LONG_LOG_REMAINDER = 100, 10
# A run of the store is cheap, but so short that most runs miss a cas that changes nothing.
MIN_STORE_SEEDS = 30
ESTIMATE = "About {hours} hours. This is an estimate, and was not measured in a class."
IN_ORDER = "A row earns its points only if it and all rows above it are met."


@dataclass(frozen=True)
class Row:
    """A row of a rubric. raftcheck tests it if it has `until`; otherwise the teacher marks it."""

    points: int
    shows: str
    until: str = ""
    nodes: int = 0  # 0 lets each seed choose
    is_long_log: bool = False

    def options(self) -> list[str]:
        return ["--until", self.until, *(["--nodes", str(self.nodes)] if self.nodes else [])]

    def seeds(self, chosen: range) -> range:
        """Returns the seeds to run. A long log needs only one run, with the first suitable seed at
        or after the start of `chosen`."""
        if self.until == "store":
            return range(chosen.start, max(chosen.stop, chosen.start + MIN_STORE_SEEDS))
        if not self.is_long_log:
            return chosen
        seed = chosen.start + (LONG_LOG_REMAINDER - chosen.start) % LONG_LOG_PERIOD
        return range(seed, seed + 1)

    @property
    def checked_by(self) -> str:
        if not self.until:
            return "your teacher"
        return f"``raftcheck {' '.join(self.options())}``" + ", one long run" * self.is_long_log


@dataclass(frozen=True)
class Milestone:
    name: str
    title: str
    hours: int
    read: tuple[str, ...]  # the chapters that explain the task
    task: str
    tests: tuple[Row, ...]
    criteria: tuple[Row, ...]

    @property
    def id(self) -> str:
        return f"{KIND}/{self.name}"

    @property
    def command(self) -> str:
        return f"./book project mark {self.name} my-raft"

    @property
    def exercise(self) -> Exercise:
        """The entry that represents the milestone in a course's list of exercises."""
        return Exercise(
            path=FILE.parent / self.name,
            id=self.id,
            chapter=KIND,
            title=self.title,
            kind=KIND,
            stage="",
            stars=POINTS // 10,
            minutes=60 * self.hours,
            invariant="",
            hints=(),
            fails_with="",
            why_it_fails="",
            holes=(),
            bugs=(),
            mutants=(),
        )

    def handout(self) -> str:
        """The task and the rubric as plain text."""
        titles = "; ".join(f'"{story.load().chapter(slug).title}"' for slug in self.read)
        paragraphs = [
            f"Milestone {self.name}: {self.title}",
            self.task,
            ESTIMATE.format(hours=self.hours),
            f"Read: {titles}.",
            f"Rubric. {IN_ORDER} Your course may scale the total of {POINTS}.",
        ]
        lines = [textwrap.fill(text, 80, break_on_hyphens=False) + "\n" for text in paragraphs]
        for row in (*self.tests, *self.criteria):
            first = f"{row.points:5}  "
            lines.append(
                textwrap.fill(row.shows, 80, initial_indent=first, subsequent_indent=" " * 7)
            )
            lines.append(f"       Checked by {row.checked_by}.")
        lines += ["", "To see your mark, run this command in a clone of the book:", ""]
        lines += [f"    {self.command}", ""]
        lines.append('The page "Design your own Raft" says how to create and submit my-raft.')
        return "\n".join(lines).replace("``", "`") + "\n"


@cache
def load_all() -> dict[str, Milestone]:
    tables = tomllib.loads(FILE.read_text(encoding="utf-8"))
    return {
        name: Milestone(
            name,
            table["title"],
            table["hours"],
            tuple(table["read"]),
            table["task"],
            tuple(Row(**row) for row in table["test"]),
            tuple(Row(**row) for row in table.get("criterion", ())),
        )
        for name, table in tables.items()
    }


def is_milestone_id(name: str) -> bool:
    """Whether an exercise's ID names a milestone, possibly a misspelt one."""
    return name.strip().lower().startswith(f"{KIND}/")


def find(name: str) -> Milestone:
    """Returns the milestone with this name, such as `commit` or `project/commit`."""
    wanted, known = name.strip().lower().removeprefix(f"{KIND}/").strip("/"), load_all()
    if wanted not in known:
        remedy = did_you_mean(wanted, list(known), f"the milestones are {', '.join(known)}")
        raise Refusal(f"the project has no milestone {name}", remedy)
    return known[wanted]


def seeds(text: str) -> range:
    """Parses a count or a range: `200` means the seeds 1 to 200, and `501..600` is inclusive."""
    if found := re.fullmatch(r"\s*(?:([0-9]{1,15})\s*\.\.\s*)?([0-9]{1,15})\s*", text):
        first, last = int(found[1] or 1), int(found[2])
        if 1 <= first <= last <= MAX_SEED and last - first < 100_000:
            return range(first, last + 1)
    raise Refusal(
        f"{text!r} is not a number of seeds or a range of at most 100,000 seeds",
        "give a count, such as 200, or a range, such as 5001..5100",
    )
