"""Tests which lines of a made-up Go file the option `without` of `etcd-source` omits."""

import pytest

from weave.errors import WeaveError
from weave.etcd import listing

LINES = """func (s *shop) sell(n int) {
\t// A comment.
\tif n < 0 {
\t\ts.logger.Panicf("negative")
\t}
\ts.logger.Infof("sold :) %d",
\t\tcount(n))

\tlg.Warn(
\t\t"low",
\t)
\t// gofail: var beforeSale struct{}
\ts.stock -= n // at the end
}""".split("\n")


def rows(without):
    shown = listing.parse("shop.go#L1-L14", without)
    return ["gap" if is_gap else number for number, is_gap in shown.rows(LINES)]


def test_all_lines_are_shown_by_default():
    assert rows("") == list(range(1, 15))


def test_a_comment_leaves_no_gap_and_a_failpoint_stays():
    assert rows("comments") == [1, *range(3, 15)]


def test_a_log_call_becomes_a_gap_and_a_panic_stays():
    assert rows("logs") == [1, 2, 3, 4, 5, "gap", 8, "gap", 12, 13, 14]


def test_adjacent_omissions_share_one_gap():
    assert rows("comments logs 3-5 8") == [1, "gap", 12, 13, 14]


@pytest.mark.parametrize("without", ["comment", "0-3", "14-15", "5-3", "3,4"])
def test_an_unknown_word_or_a_line_outside_the_range_is_rejected(without):
    with pytest.raises(WeaveError, match="cannot be omitted"):
        rows(without)


def test_omitted_lines_do_not_count_towards_the_limit():
    assert len(listing.parse("shop.go#L1-L60", "11-20").numbers) == listing.MAX_LINES
    with pytest.raises(WeaveError, match="more than 50 lines"):
        listing.parse("shop.go#L1-L60", "11-19")


BRANCHES = r"""if open {
    say("\"{", '{', '"', "//") // {
    say(`{
    {`) /* {
    { */
} else {
    // A comment.
    leave("//", door{
    })
}
lock()""".split("\n")


@pytest.mark.parametrize("without", ["2", "3-5", "2-5 7-9", "1-10", "comments 1-6 8-11"])
def test_a_gap_may_hide_whole_blocks_and_braces_in_strings_or_comments(without):
    listing.parse("shop.go#L1-L11", without).check_gaps(BRANCHES)


@pytest.mark.parametrize(
    ("without", "line"), [("1", 1), ("6", 6), ("6-9", 6), ("2 8", 8), ("10-11", 10), ("1 10", 1)]
)
def test_a_gap_that_hides_an_else_or_one_end_of_a_block_is_rejected(without, line):
    with pytest.raises(WeaveError, match=f"gap at line {line} of shop.go"):
        listing.parse("shop.go#L1-L11", without).check_gaps(BRANCHES)
