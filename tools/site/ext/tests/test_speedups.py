"""The replacements for slow methods give the results of docutils' own code."""

import pytest
from docutils import nodes
from docutils.core import publish_doctree
from docutils.parsers.rst.states import NestedStateMachine
from docutils.statemachine import StateMachine
from docutils.utils.smartquotes import educate_tokens

from bookext import speedups


def test_nodes_are_found_in_document_order() -> None:
    page = publish_doctree("One *two*\n\n- three\n\n  - **four** five\n-\n\nsix")
    for kind in (nodes.Text, nodes.Element, nodes.list_item):
        expected = [node for node in page.findall() if isinstance(node, kind)]
        assert list(speedups.find_all(page, kind)) == expected


def test_lazy_states_parse_a_page_as_docutils_does(monkeypatch: pytest.MonkeyPatch) -> None:
    page = (
        "Title\n=====\n\n- one\n\n  1. two\n  2. three\n\n- term\n    *text*\n\n:a: b\n:c: d\n\n"
        ".. note:: x\n   :class: y\n\n   | a\n   | b\n\n   code::\n\n   > quoted\n\n"
        ".. |s| replace:: t\n.. _label:\n\n-a  option\n-b  other\nunindented\n"
    )
    parsed = []
    for add_states in (StateMachine.add_states, speedups.add_states_lazily):
        monkeypatch.setattr(NestedStateMachine, "add_states", add_states)
        monkeypatch.setattr("docutils.parsers.rst.states.RSTState.nested_sm_cache", [])
        parsed.append(publish_doctree(page).pformat())
    assert parsed[0] == parsed[1]


def test_only_texts_that_smart_quotes_leave_alone_are_skipped() -> None:
    texts = ["a node", "'s log ", '"x"', "1--2", "so...", "so. . .", "a\\\\b", "half-way."]
    paragraph = nodes.paragraph("", "", *map(nodes.Text, texts))
    tokens = list(speedups.quote_tokens(None, paragraph.children))
    assert [text for kind, text in tokens if kind == "literal"] == ["a node", "half-way."]
    expected = educate_tokens([("plain", text) for text in texts], "qDe")
    assert list(educate_tokens(tokens, "qDe")) == list(expected)
