"""Tests the progress of the reader's own tree that `./book read` shows on a chapter's page."""

import shutil
import urllib.request
from dataclasses import replace

import pytest

from book.common.refusal import Refusal
from book.exercises import workspace
from book.own import commands, folder, stubbing
from book.serving import tree
from book.serving.live import LiveSite
from book.tests.serving.test_server import start
from weave import story

__all__ = ["start"]


@pytest.fixture
def own(tmp_path, monkeypatch):
    monkeypatch.setattr(folder, "PRACTICE", tmp_path / "practice")
    monkeypatch.setattr(folder, "DEFAULT", tmp_path / "practice" / "own")
    assert tree.progress_text("channels") == ""  # there is no tree yet
    commands.start(tmp_path / "mine", "")
    return folder.read(tmp_path / "mine")


def test_each_chapter_shows_the_trees_progress(own):
    count = len(own.stubs())
    assert tree.progress_text("channels") == f"Your tree: {count} to write"
    assert tree.progress_text("elections") == "Your tree: has not reached this chapter"
    assert tree.progress_text("life-of-a-put") == tree.progress_text("no-such-chapter") == ""
    for path, book in workspace.tree(own.stage.name).items():
        if path.endswith((".cpp", ".hpp")):
            own.write(path, stubbing.filled(own.text(path), book))
    assert tree.progress_text("channels") == "Your tree: all written"


def test_stubs_written_under_an_earlier_title_still_count(own):
    count = len(own.stubs())
    for path, text in own.sources().items():
        own.write(path, text.replace(f'"{own.chapter}"', '"Channels"'))
    assert own.count_stubs(own.chapter) == 0
    assert tree.progress_text("channels") == f"Your tree: {count} to write"


def test_a_sharing_chapter_counts_the_stubs_of_the_whole_stage(own, monkeypatch) -> None:
    loaded = story.load()
    sharer = story.Chapter(0, 1, "sharer", "Sharer", shares=own.stage.name)
    monkeypatch.setattr(story, "load", lambda: replace(loaded, chapters=(*loaded.chapters, sharer)))
    assert tree.progress_text("sharer") == f"Your tree: {len(own.stubs())} to write"


def test_a_missing_or_damaged_tree_shows_no_progress(own):
    (own.path / folder.STATE).write_text("{")
    with pytest.raises(Refusal):
        folder.read(own.path)
    assert tree.progress_text("channels") == ""
    shutil.rmtree(own.path)
    assert tree.progress_text("channels") == ""


def test_only_the_reading_server_answers(own, start):
    url = "/__book/tree/chapters/channels.html"
    with urllib.request.urlopen(start(LiveSite()) + url, timeout=20) as answer:
        assert answer.read().endswith(b" to write")
    with pytest.raises(urllib.error.HTTPError):
        urllib.request.urlopen(start() + url, timeout=20)
