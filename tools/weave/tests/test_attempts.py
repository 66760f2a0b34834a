"""Tests how a page shows attempts, and that an attempt reveals no answer."""

import json
import re
from dataclasses import replace

import pytest
from test_lint_spoilers import EXERCISE
from test_sphinx import build

from weave.errors import WeaveError
from weave.lint import spoilers
from weave.pages import attempts

ATTEMPTS = """
[forget]
symbol = "base::Counter::add"
harms = { one = "count 0" }
body = "last_ = value;"
requires = ["one"]
repair = "++n_;"

[double]
symbol = "base::Counter::add"
harms = { one = "count 2" }
body = "last_ = value;\\nn_ += 2;"
"""
PAGE = """
.. attempt:: forget

.. example:: one
   :attempt: forget

.. repair:: forget

   Keep the count.

.. attempt:: double

.. recall:: base::fill
   :mark: b += 2 ... b += 3
"""
WITHHELD = """
from weave.pages.withheld import Task
weave_withheld = [Task("Add", "Yours", "index", "", ("base::Counter::add",))]
"""


GROWING = """
[count]
symbol = "base::Counter::add"
version = true
passes = ["one"]
body = "++n_;"

[forget]
symbol = "base::Counter::add"
harms = { one = "count 0" }
body = "last_ = value;"

[both]
symbol = "base::Counter::add"
version = true
passes = ["one"]
body = "last_ = value;\\n++n_;"
"""
GROWING_PAGE = """
.. attempt:: count

.. example:: one
   :attempt: count
   :no-tree:

.. attempt:: forget

.. example:: one
   :attempt: forget

.. attempt:: both
"""


def page(tree, conf="", tables=ATTEMPTS, text=PAGE):
    tree.write(attempts.file_of("first"), tables)
    outputs = {"one.forget": {"lines": ["add <b>", "count 0"]}, "one.count": {"lines": ["count 1"]}}
    tree.write("examples/first.json", json.dumps({"outputs": outputs}))
    tree.write("chapters/first.rst", tree.read("chapters/first.rst") + text)
    done = build(tree, conf=conf)
    assert done.returncode == 0, done.stderr
    return tree.read("out/chapters/first.html")


def lines_of(html, css):
    return [re.sub("<.*?>", "", line).strip() for line in re.findall(f"{css}.*?>(.*)", html)]


def test_the_page_highlights_changed_lines_marked_lines_and_the_harm(tree):
    html = page(tree)
    assert lines_of(html, "x-marked") == ["n_ += 2;", "b += 2;", "b += 3;"]
    assert lines_of(html, "hll") == ["count 0"]
    assert "Attempt 2: not the final code" in html and "add &lt;b&gt;" in html
    assert re.search(
        r'id="repair-forget"[^>]* hidden>\s*<div class="b-goal.*\n<p>Keep the count', html
    )


def test_a_handout_withholds_the_attempts_at_a_withheld_function(tree):
    html = page(tree, WITHHELD)
    assert "x-attempt" not in html and "count 0" in html
    assert html.count("This version of the function is withheld") == 2
    assert "--attempt" not in html and "--tree" not in html and "b-repair" not in html


def test_a_version_has_its_own_label_and_output_and_no_number(tree):
    html = page(tree, "", GROWING, GROWING_PAGE)
    badges = re.findall(r'x-attempt.*?"x-badge">(.*?)<', html)
    assert badges == ["Correct so far", "Attempt: not the final code", "Correct so far"]
    assert lines_of(html, "x-marked") == ["last_ = value;", "++n_;"]
    assert re.search(r"--version.*?count 1.*?root.*?--attempt.*?--tree", html, re.S)
    assert html.count("--tree") == 1


def test_a_void_attempt_is_printed_without_its_result(tree):
    tree.write(attempts.file_of("first"), ATTEMPTS)
    plain = attempts.named(tree.history(), "first", "forget")
    attempt = replace(
        plain,
        real=["std::optional<int> Counter::add(int value,", " " * 32 + "int times) {", "}"],
        body="if (times == 0) return {};\nn_ += value;\nreturn {};",
        void=True,
    )
    compiled = "\n".join(attempt.lines)
    assert attempt.as_printed(compiled).splitlines() == [
        "void Counter::add(int value,",
        "                  int times) {",
        "  if (times == 0) return;",
        "  n_ += value;",
        "}",
    ]
    assert plain.as_printed(compiled) == compiled
    repaired = compiled.replace("return {};", "return n_;", 1)
    assert attempt.as_printed(repaired) == repaired


def test_since_shows_the_changes_from_the_named_body_and_a_gap_for_a_long_unchanged_run(tree):
    shared = "a();\\nb();\\nc();"
    tables = GROWING.replace('"++n_;"', f'"{shared}\\n++n_;\\nd();"')
    tables = tables.replace('"last_ = value;\\n++n_;"', f'"{shared}\\nn_ += 2;\\nd();"')
    html = page(tree, "", tables, "\n.. attempt:: both\n   :since: count\n")
    listing = html[html.index('id="attempt-both"') :].partition("</figure>")[0]
    assert lines_of(listing, "x-line")[1:] == ["⋯", "n_ += 2;", "d();", "}"]
    assert lines_of(listing, "x-marked") == ["n_ += 2;"]


def test_the_note_about_a_tree_is_not_below_a_run_that_shows_harm(tree):
    tree.write("examples/first.cpp", "TEST(Example, One) {  // shows harm\n}\n")
    assert "--tree" not in page(tree)


def test_a_handout_withholds_the_versions_of_a_withheld_function(tree):
    html = page(tree, WITHHELD, GROWING, GROWING_PAGE)
    assert "x-version" not in html and html.count("is withheld") == 3


@pytest.mark.parametrize(
    "old, new, problem",
    [
        ('passes = ["one"]', "", "a symbol and passes"),
        ('body = "++n_;"', 'body = "return n_;"\nvoid = true', "can return only"),
        ("version = true", 'version = true\nrequires = ["one"]', "nothing to repair"),
        ("version = true", 'version = true\ntogether = ["both"]', "versions of other functions"),
        ("version = true", 'version = true\ntogether = ["none"]', "versions of other functions"),
    ],
)
def test_a_version_with_contradictory_keys_is_rejected(tree, old, new, problem):
    tree.write(attempts.file_of("first"), GROWING.replace(old, new, 1))
    with pytest.raises(WeaveError, match=problem):
        attempts.of_chapter(tree.history(), "first")


def test_an_attempt_that_lacks_a_hidden_line_must_say_why(tree):
    edit = {"find": "n_ + 1;", "replace": "n_;", "stage": "ALPHA"}
    exercise = EXERCISE.format(kind="hunt", table="bug", **edit)
    tree.write("exercises/first/one/exercise.toml", exercise)
    tree.write(attempts.file_of("first"), ATTEMPTS + 'overlaps = { one = "another mistake" }')
    [error] = spoilers.check(tree.history())
    assert "as the attempt forget does" in str(error)


def test_a_repair_must_also_pass_what_the_earlier_attempts_require(tree):
    tree.write(attempts.file_of("first"), ATTEMPTS + 'requires = ["A.B"]\nrepair = "++n_;"')
    assert attempts.named(tree.history(), "first", "double").required == ["A.B", "one"]


@pytest.mark.parametrize(
    "old, new", [("harms", "#"), ("body", "bdy"), ("[forget]", "[A.b]"), ("repair", "#")]
)
def test_a_faulty_file_is_named(tree, old, new):
    tree.write(attempts.file_of("first"), ATTEMPTS.replace(old, new))
    with pytest.raises(WeaveError, match=r"first\.toml"):
        attempts.of_chapter(tree.history(), "first")
