"""The order of the rounds, and their statistics."""

from collections import Counter
from itertools import product
from pathlib import Path

import pytest

from book.benchmarks import rounds
from book.benchmarks.rounds import Estimate


def test_each_of_three_servers_has_each_position_equally_often():
    order = []

    def measure(server):
        order.append(server.name)
        return len(order)

    results = rounds.alternate("", {name: Path(name) for name in "abc"}, 9, measure)
    assert "".join(order[:9]) == "abcbcacab"
    for position in range(3):
        assert Counter(order[position::3]) == {"a": 3, "b": 3, "c": 3}
    assert list(results) == ["a", "b", "c"]
    assert results["a"][:3] == [1, 6, 8]


def test_a_ratio_pairs_the_figures_of_the_same_round():
    # The ratio of the medians would be 20 / 30.
    assert rounds.ratio([10, 20, 60], [5, 40, 30]) == Estimate(2, 0.5, 2)


def test_a_missing_round_is_an_error():
    with pytest.raises(ValueError, match="shorter"):
        rounds.ratio([1, 2, 3], [1, 2])


def test_the_spread_of_nine_rounds_omits_one_round_at_each_end():
    assert rounds.estimate([5, 900, 3, 4, 0.01, 6, 7, 2, 8]) == Estimate(5, 2, 8)


@pytest.mark.parametrize("count", [1, 3, 5])
def test_the_spread_of_few_rounds_is_their_range(count):
    assert rounds.estimate(range(count)) == Estimate(count // 2, 0, count - 1)


@pytest.mark.parametrize("count", range(6, 14))
def test_the_spread_is_the_narrowest_that_contains_the_true_median_often_enough(count):
    # Each round is below or above the true median of 0, with equal probability.
    runs = [sorted(run) for run in product((-1, 1), repeat=count)]
    covered = sum(found.low < 0 < found.high for found in map(rounds.estimate, runs))
    more = rounds.outliers(count) + 1
    covered_by_narrower = sum(run[more] < 0 < run[-1 - more] for run in runs)
    assert covered / len(runs) >= 0.95 > covered_by_narrower / len(runs)


def test_an_estimate_is_formatted_with_its_spread():
    assert f"{Estimate(2, 1.949, 2.3):.2f}" == "2.00 (1.95 to 2.30)"
