"""Divides checks into groups of similar cost: the shards of `--all`."""

from collections.abc import Iterable, Sequence

from book.checks.outcome import Check


class Pool:
    """Checks to divide. A prerequisite outside the pool runs anyway, so it costs nothing here."""

    def __init__(self, checks: Sequence[Check]) -> None:
        self.checks = {check.name: check for check in checks}

    def cost(self, names: Iterable[str]) -> float:
        return sum(self.checks[name].cost for name in sorted(names))

    def with_prerequisites(self, name: str) -> set[str]:
        needs = (need for need in self.checks[name].needs if need in self.checks)
        return {name}.union(*map(self.with_prerequisites, needs))

    def divide(self, parts: int) -> list[set[str]]:
        """Every check is in at least one part, together with its prerequisites.

        The most expensive check is placed first. The cost that a check adds to a part counts twice,
        so that checks with a common prerequisite tend to share a part instead of repeating it."""
        groups: list[set[str]] = [set() for _ in range(parts)]
        bundles = [self.with_prerequisites(name) for name in self.checks]
        for bundle in sorted(bundles, key=self.cost, reverse=True):
            if not any(bundle <= group for group in groups):
                scores = [self.cost(group) + 2 * self.cost(bundle - group) for group in groups]
                groups[scores.index(min(scores))] |= bundle
        return groups
