"""Runs checks two at a time, or more while processors are idle, and records their results."""

from __future__ import annotations

import threading
import time
import traceback
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from functools import partial

from book.checks import cache, costs
from book.checks.display import Display
from book.checks.idle import MIN_INTERVAL_SECONDS, Idle
from book.checks.outcome import Check, Context, Outcome, broken
from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import cmake
from weave.errors import WeaveError, WeaveErrors

LOGS = BUILD / "test"
SLOTS = 2  # checks that run at once
MOST = 4  # where some of them wait more than they compute: for a browser, or for a cluster's clocks
IDLE = 0.3  # of the processors' time: enough for one more


def urgency(checks: list[Check]) -> dict[str, float]:
    """For each check, the cost of the longest chain of checks that begins with it. Starting the
    longest chain first keeps both slots busy until the end."""
    found: dict[str, float] = {}

    def of(check: Check) -> float:
        if check.name not in found:
            later = [of(other) for other in checks if check.name in other.after + other.needs]
            found[check.name] = check.cost + max(later, default=0.0)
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
        self._interrupted = threading.Event()
        self._failed: set[str] = set()  # includes the checks that a failure kept from running

    def all(self) -> dict[str, tuple[Outcome, float]]:
        LOGS.mkdir(parents=True, exist_ok=True)
        urgent = urgency(self.checks)
        waiting = sorted(self.checks, key=lambda c: -urgent[c.name])
        running: dict[Future[tuple[Outcome, float]], Check] = {}
        pool = ThreadPoolExecutor(MOST)
        with self._display:
            try:
                if self.context.quick or self.context.resume:
                    waiting = [check for check in waiting if not self._reused(check)]
                while waiting or running:
                    for check in filter(self._is_ready, list(waiting)):
                        if self._blocked(check):
                            waiting.remove(check)
                        elif self._room(len(running)):
                            waiting.remove(check)
                            self._idle.start()
                            self._display.start(check.name)
                            running[pool.submit(self._one, check)] = check
                    done, _ = wait(
                        running, timeout=MIN_INTERVAL_SECONDS, return_when=FIRST_COMPLETED
                    )
                    self._display.print_heartbeat()
                    for future in done:
                        self._finish(running.pop(future), *future.result())
            except KeyboardInterrupt:
                self._interrupted.set()
                process.end_all()
                pool.shutdown(wait=False, cancel_futures=True)
                raise
        return self.results

    def _is_ready(self, check: Check) -> bool:
        earlier = {*check.after, *check.needs}
        return all(other.name in self.results for other in self.checks if other.name in earlier)

    def _room(self, running: int) -> bool:
        return running < SLOTS or (running < MOST and self._idle.share() > IDLE)

    def _finish(self, check: Check, outcome: Outcome, seconds: float) -> None:
        self.results[check.name] = outcome, seconds
        if not outcome.ok:
            self._failed.add(check.name)
        elif not (outcome.cached or outcome.skipped or self.context.quick or self.context.named):
            costs.note(check.name, seconds)
        self._display.finish(check, outcome, seconds)

    def _blocked(self, check: Check) -> bool:
        """Skips a check whose prerequisite failed: it would examine stale or partial files."""
        failed = [name for name in check.needs if name in self._failed]
        if failed:
            self._failed.add(check.name)
            self._display.start(check.name)
            self._finish(check, Outcome(skipped=f"it needs {failed[0]}, which did not pass"), 0.0)
        return bool(failed)

    def _reused(self, check: Check) -> bool:
        """Takes the check's result from an earlier run with the same inputs, if there was one."""
        started = time.monotonic()
        if known := cache.lookup(check, shared=self.context.quick):
            self._display.start(check.name)
            self._finish(check, known, time.monotonic() - started)
        return known is not None

    def _one(self, check: Check) -> tuple[Outcome, float]:
        started = time.monotonic()
        before: list[str] = []
        cmake.default_listener.set(partial(self._display.build_progress, check.name))
        try:
            before = [*cache.keys(check)]
            outcome = check.run(self.context)
        except (Refusal, WeaveError, WeaveErrors) as refusal:
            outcome = broken(str(refusal))
        except Exception:
            outcome = broken("the check itself crashed:\n" + traceback.format_exc())
        (LOGS / f"{check.name}.log").write_text(outcome.log.rstrip() + "\n", encoding="utf-8")
        # An interrupt kills child processes, which a check may mistake for an expected failure.
        if not self._interrupted.is_set():
            cache.store_outcome(check, outcome, before)
        return outcome, time.monotonic() - started
