"""Dates, course files, file names and scenarios as people type them."""

from datetime import datetime
from zoneinfo import ZoneInfo

import pytest

from book.grading import course, dates, handed_in, lateness
from book.scenes import invisible

BERLIN = ZoneInfo("Europe/Berlin")
TIME = datetime(2026, 11, 2, 21, 30, tzinfo=BERLIN)
ITEM = '[[exercise]]\nid = "majorities/bars-and-blanks"\n'


@pytest.mark.parametrize(
    "text",
    [
        *("2026-11-02 21:30", "2026/11/02 21:30", "2026.11.02 21:30", "2026-11-2 9:30 pm"),
        *("2 Nov 2026 21:30", "November 2nd, 2026 at 9:30\u202fPM", "2-Nov-26 21:30"),
        *("02.11.2026 21:30", "2.11.26 21:30", "2. 11. 2026, 21.30 Uhr", "2 Nov 2026 9.30pm"),
        *("Monday, 2 November 2026, 9:30 PM", "Mon, 02 Nov 2026 20:30:00 GMT"),
        *("2026-11-02 21:30 CET", "2 Nov 2026 22:30 GMT+2", "2026-11-02 15:30 EST"),
        *("2026-11-02 12:30:00 -0800", "46328.895833", "46328,895833", "1793651400"),
    ],
)
def test_a_date_is_read_in_any_unambiguous_spelling(text):
    read = dates.parse(text, BERLIN, near=TIME)
    assert not read.date_only
    assert read.time.replace(tzinfo=read.time.tzinfo or BERLIN) == TIME


@pytest.mark.parametrize("text", ["13/11/2026", "11/13/2026", "2026-11-13", "13 Nov 2026"])
def test_a_date_without_a_time_is_marked(text):
    assert dates.parse(text) == dates.Moment(datetime(2026, 11, 13), date_only=True)


@pytest.mark.parametrize(
    "text, words",
    [
        *((each, "can mean") for each in ("02/11/2026 21:30", "11-2-2026 21:30", "2/11/26 21:30")),
        *((each, "not a complete date") for each in ("2 Nov 21:30", "21:30", "Nov 2026", "late")),
        ("31.11.2026 10:00", "not a complete date"),
        ("11.13.2026 10:00", "not a complete date"),
        ("2026-11-02 21:30 IST", "ambiguous time zone IST"),
    ],
)
def test_a_date_is_never_guessed(text, words):
    with pytest.raises(ValueError, match=words):
        dates.parse(text, BERLIN, near=TIME)


def loaded(folder, text):
    (folder / "course.toml").write_text(text, encoding="utf-8")
    return course.load(folder / "course.toml", submitted_at={})


@pytest.mark.parametrize(
    "due",
    ["2026-11-02T21:30:00", "2026-11-02 21:30  # Monday", '"2 Nov 2026 21:30"', "2.11.2026 21:30"],
)
def test_a_due_date_is_read_in_the_zone_of_the_course(tmp_path, due):
    for text in (f"due = {due}\n{ITEM}", f"{ITEM}due\u00a0= {due}\n"):
        assert loaded(tmp_path, f'zone = "Europe/Berlin"\n{text}').items[0].due == TIME


def test_the_handout_states_the_rules_for_late_work(tmp_path):
    rules = f"due = {TIME.isoformat()}\nfree_days = 1\nlate_budget = 3\nlate_loss = 20\n"
    text = lateness.rules(loaded(tmp_path, rules + ITEM))
    assert all(part in text for part in ("this sheet: 1.", "together: 3 more.", "costs 20 %"))
    assert lateness.rules(loaded(tmp_path, ITEM)) == ""


def test_an_answer_is_found_in_any_letter_case(tmp_path):
    (tmp_path / "one").mkdir()
    (tmp_path / "one" / "Answer.TXT").write_text("7")
    assert handed_in.files(tmp_path, "one", ["answer.txt"]) == {"answer.txt": "7"}
    assert handed_in.describe_ignored(tmp_path / "one", ["answer.txt"]) == ""


def test_invisible_characters_are_shown_from_the_failing_directive_onward(tmp_path):
    file = tmp_path / "s.txt"
    file.write_text("tick 1 \n----\nok\n\ncampaign\t1\n----\nok\u00a0 \r\n", encoding="utf-8")
    notes = invisible.notes(file, f"{file}:5: campaign: unknown command")
    assert [note.rpartition(": ")[2] for note in notes] == [
        "campaign<tab>1",
        "ok<no-break space><space>",
    ]
