"""The tutorial's excerpts are whole declarations, and its pages give no solution away."""

import re

import pytest

pytest.importorskip("sphinx")

from book.common.paths import ROOT
from book.exercises import steps
from bookext.evening import declaration

TEXT = """struct Raft {
  int votes = 0;  // Mine.
  // Counts the votes.
  // Twice.
  int count(int all) {
    if (all) {
      int votes = 1;
    }
  }
  bool brief() { return count(1); }
};
"""


def test_a_declaration_comes_with_its_comment_and_ends_with_its_block():
    lines = TEXT.splitlines()
    assert declaration("votes", TEXT, "  ")[0] == lines[1]
    assert declaration("count", TEXT, "  ")[0].splitlines() == lines[2:9]
    assert declaration("brief", TEXT, "  ")[0] == lines[9]
    assert declaration("Raft", TEXT, "")[0] == TEXT.rstrip()
    assert declaration("all", TEXT, "  ") is None


@pytest.mark.parametrize("step", steps.all_steps(), ids=steps.milestone)
def test_a_page_opens_with_a_failure_and_plays_every_recorded_run(step):
    page = (ROOT / f"{steps.page_of(step)}.rst").read_text()
    used = re.findall(r"^\.\. evening-(\w+)::(.*)", page, re.MULTILINE)
    assert used[0] == ("run", " opening")
    assert [name.strip() for kind, name in used if kind == "run"] == [r.name for r in step.shown]
