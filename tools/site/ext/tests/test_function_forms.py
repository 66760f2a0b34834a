"""Builds a function page with several declarations: a type, two functions and a message."""

import json
import pickle
import subprocess

import pytest
from test_etcd_pane import build, data
from test_functions import GO, NAME, parsed, write

from book.etcd_source import references, source
from bookext import functions
from weave.etcd import facts, links, names
from weave.pages import rst

RAFT = f"cache/raft-step-by-step/etcd-source/{links.PINNED['raft'].commit}"
MAIL = """package raft

type Node struct {
\tsent, lost int
\tname string
}

func reset(n *Node) { n.sent = 0; n.sent++; _ = n.lost; l.LogTerm = 1 }
"""
PROTO = "message Letter {\n  optional uint64 log_term = 1;\n}\n"
RECORD = """\
file mail.go raft
type Node 3 5 6 6
field Node.sent 4 1 4 4
field Node.lost 4 7 4 4
field Node.name 5 1 5 5
function reset 8 5 8 8
8 24:1= 36:1= 50:2 58:5=
file post.pb.go raft
field Letter.LogTerm 2 1 2 2
"""
OVERVIEW = """
Functions
=========

A write
-------

#. :branch:`The wait <wait#wait>`
#. :branch:`reset <wait#reset>`

Types
-----

.. function-list:: types

Others
------

.. function-list:: functions
"""
PAGE = """
The mail
========

Letters get lost.

.. etcd-source:: reset mail.go#L8

.. etcd-tests:: server/mail TestSend TestWait

Node: a sender
--------------

.. etcd-type:: Node mail.go#L3-L6
   :ours: node::Node

Mail needs a sender.

``Node`` is that sender.

sent and lost: the counts
^^^^^^^^^^^^^^^^^^^^^^^^^

.. branch:: 3-4
   :fields: sent lost

   They count :symptom:`full mailboxes <full>`.

   A second paragraph.

   :After a restart: Zero

   .. admonition:: Hazard

      They overflow.

name: for the log
^^^^^^^^^^^^^^^^^

.. branch:: 5-6
   :fields: name

   The name.

reset: start again
------------------

.. etcd-function:: reset mail.go#L8

.. branch:: 8

   Clears a count.

node.stepWithWaitOption: waiting
--------------------------------

.. etcd-function:: node.stepWithWaitOption node.go#L3-L27

Send
^^^^

.. branch:: 3-6
   :when: Always
   :main:
   :ours: node::Node::stepWithWaitOption node::Node::stepWait
   :differs: Ours sends twice.

   Sends.

Wait
^^^^

.. branch:: 7-27
   :when: If asked

   Waits.

Letter: one message
-------------------

.. etcd-type:: Letter post.proto#L1-L3

.. branch:: 1-3
   :fields: log_term

   Has a term.
"""


def write_book(root, page=PAGE, overview=OVERVIEW):
    files = {
        f"{RAFT}/mail.go": MAIL,
        f"{RAFT}/post.proto": PROTO,
        f"{RAFT}/post.pb.go": "type Letter struct {\n\tLogTerm uint64\n}\n",
        names.RECORD: "\n".join([*facts.HEADER, RECORD]),
    }
    return write(root, page, overview, files)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    root = write_book(tmp_path_factory.mktemp("book"))
    build(root, "site", "optional")
    return root / "site"


def words(element):
    return " ".join(element.text_content().split())


def test_each_declaration_shows_its_own_file(site):
    lines = parsed(site).xpath("//*[contains(@class, 'branch-go')]//*[@data-n]")
    shown = "".join(line.text_content() for line in lines)
    texts = (text.removeprefix("package raft\n\n") for text in (MAIL, GO, PROTO))
    assert shown == "".join(texts).replace("\n\n", "\n")


def test_each_name_has_its_anchor_and_its_first_paragraph(site):
    env = pickle.loads((site.parent / "doctrees/environment.pickle").read_bytes())
    found = {(one.path, one.name): (one.anchor, one.text) for one in functions.explanations(env)}
    assert found == {
        ("mail.go", "Node"): ("Node", "`Node` is that sender."),
        ("mail.go", "Node.sent"): ("Node.sent", "They count full mailboxes."),
        ("mail.go", "Node.lost"): ("Node.lost", "They count full mailboxes."),
        ("mail.go", "Node.name"): ("Node.name", "The name."),
        ("mail.go", "reset"): ("reset", "Clears a count."),
        ("node.go", "node.stepWithWaitOption"): ("node.stepWithWaitOption", "Sends."),
        ("post.proto", "Letter"): ("Letter", "Has a term."),
        ("post.pb.go", "Letter"): ("Letter", "Has a term."),
        ("post.proto", "Letter.log_term"): ("Letter.log_term", "Has a term."),
        ("post.pb.go", "Letter.LogTerm"): ("Letter.log_term", "Has a term."),
    }
    ids = parsed(site).xpath("//article//@id")
    assert len(ids) == len(set(ids)) and {anchor for anchor, _text in found.values()} <= set(ids)


def test_the_pane_gets_only_the_first_paragraph(site):
    note = data(site / "_static/etcd-notes.js")["mail.go"][0]
    assert note["page"] == {"url": f"{NAME}.html#Node.sent", "text": "They count full mailboxes."}
    assert (note["section"], note["ours"]["text"]) == (None, "node::Node")


def test_the_table_lists_the_declarations_and_marks_the_main_path(site):
    rows = parsed(site).find_class("function-branches")[0].xpath(".//tbody/tr")
    assert [(words(row[0]), words(row[1]), *row.xpath(".//a/@href")) for row in rows] == [
        ("Node", "a sender", "#Node"),
        ("sent and lost", "the counts", "#Node.sent"),
        ("name", "for the log", "#Node.name"),
        ("reset", "start again", "#reset"),
        ("node.stepWithWaitOption", "waiting", "#node.stepWithWaitOption"),
        ("Always", "▸ Send", "#send"),
        ("If asked", "Wait", "#wait"),
        ("Letter", "one message", "#Letter"),
    ]


def test_each_branch_has_its_own_lines_although_the_opening_has_a_listing(site):
    branches = parsed(site).find_class("b-branch")
    first_lines = [branch.xpath(".//@data-n")[:1] for branch in branches]
    assert first_lines == [["3"], ["5"], ["8"], ["3"], ["7"], ["1"]]


def test_a_field_lists_each_function_that_assigns_it_once(site):
    counts, letter = parsed(site).find_class("field-list")
    assert words(counts) == "After a restart: Zero Assigned in: sent: reset"
    assert counts.xpath(".//a/@href") == [links.Link("mail.go", 8, 8).url]
    assert words(letter) == "Assigned in: reset"


def test_a_note_has_its_title(site):
    assert list(map(words, parsed(site).find_class("branch-note"))) == ["HazardThey overflow."]


def test_a_branch_has_one_fold_with_the_difference_and_all_listings(site):
    [fold] = parsed(site).xpath("//*[@id='send']//details")
    assert words(fold[0]) == "The book’s C++: Node::stepWithWaitOption, Node::stepWait"
    assert (words(fold[1]), len(fold.findall("figure"))) == ("Ours sends twice.", 2)


def test_write_it_yourself_closes_only_the_go_of_the_answer(site):
    page = parsed(site)
    closed = page.xpath("//figure[@data-answers][contains(@class, 'x-etcd')]/@data-file")
    assert closed == ["node.go", "node.go"]
    assert list(json.loads(page.xpath("//script/@data-fills")[0])) == ["front-door/one-answer"]


def test_the_overview_leads_to_branches_and_lists_the_page(site):
    overview = parsed(site, functions.OVERVIEW)
    assert overview.xpath("//ol//a/@href") == ["wait.html#wait", "wait.html#reset"]
    types, others = overview.find_class("function-list")
    assert words(types) == "The mail · Node, reset, node.stepWithWaitOption, Letter"
    assert not words(others)
    assert words(parsed(site).find_class("function-paths")[0]) == "A write ends here."


def test_the_page_gives_the_command_for_etcds_tests(site):
    assert words(parsed(site).find_class("function-tests")[0]).endswith(
        "etcd-io/etcd: go test -C server/mail -run '^(TestSend|TestWait)$'"
    )


def test_a_test_must_have_its_whole_name_in_its_folder(tmp_path):
    (tmp_path / "etcd/server/mail").mkdir(parents=True)
    (tmp_path / "etcd/server/mail/a_test.go").write_text("func TestSend(t)\nfunc TestWaitLong(t)")
    (tmp_path / "etcd/server/b_test.go").write_text("func TestWait(t)")
    etcd = source.Source({key: tmp_path / key for key in links.PINNED}, tmp_path)
    page = rst.parse(PAGE + "\n``TestWaitL``\n", "page.rst")
    tests = [fact for fact in facts.page_facts(page, "page.rst") if fact.words[0] == "test"]
    problem = "etcd has no test TestWait in the folder server/mail"
    assert list(map(etcd.problem, tests)) == ["", problem, ""]


def test_a_new_pin_renumbers_each_branch_in_its_own_file():
    found = [str(one.link) for one in references.in_text(PAGE, "page.rst") if one.parent]
    assert found == [
        *("mail.go#L3-L4", "mail.go#L5-L6", "mail.go#L8"),
        *("node.go#L3-L6", "node.go#L7-L27", "post.proto#L1-L3"),
    ]


def test_the_page_builds_without_the_source(site):
    build(site.parent, "plain", "off")
    text = words(parsed(site.parent / "plain"))
    assert "name string" not in text and "Assigned in: sent: reset" in text


NOTE = "   .. admonition:: Hazard\n\n      They overflow.\n\n"


def test_each_mistake_in_a_directive_is_reported(tmp_path, capfd):
    page = PAGE.replace(NOTE, NOTE * 3).replace("TestWait", "wait")
    page = page.replace("   The name.\n", "   The name.\n\n" + NOTE.replace("Hazard", "Trivia"))
    with pytest.raises(subprocess.CalledProcessError):
        build(write_book(tmp_path, page, OVERVIEW.replace("#reset", "#gone")), "site", "optional")
    errors = capfd.readouterr().err
    assert "more than 2 notes" in errors and "`Trivia` is not a kind of note" in errors
    assert "is not a folder and its tests" in errors and "wait#gone" in errors


@pytest.mark.parametrize(
    ("old", "new", "problem"),
    [
        (":fields: name", ":fields: sent2", "mail.go#L5-L6 has no field sent2"),
        ("Wait\n^^^^\n", "", "two branches share a heading"),
    ],
)
def test_a_page_that_does_not_fit_fails_the_build(tmp_path, capfd, old, new, problem):
    with pytest.raises(subprocess.CalledProcessError):
        build(write_book(tmp_path, PAGE.replace(old, new)), "site", "optional")
    assert problem in capfd.readouterr().err
