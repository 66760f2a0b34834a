"""The index of etcd: which names it takes from a chapter, and where each name leads."""

import re
import sys
from pathlib import Path

import pytest
from docutils import nodes

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[2] / "tools")]

from bookext import etcd_index, etcd_mentions  # noqa: E402
from bookext.etcd_mentions import Location, Name  # noqa: E402
from weave.etcd import links  # noqa: E402
from weave.etcd.origins import Origin  # noqa: E402

KNOWN = {
    "isUpToDate raft.go#L7": Origin("log.go", "raftLog.isUpToDate"),
    "takeSlice": Origin("server/other.go", "takeSlice"),
    "lost leader": Origin("node.go"),
}
UP_TO_DATE = Name("function", "raftLog.isUpToDate", "log.go")


def code(text):
    return nodes.literal("", text)


def link(text):
    return nodes.reference("", "", code(text), refuri=links.parse("raft.go#L7").url)


def section(anchor, *inline):
    return nodes.section(
        "", nodes.title("", anchor), nodes.paragraph("", "", *inline), ids=[anchor]
    )


def index(terms=None, **chapters):
    found = []
    for page, sections in chapters.items():
        top = nodes.section("", nodes.title("", page), *sections, ids=[page])
        found += etcd_mentions.mentions(page, top, KNOWN)
    ranked = etcd_mentions.ranked(found, terms or {})
    return {name: [f"{p.page}#{p.anchor}" for p in locations] for name, locations in ranked.items()}


@pytest.mark.parametrize(
    "literal, name",
    [
        ("--snapshot-count=5", Name("flag", "--snapshot-count")),
        ("etcdctl get --rev=5", Name("flag", "--rev")),
        ('etcd_server_has_leader{job="a"}', Name("metric", "etcd_server_has_leader")),
        ("raft.ErrStopped", Name("error", "ErrStopped")),
        ("lost leader", Name("message", "lost leader", "node.go")),
        ("Too large resource version", Name("message", "Too large resource version")),
        ("last index", None),
        ("etcdctl member remove ID", None),
        ("./book test --only api", None),
        ("if (sent || !wait) return sent;", None),
    ],
)
def test_literals_are_classified(literal, name):
    assert etcd_mentions.name_of(literal, KNOWN) == name


def test_a_function_is_listed_in_its_own_file_and_leads_to_the_section_that_links_it():
    quiz = section("self-check", *(code("isUpToDate") for _ in range(9)))
    walk = [section("problem", code("isUpToDate")), section("voting", link("isUpToDate")), quiz]
    assert index(elections=walk) == {UP_TO_DATE: ["elections#voting"]}


def test_the_chapter_that_teaches_a_name_comes_first():
    both = {"tour": [section("a", link("isUpToDate"))], "log": [section("b", link("isUpToDate"))]}
    assert index(**both)[UP_TO_DATE] == ["tour#a", "log#b"]
    assert index({"log": {"isuptodate"}}, **both)[UP_TO_DATE] == ["log#b", "tour#a"]


def test_a_section_that_describes_a_function_beats_one_that_only_calls_it():
    calls = section("calls", nodes.Text("Step calls "), link("isUpToDate"))
    describes = section("describes", nodes.Text("It votes. "), link("isUpToDate"))
    assert index(log=[calls, describes])[UP_TO_DATE] == ["log#describes"]


def test_an_error_has_one_entry_with_and_without_its_prefix():
    quoted = ("key is not provided", "etcdserver: key is not provided")
    found = index(a=[section("x", code(quoted[0]))], b=[section("y", code(quoted[1]))])
    assert found == {Name("message", quoted[1]): ["a#x", "b#y"]}


def test_our_function_with_the_name_of_an_unrelated_one_in_etcd_is_not_listed():
    assert index(watch=[section("build-it", code("takeSlice"))]) == {}
    assert index(watch=[section("how", code("takeSlice"))])


def test_a_step_lists_a_function_only_from_a_paragraph_that_links_to_etcd():
    assert index(watch=[section("step-1-send", code("takeSlice"))]) == {}
    found = index(watch=[section("step-1-send", link("isUpToDate"), code("takeSlice"))])
    assert {name.text for name in found} == {"raftLog.isUpToDate", "takeSlice"}


def test_a_reference_table_links_the_names_in_its_first_column():
    cells = [nodes.entry("", nodes.paragraph("", "", code(text))) for text in ("--name", "--name")]
    row = nodes.row("", *cells)
    entries = {Name("flag", "--name"): [Location("chapters/server", "flags", "Flags")]}
    etcd_index.link_literals(row, entries, lambda section: f"{section.page}#{section.anchor}")
    links_by_cell = [[a["refuri"] for a in cell.findall(nodes.reference)] for cell in row]
    assert links_by_cell == [["chapters/server#flags"], []]


def test_a_flag_leads_to_the_section_on_its_topic_and_not_to_scattered_mentions() -> None:
    tour = [section(anchor, code("--snapshot-count")) for anchor in "abc"]
    found = index(tour=tour, server=[section("taking-snapshots", code("--snapshot-count"))])
    assert found[Name("flag", "--snapshot-count")][0] == "server#taking-snapshots"


@pytest.mark.parametrize(
    "name, marks",
    [
        (Name("message", "lost leader", "node.go"), []),
        (Name("message", "the record is corrupt"), ["ours"]),
        (Name("message", "too old resource version"), ["Kubernetes"]),
        (Name("message", "Failed to reproduce"), []),
        (Name("flag", "--name"), []),
    ],
)
def test_a_message_that_is_not_etcds_is_marked(
    name: Name, marks: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("weave.sphinx_ext.base.chapter_of", lambda _: None)
    programs = {"too old": "Kubernetes", "Failed": "etcd"}
    html = etcd_index.html({name: [Location("a", "b", "c")]}, f"{name.kind}s", str, programs)
    assert re.findall(r'"etcd-program">(\w+)', html) == marks


def test_a_name_that_only_a_slide_shows_is_not_indexed():
    slide = nodes.container("", code("--snapshot-count"), classes=["on-slide"])
    assert index(log=[section("step", slide)]) == {}
    assert index(log=[section("step", code("--snapshot-count"))]) != {}
