"""Tests which tests `./book own check` runs, and the order in which it reports their results."""

import pytest

from book.common.refusal import Refusal
from book.exercises import workspace
from book.exercises.judge import Verdict
from book.own import callers, commands, folder, report, run_tests, steps
from weave import story

STUB = "yours to write: select: whichever comes first, csp::{}"


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    return steps.begin(tmp_path_factory.mktemp("own") / "tree", story.load().stage("SELECT"))[0]


def test_the_stages_tests_are_run_and_the_readers_own(own):
    assert "Select" in run_tests.suites(own)["csp"]
    assert "Lock" not in run_tests.suites(own)["csp"]
    assert "Lock" in run_tests.suites(own, everything=True)["csp"]
    own_test = own.path / "code/csp/mine_test.cpp"
    own_test.write_text("TEST(Mine, Works) {}\n")
    assert "Mine" in run_tests.suites(own)["csp"]
    own_test.unlink()


def test_a_filter_chooses_among_all_tests(own):
    assert run_tests.suites(own, only="Lock.*") == {"csp": ["Lock"]}
    assert "csp" in run_tests.suites(own, only="-Lock.*")
    with pytest.raises(Refusal, match="has no test that matches Nobody"):
        run_tests.suites(own, only="Nobody.*")


def printed(own, capsys, *results):
    report.print_results(own, list(results), whole=False)
    return capsys.readouterr().out


def test_failures_in_written_code_are_reported_before_stubs(own, capsys):
    lines = [f"✗ A.A   {STUB.format('b')}", "✗ B.B   it is 1", "    but", "✓ 1 of 3 pass: C.C"]
    output = printed(own, capsys, Verdict(False, lines, failed=["A.A", "B.B"], ran=3))
    assert output.index("✗ B.B   it is 1\n    but\n") < output.index("✗ A.A   yours to write")
    assert "✓ 1 of 3 tests pass" in output and "\nNext: fix" in output


def test_stubs_are_reported_in_the_books_order(own, capsys):
    first, *_, last = [name for _, _, name in own.stubs()]
    lines = [f"✗ {name[5:]}   yours to write: A, or B, {name}" for name in (last, first)]
    output = printed(own, capsys, Verdict(False, lines, failed=["x", "y"], ran=2))
    assert f"✗ {first[5:]}   " in output and f"✗ {last[5:]}   " not in output


def test_the_next_step_is_the_stub_that_the_first_failure_reached(own, capsys):
    *_, last = [name for _, _, name in own.stubs()]
    output = printed(own, capsys, Verdict(False, [f"✗ A.A   {STUB.format(last[5:])}"], ran=1))
    assert f"\nNext: {last} in " in output
    output = printed(own, capsys, Verdict(False, ["✗ A.A   it is 1"], ran=1))
    assert "\nNext: fix the first failure, then " in output


def test_a_stub_that_no_test_reaches_is_listed_with_a_caller(own, capsys):
    output = printed(own, capsys, Verdict(True, ["✓ A.A"], ran=1))
    assert "still to write, which these tests do not call:\n" in output
    assert callers.describe(own, "csp::yield").endswith(" calls it")
    assert "no test needs" not in output


def test_a_compiler_error_is_reported_alone(own, capsys):
    broken = Verdict(False, ["✗ it does not compile", "    code/a.cpp:1: no"], broken=True)
    output = printed(own, capsys, Verdict(False, ["✗ A.A   no"], failed=["A.A"], ran=1), broken)
    assert output == "✗ it does not compile\n    code/a.cpp:1: no\n"


def test_a_stage_that_passes_leads_to_the_next(own, capsys):
    output = printed(own, capsys, Verdict(True, ["✓ A.A"], ran=1))
    assert (
        "SELECT is done: select: whichever comes first." in output and "./book own next" in output
    )


def test_program_output_is_shown_without_the_messages_of_stubs(own, capsys):
    output = printed(
        own, capsys, Verdict(True, ["✓ A.A"], ran=1, printed=["here", STUB.format("b")] * 99)
    )
    assert output.count("    here\n") == 30 and "… 69 more lines" in output


def test_tests_that_did_not_run_are_counted_in_the_report(own, capsys):
    hung = Verdict(False, ["✗ A.A   did not finish"], failed=["A.A"], ran=3, not_run=7)
    output = printed(own, capsys, hung)
    assert "2 of 10 tests pass" in output and "7 tests did not run" in output


def test_a_tree_without_tests_does_not_pass(own, tmp_path):
    empty = folder.Folder(tmp_path, own.stage)
    with pytest.raises(Refusal, match="has no test of SELECT"):
        run_tests.suites(empty)


@pytest.fixture
def finished(tmp_path):
    """A tree with the book's code."""
    own = folder.Folder(tmp_path, story.load().stage("SELECT"))
    workspace.write(tmp_path, workspace.tree("SELECT"))
    own.save(workspace.tree("SELECT"))
    return own


def fail_suite(monkeypatch, suite):
    """Replaces the test runs with ones in which `suite` fails. Returns the list of the runs."""
    runs = []

    def run(_mirror, tests, *_):
        runs.append(tests)
        failed = [f"{suite}.A"] if suite in tests["csp"] else []
        yield Verdict(not failed, [f"✗ {name}   wrong" for name in failed], failed=failed, ran=1)

    monkeypatch.setattr(run_tests, "run", run)
    return runs


def test_a_stage_is_not_done_while_an_earlier_test_of_a_changed_module_fails(finished, monkeypatch):
    runs = fail_suite(monkeypatch, "Lock")
    assert commands.check(finished, False, "")
    finished.write("code/csp/lock.hpp", finished.text("code/csp/lock.hpp") + "int mine();\n")
    assert not commands.check(finished, False, "")
    assert list(runs[-1]) == ["csp", "explore"] and "Select" not in runs[-1]["csp"]
    assert commands.check(finished, False, "Select.*")
    with pytest.raises(Refusal, match=r"SELECT is not done: 1 test failed, starting with Lock\.A"):
        commands.advance(finished, force=False)


@pytest.mark.parametrize(
    ("path", "module", "suite"),
    [
        ("code/csp/channel.hpp", "explore", "ChannelInEveryOrder"),
        ("code/node/node.hpp", "explore", "DoorsInEveryOrder"),
        ("code/raft/raft.hpp", "rafttest", "Interaction"),
    ],
)
def test_a_changed_modules_tests_in_another_folder_run_too(tmp_path, path, module, suite):
    own = folder.Folder(tmp_path, story.load().stage("TRANSFER"))
    workspace.write(tmp_path, workspace.tree("TRANSFER"))
    own.write(path, own.text(path) + "int mine();\n")
    earlier = run_tests.earlier_suites(own, run_tests.suites(own))
    assert len(earlier) == 2 and suite in earlier[module]


def test_earlier_tests_wait_until_the_stages_tests_pass(own, monkeypatch):
    runs = fail_suite(monkeypatch, "Select")
    assert not commands.check(own, False, "") and len(runs) == 1


def test_the_changes_of_a_newer_book_are_not_taken_for_the_readers(finished, monkeypatch, capsys):
    commands.status(finished)
    assert "own update" not in capsys.readouterr().out
    older, tests = workspace.tree("SELECT"), run_tests.suites(finished)
    del older["code/csp/ring_test.cpp"]
    (finished.path / "code/csp/ring_test.cpp").unlink()
    for path in ("code/csp/lock_test.cpp", "code/csp/lock.hpp"):
        older[path] += "int older();\n"
    workspace.write(finished.path, older)
    finished.save(older)
    runs = fail_suite(monkeypatch, "Lock")
    commands.status(finished)
    commands.check(finished, False, "")
    commands.diff(finished, "")
    output = capsys.readouterr().out
    assert runs == [tests] and output.count("./book own update") == 3
    assert "missing" not in output and "does not differ" in output
