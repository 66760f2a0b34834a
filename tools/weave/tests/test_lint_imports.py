"""Tests the lint rules against import cycles and imports from a higher layer."""

import pytest

from weave.lint import every_rule, imports


def linted(tree, **modules: str) -> list[str]:
    for name, text in modules.items():
        tree.write(f"tools/{name.replace('__', '/')}.py", text)
    return [str(error) for error in imports.check(tree.root)]


def test_imports_from_lower_layers_are_allowed(tree):
    assert (
        linted(
            tree,
            weave__errors="import re\n",
            weave__story="from weave.errors import X\n",
            book__cli="from weave import story, errors\n",
            site__ext__bookext__pages="from book import cli\nimport weave.story\n",
        )
        == []
    )


@pytest.mark.parametrize(
    "back",
    [
        "from weave import a\n",
        "import weave.a\n",
        "def f():\n    from weave.a import g\n",
        "from typing import TYPE_CHECKING\nif TYPE_CHECKING:\n    from . import a\n",
    ],
)
def test_every_form_of_import_can_close_a_cycle(tree, back):
    assert linted(tree, weave__a="import re\n\nfrom weave.b import c\n", weave__b=back) == [
        "tools/weave/a.py:3: circular import: weave.a → weave.b → weave.a — move what both "
        "need into a module below them"
    ]


def test_each_shortest_cycle_is_reported_once(tree):
    errors = linted(
        tree,
        weave__a="from weave import b, d\n",
        weave__b="from weave import c\n",
        weave__c="from weave import a, b\n",
        weave__d="from weave import e\n",
        weave__e="from weave import a\n",
    )
    assert [
        "weave.a → weave.b → weave.c → weave.a" in errors[0],
        "weave.d → weave.e → weave.a → weave.d" in errors[1],
        len(errors),
    ] == [True, True, 2]


def test_a_package_is_a_module_too(tree):
    tree.write("tools/book/checks/__init__.py", "from book.checks import one\n")
    assert linted(tree, book__checks__one="from book.checks import CONSTANT\n") == [
        "tools/book/checks/__init__.py:1: circular import: book.checks → book.checks.one → "
        "book.checks — move what both need into a module below them"
    ]


def test_an_import_from_a_higher_package_is_reported(tree):
    assert linted(tree, weave__a="def f():\n    from book import say\n", book__say="") == [
        "tools/weave/a.py:2: weave imports book.say from a higher layer — the order is weave "
        "book bookext; move the shared code to a lower layer"
    ]


LAYERS = 'LAYERS = {"low": "what all need", "high": "the rest"}\n'


def test_an_import_from_a_higher_layer_of_the_same_package_is_reported(tree):
    tree.write("tools/book/__init__.py", LAYERS)
    assert linted(
        tree,
        book__low="def f():\n    import book.high.a\n",
        book__high__a="",
        book__high__b="from book import low\nfrom book.high import a\n",
        book__tests__test_a="from book import high, low\n",
    ) == [
        "tools/book/low.py:2: low imports book.high.a from a higher layer — the order is low "
        "high; move the shared code to a lower layer"
    ]


def test_a_folder_may_order_its_own_layers(tree):
    tree.write("tools/book/lab/__init__.py", LAYERS)
    assert linted(
        tree,
        book__lab__low="import book.lab.high\n",
        book__lab__high="",
        book__lab__new="",
    ) == [
        "tools/book/lab/low.py:1: low imports book.lab.high from a higher layer — the order is low "
        "high; move the shared code to a lower layer",
        "tools/book/lab/new.py: new is not listed among the layers of book.lab — add it to LAYERS "
        "in book/lab/__init__.py",
    ]


def test_a_module_that_is_missing_from_layers_is_reported(tree):
    tree.write("tools/book/__init__.py", LAYERS)
    tree.write("tools/book/__main__.py", "")
    assert linted(tree, book__new="") == [
        "tools/book/new.py: new is not listed among the layers of book — add it to LAYERS in "
        "book/__init__.py"
    ]


def test_the_lint_runs_the_import_rules(tree):
    tree.write("tools/book/a.py", "import book.b\n")
    tree.write("tools/book/b.py", "import book.a\n")
    assert any(
        "book.a → book.b → book.a" in str(error) for error in every_rule.check(tree.history())
    )
