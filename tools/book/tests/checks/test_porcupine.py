"""The comparison with Porcupine fails for wrong results and for one-sided histories."""

import pytest

from book.checks import porcupine
from book.checks.porcupine import INVALID, VALID
from book.lab.conformance import histories, peers

# The invented results count only undamaged histories as valid, so they need more unknown outcomes.
ALL = [histories.generate(seed) for seed in range(600)]
GENERATED = ALL[:200] + [history for history in ALL[200:] if history.reads_an_unknown_write()]
RESULTS = [INVALID if history.is_damaged else VALID for history in GENERATED]


def test_equal_results_of_both_kinds_pass():
    outcome = porcupine.evaluate(GENERATED, RESULTS, RESULTS)
    assert (outcome.passed, outcome.failed) == (len(GENERATED), 0)


def test_a_different_result_fails_and_prints_the_history():
    seed = RESULTS.index(INVALID)
    outcome = porcupine.evaluate(GENERATED, [*RESULTS[:seed], VALID, *RESULTS[seed + 1 :]], RESULTS)
    assert (outcome.passed, outcome.failed) == (len(GENERATED) - 1, 1)
    assert f"seed {seed} " in outcome.log and GENERATED[seed].text() in outcome.log


@pytest.mark.parametrize("result", [INVALID, "Unknown"])
def test_both_checkers_must_accept_an_undamaged_history(result):
    results = list(RESULTS)
    results[RESULTS.index(VALID)] = result
    assert porcupine.evaluate(GENERATED, results, results).failed == 1


@pytest.mark.parametrize(("result", "missing"), [(VALID, "invalid"), (INVALID, "valid")])
def test_agreement_on_one_kind_of_history_fails(result, missing):
    damaged = [history for history in GENERATED if history.is_damaged]
    outcome = porcupine.evaluate(damaged, [result] * len(damaged), [result] * len(damaged))
    assert not outcome.ok and f"FAILED only 0 {missing} histories;" in outcome.log


def test_agreement_without_unknown_outcomes_fails():
    kept = [history for history in GENERATED if not history.reads_an_unknown_write()]
    results = [RESULTS[history.seed] for history in kept]
    outcome = porcupine.evaluate(kept, results, results)
    assert outcome.failed == 2 and "only 0 valid histories that read a write" in outcome.log


def test_a_seed_determines_its_history():
    assert histories.generate(7).text() == GENERATED[7].text() != GENERATED[8].text()


def test_the_check_is_skipped_without_go(monkeypatch):
    monkeypatch.setattr(peers.shutil, "which", lambda _: None)
    assert "Go is not installed" in porcupine.check(None).skipped
