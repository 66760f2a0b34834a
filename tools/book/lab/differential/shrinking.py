"""Makes a failing episode smaller. Each trial starts a cluster, so the trials are limited, and the
reductions that remove the most come first. The last step, which shows the failure, always stays."""

from collections.abc import Callable, Collection, Iterator
from dataclasses import replace
from typing import Any

from book.lab.differential.episodes import RAFTETCD, Episode, Step

MAX_TRIALS = 150


class Shrinker:
    """`fails` plays an episode, and returns whether its last step causes the original failure."""

    def __init__(
        self, episode: Episode, fails: Callable[[Episode], bool], max_trials: int = MAX_TRIALS
    ) -> None:
        self._best, self._fails, self._max_trials = episode, fails, max_trials
        self._tried = {repr(episode)}

    def shrink(self, rejected: Collection[int] = ()) -> Episode:
        """Returns the smallest failing episode found. `rejected` has the indexes of the steps that
        probably had no effect."""
        self._try(replace(self._best, steps=[replace(s, fault="") for s in self._best.steps]))
        self._try_without(rejected)
        self._try(replace(self._best, flags={}))
        self._drop_methods()
        self._drop_runs()
        for name in list(self._best.flags):
            flags = {key: value for key, value in self._best.flags.items() if key != name}
            self._try(replace(self._best, flags=flags))
        self._try(replace(self._best, leader=RAFTETCD))
        for index in reversed(range(len(self._best.steps))):
            self._simplify(index)
        self._drop_runs()  # a simpler request may need fewer steps before it
        return self._best

    def _try(self, candidate: Episode) -> bool:
        if repr(candidate) in self._tried or len(self._tried) > self._max_trials:
            return False
        self._tried.add(repr(candidate))
        if not self._fails(candidate):
            return False
        self._best = candidate
        return True

    def _try_without(self, indexes: Collection[int]) -> bool:
        *earlier, last = self._best.steps
        remaining = [step for index, step in enumerate(earlier) if index not in indexes]
        return self._try(replace(self._best, steps=[*remaining, last]))

    def _drop_methods(self) -> None:
        """Tries to drop all calls of each method, starting with the most frequent method."""
        methods = [step.method for step in self._best.steps[:-1]]
        for method in sorted(dict.fromkeys(methods), key=methods.count, reverse=True):
            self._try_without({i for i, s in enumerate(self._best.steps) if s.method == method})

    def _drop_runs(self) -> None:
        """Tries to drop runs of steps, and halves their length until they are single steps."""
        length = len(self._best.steps)
        while length > 1:
            length = (length + 1) // 2
            for end in range(len(self._best.steps) - 1, 0, -length):
                self._try_without(range(end - length, end))

    def _simplify(self, index: int) -> None:
        def succeeds(request: Any) -> bool:
            steps = list(self._best.steps)
            steps[index] = replace(steps[index], request=request)
            return self._try(replace(self._best, steps=steps))

        while any(map(succeeds, _simpler_requests(self._best.steps[index]))):
            pass


def _simpler_requests(step: Step) -> Iterator[Any]:
    if step.method == "Txn":  # a deep transaction loses half of its levels at once
        chain = [step.request]
        while inner := [
            op["request_txn"] for op in chain[-1].get("success", ()) if "request_txn" in op
        ]:
            chain.append(inner[0])
        yield from (chain[len(chain) // part] for part in (2, 4, 8) if len(chain) >= part)
    yield from _simpler(step.request, depth=8)


def _simpler(value: Any, depth: int) -> Iterator[Any]:
    """Yields values that lack one optional field or list item, or that have a shorter string."""
    if isinstance(value, str) and len(value) > 16:
        yield value[: len(value) // 16]
        yield value[: len(value) // 2]
    elif isinstance(value, list) and depth:
        yield from (value[:index] + value[index + 1 :] for index in range(len(value)))
        for index, item in enumerate(value):
            yield from ([*value[:index], s, *value[index + 1 :]] for s in _simpler(item, depth - 1))
    elif isinstance(value, dict) and depth:
        for name in value if len(value) > 1 else ():
            # These fields identify what the request acts on.
            if name not in ("key", "name", "role", "member"):
                yield {key: item for key, item in value.items() if key != name}
        for name, item in value.items():
            yield from (value | {name: simpler} for simpler in _simpler(item, depth - 1))
