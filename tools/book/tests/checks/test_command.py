"""`./book test` from its options to its last line, with fake checks."""

import json

import pytest

from book.checks import cache, command, costs, registry
from book.checks.command import Options
from book.checks.outcome import Check, Depth, Outcome
from book.common.refusal import Refusal


class Fakes:
    """Three checks that count their runs."""

    def __init__(self):
        self.ran, self.failing, self.installed = [], set(), []
        self.checks = [
            self._check("first", Depth.TEST, "stages"),
            self._check("second", Depth.DEEP, "lint"),
            self._check("third", Depth.ALL, "deep"),
        ]

    def _check(self, name, depth, tools):
        def run(_):
            self.ran.append(name)
            return Outcome(0, 1) if name in self.failing else Outcome(1)

        return Check(name, "", run, (), depth=depth, tools=tools)

    def run(self, **options):
        self.ran.clear()
        command.run(Options(**options))
        return sorted(self.ran)


@pytest.fixture
def fakes(here, monkeypatch):
    instance = Fakes()
    monkeypatch.setattr(registry, "checks", lambda: instance.checks)
    monkeypatch.setattr(cache, "keys", lambda check: iter([check.name]))
    monkeypatch.setattr(cache, "is_clean", lambda: True)
    monkeypatch.setattr(command.install, "ensure", instance.installed.append)
    monkeypatch.setattr(command.npm, "install", lambda _: None)
    monkeypatch.setattr(costs, "EXPECTED", here / "costs.json")
    costs.EXPECTED.write_text('{"first": 500, "second": 7, "gone": 1}')
    return instance


def test_all_reuses_what_the_other_depths_passed_and_says_so(fakes, capsys):
    assert fakes.run() == ["first"] and fakes.run(deep=True) == ["second"]
    assert fakes.run(everything=True) == ["third"]
    output = capsys.readouterr().out
    assert "Reused 2 of 3 results" in output and output.endswith("\n3 passed, 0 failed\n")
    assert fakes.run(everything=True, restart=True) == ["first", "second", "third"]


def test_all_repeats_a_check_of_which_deep_ran_only_a_part(fakes):
    def run(context):
        fakes.ran.append("part" if context.brief else "whole")
        return Outcome(1, brief=context.brief)

    fakes.checks = [Check("stage", "", run, (), depth=Depth.DEEP)]
    assert fakes.run(deep=True) == ["part"]
    assert fakes.run(everything=True) == fakes.run(deep=True, only=["stage"]) == ["whole"]


def test_all_does_not_reuse_the_results_of_other_clones(fakes, here, monkeypatch):
    fakes.run()
    monkeypatch.setattr(cache, "LOCAL_DIR", here / "another clone")
    assert "first" in fakes.run(everything=True)


def test_a_later_failure_removes_a_stored_pass(fakes):
    fakes.run(everything=True)
    fakes.failing.add("first")
    fakes.run()
    assert fakes.run(everything=True) == ["first"]


def test_a_run_names_what_it_left_out_and_what_has_no_cost(fakes, capsys):
    fakes.run(deep=True)
    output = capsys.readouterr().out
    assert "Left out: third.\n" in output
    assert output.endswith("\n1 passed, 0 failed\n")
    fakes.run(everything=True)
    assert "a default is assumed: third (" in capsys.readouterr().out


def test_a_newcomers_run_has_one_line_about_the_other_checks(fakes, capsys):
    fakes.run()
    *_, before, note, _took, _totals = capsys.readouterr().out.splitlines()
    assert note.startswith("Ran 1 of 3 checks;") and not before


def test_only_the_packages_of_selected_checks_are_installed(fakes):
    assert fakes.run(plan=True) == [] and fakes.installed == []
    fakes.run()
    assert fakes.installed == ["stages"]


def test_recording_costs_keeps_those_of_checks_that_did_not_run(fakes):
    with pytest.raises(Refusal, match="no check has been measured"):
        fakes.run(record_costs=True)
    fakes.run()
    fakes.run(record_costs=True)
    assert json.loads(costs.EXPECTED.read_text()) == {"first": 1, "second": 7}


def test_a_check_that_rewrites_nothing_is_named():
    with pytest.raises(Refusal, match="`coverage` has nothing to rewrite"):
        command.run(Options(only=["clang-format", "coverage"], rewrite=True))
    allowed = Options(only=["outputs", "exercises-log"], rewrite=True, plan=True)
    assert command.run(allowed) == 0
