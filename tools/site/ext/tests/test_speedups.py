"""The replacements for slow methods give the results of docutils' own code."""

from docutils import nodes
from docutils.core import publish_doctree
from docutils.utils.smartquotes import educate_tokens

from bookext import speedups


def test_nodes_are_found_in_document_order() -> None:
    page = publish_doctree("One *two*\n\n- three\n\n  - **four** five\n-\n\nsix")
    for kind in (nodes.Text, nodes.Element, nodes.list_item):
        expected = [node for node in page.findall() if isinstance(node, kind)]
        assert list(speedups.find_all(page, kind)) == expected


def test_only_texts_that_smart_quotes_leave_alone_are_skipped() -> None:
    texts = ["a node", "'s log ", '"x"', "1--2", "so...", "so. . .", "a\\\\b", "half-way."]
    paragraph = nodes.paragraph("", "", *map(nodes.Text, texts))
    tokens = list(speedups.quote_tokens(None, paragraph.children))
    assert [text for kind, text in tokens if kind == "literal"] == ["a node", "half-way."]
    expected = educate_tokens([("plain", text) for text in texts], "qDe")
    assert list(educate_tokens(tokens, "qDe")) == list(expected)
