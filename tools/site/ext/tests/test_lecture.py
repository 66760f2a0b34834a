"""Tests the source of "Raft in 80 minutes": its timings, and where its pictures come from."""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tools"))

from book.checks.lecture import RUNS  # noqa: E402
from book.teaching import timings  # noqa: E402

SOURCE = (ROOT / f"{timings.LECTURE}.rst").read_text(encoding="utf-8")
SLIDES = re.split(r"^~+$", SOURCE, flags=re.MULTILINE)


def directives(text):
    return re.findall(r"^ *\.\. ([\w-]+)::", text, re.MULTILINE)


def test_every_slide_has_notes_and_their_minutes_add_up_to_80():
    assert all(directives(slide).count("speaker-notes") == 1 for slide in SLIDES)
    assert len(timings.opening_lecture()) == len(SLIDES)
    assert sum(timings.opening_lecture()) == 80


def test_every_picture_is_a_recorded_run_or_the_live_cluster():
    """The check tutorial-lecture compares each recording with a new run of the code."""
    words = {"wrong-rule", "right-rule", "ask", "speaker-notes"}
    others = [name for name in directives(SOURCE) if name not in {*words, "lecture-run"}]
    assert others == ["front-stage", "list-table"], "the only table is the summary"
    assert not re.search(r"^(?! *\.\. ).*::$|^ *[|+]|^=+ +=", SOURCE, re.MULTILINE)
    shown = set(re.findall(r"lecture-run:: (\S+)", SOURCE))
    assert shown == {file.stem for file in RUNS.parent.glob("*.json")}


def test_every_wrong_rule_is_asked_then_refuted_then_replaced():
    asked = [at for at, slide in enumerate(SLIDES) if "wrong-rule" in directives(slide)]
    assert asked
    for question, refutation, rule in (SLIDES[at : at + 3] for at in asked):
        [run] = re.findall(r"lecture-run:: \S+-wrong", question)
        assert "ask" in directives(question) and ":at: question" in question
        assert run in refutation and ":play:" in refutation
        assert "right-rule" in directives(rule) and re.search(r"lecture-run:: \S+-right", rule)
