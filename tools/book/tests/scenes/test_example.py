"""What `./book example --tree` says below a run."""

import json

import pytest

from book.common.paths import ROOT
from book.scenes import example, story_program
from weave.pages import stories

BARE = "examples/leases.cpp:7: Value of: isEarly\n  Actual: true\nExpected: false\n"


@pytest.fixture
def verdict(capsys, monkeypatch):
    monkeypatch.chdir(ROOT)

    def of(run, failure="", last_line=""):
        lines = stories.output(ROOT, "leases", run, "")
        lines[-1] = last_line or lines[-1]
        records = [("FAILURE", json.dumps(failure))] if failure else []
        example._print_verdict(story_program.Played(not failure, lines, records), "leases", run)
        return capsys.readouterr().out

    return of


def test_a_run_that_is_meant_to_show_harm_says_so(verdict):
    assert verdict("new-leader") == "✓ This run ends as it should.\n"
    assert "meant to show the harm. It does." in verdict("count-from-grant")
    assert "meant to show the harm, but" in verdict("count-from-grant", BARE)


def test_a_sentence_or_a_different_output_replaces_the_values(verdict):
    explained = verdict("new-leader", f"{BARE}The lock must stay hers.")
    assert "The lock must stay hers.\n" in explained and "isEarly" not in explained
    different = verdict("new-leader", BARE, "the lock is free")
    assert "your code:   the lock is free\n  book's code: 13.0 s: the lock is Ada's" in different
    assert "isEarly" not in different and "at examples/leases.cpp:7." in different
    assert "Value of: isEarly" in verdict("new-leader", BARE)


def test_every_mark_of_harm_is_recognized():
    for path in story_program.SOURCES.glob("*.cpp"):
        text = path.read_text(encoding="utf-8")
        marked = [r for r in story_program.runs(text) if stories.shows_harm(ROOT, path.stem, r)]
        assert len(marked) == text.count("// shows harm"), path.name
