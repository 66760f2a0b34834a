"""Builds two small chapters, and checks the links in their listings and the definitions."""

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

from book.common.paths import EXTENSIONS, ROOT

CONF = f"""
import sys
sys.path[:0] = [{str(EXTENSIONS)!r}, {str(ROOT / "tools")!r}]
from weave.pages.withheld import Task
extensions = ["weave.sphinx_ext", "bookext.name_links"]
weave_root = {str(ROOT)!r}
weave_source_pages = False
root_doc = "chapters/log"
"""
LOG = "Comparing logs\n==============\n\n.. newborn:: raft::RaftLog::isUpToDate\n"
ELECTIONS = """
Voting
======

.. newborn:: raft::Raft::handleVote

.. newborn:: raft::Raft::answerVote
   :logs:

.. newborn:: raft::Raft::canVoteFor
"""


def write_book(root: Path, settings: str = "") -> None:
    (root / "chapters").mkdir()
    (root / "conf.py").write_text(CONF + settings)
    (root / "chapters/log.rst").write_text(LOG)
    (root / "chapters/elections.rst").write_text(ELECTIONS)


def links_in(root: Path, slug: str) -> list[tuple[str, str, dict[str, Any]]]:
    """Builds the book, and returns the text, address and pop-up of each link in a chapter."""
    subprocess.run([sys.executable, "-m", "sphinx", "-q", root, root / "out"], check=True)
    page = (root / f"out/chapters/{slug}.html").read_text("utf-8")
    script = (root / f"out/chapters/{slug}.names.js").read_text("utf-8")
    links = re.findall(r'<a class="x-name"[^>]* data-name="(\d+)" href="([^"]*)">(\w+)</a>', page)
    popups = json.loads(script.partition("=")[2].rstrip(";\n"))
    assert set(popups) == {name for _, _, name in links}
    return [(name, href, popups[name][int(number)]) for number, href, name in links]


def build(root: Path) -> tuple[dict[str, str], dict[str, Any]]:
    """Returns the addresses and the pop-ups of the second chapter, by name."""
    links = links_in(root, "elections")
    return {name: href for name, href, _ in links}, {name: popup for name, _, popup in links}


def test_functions_of_the_same_name_have_their_own_popups(tmp_path: Path) -> None:
    write_book(tmp_path)
    callers = "\n.. newborn:: raft::RaftLog::lastIndex\n\n.. newborn:: raft::RaftLog::lastEntryId\n"
    (tmp_path / "chapters/log.rst").write_text(LOG + callers)
    found = [popup["name"] for name, _, popup in links_in(tmp_path, "log") if name == "lastIndex"]
    assert [*dict.fromkeys(found)] == ["raft::Storage::lastIndex", "raft::RaftLog::lastIndex"]


def test_a_name_links_to_its_step_until_the_other_chapter_folds_the_listing(tmp_path: Path) -> None:
    write_book(tmp_path)
    links, popups = build(tmp_path)
    assert links["isUpToDate"].startswith("log.html#x-")
    assert "Comparing logs" in popups["isUpToDate"]["label"]
    assert "fills" not in popups["isUpToDate"]
    assert popups["canVoteFor"]["fills"][0]["id"].startswith("elections/")
    assert "return" not in "".join(popups["canVoteFor"]["signature"])

    (tmp_path / "chapters/log.rst").write_text(LOG + "   :fold: Routine\n")
    links, _ = build(tmp_path)
    assert re.fullmatch(r"\.\./source/\w+\.html#code-raft-.*-L\d+", links["isUpToDate"])


def test_a_handout_has_only_the_definitions_that_it_prints(tmp_path: Path) -> None:
    task = 'Task("Vote", "Yours", "chapters/elections", "", ("raft::Raft::canVoteFor",))'
    write_book(tmp_path, f"weave_withheld = [{task}]")
    links, popups = build(tmp_path)
    assert set(links) == set(popups) == {"answerVote", "isUpToDate"}
