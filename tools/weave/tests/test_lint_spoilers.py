"""Tests that a `break-it` must not change a line that an exercise asks the reader to find."""

import pytest

from weave.lint import every_rule, spoilers

BREAK = """
.. break-it:: code/base/counter.hpp
   :find: n_ = n_ + 1;
   :replace: n_ = n_ + 2;
   :dies: Counter.Counts
"""
EXERCISE = """
kind = "{kind}"
stage = "{stage}"
[[{table}]]
name = "it counts too much"
file = "code/base/counter.hpp"
find = '''{find}'''
replace = '''{replace}'''
"""


def found(tree, kind="kill", table="mutant", find="n_ + 1;", replace="n_ + 3;", stage="ALPHA"):
    tree.write("chapters/first.rst", tree.read("chapters/first.rst") + BREAK)
    tree.write(
        "exercises/first/one/exercise.toml",
        EXERCISE.format(kind=kind, table=table, find=find, replace=replace, stage=stage),
    )
    return [str(error) for error in spoilers.check(tree.history())]


def test_a_mutant_of_a_kill_is_not_shown(tree):
    [error] = found(tree)
    assert error == (
        "exercises/first/one/exercise.toml: the mutant “it counts too much” changes "
        "code/base/counter.hpp:46 (ALPHA), as chapters/first.rst:19 does — break another line on "
        "the page, or inject a different bug in the exercise"
    )
    assert error in [str(e) for e in every_rule.check(tree.history())]


def test_the_bug_of_a_hunt_is_not_shown(tree):
    [error] = found(tree, kind="hunt", table="bug")
    assert "the bug “it counts too much” changes" in error


@pytest.mark.parametrize(
    "table",
    [
        {"kind": "hunt"},  # a Hunt hides only its bug, not its mutants
        {"kind": "fill"},
        {"find": "keep(value);", "replace": "keep({});"},
        {"find": "keep(value);\n  n_ = n_ + 1;", "replace": "n_ = n_ + 1;"},
        {"find": "n_ = n_ + 1;", "replace": "keep(value);\n  n_ = n_ + 1;"},
        {"stage": "BETA", "find": "n_ += 1;", "replace": "n_ += 2;"},
    ],
    ids=str,
)
def test_other_edits_are_allowed(tree, table):
    assert found(tree, **table) == []


@pytest.mark.parametrize(
    "mutated, lines",
    [
        ("a\nb\nc\n", []),
        ("a\nx\nc\n", [2]),
        ("a\nc\n", [2]),
        ("x\nb\ny\n", [1, 2, 3]),
        ("a\nb\nb\nc\n", []),
        ("", [1, 2, 3]),
    ],
)
def test_changed_returns_the_range_of_differing_lines(mutated, lines):
    assert list(spoilers.changed("a\nb\nc\n", mutated)) == lines
