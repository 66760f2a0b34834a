"""Tests the incident lab: the selection of log lines, the validation of incidents, and the sheets.

The check `incidents` verifies that the scenario files match the Raft core's output.
"""

import re
from pathlib import Path

import pytest

from book.common.refusal import Refusal
from book.teaching import incident_log, incident_sheets, incidents, notation
from weave.pages import rst

EVERY = incidents.load_all()
RUN = """\
# The cause, which students must not see.
partition 3
----
ok

SELECTORS
propose 1 red
----
ok

stabilize
----
> 1 handling Ready
  Ready MustSync=false:
  ReadStates [{12 [97]}]
  CommittedEntries:
  1/12 EntryNormal "red"
  Messages:
  1->3 MsgApp Term:1 Log:1/11 Entries:[
    1/12 EntryNormal "red"
    1/13 EntryNormal "green"
  ]
> 3 receiving messages
  lost, cut off: 1->3 MsgApp Term:1 Log:1/11 Entries:[
    1/12 EntryNormal "red"
    1/13 EntryNormal "green"
  ]
  INFO 3 became follower at term 1
  DEBUG 3 no progress available for 4
"""
SENT = '1->3 MsgApp Term:1 Log:1/11 Entries:[ 1/12 EntryNormal "red" 1/13 EntryNormal "green" ]'
FOLLOWS = "INFO 3 became follower at term 1"


@pytest.mark.parametrize(
    "selectors, lines",
    [
        ("# log: lines", [FOLLOWS]),
        ("# log: debug", ["DEBUG 3 no progress available for 4"]),
        ("# log: asked", ["$ propose 1 red"]),
        ("# log: applied", ['1 applies 1/12 EntryNormal "red"']),
        ("# log: reads", ["1 hands out ReadStates [{12 [97]}]"]),
        ("# log: MsgApp", [SENT]),
        ("# log: MsgApp lost", [f"{SENT} (never arrives)"]),
        ("# log: lines debug\n# without: nothing | progress", [FOLLOWS]),
        ("# log: lines\n# Why it fails.\n# note: Later.", ["# Later.", FOLLOWS]),
    ],
)
def test_a_log_has_the_selected_lines(selectors: str, lines: list[str]) -> None:
    assert incident_log.extract(RUN.replace("SELECTORS", selectors), "run.txt").log == lines


def test_the_cure_is_no_part_of_the_log() -> None:
    text = RUN.replace("SELECTORS", "# log: asked").replace("stabilize", "# cure: lines\nstabilize")
    assert incident_log.extract(text, "run.txt") == incident_log.Logs(
        ["$ propose 1 red"], [FOLLOWS]
    )


@pytest.mark.parametrize(
    "selectors, words",
    [("# note: Later.", "selects no log output"), ("# log: line", "did you mean lines")],
)
def test_selectors_that_match_nothing_are_rejected(selectors: str, words: str) -> None:
    with pytest.raises(Refusal, match=words):
        incident_log.extract(RUN.replace("SELECTORS", selectors), "run.txt")


def test_there_are_twenty_incidents_with_distinct_issues_and_six_points_each() -> None:
    assert len({each.issue for each in EVERY}) == len(EVERY) == 20
    assert {each.points for each in EVERY} == {6}


@pytest.mark.parametrize("incident", EVERY, ids=lambda each: each.name)
def test_a_log_is_short_and_names_no_fault(incident: incidents.Incident) -> None:
    assert len(incident.logs.log) <= 40
    faults = r"\$ (crash|partition|deliver-msgs)|dropped: |lost, "
    assert not re.search(faults, "\n".join(incident.logs.log))


@pytest.mark.parametrize(
    "change, words",
    [
        ({"says": "a learner may lead"}, "does not say `a learner may lead`"),
        ({"section": "Symptoms"}, "`Symptoms` of .* does not say"),
        ({"section": "Symptom"}, "did you mean Symptoms"),
        ({"clue": "match=99"}, "no line of the log says"),
        ({"issue": "etcd#3505"}, "is not the address of an issue"),
        ({"run": "true"}, "one of real, staged, avoided"),
        ({"clue": ""}, "lacks :clue:"),
    ],
)
def test_the_references_of_an_incident_are_validated(change: dict[str, str], words: str) -> None:
    page = rst.read(incidents.FOLDER / "level-1.rst", incidents.ROOT)
    directive = next(each for each in page.directives if each.name == incidents.DIRECTIVE)
    with pytest.raises(Refusal, match=words):
        incidents.incident(
            directive.argument, directive.options | change, directive.content, "page.rst:1"
        )


def test_only_the_teachers_sheet_has_answers(tmp_path: Path) -> None:
    incident_sheets.write(tmp_path, [], None)
    questions, answers = (
        (tmp_path / name).read_text(encoding="utf-8") for name in incident_sheets.SHEETS
    )
    assert questions.startswith("20 incidents, 120 points")
    assert "``" not in questions + answers and ":issue:" not in answers
    for each in EVERY:
        assert each.title in questions and all(line in questions for line in each.logs.log)
        cause = notation.plain(each.parts["Cause"]).strip()
        for secret in (each.issue, f'"{each.section}"', cause, incidents.KINDS[each.kind]):
            assert secret in answers and secret not in questions


def test_incidents_are_chosen_by_name_or_by_chapter() -> None:
    last, first = EVERY[-1], EVERY[0]
    assert incident_sheets.chosen(EVERY, [last.name, first.name, last.name], None) == [last, first]
    early = incident_sheets.chosen(EVERY, [], "elections")
    assert {each.chapter for each in early} == {"front-door", "storage", "elections"}


@pytest.mark.parametrize(
    "names, through, words",
    [
        (["the-old-server-stop"], None, "did you mean the-old-servers-stop"),
        ([], "channels", "the first is in front-door"),
        (["the-old-servers-stop"], "ready", "cannot be combined"),
    ],
)
def test_a_mistake_writes_nothing(
    tmp_path: Path, names: list[str], through: str | None, words: str
) -> None:
    with pytest.raises(Refusal, match=words):
        incident_sheets.write(tmp_path / "lab", names, through)
    assert not (tmp_path / "lab").exists()


def test_a_folder_with_files_is_left_alone(tmp_path: Path) -> None:
    (tmp_path / "answers.txt").write_text("mine", encoding="utf-8")
    with pytest.raises(Refusal, match="is not empty"):
        incident_sheets.write(tmp_path, [], None)


@pytest.mark.parametrize("incident", EVERY, ids=lambda each: each.name)
def test_a_log_with_a_rejected_vote_shows_the_votes_that_elect(
    incident: incidents.Incident,
) -> None:
    log = "\n".join(incident.logs.log)
    elected = re.findall(r"(\d) became leader at term (\d+)", log)
    for node, term in elected if "rejected MsgVote" in log else []:
        assert re.search(rf"cast MsgVote for {node} .* at term {term}$", log, re.MULTILINE)


def test_the_sheet_explains_every_request_and_has_no_emphasis(tmp_path: Path) -> None:
    incident_sheets.write(tmp_path, [], None)
    sheet = (tmp_path / "incidents.txt").read_text(encoding="utf-8")
    for request in set(re.findall(r"\d  \$ ([a-z-]+)", sheet)):
        assert f"\n  {request} " in sheet
    assert "*" not in sheet
