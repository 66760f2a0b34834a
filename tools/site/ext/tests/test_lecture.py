"""Tests the sources of the lectures.

A lecturer may reword, add, move or delete slides and must still be able to publish, so no test may
depend on which slides there are, on their order or on their total time.
"""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "tools"))

from book.checks.lecture import RUNS  # noqa: E402
from book.teaching import timings  # noqa: E402

SOURCE = (ROOT / f"{timings.LECTURE}.rst").read_text(encoding="utf-8")


def arguments(directive: str, text: str = SOURCE) -> list[str]:
    return re.findall(rf"^ *\.\. {directive}:: *(.*)", text, re.MULTILINE)


def test_the_syllabi_count_the_minutes_of_all_speaker_notes() -> None:
    assert len(timings.opening_lecture()) == len(arguments("speaker-notes"))


def test_every_run_on_a_slide_is_recorded() -> None:
    """The check tutorial-lecture compares each recording with a new run of the code."""
    assert set(arguments("lecture-run")) <= {file.stem for file in RUNS.parent.glob("*.json")}


def test_every_borrowed_slide_names_a_figure_or_a_section_of_its_page() -> None:
    """The build reports this too, but only if it writes the decks."""
    for lecture in timings.LECTURES:
        for borrowed in arguments("slide-of", (ROOT / f"{lecture}.rst").read_text("utf-8")):
            page, name = borrowed.split()
            text = (ROOT / f"{page}.rst").read_text("utf-8")
            titles = re.findall(r"^(.+)\n-+$", text, re.MULTILINE)
            anchors = [title.lower().replace(" ", "-") for title in titles]
            assert name in anchors + arguments("(?:picture|interactive|scene)", text), borrowed
