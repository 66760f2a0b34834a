"""How failed tests are ordered and described."""

import re
import shutil
import subprocess
from fnmatch import fnmatchcase

import pytest

from book.exercises import workspace
from book.exercises.judge import Verdict
from book.own import failures, goals, pointers, steps, stubbing
from book.own import report as own_report
from book.own.suspects import Search
from book.project import milestone, report, running
from book.project.marking import FaultResult, Mark
from weave import story
from weave.cpp import testcases

ELECTION = story.load().stage("ELECTION")
STUB = "yours to write: Leader election: terms, votes and timeouts, raft::Raft::{}"
ALONE = "Election.ASingleNodeLeadsOnlyWhenItsVoteIsWritten"
VOTE = "Election.TheSameCandidateMayAskAgain"


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    return steps.begin(tmp_path_factory.mktemp("own") / "tree", ELECTION, True)[0]


def printed(own, capsys, lines, whole=False, **more):
    own_report.print_results(own, [Verdict(False, lines, ran=400, **more)], whole)
    return capsys.readouterr().out


def every_test(stage):
    files = [pair for pair in workspace.tree(stage).items() if pair[0].endswith("_test.cpp")]
    return [test for path, text in files for test in testcases.read(path, text)]


def test_the_next_stub_is_the_one_that_keeps_one_node_from_electing_itself(own, capsys):
    lines = [f"✗ Tracker.TheFirstAnswerOfAVoterStands   {STUB.format('settleTerm')}"]
    lines += [f"✗ RaftOfOne.TellsAnElectionInThreeReadies   {STUB.format('send')}"]
    lines += [f"✗ {test}   {STUB.format('hup')}" for test in (VOTE, ALONE)]
    output = printed(own, capsys, lines)
    assert output.startswith(f"Goal: one node elects itself\n✗ {ALONE}   ")
    assert output.count("yours to write") == 1 and "also stops 1 other test" in output
    assert "elections.html#finished-campaign" in output and "\nNext: raft::Raft::hup in " in output


def test_the_next_stub_follows_the_chapters_order(own, capsys):
    lines = [
        f"✗ ElectionDeathTest.A   {STUB.format('loadState')}",
        f"✗ {VOTE}   {STUB.format('hup')}",
    ]
    output = printed(own, capsys, lines)
    assert "tickElection earlier, but no test reaches it yet.\nNext: raft::Raft::hup in " in output


@pytest.mark.parametrize("whole", [False, True])
def test_a_long_failure_keeps_its_first_difference_and_its_end(own, capsys, whole):
    same = "x" * 9000
    lines = [f"✗ {VOTE}   `run` is {same}ONE{same}, but should equal `b`, which is {same}TWO{same}"]
    lines += [*["    a line"] * 1500, "    the reason"]
    output = printed(own, capsys, lines, whole, printed=[same])
    assert len(output) < 3000 and all(text in output for text in ("ONE", "TWO", "the reason"))


def test_a_failure_has_the_hint_for_its_test(own):
    failure = failures.Failure("Election.TheLongestTimeoutsAreDrawnLikeOthers", ("wrong",))
    assert "overflow" in pointers.lines(own, Search([], {}), failure)[-1]


def test_a_voting_bug_does_not_hide_behind_other_failures(own, capsys):
    others = ["MessageKinds.ThreeTypesMeanTheSameInEveryTerm", "Validate.NamesWhatIsWrong", ALONE]
    output = printed(own, capsys, [f"✗ {test}   {test} is wrong" for test in (*others, VOTE)])
    assert output.index(f"{ALONE} is wrong") < output.index(f"{VOTE} is wrong")
    assert re.search(r"See .*\n.*elections.html#step-4-", output)
    assert all(test in output for test in others)


def test_a_failure_is_shown_once(own, capsys):
    failure = ["code/raft/a_test.cpp:7", "    `error` is raft:3"]
    lines = [f"✗ {VOTE}   {failure[0]}", failure[1], *[f"    {failure[0]}", failure[1]] * 11]
    lines += [f"✗ Election.AVoteSurvivesACrash   {failure[0]}", failure[1]]
    output = printed(own, capsys, lines, whole=True)
    assert output.count("`error` is") == 1 and "is Errc::ProposalDropped" in output
    assert VOTE in output and "AVoteSurvivesACrash" in output


def test_a_filter_counts_many_passing_tests_instead_of_naming_them(own, capsys):
    passed = {f"Suite.Test{number}": True for number in range(399)}
    lines = [f"✗ {VOTE}   wrong", "✓ 399 of 400 pass: " + ", ".join(passed)]
    output = printed(own, capsys, lines, whole=True, parts=passed)
    assert "✓ 399 of 400 tests pass\n" in output and "Suite.Test" not in output


def test_a_mark_names_a_stub_once_and_the_passages_of_its_failures():
    tests = {VOTE: STUB.format("hup"), ALONE: STUB.format("hup")}
    mark = Mark(tests, [FaultResult("Logs", 0, 1, "wrong")])
    lines = "\n".join(report.lines(milestone.for_stage(milestone.named("READY"), "LOG", "1"), mark))
    assert lines.count("yours to write") == 1 and f"✗ {ALONE}" in lines
    assert "elections.html#finished-campaign" in lines and "replication.html#step-" in lines


def test_an_errors_name_comes_from_the_header_of_the_tree_that_ran():
    header = "enum class Errc {\n  Compacted = 1,\n  Rejected,  // a comment\n  Stopped,\n};\n"
    assert failures.with_error_names("raft:3, raft:4", header) == "Errc::Stopped, raft:4"
    shorter = header.replace("  Rejected,", "")
    assert failures.with_error_names("raft:2", shorter) == "Errc::Stopped"
    numbered = shorter.replace("Stopped", "Stopped = 7")
    assert failures.with_error_names("raft:2, raft:7", numbered) == "raft:2, Errc::Stopped"


def test_a_marks_one_line_keeps_both_values_of_long_expressions():
    code = "answerTo(machine, " + "voteRequest(candidate, voter, term), " * 5
    lines = (
        f"a_test.cpp:7: Failure\nExpected equality of these values:\n  {code}\n    Which is: 1\n"
    )
    reason = running.reworded(f"{lines}  {code}\n    Which is: Errc::ProposalDropped\n")
    assert reason.startswith("a_test.cpp:7: `answerTo(machine,")
    assert reason.endswith("` is 1, but should be Errc::ProposalDropped")
    assert running.reworded(f"{lines}  StateLeader\n").endswith("is 1, but should be StateLeader")


@pytest.mark.parametrize("stage", ["LOG", "ELECTION", "COMMIT", "READY", "MEMBERSHIP"])
def test_every_file_of_tests_leads_to_a_passage(stage):
    at = story.load().stage(stage)
    new = {one.file: one for one in every_test(stage) if story.load().births[one.file] == at}
    assert new
    for test in new.values():
        assert failures.to_read(at, failures.Failure(test.name, ("wrong",))), test.name


@pytest.mark.parametrize("stage", goals.GOALS)
def test_the_goals_name_existing_tests_and_functions(stage):
    tests = every_test(stage)
    names = [one.name for one in tests] + [one.file.rpartition("/")[2] for one in tests]
    for goal in goals.GOALS[stage]:
        for pattern in set(goal["tests"]) - {"Faults.Elections"}:
            assert any(fnmatchcase(name, pattern) for name in names), pattern
        for name in goal["functions"]:
            assert goals.reading_for_stub(story.load().stage(stage), name), name


@pytest.mark.skipif(not shutil.which("g++"), reason="it needs g++")
def test_googletest_prints_the_nodes_types_by_name(own, tmp_path):
    (tmp_path / "print.cpp").write_text(
        """#include <gtest/gtest.h>
        #include "base/result.hpp"
        #include "raft/ready.hpp"
        int main() {
          using raftpb::MessageType;
          const raftpb::Message m{.type = MessageType::MsgApp, .to = 2, .entries = {{.term = 4}}};
          std::cout << testing::PrintToString(std::tuple(
              raft::SoftState{1, raft::StateType::StateLeader}, raft::StateType(9),
              raft::HardState{5, 2, 1}, std::vector{m}, base::Result<int>(7)));
        }"""
    )
    code = own.path / "code"
    sources = ["print.cpp", code / "base/check.cpp"]
    flags = ["-std=c++23", f"-I{code}", "-include", own.path / stubbing.STUB_HEADER]
    subprocess.run(["g++", *flags, *sources, "-lgtest", "-o", "print"], cwd=tmp_path, check=True)
    assert subprocess.check_output([tmp_path / "print"], text=True) == (
        "(SoftState{lead 1, StateLeader}, 9, HardState{term 5, vote 2, commit 1}, "
        "{ MsgApp{from 0, to 2, term 0, entries {{term 4, index 0}}} }, 7)"
    )


def test_an_older_test_that_fails_leads_to_the_functions_of_the_current_stage():
    commit = story.load().stage("COMMIT")
    assert list(goals.reading(commit, "PaperS53.ALeaderOnlyAppends").values()) == [["spreadCommit"]]
    for passage, [name] in goals.reading(commit, "RaftCommit.CommitNeverGoesBack").items():
        assert passage in goals.reading_for_stub(commit, f"Raft::{name}")
