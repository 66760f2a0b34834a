"""Draws a seeded sample of mutants, stratified by module."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field

from book.common.refusal import Refusal
from book.lab.mutation.sites import Mutant
from weave.digests import digest


def quotas(sites: Mapping[str, int], count: int, at_least: int) -> dict[str, int]:
    """Gives each module `at_least` mutants, and divides the rest in proportion to its sites.

    The rest is divided by the Sainte-Laguë method, which favours neither large nor small modules.
    No module gets more mutants than it has sites."""
    if count > sum(sites.values()):
        raise Refusal(
            f"cannot draw {count} mutants from {sum(sites.values())} sites", "lower --count"
        )
    floor = {module: min(at_least, size) for module, size in sites.items()}
    if sum(floor.values()) > count:
        raise Refusal(
            f"{at_least} mutants for each of {len(sites)} modules are more than {count}",
            "raise --count, or lower --at-least",
        )
    extra = dict.fromkeys(sites, 0)
    for _ in range(count - sum(floor.values())):
        eligible = [m for m in sorted(sites) if floor[m] + extra[m] < sites[m]]
        extra[max(eligible, key=lambda m: sites[m] / (2 * extra[m] + 1))] += 1
    return {module: floor[module] + extra[module] for module in sites}


@dataclass
class Sample:
    """The drawn mutants and, for each module, the remaining ones in the seeded order."""

    mutants: list[Mutant]
    spares: dict[str, list[Mutant]] = field(default_factory=dict)
    dropped: list[str] = field(default_factory=list)  # IDs of mutants that did not compile

    def replace(self, mutant: Mutant) -> None:
        """Drops a mutant, and takes the next one of its module if there is one."""
        spares = self.spares[mutant.module]
        at = self.mutants.index(mutant)
        self.mutants[at : at + 1] = [spares.pop(0)] if spares else []
        self.dropped.append(mutant.id)


def draw(
    mutants: Iterable[Mutant], seed: int, count: int, at_least: int, taken: Collection[str] = ()
) -> Sample:
    """Draws from the mutants whose IDs are not `taken`.

    Mutants are ordered by a hash of the seed and their ID. Unlike a shuffle, this order does not
    change for the other mutants when a site is added or removed."""
    by_module: dict[str, list[Mutant]] = defaultdict(list)
    for mutant in sorted(mutants, key=lambda m: digest(f"{seed} {m.id}")):
        if mutant.id not in taken:
            by_module[mutant.module].append(mutant)
    quota = quotas({module: len(all_) for module, all_ in by_module.items()}, count, at_least)
    return Sample(
        [mutant for module in sorted(quota) for mutant in by_module[module][: quota[module]]],
        {module: by_module[module][quota[module] :] for module in quota},
    )
