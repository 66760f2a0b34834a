"""Chooses the checks of a run. The result depends only on the arguments: the registered checks with
their committed costs, the story, and the commit. The clock, the machine and caches play no part."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from book.checks import budget
from book.checks.commit import Commit
from book.checks.outcome import Check, Depth
from book.checks.partition import Pool, turn_of
from book.common.refusal import Refusal
from weave.errors import did_you_mean
from weave.pages import exercise_files
from weave.story import Story

# Names for `--only` that stand for several checks, with the prefixes of those checks' names.
GROUPS = {
    "exercises": ("exercises-",),
    "outputs": ("outputs-", "breaks-"),
    "breaks": ("breaks-",),
    "tutorial": ("tutorial-",),
}
# A stage's recorded cost assumes that its neighbour was just built. Built alone, it also compiles
# the code that it inherits, which is estimated as this share of the earlier stages' costs.
INHERITED = 0.25


@dataclass
class Selection:
    reasons: dict[str, str]  # why each selected check runs, by name
    left_out: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    def add(self, names: Collection[str], reason: str) -> None:
        for name in names:
            self.reasons.setdefault(name, reason)


def for_test(checks: Sequence[Check], story: Story, commit: Commit) -> Selection:
    """`./book test`: the fixed checks, and one more chapter that fits into the budget."""
    chosen = Selection({c.name: "always" for c in checks if c.depth is Depth.TEST})
    spare = budget.of_test(story) - sum(c.cost for c in checks if c.name in chosen.reasons)
    extra: dict[str, float] = {}
    inherited = 0.0
    for chapter in story.chapters:
        own = [c for c in _end_to_end(checks, chapter.slug) if c.name not in chosen.reasons]
        stages = sum(c.cost for c in own if c.name.startswith("stage-"))
        if any(c.name.startswith("exercises-") for c in own):
            extra[chapter.slug] = sum(c.cost for c in own) + (inherited if stages else 0)
        inherited += 0 if chapter.shares else INHERITED * stages
    if extra:
        fitting = [slug for slug, cost in extra.items() if cost <= max(spare, min(extra.values()))]
        slug = fitting[turn_of(commit.number, len(fitting))]
        chosen.add([c.name for c in _end_to_end(checks, slug)], "chosen by the commit")
    chosen.left_out = [c.name for c in checks if c.name not in chosen.reasons]
    return chosen


def for_deep(checks: Sequence[Check], story: Story, commit: Commit) -> Selection:
    """`./book test --deep`: what CI runs in addition to `for_test` of the same commit."""
    done = for_test(checks, story, commit).reasons
    chosen = Selection({c.name: "always" for c in checks if c.depth is Depth.DEEP})
    recent = [
        names
        for slug in changed_chapters(story, commit.changed)
        if (names := [c.name for c in _end_to_end(checks, slug) if _is_open(c, done)])
    ]
    for names in recent[: budget.RECENT_CHAPTERS]:
        chosen.add(names, "its chapter changed")

    pool = rotating(checks)
    turns = pool.turns(budget.TURN)
    number = turn_of(commit.number, len(turns))
    turn = turns[number].difference(done, chosen.reasons)
    chosen.add(turn, f"rotation {number + 1} of {len(turns)}")

    # These go ahead of their turn but never displace it, or a check could wait forever.
    spare = max(budget.CHANGED, budget.ROTATION - pool.cost(turn))
    changed = [c for c in pool.checks.values() if _is_changed(c, commit.changed)]
    for check in sorted(changed, key=lambda c: (bool(c.chapter), c.cost)):
        added = pool.with_prerequisites(check.name).difference(done, chosen.reasons)
        if pool.cost(added) <= spare:
            spare -= pool.cost(added)
            chosen.add(added & {check.name}, "its own files changed")
            chosen.add(added, f"needed by {check.name}")

    chosen.reasons = {name: why for name, why in chosen.reasons.items() if name not in done}
    chosen.left_out = [c.name for c in checks if c.name not in done | chosen.reasons]
    chosen.notes.append(f"This commit selects rotation {number + 1} of {len(turns)}.")
    if late := [c.name for c in changed if c.name in chosen.left_out and not c.chapter]:
        chosen.notes.append(f"Changed, but over this run's budget: {', '.join(late)}.")
    return chosen


def for_all(checks: Sequence[Check], shard: str | None = None) -> Selection:
    """`./book test --all`, or the part of it that `--shard I/N` names."""
    if shard is None:
        return Selection({check.name: "all" for check in checks})
    given = re.fullmatch(r"([0-9]{1,3})/([0-9]{1,3})", shard)
    if not given or not 1 <= int(given[1]) <= int(given[2]):
        raise Refusal(
            f"--shard {shard} is not a shard", "write I/N with 1 ≤ I ≤ N ≤ 999, as in 2/8"
        )
    names = Pool(checks).divide(int(given[2]))[int(given[1]) - 1]
    left_out = [check.name for check in checks if check.name not in names]
    return Selection(dict.fromkeys(names, f"shard {shard}"), left_out)


def for_quick(checks: Sequence[Check], deep: bool) -> Selection:
    """`--quick` has no budget, because it reuses the result of every check that is unaffected."""
    names = [c.name for c in checks if c.quick != deep and c.depth is not Depth.ALL]
    return Selection(dict.fromkeys(names, "unless unchanged"))


def by_name(checks: Sequence[Check], only: Sequence[str]) -> Selection:
    """`--only`: exactly the named checks and groups, without their prerequisites."""
    known = {check.name: [check.name] for check in checks}
    for group, prefixes in GROUPS.items():
        known[group] = [check.name for check in checks if check.name.startswith(prefixes)]
    for slug in dict.fromkeys(check.chapter for check in checks if check.chapter):
        known[f"chapter-{slug}"] = [check.name for check in _chapter_checks(checks, slug)]
    chosen = Selection({})
    for name in only:
        if name not in known:
            raise Refusal(
                f"there is no check {name}",
                did_you_mean(name, list(known), "./book test --list shows all checks"),
            )
        chosen.add(known[name], f"--only {name}")
    return chosen


def rotating(checks: Sequence[Check]) -> Pool:
    return Pool([check for check in checks if check.depth is Depth.TURNS])


def changed_chapters(story: Story, files: Sequence[str]) -> list[str]:
    """The chapters that own these files, in the files' order. A chapter owns its page, its
    exercises, and the source files that its stages introduce."""
    owners = {file: stage.chapter for file, stage in story.births.items()}
    owners |= {chapter.page: chapter.slug for chapter in story.chapters}
    owners |= {f"exercises/{chapter.slug}": chapter.slug for chapter in story.chapters}
    owners |= {
        file.parent.relative_to(story.root).as_posix(): chapter.slug
        for chapter in story.chapters
        if chapter.shares
        for file in exercise_files.for_chapter(story, chapter)
    }
    paths = ([file, *map(str, PurePosixPath(file).parents)] for file in files)
    found = (next(filter(None, map(owners.get, nearest_first)), None) for nearest_first in paths)
    return list(dict.fromkeys(filter(None, found)))


def runnable(checks: Sequence[Check], names: Collection[str]) -> list[Check]:
    """The named checks. If A runs after B and B after C, then A runs after C even without B."""
    every = {check.name: check for check in checks}
    earlier: dict[str, set[str]] = {}

    def predecessors(name: str) -> set[str]:
        if name not in earlier:
            direct = {*every[name].after, *every[name].needs}
            earlier[name] = direct.union(*map(predecessors, direct))
        return earlier[name]

    return [
        replace(check, after=tuple(sorted(predecessors(check.name).intersection(names))))
        for check in checks
        if check.name in names
    ]


def _chapter_checks(checks: Sequence[Check], slug: str) -> list[Check]:
    """A chapter's checks, and the check of a stage that it shares with the stage's owner."""
    needed = {name for check in checks if check.chapter == slug for name in check.needs}
    return [c for c in checks if c.chapter == slug or (c.chapter and c.name in needed)]


def _end_to_end(checks: Sequence[Check], slug: str) -> list[Check]:
    """A chapter's stages, outputs and exercises."""
    return [c for c in _chapter_checks(checks, slug) if not c.name.startswith("breaks-")]


def _is_open(check: Check, done: Collection[str]) -> bool:
    return check.depth is Depth.TURNS and check.name not in done


def _is_changed(check: Check, files: Sequence[str]) -> bool:
    return any(f"{file}/".startswith(f"{own}/") for own in check.own for file in files)
