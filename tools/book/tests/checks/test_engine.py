"""The engine of `./book test`: slots, order, what is kept, the last line."""

import re
import threading
import time
from types import SimpleNamespace

import pytest

from book.checks import cache, default, display, engine, idle, registry
from book.checks.outcome import Check, Context, Outcome, counted, of_junit
from book.common import process, sources
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import acceptance


def make(name, run, **more):
    return Check(name, "", run, ("book",), **more)


def test_the_last_line_alone_has_the_numbers(here, capsys):
    checks = [
        make("good", lambda c: Outcome(3, 0), has_tests=True),
        make("bad", lambda c: Outcome(1, 2, "why\n"), has_tests=True),
    ]
    code = display.summary(checks, engine.Run(checks, Context()).all(), 1.0)
    lines = capsys.readouterr().out.rstrip("\n").splitlines()
    assert code == 1 and lines[-1] == "4 passed, 2 failed"
    assert "bad failed (the whole log: build/test/bad.log)" in lines and "  why" in lines
    assert (here / "bad.log").read_text() == "why\n"


def test_a_bulk_check_counts_as_one_test(here, capsys):
    checks = [
        make("units", lambda c: Outcome(30), has_tests=True),
        make("links", lambda c: Outcome(448_483)),
        make("lint", lambda c: Outcome(1000, 7)),
        make("absent", lambda c: Outcome(skipped="no browser")),
    ]
    code = display.summary(checks, engine.Run(checks, Context()).all(), 1.0)
    output = capsys.readouterr().out
    assert code == 1 and output.endswith("\n31 passed, 1 failed\n")
    assert "448,483 items" in output and "448483" not in output


def test_a_check_waits_for_those_it_comes_after(here):
    order = []

    def run(name):
        return lambda c: order.append(name) or Outcome(1)

    checks = [
        make("b", run("b"), after=("a",), cost=9),
        make("a", run("a")),
        make("c", run("c"), after=("b", "absent"), cost=9),
    ]
    engine.Run(checks, Context()).all()
    assert order == ["a", "b", "c"]


@pytest.mark.parametrize(("share", "at_once"), [(0.9, engine.MOST), (0.1, engine.SLOTS)])
def test_more_run_at_once_where_processors_are_idle(here, monkeypatch, share, at_once):
    monkeypatch.setattr(engine, "MIN_INTERVAL_SECONDS", 0.01)
    monkeypatch.setattr(engine.Idle, "share", lambda _: share)
    together = threading.Barrier(at_once, timeout=20)
    running, most = set(), []

    def run(name):
        def it(_):
            running.add(name)
            most.append(len(running))
            together.wait()  # as many as there is room for, or it breaks
            running.remove(name)
            return Outcome(1)

        return it

    checks = [make(str(n), run(str(n))) for n in range(2 * at_once)]
    results = engine.Run(checks, Context()).all()
    assert all(outcome.ok for outcome, _ in results.values()) and max(most) == at_once


def test_idle_time_is_measured(monkeypatch):
    stat = iter(["cpu 100 0 0 100 0 0 0 0 9 9\n", "cpu 130 0 0 150 20 0 0 0 9 9\n"])
    monkeypatch.setattr(idle, "_times", lambda: idle.parse_ticks(next(stat)))
    monkeypatch.setattr(idle, "MIN_INTERVAL_SECONDS", 0.0)
    assert idle.Idle().share() == 0.7


def test_the_longest_way_starts_first():
    checks = [
        make("alone", None, cost=3),
        make("a", None, cost=1),
        make("b", None, cost=1, after=("a",)),
        make("c", None, cost=2, after=("b", "absent")),
    ]
    assert engine.urgency(checks) == {"alone": 3, "a": 4, "b": 3, "c": 2}


def test_the_last_stage_is_compiled_first_and_neighbours_one_after_the_other():
    assert default._before(list("abcdefg")) == {
        **{"g": "last-build", "f": "last-build", "e": "stage-f", "d": "stage-e"},
        **{"c": "last-build", "b": "stage-c", "a": "stage-b"},
    }


def test_quick_runs_again_only_what_failed_or_changed(here):
    runs = []
    good = make("good", lambda c: runs.append("good") or Outcome(2))
    bad = make("bad", lambda c: runs.append("bad") or Outcome(0, 1))
    for _ in range(2):
        results = engine.Run([good, bad], Context(quick=True)).all()
    assert sorted(runs) == ["bad", "bad", "good"]
    assert results["good"][0].cached and results["good"][0].passed == 2


def test_a_full_run_believes_nothing_kept(here):
    runs = []
    check = make("x", lambda c: runs.append(1) or Outcome(1))
    for _ in range(2):
        engine.Run([check], Context()).all()
    assert len(runs) == 2


def test_a_check_that_breaks_is_a_failure_with_its_reason(here):
    def refuse(context):
        raise Refusal("no compiler", "install one")

    def crash(context):
        raise KeyError("x")

    results = engine.Run([make("r", refuse), make("c", crash)], Context()).all()
    assert results["r"][0].failed == 1 and "no compiler — install one" in results["r"][0].log
    assert results["c"][0].failed == 1 and "the check itself crashed" in results["c"][0].log


def test_a_failed_prerequisite_keeps_its_dependents_from_passing(here):
    checks = [
        make("build", lambda c: Outcome(0, 1)),
        make("links", lambda c: Outcome(1), needs=("build",)),
        make("later", lambda c: Outcome(1), needs=("links",)),
        make("ordered", lambda c: Outcome(1), after=("build",)),
    ]
    results = engine.Run(checks, Context()).all()
    assert [results[check.name][0].passed for check in checks] == [0, 0, 0, 1]
    assert "needs build" in results["links"][0].skipped
    assert cache.lookup(checks[1]) is None


def test_a_check_that_ends_after_an_interrupt_is_not_stored(here, monkeypatch):
    started, killed = threading.Event(), threading.Event()
    workers = []

    def survivor(_):
        workers.append(threading.current_thread())
        started.set()
        killed.wait(20)
        return Outcome(1)

    def interrupt(*_, **__):
        started.wait(20)
        raise KeyboardInterrupt

    monkeypatch.setattr(engine, "wait", interrupt)
    monkeypatch.setattr(process, "end_all", killed.set)
    check = make("x", survivor)
    with pytest.raises(KeyboardInterrupt):
        engine.Run([check], Context()).all()
    workers[0].join(20)
    assert (here / "x.log").exists() and cache.lookup(check) is None


def test_each_check_has_its_own_name_and_says_what_it_protects():
    checks = registry.checks()
    assert len({check.name for check in checks}) == len(checks)
    assert all(check.what and "\n" not in check.what for check in checks)


def test_every_input_and_predecessor_exists():
    checks = registry.checks()
    names = {check.name for check in checks}
    assert all(name in names for check in checks for name in check.after + check.needs)
    inputs = {place for check in checks for place in check.inputs}
    inputs |= {*sources.SOURCES, *sources.TOP, *acceptance.SCRIPTS}
    assert [place for place in inputs if not (ROOT / place).exists()] == []


def test_junit_is_counted(tmp_path):
    report = tmp_path / "r.xml"
    report.write_text(
        '<testsuites><testsuite tests="5" failures="1" errors="1" skipped="1"/></testsuites>'
    )
    outcome = of_junit(report, process.Done(1, "log", 0.1))
    assert (outcome.passed, outcome.failed) == (2, 2)


def test_a_tool_that_dies_without_a_report_is_a_failure(tmp_path):
    assert of_junit(tmp_path / "none.xml", process.Done(1, "log", 0.1)).failed == 1


def test_a_tool_that_fails_beside_a_clean_report_is_a_failure(tmp_path):
    report = tmp_path / "r.xml"
    report.write_text('<testsuite tests="5" failures="0"/>')
    assert of_junit(report, process.Done(2, "", 0.1)).failed == 1


def test_the_last_count_of_a_log_counts():
    assert counted("1 passed, 0 failed\nx\n7 passed, 2 failed\n") == (7, 2)
    assert counted("nothing") is None


def test_a_log_shows_how_far_the_build_of_a_check_is(here, monkeypatch, capsys):
    monkeypatch.setattr(engine, "MIN_INTERVAL_SECONDS", 0.01)
    monkeypatch.setattr(display, "BUILD_HEARTBEAT_SECONDS", 0)

    def ninja(_command, on_line, **_):
        on_line("[3/12] Building CXX object code/raft.o")
        time.sleep(0.3)
        return process.Done(0, "", 0.3)

    monkeypatch.setattr(cmake, "process", SimpleNamespace(run=ninja))
    check = make("slow", lambda _: Outcome(int(cmake.build(here / "b").ok)))
    engine.Run([check], Context()).all()
    assert re.search(r"running: slow \(\S+ s, built 3 of 12 files\)", capsys.readouterr().out)
