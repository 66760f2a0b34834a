"""Replaces a few slow methods of docutils and Sphinx with equivalent ones. No page changes.

Tested by tools/site/ext/tests/test_speedups.py.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.transforms import SphinxSmartQuotes

TYPOGRAPHY = re.compile(r"""['"\\&]|--|\. ?\.""")  # quotes, escapes, dashes and ellipses

_original_tokens = SphinxSmartQuotes.get_tokens


def find_all(root: nodes.Node, kind: type) -> Iterator[Any]:
    """Yields the nodes of a kind in document order, without creating a generator for each node."""
    stack = [iter([root])]
    while stack:
        for node in stack[-1]:
            if isinstance(node, kind):
                yield node
            if node.children:
                stack.append(iter(node.children))
                break
        else:
            stack.pop()


def quote_tokens(transform: Any, texts: list[nodes.Text]) -> Iterator[tuple[str, str]]:
    """Marks a text as literal if none of the substitutions for smart quotes can match it."""
    for kind, text in _original_tokens(transform, texts):
        yield kind if TYPOGRAPHY.search(text) else "literal", text


def setup(app: Sphinx) -> None:
    replacements: list[tuple[type, str, Any]] = [
        (nodes.Node, "_fast_findall", find_all),
        (SphinxSmartQuotes, "get_tokens", quote_tokens),
    ]
    for owner, name, method in replacements:
        setattr(owner, name, method)
