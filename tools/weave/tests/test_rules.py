"""Tests that the cases of the message dispatch and their descriptions match one to one."""

from typing import Any

import pytest

from weave.errors import WeaveError
from weave.pages import rules
from weave.trees.history import History


@pytest.fixture(scope="module")
def history() -> History:
    return History()


def test_dispatch_maps_each_message_to_its_handler(history: History) -> None:
    cases = rules.dispatch(history, history.story.last, "leader")
    assert cases["MsgProp"] == "handleProposal"
    assert cases["MsgSnapStatus"] == "handleSnapStatus", "from the second switch"
    assert cases["MsgForgetLeader"] == "", "a case that does nothing"
    assert rules.OTHERS not in cases
    early = rules.dispatch(history, history.story.stage("ELECTION"), "leader")
    assert "MsgSnapStatus" not in early


def test_new_rules_lists_only_what_a_stage_adds(history: History) -> None:
    stage = history.story.stage("TRANSFER")
    added = {(rule.part, rule.messages) for rule in rules.new_rules(history, [stage])}
    assert ("follower", ("MsgTimeoutNow",)) in added
    assert ("follower", ("MsgSnap",)) not in added


def _without(descriptions: dict[str, Any]) -> None:
    del descriptions["follower"]["MsgApp"]


def _unknown(descriptions: dict[str, Any]) -> None:
    descriptions["follower"]["MsgBeat"] = {"ELECTION": "Nothing."}


def _early(descriptions: dict[str, Any]) -> None:
    descriptions["follower"]["MsgSnap"] = {"ELECTION": "Nothing."}


@pytest.mark.parametrize(
    "change, message",
    [
        (_without, "MsgApp has a case in the code, but no description"),
        (_unknown, "MsgBeat has a description, but no case"),
        (_early, "MsgSnap has no case at ELECTION"),
    ],
)
def test_a_mismatch_of_cases_and_descriptions_is_an_error(
    history: History, monkeypatch: pytest.MonkeyPatch, change: Any, message: str
) -> None:
    descriptions = rules._load_descriptions(history)
    change(descriptions)
    monkeypatch.setattr(rules, "_load_descriptions", lambda _: descriptions)
    with pytest.raises(WeaveError, match=message):
        rules.rules(history, "follower")
