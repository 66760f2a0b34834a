"""Answers that were saved before the files of server/ and etcdserver/ moved into subfolders.

saved_practice.json has files of practice/ as two releases wrote them: a0ba98ca with `./book start`
and `./book solution`, and c7098299 with `./book start` alone.
"""

import json
import zipfile
from pathlib import Path

import pytest

from book.common.refusal import Refusal
from book.exercises import editor, grading, loop, model, page, progress, workspace
from book.grading import copies, submissions, unread
from book.grading.submissions import Submission
from book.work import archive

SAVED = json.loads(Path(__file__).with_name("saved_practice.json").read_text(encoding="utf-8"))
SOLVED, UNTOUCHED = SAVED["a0ba98ca"], SAVED["c7098299"]
FILL = model.load(model.EXERCISES / "three-processes/one-question-for-many")
KILL = model.load(model.EXERCISES / "v3-api/one-key-twice")
OLD, NEW = "code/server/reads.cpp", "code/server/driver/reads.cpp"
ANSWER = SOLVED[f"{FILL.id}/{OLD}"]
MIGRATED = ANSWER.replace('#include "server/reads.hpp"', '#include "server/driver/reads.hpp"')


@pytest.fixture
def practice(tmp_path, monkeypatch):
    folder = tmp_path / "practice"
    for module in (model, progress, archive):
        monkeypatch.setattr(module, "PRACTICE", folder)
    monkeypatch.setattr(progress, "PROGRESS", folder / "progress.json")
    monkeypatch.setattr(model, "load_all", lambda: [FILL, KILL])
    monkeypatch.setattr(editor, "write_compile_commands", lambda _: None)
    return folder


def zipped(file, files):
    with zipfile.ZipFile(file, "w") as output:
        for path, text in files.items():
            output.writestr(f"practice/{path}", text)
    return file


def contents(folder):
    files = (path for path in folder.rglob("*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in files}


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_a_command_moves_the_answer_and_changes_only_its_includes(practice, newline, capsys):
    workspace.write(practice, {path: text.replace("\n", newline) for path, text in SOLVED.items()})
    loop.pick(FILL.id)
    after = contents(FILL.workspace)
    assert MIGRATED != ANSWER and after[NEW] == MIGRATED.replace("\n", newline).encode()
    assert OLD not in after and f"The book has moved {OLD}" in capsys.readouterr().out
    assert after["test.cpp"] == FILL.text("test.cpp").encode()
    assert after["test.cpp.bak"] == SOLVED[f"{FILL.id}/test.cpp"].replace("\n", newline).encode()
    loop.pick(FILL.id)
    assert contents(FILL.workspace) == after


def test_a_test_that_the_reader_wrote_gets_the_new_includes(practice):
    workspace.write(practice, SOLVED)
    loop.pick(KILL.id)
    assert '#include "etcdserver/rpc/checks.hpp"' in (KILL.workspace / "answer.cpp").read_text()


def test_an_answer_at_the_old_path_replaces_a_starter_at_the_new_path(practice):
    workspace.write(practice, SOLVED)
    workspace.write(FILL.workspace, workspace.starter(FILL))
    loop.pick(FILL.id)
    assert (FILL.workspace / NEW).read_text() == MIGRATED


def test_different_answers_at_both_paths_are_both_kept(practice):
    workspace.write(practice, SOLVED | {f"{FILL.id}/{NEW}": "// newer\n"})
    assert OLD in submissions.unread(FILL, practice)
    loop.pick(FILL.id)
    after = contents(FILL.workspace)
    assert (after[NEW], after[f"{NEW}.bak"]) == (b"// newer\n", ANSWER.encode())


def test_a_link_at_the_old_path_is_neither_moved_nor_read(practice, tmp_path):
    workspace.write(practice, SOLVED)
    (FILL.workspace / OLD).rename(tmp_path / "outside.cpp")
    (FILL.workspace / OLD).symlink_to(tmp_path / "outside.cpp")
    loop.pick(FILL.id)
    assert (tmp_path / "outside.cpp").read_text() == ANSWER
    for read in (workspace.readers_files, lambda each: submissions.files(each, practice)):
        with pytest.raises(Refusal, match="symbolic link"):
            read(FILL)


def test_export_writes_the_new_paths(practice, tmp_path):
    workspace.write(practice, SOLVED)
    archive.write(tmp_path / "out.zip")
    assert (
        zipfile.ZipFile(tmp_path / "out.zip").read(f"practice/{FILL.id}/{NEW}").decode() == MIGRATED
    )


def test_import_reads_an_old_zip_and_keeps_an_old_answer_in_practice(practice, tmp_path):
    workspace.write(practice, {f"{FILL.id}/{OLD}": "// mine\n"})
    archive.read(zipped(tmp_path / "old.zip", SOLVED))
    after = contents(FILL.workspace)
    assert after == {NEW: MIGRATED.encode(), f"{NEW}.bak": b"// mine\n"}


def test_the_grader_reads_an_old_submission_without_changing_it(tmp_path):
    workspace.write(tmp_path, SOLVED)
    before = contents(tmp_path)
    assert submissions.files(FILL, tmp_path) == {NEW: MIGRATED}
    assert "etcdserver/rpc/checks.hpp" in submissions.files(KILL, tmp_path)["answer.cpp"]
    assert submissions.unread(FILL, tmp_path) == "" and contents(tmp_path) == before


def test_an_old_starter_beside_an_old_answer_is_not_a_second_answer(tmp_path):
    workspace.write(tmp_path / "handout", UNTOUCHED)
    zipped(tmp_path / "work.zip", SOLVED)
    with copies.opened(Submission("anna", tmp_path)) as work:
        (copy,) = work.copies(FILL)
        assert submissions.files(FILL, copy.practice) == {NEW: MIGRATED}
        assert not unread.suspects(work, [FILL], [FILL])


@pytest.mark.parametrize("name", [FILL.id, "what-is-committed/counted-too-early"])
def test_a_starter_is_unedited_even_if_another_release_had_other_functions(name):
    exercise = model.load(model.EXERCISES / name)
    starter = workspace.starter(exercise)
    path = next(path for path in starter if path.endswith(".cpp"))
    other = starter[path] + "int ofAnotherRelease() { return 1; }\n"
    assert not copies.is_edited(exercise, starter | {path: other})
    assert copies.is_edited(exercise, starter | {path: workspace.tree(exercise.stage)[path]})
    assert copies.is_edited(exercise, starter | {path: other + "{"})


def test_a_repair_in_another_function_is_graded_instead_of_the_starter(tmp_path):
    hunt = model.load(model.EXERCISES / "what-is-committed/counted-too-early")
    starter, source = workspace.starter(hunt), hunt.bugs[0].file
    repaired = starter | {source: starter[source] + "int repair() { return 1; }\n"}
    workspace.write(tmp_path / "handout" / hunt.id, starter)
    zipped(tmp_path / "work.zip", {f"{hunt.id}/{path}": text for path, text in repaired.items()})
    with copies.opened(Submission("anna", tmp_path)) as work:
        (copy,) = work.copies(hunt)
        assert submissions.files(hunt, copy.practice)[source] == repaired[source]


def test_a_teachers_hidden_tests_may_use_the_old_paths(tmp_path):
    mutant = (
        '[[mutant]]\nname = "m"\nfile = "code/etcdserver/checks.cpp"\nfind = "a"\nreplace = ""\n'
    )
    workspace.write(tmp_path, {"test.cpp": SOLVED[f"{FILL.id}/test.cpp"], "mutants.toml": mutant})
    assert '#include "server/driver/reads.hpp"' in grading.judged_by(FILL, tmp_path)[0]
    assert grading.judged_by(KILL, tmp_path)[1][0].file == "code/etcdserver/rpc/checks.cpp"


def test_the_page_gets_the_moves_that_its_saved_answers_need():
    moved = page.data(FILL)["moved"]
    assert moved[OLD] == NEW and moved["code/server/reads.hpp"] == "code/server/driver/reads.hpp"
    assert "code/server/driver.cpp" not in moved
