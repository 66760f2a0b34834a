"""The rooms of code/: who may include whom, and what the pure core does without."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

from weave.cpp import lexer
from weave.errors import WeaveError
from weave.story import PROOFS

CMAKE = Path(__file__).parents[3] / "code" / "rooms.cmake"


def _listed(name: str) -> tuple[str, ...]:
    """A list of CMake's: a stage's clean tree is built without what is here."""
    text = CMAKE.read_text(encoding="utf-8")
    found = re.search(rf"^set\({name} (.*?)\)", text, re.M | re.S)
    assert found, f"{CMAKE} sets no {name}"
    modules = found[1].split()
    inserted = rf"^list\(FIND {name} (\w+) position\)\nlist\(INSERT {name} \S+ (\w+)\)"
    for successor, module in re.findall(inserted, text, re.M):
        modules.insert(modules.index(successor), module)
    return tuple(modules)


LIBRARIES = _listed("rooms")  # the lowest first
ROOMS = (*LIBRARIES, "programs", "explore", "bench")  # these three hold programs
BESIDE = ("conformance",)  # Go alone: etcd's raft, which ours is compared with; nobody includes it
PURE = _listed("pure_rooms")
INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')
HEADERS = {
    "thread",
    "mutex",
    "shared_mutex",
    "condition_variable",
    "atomic",
    "future",
    "semaphore",
    "latch",
    "barrier",
    "stop_token",
    "chrono",
    "ctime",
    "time.h",
    "fstream",
    "iostream",
    "filesystem",
    "unordered_map",
    "unordered_set",
    "random",
    "typeinfo",
    "typeindex",
    "pthread.h",
    "unistd.h",
}
WORDS = re.compile(
    r"\b(std::(?:jthread|thread|mutex|atomic\w*|condition_variable|chrono::\w*_clock|[io]?fstream|"
    r"cout|cerr|unordered_\w+|\w+_distribution|random_device|shuffle)|throw|dynamic_cast|typeid|"
    r"try|catch|thread_local)\b"
)
# Bytes count their owners, who may be on several threads, as a shared_ptr would. Counting waits for
# nobody and decides nothing, so the core is as pure as with a shared_ptr.
MAY = {"code/base/bytes.hpp": {"atomic", "std::atomic"}}


def room_of(file: str) -> str:
    parts = file.split("/")
    return parts[1] if len(parts) > 2 and parts[0] == "code" else ""


def folders(root: Path) -> Iterator[WeaveError]:
    """Every folder of code/ has its place in the list."""
    for path in sorted((root / "code").iterdir()):
        if path.is_dir() and path.name not in ROOMS + BESIDE:
            yield WeaveError(
                f"code/{path.name}",
                None,
                "is not a module",
                "the modules are "
                + ", ".join(ROOMS)
                + "; other allowed directories: "
                + ", ".join(BESIDE),
            )


def check(file: str, text: str) -> Iterator[WeaveError]:
    room = room_of(file)
    if not room:
        return
    if room not in ROOMS:
        yield WeaveError(
            file, None, f"{room} is not a module", "the modules are " + ", ".join(ROOMS)
        )
        return
    test = file.endswith(PROOFS)
    pure = room in PURE and not test and not file.endswith("_main.cpp")
    for number, line in enumerate(lexer.blank(text, literals=False), 1):
        found = INCLUDE.match(line)
        if found:
            yield from _include(file, number, room, found[1], found[2], pure, test)
    if pure:
        for number, line in enumerate(lexer.blank(text), 1):
            word = WORDS.search(line)
            if word and word[1] not in MAY.get(file, ()):
                yield WeaveError(
                    file,
                    number,
                    f"the pure module {room} uses {word[1]}",
                    "pass it in through Config, step or tick, or move the code to node/",
                )


def _include(
    file: str, number: int, room: str, quote: str, name: str, pure: bool, test: bool
) -> Iterator[WeaveError]:
    if quote == "<":
        if pure and name in HEADERS and name not in MAY.get(file, ()):
            yield WeaveError(
                file,
                number,
                f"the pure module {room} includes <{name}>",
                "pass it in through Config, step or tick, or move the code to node/",
            )
        return
    other = name.split("/")[0]
    if "/" not in name:
        yield WeaveError(
            file, number, f'"{name}" does not start with a module name', f'write "{room}/{name}"'
        )
    elif other not in ROOMS:
        yield WeaveError(file, number, f"{other} is not a module", "use <> for other libraries")
    elif ROOMS.index(other) > ROOMS.index(room):
        yield WeaveError(
            file,
            number,
            f"{room} includes {name} from a higher module",
            "the order is " + " ".join(ROOMS) + "; move the shared code to a lower module",
        )
    elif pure and other == "csp":
        yield WeaveError(
            file,
            number,
            f"the pure module {room} includes {name}",
            "threads and channels are allowed only in csp/ and node/",
        )
