"""Tests the rules that the counter's final value must satisfy."""

from collections import Counter

import pytest

from book.common.refusal import Refusal
from book.packing.counter_kills import AT_SURVIVOR, AT_VICTIM, verify_counter

OUTCOMES = {
    AT_VICTIM: Counter(applied=2, unknown=50),
    AT_SURVIVOR: Counter(applied=4, unknown=1, rejected=9),
}
RESULTS = [1, 2, 3, 4, 5, 6]


def test_each_unknown_command_may_or_may_not_count():
    verify_counter(OUTCOMES, RESULTS, {4 * AT_SURVIVOR + 2, 5 * AT_SURVIVOR + 52}, kills=2)


@pytest.mark.parametrize(("at_survivors", "at_victims"), [(3, 9), (6, 2), (5, 1), (4, 53)])
def test_a_lost_or_duplicated_command_fails_although_the_sum_is_possible(at_survivors, at_victims):
    with pytest.raises(Refusal, match="the counter contains"):
        verify_counter(OUTCOMES, RESULTS, {at_survivors * AT_SURVIVOR + at_victims}, kills=2)


def test_two_commands_cannot_have_one_result():
    with pytest.raises(Refusal, match="the same result"):
        verify_counter(OUTCOMES, [*RESULTS, 6], {4 * AT_SURVIVOR + 2}, kills=2)


def test_a_run_that_applies_hardly_anything_fails():
    with pytest.raises(Refusal, match="only 6 commands"):
        verify_counter(OUTCOMES, RESULTS, {4 * AT_SURVIVOR + 2}, kills=100)
