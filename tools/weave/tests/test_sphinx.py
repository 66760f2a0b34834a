"""The extension: a small page builds, and a wrong one fails the build with its line."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest

from weave.etcd.links import PINNED

pytest.importorskip("sphinx")
DOCS = Path(__file__).resolve().parents[2]

PAGE = """First
=====

.. chapter:: first
   :promise: It *counts*.
   :needs: nothing

.. invariant:: INV-ALPHA-1

   It counts.

.. map::

.. newborn:: base::Counter
   :without: add
   :caption: The class.

.. recall:: base::Kind

.. run:: b/base_test

   fine

.. break-it:: code/base/counter.hpp
   :find: n_ = n_ + 1;
   :replace: n_ = n_ + 2;  // twice
   :dies: Counter.Counts

   Why.

.. proofs::

:sym:`base::Counter::add`, :sym:`~base::Counter::count`, :sym:`SAY`, :inv:`INV-ALPHA-1`,
:stage:`ALPHA`, :etcd:`step <node.go>`, :issue:`etcd#8144`, :paper:`5.4.2`
"""


STRICT = ("-W", "--keep-going")


def build(tree, builder="html", *options, conf="") -> subprocess.CompletedProcess:
    tree.write(
        "conf.py",
        f"import sys\nsys.path.insert(0, {str(DOCS)!r})\n"
        "extensions = ['weave.sphinx_ext']\nexclude_patterns = ['out', 'build']\n" + conf,
    )
    tree.write("index.rst", "Book\n====\n\n.. toctree::\n   :glob:\n\n   chapters/*\n")
    return subprocess.run(
        [
            sys.executable,
            "-m",
            "sphinx",
            "-q",
            "-b",
            builder,
            *options,
            str(tree.root),
            str(tree.root / "out"),
        ],
        text=True,
        capture_output=True,
        check=False,
    )


def test_a_walk_and_supporting_code_are_drawn(tree):
    more = """
.. etcd-walk:: One ``Put``

   goroutine: caller
   node.Propose node.go#L3: Starts.
     node.stepWait node.go#L9: *Waits*.
   hand-off: ``propc``
   goroutine: loop
   node.run node.go#L20: Receives.

.. supporting::

   code/base/old.hpp: Is old.
"""
    tree.write("chapters/first.rst", PAGE + more)
    done = build(tree, "html", *STRICT)
    assert (done.returncode, done.stderr) == (0, "")
    html = tree.read("out/chapters/first.html")
    assert re.findall(r'class="(walk-(?:leg|hand-off)[^"]*?)(?: docutils container)?"', html) == [
        "walk-leg lane-0",
        "walk-hand-off lane-0 to-right span-1",
        "walk-leg lane-1",
    ]
    tag = PINNED["raft"].tag
    nested = rf"Starts\. <span[^>]*>node.go:3</span></p>\s*<ul.*?{tag}/node.go#L9.*?<em>Waits"
    assert re.search(nested, html, re.DOTALL)
    assert re.search(r'ALPHA.html#code-base-old-hpp".*?Is old', html, re.DOTALL)


def test_pages_build(tree):
    tree.write("chapters/first.rst", PAGE)
    done = build(tree, "html", *STRICT)
    assert (done.returncode, done.stderr) == (0, "")
    html = tree.read("out/chapters/first.html")
    assert "1 test, 1 of them new" in html
    assert '<span class="c1">// twice</span>' in html
    assert re.findall(r'<(del|ins) [^>]*label="(\w+)', html) == [("del", "correct"), ("ins", "bug")]
    assert "Recalled" not in html  # this chapter introduces the code of its `recall`
    assert "⋯ add" in html and "The class." in html
    assert 'href="#inv-alpha-1"' in html
    assert 'href="../source/ALPHA.html#code-base-counter-hpp-L' in html
    assert f"blob/{PINNED['raft'].tag}/node.go" in html
    row = re.search(r"<tr[^>]*><td><p>.*?base/counter.hpp.*?</tr>", html, re.DOTALL)
    assert row and ">.cpp<" in row[0] and ">_test.cpp<" in row[0] and "1 test" in row[0]
    assert row[0].count("Counter</code>") + row[0].count(">Counter<") == 1
    assert 'role="tablist"' in tree.read("out/chapters/second.html")
    assert (tree.root / "out/_static/stages/BETA.tar.gz").exists()
    assert (tree.root / "out/_static/weave.js").exists()
    assert 'id="code-base-fast-hpp-L6"' in tree.read("out/source/BETA.html")


INTERLEAVED = """Second
======

.. recall:: base::Counter::add
   :stage: ALPHA
   :values: kept

   .. after:: n_ + 1

      Last.

   .. after:: keep(value)

      *Between*.
"""
RECORDED = """
from types import SimpleNamespace
from weave.pages import stories
stories.values = lambda *_: SimpleNamespace(line="keep(value)", cases=[("first", "last_ < 7")])
"""


def test_values_and_prose_stand_between_the_lines_of_one_excerpt(tree):
    tree.write("chapters/second.rst", INTERLEAVED)
    assert build(tree, "html", *STRICT, conf=RECORDED).stderr == ""
    (figure,) = re.findall(r"<figure.*?</figure>", tree.read("out/chapters/second.html"), re.DOTALL)
    text = " ".join(re.sub(r"<[^>]+>", "", figure).split())
    assert re.match(r"Existing code base/counter.hpp · base::Counter::addtemplate", text)
    assert text.endswith("keep(value); first: last_ &lt; 7Between. n_ = n_ + 1; } Last.")
    assert figure.count("<pre") == 2 and "<em>Between" in figure


def test_a_handout_keeps_the_prose_of_withheld_code_but_not_its_values(tree):
    tree.write("chapters/second.rst", INTERLEAVED)
    task = "Task('Add', 'Yours', 'index', '', ('base::Counter::add',))"
    conf = f"{RECORDED}from weave.pages.withheld import Task\nweave_withheld = [{task}]\n"
    assert build(tree, conf=conf).returncode == 0
    html = tree.read("out/chapters/second.html")
    assert "Between" in html and "last_" not in html and "keep" not in html


def test_misplaced_prose_is_reported_with_its_line(tree):
    wrong = INTERLEAVED.replace("keep(value)", "keep") + "\n   Loose.\n\n.. after:: a\n\n   B.\n"
    tree.write("chapters/second.rst", wrong)
    errors = build(tree).stderr
    assert "second.rst:12: “keep” must match one line of the excerpt, not 2" in errors
    assert "second.rst:4: recall takes no content except" in errors
    assert "second.rst:18: after is not directly inside an excerpt" in errors


def test_bookkeeping_is_folded_or_omitted(tree):
    run = "\n.. run:: b/{}_test\n\n   {}[==========] 2 tests ran.\n   [  PASSED  ] {} tests.\n"
    runs = run.format("quiet", "", 71) + run.format("counting", "9 orders\n   ", 72)
    tree.write("chapters/first.rst", PAGE + runs)
    assert build(tree, "html", *STRICT).stderr == ""
    html = tree.read("out/chapters/first.html")
    visible = re.sub(r"</summary>.*?</details>", "", html, flags=re.DOTALL)
    for folded in ("b-map", "b-proofs", "Built and tested"):
        assert folded in html and folded not in visible
    assert "b/quiet_test" in visible and "71 tests" not in html
    assert "9 orders" in visible and "72 tests" in visible
    assert visible.count("all tests pass") == 1


def test_a_measured_table_omits_the_unwanted_rows(tree):
    tree.write("chapters/measured/streams.txt", "watchers  4711\nleases  4712\n")
    tree.write("chapters/first.rst", PAGE + "\n.. measured:: streams\n   :without: watchers\n")
    assert build(tree, "html", *STRICT).stderr == ""
    html = tree.read("out/chapters/first.html")
    assert "4712" in html and "4711" not in html


def test_students_do_not_see_what_they_are_to_write(tree):
    tree.write("chapters/first.rst", PAGE + "\n.. newborn:: base::make(*) base::hidden\n")
    task = """Task("Two of it", "Yours to write", "chapters/second", "two",
        functions=("base::make", "base::Counter::add"))"""
    told = f"from weave.pages.withheld import Task\nweave_withheld = [{task}]\n"
    done = build(tree, "html", *STRICT, conf=told)
    assert (done.returncode, done.stderr) == (0, "")
    first, second = (tree.read(f"out/chapters/{name}.html") for name in ("first", "second"))
    box = 'Yours to write: <a class="reference internal" href="%s#two">'
    assert first.count(box % "second.html") == 2  # an excerpt, and a line to be broken
    assert second.count(box % "") == 1 and ">base::Counter::add<" in second
    assert "Counter.Counts" in first and "The test that fails" not in first
    assert ">hidden<" in first and ">other<" not in first and ">n_<" not in second
    assert not list(tree.root.glob("out/source/*")) + list(tree.root.glob("out/**/*.tar.gz"))


def test_symbols_link_to_their_reference_page(tree):
    tree.write(
        "reference.rst",
        """:orphan:

Reference
=========

.. cpp:class:: template<class T> base::Counter

   .. cpp:function:: void add(T value)

.. c:macro:: SAY(x)
""",
    )
    tree.write("chapters/first.rst", "First\n=====\n\n:sym:`Counter::add` :sym:`SAY`\n")
    done = build(tree, "html", "-j", "2", *STRICT)
    assert (done.returncode, done.stderr) == (0, "")
    html = tree.read("out/chapters/first.html")
    assert re.search(r'href="../reference.html#_CPPv4[^"]*3addE1T"', html)
    assert 'href="../reference.html#c.SAY"' in html


def referring(tree, text: str) -> subprocess.CompletedProcess:
    """The small book with a page that speaks of chapters."""
    tree.write("notes.rst", f":orphan:\n\nNotes\n=====\n\n{text}\n")
    return build(tree, "html", *STRICT)


@pytest.mark.parametrize(
    "role, said",
    [
        (":chapter:`second`", '<a href="chapters/second.html">chapter\xa02</a>'),
        (":chapter:`Second`", '<a href="chapters/second.html">Chapter\xa02</a>'),
        (":chapter-number:`second`", '<a href="chapters/second.html">2</a>'),
    ],
)
def test_a_chapter_is_called_by_its_number(tree, role, said):
    done = referring(tree, f"See {role}.")
    assert (done.returncode, done.stderr) == (0, "")
    [paragraph] = re.findall(r"<p>(See .*?)</p>", tree.read("out/notes.html"))
    assert re.sub(r' class="[^"]*"|</?span[^>]*>', "", paragraph) == f"See {said}."


def test_a_chapter_that_nobody_knows_fails_the_build(tree):
    done = referring(tree, "One.\n\nSee :chapter:`secnod`.")
    assert done.returncode != 0
    assert (
        "notes.rst:8: there is no chapter secnod — did you mean second" in done.stderr
        and "Traceback" not in done.stderr
    )


def test_a_page_does_not_lead_to_itself(tree):
    tree.write(
        "chapters/second.rst", tree.read("chapters/second.rst") + "\nSee :chapter:`second`.\n"
    )
    done = build(tree, "html", *STRICT)
    assert (done.returncode, done.stderr) == (0, "")
    assert '<p>See <span class="chapter-ref">chapter\xa02</span>.</p>' in tree.read(
        "out/chapters/second.html"
    )


def test_a_wrong_page_fails_the_build_even_when_warnings_do_not(tree):
    tree.write(
        "chapters/first.rst", "First\n=====\n\n.. newborn:: base::Countre\n\n:sym:`base::nothing`\n"
    )
    for _ in range(2):  # the second build does not read the page again
        wrong(build(tree, "dummy"))


def wrong(done):
    assert done.returncode != 0
    assert (
        "chapters/first.rst:4: there is no symbol base::Countre at ALPHA — did you mean "
        "base::Counter"
    ) in done.stderr
    assert "chapters/first.rst:6: there is no symbol base::nothing at ALPHA" in done.stderr
    assert "Traceback" not in done.stderr


def test_folds_in_a_row_are_one() -> None:
    from docutils import nodes, utils

    from weave.sphinx_ext import folds

    page = utils.new_document("page")
    page += nodes.section()
    page[0] += [nodes.raw("", folds.FOLD, format="html") for _ in range(3)]
    page[0] += nodes.paragraph("", "Between.")
    page[0] += nodes.raw("", folds.FOLD, format="html")
    folds.combine(None, page)
    assert "in 3 excerpts" in page[0][0].astext()
    assert [type(child) for child in page[0]][-2:] == [nodes.paragraph, nodes.raw]
    assert len(page[0]) == 3 + 2 + 2
