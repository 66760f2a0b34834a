"""Builds a function page from a Go file that the test writes."""

import json
import subprocess
from pathlib import Path

import pytest
from lxml import html
from test_etcd_pane import CONF, build, data, run_in_browser

from book.common.paths import ROOT
from bookext import descriptions, etcd_notes, functions
from weave.etcd import links

COMMENT = "\t// A made-up comment.\n"
GO = f"""package raft

func (n *node) stepWithWaitOption(wait bool) int {{
\tn.logger.Warningf("%x found the mailbox full, size %d", n.id, 3)
\tn.mailbox <- "<b>"

{COMMENT * 15}\tif wait {{
\t\tn.lg.Debug(
\t\t\t"waiting for nothing"); trace.LogAllStepsIfLong(limit)
\t}}
\treturn len(fmt.Errorf("no log line").Error())
}}
"""
MORE_CONF = f"""
extensions += ["bookext.function_pages", "bookext.symptoms", "bookext.write_it"]
extensions += ["bookext.sidebar"]
templates_path = [{str(ROOT / "tools/site/templates")!r}]
html_context = dict(routes=[])
"""
CHAPTER = """
The front door
==============

.. toctree::

   /docs/functions/index

Sending
-------

.. etcd-walk:: One proposal

   goroutine: caller
   node.stepWithWaitOption node.go#L5: Sends.
   node.stepWithWaitOption node.go#L22: Waits.

.. symptoms-for:: operators

.. symptom:: full

   ``8e9e found the mailbox full`` (:etcd:`etcd's log <node.go#L4>`)

   :Cause: Too many letters.
   :Remedy: Read them.
"""
OVERVIEW = """
Functions
=========

A write
-------

#. :doc:`The wait <wait>`
"""
NAME = "docs/functions/wait"
PAGE = """
node.stepWithWaitOption: waiting
================================

.. etcd-function:: node.stepWithWaitOption node.go#L3-L27

The function hands a proposal to the event loop.

Send
----

.. branch:: 3-6
   :when: Always
   :deciding: 5
   :step: front-door#sending
   :run: front-door#attempt-no-wait
   :ours: node::Node::stepWithWaitOption

   The function sends ``m``.

Wait
----

.. branch:: 7-27
   :when: If asked
   :step: front-door#sending
   :differs: We never wait.

   The function waits.
"""


def write(root: Path, page: str = PAGE, overview: str = OVERVIEW, more=()) -> Path:
    raft, etcd = (f"cache/raft-step-by-step/etcd-source/{r.commit}" for r in links.PINNED.values())
    for name, text in {
        "conf.py": CONF + MORE_CONF,
        "chapters/front-door.rst": CHAPTER,
        "chapters/etcd-origins.tsv": "",
        "docs/etcd-index.rst": ":orphan:\n\nIndex\n=====\n\n.. etcd-index:: functions\n",
        "docs/functions/index.rst": overview,
        f"{NAME}.rst": page,
        etcd_notes.TABLE: "",
        f"{raft}/node.go": GO,
        f"{etcd}/LICENSE": "The terms.\n",
        **dict(more),
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    return root


def parsed(site: Path, name: str = NAME):
    return html.parse(site / f"{name}.html", html.HTMLParser(encoding="utf-8")).getroot()


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    root = write(tmp_path_factory.mktemp("book"))
    build(root, "site", "optional")
    return root / "site"


def test_the_branches_show_the_whole_function_in_order(site):
    page = parsed(site)
    shown = "".join(line.text_content() for line in page.find_class("etcd-line"))
    assert shown == GO.partition("\n\n")[2].replace("\n\n", "\n")
    assert [line.get("data-n") for line in page.find_class("is-marked")] == ["5"]
    assert len(page.xpath("//figure//details/div")) == 15
    assert page.find_class("function-branches")[0].xpath(".//a/@href") == ["#send", "#wait"]


def test_a_branch_leads_to_its_step_its_run_and_our_code(site):
    page = parsed(site)
    assert page.find_class("branch-links")[0].xpath("a/@href") == [
        "../../chapters/front-door.html?in-etcd#sending",
        "../../chapters/front-door.html#attempt-no-wait",
        links.Link("node.go", 3, 6).url,
    ]
    assert "doors_.propc" in page.find_class("x-fold")[0].text_content()
    assert page.find_class("function-paths")[0].xpath(".//a/@href") == ["index.html#a-write"]


@pytest.mark.parametrize(("last", "text"), [(3, "line 3"), (6, "lines 3–6")])
def test_the_link_to_a_range_names_a_single_line_once(last, text):
    assert functions.lines_link(links.Link("node.go", 3, last)).astext() == text


def test_only_a_log_line_with_a_symptom_links_to_one(site):
    rows = parsed(site).find_class("function-logs")[0].xpath(".//tbody/tr")
    assert [(row[1].text_content(), row.xpath(".//a/@href")) for row in rows] == [
        (
            "… found the mailbox full, size …",
            ["#send", "../../chapters/front-door.html#symptom-full"],
        ),
        ("waiting for nothing", ["#wait"]),
        ("trace", ["#wait"]),
    ]


def test_the_pane_and_the_call_path_lead_to_the_page(site):
    first, second = data(site / "_static/etcd-notes.js")["node.go"]
    assert first["page"] == {"url": f"{NAME}.html#send", "text": "The function sends `m`."}
    assert first["ours"]["text"] == "node::Node::stepWithWaitOption"
    assert (second["first"], second["last"], second["ours"]) == (7, 27, None)
    found = parsed(site, "chapters/front-door").find_class("whole-function")
    assert [link.get("href") for link in found] == [f"../{NAME}.html"]


def test_the_sidebar_marks_the_overview_and_still_links_to_it(site):
    [link] = parsed(site).xpath("//a[contains(@class, 'current')]")
    assert (link.get("href"), link.get("data-subpage")) == ("index.html", "wait")


def test_the_pane_shows_a_branchs_commentary(site):
    run_in_browser(site, "commentary")


def test_the_index_of_etcd_leads_to_the_page(site):
    found = parsed(site, "docs/etcd-index").find_class("whole-function")
    assert [link.get("href") for link in found] == ["functions/wait.html"]


def test_the_opening_paragraph_describes_the_page_even_after_a_long_path(site):
    page = parsed(site)
    page.find_class("function-place")[0].find("p/a").text = "server/storage/mvcc/" * 3
    body = html.tostring(page.find(".//article"), encoding="unicode")
    assert descriptions.description(body) == "The function hands a proposal to the event loop."


def test_write_it_yourself_closes_the_answer_and_its_go(site):
    page = parsed(site)
    marks = [figure.get("data-answers") for figure in page.xpath("//figure")]
    assert marks == ["front-door/one-answer"] * 3
    [fill] = json.loads(page.xpath("//script/@data-fills")[0]).values()
    assert fill["page"] == "../../chapters/front-door.html"


def test_without_the_source_a_page_keeps_its_commentary_and_links_its_ranges(site):
    build(site.parent, "plain", "off")
    page = parsed(site.parent / "plain")
    assert "mailbox" not in page.text_content() and "The function waits." in page.text_content()
    assert links.Link("node.go", 7, 27).url in page.xpath("//a/@href")


@pytest.mark.parametrize(
    ("edits", "problem"),
    [
        ({"7-27": "8-27"}, "8-27 is not the next range"),
        ({"7-27": "6-27"}, "6-27 is not the next range"),
        ({"7-27": "7-26"}, "no branch covers line 27"),
        ({"7-27": "7-26", "L27": "L26"}, "node.stepWithWaitOption is at lines 3-27"),
        ({":deciding: 5": ":deciding: 9"}, "a deciding line is outside the branch"),
        ({"#sending": "#gone"}, "the book has no section front-door#gone"),
        ({"   :when: If asked\n": ""}, "the branch is incomplete"),
    ],
)
def test_a_page_that_does_not_fit_fails_the_build(tmp_path, capfd, edits, problem):
    page = PAGE
    for old, new in edits.items():
        page = page.replace(old, new)
    with pytest.raises(subprocess.CalledProcessError):
        build(write(tmp_path, page), "site", "optional")
    assert problem in capfd.readouterr().err
