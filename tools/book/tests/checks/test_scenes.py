"""The check `scenes` fails when a committed trace is not what the code prints."""

import json
from pathlib import Path

import pytest

from book.checks import scenes
from book.checks.outcome import Context
from book.common.paths import SCENES

TRACE = (SCENES / "one_entry.json").read_text(encoding="utf-8")


@pytest.fixture
def traces(monkeypatch, tmp_path):
    """One scene, whose program prints TRACE. Returns the directory of the golden files."""
    monkeypatch.setattr(scenes, "SCENES", tmp_path)
    monkeypatch.setattr(scenes, "FIGURES", tmp_path / "recordings")
    monkeypatch.setattr(scenes, "stage_tree", lambda: tmp_path)
    monkeypatch.setattr(scenes.pictures, "build_programs", lambda *_, **__: tmp_path)
    monkeypatch.setattr(scenes.pictures, "names", lambda _: ["example"])
    monkeypatch.setattr(scenes.pictures, "run", lambda *_: TRACE)
    return tmp_path


def test_a_missing_trace_fails_until_it_is_recorded(traces):
    assert "example.json is missing" in scenes.check(Context()).log
    assert scenes.check(Context(rewrite=True)).ok
    assert (traces / "example.json").read_text(encoding="utf-8") == TRACE
    assert scenes.check(Context()).passed == 1


@pytest.mark.parametrize("edited", [TRACE.replace("MsgApp", "MsgVote", 1), TRACE + "\n", ""])
def test_a_trace_that_differs_from_the_run_fails(traces, edited):
    (traces / "example.json").write_text(edited, encoding="utf-8")
    outcome = scenes.check(Context())
    assert outcome.failed == 1 and "example.json:" in outcome.log and "--rewrite" in outcome.log


def test_a_trace_without_a_scene_fails_and_rewrite_deletes_it(traces):
    for name in ("example", "removed"):
        (traces / f"{name}.json").write_text(TRACE, encoding="utf-8")
    assert "removed.json belongs to no scene" in scenes.check(Context()).log
    assert scenes.check(Context(rewrite=True)).ok and not (traces / "removed.json").exists()


def test_a_scene_that_is_not_deterministic_is_not_recorded(traces, monkeypatch):
    runs = iter([TRACE, TRACE + "\n", TRACE])
    monkeypatch.setattr(scenes.pictures, "run", lambda *_: next(runs))
    assert "not deterministic" in scenes.check(Context(rewrite=True)).log
    assert not (traces / "example.json").exists()


def test_the_recording_of_a_figure_is_compared_with_its_run(traces, monkeypatch):
    monkeypatch.setattr(scenes.pictures, "figure_names", lambda _: ["sectors"])
    assert scenes.check(Context(rewrite=True)).passed == 2
    (traces / "recordings" / "sectors.json").write_text("{}\n", encoding="utf-8")
    (traces / "recordings" / "removed.json").write_text("{}\n", encoding="utf-8")
    outcome = scenes.check(Context())
    assert outcome.failed == 2 and "sectors.json:1:" in outcome.log
    assert "removed.json belongs to no scene" in outcome.log


@pytest.mark.parametrize(
    ("field", "stale"),
    [("log", [1]), ("commit", 0), ("term", 3), ("state", "follower"), ("unwritten", 1)],
)
def test_a_card_that_contradicts_a_line_fails_even_with_rewrite(
    traces: Path, monkeypatch: pytest.MonkeyPatch, field: str, stale: object
) -> None:
    trace = json.loads((SCENES / "figure_8_overwritten.json").read_text(encoding="utf-8"))
    monkeypatch.setattr(scenes.pictures, "run", lambda *_: json.dumps(trace))
    assert scenes.check(Context(rewrite=True)).ok
    for card in trace["cards"]:
        card[field] = stale
    assert "contradicts the card" in scenes.check(Context(rewrite=True)).log
    del trace["cards"]
    assert "has no card" in scenes.check(Context(rewrite=True)).log
