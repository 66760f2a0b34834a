"""Replaces a few slow methods of docutils and Sphinx with equivalent ones. No page changes.

Tested by tools/site/ext/tests/test_speedups.py.
"""

import re
from collections.abc import Iterable, Iterator
from typing import Any

from docutils import nodes
from docutils.parsers.rst.states import NestedStateMachine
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


class LazyStates(dict[str, Any]):
    """Creates a parser's states on first use. docutils creates all fifteen for every list and
    every directive, although such a parser enters only one or two."""

    def __init__(self, machine: Any, classes: Iterable[type]) -> None:
        self._machine = machine
        self._classes = {state.__name__: state for state in classes}

    def __missing__(self, name: str) -> Any:
        state = self[name] = self._classes[name](self._machine, self._machine.debug)
        if hasattr(self._machine, "memo"):  # `run` has already initialized the other states
            state.runtime_init()
        return state


def add_states_lazily(machine: Any, classes: Iterable[type]) -> None:
    machine.states = LazyStates(machine, classes)


def setup(app: Sphinx) -> None:
    replacements: list[tuple[type, str, Any]] = [
        (nodes.Node, "_fast_findall", find_all),
        (SphinxSmartQuotes, "get_tokens", quote_tokens),
        (NestedStateMachine, "add_states", add_states_lazily),
    ]
    for owner, name, method in replacements:
        setattr(owner, name, method)
