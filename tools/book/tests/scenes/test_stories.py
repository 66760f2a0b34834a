"""A story's recording follows the code that it runs, and a false story is not recorded."""

import json
from dataclasses import replace
from types import SimpleNamespace

import pytest

from book.common.refusal import Refusal
from book.scenes import repairs, stories, story_program
from weave.pages.attempts import Attempt
from weave.trees.history import History

FILE = "code/base/twice.cpp"
CODE = "int twice(int n) {\n  n *= 2;\n  return n;\n}\n"
STORY = """#include <gtest/gtest.h>
#include "story.hpp"
using namespace story;
int twice(int);
const Line kIn{.name = "in", .file = "code/base/twice.cpp", .text = "n *=",
               .show = "\\"n\\" "
                       "= {n}", .before = true};
const Line kOut{.name = "out", .file = "code/base/twice.cpp", .text = "n *=", .show = "{n}"};
Row rowOf(Index n) {
  return {.label = "a", .cells = {{.term = 1}, {.term = n}}, .above = {pointer("next", n)},
          .note = {fact("same", 0), fact("n", n)}};
}
TEST(Small, Story) {
  Story story(1, 4);
  story.draw("first", {rowOf(twice(1))});
  story.draw("second", {rowOf(twice(2))});
  values(kIn, "earlier", 1);
  EXPECT_EQ(values(kOut, "last"), "4") << "the claim of the text";
}
TEST(Example, OfThree) {
  say("result ", twice(3));
  drawLanes("race", {{.label = text(twice(3))}});
  EXPECT_EQ(twice(3), 6);
}
"""


@pytest.fixture
def record(tmp_path):
    source = tmp_path / "small.cpp"
    source.write_text(STORY)
    history = History()
    tree = {"code/base/text.hpp": history.text(history.story.last, "code/base/text.hpp")}
    return lambda code, *attempts: json.loads(
        stories.record(source, tree | {FILE: code}, tmp_path / "b", attempts)
    )


def test_changes_and_values_are_recorded_until_the_code_contradicts_the_story(record):
    recording = record(CODE)
    assert recording["values"]["in"]["cases"] == [["earlier", '"n" = 1']]
    assert "was" not in json.dumps(recording["pictures"]["first"])
    [row] = recording["pictures"]["second"]["row"]
    assert row["cells"] == [{"term": 1}, {"term": 4, "changed": True}]
    assert [fact.get("was") for fact in row["note"] + row["above"]] == [None, "2", "2"]
    with pytest.raises(Refusal, match="the claim of the text"):
        record(CODE.replace("2", "3"))


def attempt(name, body, **keys):
    symbol = SimpleNamespace(name="twice", file=FILE, first_line=1, last_line=4)
    return Attempt(name, None, symbol, CODE.splitlines(), None, body, **{"harms": {}} | keys)


def test_each_attempt_is_played_and_must_do_the_harm_that_it_claims(record):
    def play(square, add):
        return record(
            CODE,
            attempt("square", "return n * n;", **square),
            attempt("add", "return n + 3;", **add),
        )

    harms, passes = {"harms": {"of-three": "result 9"}}, {"passes": ["of-three"]}
    recording = play(harms, passes)
    assert {name: one["lines"] for name, one in recording["outputs"].items()} == {
        "of-three": ["result 6"],
        "of-three.square": ["result 9"],
        "of-three.add": ["result 6"],
    }
    assert recording["pictures"]["race.square"]["row"] == [{"label": "9"}]
    for square, add, problem in [
        (passes, passes, "with square fails"),
        (harms, harms, "with add meets all its expectations"),
        ({"harms": {"of-three": "result 8"}}, passes, "does not print"),
        ({"harms": {"of-three": "result"}}, passes, "the real code also prints"),
    ]:
        with pytest.raises(Refusal, match=problem):
            play(square, add)


def test_versions_that_work_only_together_run_together(record):
    code = "int half(int n) {\n  return n / 2;\n}\n" + CODE.replace("*= 2", "*= half(4)")
    keys = {"version": True, "passes": ["of-three"]}
    symbols = [SimpleNamespace(file=FILE, first_line=a, last_line=b) for a, b in [(1, 3), (4, 7)]]
    lines = code.splitlines()
    body = 'puts("same");\nreturn n;'
    same = Attempt("same", None, symbols[0], lines[:3], None, body, version=True)
    add = Attempt("add", None, symbols[1], lines[3:], None, "return n + half(n);", **keys)
    with pytest.raises(Refusal, match="with add fails"):
        record(code, same, add)
    recording = record(code, same, replace(add, together=["same"]))
    assert recording["outputs"]["of-three.add"]["lines"][:2] == ["same", "result 6"]


def test_a_story_links_the_sources_that_it_names():
    tree = {"code/grpc/drain.cpp": '#include "a/a.hpp"', "code/a/a.hpp": ""}
    others = {"code/grpc/drain_test.cpp": "", "code/grpc/server.cpp": ""}
    assert story_program.needed_files(tree | others, "// Links: grpc/drain") == tree


def test_a_run_has_a_memory_limit(record, monkeypatch):
    monkeypatch.setattr(story_program.memory, "MAX_TEST_BYTES", 50_000_000)
    body = "std::string all(100'000'000, 'x');\nfor (volatile bool on = true; on;) {}\nreturn 0;"
    recording = record(CODE, attempt("hoard", body, harms={"of-three": "stopped"}))
    assert "the limit is 50 MB" in recording["outputs"]["of-three.hoard"]["lines"][0]


def test_a_story_compiles_the_modules_that_it_reaches_without_their_tests():
    needed = {"code/a/a.hpp": "", "code/a/x.cpp": '#include "b/b.hpp"', "code/b/b.cpp": ""}
    others = {"code/a/a_test.cpp": '#include "c/c.hpp"', "code/c/c.cpp": ""}
    assert story_program.needed_files(needed | others, '#include "a/a.hpp"') == needed


def test_a_story_that_reaches_the_http_header_compiles_no_tls():
    header = {"code/rafthttp/http.hpp": ""}
    tls = {"code/rafthttp/http.cpp": '#include "rafthttp/tls.hpp"', "code/rafthttp/tls.cpp": ""}
    assert story_program.needed_files(header | tls, '#include "rafthttp/http.hpp"') == header


@pytest.mark.parametrize("count", [0, 2])
def test_a_line_must_occur_once(count):
    with pytest.raises(Refusal, match=f"{count} lines of {FILE}"):
        story_program.instrumented({FILE: CODE * count}, STORY)


REPAIRS = """
TEST(Repair, DoublesFive) {
  EXPECT_EQ(twice(5), 10);
}
#ifndef __wasm__
TEST(Example, WithThreads) {}
#else
int inThePage;
#endif
"""


@pytest.fixture
def problems(tmp_path):
    source = tmp_path / "small.cpp"
    source.write_text(STORY + REPAIRS)
    keys = {"body": "return n * n;", "repair": "return n + n;", "requires": ["of-three"]}
    return lambda **changed: "\n".join(
        repairs.problems(
            source, {FILE: CODE}, [], tmp_path / "b", [attempt("square", **keys | changed)]
        )
    )


def test_only_the_repair_may_pass_what_an_attempt_requires(problems):
    assert not problems()
    assert "the repair of square fails of-three" in problems(repair="return n;")
    assert "fails this body:\nreturn n + 3;" in problems(wrong=["return n + 3;"])
    assert not problems(wrong=["return n + 3;"], requires=["of-three", "Repair.DoublesFive"])
    assert "fails this body:\nreturn n + n;" in problems(body="return n + n;")


@pytest.mark.parametrize("name", ["with-threads", "Repair.Absent"])
def test_an_attempt_requires_only_what_the_page_can_run(problems, name):
    with pytest.raises(Refusal, match=f"the page has no test or run {name}"):
        problems(requires=[name])


def test_the_page_compiles_only_the_used_tests_on_their_own_lines():
    story = STORY + REPAIRS
    text = repairs.page_story(story, [attempt("a", "", requires=["Repair.DoublesFive"])])
    assert text.count("TEST(") == 1 and "#" not in text.partition("TEST(")[2]
    for line in ("int inThePage;", "  EXPECT_EQ(twice(5), 10);"):
        assert text.split("\n").index(line) == story.split("\n").index(line)


@pytest.mark.parametrize(
    "head, results",
    [
        ("template <typename T>\nvoid A::twice(T n)", [""]),
        ("bool A::twice(int n) const", ["false", "true"]),
        ("std::optional<bool> twice(int n)", ["{}"]),
        ("base::Result<a::B> A::twice(int n)", ["a::B{}", "base::Errc{1}"]),
    ],
)
def test_an_idle_body_returns_each_trivial_constant(head, results):
    one = replace(attempt("a", "work();"), real=f"{head} {{\n}}".split("\n"))
    assert repairs.idle_bodies(one) == [f"return {result};" for result in results]
