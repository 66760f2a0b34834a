"""Every linter catches what is planted for it, and says nothing of what is right."""

from pathlib import Path

import pytest

from book.checks import prose, style, tidy
from book.common.paths import ROOT
from book.common.refusal import Refusal

PLANTED = {
    "clang-format": ("int  x;\n", "int x;\n", ".cpp"),
    "ruff": ("import os\n", "X = 1\n", ".py"),
    "mypy": ('X: int = "1"\n', "X: int = 1\n", ".py"),
    "prettier": ("a {color: red}\n", "a {\n  color: red;\n}\n", ".css"),
    "prose": ("One. Two.\n", "One.\nTwo.\n", ".rst"),
}
LINTERS = {linter.name: linter for linter in style.LINTERS}


def there(name):
    if why := LINTERS[name].absent():
        pytest.skip(why)
    return LINTERS[name]


@pytest.mark.parametrize("name", PLANTED)
def test_what_is_planted_is_caught(name, tmp_path):
    linter = there(name)
    wrong, right, suffix = PLANTED[name]
    (tmp_path / f"wrong{suffix}").write_text(wrong)
    (tmp_path / f"right{suffix}").write_text(right)
    found = linter.lint(sorted(tmp_path.iterdir()), False)
    assert found and all(f"wrong{suffix}" in line for line in found)


@pytest.mark.parametrize("name", sorted(style.REWRITING - {"eslint"}))
def test_what_a_machine_can_mend_is_mended(name, tmp_path):
    linter = there(name)
    wrong, _, suffix = PLANTED[name]
    file = tmp_path / f"wrong{suffix}"
    file.write_text(wrong)
    linter.lint([file], True)
    assert file.read_text() != wrong and not linter.lint([file], False)


@pytest.mark.parametrize(
    "line",
    [
        "var x = 1; export { x };",
        "export const x = 1 == 2;",
        f"// {'wide ' * 20}",
        "export const x = absent;",
    ],
)
def test_eslint_catches_what_is_planted(line, tmp_path):
    there("eslint")
    (tmp_path / "wrong.mjs").write_text(line + "\n")
    found = style.eslint([tmp_path / "wrong.mjs"], cwd=tmp_path)
    assert len(found) == 1 and found[0].startswith("wrong.mjs:1: ")


def test_the_drawing_knows_nobody_and_the_judge_only_the_drawing(tmp_path):
    there("eslint")
    wrong = {
        "drawing/a.js": 'import "../judge/verdict.js";',
        "drawing/tests/a.mjs": 'export * from "../../site/play/js/run.js";',
        "judge/a.js": 'import("../site/play/js/core.js");',
        "site/play/js/a.js": 'import "../../../judge/terminal/program.mjs";',
    }
    right = {
        "judge/b.js": 'import "../drawing/words.js";',
        "site/play/js/b.js": 'import "../../../judge/code.js";',
    }
    for name, line in (wrong | right).items():
        (tmp_path / "tools" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "tools" / name).write_text(line + "\n")
    found = style.eslint([tmp_path / "tools"], cwd=tmp_path)
    assert sorted(line.split(":")[0] for line in found) == [f"tools/{name}" for name in wrong]


def test_eslint_mends_what_it_can(tmp_path):
    there("eslint")
    (tmp_path / "wrong.mjs").write_text("let x = 1;\nexport { x };\n")
    assert not style.eslint([tmp_path / "wrong.mjs"], True, cwd=tmp_path)
    assert (tmp_path / "wrong.mjs").read_text() == "const x = 1;\nexport { x };\n"


def test_ruff_mends_nothing_of_which_there_is_doubt(tmp_path):
    there("ruff")
    file = tmp_path / "x.py"
    file.write_text("def f(names=[]):\n    return names\n")
    assert "B006" in style.ruff([file], True)[0]
    assert file.read_text() == "def f(names=[]):\n    return names\n"


def test_clang_tidy_catches_what_is_planted_in_any_file_of_a_room(tmp_path, monkeypatch):
    there("clang-tidy")
    monkeypatch.setattr(tidy, "PLACE", tmp_path)
    monkeypatch.setattr(tidy, "ROOT", tmp_path)
    (tmp_path / ".clang-tidy").write_text((ROOT / ".clang-tidy").read_text())
    (tmp_path / "stages.hpp").touch()
    (tmp_path / "code" / "room").mkdir(parents=True)
    paths = [Path("code/room") / f"{name}.cpp" for name in "ab"]
    for path in paths:
        (tmp_path / path).write_text(
            "#include <string>\n#include <utility>\n"
            f"std::size_t {path.stem}(std::string s) {{\n  const std::string t = std::move(s);\n"
            "  return t.size() + s.size();\n}\n"
        )
    found = [line for line in tidy._judge(paths) if "bugprone-use-after-move" in line]
    assert [line.split(":")[0] for line in found] == [str(path) for path in paths]


@pytest.mark.parametrize(
    ("text", "wrong"),
    [
        (f"{'wide ' * 21}\n", 1),
        ("See https://example.org/" + "x" * 90 + "\n", 0),
        (f":etcd:`{'name, ' * 20}<raft.go>`;\n", 0),
        (f".. run:: sed {'wide ' * 21}\n", 0),
        (f"`text <https://example.org/{'x' * 90}>`__\n", 0),
        ("| " + "wide " * 21 + "|\n", 0),
        (f"Below::\n\n   {'wide ' * 21}. Two\n\nHere {'wide ' * 21}\n", 1),
        (f".. run::\n\n   $ {'wide ' * 21}\n", 0),
        (f".. aside::\n\n   {'wide ' * 21}\n", 1),
        ("He asks: who? Nobody.\n", 1),
        ("* (One.) Two.\n", 1),
        ("   * - ``One.`` Two.\n", 0),
        ("1. One sentence.\n", 0),
        ("``a. B`` is one word, e.g. Go's, as in § 5. Here.\n", 0),
        ("One.\n``two`` begins small.\n", 0),
        ("   :note: One. Two.\n", 0),
    ],
)
def test_the_rules_of_prose(text, wrong):
    assert len(list(prose.judge(text))) == wrong


def test_prose_accepts_a_long_chapter_and_still_checks_its_last_line(tmp_path):
    page = tmp_path / "chapters" / "long.rst"
    page.parent.mkdir()
    page.write_text("This sentence has five words.\n" * 2000 + "One. Two.\n")
    assert prose.lint([page]) == [f"{page}:2001: a sentence begins in the middle of a line: Two."]


def test_a_linter_that_could_not_run_has_not_found_nothing(tmp_path):
    there("mypy")
    with pytest.raises(Refusal, match="could not run"):
        style.mypy([tmp_path / "absent.py"])
    with pytest.raises(Refusal, match="could not run"):
        there("eslint").lint([tmp_path / "absent.mjs"], False)


def test_without_its_tool_a_linter_is_skipped_with_a_line(monkeypatch):
    monkeypatch.setattr(style.shutil, "which", lambda name: None)
    assert LINTERS["clang-format"].absent() == "clang-format-16 is not installed"
    assert LINTERS["eslint"].absent() == "node is not installed"
    assert LINTERS["prose"].absent() == ""


def test_code_right_below_a_heading_is_told():
    assert [n for n, _ in prose.unannounced("Step\n^^^^\n\n.. newborn:: x\n")] == [4]
    assert not list(prose.unannounced("Step\n^^^^\n\nIt is needed.\n\n.. newborn:: x\n"))
