"""Chooses the checks of a run. Each depth is a fixed list, which the registry defines."""

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace

from book.checks.outcome import Check, Depth
from book.checks.partition import Pool
from book.common.refusal import Refusal
from weave.errors import did_you_mean

# Names for `--only` that stand for several checks, with the prefixes of those checks' names.
GROUPS = {
    "exercises": ("exercises-",),
    "outputs": ("outputs-", "breaks-"),
    "breaks": ("breaks-",),
    "stories": ("story-", "repairs-"),
    "tutorial": ("tutorial-",),
    "readme": ("readme-",),
}
# `--only text` runs what a change of prose needs. None of these checks compiles C++.
TEXT = ("prose", "lint", "coverage", "etcd-names", "edited-pages")


@dataclass
class Selection:
    reasons: dict[str, str]  # why each selected check runs, by name
    left_out: list[str] = field(default_factory=list)

    def add(self, names: Collection[str], reason: str) -> None:
        for name in names:
            self.reasons.setdefault(name, reason)


def for_depth(checks: Sequence[Check], depth: Depth) -> Selection:
    """`./book test`, or `--deep`, which follows it in CI and repeats none of its checks."""
    return Selection(
        {check.name: "always" for check in checks if check.depth is depth},
        [check.name for check in checks if check.depth not in (Depth.TEST, depth)],
    )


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
    """`--quick`: stages, exercises, pages and fast linters. With `--deep`: the rest of CI,
    including the checks that GitHub runs beside it."""
    if deep:
        names = [c.name for c in checks if not c.quick and c.depth is not Depth.ALL]
    else:
        names = [c.name for c in checks if c.quick]
    return Selection(dict.fromkeys(names, "unless unchanged"))


def by_name(checks: Sequence[Check], only: Sequence[str]) -> Selection:
    """`--only`: exactly the named checks and groups, without their prerequisites."""
    known = {check.name: [check.name] for check in checks} | {"text": list(TEXT)}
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
