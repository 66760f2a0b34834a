"""Tests that the scripts' texts are extracted for translation, and that translations are used."""

import json
import re
import shutil
import sys
from pathlib import Path

import pytest

TOOLS = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(TOOLS))

from book.scenes import drawing  # noqa: E402
from book.translation import sources  # noqa: E402

MARKED = re.compile(r'\b(?:N?_\(|ngettext\(|pgettext\(\s*"[^"]+",)\s*("(?:[^"\\]|\\.)*")')
TRACE = json.dumps(
    {
        "title": "One waits",
        "lanes": [{"id": "a", "label": "node 1"}],
        "events": [{"seq": 1, "kind": "park", "lane": "a"}],
    }
)


@pytest.mark.skipif(not shutil.which("xgettext"), reason="xgettext is not installed")
def test_xgettext_finds_every_text_that_is_marked():
    """After a regular expression such as /[a/]"/, xgettext silently skips the rest of the file."""
    marked = {
        json.loads(literal): path.name
        for path in TOOLS.rglob("*.js")
        for literal in MARKED.findall(re.sub(r"(?m)^\s*//.*", "", path.read_text("utf-8")))
    }
    found = {entry.english for entry in sources.scripts()}
    lost = {name for text, name in marked.items() if text not in found}
    assert len(marked) > 500 and not lost, "write \\x2f for a slash in a pattern's brackets"


def test_a_trace_is_drawn_with_the_translations_from_a_table():
    assert drawing.texts({"one": TRACE}) == {"one": ["One waits"]}
    words = {"One waits": "等待", "node {id}": "节点 {id}", "{who} waits": "{who} 在等"}
    scene = drawing.scene("one", TRACE, words)
    assert (scene.title, scene.sentences[0]["words"]) == ("等待", "节点 1 在等")
    assert ">节点 1</text>" in scene.narrow
