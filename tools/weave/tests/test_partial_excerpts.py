"""Tests excerpts that leave lines to a later listing, and the label of recalled code."""

import pytest
from test_sphinx import build

from weave.errors import WeaveError
from weave.pages import excerpts
from weave.trees.diff import ELIDED


def excerpt(tree, name, **options):
    history = tree.history()
    return excerpts.build(history, "newborn", name, history.story.stage("ALPHA"), **options)


def texts(found):
    return ["⋯" + row.text if row.kind == ELIDED else row.text.strip() for row in found.rows]


def test_omitted_lines_become_one_gap_and_do_not_count_as_shown(tree):
    whole = excerpt(tree, "base::fill")
    part = excerpt(tree, "base::fill", omit="b += 2 ... b += 4\nb += 5")
    assert texts(part)[3:6] == ["b += 1;", "⋯", "b += 6;"]
    assert len(whole.displayed() - part.displayed()) == 4
    assert part.is_part and not whole.is_part


@pytest.mark.parametrize("omit", ["inline int fill", "return b ... }"])
def test_a_line_that_governs_visible_lines_cannot_be_omitted(tree, omit):
    with pytest.raises(WeaveError, match="only a part of a statement"):
        excerpt(tree, "base::fill", omit=omit)


@pytest.mark.parametrize(
    "code",
    ["if (b)\n    ++b;", "b = a &&\n    ++b;", "if (a) ++b;\n  // why\n  else --b;", "if (++b)"],
)
def test_a_part_of_a_statement_cannot_be_omitted(tree, code):
    header = tree.read("code/base/counter.hpp")
    tree.write("code/base/counter.hpp", header.replace("b += 2;", code))
    with pytest.raises(WeaveError, match="only a part of a statement"):
        excerpt(tree, "base::fill", omit="++b")


def test_only_a_class_has_members_to_choose(tree):
    with pytest.raises(WeaveError, match="needs a class"):
        excerpt(tree, "base::fill", only="b")


def test_a_class_shows_only_the_chosen_members_and_names_no_others(tree):
    shown = " ".join(texts(excerpt(tree, "base::Counter", only="count n_")))
    assert shown.endswith(
        "class Counter { public: ⋯ /// The count. int count() const { return n_; } "
        " private: int n_ = 0; ⋯ };"
    )


@pytest.mark.parametrize(
    "option, label",
    [("", "Recalled from"), (":fold: Later", "Existing"), (":omit: b += 2", "Existing")],
)
def test_code_is_recalled_only_from_an_open_listing(tree, option, label):
    tree.write("chapters/first.rst", f"First\n=====\n\n.. newborn:: base::fill\n   {option}\n")
    tree.write("chapters/second.rst", "Second\n======\n\n.. recall:: base::fill\n")
    build(tree)
    assert label in tree.read("out/chapters/second.html")
    assert ("Other lines left out" in tree.read("out/chapters/first.html")) == ("omit" in option)
