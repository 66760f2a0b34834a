"""The per-file symbol cache gives the same index as Doxygen on the whole tree, with less work."""

import itertools
import subprocess
import sys
from pathlib import Path

import pytest

from weave.cpp import doxygen
from weave.cpp.relations import Relations
from weave.cpp.symbols import SymbolIndex
from weave.trees import symbol_index

HEADER = """#pragma once
#include "base/counter.hpp"
namespace base {
class Box {
#if STAGE >= BETA
 public:
#endif
  int open(Number times = 1);
};
extern int boxes;
int later(int a);
}  // namespace base
"""
DEFINITION = """#include "base/box.hpp"
namespace base {
int Box::open(Number times) { return times; }
}  // namespace base
"""
LATER = """#include "base/gift.hpp"
namespace base {
int gifts = 0;
int Gift::wrap() { return 1; }
}  // namespace base
"""
GIFT = """#pragma once
namespace base {
extern int gifts;
class Gift {
  int wrap();
};
}  // namespace base
"""


@pytest.fixture
def book(tree):
    """The small book with an empty cache and with symbols that span files and stages."""
    (tree.root / "build/weave").unlink()
    files = {"box.hpp": HEADER, "box.cpp": DEFINITION, "gift.hpp": GIFT, "gift.cpp": LATER}
    for name, text in files.items():
        tree.write(f"code/base/{name}", text)
    early = '"code/base/box.hpp", "code/base/box.cpp", "code/base/gift.hpp", '
    story = "chapters/story.toml"
    tree.edit(story, 'born = ["code/base/old.hpp"', f'born = [{early}"code/base/old.hpp"')
    tree.edit(story, 'born = ["code/base/slow', 'born = ["code/base/gift.cpp", "code/base/slow')
    return tree


@pytest.fixture
def runs(monkeypatch):
    """The names of the files that Doxygen reads, for each run."""
    seen, real = [], doxygen.symbols

    def record(files, wanted=None):
        seen.append({Path(path).name for path in files})
        return real(files, wanted)

    monkeypatch.setattr(doxygen, "symbols", record)
    return seen


def test_every_order_of_stages_gives_the_whole_tree_index(book):
    history = book.history()
    whole = {}
    for stage in history.story.stages:
        files = {p: t for p, t in history.tree(stage).items() if symbol_index.documented(p)}
        whole[stage] = SymbolIndex(stage.name, doxygen.symbols(files)).symbols
    for number, order in enumerate(itertools.permutations(history.story.stages)):
        for stage in order:
            cache = book.root / f"cache{number}"
            index = symbol_index.of(stage, history.tree(stage), history.story, cache)
            assert index.symbols == whole[stage]


def test_an_unchanged_definition_follows_the_access_in_its_header(book):
    history = book.history()
    found = [history.index(stage).find("Box::open") for stage in history.story.stages]
    assert {symbol.file for symbol in found} == {"code/base/box.cpp"}
    assert [symbol.access for symbol in found] == ["private", "private", "public"]


def test_a_definition_can_arrive_after_its_header(book):
    history = book.history()
    found = [history.index(stage).find("Gift::wrap") for stage in history.story.stages]
    assert [symbol.defined for symbol in found] == [False, True, True]


def test_doxygen_reads_only_changed_files_with_partners_and_includes(book, runs):
    history = book.history()
    for stage in history.story.stages[:2]:
        history.index(stage)
    assert runs[1:] == [{"slow.hpp", "gift.cpp", "gift.hpp"}]


def test_a_late_stage_alone_takes_one_run(book, runs):
    symbol_index.index("BETA", book.root)
    assert len(runs) == 1


def test_prepare_fills_the_cache_on_disk_and_reports_progress(book, runs, monkeypatch):
    history, reported = book.history(), []
    symbol_index.prepare(history.story, lambda *step: reported.append(step))
    assert reported == [(1, 3), (2, 3), (3, 3)]
    monkeypatch.setattr(symbol_index, "_loaded", {})
    for stage in history.story.stages:
        assert history.index(stage).knows("Box::open")
    assert len(runs) == 3


@pytest.mark.parametrize("damage", ["[", "[[1]]"])
def test_a_damaged_entry_is_computed_again(book, monkeypatch, damage):
    before = symbol_index.index("BETA", book.root).symbols
    for entry in (book.root / "build/weave").glob("symbols-*.json"):
        entry.write_text(damage)
    monkeypatch.setattr(symbol_index, "_loaded", {})
    assert symbol_index.index("BETA", book.root).symbols == before


def test_concurrent_processes_do_not_repeat_runs(book):
    script = (
        "import sys; from weave.story import load; from weave.trees.symbol_index import prepare; "
        "prepare(load(sys.argv[1]), print)"
    )
    command, tools = [sys.executable, "-c", script, book.root], Path(__file__).parents[2]
    started = [subprocess.Popen(command, cwd=tools, stdout=subprocess.PIPE) for _ in range(3)]
    assert sorted(len(process.communicate()[0].splitlines()) for process in started) == [0, 0, 3]
    assert [process.returncode for process in started] == [0, 0, 0]


@pytest.mark.parametrize(
    "declaration, definition, related",
    [
        ("class Log final : public Base {", "std::vector<int> Log::all() const {", True),
        ("template <class T = int> struct Log {", "Log<T>::~Log() {", True),
        ("class Log;", "class Log {", True),
        ("extern int count;", "int count = 0;", True),
        ("[[nodiscard]] std::function<void()> make();", "std::function<void()>\nmake() {", True),
        ("bool operator==(A, A);", "bool operator==(A a, A b) {", True),
        ("class Log {", "Log make(Log other) {", False),
        ("namespace raft {", "namespace raft {", False),
    ],
)
def test_partners_declare_the_same_name(declaration, definition, related):
    files = {
        "code/a/log.hpp": declaration,
        "code/a/between.hpp": '#include "log.hpp"\n',
        "code/a/log.cpp": f'#include "a/between.hpp"\n{definition}',
        "code/a/unrelated.cpp": definition,
    }
    assert Relations(files).partners["code/a/log.hpp"] == ({"code/a/log.cpp"} if related else set())
