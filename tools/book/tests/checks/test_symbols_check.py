"""The check that compares the incremental symbol index with whole-tree Doxygen runs."""

import pytest

from book.checks import symbols
from weave.trees.history import History

STORY = """
[[part]]
title = "One"
[[part.chapter]]
slug = "first"
title = "First"
[[part.chapter.stage]]
name = "ALPHA"
born = ["code/box.hpp"]
[[part.chapter.stage]]
name = "BETA"
born = ["code/box.cpp"]
"""


@pytest.mark.parametrize("include, failed", [('#include "box.hpp"\n', 0), ("", 1)])
def test_a_definition_without_the_include_of_its_class_is_reported(tmp_path, include, failed):
    for path, text in {
        "chapters/story.toml": STORY,
        "code/box.hpp": "class Box {\n  int open();\n};\n",
        "code/box.cpp": include + "int Box::open() { return 1; }\n",
    }.items():
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(text)
    outcome = symbols.compare(History(tmp_path))
    assert (outcome.passed, outcome.failed) == (2 - failed, failed)
    assert ("code/box.cpp:1: at BETA, only the whole-tree index" in outcome.log) == bool(failed)
