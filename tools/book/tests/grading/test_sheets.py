"""Generated sheets stand alone, and give away neither answers nor credentials."""

from collections import defaultdict
from html import escape
from pathlib import Path
from unittest.mock import Mock

import pytest

from book.checks import handouts
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model, steps, workspace
from book.grading import course, handout, handout_pages, origin, plans
from book.teaching.syllabus import Row, Syllabus
from weave.trees.history import History

STEP = '[[exercise]]\nid = "evening/store"\n'
VOTE = "elections/whom-to-vote-for"


def sheet(folder: Path, text: str) -> Path:
    workspace.write(folder, {"sheet.toml": text})
    return folder / "sheet.toml"


@pytest.mark.parametrize(
    "remote, public",
    [
        ("https://ann:secret@example.org/a/b.git", "https://example.org/a/b.git"),
        ("https://ann:se@cret@example.org:8443/b?token=secret", "https://example.org:8443/b"),
        ("ssh://ann@example.org/b", "ssh://example.org/b"),
        ("git@example.org:a/b.git", "git@example.org:a/b.git"),
        ("git@github.com:a/b.git", "https://github.com/a/b"),
        ("https://ann:12/secret@example.org/b", ""),
        ("/home/ann/book", ""),
        ("file:///home/ann/book", ""),
    ],
)
def test_an_address_loses_its_credentials(remote: str, public: str) -> None:
    assert origin.public_address(remote) == public


def test_a_handout_of_text_names_the_book_and_installs_no_compiler(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    groups: list[str] = []
    monkeypatch.setattr(handout.install, "ensure", groups.append)
    monkeypatch.setattr(origin, "remote", lambda: "https://secret@example.org/b")
    monkeypatch.setattr(origin, "commit", lambda: "abc123")
    handout.write(sheet(tmp_path, f"seed = 7\n{STEP}"), tmp_path / "out", lambda *_: None)
    readme = (tmp_path / "out/README.md").read_text()
    assert "git clone https://example.org/b " in readme and "git checkout abc123" in readme
    assert groups == ["text"]


@pytest.mark.parametrize("step, name", [(1, "store"), (6, "exactly-once")])
def test_a_page_with_a_solved_step_is_refused(tmp_path: Path, step: int, name: str) -> None:
    solved = "\n".join(steps.solved_functions(steps.all_steps()[step - 1]).values())
    file = sheet(tmp_path, f'later = ["evening/exactly-once"]\n{STEP}')
    page = {"a.html": escape(solved)}
    with pytest.raises(Refusal, match=f"contains the answer to evening/{name}"):
        handout.write(file, tmp_path / "out", lambda _f, _c, path: workspace.write(path, page))


def test_sheets_have_their_pages_their_later_exercises_and_weighted_points(tmp_path: Path) -> None:
    rows = (
        Row(("evening/store", "life-of-a-put"), ("log",), ("commit",)),
        Row(("evening/elections",), (), ("commit", "store", "snapshots")),
    )
    workspace.write(tmp_path, plans.files("short", Syllabus(rows)))
    first = course.load(tmp_path / "sheet-1.toml")
    pages = "docs/what-raft-is-for docs/evening/store chapters/life-of-a-put chapters/log"
    assert handout_pages.main_pages(first) == pages.split()
    assert [each.id for each in first.later] == ["evening/elections"]
    assert len(course.load(tmp_path / "project-commit.toml").later) == 2
    items = course.load(tmp_path / "course.toml").items
    assert [item.points for item in items if item.milestone] == [300, 60, 600]
    old = course.load(sheet(tmp_path, '[[exercise]]\nid = "project/store"\n'))
    assert old.items[0].points == 100


def test_the_check_finds_a_later_answer_unless_the_page_withholds_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    loaded = course.load(sheet(tmp_path, f'chapters = ["elections"]\nlater = ["{VOTE}"]\n{STEP}'))
    history = History(ROOT)
    assert not handouts.leaks(loaded, defaultdict(str), history)
    monkeypatch.setattr(handout_pages, "tasks", lambda *_: [])
    assert handouts.leaks(loaded, defaultdict(str), history) == [
        f"chapters/elections contains the answer to {VOTE}"
    ]


def test_the_check_finds_leaks_in_starters_pages_scripts_and_the_readme(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Two exercises of the chapter edit the same file. The other leaks are planted."""
    plan = Syllabus((Row(("giving-up-politely",)),))
    exercise = model.find("giving-up-politely/the-end")
    answer = handout.answers(exercise)[0]

    def leaking_sphinx(site: Path, doctrees: Path, course: Path) -> Mock:
        planted = {"chapters/giving-up-politely.html": escape(answer), "_static/a.js": answer}
        workspace.write(site, planted)
        return Mock(ok=True)

    monkeypatch.setattr(handouts.syllabus, "named", lambda: {"short": plan})
    monkeypatch.setattr(handouts.build, "sphinx", leaking_sphinx)
    monkeypatch.setattr(origin, "instructions", lambda: answer)
    outcome = handouts.check(Mock())
    assert outcome.failed
    for place in (
        "short, sheet-1.toml: giving-up-politely/child-of-the-ended/code/csp/context.cpp",
        "short, sheet-1.toml: chapters/giving-up-politely",
        "short, sheet-1.toml: README.md",
        "every handout: _static/a.js",
    ):
        assert f"FAILED {place} contains the answer to {exercise.id}" in outcome.log


def test_a_starter_that_answers_a_later_sheet_is_reported(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    loaded = course.load(sheet(tmp_path, f'later = ["evening/exactly-once"]\n{STEP}'))
    workspace.write(tmp_path, {"a/b.cpp": handout.answers(loaded.later[0])[0]})
    handout._reject_leaked_answers(loaded, tmp_path)
    assert "a/b.cpp contains the answer to evening/exactly-once" in "".join(capsys.readouterr())
