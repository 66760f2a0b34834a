"""Which exercises stand in the page with an editor, and what goes with their pages."""

import json
import re
import shutil
import sys
from pathlib import Path

import pytest

EXT = Path(__file__).resolve().parents[1]
ROOT = EXT.parents[2]
sys.path[:0] = [str(EXT), str(ROOT / "tools")]

from test_play import App  # noqa: E402

from book.exercises import model  # noqa: E402
from bookext import practice  # noqa: E402

MINE = ROOT / "exercises" / "talking-to-a-cluster"


def told(folder):
    [node] = practice.editor(model.load(folder))
    found = re.fullmatch(
        r'<raft-exercise(?: class="code")? style="--rows:(\d+)">'
        r'<script type="application/json">(.*)</script></raft-exercise>',
        node.astext(),
    )
    return int(found[1]), json.loads(found[2])


def test_the_page_is_told_what_the_terminal_judges_by():
    rows, data = told(MINE / "the-shorter-log-leads")
    assert rows in practice.ROWS
    assert data["id"] == "talking-to-a-cluster/the-shorter-log-leads"
    assert {
        "name": "node 2 leads",
        "ask": "raft-state",
        "finds": ["^2: StateLeader ", "m"],
        "lacks": [],
    } in data["expects"]
    assert told(MINE / "one-beat")[1]["files"]["answer.txt"].count("__") > 10


def test_code_has_an_editor_unless_it_needs_a_native_library():
    _, data = told(MINE / "a-probe-without-end")
    assert data["pack"].endswith("a-probe-without-end.tar.gz") and "sizes" not in data
    assert practice.editor(model.find("database-file/the-same-store-on-lmdb")) == []


@pytest.mark.parametrize(
    "name", ["channels/the-other-half", "one-thread-owns-everything/both-hands-full"]
)
def test_the_page_is_told_which_programs_have_threads(name):
    assert told(ROOT / "exercises" / name)[1]["threads"]


def test_a_play_that_a_program_judges_is_a_text():
    play = ROOT / "exercises/elections/four-voters-no-leader"
    assert list(told(play)[1]["files"]) == ["answer.txt"]
    assert 'class="code"' not in practice.editor(model.load(play))[0].astext()


@pytest.mark.parametrize("words", ["</script>", "<!--"])
def test_no_text_ends_the_script(tmp_path, words):
    place = tmp_path / "15-talking" / "mine"
    shutil.copytree(MINE / "one-beat", place)
    (place / "answer.txt").write_text(words)
    assert told(place)[1]["files"]["answer.txt"] == words


def test_only_pages_with_exercises_load_their_scripts():
    app = App()
    practice.page(app, "a", "page.html", {"body": "<article></article>"}, None)
    assert app.asked == []
    practice.page(app, "a", "page.html", {"body": "<raft-exercise></raft-exercise>"}, None)
    assert ("play/exercises/start.js", {"type": "module"}) in app.asked
    assert ("play/exercises/code.css", {}) not in app.asked
    practice.page(
        app, "a", "page.html", {"body": '<raft-exercise class="code"></raft-exercise>'}, None
    )
    assert ("play/exercises/code.css", {}) in app.asked
