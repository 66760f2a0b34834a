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


def build(root: Path) -> tuple[dict[str, str], dict[str, Any]]:
    """Returns the addresses and the pop-ups of the second chapter, by name."""
    subprocess.run([sys.executable, "-m", "sphinx", "-q", root, root / "out"], check=True)
    page = (root / "out/chapters/elections.html").read_text("utf-8")
    script = (root / "out/chapters/elections.names.js").read_text("utf-8")
    links = re.findall(r'<a class="x-name"[^>]* href="([^"]*)"[^>]*>(\w+)</a>', page)
    popups = json.loads(script.partition("=")[2].rstrip(";\n")).values()
    return {name: href for href, name in links}, {p["name"].split("::")[-1]: p for p in popups}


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
