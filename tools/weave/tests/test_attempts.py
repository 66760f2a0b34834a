"""Tests how a page shows attempts, and that an attempt reveals no answer."""

import json
import re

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

.. attempt:: double

.. recall:: base::fill
   :mark: b += 2 ... b += 3
"""
WITHHELD = """
from weave.pages.withheld import Task
weave_withheld = [Task("Add", "Yours", "index", "", ("base::Counter::add",))]
"""


def page(tree, conf=""):
    tree.write(attempts.file_of("first"), ATTEMPTS)
    outputs = {"one.forget": {"lines": ["add <b>", "count 0"]}}
    tree.write("diagrams/stories/first.json", json.dumps({"outputs": outputs}))
    tree.write("chapters/first.rst", tree.read("chapters/first.rst") + PAGE)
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
    assert re.search(r'id="repair-forget"[^>]* hidden></div>', html)


def test_a_handout_withholds_the_attempts_at_a_withheld_function(tree):
    html = page(tree, WITHHELD)
    assert "x-attempt" not in html and "count 0" in html
    assert "Attempt 2 at this function is withheld" in html
    assert "--attempt" not in html and "--tree" not in html and "b-repair" not in html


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
