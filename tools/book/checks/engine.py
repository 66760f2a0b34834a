"""Runs the checks two at a time, more where that leaves processors idle, shows how far they are,
and ends with one table and one line."""

from __future__ import annotations

import time
import traceback
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait

from book.checks import belief, registry, style
from book.checks.display import Display, summary
from book.checks.idle import PATIENCE, Idle
from book.checks.outcome import Check, Context, Outcome, broken
from book.common import process, terminal
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.setup import install
from weave.errors import WeaveError, WeaveErrors, did_you_mean

LOGS = BUILD / "test"
SLOTS = 2  # checks that run at once
MOST = 4  # where some of them wait more than they compute: for a browser, or for a cluster's clocks
IDLE = 0.3  # of the processors' time: enough for one more
REWRITING = {"scenes", "outputs", "exercises", "conformance", "exam", "incidents", "hashkv"}
REWRITING |= style.REWRITING


def run(
    quick: bool, only: list[str], listed: bool, rewrite: bool = False, deep: bool = False
) -> int:
    everything = registry.checks()
    if listed:
        for check in everything:
            terminal.line(f"{check.name:<20} {check.what}" + ("  (--deep)" if check.deep else ""))
        return 0
    chosen = _chosen(everything, deep, only)
    if rewrite and (others := [c.name for c in chosen if c.name not in REWRITING]):
        names = ", ".join(f"`{name}`" for name in sorted(REWRITING))
        raise Refusal(
            f"`{others[0]}` has nothing to rewrite",
            f"add --only for each check that is to: {names}",
        )
    install.ensure("deep" if any(check.tools == "deep" for check in chosen) else "test")
    LOGS.mkdir(parents=True, exist_ok=True)
    started = time.monotonic()
    context = Context(quick=quick and not only, rewrite=rewrite, named=bool(only))
    results = Run(chosen, context).all()
    return summary(chosen, results, time.monotonic() - started)


def _chosen(everything: list[Check], deep: bool, only: list[str]) -> list[Check]:
    names = [check.name for check in everything]
    for name in only:
        if name not in names:
            raise Refusal(
                f"there is no check {name}",
                did_you_mean(name, names, "./book test --list names them"),
            )
    if only:
        return [check for check in everything if check.name in only]
    return [check for check in everything if check.deep == deep]


def urgency(checks: list[Check]) -> dict[str, float]:
    """Of each check, the minutes until the last that waits for it, or for one that does, is done.
    When the longest way starts first, both slots are busy to the end."""
    found: dict[str, float] = {}

    def of(check: Check) -> float:
        if check.name not in found:
            later = [of(other) for other in checks if check.name in other.after]
            found[check.name] = check.weight + max(later, default=0.0)
        return found[check.name]

    for check in checks:
        of(check)
    return found


class Run:
    """One run of some checks: what waits, what runs, what came out."""

    def __init__(self, checks: list[Check], context: Context) -> None:
        self.checks, self.context = checks, context
        self.results: dict[str, tuple[Outcome, float]] = {}
        self._display = Display()
        self._idle = Idle()

    def all(self) -> dict[str, tuple[Outcome, float]]:
        urgent = urgency(self.checks)
        waiting = sorted(self.checks, key=lambda c: -urgent[c.name])
        names = {check.name for check in self.checks}
        running: dict[Future[tuple[Outcome, float]], Check] = {}
        pool = ThreadPoolExecutor(MOST)
        with self._display:
            try:
                if self.context.quick:  # so that nothing waits for a verdict that is known
                    waiting = [check for check in waiting if not self._believed(check)]
                while waiting or running:
                    for check in list(waiting):
                        blocked = any(
                            name in names and name not in self.results for name in check.after
                        )
                        if not blocked and self._room(len(running)):
                            waiting.remove(check)
                            self._idle.start()
                            self._display.start(check.name)
                            running[pool.submit(self._one, check)] = check
                    done, _ = wait(running, timeout=PATIENCE, return_when=FIRST_COMPLETED)
                    self._display.beat()
                    for future in done:
                        check = running.pop(future)
                        self.results[check.name] = future.result()
                        self._display.finish(check.name, *self.results[check.name])
            except KeyboardInterrupt:
                process.end_all()
                pool.shutdown(wait=False, cancel_futures=True)
                raise
        return self.results

    def _room(self, running: int) -> bool:
        return running < SLOTS or (running < MOST and self._idle.share() > IDLE)

    def _believed(self, check: Check) -> bool:
        """Is its verdict known? Then it is its result."""
        started = time.monotonic()
        if known := belief.known(check):
            self._display.start(check.name)
            self.results[check.name] = known, time.monotonic() - started
            self._display.finish(check.name, *self.results[check.name])
        return known is not None

    def _one(self, check: Check) -> tuple[Outcome, float]:
        started = time.monotonic()
        before = [*belief.keys(check)]
        try:
            outcome = check.run(self.context)
        except (Refusal, WeaveError, WeaveErrors) as refusal:
            outcome = broken(str(refusal))
        except Exception:
            outcome = broken("this check itself is broken:\n" + traceback.format_exc())
        (LOGS / f"{check.name}.log").write_text(outcome.log.rstrip() + "\n", encoding="utf-8")
        belief.keep(check, outcome, before)
        return outcome, time.monotonic() - started
