"""Tests the word list on the comments and docstrings of source files."""

import pytest

from weave import story
from weave.lint import comments, every_rule


def flagged_lines(root, file, text):
    (root / file).parent.mkdir(parents=True, exist_ok=True)
    (root / file).write_text(text, encoding="utf-8")
    return [error.line for error in comments.check(root)]


@pytest.mark.parametrize(
    ("file", "text", "lines"),
    [
        ("code/a.hpp", "int a;\n/// Whoever calls.\nint b;  ///< Read anew.\n", [2, 3]),
        ("code/a.cpp", "  // A write is under\n  // way.\n", [1]),
        ("code/a.cpp", "int a = 1'000;  // Nobody's.\n", [1]),
        ("code/a.cpp", 'f(\'"\');  // Nobody says "no".\n', [1]),
        ("code/a.cpp", 'auto a = R"x(\n// nobody )" \n)x";\n/* nobody */', [4]),
        ("tools/a.py", '"""Title.\n\nMends it.\n"""\na = 1  # anew\n', [3, 5]),
        ("tools/a.py", 'def f(\n    a,\n):\n    r"""Whoever calls."""\n', [4]),
        ("conf.py", "# nobody\n", [1]),
        ("tools/a.mjs", "/**\n * A forced\n * write.\n */\n", [2]),
        ("tools/a.js", "f(/[`/]/);\n// nobody\nf(`a`, b / 2);  // anew\n", [2, 3]),
        ("tools/a.cmake", "set(a 1)\n# nobody\n", [2]),
        ("docs/a/CMakeLists.txt", "set(a 1)  # nobody\n", [1]),
    ],
)
def test_a_word_in_a_comment_is_reported_at_its_line(tmp_path, file, text, lines):
    assert sorted(flagged_lines(tmp_path, file, text)) == lines


@pytest.mark.parametrize(
    ("file", "text"),
    [
        ("code/a.cpp", 'f(mend, "http://nobody");  // Amends `mend` and ``anew``.\n'),
        ("tools/a.py", 'mend = "# nobody"\nb = """\n# nobody\n"""\nf(\n    """nobody""",\n)\n'),
        ("tools/a.js", "f(mend, '// nobody', `\n// nobody`);\n"),
        ("tools/a.cmake", 'set(nobody "\n# nobody")\n'),
        ("tools/a.txt", "# nobody\n"),
        (f"{comments.VENDORED}a.js", "// nobody\n"),
        ("practice/a.cpp", "// nobody\n"),
    ],
)
def test_code_literals_and_other_files_are_ignored(tmp_path, file, text):
    assert flagged_lines(tmp_path, file, text) == []


def test_the_lint_skips_only_the_listed_old_files(tree):
    tree.write("tools/old.py", "# Whoever calls.\n")
    tree.write("tools/new.py", "# Whoever calls.\n")
    tree.write(comments.OLD_FILES, "# A comment.\ntools/old.py\n")
    errors = every_rule.check(tree.history())
    assert [error.file for error in errors if "Whoever" in error.message] == ["tools/new.py"]


def test_every_listed_old_file_exists():
    listed = comments.old_files(story.ROOT)
    assert listed and [file for file in listed if not (story.ROOT / file).is_file()] == []
