"""Tests the variants of exercises, in which the nodes are renumbered."""

from functools import cache

import pytest

from book.exercises import judge, model, solutions, workspace
from book.grading import variant
from book.scenes import scenario_files
from book.teaching import variants

SOLUTION = """# Title
campaign 1
----
1->2 MsgVote Term:1
1->3 MsgVote Term:1
2: StateFollower (Voter)
"""
STARTER = """# Replace every __ below.
campaign 1
----
1->2 MsgVote Term:__
1->__ MsgVote Term:1
2: StateFollower (__)
"""


def test_blanks_keep_their_positions():
    output = """# Title
campaign 3
----
3->1 MsgVote Term:1
3->2 MsgVote Term:1
1: StateFollower (Voter)
"""
    assert (
        variant.blanked(SOLUTION, STARTER, output)
        == """# Replace every __ below.
campaign 3
----
3->1 MsgVote Term:__
3->__ MsgVote Term:1
1: StateFollower (__)
"""
    )


def test_one_blank_for_a_whole_answer_stays():
    starter = "# Replace every __ below.\ncampaign 1\n----\n__\n"
    output = SOLUTION.replace("campaign 1", "campaign 3")
    assert variant.blanked(SOLUTION, starter, output) == starter.replace("campaign 1", "campaign 3")


@pytest.mark.parametrize(
    "name",
    [
        "majorities/the-middle-of-the-row",  # a Fill
        "changing-the-members/two-leaders-one-term",  # independent of the nodes' roles
        "elections/four-voters-no-leader",  # a program checks the answer
    ],
)
def test_other_exercises_stay_as_they_are(name):
    exercise = model.find(name)
    assert variant.for_seed(exercise, 7) is exercise


@pytest.mark.parametrize("seed", [1, 7])
@pytest.mark.parametrize(
    "name", ["handing-over/told-and-beaten", "changing-many-at-once/to-another-building"]
)
def test_a_composition_is_renumbered(name, seed):
    exercise = model.find(name)
    other = variant.for_seed(exercise, seed)
    assert other.text("brief.rst") != exercise.text("brief.rst")
    assert judge.judge(other, solutions.solution(other)).passed
    assert not judge.judge(other, solutions.solution(exercise)).passed
    assert not judge.judge(
        other, solutions.solution(variant.for_seed(exercise, seed - 1 or 2))
    ).passed
    assert other.hints != exercise.hints
    assert other.fails_with in judge.judge(other, workspace.starter(other)).text()


def test_a_page_names_the_new_nodes_and_leaves_its_examples():
    example = ".. code-block:: text\n\n   crash 1   node 1 ends\n\n"
    text = f"Node 1 leads node\n2.\n\n{example}Ask ``status 1``.\n"
    new = {"1": "2", "2": "3", "3": "1"}
    assert variants.prose(text, new) == f"Node 2 leads node\n3.\n\n{example}Ask ``status 2``.\n"


def test_a_pattern_looks_for_the_new_nodes():
    new = {"1": "2", "2": "3", "3": "1"}
    pattern = r"(?s)^add-nodes 3 voters=\(1,3\).*^crash 1$.*^3: StateFollower .* Term:1 Lead:1$"
    assert variants.pattern(pattern, new) == (
        r"(?s)^add-nodes 3 voters=\(1,2\).*^crash 2$.*^1: StateFollower .* Term:1 Lead:2$"
    )


@pytest.mark.parametrize(
    "exercise",
    [each for each in model.load_all() if each.kind == "predict" and each.plays],
    ids=lambda exercise: exercise.id,
)
def test_last_years_answer_is_wrong(exercise):
    other = variant.for_seed(exercise, 7)
    for directive in variants.INLINE_DIRECTIVE.findall(other.text("brief.rst")):
        assert f"\n{directive}\n" in other.text("answer.txt")
    assert not judge.judge(other, workspace.starter(other)).passed
    assert not judge.judge(other, solutions.solution(exercise)).passed
    assert judge.judge(other, solutions.solution(other)).passed


def test_two_hundred_seeds_give_as_many_sheets(monkeypatch, tmp_path):
    monkeypatch.setattr(variant, "VARIANTS_DIR", tmp_path)
    monkeypatch.setattr(scenario_files, "build_player", cache(scenario_files.build_player))
    exercise = model.find("changing-the-members/who-counts-whom")
    others = [variant.for_seed(exercise, seed) for seed in range(1901, 2101)]
    assert len({other.text("answer.txt") for other in others}) == 200
    assert len({other.hints for other in others}) == 200
    assert not judge.judge(others[-1], solutions.solution(others[-2])).passed


def test_a_hint_has_the_new_numbers():
    new = {"1": "2", "2": "3", "3": "1", "12": "437"}
    old = "Node 3 is in term 2: compact 1 12, deliver-msgs 1 drop=(2,3), v3; a is 97."
    assert variants.hint(old, new) == (
        "Node 1 is in term 2: compact 2 437, deliver-msgs 2 drop=(3,1), v1; a is 97."
    )
