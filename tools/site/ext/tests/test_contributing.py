"""Tests that the contributing pages match the code: directives, options, roles, keys and files."""

import re
import sys
from pathlib import Path

import pytest

pytest.importorskip("sphinx")

EXT = Path(__file__).resolve().parents[1]
ROOT = EXT.parents[2]
sys.path[:0] = [str(EXT), str(ROOT / "tools")]

from book.checks import subject  # noqa: E402
from book.exercises import model  # noqa: E402
from bookext import build  # noqa: E402
from weave import sphinx_ext  # noqa: E402

PAGES = ROOT / "docs" / "contributing"
TEMPLATES = PAGES / "templates"


class FakeSphinx:
    """A fake Sphinx application that records what the extensions register."""

    def __init__(self):
        self.directives, self.roles, self.srcdir = {}, set(), ROOT

    def add_directive(self, name, directive, **_):
        self.directives[name] = set(directive.option_spec or {})

    def add_directive_to_domain(self, _, name, directive, **more):
        self.add_directive(name, directive)

    def add_role(self, name, *_, **more):
        self.roles.add(name)

    def add_role_to_domain(self, _, name, *more, **options):
        self.roles.add(name)

    def __getattr__(self, name):
        return lambda *_, **more: None


@pytest.fixture(scope="module")
def registered():
    app = FakeSphinx()
    sphinx_ext.setup(app)
    build.setup(app)
    return app


def entries(page):
    """Returns the text of each entry in a page's definition lists, keyed by the names in its
    term."""
    text = (PAGES / page).read_text(encoding="utf-8")
    found = re.findall(r"^(``.+)\n((?:(?: {3,}.*)?\n)*)", text, re.MULTILINE)
    return {name: body for term, body in found for name in re.findall(r"``(\S+?)``", term)}


def test_every_directive_is_described_with_its_options(registered):
    described = entries("directives.rst")
    shared = (PAGES / "directives.rst").read_text(encoding="utf-8")
    shared = shared[shared.index("All four take") : shared.index("About the stage")]
    verbs = {"newborn", "grow", "recall", "retire"}
    assert verbs <= registered.directives.keys()
    options = {
        name: set(re.findall(r"\| ``:([\w-]+):``", shared if name in verbs else body))
        for name, body in described.items()
        if not name.startswith(":")
    }
    assert options == registered.directives


def test_every_role_is_described(registered):
    described = {name.strip(":") for name in entries("directives.rst") if name.startswith(":")}
    assert registered.roles <= described


def test_every_key_of_an_exercise_is_described():
    described = entries("exercise-files.rst")
    tables = {name.strip("[]") for name in described if name.startswith("[[")}
    assert tables == {table for group in model.TABLES.values() for table in group}
    keys = {name for name in described if re.fullmatch(r"[a-z_]+", name)}
    assert keys == {*model.KEYS, *model.OPTIONAL_KEYS, *model.STEP_KEYS}


def test_the_files_and_tables_of_each_kind_are_described():
    text = (PAGES / "exercise-files.rst").read_text(encoding="utf-8")
    for kind, files in model.KINDS.items():
        row = re.search(rf"\* - ``{kind}``\n +- (.*)\n +- (.*)\n", text)
        assert row, kind
        wanted = {file for group in files for file in group.split("|")}
        assert set(re.findall(r"``(.*?)``", row[1])) == wanted
        tables = set(re.findall(r"hole|bug|mutant|expect|run", row[2]))
        assert tables == set(model.TABLES[kind])


@pytest.mark.parametrize("kind", [kind for kind in model.KINDS if kind != "step"])
def test_the_template_of_each_kind_is_an_exercise(kind):
    exercise = model.load(TEMPLATES / kind)
    assert exercise.kind == kind and len(exercise.hints) == 3


def test_the_chapter_template_uses_only_registered_directives_and_options(registered):
    text = (TEMPLATES / "chapter.rst").read_text(encoding="utf-8")
    used = re.findall(r"^ *\.\. ([\w-]+)::.*\n((?: +:[\w-]+:.*\n)*)", text, re.MULTILINE)
    for name, options in used:
        if name in {"list-table", "code-block"}:
            continue
        assert (
            set(re.findall(r"^ +:([\w-]+):", options, re.MULTILINE)) <= registered.directives[name]
        )
    assert {"chapter", "map", "proofs", "exercises", "card", "for-teachers"} <= dict(used).keys()


def test_template_sections_are_documented_in_the_same_order() -> None:
    template = (TEMPLATES / "chapter.rst").read_text(encoding="utf-8")
    anatomy = (PAGES / "page-anatomy.rst").read_text(encoding="utf-8")
    headings = re.findall(r"^([^:\n]+).*\n-{3,}$", template, re.MULTILINE)
    documented = re.findall(r"^(\w.*)\n {3}\S", anatomy, re.MULTILINE)
    without_heading = {"Title and opening", "Opening scene", "Notes for teachers"}
    without_heading.add("The first *In etcd* block")
    assert "The story" in headings
    assert headings == [section for section in documented if section not in without_heading]


def test_commit_hook_agrees_with_the_documented_examples() -> None:
    text = (PAGES / "commits.rst").read_text(encoding="utf-8")
    examples = re.findall(r"\* - ``(.+)``\n +- ``(.+)``", text)
    assert examples
    for bad, good in examples:
        assert subject.judge(bad), bad
        assert subject.judge(good) == [], good
