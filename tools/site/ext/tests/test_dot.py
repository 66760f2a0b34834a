"""State pictures come from golden files, and the check `state-pictures` keeps those current."""

import shutil
import sys
from pathlib import Path

import pytest

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from book.checks.state_pictures import examine  # noqa: E402
from book.translation import catalogues, editions  # noqa: E402
from book.translation.voice import CatalogueTranslator  # noqa: E402
from bookext import dot  # noqa: E402
from weave.pages import graphviz, words  # noqa: E402

pytestmark = pytest.mark.skipif(not shutil.which("dot"), reason="Graphviz is not installed")

SOURCE = 'digraph { rankdir=LR; a [label="leader"]; a -> b -> c -> d -> e -> f -> g }'
GOLDENS = [f"line.{lang}.{layout}.svg" for lang in ("en", "zh_CN") for layout in ("narrow", "wide")]


def translate(root, label):
    entry = catalogues.Entry("leader", "", translation=label, plain=True)
    catalogues.write(root / "locale/zh_CN/index.po", "zh_CN", [entry])


def picture(root, chinese=False):
    translator = CatalogueTranslator(editions.named("zh", root))
    translator.select_catalogue("index")
    with words.use_translator(translator if chinese else None):
        return dot.svg(root / "diagrams/line.dot", "a line", "p")


def goldens(root):
    return {file.name: file.read_text() for file in sorted(root.glob("diagrams/rendered/*"))}


@pytest.fixture
def root(tmp_path):
    """A book with one wide picture, a Chinese edition and current golden files."""
    for path, text in {
        "diagrams/line.dot": SOURCE,
        "index.rst": "Title\n=====\n\n.. picture:: line\n   :alt: A line.\n",
        "locale/zh_CN/edition.toml": 'name = "中文"\nfolder = "zh"\npages = ["index"]\n',
    }.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    translate(tmp_path, "领导者")
    assert examine(tmp_path, rewrite=True).ok
    return tmp_path


def test_golden_files_give_the_same_pictures_without_graphviz(root, monkeypatch):
    assert list(goldens(root)) == GOLDENS
    with monkeypatch.context() as patch:
        patch.setenv("PATH", "")
        english, chinese = picture(root), picture(root, chinese=True)
        assert examine(root, rewrite=False).passed == 4
    assert english.count(">leader<") == chinese.count(">领导者<") == 2
    shutil.rmtree(root / "diagrams/rendered")
    assert (picture(root), picture(root, chinese=True)) == (english, chinese)


def test_a_changed_source_needs_graphviz(root, monkeypatch):
    (root / "diagrams/line.dot").write_text(SOURCE.replace("leader", "learner"))
    assert ">learner<" in picture(root)
    monkeypatch.setenv("PATH", "")
    with pytest.raises(dot.DotError, match=r"\Aline.dot: .*apt-get install graphviz.*--rewrite\Z"):
        picture(root)


def test_a_changed_translation_falls_back_to_english_without_graphviz(root, monkeypatch):
    translate(root, "领袖")
    assert ">领袖<" in picture(root, chinese=True)
    monkeypatch.setenv("PATH", "")
    assert picture(root, chinese=True) == picture(root)


@pytest.mark.parametrize(
    "path, old, new, message",
    [
        ("diagrams/line.dot", "-> g", "-> h", "line.en.wide.svg: the file is outdated"),
        ("locale/zh_CN/index.po", "领导者", "领袖", "line.zh_CN.wide.svg: the file is outdated"),
        ("diagrams/rendered/line.en.narrow.svg", ">leader<", ">boss<", "was edited by hand"),
        ("diagrams/rendered/line.en.narrow.svg", "", None, "narrow.svg: the file is missing"),
        ("index.rst", ".. picture::", "..", "line.zh_CN.wide.svg: the file is not used"),
        ("diagrams/line.dot", "", None, "line.en.wide.svg: the file is not used"),
    ],
)
def test_the_check_reports_a_fault_and_rewrite_repairs_it(root, path, old, new, message):
    if new is None:
        (root / path).unlink()
    else:
        (root / path).write_text((root / path).read_text().replace(old, new))
    before = goldens(root)
    outcome = examine(root, rewrite=False)
    assert not outcome.ok and message in outcome.log
    assert goldens(root) == before
    assert examine(root, rewrite=True).ok
    assert examine(root, rewrite=False).ok


def test_a_drawing_with_other_coordinates_is_accepted_and_kept(root):
    file = root / "diagrams/rendered/line.en.wide.svg"
    other = graphviz.draw(SOURCE, file).replace('points="', 'points="1')
    file.write_text(graphviz.golden_text(SOURCE, other))
    assert examine(root, rewrite=False).ok and examine(root, rewrite=True).ok
    assert file.read_text().endswith(other)


@pytest.mark.parametrize("source", ["digraph {", ""])
def test_a_failed_rewrite_keeps_the_files(root, source):
    before = goldens(root)
    (root / "diagrams/line.dot").write_text(source)
    assert "line.dot: dot failed" in examine(root, rewrite=True).log
    assert goldens(root) == before


def test_a_source_chooses_the_shape_of_its_nodes():
    source = '// A {comment}.\ndigraph fields { node [shape=record]; a [label="left|right"] }'
    drawing = graphviz.draw(source, Path("fields.dot"))
    assert ">left<" in drawing
    assert ">right<" in drawing


def test_a_node_with_a_url_is_a_link_that_screen_readers_reach(root):
    assert 'role="img"' in picture(root)
    (root / "diagrams/line.dot").write_text('digraph { a [URL="../a.html"] }')
    assert '<a href="../a.html">' in picture(root)
    assert 'role="group"' in picture(root)
