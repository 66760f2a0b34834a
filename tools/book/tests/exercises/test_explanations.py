"""What a reader learns after solving an exercise, and what a student must not learn before."""

import json
import re

import pytest

from book.common.paths import ROOT
from book.exercises import editor, judge, loop, model, page, progress, solutions
from book.grading import kit
from weave import story

EVERY = model.load_all()
HUNT = model.find("watch/deleted-yesterday", EVERY)
PREDICT = model.find("watch/who-hears-what", EVERY)


@pytest.fixture(autouse=True)
def practice(tmp_path, monkeypatch):
    monkeypatch.setattr(model, "PRACTICE", tmp_path)
    monkeypatch.setattr(progress, "PROGRESS", tmp_path / "progress.json")
    monkeypatch.setattr(editor, "write_compile_commands", lambda _: None)


def printed(capsys, exercise, passed):
    loop._tell(exercise, judge.Verdict(passed, ["✓" if passed else "✗"]), untouched=False)
    return capsys.readouterr().out


def test_every_predict_and_hunt_has_an_explanation_that_asks_nothing():
    for exercise in EVERY:
        text = " ".join(exercise.explanation)
        assert bool(text) == (exercise.kind in ("predict", "hunt")), exercise.id
        assert not re.search(r"\?( |$)|(^|\. )(Compare|Check|Write down) ", text), exercise.id


def test_a_prediction_is_explained_after_a_pass_and_with_the_solution(capsys):
    (why,) = PREDICT.explanation
    loop.start(PREDICT)
    assert not loop.check(PREDICT) and why not in capsys.readouterr().out
    for print_only in (True, False):
        loop.solution(PREDICT, print_only)
        assert why in capsys.readouterr().out
    assert loop.check(PREDICT) and why in capsys.readouterr().out


def test_a_hunt_names_its_bug_and_its_invariants_only_after_a_pass(capsys):
    secrets = (HUNT.why_it_fails, HUNT.invariant, *HUNT.also_breaks)
    failed, passed = printed(capsys, HUNT, False), printed(capsys, HUNT, True)
    assert all(each in passed and each not in failed for each in secrets)


def test_a_surviving_mutant_gets_no_invariant(capsys):
    kill = model.find("whichever-comes-first/four-wrong-selects", EVERY)
    assert "INV-" not in printed(capsys, kill, False)


def test_neither_a_handout_nor_a_grade_has_the_explanation():
    for exercise in (HUNT, PREDICT):
        given = json.dumps([judge.question_of(exercise), page.data(exercise)], ensure_ascii=False)
        assert not any(text in given for text in exercise.explanation)
    assert judge.judge(PREDICT, solutions.solution(PREDICT)).lines == ["✓ all 4 lines"]


def test_a_handout_has_a_hash_for_each_invariant_of_a_hunt():
    request = judge.question_of(HUNT)["exercise"]
    assert "INV-WATCH-1" in request["invariant"].splitlines()
    kit._hash_answer(HUNT, request, "invariant")
    assert len(set(request["invariant"].split())) == 3 and "INV" not in request["invariant"].upper()


def test_a_handout_accepts_an_invariant_with_other_separators(tmp_path):
    request = judge.question_of(HUNT)
    kit._hash_answer(HUNT, request["exercise"], "invariant")
    program = tmp_path / "passes"
    report = json.dumps({"testsuites": [{"testsuite": [{}]}]})
    program.write_text(f"#!/bin/sh\nprintf 'A.\\n  B\\n'; echo '{report}' >report.json\n")
    program.chmod(0o755)
    for name, is_right in (("INV-WATCH-1", True), ("inv watch_1", True), ("INV-WATCH-11", False)):
        answer = request | {"files": {"answer.txt": name}}
        assert judge.send_request(answer, lambda _: judge.built("", program)).passed == is_right


def test_a_hunt_accepts_only_invariants_that_the_book_has_stated_by_its_stage():
    text = "".join(file.read_text("utf-8") for file in ROOT.glob("chapters/*.rst"))
    stated, outline = set(re.findall(r"invariant:: (\S+)", text)), story.load()
    for exercise in EVERY:
        for name in exercise.also_breaks:
            assert name in stated - {exercise.invariant}, exercise.id
            assert outline.stage(name.split("-")[1]).number <= outline.stage(exercise.stage).number
