"""Tests the pane's headings and commentary, in a small book whose Go has long branches."""

import pytest
from test_etcd_pane import build, data, run_in_browser
from test_functions import CHAPTER, NAME, write

from weave.etcd import links

FILLER = "\tn.count++\n" * 60
GO = f"""package raft

func (n *node) stepWithWaitOption(wait bool) {{
{FILLER}\tn.mailbox <- "<b>"
{FILLER}}}

func compareToPath() {{
{FILLER}}}
"""
COMMENTARY = "The commentary on a branch may fill half of the pane on a phone. " * 5
PAGE = f"""
node.stepWithWaitOption: waiting
================================

.. etcd-function:: node.stepWithWaitOption node.go#L3-L125

The function hands a proposal to the event loop.

Create the channel for the result, and send the proposal
--------------------------------------------------------

.. branch:: 3-64
   :when: Always
   :step: front-door#sending
   :ours: node::Node::stepWithWaitOption

   The function sends ``m``, unless :symptom:`the mailbox is full <full>`.
   {COMMENTARY}

Wait
----

.. branch:: 65-125
   :when: If asked
   :step: front-door#sending
   :differs: We never wait.

   The function waits.
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    root = write(tmp_path_factory.mktemp("book"), PAGE)
    (root / "chapters/front-door.rst").write_text(CHAPTER.replace("#L5:", "#L58-L64:"), "utf-8")
    [checkout] = root.rglob(links.PINNED["raft"].commit)
    (checkout / "node.go").write_text(GO, "utf-8")
    build(root, "site", "optional")
    return root / "site"


def test_a_link_to_a_symptom_is_prose_in_the_commentary(site):
    page = data(site / "_static/etcd-notes.js")["node.go"][0]["page"]
    assert page["url"].startswith(NAME)
    assert page["text"].startswith("The function sends `m`, unless the mailbox is full. The")


def test_the_headings_describe_the_lines_in_view(site):
    run_in_browser(site, "heading:", "every tour")
