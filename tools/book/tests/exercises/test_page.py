"""What the pages are told of an exercise."""

import json
from types import SimpleNamespace

import pytest

from book.common.refusal import Refusal
from book.exercises import headers, model, page

HERE = SimpleNamespace(toml="exercises/x/exercise.toml")


def test_an_expression_is_as_javascript_takes_it():
    assert page.expression(HERE, "") == []
    assert page.expression(HERE, r"^1: \d+$") == [r"^1: \d+$", "m"]
    assert page.expression(HERE, "(?si)^1: .*3") == ["^1: .*3", "mis"]
    with pytest.raises(
        Refusal, match="exercise.toml: .* has flags that the in-browser checker does not"
    ):
        page.expression(HERE, "(?x)a b")


def test_what_needs_no_compiler_is_judged_by_texts_and_by_the_node():
    judged = [e for e in model.load_all() if page.judges(e)]
    assert {e.kind for e in judged} == {"predict", "compose"}
    assert all(e.kind == "predict" or e.plays or e.task for e in judged)
    for exercise in judged:
        told = page.data(exercise)
        assert list(told["files"]) == ["answer.txt"]
        assert bool(told.get("says")) == (exercise.kind == "predict")
        assert bool(told.get("expects") or told.get("task")) == (exercise.kind == "compose")


def test_every_exercise_is_judged_in_a_page_unless_it_needs_a_library():
    others = [e for e in model.load_all() if not page.judges(e) and not page.packed(e)]
    # The steps of the tutorial share one pack: book.wasm.evening.
    assert [e.id for e in others if e.kind != "step"] == list(page.LINKED)


def test_a_page_is_told_what_to_fetch(tmp_path):
    hunt = model.find("log/entries-nobody-applied")
    assert page.sizes(hunt, tmp_path) == {}
    sizes = {"compiler": 25_000_000, "threads": 1, "exercises": {hunt.id: 70_000}}
    (tmp_path / "sizes.json").write_text(json.dumps(sizes))
    told = page.data(hunt)
    assert list(told["files"]) == ["code/raft/log_apply.cpp", "answer.txt"]
    assert told["pack"] == "compiler/exercises/log.entries-nobody-applied.tar.gz"
    assert page.sizes(hunt, tmp_path) == {"compiler": 25_000_000, "pack": 70_000}
    (tmp_path / "sizes.json").write_text("{")
    with pytest.raises(
        Refusal, match="sizes.json: is not valid JSON .* — delete build/play/compiler"
    ):
        page.sizes(hunt, tmp_path)


def test_a_kill_shows_its_includes_and_the_headers_that_declare_what_the_solution_uses():
    reads = page.data(model.find("apply/three-wrong-transactions"))["reads"]
    assert {"code/apply/requests_test.hpp", "code/apply/txn.hpp"} < set(reads)
    assert "currentRev()" in reads["code/mvcc/store.hpp"]


def test_an_indirect_header_is_shown_only_if_it_declares_a_name_of_the_answer():
    tree = {
        "code/a/top.hpp": '#include "a/user.hpp"\n#include "a/store.hpp"\n// int rev();\n',
        "code/a/user.hpp": "class Store;\ninline int twice() { return rev(); }\nint local;\n",
        "code/a/store.hpp": "class Store {\n  int rev() const;\n};\n",
        "code/base/check.hpp": "void check();\n",
    }
    edited = {"answer.cpp": '#include "a/top.hpp"\n#include "base/check.hpp"\n'}
    assert list(headers.choose(tree, edited, "")) == ["code/a/top.hpp"]
    for answer in ("int local = s.rev();", "Store s;  // twice()"):
        assert list(headers.choose(tree, edited, answer)) == ["code/a/top.hpp", "code/a/store.hpp"]


def test_a_header_of_test_helpers_comes_with_the_headers_that_it_tests():
    tree = {"code/a/x_test.hpp": '#include "a/x.hpp"\n#include "b/y.hpp"\n'}
    tree |= {"code/a/x.hpp": "", "code/b/y.hpp": ""}
    chosen = headers.choose(tree, {"answer.cpp": '#include "a/x_test.hpp"\n'}, "")
    assert list(chosen) == ["code/a/x_test.hpp", "code/a/x.hpp"]


def test_no_tab_shows_the_correct_version_of_a_file_that_the_reader_edits():
    tree = {"code/a/x.hpp": "int solved();\n"}
    edited = {"code/a/x.cpp": '#include "a/x.hpp"\n', "code/a/x.hpp": ""}
    assert headers.choose(tree, edited, "solved();") == {}
