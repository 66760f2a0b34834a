"""Builds a small book with and without the source of a Go repository that the test writes."""

import html
import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from docutils.nodes import make_id

from book.common.paths import EXTENSIONS, ROOT
from book.serving import browsers
from bookext.etcd_mentions import REVIEW_SECTIONS
from bookext.etcd_notes import TABLE, counterpart, parts, table
from weave.cpp.symbols import Symbol
from weave.errors import WeaveError
from weave.etcd import files, links, listing, releases
from weave.sphinx_ext import etcd_listing

NODE = """// A made-up file: </script><img src=x onerror="fail()"> &amp; 你好
package raft

type node struct{}

func (n *node) stepWithWaitOption(
\twait bool,
) int {
\tn.mailbox <- "<b>"
\tif wait {
\t\treturn 7
\t}
\treturn 0
}
"""
COMMENT = "\t// This made-up comment has eighty columns, like most of the lines of the real ones.\n"
NODE += f"func (n *node) run() {{\n{COMMENT * 500}}}\n"
NOTES = """
["node.go"]
"node.stepWithWaitOption" = "front-door#sending"
"node.run 15-300 first" = "front-door#the-front-door"
"node.run 301-516 second" = "front-door#sending node::Loop::propose"
"""
SERVER = "package server\n" + "\n" * 200 + "func serve() { <-mailbox }\n"
CONF = f"""
import sys
sys.path[:0] = [{str(EXTENSIONS)!r}, {str(ROOT / "tools")!r}]
from bookext import theme
extensions = ["weave.sphinx_ext", "bookext.nodes", "bookext.etcd_index", "bookext.etcd_pane"]
weave_root = {str(ROOT)!r}
weave_source_pages = False
root_doc = "chapters/front-door"
html_theme = "furo"
html_theme_options = theme.furo_options()
html_static_path = [{str(ROOT / "tools/site/static")!r}]
html_css_files = ["fonts.css", "book.css"]
html_js_files = [("book.js", dict(defer="defer"))]
pygments_style = "bookext.code_style.Light"
pygments_dark_style = "bookext.code_style.Dark"
"""
CHAPTER = """
The front door
==============

.. newborn:: node::Node::stepWithWaitOption

.. etcd-source:: node.stepWithWaitOption node.go#L9-L12

   Notice the mailbox.

.. list-table::
   :class: b-branches

   * - Sends.
     - ``send(doors_.propc, …)``
     - :etcd:`line 9 <node.go#L9>`
   * - Waits.
     - ``recv(result, …)``
     - :etcd:`lines 10–12 <node.go#L10-L12>`

Sending
-------

The :etcd:`node's struct <node.go#L4>` is empty.

.. etcd-walk:: One proposal

   goroutine: caller
   node.stepWithWaitOption node.go#L6-L8: Starts.
   node.stepWithWaitOption node.go#L9: Sends.
   hand-off: ``propc``
   goroutine: loop
   serve server/serve.go#L202: Receives.
"""


def build(root, out, mode, flags="-qW"):
    env = os.environ | {"XDG_CACHE_HOME": str(root / "cache"), "BOOK_ETCD_SOURCE": mode}
    command = [sys.executable, "-m", "sphinx", flags, "-d", root / "doctrees", root, root / out]
    subprocess.run(command, check=True, env=env)
    return (root / out / "chapters/front-door.html").read_text("utf-8")


@pytest.fixture(scope="module")
def book(tmp_path_factory):
    root = tmp_path_factory.mktemp("book")
    raft, etcd = (f"cache/raft-step-by-step/etcd-source/{r.commit}" for r in links.PINNED.values())
    for name, text in {
        "conf.py": CONF,
        "chapters/front-door.rst": CHAPTER,
        "chapters/etcd-origins.tsv": "",
        TABLE: NOTES,
        f"{raft}/node.go": NODE,
        f"{raft}/unlinked.go": "package raft\n",
        f"{etcd}/server/serve.go": SERVER,
        f"{etcd}/LICENSE": "The terms.\n",
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    rows = {"function node.go node.stepWithWaitOption": ["same raft/old.go#L2-L9", "absent"]}
    releases.record(root, rows)
    build(root, "site", "optional")
    return root


def data(script, line=0):
    return json.loads(script.read_text("utf-8").split("\n")[line].partition(" = ")[2].rstrip(";"))


def text(markup):
    return html.unescape(re.sub(r"<[^>]*>", "", markup))


def test_the_site_has_the_exact_text_of_the_linked_files_and_their_licence(book):
    folder = book / "site" / links.SITE_FOLDER
    assert {path.name for path in folder.rglob("*.js")} == {"node.go.js", "serve.go.js"}
    assert text("\n".join(data(folder / "node.go.js")["lines"])) + "\n" == NODE
    assert (folder / "LICENSE.txt").read_text("utf-8").endswith("etcd Authors\n\nThe terms.\n")


def test_a_listing_has_its_lines_and_credit(book):
    page = (book / "site/chapters/front-door.html").read_text("utf-8")
    figure = re.search(r'<figure class="excerpt x-etcd".*?</figure>', page, re.DOTALL)[0]
    assert text(figure).endswith('n.mailbox <- "<b>"\nif wait {\n  return 7\n}\n')
    assert "The etcd Authors" in figure and 'href="../_static/etcd/LICENSE.txt"' in figure
    assert "Apache-2.0" in figure
    assert 'raft/blob/v3.6.0/old.go#L2-L9">3.6: same code</a> · 3.5: no such function' in figure
    assert '"walk-location">node.go:6–8<' in page


def test_an_abridged_listing_keeps_its_line_numbers_and_marks_its_gaps():
    shown = listing.parse("node.go#L9-L14", "comments 11")
    figure = etcd_listing.figure(shown, files.File("node.go", NODE), "")
    assert re.findall(r'data-n="(\d+)"', figure) == ["9", "10", "12", "13", "14"]
    assert "if wait {\n    ⋯\n  }" in text(figure) and "abridged" in figure


def test_a_listing_whose_gap_hides_a_condition_is_rejected():
    shown = listing.parse("node.go#L9-L14", "10")
    with pytest.raises(WeaveError, match="unbalanced braces"):
        etcd_listing.figure(shown, files.File("node.go", NODE), "")


def test_notes_lead_to_the_section_and_to_our_code(book):
    notes = data(book / "site/_static/etcd-notes.js")["node.go"]
    assert notes[0]["section"] is None, "a link to the struct is not an explanation"
    assert [
        (n["name"], n["first"], n["last"], n["section"]["url"].partition("#")[2]) for n in notes[1:]
    ] == [
        ("node.stepWithWaitOption", 6, 14, "sending"),
        ("node.run · first", 15, 300, "the-front-door"),
        ("node.run · second", 301, 516, "sending"),
    ]
    assert notes[1]["ours"]["text"] == "node::Node::stepWithWaitOption"
    assert notes[3]["ours"]["text"] == "node::Loop::propose"


@pytest.mark.parametrize(
    ("keys", "problem"),
    [
        (["node.gone"], "for a name in node.go"),
        (["node.run 20-30"], "FIRST-LAST LABEL"),
        (["node.run 14-30 early"], "not within lines 15-516"),
        (["node.run", "node.run 20-30 inner"], "two notes cover line 20"),
    ],
)
def test_a_note_that_does_not_fit_the_source_is_rejected(keys: list[str], problem: str) -> None:
    with pytest.raises(WeaveError, match=problem):
        parts(files.File("node.go", NODE), dict.fromkeys(keys, "front-door#sending"))


def test_every_note_of_the_book_names_an_explaining_section() -> None:
    headings = r"^(.+)\n[-=^]{3,}$", r"^ +\.\. _([\w-]+):\n\n +\.\. rubric::"
    sections = {
        f"{page.stem}#{make_id(heading)}"
        for page in (ROOT / "chapters").glob("*.rst")
        for pattern in headings
        for heading in re.findall(pattern, page.read_text("utf-8"), re.MULTILINE)
        if make_id(heading) not in REVIEW_SECTIONS
    }
    named = {value.split()[0] for rows in table(ROOT).values() for value in rows.values()}
    assert named and not named - sections, f"correct these rows of {TABLE}"


def test_an_opening_shows_the_go_and_its_table_first(book: Path) -> None:
    page = (book / "site/chapters/front-door.html").read_text("utf-8")
    assert page.index("x-etcd") < page.index("b-branches") < page.index("x-newborn")


def test_a_common_name_in_another_class_or_module_is_no_counterpart():
    ours = Symbol("function", "wal::Wal::close", "code/wal/wal.cpp", 1, 1, 1, scope="wal::Wal")
    assert counterpart("server/storage/wal/wal.go", "WAL.Close", [ours]) == ours
    assert counterpart("server/storage/wal/wal.go", "pipeline.Close", [ours]) is None
    assert counterpart("server/storage/wal/wal.go", "Close", [ours]) is None
    assert counterpart("client/v3/wal.go", "WAL.Close", [ours]) is None


def test_an_incremental_build_adds_the_source_and_removes_every_trace_of_it(book):
    plain = build(book, "changing", "off")
    assert links.Link("node.go", 4, 4).url in plain
    assert not re.search("mailbox|b-etcd|b-compare|pane/", plain)
    assert "Notice the mailbox" in build(book, "changing", "optional")
    search = book / "changing/search.html"
    assert "etcd-notes.js" in search.read_text("utf-8")
    assert build(book, "changing", "off") == plain
    assert "etcd-notes.js" not in search.read_text("utf-8")
    assert not list((book / "changing/_static").glob("etcd*"))


def run_in_browser(site, *words, script="etcd_source.mjs"):
    browser = browsers.environment()
    if not browser["BOOK_CHROMIUM"] or not (ROOT / "node_modules/playwright-core").exists():
        pytest.skip("Chromium or its driver is not installed")
    command = ["node", ROOT / "tools/site/pages_test" / script, site, *words]
    subprocess.run(command, check=True, env=os.environ | browser)


def test_the_pane_works_in_a_browser(book):
    run_in_browser(book / "site")
