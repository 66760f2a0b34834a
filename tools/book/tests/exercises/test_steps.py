"""Tests the tutorial's size limits, and how the reader's file is carried from step to step."""

import re
import shutil
import zipfile

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import judge, loop, model, progress, step_files, steps
from book.work import archive

STEPS = steps.all_steps()
STORE, ELECTIONS, REPLICATION, COMMIT, *_ = STEPS
OLD_ZIP = ROOT / "tools/book/tests/exercises/evening-25c5b3bd.zip"  # exported by that release
OWN = "  int myOwnHelper() { return 7; }\n"


@pytest.fixture
def practice(tmp_path, monkeypatch):
    for module in (model, progress, archive):
        monkeypatch.setattr(module, "PRACTICE", tmp_path / "practice")
    monkeypatch.setattr(progress, "PROGRESS", tmp_path / "practice" / "progress.json")
    return tmp_path / "practice"


def page(step):
    return (ROOT / f"{steps.page_of(step)}.rst").read_text()


def words(step):
    return len(" ".join([page(step), step.text("brief.rst"), *step.hints]).split())


def file(step):
    return step.workspace / steps.SOURCE


def with_helper(text):
    return text.replace("  Host& host;\n", f"  Host& host;\n{OWN}")


def test_the_finished_file_has_at_most_400_lines_and_as_many_as_the_page_says():
    lines = steps.solution(len(STEPS)).count("\n")
    assert lines <= 400
    assert abs(int(re.search(r"about (\d+) lines", page(STORE))[1]) - lines) <= 10


def test_the_reader_writes_at_most_15_functions_and_as_many_as_the_page_says():
    written = {name for step in STEPS for name in steps.solved_functions(step)}
    assert len(written) <= 15
    assert f"write {len(written)} functions" in page(STORE)


def test_the_pages_briefs_and_hints_have_at_most_8000_words():
    assert sum(map(words, STEPS)) <= 8000


def test_the_first_leader_needs_at_most_2500_words_and_100_lines():
    assert words(STORE) + words(ELECTIONS) <= 2500
    written = steps.solved_functions(STORE) | steps.solved_functions(ELECTIONS)
    assert sum(text.count("\n") + 1 for text in written.values()) <= 100


@pytest.mark.parametrize("step", STEPS, ids=steps.milestone)
def test_every_function_that_a_step_asks_for_has_a_rule_on_its_page(step):
    assert set(re.findall(r"^``(\w+)``\n   ", page(step), re.M)) == set(
        steps.solved_functions(step)
    )


@pytest.mark.parametrize("step", STEPS, ids=steps.milestone)
def test_taking_every_solution_leads_to_the_books_file_and_keeps_the_readers_code(step, practice):
    if step is not STORE:
        before = STEPS[step.step - 2]
        before.workspace.mkdir(parents=True)
        file(before).write_text(with_helper(steps.solution(before.step)))
    expected = (lambda text: text) if step is STORE else with_helper
    assert step_files.first_files(step) == {steps.SOURCE: expected(steps.starter(step))}
    assert step_files.solved(step) == {steps.SOURCE: expected(steps.solution(step.step))}


def test_a_solution_keeps_the_readers_functions_of_other_steps_and_a_backup(practice):
    loop.start(STORE)
    own = steps.solution(1).replace("!data.contains(request.key)", "data.count(request.key) == 0")
    file(STORE).write_text(own)
    loop.start(ELECTIONS)
    attempt = file(ELECTIONS).read_text().replace("// TODO", "// my attempt")
    file(ELECTIONS).write_text(attempt)
    loop.solution(ELECTIONS, print_only=False)
    assert "data.count(" in file(ELECTIONS).read_text()
    assert "my attempt" not in file(ELECTIONS).read_text()
    assert file(ELECTIONS).with_suffix(".cpp.bak").read_text() == attempt
    assert file(STORE).read_text() == own
    assert progress.state(ELECTIONS) == "shown"


def test_skipped_steps_get_the_books_functions(practice):
    loop.start(STORE)
    file(STORE).write_text(with_helper(steps.solution(1)))
    loop.start(COMMIT)
    assert file(COMMIT).read_text() == with_helper(steps.starter(COMMIT))


def test_a_step_that_was_only_started_leaves_no_empty_function(practice):
    loop.start(ELECTIONS)
    file(ELECTIONS).write_text(with_helper(steps.starter(ELECTIONS)))
    loop.start(COMMIT)
    assert file(COMMIT).read_text() == with_helper(steps.starter(COMMIT))


@pytest.mark.parametrize("step", STEPS, ids=steps.milestone)
def test_exactly_the_functions_that_a_step_asks_for_are_marked(step):
    functions = steps.functions(steps.starter(step))
    marked = {name for name, text in functions.items() if "// TODO" in text}
    assert marked == set(steps.solved_functions(step))


def test_a_fix_two_steps_back_is_offered_and_merged_into_an_extended_function(practice, capsys):
    def fixed(text):
        return text.replace("currentTerm++;", "currentTerm += 1;")

    for step in (ELECTIONS, REPLICATION, COMMIT):
        loop.solution(step, print_only=False)
    file(ELECTIONS).write_text(fixed(steps.solution(2)))
    loop.start(COMMIT)
    assert "--carry-over" in "".join(capsys.readouterr())
    step_files.carry_over(COMMIT)
    assert file(COMMIT).read_text() == fixed(steps.solution(4))
    assert file(COMMIT).with_suffix(".cpp.bak").read_text() == steps.solution(4)
    loop.start(COMMIT)
    assert "--carry-over" not in "".join(capsys.readouterr())


@pytest.mark.parametrize("place", ["practice", "zip"])
def test_the_work_of_release_25c5b3bd_opens_unchanged(place, practice, capsys):
    with zipfile.ZipFile(OLD_ZIP) as old:
        if place == "zip":
            archive.read(OLD_ZIP)
        else:
            old.extractall(practice.parent)
        for step, state in ((STORE, "passed"), (ELECTIONS, "started")):
            loop.start(step)
            assert file(step).read_bytes() == old.read(f"practice/{step.id}/raft.cpp")
            assert progress.state(step) == state
    assert "--carry-over" not in "".join(capsys.readouterr())
    file(STORE).write_text(with_helper(file(STORE).read_text()))
    step_files.carry_over(ELECTIONS)
    assert OWN in file(ELECTIONS).read_text()


def test_the_terminal_and_the_text_lead_to_the_same_page_after_the_last_step(practice, capsys):
    loop._tell(STEPS[-1], judge.Verdict(True, []), untouched=False)
    printed = capsys.readouterr().out
    assert steps.ONWARD in printed and "./book start" not in printed
    text = page(STEPS[-1]).partition("\n\n.. for-teachers::")[0]
    assert re.findall(r":doc:`/(.*?)`", text.split("\n\n")[-1]) == [steps.ONWARD]


def test_a_reset_picks_up_a_later_fix_of_the_previous_step(practice):
    loop.start(STORE)
    loop.start(ELECTIONS)
    file(STORE).write_text(with_helper(steps.solution(1)))
    loop.reset(ELECTIONS, sure=True)
    assert file(ELECTIONS).read_text() == with_helper(steps.starter(ELECTIONS))


def test_a_file_with_a_missing_brace_is_not_carried_over_but_can_be_repaired(practice):
    loop.start(STORE)
    file(STORE).write_text(steps.solution(1).removesuffix("};\n"))
    with pytest.raises(Refusal, match="cannot continue from evening/store: .*matching braces"):
        loop.start(ELECTIONS)
    assert not ELECTIONS.workspace.exists()
    loop.solution(STORE, print_only=False)
    assert file(STORE).read_text() == steps.solution(1)


def test_a_step_survives_export_and_import(practice, tmp_path):
    loop.start(ELECTIONS)
    own = with_helper(steps.solution(2))
    file(ELECTIONS).write_text(own)
    archive.write(tmp_path / "work.zip")
    assert (
        "practice/evening/elections/raft.cpp" in zipfile.ZipFile(tmp_path / "work.zip").namelist()
    )
    practice.rename(tmp_path / "elsewhere")
    archive.read(tmp_path / "work.zip")
    loop.start(REPLICATION)
    assert file(REPLICATION).read_text() == with_helper(steps.starter(REPLICATION))


def test_a_compile_error_names_the_readers_file_and_line(practice):
    text = steps.solution(1).replace("  Host& host;\n", "  Host& host;\n  Nothing here;\n")
    result = judge.judge(STORE, {steps.SOURCE: text}, STORE.workspace)
    line = text.splitlines().index("  Nothing here;") + 1
    assert result.broken and f"{file(STORE)}:{line}: " in result.text()


def test_a_crash_names_the_readers_line(practice):
    fault = "std::vector<int>().operator[](3)++;"
    text = steps.solution(1).replace("    data[request.key] = request.value;\n", f"{fault}\n", 1)
    result = judge.judge(STORE, {steps.SOURCE: text}, STORE.workspace)
    line = next(n for n, code in enumerate(text.splitlines(), 1) if fault in code)
    assert result.lines[:2] == [f"✗ Your code crashed at {file(STORE)}:{line}", f"    {fault}"]


@pytest.mark.skipif(not shutil.which("gdb"), reason="gdb is not installed")
def test_gdb_repeats_the_failed_run_up_to_the_readers_crash(practice, capfd):
    loop.start(STORE)
    fault = "std::vector<int>().operator[](3)++;"
    text = steps.solution(1).replace("    data[request.key] = request.value;\n", f"{fault}\n", 1)
    file(STORE).write_text(text)
    loop.debug(STORE)
    line = next(n for n, code in enumerate(text.splitlines(), 1) if fault in code)
    assert re.search(rf"in Raft::execute [^#]*raft\.cpp:{line}\b", capfd.readouterr().out)


def test_the_name_of_a_chapter_does_not_select_the_step_of_that_name():
    with pytest.raises(Refusal, match="elections is a chapter"):
        model.find("elections")
    with pytest.raises(Refusal, match="evening/store, evening/elections"):
        model.find("evening")
