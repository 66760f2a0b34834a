"""Tests how the terminal explains a failed step. The checks tutorial-STEP test the probes."""

import re
import sys

import pytest

from book.checks import evening_rules
from book.common.paths import ROOT
from book.exercises import step_check, step_failures, steps

STORE, ELECTIONS, _, COMMIT, *_ = STEPS = steps.all_steps()


def judged(step, find, replace, folder=None):
    """Returns the report in one line, and the number of the edited line."""
    text = steps.solution(step.step)
    verdict = step_check.judge(step, text.replace(find, replace, 1), folder)
    assert not verdict.passed
    assert not evening_rules.WIRE_WORDS.search(verdict.text())
    return " ".join(verdict.text().split()), text[: text.index(find)].count("\n") + 1


def test_every_rule_of_the_probes_has_a_slip():
    script = (ROOT / "tools/site/play/js/evening/probes/rules.js").read_text()
    rules = set(re.findall(r"^  (\w+): rule\(", script, re.M))
    removed = {variant.rule for step in STEPS for variant in evening_rules.variants(step)}
    assert rules and rules <= removed


def test_a_reply_to_the_placeholder_is_a_wrong_argument_with_a_line_and_a_page(tmp_path):
    slip = 'std::printf("at %d\\n", lastApplied), host.reply(log[0].request, result)'
    report, line = judged(COMMIT, "host.reply(request, result)", slip, tmp_path)
    assert re.match(rf"✗ Your code gave the host a wrong argument at \S*raft.cpp:{line} ", report)
    assert "| at 1" in report and "placeholder log[0]" in report
    assert "placeholder log[0]" in (tmp_path / step_check.OUT / step_failures.PAGE).read_text()


def test_a_crash_that_only_raftcheck_reaches_is_explained_like_any_other():
    slip = "if (currentTerm++ > 6) votedFor = host.peers[9];"
    report, line = judged(ELECTIONS, "currentTerm++;", slip)
    assert report.startswith(f"✗ Your code crashed at raft.cpp:{line} ")
    assert "an index is out of range, in Raft::startElection" in report
    assert "onTimeout → startElection" in report
    assert "Assertion" not in report


def test_a_crash_on_a_wrong_next_index_names_the_functions_that_set_it():
    report, _ = judged(COMMIT, "= matchIndex[from] + 1", "= matchIndex[from] + 2")
    assert "becomeLeader and onAppendEntriesReply set it" in report


def test_an_endless_loop_names_its_line():
    report, line = judged(STORE, "host.reply", 'while (true) std::printf("%999d", 1); host.reply')
    assert report.startswith(f"✗ Your code does not return at raft.cpp:{line} ")


@pytest.mark.parametrize(
    ("find", "replace", "remedy"),
    [
        ("Host& host;", "Host& host; private: int mine = 0; public:", "Remove “private:”"),
        ("void onRequest", "void onrequest", "Keep their names"),
    ],
)
def test_a_struct_that_the_host_cannot_use_gets_a_remedy(find, replace, remedy):
    report, _ = judged(STORE, find, replace)
    assert remedy in report and "bind.cpp" not in report


def test_garbled_output_fails_the_step_and_not_the_grader(tmp_path):
    node = [sys.executable, "-uc", """input(); print('{"type":"done"'); input()"""]
    assert "The host cannot carry out" in step_check.judge_node(STORE, node, tmp_path).text()


def test_a_conclusion_uses_the_names_of_the_picture(tmp_path):
    (tmp_path / "trace.json").write_text(steps.trace_of(COMMIT, "figure-8").read_text())
    detail = step_failures.retell(tmp_path, []).trace["failure"]["detail"]
    assert "n1 leads term 4 with the log [B₂], which lacks A₁" in detail
