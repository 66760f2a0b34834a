"""Tests how much of a scene is visible before the reader plays it."""

import json
import sys
from pathlib import Path

import pytest

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from book.scenes import drawing  # noqa: E402
from bookext import before  # noqa: E402

LANES = [{"id": str(i), "kind": "node", "state": "follower"} for i in (1, 2, 3)]
EVENTS: list[dict[str, object]] = [
    {"kind": "state", "lane": "1", "state": "leader", "term": 1},
    {"kind": "log", "lane": "1", "log": [1]},
    {"kind": "log", "lane": "2", "log": [1]},
    {"kind": "note", "text": "Node 3 is away."},
    {"kind": "crash", "lane": "1"},
    {"kind": "state", "lane": "2", "state": "candidate", "term": 2},
    {"kind": "note", "text": "And so on."},
]
SCENE = drawing.scene(
    "t",
    json.dumps(
        {
            "title": "t",
            "lanes": LANES,
            "events": [{"seq": i, **event} for i, event in enumerate(EVENTS, 1)],
        }
    ),
)


def test_the_initial_state_is_shown_by_default():
    assert before.until(SCENE, "Who leads?") == 4


@pytest.mark.parametrize(
    "question, line",
    [("In line 5 it crashes. Why?", 5), ("Is line 2, or one of lines 4 to 6, wrong?", 6)],
)
def test_lines_that_the_question_mentions_are_shown(question, line):
    assert before.until(SCENE, question) == line


def test_the_until_option_overrides_the_default():
    assert before.until(SCENE, "Who leads?", "5") == 5
    assert before.until(SCENE, "Who leads?", "all") == 7


def test_without_a_question_nothing_is_hidden():
    assert before.until(SCENE, "") == 7
    assert "until=" not in before.attributes(SCENE, 7)
    assert before.attributes(SCENE, 4).startswith('until="4" cluster style="--high:')


@pytest.mark.parametrize(
    "question, option, message",
    [
        ("", "3", "without a question"),
        ("Why?", "7", "must be all or a line number below 7"),
        ("Why?", "soon", "must be all"),
        ("What of line 6?", "5", "names line 6"),
    ],
)
def test_an_invalid_until_option_is_rejected(question, option, message):
    with pytest.raises(ValueError, match=message):
        before.until(SCENE, question, option)
