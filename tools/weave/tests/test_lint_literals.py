"""Tests the lint rule that identifiers on pages must exist."""

import pytest

from weave.lint import every_rule, literals


def found(tree, text: str) -> list[str]:
    tree.write("chapters/first.rst", tree.read("chapters/first.rst") + f"\n{text}\n")
    return [str(error) for error in literals.check(tree.history())]


@pytest.mark.parametrize(
    "text, wanted",
    [
        ("hardState", ["hardState"]),
        ("rd.hardState", ["hardState"]),
        ("Node::stepWithWaitOption(ctx, m)", ["stepWithWaitOption"]),
        ("kLooks", ["kLooks"]),
        ("term_", ["term_"]),
        ("MsgApp", ["MsgApp"]),
        ("select", []),
        ("./book test --quick", []),
        ("INV-LOG-1", []),
        ("Election.*Vote*", []),
        ("TestLogReplication", []),
    ],
)
def test_identifiers_are_extracted_from_a_literal(text, wanted):
    assert literals.names(text) == wanted


def test_an_unknown_name_is_reported(tree):
    [error] = found(tree, "See ``speedOfLight``.")
    assert error.startswith("chapters/first.rst:")
    assert "nothing in the code is called speedOfLight" in error
    assert literals.OTHERS in error
    assert error in [str(e) for e in every_rule.check(tree.history())]


def test_a_name_that_occurs_only_in_a_comment_is_unknown(tree):
    tree.write("code/base/fast.hpp", tree.read("code/base/fast.hpp") + "// see speedOfLight\n")
    assert len(found(tree, "See ``speedOfLight``.")) == 1


def test_identifiers_file_names_and_listed_names_are_known(tree):
    tree.write("code/base/fast.hpp", tree.read("code/base/fast.hpp") + "int speedOfLight();\n")
    tree.write("tools/lights_on/red.py", "")
    tree.write(literals.OTHERS, "cancelCtx  # Go\n")
    assert found(tree, "``speedOfLight()``, ``fast.hpp``, ``lights_on/`` and ``cancelCtx``") == []


@pytest.mark.parametrize("page", ["docs/contributing/new.rst", "docs/teaching/exam/new.rst"])
def test_pages_for_authors_and_teachers_are_read_too(tree, page):
    tree.write(page, "See ``speedOfLight``.\n")
    assert [error.file for error in literals.check(tree.history())] == [page]
