"""Tests which comments `:fold-comments:` selects, and how an excerpt marks them."""

import re
from typing import Any

import pytest

from weave.errors import WeaveError
from weave.pages import excerpts, folded_comments, render
from weave.trees.diff import ADDED, Row

CODE = """\
// The first comment spans
// two lines.
int a;  // Beside the code,
        // and continued.
// Above the address.
auto url = "http://in a string";
"""


def folded_lines(quotations: str) -> set[int | None]:
    rows = [Row(ADDED, None, n, text) for n, text in enumerate(CODE.splitlines(), 1)]
    return {row.new for row in folded_comments.select(rows, quotations)}


def test_a_quotation_selects_its_whole_comment_and_no_neighbour() -> None:
    assert folded_lines("spans two") == {1, 2}
    assert folded_lines("Beside") == {3, 4}
    assert folded_lines("first\ncomment |\nAbove") == {1, 2, 5}


@pytest.mark.parametrize("quotation", ["reworded", "int a", "a string"])
def test_a_quotation_from_no_comment_is_an_error(quotation: str) -> None:
    with pytest.raises(WeaveError, match=f"no comment in the excerpt contains “{quotation}”"):
        folded_lines(f"Above | {quotation}")


def test_only_the_comments_are_hidden_and_their_lines_still_count(tree: Any) -> None:
    history = tree.history()
    request = (history, "newborn", "base::Kind", history.story.stage("ALPHA"))
    excerpt = excerpts.build(*request, fold_comments="of counting | more")
    html = render.code(excerpt, history)
    hidden = re.findall(r'x-comment"[^>]*>(?:<span[^>]*>)?([^<]*)', html)
    assert hidden == ["/// Kinds of counting.", "///&lt; more"]
    assert html.count("x-line x-add x-comment") == 1
    assert excerpt.displayed() == excerpts.build(*request).displayed()
