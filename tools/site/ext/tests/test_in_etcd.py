"""Builds a small book with blocks "In etcd" and a cited invariant, and reads it in a browser."""

import os
import pickle
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from docutils import nodes
from lxml import html
from test_etcd_pane import CONF, NODE, build

from book.common.paths import ROOT
from book.paper import folds, pages
from book.serving import browsers
from bookext import deck, etcd_mentions, search
from bookext.etcd_notes import TABLE
from weave.etcd import links
from weave.etcd.origins import Origin

MORE_CONF = f"""
extensions += ["bookext.deck_points", "bookext.glossary", "bookext.in_etcd"]
extensions += ["bookext.chapter_end"]
templates_path = [{str(ROOT / "tools/site/templates")!r}]
html_context = dict(routes=[("learn", "Learn Raft")])
html_css_files += ["guide/guide.css"]
html_js_files = [(name, dict(defer="defer")) for name in ("search/landing.js", "book.js")]
"""
FILLER = "The node waits.\n\n" * 30
CHAPTER = f"""
The front door
==============

See :inv:`INV-LOG-1` and `the call path <#call-path>`__.

Step 1: Send
------------

{FILLER}
.. newborn:: node::Node::stepWithWaitOption

.. _former-anchor:

.. in-etcd:: ``Propose``

   The function ``stepWait`` fills the mailbox.

   .. on-slide::

      - One point.

   .. etcd-source:: node.stepWithWaitOption node.go#L9-L12

   .. list-table::
      :class: b-branches

      * - Sends.
        - ``send(doors_.propc, …)``
        - :etcd:`line 9 <node.go#L9>`

Step 2: Wait
------------

{FILLER}
.. _former-heading:

Call path
---------

.. in-etcd::

   .. etcd-walk:: One proposal

      goroutine: caller
      node.stepWithWaitOption node.go#L6-L8: Starts.
      node.stepWithWaitOption node.go#L9: Sends.

   .. _waiting:

   .. rubric:: Waiting

   Then ``stepWait`` returns.

Summary
-------

{FILLER}
"""
OTHER = ":orphan:\n\nLog\n===\n\n.. invariant:: INV-LOG-1\n\n   A ``vector<Entry>`` has no gap.\n"
TOCTREE = "\n.. toctree::\n   :hidden:\n\n   storage\n   majorities\n"
ENDING = f"""
Storage
=======

Exercises
---------

.. in-etcd::

   Compare ``Term``.

{FILLER}
Symptoms
--------

The disk is slow.

{FILLER}
Call path
---------

.. in-etcd::

   Then ``Entries`` returns.

   .. etcd-walk:: One read

      goroutine: caller
      node.stepWithWaitOption node.go#L6-L8: Starts.
      node.stepWithWaitOption node.go#L9: Sends.
"""


@pytest.fixture(scope="module")
def book(tmp_path_factory: pytest.TempPathFactory) -> Path:
    root = tmp_path_factory.mktemp("book")
    raft, etcd = (f"cache/raft-step-by-step/etcd-source/{r.commit}" for r in links.PINNED.values())
    for name, text in {
        "conf.py": CONF + MORE_CONF,
        "chapters/front-door.rst": CHAPTER + TOCTREE,
        "chapters/storage.rst": ENDING,
        "chapters/majorities.rst": "Quorums\n=======\n",
        "chapters/log.rst": OTHER,
        "chapters/etcd-origins.tsv": "",
        TABLE: '["node.go"]\n"node.stepWithWaitOption" = "storage#exercises"\n',
        f"{raft}/node.go": NODE,
        f"{etcd}/LICENSE": "The terms.\n",
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    build(root, "site", "optional")
    return root


def test_slides_search_and_index_read_a_block_as_ordinary_text(book: Path) -> None:
    tree = pickle.loads((book / "doctrees/chapters/front-door.doctree").read_bytes())
    listing = tree.next_node(lambda node: isinstance(node, nodes.container) and "listing" in node)
    listing.parent.remove(listing)  # its lines are inserted only when the page is written
    assert [slide.kind for slide in deck.slides(tree)] == ["first", "points", "walk"]
    passages = list(search._sections(tree))[1]["text"].splitlines()
    assert {"Propose", "The function stepWait fills the mailbox."} <= set(passages)
    found = etcd_mentions.mentions("page", tree, {"stepWait": Origin("node.go", "node.stepWait")})
    assert "node.stepWait" in [name.text for name, _location, _weight in found]


def test_search_and_index_link_to_a_subheading_in_a_block(book: Path) -> None:
    tree = pickle.loads((book / "doctrees/chapters/front-door.doctree").read_bytes())
    record = {"heading": "Waiting", "anchor": "waiting", "text": "Then stepWait returns."}
    assert record in search._sections(tree)
    *_, literal = tree.findall(nodes.literal)
    assert etcd_mentions.location_of("page", literal).anchor == "waiting"


def test_a_comparison_stays_inside_its_block_and_paper_keeps_the_block(book: Path) -> None:
    page = html.parse(book / "site/chapters/front-door.html").getroot()
    [figure] = page.xpath("//details/div/div[@class='b-compare'][.//table]//figure")
    assert "x-etcd" in figure.classes and links.PINNED["raft"].tag in figure.text_content()
    folds.omit_boilerplate(page)
    folds.expand(page)
    titles = page.xpath("//div[@class='fold in-etcd']/p")
    assert [title.text_content().strip() for title in titles] == ["In etcd: Propose", "In etcd"]


def test_the_next_link_follows_the_exercises_and_paper_has_only_the_sections(book: Path) -> None:
    root = html.parse(book / "site/chapters/storage.html").getroot()
    end, reference = root.get_element_by_id("exercises").itersiblings("*")
    assert end.xpath(".//a/@href") == ["majorities.html"]
    assert reference.xpath("section/@id") == ["symptoms", "call-path"]
    page = pages.text_of(SimpleNamespace(page=lambda _name: root), "chapters/storage")
    assert [one.get("id") for one in page[1:]] == ["exercises", "symptoms", "call-path"]


def test_the_blocks_work_in_a_browser(book: Path) -> None:
    browser = browsers.environment()
    if not browser["BOOK_CHROMIUM"] or not (ROOT / "node_modules/playwright-core").exists():
        pytest.skip("Chromium or its driver is not installed")
    script = ROOT / "tools/site/pages_test/in_etcd.mjs"
    subprocess.run(["node", script, book / "site"], check=True, env=os.environ | browser)
