"""Builds a chapter's pack: its tests and libraries as objects, and the texts that an editor shows.

Each editable file has an object of its own, which the page replaces with the reader's. Linking the
reader's object in front of a unity object would give wrong results, because the other functions in
the unity object have inlined the original code.
"""

import json
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from book.exercises import workspace
from book.listings import offer
from book.scenes.repairs import ROOT_OF_SCRIPTS
from book.wasm import archive, packs, parts
from book.wasm.listings import example, fill_tests, playable
from book.wasm.objects import Order
from weave import story
from weave.cpp import testcases
from weave.pages.stories import FOLDER
from weave.story import Chapter
from weave.trees.history import History

HERE = Path(__file__).parent
GOOGLEMOCK = parts.GOOGLETEST.with_name("googlemock")
MATCHERS = "gmock.cpp"
RECORDER = "recorded_run.cpp"
SCRIPTS = "code/rafttest/testdata/"
# A page's standard library has no threads, so the tests get those of explored_tests.hpp.
THREADS = {
    "std::thread": "csp::Thread",
    "std::future": "page::Future",
    "std::async(std::launch::async,": "page::async(",
}
ALL_TESTS = "all_test.cpp"
# Taking the value of a failed Result aborts. In a page, failure_details.hpp reports the error.
# Every object of the program gets the patched header, including the reader's.
RESULT = "code/base/result.hpp"
NAMES_THE_ERROR = {
    "namespace base {": "namespace base { inline void (*onMissingValue)(Error) = nullptr;",
    "static Pointer checked(Pointer value) {": (
        "Pointer checked(Pointer value) const {"
        " if (!value && onMissingValue) onMissingValue(error());"
    ),
}
# These tests exceed the explorer's limit of steps, so the page reports that it did not run them.
TOO_LONG = ["Run.ManyCallersAtOnceMeetOnlyAtTheDoors"]


@dataclass(frozen=True)
class ChapterPack:
    """The orders in `first` must be built before those in `then`."""

    manifest: dict[str, object]
    texts: dict[str, str]
    first: list[Order]
    then: dict[str, Order]  # the objects in the pack, by name

    def data(self) -> bytes:
        """The archive. All orders must have been built."""
        files = {name: text.encode() for name, text in self.texts.items()}
        files |= {name: order.out.read_bytes() for name, order in self.then.items()}
        files["manifest.json"] = json.dumps(self.manifest, sort_keys=True).encode()
        return archive.pressed(archive.tar(files))


def for_page(slug: str) -> ChapterPack:
    entry, chapter = offer.record()[slug], story.load().chapter(slug)
    fills, told = fill_tests.of(chapter), example.of(History(), slug)
    return build(chapter, entry["tests"], offer.editable(slug), entry["omitted"], None, fills, told)


def tree_of(chapter: Chapter) -> dict[str, str]:
    """The files of the chapter's last stage that a page can compile or read."""
    whole = workspace.tree(story.load().stages_of(chapter)[-1].name)
    return packs.explored(whole) if chapter.part == offer.THREADED_PART else packs.pure(whole)


def program(
    tree: dict[str, str],
    tests: Sequence[str],
    fills: Sequence[str] = (),
    stories: Sequence[str] = (),
) -> list[str]:
    """Adapts the tests in `tree` to a page, and returns all sources of their program."""
    for test in tests:
        tree[test] = _adapted(test, tree)
    for test in fills:
        renamed = fill_tests.with_own_suites(tree[test])
        tree[test] = with_header("failure_details.hpp", renamed, tree)
    for test in stories:
        tree[test] = with_header("story_output.hpp", _adapted(test, tree), tree)
    apart = [*fills, *stories]
    included = {name: tree[name] for test in (*tests, *apart) for name in packs.closure(test, tree)}
    # A module's tests are compiled as one file, so that they instantiate each template only once.
    unity: defaultdict[str, str] = defaultdict(str)
    for test in tests:
        name = test.removeprefix("code/")
        unity[f"code/{name.partition('/')[0]}/{ALL_TESTS}"] += f'#include "{name}"\n'
    tree.update(unity)
    sources = [*packs.library(tree, "".join(included.values())), *unity, *apart]
    if ROOT_OF_SCRIPTS.replace(".cpp", ".hpp") in included:
        tree[ROOT_OF_SCRIPTS] = '#define BOOK_ROOT "/book"\n' + tree[ROOT_OF_SCRIPTS]
        sources.append(ROOT_OF_SCRIPTS)
    if any("<gmock/" in text for text in included.values()):
        names = ("gmock-matchers.cc", "gmock-internal-utils.cc", "gmock.cc")
        texts = [(GOOGLEMOCK / "src" / name).read_text(encoding="utf-8") for name in names]
        tree[MATCHERS] = "#include <gtest/gtest.h>\n#include <gmock/gmock.h>\n" + "".join(texts)
        sources.append(MATCHERS)
    return sources


def build(
    chapter: Chapter,
    tests: Sequence[str],
    editable: Sequence[str] = (),
    omitted: Sequence[str] = (),
    change: Callable[[dict[str, str]], None] | None = None,
    fills: dict[str, str] | None = None,
    told: example.Example | None = None,
) -> ChapterPack:
    """`change` may modify the tree before it is compiled. `fills` has exercises' tests, by path."""
    fills = fills or {}
    original = tree_of(chapter) | fills
    patched = _patched(original)
    tree = original | patched | (told.compiled if told else {})
    stories = {told.path: told.text} if told else {}
    of_story = _declared(tree, list(stories), plays=False)
    if change:
        change(tree)
    sources = program(tree, tests, list(fills), list(stories))
    plays = chapter.slug in offer.PLAYED
    if plays:
        tree[RECORDER] = (HERE / RECORDER).read_text(encoding="utf-8")
        sources.append(RECORDER)
    read = {name for source in sources for name in packs.closure(source, tree)}
    shown = [name for name in original if name in read and name.endswith(".hpp")]
    scripts = [name for name in original if ROOT_OF_SCRIPTS in sources and name.startswith(SCRIPTS)]
    orders = {
        source: _compiled(source, tree)
        for source in packs.by_library(tree, sources, frozenset(editable))
    }
    apart = {file: f"right/{number}.o" for number, file in enumerate(editable)}
    rest = [order for source, order in orders.items() if source not in apart]
    of_fills = {
        name.replace(".", f"{fill_tests.SUFFIX}."): test
        for name, test in _declared(original, list(fills), plays).items()
    }
    manifest: dict[str, object] = {
        "pch": "std",
        "runs": "tests",
        "editable": apart,
        "programs": [{"name": "", "objects": ["rest.o"], "headers": {}}],
        "scripts": scripts,
        "omitted": list(omitted),
        "tooLong": TOO_LONG,
        "tests": _declared(original, tests, plays) | of_fills | of_story,
        "fillTests": list(of_fills),
        "storyTests": list(of_story),
        "examples": told.runs if told else {},
        "patched": patched,
    }
    return ChapterPack(
        manifest,
        {name: original[name] for name in (*editable, *tests, *fills, *shown, *scripts)} | stories,
        list(orders.values()),
        {"rest.o": parts.merged({f"{number}.o": order for number, order in enumerate(rest)})}
        | {name: orders[file] for file, name in apart.items()},
    )


def _patched(tree: dict[str, str]) -> dict[str, str]:
    """The headers that are compiled with another text than the editor shows."""
    if RESULT not in tree:
        return {}
    text = tree[RESULT]
    for old, new in NAMES_THE_ERROR.items():
        text = text.replace(old, new)
    return {RESULT: text}


def _declared(tree: dict[str, str], files: Sequence[str], plays: bool) -> dict[str, object]:
    """What the page needs to explain the failure of each test, by the test's name."""
    found: dict[str, object] = {}
    for file in files:
        included = packs.closure(file, tree)
        helpers = [tree[name] for name in included if "test." in name and name != playable.CLUSTER]
        lines = tree[file].splitlines()
        for test in testcases.read(file, tree[file]):
            text = "\n".join(lines[test.line - 1 : test.last_line])
            found[test.name] = {
                "file": file,
                "first": test.first_line,
                "last": test.last_line,
                "invariants": test.invariants,
                "isPlayable": plays and playable.is_playable(text, helpers),
            }
    return found


def with_header(name: str, text: str, tree: dict[str, str]) -> str:
    """Adds a header of this folder to `tree`, and returns `text` with the header included. The
    lines of `text` keep their numbers."""
    tree[f"code/page/{name}"] = (HERE / name).read_text(encoding="utf-8")
    return f'#include "page/{name}"\n#line 1\n{text}'


def _adapted(test: str, tree: dict[str, str]) -> str:
    # A page cannot measure CPU time.
    text = tree[test].replace("std::clock()", "(std::time(nullptr) * CLOCKS_PER_SEC)")
    text = with_header("failure_details.hpp", text, tree)
    included = packs.closure(test, tree)
    if any(name.startswith("code/csp/") for name in included):
        for standard, explored in THREADS.items():
            text = text.replace(standard, explored)
        return with_header("explored_tests.hpp", text, tree)
    if any("_DEATH(" in each for each in included.values()):
        return with_header("death_tests.hpp", text, tree)
    return text


def _compiled(source: str, tree: dict[str, str]) -> Order:
    order = packs.compiled(source, tree)
    if source.startswith(FOLDER):  # a story may read private members
        order = replace(order, flags=("-fno-access-control",))
    if any("<gmock/" in text for text in packs.closure(source, tree).values()):
        return replace(order, files=order.files | _gmock_headers())
    return order


@cache
def _gmock_headers() -> dict[str, str]:
    folder = GOOGLEMOCK / "include"
    return {
        f"gtest/{path.relative_to(folder)}": path.read_text(encoding="utf-8")
        for path in sorted(folder.rglob("*.h"))
    }
