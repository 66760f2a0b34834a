"""The exercise loop on an exercise made here, at the first stage, with the real compiler."""

import json
import shutil
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest

from book.common import process
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.exercises import (
    acceptance,
    backtrace,
    build_tree,
    checker,
    debugger,
    former_ids,
    grading,
    judge,
    loop,
    model,
    needed,
    progress,
    solutions,
    workspace,
)
from book.tests.samples import hunt_toml

TOML = hunt_toml(
    fails_with="should stop",
    why="The check lets everything pass.",
    file="code/base/check.hpp",
    find="((condition) ? void()",
    bug="((condition) || true ? void()",
    name="it stops always",
    buggy="((condition) && false ? void()",
)
TEST = """#include <gtest/gtest.h>
#include "base/check.hpp"
TEST(Check, Stops) { EXPECT_DEATH(RAFT_CHECK(1 == 2, "no"), "no") << "it should stop"; }
TEST(Check, GoesOn) { RAFT_CHECK(1 == 1, "yes"); }
"""
KILLER = """#include <gtest/gtest.h>
#include "base/check.hpp"
TEST(Mine, Works) { RAFT_CHECK(true, "fine"); }
"""


@pytest.fixture
def places(tmp_path, monkeypatch):
    monkeypatch.setattr(model, "PRACTICE", tmp_path / "practice")
    monkeypatch.setattr(progress, "PRACTICE", tmp_path / "practice")
    monkeypatch.setattr(progress, "PROGRESS", tmp_path / "practice" / "progress.json")
    monkeypatch.setattr(acceptance, "KEPT", tmp_path / "acceptance")
    monkeypatch.setattr(build_tree, "BUILD_DIR", BUILD / "test" / "exercises")
    root = tmp_path / "exercises"
    monkeypatch.setattr(model.load_all, "__defaults__", (root,))
    return root


def make(root, name="say-why", toml=TOML, **files):
    place = root / "life-of-a-put" / name
    place.mkdir(parents=True)
    (place / "exercise.toml").write_text(toml)
    (place / "brief.rst").write_text("Find it. Look at ``check.hpp``.\n")
    for file, text in (files or {"test.cpp": TEST}).items():
        (place / file.replace("_cpp", ".cpp").replace("_txt", ".txt")).write_text(text)
    return model.load(place)


@pytest.fixture
def hunt(places):
    return make(places)


def test_start_writes_the_starter_the_brief_and_the_test(hunt):
    loop.start(hunt)
    there = {str(p.relative_to(hunt.workspace)) for p in hunt.workspace.rglob("*") if p.is_file()}
    assert there == {
        "code/base/check.hpp",
        "answer.txt",
        "BRIEF.txt",
        "test.cpp",
        "compile_commands.json",
    }
    assert "|| true" in (hunt.workspace / "code/base/check.hpp").read_text()
    assert "Look at check.hpp." in (hunt.workspace / "BRIEF.txt").read_text()
    assert progress.state(hunt) == "started"


def test_the_list_says_what_each_kind_asks(hunt, capsys):
    loop.list_exercises()
    said = capsys.readouterr().out
    assert "hunt     find and fix the injected bug" in said and "compose" not in said


def test_the_invariant_that_is_explained_is_that_of_the_failing_test(capsys):
    exercise = model.find("majorities/the-middle-of-the-row")
    for failed, invariant in (
        (["TheVote.OfNobodyIsWon", "TheMiddleOfTheRow.IsZero"], "INV-QUORUM-4"),
        (["TheMiddleOfTheRow.LosesNoAcknowledgement"], exercise.invariant),  # it names none
        ([], exercise.invariant),
    ):
        verdict = judge.Verdict(False, ["✗"], failed=failed)
        assert loop.broken_invariant(exercise, verdict) == invariant


def test_work_and_marks_of_numbered_chapters_come_along(hunt, capsys):
    loop.start(hunt)
    practice = hunt.workspace.parents[1]
    (hunt.workspace / "answer.txt").write_text("mine")
    (practice / "01-the-life-of-a-put").mkdir()
    hunt.workspace.rename(practice / "01-the-life-of-a-put" / hunt.path.name)
    marks = {"exercises": {f"01-the-{hunt.id}": {"state": "passed"}}}
    progress.PROGRESS.write_text(json.dumps(marks))
    assert loop.pick(None) == hunt and progress.state(hunt) == "passed"
    assert (hunt.workspace / "answer.txt").read_text() == "mine"


def test_what_was_written_for_a_replaced_exercise_is_named(places, monkeypatch, capsys):
    hunt = make(places)
    monkeypatch.setattr(former_ids, "replaced", lambda: {"life-of-a-put/old": hunt.id})
    loop.pick("old")
    assert capsys.readouterr().out == f"old has been replaced by {hunt.id}.\n"
    (hunt.workspace.parent / "old").mkdir(parents=True)
    loop.pick("life-of-a-put/old")
    assert "Your work on the old exercise is still in" in capsys.readouterr().out


def test_hints_come_one_at_a_time(hunt, capsys):
    with pytest.raises(Refusal, match="is not started — ./book start life-of-a-put/say-why"):
        loop.hint(hunt)
    loop.start(hunt)
    capsys.readouterr()
    for _ in range(4):
        loop.hint(hunt)
    said = capsys.readouterr().out
    assert [f"Hint {n} of 3" in said for n in (1, 2, 3)] == [True] * 3
    assert "There are no more hints" in said and "Buggy variant" not in said


def test_the_variants_of_a_kill_are_named_after_the_last_hint(places, capsys):
    toml = TOML.replace('"hunt"', '"kill"').replace("[[bug]]", '[[mutant]]\nname = "it goes on"')
    kill = make(places, toml=toml, answer_cpp=KILLER, solution_cpp=TEST)
    loop.start(kill)
    for _ in range(3):
        loop.hint(kill)
    assert "it goes on" not in capsys.readouterr().out
    loop.hint(kill)
    assert "Buggy variant 1: it goes on" in capsys.readouterr().out


def test_reset_keeps_the_readers_work(hunt):
    loop.start(hunt)
    mine = hunt.workspace / "code/base/check.hpp"
    mine.write_text("my work")
    with pytest.raises(Refusal, match="nothing was reset — confirm with ./book reset --yes"):
        loop.reset(hunt, sure=False)
    assert mine.read_text() == "my work"
    loop.reset(hunt, sure=True)
    assert mine.with_name("check.hpp.bak").read_text() == "my work"
    assert "|| true" in mine.read_text()
    mine.write_text("more work")
    loop.reset(hunt, sure=True)
    assert mine.with_name("check.hpp.bak2").read_text() == "more work"


def test_a_solution_keeps_the_readers_work_and_no_starter(hunt):
    loop.start(hunt)
    loop.solution(hunt, print_only=False)
    assert not list(hunt.workspace.rglob("*.bak"))
    mine = hunt.workspace / "code/base/check.hpp"
    mine.write_text("my work")
    loop.solution(hunt, print_only=False)
    assert mine.with_name("check.hpp.bak").read_text() == "my work"


def test_reset_keeps_whatever_lies_there(hunt):
    loop.start(hunt)
    (hunt.workspace / "test.cpp").write_text("my test")
    with pytest.raises(Refusal, match="nothing was reset"):
        loop.reset(hunt, sure=False)
    loop.reset(hunt, sure=True)
    assert (hunt.workspace / "test.cpp.bak").read_text() == "my test"
    assert (hunt.workspace / "test.cpp").read_text() == TEST


@pytest.mark.parametrize(
    "damaged", ["{", "", "[]", "{}", '{"exercises": []}', '{"exercises": {"a": 1}}', "{}{}", "\0"]
)
def test_a_damaged_progress_file_is_set_aside_in_one_line(hunt, capsys, damaged):
    loop.start(hunt)
    capsys.readouterr()
    progress.PROGRESS.write_text(damaged)
    assert progress.state(hunt) == "started"
    said = capsys.readouterr().err
    assert said.count("\n") == 1 and "progress.json.bak" in said
    assert progress.PROGRESS.with_name("progress.json.bak").read_text() == damaged
    loop.hint(hunt)
    assert progress.load()["exercises"][hunt.id]["hints"] == 1


def test_a_starters_failures_are_told_in_brief():
    said = ["✗ One   no", *["    why"] * 40, "✗ Two   no", "    why"]
    assert loop._brief(said) == [*said[:6], "    … 37 more lines, shown after you edit the starter"]
    assert loop._brief(["✗ One   no"]) == ["✗ One   no"]


def test_edited_code_of_the_book_is_named(tmp_path, monkeypatch):
    monkeypatch.setattr(loop, "ROOT", tmp_path)
    assert loop._edited_code() == ""  # no git here
    (tmp_path / "code").mkdir()
    (tmp_path / "code" / "a.hpp").touch()
    who = ["-c", "user.name=a", "-c", "user.email=a@localhost"]
    for how in (["init", "-q"], ["add", "."], [*who, "commit", "-q", "--no-verify", "-m", "a"]):
        subprocess.run(["git", "-C", tmp_path, *how], check=True)
    assert loop._edited_code() == ""
    (tmp_path / "code" / "a.hpp").write_text("mine")
    assert loop._edited_code() == "code/a.hpp"


def test_marks_are_those_of_the_page(hunt):
    loop.start(hunt)
    for passed, mark in ((False, "started"), (True, "passed"), (False, "passed")):
        progress.record_check(hunt, passed, workspace.starter(hunt))
        assert progress.state(hunt) == mark
    loop.solution(hunt, print_only=False)
    assert progress.state(hunt) == "passed"
    progress.note(hunt, state="started")
    progress.record_solution_shown(hunt)
    for passed in (False, True):
        progress.record_check(hunt, passed, workspace.starter(hunt))
        assert progress.state(hunt) == "shown"
    assert progress.load()["exercises"][hunt.id]["tries"] == 5


def test_several_commands_at_once_lose_no_mark(hunt):
    loop.start(hunt)
    lost = "import sys; from book.tests.exercises import marking; marking.many(*sys.argv[1:])"
    crowd = [
        subprocess.Popen(
            [sys.executable, "-c", lost, str(progress.PROGRESS), f"life-of-a-put/no-{number}"],
            cwd=ROOT / "tools",
        )
        for number in range(4)
    ]
    assert [each.wait(60) for each in crowd] == [0, 0, 0, 0]
    marks = progress.load()["exercises"]
    assert [marks[f"life-of-a-put/no-{number}"]["tries"] for number in range(4)] == [25] * 4


def test_watch_says_at_once_that_nothing_is_started(hunt):
    with pytest.raises(Refusal, match="is not started"):
        loop.watch(hunt)


def test_watch_waits_for_a_file_that_is_away(hunt):
    loop.start(hunt)
    code = hunt.workspace / "code/base/check.hpp"
    text = code.read_text()
    assert loop._present(hunt) is not None
    code.unlink()
    assert loop._present(hunt) is None
    code.write_text(text)
    assert loop._present(hunt) is not None


@pytest.mark.parametrize("linked", ["code/base/check.hpp", "code/base", "code"])
def test_a_link_is_no_answer(hunt, tmp_path, linked):
    loop.start(hunt)
    place = hunt.workspace / linked
    elsewhere = tmp_path / "elsewhere"
    place.rename(elsewhere)
    place.symlink_to(elsewhere)
    with pytest.raises(Refusal, match="is a symbolic link that points outside the exercise"):
        workspace.readers_files(hunt)


def test_a_byte_order_mark_is_not_the_readers(hunt):
    loop.start(hunt)
    for path in workspace.starter(hunt):
        place = hunt.workspace / path
        place.write_bytes(b"\xef\xbb\xbf" + place.read_bytes())
    assert workspace.readers_files(hunt) == workspace.starter(hunt)


@pytest.mark.parametrize("letters", ["utf-16-le", "utf-16-be", "utf-32"])
def test_other_letters_are_one_clear_line(hunt, letters):
    loop.start(hunt)
    (hunt.workspace / "answer.txt").write_bytes("broken invariant: ü\n".encode(letters))
    with pytest.raises(Refusal, match="answer.txt is not UTF-8 text — save it as UTF-8"):
        workspace.readers_files(hunt)


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_lines_may_end_as_anywhere(hunt, end):
    loop.start(hunt)
    for path in workspace.starter(hunt):
        place = hunt.workspace / path
        place.write_bytes(place.read_text().replace("\n", end).encode())
    assert workspace.readers_files(hunt) == workspace.starter(hunt)


def test_a_deleted_file_is_not_taken_for_a_solution(hunt):
    loop.start(hunt)
    (hunt.workspace / "code/base/check.hpp").unlink()
    with pytest.raises(Refusal, match="is missing — ./book reset"):
        loop.check(hunt)


compiled = pytest.mark.skipif(not shutil.which("g++"), reason="there is no compiler")


@compiled
def test_a_hunt_from_start_to_solution(hunt, capsys):
    loop.start(hunt)
    assert not loop.check(hunt)
    said = capsys.readouterr().out
    assert "✗ Checking life-of-a-put/say-why (not yet)" in said
    assert "✗ Check.Stops" in said and "it should stop" in said
    assert "You have not changed the starter yet." in said and "lets everything pass" not in said
    assert "INV-TOUR-9" not in said  # naming it is part of the exercise
    assert "say-why/code/base/check.hpp, then ./book check" in said
    # The copy of the test in the workspace decides nothing, and that is said.
    (hunt.workspace / "test.cpp").write_text("TEST(Check, Stops) {}")
    assert not loop.check(hunt)
    assert "test.cpp was edited or is from an earlier release" in capsys.readouterr().out
    # Mended, but the invariant is not named yet.
    code = hunt.workspace / "code/base/check.hpp"
    code.write_text(code.read_text().replace(" || true", ""))
    capsys.readouterr()
    assert not loop.check(hunt)
    said = capsys.readouterr().out
    assert "now name the invariant that the bug violated" in said
    assert "say-why/answer.txt, then ./book check" in said
    loop.solution(hunt, print_only=False)
    assert loop.check(hunt) and progress.state(hunt) == "shown"
    assert "✓ Checking life-of-a-put/say-why (passed)" in capsys.readouterr().out
    # An error of the compiler stands at the reader's own file.
    code.write_text(code.read_text() + "\nint broken = nothing;\n")
    assert not loop.check(hunt)
    assert "code/base/check.hpp:" in capsys.readouterr().out


@pytest.mark.slow
@compiled
def test_what_is_accepted_is_kept(hunt):
    first = acceptance.accept(hunt)
    assert first.passed, first.message
    assert acceptance.accept(hunt).cached
    (hunt.path / "brief.rst").write_text("Other words.\n")
    assert not acceptance.accept(hunt).cached


@pytest.mark.slow
@compiled
def test_no_acceptance_for_a_starter_that_fails_for_another_reason(places):
    e = make(places, toml=TOML.replace('"should stop"', '"no such words"'))
    assert "does not match `fails_with`" in acceptance.accept(e).message


@pytest.mark.slow
@compiled
def test_no_acceptance_for_a_mutant_that_survives(places):
    e = make(
        places, toml=TOML.replace("((condition) && false ? void()", "(bool(condition) ? void()")
    )
    assert "kills: it stops always   survived" in acceptance.accept(e).message


@compiled
def test_a_kill_says_which_wrong_nodes_survive(places):
    toml = TOML.replace('"hunt"', '"kill"').replace(
        "[[bug]]", '[[mutant]]\nname = "it never stops"'
    )
    toml = toml.replace('"should stop"', '"1 of 2 wrong ones survive"')
    e = make(places, toml=toml, answer_cpp=KILLER, solution_cpp=TEST)
    verdict = judge.judge(e, workspace.starter(e))
    assert not verdict.passed and "1 of 2 wrong ones survive" in verdict.text()
    assert "✗ buggy variant 1   survived" in verdict.lines
    assert "it never stops" not in verdict.text()
    assert verdict.for_author()[-1] == "failed: kills: it never stops"
    assert judge.judge(e, solutions.solution(e)).passed
    nothing = judge.judge(e, {"answer.cpp": "#include <gtest/gtest.h>\n"})
    assert not nothing.passed and "the file contains no test" in nothing.text()


@pytest.mark.slow
@compiled
def test_a_test_that_fails_by_chance_kills_nothing(places, tmp_path):
    """It passes the first time, and then every second or third."""
    toml = TOML.replace('"hunt"', '"kill"').replace(
        "[[bug]]", '[[mutant]]\nname = "it never stops"'
    )
    e = make(places, toml=toml, answer_cpp=KILLER, solution_cpp=TEST)
    for number, period in enumerate((2, 3, 5)):
        count = tmp_path / f"count{number}"
        chance = TEST + (
            "#include <fstream>\n"
            "TEST(Mine, Works) {\n"
            "  int runs = 0;\n"
            f'  std::basic_ifstream<char>("{count}") >> runs;\n'
            f'  std::basic_ofstream<char>("{count}") << runs + 1;\n'
            f"  EXPECT_NE(runs % {period}, {period - 1});\n"
            "}\n"
        )
        verdict = judge.judge(e, {"answer.cpp": chance})
        assert not verdict.passed, f"every {period}th"
        assert "must pass on the correct code every time" in verdict.text()


@pytest.mark.slow
@compiled
def test_one_test_can_be_run_alone_and_sets_no_mark(hunt, capsys):
    loop.start(hunt)
    capsys.readouterr()
    assert loop.check(hunt, only="*.GoesOn")
    said = capsys.readouterr().out
    assert "✓ Check.GoesOn" in said and "Check.Stops" not in said
    assert "Only tests that match *.GoesOn were run" in said
    assert progress.load()["exercises"][hunt.id]["tries"] == 0
    assert not loop.check(hunt, only="No.Such")
    assert "no test matches No.Such" in capsys.readouterr().out
    assert not loop.check(hunt, only="Check.St*")


@pytest.mark.slow
@compiled
def test_an_editor_finds_the_headers(hunt):
    """The reader's own first: a mistake in there is seen."""
    loop.start(hunt)
    (command,) = json.loads((hunt.workspace / "compile_commands.json").read_text())
    look = [*command["arguments"], "-fsyntax-only"]
    assert subprocess.run(look, cwd=command["directory"], capture_output=True).returncode == 0
    (hunt.workspace / "code/base/check.hpp").write_text("#error mine")
    done = subprocess.run(look, cwd=command["directory"], capture_output=True, text=True)
    assert "#error mine" in done.stderr


@pytest.mark.slow
@compiled
@pytest.mark.skipif(not shutil.which("gdb"), reason="there is no gdb")
def test_the_first_failing_test_is_started_in_a_debugger(hunt, capfd):
    loop.start(hunt)
    loop.debug(hunt)
    said = capfd.readouterr().out
    assert "Check.Stops in gdb" in said and "exercise.cpp:3" in said


@pytest.mark.slow
@compiled
@pytest.mark.skipif(not shutil.which("gdb"), reason="there is no gdb")
def test_an_editor_s_debugger_stops_in_the_reader_s_own_file(hunt, tmp_path, monkeypatch):
    monkeypatch.setattr(debugger, "FOR_EDITORS", tmp_path / "debugged")
    loop.start(hunt)
    assert loop.debug(hunt, for_editor=True)
    test = hunt.workspace / "test.cpp"
    launch = json.loads((ROOT / ".vscode" / "launch.json").read_text())["configurations"][0]
    given = {
        key: launch[key].replace("${workspaceFolder}/build", str(tmp_path))
        for key in ("program", "envFile")
    }
    [setup] = launch["setupCommands"]
    lines = Path(given["envFile"]).read_text().splitlines()
    done = process.run(
        ["gdb", "-q", "-batch"]
        + ["-ex", setup["text"].replace("${workspaceFolder}/build", str(tmp_path))]
        + ["-ex", f"break {test}:3", "-ex", "run", "-ex", "info source", given["program"]],
        env=dict(line.split("=") for line in lines) | {"DEBUGINFOD_URLS": ""},
    )
    assert "\nBreakpoint 1" in done.output
    assert f"Located in {test}" in done.output


def test_without_gdb_there_is_one_line(hunt, monkeypatch):
    loop.start(hunt)
    monkeypatch.setenv("PATH", "/nowhere")
    with pytest.raises(Refusal, match="gdb is not installed — apt-get install gdb"):
        loop.debug(hunt)


def test_many_failures_are_told_by_the_first(hunt, capsys, monkeypatch):
    loop.start(hunt)
    (hunt.workspace / "answer.txt").write_text("begun")
    lines = ["✗ A", "    why", *["✗ B", "    why"] * 5, "✓ 1 of 7 pass: C"]
    given = judge.Verdict(False, lines, failed=["A"], fold=(2, 12, 5))
    monkeypatch.setattr(judge, "judge", lambda *_, **__: given)
    capsys.readouterr()
    loop.check(hunt)
    said = capsys.readouterr().out
    assert "✗ A\n    why\n    … and 5 more; use --filter '*' to show all failures\n✓ 1 of 7" in said
    loop.check(hunt, only="*")
    assert capsys.readouterr().out.count("✗ B") == 5


@pytest.mark.slow
@compiled
@pytest.mark.parametrize(
    "line, how",
    [
        ("return n < 0 ? n : deep(n + 1) + n;", "stack overflow"),
        (
            "volatile int* none = nullptr; return *none + n;",
            "a null pointer was dereferenced",
        ),
        ("return *reinterpret_cast<volatile int*>(1UL << 40) + n;", "invalid memory access"),
    ],
)
def test_a_program_that_falls_says_where(hunt, line, how):
    test = f"""#include <gtest/gtest.h>
namespace mine {{ [[gnu::noinline]] int deep(volatile int n) {{ {line} }} }}
TEST(Mine, Falls) {{ EXPECT_EQ(mine::deep(1), 2); }}
"""
    verdict = judge.judge(hunt, solutions.solution(hunt), test=test)
    assert verdict.lines == [f"✗ Mine.Falls   crashed: {how}, in mine::deep"]
    assert verdict.printed == []


CRASHES = {
    "std::abort();": "it aborted",
    "int* none = nullptr; *none = 1;": "a null pointer was dereferenced",
    "std::vector<int>(1)[1] = 1;": "an index is out of range",
    "std::vector<int>().front() = 1;": "an element was taken from an empty container",
    "std::optional<int> none; *none = 1;": "an empty std::optional was dereferenced",
    "std::get<1>(std::variant<int, char>());": "std::get asked for a type that the std::variant",
    "(void)std::vector<int>().at(1);": "uncaught std::out_of_range (vector::_M_range_check",
    "assert(1 == 2);": "assert(1 == 2) failed",
}


@pytest.mark.slow
@compiled
def test_a_crash_names_its_reason_and_the_readers_line(hunt, capsys):
    loop.start(hunt)
    mine = hunt.workspace / "code/base/check.hpp"
    names = ("cassert", "cstdlib", "optional", "variant", "vector")
    lines = [*mine.read_text().splitlines(), *(f"#include <{name}>" for name in names)]
    first = len(lines) + 1
    lines += [f"inline void crash{n}() {{ {code} }}" for n, code in enumerate(CRASHES)]
    mine.write_text("\n".join(lines) + "\n")
    tests = "".join(f"TEST(Crash, N{n}) {{ crash{n}(); }}\n" for n in range(len(CRASHES)))
    (hunt.path / "test.cpp").write_text(TEST.split("TEST(")[0] + tests)
    loop.check(hunt, only="*")
    said = capsys.readouterr().out.splitlines()
    for n, reason in enumerate(CRASHES.values()):
        [line] = [line for line in said if line.startswith(f"✗ Crash.N{n} ")]
        assert f"crashed: {reason}" in line and f", in crash{n}, at " in line
        assert line.endswith(f"say-why/code/base/check.hpp:{first + n}")
    loop.check(hunt)
    assert f"./book check {hunt.id} --gdb" in capsys.readouterr().out


@pytest.mark.slow
@compiled
def test_a_source_that_no_header_leads_to_is_built_after_all(hunt, monkeypatch):
    monkeypatch.setattr(needed, "sources", lambda _, main: {main})
    tree = build_tree.ReadersTree(hunt)
    assert judge.judge(hunt, solutions.solution(hunt), tree=tree).passed and tree.is_whole


@pytest.mark.slow
@compiled
def test_a_function_without_a_body_does_not_build_the_whole_stage(hunt):
    steps = []
    tree = build_tree.ReadersTree(hunt, lambda done, total, _: steps.append((done, total)))
    test = "#include <gtest/gtest.h>\nint absent(int);\nTEST(A, B) { absent(1); }\n"
    verdict = judge.judge(hunt, solutions.solution(hunt), test=test, tree=tree)
    assert "nothing defines absent(int)" in verdict.text() and not tree.is_whole
    assert steps, "the build reports its progress"


@pytest.mark.slow
@compiled
def test_a_readers_tree_builds_the_scenario_player(monkeypatch):
    monkeypatch.setattr(build_tree, "BUILD_DIR", BUILD / "test" / "exercises")
    exercise = model.find("talking-to-a-cluster/the-shorter-log-leads")
    tree = build_tree.ReadersTree(exercise)
    assert judge.judge(exercise, solutions.solution(exercise), tree=tree).passed
    assert (tree.build_dir / "scenario").is_file() and not tree.is_whole


@pytest.mark.slow
@compiled
def test_it_says_so_wherever_the_book_lies(hunt, tmp_path, monkeypatch):
    (tmp_path / "a b:c" / "setup").mkdir(parents=True)
    monkeypatch.setattr(backtrace, "BUILD", tmp_path / "a b:c")
    monkeypatch.setattr(backtrace, "library", backtrace.library.__wrapped__)
    test = "#include <gtest/gtest.h>\nTEST(Mine, Falls) { std::abort(); }\n"
    verdict = judge.judge(hunt, solutions.solution(hunt), test=test)
    assert verdict.lines[0].startswith("✗ Mine.Falls   crashed: it aborted")
    assert verdict.printed == []


@pytest.mark.slow
@compiled
def test_what_a_program_prints_is_heard(hunt, capsys):
    loop.start(hunt)
    workspace.write(hunt.workspace, solutions.solution(hunt))
    code = hunt.workspace / "code/base/check.hpp"
    code.write_text(
        code.read_text()
        + '#include <cstdio>\ninline const int heard = std::printf("look here\\n");\n'
    )
    capsys.readouterr()
    loop.check(hunt)
    said = capsys.readouterr().out
    assert "Your program printed:" in said and "look here" in said
    assert "[ RUN" not in said


@pytest.mark.slow
@compiled
def test_a_prediction_is_compared_without_giving_it_away(places):
    toml = (
        TOML.split("[[bug]]")[0]
        .replace('"hunt"', '"predict"')
        .replace('"should stop"', '"right up to and including line 2"')
    )
    e = make(
        places,
        toml=toml,
        answer_txt="# what does it say?\none\n____\n",
        program_cpp='#include <cstdio>\nint main() { std::puts("one\\ntwo  2\\nthree"); }\n',
    )
    assert (
        "solution.txt, the program's expected output, is missing — run ./book test"
        in acceptance.accept(e).message
    )
    assert acceptance.accept(e, rewrite=True).passed
    verdict = judge.judge(e, workspace.starter(e))
    assert "line 3: `____`: a blank is left" in verdict.text() and "two" not in verdict.text()
    assert (
        "the program prints one more line that"
        in judge.judge(e, {"answer.txt": "one\ntwo 2\n"}).text()
    )
    assert (
        "the output of the program ends before this line"
        in judge.judge(e, {"answer.txt": "one\ntwo 2\nthree\nfour\n"}).text()
    )
    assert acceptance.accept(e).passed
    (e.path / "solution.txt").write_text("one\ntwo  2\n")
    assert (
        "solution.txt:3: committed ``, the program prints `three`; if the new output is correct, "
        "run" in acceptance.accept(e).message
    )


@pytest.mark.slow
@compiled
def test_a_composition_is_judged_by_its_program(places):
    toml = (
        TOML.split("[[bug]]")[0]
        .replace('"hunt"', '"compose"')
        .replace('"should stop"', '"that is not it"')
    )
    source = (
        "#include <fstream>\n#include <iostream>\n#include <string>\n"
        "int main(int, char** argv) {\n  std::ifstream in(argv[1]);\n  std::string word;\n"
        '  in >> word;\n  if (word == "right") return 0;\n'
        '  std::cout << "that is not it\\n";\n  return 1;\n}\n'
    )
    e = make(places, toml=toml, answer_txt="wrong\n", solution_txt="right\n", judge_cpp=source)
    accepted = acceptance.accept(e)
    assert accepted.passed, accepted.message


@pytest.mark.slow
@compiled
def test_a_test_that_hangs_is_told_and_the_others_still_count(places):
    hang = TEST + "#include <thread>\nTEST(Check, Waits) { for (;;) std::this_thread::yield(); }\n"
    e = make(places, test_cpp=hang)
    text = judge.judge(e, solutions.solution(e)).text()
    assert "✗ Check.Waits   did not finish in 20 s: probably a deadlock or an infinite loop" in text
    assert "✓ 2 of 3 pass" in text


@compiled
def test_grades(hunt, tmp_path):
    data = json.loads(grading.gradescope(grading.grade([hunt])))
    assert (data["score"], data["tests"][0]["max_score"]) == (0, 10)
    assert data["tests"][0]["output"] == "not started"
    loop.start(hunt)
    workspace.write(hunt.workspace, solutions.solution(hunt))
    hidden = tmp_path / "hidden"
    (hidden / hunt.id).mkdir(parents=True)
    (hidden / hunt.id / "test.cpp").write_text(
        '#include <gtest/gtest.h>\nTEST(Hidden, Fails) { FAIL() << "hidden reason"; }\n'
    )
    grades = grading.grade([hunt], hidden)
    data = json.loads(grading.gradescope(grades))
    assert (data["score"], [t["max_score"] for t in data["tests"]]) == (10, [10, 10])
    assert [t["status"] for t in data["tests"]] == ["passed", "failed"]
    assert data["tests"][1]["visibility"] == "after_published"
    xml = ElementTree.fromstring(grading.junit(grades))
    assert xml.attrib["tests"] == "2" and xml.attrib["failures"] == "1"
    assert xml.attrib["errors"] == "0"  # Jenkins' schema asks for it


def test_hidden_tests_must_be_a_directory(hunt, tmp_path):
    with pytest.raises(Refusal, match="is not a directory"):
        grading.grade([hunt], tmp_path / "none")


# Scenarios: a program stands in for the one that plays them.

PLAYER = """#!/usr/bin/env python3
import pathlib, sys
rewrite, file = sys.argv[1] == "--rewrite", sys.argv[-1]
text = pathlib.Path(file).read_text()
if "nonsense" in text:
    sys.exit("%s:1: nonsense: there is no such thing" % file)
if rewrite:
    told = "ask\\n----\\n"
    pathlib.Path(file).write_text(text.replace(told, told + "1: StateCandidate\\n"))
"""
SCENARIO = TOML.split("[[bug]]")[0].replace('"TOUR"', '"SCENARIO"')
COMPOSE = (
    SCENARIO.replace('"hunt"', '"compose"')
    + """
[[expect]]
name = "node 1 stands"
ask = "ask"
finds = "^1: StateCandidate$"
[[expect]]
name = "nobody proposes"
lacks = "^propose"
"""
)


@pytest.fixture
def player(tmp_path, monkeypatch):
    program = tmp_path / "player"
    program.write_text(PLAYER)
    program.chmod(0o755)
    monkeypatch.setattr(judge.scenario_files, "build_player", lambda stage: program)


def test_a_composed_scenario_is_played_and_asked(places, player):
    e = make(
        places, toml=COMPOSE, answer_txt="campaign 1\n----\n", solution_txt="campaign 1\n----\n"
    )
    assert e.plays and judge.judge(e, solutions.solution(e)).passed
    verdict = judge.judge(e, {"answer.txt": "propose 1 x\n----\n"})
    assert (
        "✗ nobody proposes" in verdict.text() and "✓ 1 of 2 pass: node 1 stands" in verdict.text()
    )
    verdict = judge.judge(e, {"answer.txt": "nonsense\n----\n"})
    assert "answer.txt:1: nonsense: there is no such thing" in verdict.text()


def test_a_predicted_scenario_is_compared_line_by_line(places, player):
    toml = SCENARIO.replace('"hunt"', '"predict"').replace("should stop", "a blank is left")
    e = make(
        places,
        toml=toml,
        scenario_txt="# Title\ncampaign 1\n----\nINFO 1 stands\n",
        answer_txt="# Write.\ncampaign 1\n----\nINFO __\n",
    )
    assert judge.judge(e, solutions.solution(e)).passed
    assert "line 4: `INFO __`: a blank is left" in judge.judge(e, workspace.starter(e)).text()
    assert "scenario.txt" not in workspace.companions(e)


def test_scenarios_need_a_stage_that_plays_them(places):
    with pytest.raises(Refusal, match="is TOUR, a stage that cannot run scenarios yet"):
        make(places, toml=COMPOSE.replace('"SCENARIO"', '"TOUR"'), answer_txt="", solution_txt="")
    with pytest.raises(Refusal, match="a `finds` that is not a regular expression"):
        make(
            places,
            name="b",
            toml=COMPOSE.replace("^1: State", "^(1: State"),
            answer_txt="",
            solution_txt="",
        )


def test_without_node_there_is_one_line(places, monkeypatch):
    e = make(places, toml=COMPOSE, answer_txt="", solution_txt="")
    monkeypatch.setenv("PATH", "/nowhere")
    with pytest.raises(
        Refusal, match="needs Node.js, which is not installed — sudo sh tools/toolchain.sh node"
    ):
        judge.judge(e, {"answer.txt": "campaign 1\n----\n"})


def test_a_script_that_breaks_is_one_line(places, monkeypatch, tmp_path):
    script = tmp_path / "judge.mjs"
    script.write_text("throw new TypeError('what');")
    monkeypatch.setattr(checker, "SCRIPT", script)
    e = make(places, toml=COMPOSE, answer_txt="", solution_txt="")
    with pytest.raises(Refusal, match="returned no result: TypeError: what"):
        judge.judge(e, {"answer.txt": "campaign 1\n----\n"})


def test_what_a_kill_begins_with_stands_once(places):
    toml = TOML.replace('"hunt"', '"kill"').replace(
        "[[bug]]", '[[mutant]]\nname = "it never stops"'
    )
    first, rest = KILLER.split("TEST(", 1)
    e = make(places, toml=toml, opening_cpp=first, answer_cpp=f"TEST({rest}", solution_cpp=TEST)
    assert workspace.starter(e) == {"answer.cpp": KILLER}
    assert solutions.solution(e) == {"answer.cpp": first + TEST}
