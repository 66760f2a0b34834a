"""Tests what the search's files contain. tools/site/search_test tests what a query finds."""

from docutils import nodes
from test_etcd_pane import build, data
from test_go_names import small_book

from book.common.paths import ROOT
from bookext import search
from bookext.nodes import make
from weave.etcd import links

CONF = f"""
extensions += ["bookext.search", "bookext.search_declarations"]
templates_path = [{str(ROOT / "tools/site/templates")!r}]
"""


def test_an_exercise_and_a_field_can_be_the_target_of_a_result():
    def section(title, ids, *content):
        return nodes.section("", nodes.title("", title), *content, ids=ids)

    brief = (make("span", id="former"), make("h3", nodes.Text("Two")), nodes.paragraph("", "Do it"))
    exercise = make("article", *brief, class_="exercise", id="exercise-two")
    page = section("Top", ["top"], section("Fields", ["log.a", "log.b", "fields"], exercise))
    assert list(search._sections(page))[1:] == [
        {"heading": "Fields", "anchor": "log.a", "text": "", "fields": "log.b"},
        {"heading": "Two", "anchor": "exercise-two", "text": "Do it"},
    ]


def test_the_declarations_have_the_headings_of_the_cards_and_need_no_source(tmp_path):
    with (small_book(tmp_path) / "conf.py").open("a", encoding="utf-8") as conf:
        conf.write(CONF)
    build(tmp_path, "site", "off")
    found = data(tmp_path / "site/searchdeclarations.js")
    headings = {row[1]: [one["url"] for one in row[5:]] for row in found["declarations"]}
    assert headings["WAL.Save"] == ["docs/functions/wal-save.html"]
    assert headings["node.run"] == ["chapters/front-door.html#the-loop"]
    assert headings["node.propc"] == []
    assert found["pane"] == ""
    assert f"of etcd {links.PINNED['etcd'].tag} and" in (tmp_path / "site/search.html").read_text()
