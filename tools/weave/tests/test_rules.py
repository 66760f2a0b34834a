"""etcd's rules: each case of the dispatch has its words, and no words are left over."""

from __future__ import annotations

from typing import Any

import pytest

from weave.errors import WeaveError
from weave.pages import rules
from weave.trees.history import History


@pytest.fixture(scope="module")
def history() -> History:
    return History()


def test_a_dispatch_names_who_takes_each_message(history: History) -> None:
    cases = rules.dispatch(history, history.story.last, "leader")
    assert cases["MsgProp"] == "handleProposal"
    assert cases["MsgSnapStatus"] == "handleSnapStatus", "from the second switch"
    assert cases["MsgForgetLeader"] == "", "a case that does nothing"
    assert rules.OTHERS not in cases
    early = rules.dispatch(history, history.story.stage("ELECTION"), "leader")
    assert "MsgSnapStatus" not in early


def test_rules_grow_with_the_story(history: History) -> None:
    stage = history.story.stage("TRANSFER")
    added = {(rule.part, rule.messages) for rule in rules.new_rules(history, [stage])}
    assert ("follower", ("MsgTimeoutNow",)) in added
    assert ("follower", ("MsgSnap",)) not in added


def _without(words: dict[str, Any]) -> None:
    del words["follower"]["MsgApp"]


def _unknown(words: dict[str, Any]) -> None:
    words["follower"]["MsgBeat"] = {"ELECTION": "Nothing."}


def _early(words: dict[str, Any]) -> None:
    words["follower"]["MsgSnap"] = {"ELECTION": "Nothing."}


@pytest.mark.parametrize(
    "change, says",
    [
        (_without, "MsgApp has a case in the code, but no description"),
        (_unknown, "MsgBeat has a description, but no case"),
        (_early, "MsgSnap has no case at ELECTION"),
    ],
)
def test_words_and_cases_belong_together(
    history: History, monkeypatch: pytest.MonkeyPatch, change: Any, says: str
) -> None:
    words = rules._words(history)
    change(words)
    monkeypatch.setattr(rules, "_words", lambda _: words)
    with pytest.raises(WeaveError, match=says):
        rules.rules(history, "follower")
