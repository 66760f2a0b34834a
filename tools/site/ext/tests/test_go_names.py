"""Tests the links and the cards of Go's names, in a small book about small_etcd.py."""

import subprocess
from pathlib import Path

import pytest
import small_etcd
from test_etcd_pane import build, data, run_in_browser, text
from test_functions import parsed, write

from bookext import etcd_notes, go_explanations, go_links
from weave.etcd import links

CHAPTER = """
The front door
==============

.. toctree::

   /docs/functions/index

Sending
-------

See :etcd:`the handler <server/etcdserver/v3_server.go#L3>`.

.. etcd-source:: node.stepWithWaitOption node.go#L13-L15

The loop
--------

The loop receives.
"""
NOTES = """
["node.go"]
"node.run" = "front-door#the-loop"
"node 9-9 lead" = "front-door#the-loop"
"node.Propose 117-117 a line" = "front-door#sending"
"""
PAGE = """
{name}: a function
==================================================

.. etcd-function:: {name} {link}

``{name}`` does its job in etcd 3.7. This is the second sentence.

The only branch
---------------

.. branch:: {link.first}-{link.last}
   :when: Always
   :step: front-door#sending
   :differs: We have none.

   The commentary.
"""
PAGES = {
    "wait": ("node.go", "node.stepWithWaitOption"),
    "raftnode-start": ("server/etcdserver/raft.go", "raftNode.start"),
    "wal-save": ("server/storage/wal/wal.go", "WAL.Save"),
}


def small_book(root: Path) -> Path:
    write(root, overview="Functions\n=========\n\nA write\n-------\n\n")
    with (root / "docs/functions/index.rst").open("a", encoding="utf-8") as overview:
        for page, (path, name) in PAGES.items():
            content = PAGE.format(name=name, link=small_etcd.RECORD.find(path, name).link)
            (root / f"docs/functions/{page}.rst").write_text(content, "utf-8")
            overview.write(f"#. :doc:`{page}`\n")
    (root / "chapters/front-door.rst").write_text(CHAPTER, "utf-8")
    (root / etcd_notes.TABLE).write_text(NOTES, "utf-8")
    small_etcd.write(root)
    return root


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    root = small_book(tmp_path_factory.mktemp("book"))
    build(root, "site", "optional")
    return root / "site"


def linked(site, page):
    return {name.text: name.get("href") for name in parsed(site, page).xpath("//a[@data-go]")}


def test_a_name_links_to_its_heading_or_else_to_github(site):
    assert linked(site, "chapters/front-door") == {
        "propc": links.Link("node.go", 8, 8).url,
        "GetType": links.Link("raftpb/raft.pb.go", 7, 7).url,
        "MsgProp": links.Link("raftpb/raft.pb.go", 3, 3).url,
        "lead": "#the-loop",
    }
    on_page = linked(site, "docs/functions/wait")
    assert on_page["lead"] == "../../chapters/front-door.html#the-loop"
    assert on_page["stepWithWaitOption"] == "#content"


def test_a_row_keeps_its_names_when_its_tabs_are_replaced():
    row = '<span class="x-line">f("你  好" &lt; <span>ab</span>, ab)'
    found = go_links.linked_row(row, '\t\tf("你\t好" < ab, ab)', {16: "<a>"})
    assert found.endswith("<span>ab</span>, <a>ab</a>)")


def test_the_pane_has_every_recorded_file_with_its_exact_text(site):
    for path, source in small_etcd.SOURCE.items():
        lines = data(site / links.SITE_FOLDER / f"{path}.js")["lines"]
        assert text("\n".join(lines)) + "\n" == small_etcd.plain(source)


def test_only_a_row_about_the_whole_declaration_or_about_a_field_explains_it(site):
    explained = data(site / "_static/etcd-notes.js", 1)["node.go"]
    assert set(explained) == {"node.run", "node.lead", "node.stepWithWaitOption"}


@pytest.mark.parametrize(
    ("first", "rest"),
    [
        ("`a. b` is in raft.go since 3.5.", " It waits."),
        ("Is it “full?”", " No."),
        ("`run` 是事件循环。", "它会等待。"),
        ("It has one sentence.", ""),
    ],
)
def test_the_first_sentence(first, rest):
    assert go_explanations.first_sentence(first + rest) == first


def test_the_cards_work_in_a_browser(site):
    run_in_browser(site, script="go_names.mjs")


def test_a_second_build_follows_the_table_and_fails_on_a_wrong_position(tmp_path, capfd):
    root = small_book(tmp_path)
    build(root, "site", "optional")
    (root / etcd_notes.TABLE).write_text(NOTES.replace("#the-loop", "#sending"), "utf-8")
    file = small_etcd.checkout(root, "server/storage/storage.go")
    file.write_text(f"\n{file.read_text('utf-8')}", "utf-8")
    with pytest.raises(subprocess.CalledProcessError):
        build(root, "site", "optional", "-q")
    assert "server/storage/storage.go:3 does not have `Storage`" in capfd.readouterr().err
    assert linked(root / "site", "docs/functions/wait")["lead"].endswith("#sending")
