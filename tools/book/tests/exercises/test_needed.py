"""A reader's check builds only the sources that the exercise uses."""

import pytest

from book.exercises import model, needed, workspace
from book.exercises.build_tree import SOURCE

# The whole server has more than 800,000 bytes, and the scenario player 240,000.
MAX_SOURCE_BYTES = 260_000
TREE = {
    "main.cpp": '#include "b/box.hpp"\n',
    "code/a/text.hpp": "int quote(int x);\n",
    "code/a/quote.cpp": '#include "a/text.hpp"\nint quote(int x) {}\n',
    "code/b/box.hpp": "class Box {\n};\n",
    "code/b/box.cpp": '#include "b/box.hpp"\n',
    "code/b/box_lid.cpp": '#include "a/text.hpp"\n#include "b/box.hpp"\nvoid Box::open() {}\n',
    "code/b/box_test.cpp": '#include "b/box.hpp"\n',
    "code/b/shelf.hpp": "class Shelf {\n};\n",
    "code/b/shelf_add.cpp": '#include "b/box.hpp"\n#include "b/shelf.hpp"\nvoid Shelf::add() {}\n',
}


def test_implementations_are_needed_but_other_users_of_a_header_are_not():
    assert needed.sources(TREE, "main.cpp") == {
        "main.cpp",
        "code/a/quote.cpp",
        "code/b/box.cpp",
        "code/b/box_lid.cpp",
    }


@pytest.mark.parametrize(
    "exercise",
    [e for e in model.load_all() if e.kind not in ("predict", "step") and not e.task],
    ids=lambda e: e.id,
)
def test_a_first_check_is_small_and_compiles_the_edited_files(exercise):
    names = ("test.cpp", "judge.cpp", model.OPENING, "solution.cpp")
    main = "".join(exercise.text(name) for name in names if (exercise.path / name).exists())
    tree = workspace.tree(exercise.stage) | {SOURCE: main}
    sources = needed.sources(tree, model.PLAYER if exercise.plays else SOURCE)
    assert sum(len(tree[path]) for path in sources) <= MAX_SOURCE_BYTES
    edited = {edit.file for edit in (*exercise.bugs, *exercise.mutants)}
    assert {path for path in edited if path.endswith(".cpp")} <= sources
