"""The rules for readable prose, and the table of supporting code."""

import pytest

from weave.lint import every_rule, readable
from weave.pages import coverage

PAGE = """First
=====

.. chapter:: first
   :terms: counter, increment, overflow,
      atomic add, make

A counter supports an increment, or *atomic
add*, without overflow.
``make`` creates one; see :etcd:`Step <raft.go#L10>` and :etcd:`raft.go`.

.. newborn:: base::make@counter.cpp

.. newborn:: base::Counter
   :fold: Declarations

.. run:: b/base_test

   whoever prints this

A :term:`membership change <change of the members>` calls ``mend``.
"""


def found(tree, text=PAGE):
    tree.write("chapters/first.rst", text.replace("make@counter.cpp", "make(*)@counter.cpp"))
    history = tree.history()
    return [str(error) for error in readable.check_chapter(history, history.story.chapter("first"))]


def test_a_good_page_passes(tree):
    assert found(tree) == []


@pytest.mark.parametrize(
    "old, new, problem",
    [
        ("A counter supports", "Whoever has a counter has", "first.rst:8: “Whoever”"),
        ("calls ``mend``", "is under\nway", "first.rst:21: “under way”"),
        ("without overflow", "always", "never uses its key term “overflow”"),
        ("counter, increment, overflow,", "", "lacks key terms"),
        ("\n   :fold: Declarations", "", "the prose never names Counter"),
        ("raft.go#L10", "raft.go", "the link to Step has no line"),
    ],
)
def test_each_rule_fails(tree, old, new, problem):
    [error] = found(tree, PAGE.replace(old, new))
    assert problem in error


def test_a_slides_caption_does_not_explain_anything(tree):
    page = PAGE.replace("without overflow", "always").replace("\n   :fold: Declarations", "")
    [term, name] = found(tree, f"{page}\n.. on-slide::\n\n   * A ``Counter`` has no overflow.\n")
    assert "key term “overflow”" in term and "never names Counter" in name


def test_only_a_trivial_function_may_go_unnamed(tree, monkeypatch):
    page = PAGE.replace("``make`` creates", "We make")
    assert found(tree, page) == []
    monkeypatch.setattr(readable, "MAX_TRIVIAL_LINES", 4)
    [error] = found(tree, page)
    assert "first.rst:12: the prose never names make" in error


def test_the_lint_applies_the_rules_to_chapters_and_docs(tree):
    def whoever():
        return [e.file for e in every_rule.check(tree.history()) if "Whoever" in e.message]

    tree.write("chapters/first.rst", tree.read("chapters/first.rst") + "\nWhoever counts.\n")
    tree.write("docs/a.rst", "Whoever reads.\n")
    assert whoever() == ["chapters/first.rst", "docs/a.rst"]


def test_exercises_are_read_too(tree):
    tree.write("exercises/first/a/exercise.toml", 'find = "nobody"\nhints = ["Mend it."]\n')
    [error] = found(tree)
    assert error.startswith("exercises/first/a/exercise.toml:2: “Mend”")


def uncovered(tree, rows):
    tree.write("chapters/first.rst", f"First\n=====\n\n.. supporting::\n\n{rows}\n")
    history = tree.history()
    return "\n".join(map(str, coverage.check(history.story.chapter("first"), history)))


def test_supporting_code_counts_as_shown(tree):
    rows = "   code/base/counter.hpp code/base/counter.cpp: Counts\n      things."
    assert "code/base/old.hpp" in uncovered(tree, rows)
    assert uncovered(tree, rows + "\n   code/base/old.hpp: Is old.") == ""


def test_the_files_of_a_supporting_row_may_take_several_lines(tree):
    rows = "   code/base/counter.hpp\n   code/base/counter.cpp\n   code/base/old.hpp: Count."
    assert uncovered(tree, rows) == ""


@pytest.mark.parametrize(
    "rows, problem",
    [
        (
            "   code/base/fast.hpp: Belongs to a later chapter.",
            "does not change code/base/fast.hpp",
        ),
        ("   code/base/old.hpp:", "lacks a file or a text"),
        ("   code/base/old.hpp is old.", "lacks a file or a text"),
    ],
)
def test_wrong_rows_of_supporting_code(tree, rows, problem):
    assert problem in uncovered(tree, rows)
