"""Which tests of a tree are run, and what its reader hears first."""

import pytest

from book.common.refusal import Refusal
from book.exercises.judge import Verdict
from book.own import folder, needed, report, run_tests, steps
from weave import story

HOLE = "yours to write: select: whichever comes first, csp::{}"


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    return steps.begin(tmp_path_factory.mktemp("own") / "tree", story.load().stage("SELECT"))[0]


def test_the_stages_tests_are_run_and_the_readers_own(own):
    assert "Select" in run_tests.suites(own)["csp"]
    assert "Lock" not in run_tests.suites(own)["csp"]
    assert "Lock" in run_tests.suites(own, everything=True)["csp"]
    mine = own.place / "code/csp/mine_test.cpp"
    mine.write_text("TEST(Mine, Works) {}\n")
    assert "Mine" in run_tests.suites(own)["csp"]
    mine.unlink()


def test_a_filter_chooses_among_all_tests(own):
    assert run_tests.suites(own, only="Lock.*") == {"csp": ["Lock"]}
    assert "csp" in run_tests.suites(own, only="-Lock.*")
    with pytest.raises(Refusal, match="has no test that matches Nobody"):
        run_tests.suites(own, only="Nobody.*")


def told(own, capsys, *verdicts):
    report.verdicts(own, list(verdicts), whole=False)
    return capsys.readouterr().out


def test_what_is_written_and_wrong_is_told_before_any_hole(own, capsys):
    said = [f"✗ A.A   {HOLE.format('b')}", "✗ B.B   it is 1", "    but", "✓ 1 of 3 pass: C.C"]
    heard = told(own, capsys, Verdict(False, said, failed=["A.A", "B.B"], ran=3))
    assert heard.index("✗ B.B   it is 1\n    but\n") < heard.index("✗ A.A   yours to write")
    assert "✓ 1 of 3 tests pass" in heard and "\nNext: fix" in heard


def test_of_the_holes_the_first_in_the_story_is_told_first(own, capsys):
    first, *_, last = [name for _, _, name in own.holes()]
    said = [f"✗ {name[5:]}   yours to write: A, or B, {name}" for name in (last, first)]
    heard = told(own, capsys, Verdict(False, said, failed=["x", "y"], ran=2))
    assert f"✗ {first[5:]}   " in heard and f"✗ {last[5:]}   " not in heard


def test_next_is_what_the_first_failure_met(own, capsys):
    *_, last = [name for _, _, name in own.holes()]
    heard = told(own, capsys, Verdict(False, [f"✗ A.A   {HOLE.format(last[5:])}"], ran=1))
    assert f"\nNext: {last} in " in heard
    heard = told(own, capsys, Verdict(False, ["✗ A.A   it is 1"], ran=1))
    assert "\nNext: fix the first failure, then " in heard


def test_what_is_open_though_all_pass_says_who_needs_it(own, capsys):
    heard = told(own, capsys, Verdict(True, ["✓ A.A"], ran=1))
    assert "still to write, which these tests do not call:\n" in heard
    assert needed.why(own, "csp::yield").endswith(" calls it")
    assert "no test needs" not in heard


def test_an_error_of_the_compiler_is_told_alone(own, capsys):
    broken = Verdict(False, ["✗ it does not compile", "    code/a.cpp:1: no"], broken=True)
    heard = told(own, capsys, Verdict(False, ["✗ A.A   no"], failed=["A.A"], ran=1), broken)
    assert heard == "✗ it does not compile\n    code/a.cpp:1: no\n"


def test_a_stage_that_passes_leads_to_the_next(own, capsys):
    heard = told(own, capsys, Verdict(True, ["✓ A.A"], ran=1))
    assert "SELECT is done: select: whichever comes first." in heard and "./book own next" in heard


def test_what_the_readers_program_prints_is_heard_and_no_hole(own, capsys):
    heard = told(
        own, capsys, Verdict(True, ["✓ A.A"], ran=1, printed=["here", HOLE.format("b")] * 99)
    )
    assert heard.count("    here\n") == 30 and "… 69 more lines" in heard


def test_a_tree_without_tests_does_not_pass(own, tmp_path):
    empty = folder.Folder(tmp_path, own.stage)
    with pytest.raises(Refusal, match="has no test of SELECT"):
        run_tests.suites(empty)
