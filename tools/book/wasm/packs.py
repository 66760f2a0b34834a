"""What one exercise needs in a page: headers for the reader's file to include, objects to link it
with, and a manifest that says how. tools/site/play/js/compiler/referee.js unpacks and uses it.

The manifest: `sources`, the reader's files that are compiled; `pch`, the precompiled header they
are compiled with; `runs`, what kind of program comes out: tests, scenario, judge; `programs`, each
with a name, the objects it is linked from, and the headers that are different in it. A Kill has a
program for the right node and one for each wrong one; a Fill or a Hunt has one. The program that
judges a Compose is in its pack as it is.

A page has no threads. Where an exercise needs some, csp and node run on the explorer's.
"""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field
from functools import cache

from book.common.paths import ROOT
from book.exercises import build_tree, page, workspace
from book.exercises.model import SCENARIO, Exercise
from book.wasm import archive
from book.wasm.objects import Order
from book.wasm.parts import merged, precompiled
from weave.lint.rooms import LIBRARIES, ROOMS

INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
COMMENT = re.compile(r"^ *//.*$", re.MULTILINE)  # empty lines instead: lines keep their numbers
FIELD_COMMENT = re.compile(r" +///<.*$", re.MULTILINE)  # 3 % of a large pack
TESTS = "test.cpp"
JUDGE = "judge.cpp"
PLAYS = ROOT / "tools" / "site" / "play" / "scenario.cpp"
EXPLORER = "code/explore/"
OF_EXPLORER = ("code/base/", "code/csp/", EXPLORER)  # the explorer and the modules that it includes
INSTEAD = ("machine/", "page/")  # of the explorer's files, those that take the place of others
UNUSED = ("code/base/check.cpp", f"{EXPLORER}programs/")  # with it
OF_SYSTEM = "code/fs/posix"  # calls that a page does not have
# No page compiles these files, and they would add the whole Raft core to their modules' exercises.
OF_SERVER = ("code/lease/backlog", "code/lease/rounds", "code/etcdserver/rpc/rpctypes")
# These files use nothing else of rafttest, which would add the whole Raft core to their exercises.
STANDALONE = re.compile(
    r"code/rafttest/(linearizable|histories_test|commit_rule|mutant_switch|mutation"
    r"|latency_histogram|load_model)\.[ch]pp"
)
OF_NETWORK = re.compile(
    r'^#include (<(httplib\.h|openssl/|nghttp2/|nlohmann/|sys/epoll\.h)|"csp/)', re.MULTILINE
)
# A page without threads uses nothing of these modules.
THREADED = ("csp", "node", "raftnet", "raftembed", "raftdaemon", "kv", "sim", "programs")
TESTED = f"{EXPLORER}test.cpp"  # linked with tests alone
MUTEXES = "code/csp/thread_safety.hpp"
NO_MUTEXES = ROOT / "tools" / "book" / "wasm" / "thread_safety.hpp"  # replaces MUTEXES in a page


@dataclass
class Pack:
    """Orders for all that an exercise needs; `first` before `then`."""

    exercise: Exercise
    manifest: dict[str, object]
    headers: dict[str, str]
    first: list[Order] = field(default_factory=list)
    then: dict[str, Order] = field(default_factory=dict)  # objects in the pack, by name

    def data(self) -> bytes:
        """The archive, once everything was made."""
        files = {
            name: FIELD_COMMENT.sub("", _code(text)).encode() for name, text in self.headers.items()
        }
        files |= {name: order.out.read_bytes() for name, order in self.then.items()}
        if self.exercise.plays:
            files[SCENARIO] = self.exercise.text(SCENARIO).encode()
        files["manifest.json"] = json.dumps(self.manifest, sort_keys=True).encode()
        return archive.pressed(archive.tar(files))


def pack(exercise: Exercise) -> Pack:
    tree = dict(_tree(exercise.stage, page.threads(exercise)))
    tree |= _without_mutexes(exercise)
    if exercise.kind == "kill":
        return _kill(exercise, tree)
    if exercise.kind == "compose":
        return _perform(exercise, tree)
    return _mend(exercise, tree)


@cache
def _tree(stage: str, threads: bool) -> dict[str, str]:
    whole = workspace.tree(stage)
    if stage == page.EXPLORER_STAGE:  # the headers of all other modules would fill the pack
        whole = {path: text for path, text in whole.items() if path.startswith(OF_EXPLORER)}
    return explored(whole) if threads else pure(whole)


def _without_mutexes(exercise: Exercise) -> dict[str, str]:
    """Returns the edited files that `pure` omits, with the headers that they include. Such a file
    compiles in a page if it needs nothing from csp but a mutex, which one thread can do without."""
    kept = _tree(exercise.stage, page.threads(exercise))
    edited = {*workspace.starter(exercise), *(mutant.file for mutant in exercise.mutants)}
    omitted = sorted(path for path in edited - kept.keys() if path.startswith("code/"))
    if not omitted:
        return {}
    whole = workspace.tree(exercise.stage) | {MUTEXES: NO_MUTEXES.read_text(encoding="utf-8")}
    return {name: text for path in omitted for name, text in closure(path, whole).items()}


@cache
def _code(text: str) -> str:
    """Without its comments: who changes one gets the same objects."""
    return COMMENT.sub("", text)


def closure(path: str, tree: dict[str, str]) -> dict[str, str]:
    """A file and the project's headers that it reads."""
    found, waiting = {}, [path]
    while waiting:
        name = waiting.pop()
        if name in found or name not in tree:
            continue
        found[name] = tree[name]
        waiting += included(tree[name])
    return found


@cache  # a text is the same in many stages
def included(text: str) -> tuple[str, ...]:
    """The project's headers that a text names."""
    return tuple(f"code/{header}" for header in INCLUDE.findall(text))


@cache
def _of_network(text: str) -> bool:
    return OF_NETWORK.search(text) is not None


def pure(tree: dict[str, str]) -> dict[str, str]:
    """What is left of a tree where there are no threads."""
    rooms = "|".join(room for room in LIBRARIES if room not in THREADED)
    kept = {
        path
        for path, text in tree.items()
        if re.match(rf"code/({rooms})/", path)
        and not path.startswith((OF_SYSTEM, *OF_SERVER))
        and not _of_network(text)
    }
    # A file is usable only if everything that it includes is kept too.
    return {p: text for p, text in tree.items() if p in kept and closure(p, tree).keys() <= kept}


def explored(tree: dict[str, str]) -> dict[str, str]:
    """The same tree on the explorer's machine."""
    kept = {path: text for path, text in tree.items() if not path.startswith(UNUSED)}
    for folder, place in zip(INSTEAD, ("code/", EXPLORER), strict=True):
        for path in [path for path in kept if path.startswith(EXPLORER + folder)]:
            kept[place + path.removeprefix(EXPLORER + folder)] = kept.pop(path)
    return kept


def _read_once(path: str, tree: dict[str, str]) -> str:
    """The name of the headers that a source is compiled with."""
    texts = closure(path, tree).values()
    return "tests" if any("<gtest/gtest.h>" in text for text in texts) else "std"


def compiled(path: str, tree: dict[str, str]) -> Order:
    """An order for the object of a source file of a tree, tests included."""
    name = _read_once(path, tree)
    files = {each: _code(text) for each, text in closure(path, tree).items()}
    files |= precompiled(name).files
    return Order(
        "compile", path, files, bytes={f"{name}.pch": precompiled(name).out}, pch=f"{name}.pch"
    )


def library(tree: dict[str, str], program: str) -> list[str]:
    """The sources of the rooms that a program is linked with: those that it includes, and those
    that they include.
    """
    files = {
        path: path.split("/")[1]  # its room
        for path in sorted(tree)
        if re.fullmatch(r"code/.*\.[ch]pp", path)
        and not re.search(r"(_test|_main|_fuzz)\.[ch]pp$", path)
        and (path != TESTED or "explore/test.hpp" in program)
    }
    rooms: set[str] = set()
    waiting = [program, '#include "explore/"']
    read = [path for path in closure("", tree | {"": program}) if path.startswith("code/rafttest/")]
    if read and all(map(STANDALONE.match, read)):
        files = {p: room for p, room in files.items() if room != "rafttest" or STANDALONE.match(p)}
        waiting.append('#include "base/"')  # so that a pack always has an object to merge
    while waiting:
        named = {header.split("/")[0] for header in INCLUDE.findall(waiting.pop())} - rooms
        rooms |= named
        waiting += [tree[path] for path, room in files.items() if room in named]
    return [path for path, room in files.items() if room in rooms and path.endswith(".cpp")]


@cache
def _edited(stage: str, threads: bool) -> frozenset[str]:
    """The sources that are different in an exercise of the stage, be it by a header."""
    tree, files = _tree(stage, threads), build_tree.edited(stage)
    return frozenset(path for path in tree if files & closure(path, tree).keys())


def at_once(exercise: Exercise, tree: dict[str, str], sources: list[str]) -> list[str]:
    """The same sources, those of a room in one text, which goes into the tree: it takes a fifth of
    the time. What exercises change stays alone, so that all of a stage share the rest."""
    edited = _edited(exercise.stage, page.threads(exercise))
    return by_library(tree, sources, edited.union(_without_mutexes(exercise)))


def by_library(tree: dict[str, str], sources: list[str], apart: frozenset[str]) -> list[str]:
    """Adds one unity source for each library to `tree`, and returns the sources to compile. The
    files in `apart` are still compiled separately."""
    found: dict[str, None] = {}  # in the order of the sources
    texts: dict[str, str] = {}
    for path in sources:
        room = re.fullmatch(r"code/(\w+)/.*", path)
        if not room or path in apart or _read_once(path, tree) != "std":
            found[path] = None
            continue
        text = f"code/{room[1]}/all.cpp"
        found[text] = None
        texts[text] = texts.get(text, "") + f'#include "{path.removeprefix("code/")}"\n'
    tree |= texts
    return list(found)


def _headers(tree: dict[str, str], sources: list[str], tests: bool = False) -> dict[str, str]:
    """Those that the sources may include: of their rooms, and the rooms below; those of tests for
    tests.
    """
    named = [path.split("/")[1] for path in sources if "/" in path]
    top = max(map(ROOMS.index, named), default=len(ROOMS))
    rooms = ROOMS[: top + 1]
    return {
        path: text
        for path, text in tree.items()
        if re.fullmatch(rf"code/({'|'.join(rooms)})/.*\.hpp", path)
        and (tests or not path.endswith("_test.hpp"))
    }


def _mend(exercise: Exercise, tree: dict[str, str]) -> Pack:
    """A Fill or a Hunt: the reader's sources, and everything else that the program is made of."""
    if exercise.plays:
        main, program = "scenario.cpp", PLAYS.read_text(encoding="utf-8")
    else:
        main, program = TESTS, exercise.text(TESTS)
    tree = tree | {main: program}
    sources = [*library(tree, program), main]
    edited = {path for path in workspace.starter(exercise) if path in tree}
    mine = [path for path in sources if edited & closure(path, tree).keys()]
    rest = at_once(exercise, tree, [path for path in sources if path not in mine])
    read = {path for source in mine for path in closure(source, tree)}
    tests = any(_read_once(path, tree) == "tests" for path in mine)
    orders = {f"{number}.o": compiled(path, tree) for number, path in enumerate(rest)}
    manifest: dict[str, object] = {
        "sources": mine,
        "pch": "tests" if tests else "std",
        "runs": "scenario" if exercise.plays else "tests",
        "invariant": exercise.accepted_invariants,
        "programs": [{"name": "", "objects": ["rest.o"], "headers": {}}],
    }
    return Pack(
        exercise,
        manifest,
        _headers(tree, mine, tests) | {path: tree[path] for path in read - edited},
        list(orders.values()),
        {"rest.o": merged(orders)},
    )


def _perform(exercise: Exercise, tree: dict[str, str]) -> Pack:
    """A Compose that a program judges: the program."""
    tree = tree | {JUDGE: exercise.text(JUDGE)}
    sources = at_once(exercise, tree, [*library(tree, tree[JUDGE]), JUDGE])
    orders = {f"{number}.o": compiled(path, tree) for number, path in enumerate(sources)}
    program = Order(
        "link", bytes={name: order.out for name, order in orders.items()}, objects=tuple(orders)
    )
    return Pack(exercise, {"runs": "judge"}, {}, list(orders.values()), {"program.wasm": program})


def _kill(exercise: Exercise, tree: dict[str, str]) -> Pack:
    """The reader's test is linked with the right node, then with each wrong one."""
    test = exercise.written_test("answer.cpp")
    sources = at_once(exercise, tree, library(tree, test))
    wrong = [
        tree | {mutant.file: mutant.apply(tree, f"{exercise.toml}: [[mutant]] {mutant.name}")}
        for mutant in exercise.mutants
    ]
    orders = {path: compiled(path, tree) for path in sources}
    changed = [
        {
            path: order
            for path in sources
            if (order := compiled(path, other)).out != orders[path].out
        }
        for other in wrong
    ]
    loose = sorted({path for each in changed for path in each})
    rest = {f"{number}.o": orders[path] for number, path in enumerate(sources) if path not in loose}
    then = {"rest.o": merged(rest)} | {
        f"right/{loose.index(path)}.o": orders[path] for path in loose
    }
    programs = [_program("", loose, {}, {})]
    for number, (mutant, different) in enumerate(zip(exercise.mutants, changed, strict=True)):
        then |= {
            f"wrong/{number}/{loose.index(path)}.o": order for path, order in different.items()
        }
        header = {mutant.file: wrong[number][mutant.file]} if mutant.file.endswith(".hpp") else {}
        programs.append(
            _program(mutant.name, loose, dict.fromkeys(different, f"wrong/{number}"), header)
        )
    manifest: dict[str, object] = {
        "sources": ["answer.cpp"],
        "pch": "tests",
        "runs": "tests",
        "invariant": "",
        "programs": programs,
    }
    first = [*orders.values(), *(order for each in changed for order in each.values())]
    headers = _headers(tree, sources, tests=True)
    # The test may also include a header-only part of a higher module, such as sim/ack_spec.hpp.
    for path in included(test):
        headers |= closure(path, tree)
    return Pack(exercise, manifest, headers, first, then)


def _program(
    name: str, loose: list[str], where: dict[str, str], headers: dict[str, str]
) -> dict[str, object]:
    objects = [f"{where.get(path, 'right')}/{number}.o" for number, path in enumerate(loose)]
    return {"name": name, "objects": ["rest.o", *objects], "headers": headers}
