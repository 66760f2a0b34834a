"""Tests the parsing of the explorer's output, and that every bug can still be planted."""

import pytest

from book.cli import node
from book.common.refusal import Refusal
from book.cpp import planted
from book.lab.exploration import bugs, runs
from book.lab.simulation import disk_bugs
from weave import story
from weave.trees import emit

LINE = (
    'explored: {"test": "Channel.Buffers", "order": "", "preemptions": 2, "orders": 2482, '
    '"whole": true, "seconds": 0.25}\n'
)
FAILED = f"""order: {{"title": "In the order 1a"}}
{LINE}code/explore/channel_test.cpp:7: Failure
an update is lost
[  FAILED  ] Channel.Buffers (1 ms)
"""


def test_the_table_has_a_row_per_test_and_a_total():
    found = runs.read(f"noise\n{LINE}{LINE}").tests
    assert [e.orders for e in found] == [2482, 2482]
    assert runs.table(found).splitlines()[-1].split() == ["all", "4,964", "0.50"]


def test_a_failure_is_reported_with_its_interleaving():
    found = runs.read(FAILED)
    assert found.failure.endswith("Failure\nan update is lost")
    assert found.trace == '{"title": "In the order 1a"}'


@pytest.mark.parametrize("catalogue", [bugs.catalogue(), planted.catalogue(disk_bugs.CATALOGUE)])
def test_every_bug_can_be_planted(catalogue, tmp_path):
    book = story.load()
    tree = emit.tree(book.last, book)
    for file in {bug.file for bug in catalogue}:
        (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / file).write_text(tree[file], "utf-8")
    planted.plant(tmp_path, list(catalogue))
    text = "".join(path.read_text("utf-8") for path in tmp_path.rglob("*.?pp"))
    assert all(
        f"planted == {n})" in text or f"planted == {n} ?" in text
        for n in range(1, len(catalogue) + 1)
    )


def test_an_undetected_bug_is_listed_with_its_reason():
    bug = bugs.Bug("relaxed", "f", "l", "r", "w", equal="it is equivalent")
    passing = runs.read(LINE)
    assert bugs.row(bug, passing, 1)[3] == "undetectable: it is equivalent"
    assert bugs.row(bugs.Bug("wrong", "f", "l", "r", "w"), passing, 1)[3] == "not detected"


@pytest.mark.parametrize("test, order", [("Channel.Buffers", ""), ("", "1a")])
def test_a_partial_run_cannot_rewrite_the_saved_tables(monkeypatch, test, order):
    monkeypatch.setattr(runs, "run", lambda *_: None)
    with pytest.raises(Refusal, match="tables of all tests"):
        node.explore(test, order, 2, None, True)
