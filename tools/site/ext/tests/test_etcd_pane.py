"""Builds a small book with and without the source of a Go repository that the test writes."""

import html
import json
import os
import re
import subprocess
import sys

import pytest

from book.common.paths import EXTENSIONS, ROOT
from book.serving import browsers
from bookext.etcd_notes import counterpart
from weave.cpp.symbols import Symbol
from weave.etcd import links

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
SERVER = "package server\n" + "\n" * 200 + "func serve() { <-mailbox }\n"
CONF = f"""
import sys
sys.path[:0] = [{str(EXTENSIONS)!r}, {str(ROOT / "tools")!r}]
from bookext import pages, theme
extensions = ["weave.sphinx_ext", "bookext.nodes", "bookext.etcd_index", "bookext.etcd_pane"]
weave_root = {str(ROOT)!r}
weave_source_pages = False
root_doc = "chapters/front-door"
html_theme = "furo"
html_theme_options = theme.furo_options()
html_static_path = [{str(ROOT / "tools/site/static")!r}]
html_css_files = ["book.css"]
pygments_style = "bookext.code_style.Light"
pygments_dark_style = "bookext.code_style.Dark"
def setup(app):
    app.connect("build-finished", pages.theme_files)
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


def build(root, out, mode):
    env = os.environ | {"XDG_CACHE_HOME": str(root / "cache"), "BOOK_ETCD_SOURCE": mode}
    command = [sys.executable, "-m", "sphinx", "-qW", "-d", root / "doctrees", root, root / out]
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
        f"{raft}/node.go": NODE,
        f"{raft}/unlinked.go": "package raft\n",
        f"{etcd}/server/serve.go": SERVER,
        f"{etcd}/LICENSE": "The terms.\n",
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    build(root, "site", "optional")
    return root


def data(script):
    return json.loads(script.read_text("utf-8").partition(" = ")[2].rstrip(";\n"))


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
    assert text(figure).endswith('Apache-2.0n.mailbox <- "<b>"\nif wait {\n  return 7\n}\n')
    assert "The etcd Authors" in figure and 'href="../_static/etcd/LICENSE.txt"' in figure
    assert '"walk-location">node.go:6–8<' in page


def test_notes_lead_to_the_section_and_to_our_code(book):
    struct, function = data(book / "site/_static/etcd-notes.js")["node.go"]
    assert [(note["first"], note["last"]) for note in (struct, function)] == [(4, 4), (6, 14)]
    for note in (struct, function):
        assert note["section"]["url"] == "chapters/front-door.html#sending"
    assert function["ours"]["text"] == "node::Node::stepWithWaitOption"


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
    assert build(book, "changing", "off") == plain
    assert not list((book / "changing/_static").glob("etcd*"))


def test_the_pane_works_in_a_browser(book):
    browser = browsers.environment()
    if not browser["BOOK_CHROMIUM"] or not (ROOT / "node_modules/playwright-core").exists():
        pytest.skip("Chromium or its driver is not installed")
    script = ROOT / "tools/site/pages_test/etcd_source.mjs"
    subprocess.run(["node", script, book / "site"], check=True, env=os.environ | browser)
