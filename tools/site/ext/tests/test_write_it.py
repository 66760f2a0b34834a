"""Tests which parts of a chapter "Write it yourself" closes."""

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
from lxml import html
from test_etcd_pane import CONF, NODE, build

from book.common.paths import ROOT
from book.exercises import model
from book.serving import browsers
from bookext import etcd_notes, fill_twins
from bookext.fill_answers import Answer, mark_attempts, mark_listing
from weave.etcd import files, links
from weave.pages import attempts, excerpts, render
from weave.trees.history import History

MORE_CONF = f"""
extensions += ["bookext.write_it"]
templates_path = [{str(ROOT / "tools/site/templates")!r}]
html_context = dict(routes=[("learn", "Learn Raft")])
"""
CHAPTER = """
The front door
==============

.. rst-class:: chapter-number

5

.. etcd-source:: node.stepWithWaitOption node.go#L9-L12

   Notice the mailbox.

.. list-table::
   :class: b-branches

   * - Sends on ``propc``.
     - ``send(doors_.propc, …)``
     - :etcd:`line 9 <node.go#L9>`

Step 1
------

The line ``if (sent || !wait) return sent;`` tests ``!wait``.

.. newborn:: node::Node::stepWithWaitOption

.. newborn:: node::Node::stepWait

.. etcd-source:: node.run node.go#L15-L17

.. break-it:: code/node/node.cpp
   :find: std::move(m), true);
   :replace: std::move(m), false);
   :dies: FrontDoor.TheResultChannelHasRoomForOneVerdict

.. break-it:: code/node/node.cpp
   :find: sent || !wait
   :replace: true
   :dies: FrontDoor.TheResultChannelHasRoomForOneVerdict

.. raw:: html

   <article class="exercise" id="exercise-one-answer"><h3 class="k-fill">Wait</h3></article>
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    root = tmp_path_factory.mktemp("book")
    raft, etcd = (f"cache/raft-step-by-step/etcd-source/{r.commit}" for r in links.PINNED.values())
    for name, text in {
        "conf.py": CONF + MORE_CONF,
        "chapters/front-door.rst": CHAPTER,
        "chapters/etcd-origins.tsv": "",
        etcd_notes.TABLE: "",
        f"{raft}/node.go": NODE,
        f"{etcd}/LICENSE": "The terms.\n",
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    build(root, "site", "optional")
    return root / "site"


@pytest.fixture(scope="module")
def answer() -> Answer:
    return Answer(model.load(ROOT / "exercises/front-door/one-answer"), History(ROOT))


def test_only_the_answers_twin_listing_bug_and_quotations_are_marked(site: Path) -> None:
    page = html.parse(site / "chapters/front-door.html", html.HTMLParser(encoding="utf-8"))
    marks = ["data-answers" in figure.attrib for figure in page.xpath("//figure")]
    assert marks == [True, True, False, False, False, True]
    quoted = [code.text_content() for code in page.xpath("//code[@data-answers]")]
    assert quoted == ["send(doors_.propc, …)", "if (sent || !wait) return sent;"]
    assert page.xpath("//a[@class='write-it-link']/@href") == ["#exercise-one-answer"]


def test_only_the_first_attempt_at_an_answer_stays_open(answer: Answer) -> None:
    tried = attempts.of_chapter(answer.history, "front-door")
    page = "".join(f'<figure id="attempt-{one.name}"></figure>' for one in tried)
    first, *later = html.fromstring(mark_attempts(page, answer, tried))
    assert first.get("data-replaces") == answer.exercise.id and not first.get("data-answers")
    assert {one.get("data-answers") for one in later} == {answer.exercise.id}


def test_even_the_first_version_of_an_answer_is_closed(answer: Answer) -> None:
    first = replace(attempts.of_chapter(answer.history, "front-door")[0], version=True)
    page = mark_attempts(f'<figure id="attempt-{first.name}"></figure>', answer, [first])
    assert html.fromstring(page).get("data-answers") == answer.exercise.id


def test_a_shared_listing_keeps_its_other_function_with_its_value_and_note(answer: Answer) -> None:
    names = "node::Node::stepWait node::Node::stepWithWaitOption"
    excerpt = excerpts.build(answer.history, "newborn", names, answer.stage, fold="")
    excerpt.cuts = [excerpts.row_with(excerpt.rows, code) for code in ("(m), true)", "sent ||")]
    excerpt.values = {row: [("", row.text)] for row in excerpt.cuts}
    figure = render.figure(excerpt, answer.history).partition("</summary>")[2]
    left = html.fromstring(mark_listing(figure, [answer], answer.history))
    for part in left.xpath("//*[@data-answers]"):
        part.drop_tree()
    assert left.text_content().count("(m), true)") == 2 and "sent" not in left.text_content()
    assert len(left.find_class("x-prose")) == 1


@pytest.mark.parametrize(
    ("note", "step", "expected"),
    [
        ("front-door#walk", "", []),
        ("front-door#walk node::Node::stepWithWaitOption", "", [(15, 20)]),
        ("front-door#step", "", [(15, 20)]),
        ("front-door#walk", links.parse("node.go#L16").url, [(16, 16)]),
    ],
)
def test_a_twin_with_another_name_is_found_by_its_note_or_by_a_link_in_the_step(
    answer: Answer, note: str, step: str, expected: list[tuple[int, int]]
) -> None:
    body = (
        '<section id="walk"><h2></h2><figure class="excerpt x-etcd" data-file="node.go">'
        '<span data-n="16"></span></figure></section>'
        f'<section id="step"><h2></h2><i data-answers="{answer.exercise.id}">{step}</i></section>'
    )
    part = etcd_notes.Part(files.Declaration("node.run", 15, 20, False), "", *note.split())
    found = fill_twins.find(answer, body, [("node.go", part)])
    assert [(lines.first, lines.last) for lines in found] == expected


def test_a_browser_closes_the_twin(site: Path) -> None:
    browser = browsers.environment()
    if not browser["BOOK_CHROMIUM"] or not (ROOT / "node_modules/playwright-core").exists():
        pytest.skip("Chromium or its driver is not installed")
    script = ROOT / "tools/site/pages_test/write_it_etcd.mjs"
    subprocess.run(["node", script, site], check=True, env=os.environ | browser)
