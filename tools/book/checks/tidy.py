"""clang-tidy over the rooms' sources, at the last stage. The files of a room are judged as one
text: the headers are most of what is read."""

from __future__ import annotations

import re
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.setup import gcc
from weave import story
from weave.trees import cmake

PLACE = BUILD / "tidy"
# Tests and benchmarks are made of other people's macros; programs are no part of the node; what is
# for pages alone has attributes that only their compiler knows.
OTHERS = re.compile(
    r"_(?:test|bench|main|fuzz)\.cpp$|/oracle/|^code/(?:conformance|bench|explore/page)/"
)
RAFTCHECK = ("tools/raftcheck/core", "tools/raftcheck/driver")  # they belong to no stage
SLOTS = 2
ALONE = ("code/explore/heap.cpp",)  # it replaces `new`, and confuses whoever stands beside it


def lint(paths: Sequence[Path], _: bool = False) -> list[str]:
    told = story.load()
    last = told.stage(None)
    alive = set(told.files_alive(last))
    cmake.write(last.name, PLACE, told)
    rooms: dict[str, list[Path]] = {}
    for path in paths:
        if str(path) in alive and not OTHERS.search(str(path)):
            room = path.name if str(path) in ALONE else path.parts[1]
            rooms.setdefault(room, []).append(path)
        elif str(path.parent) in RAFTCHECK and not OTHERS.search(str(path)):
            rooms.setdefault(str(path.parent), []).append(path)
    with ThreadPoolExecutor(SLOTS) as pool:
        found = pool.map(_judge, sorted(rooms.values(), key=len, reverse=True))
    # What is wrong in a header is said by whoever includes it.
    return list(dict.fromkeys(line for lines in found for line in lines))


def _judge(paths: Sequence[Path]) -> list[str]:
    """What is wrong in sources and in the headers of ours that they include. Sources that are read
    as headers are analyzed, too."""
    return _run(_one_text(paths), "-Xclang", "-analyzer-opt-analyze-headers")


def _one_text(paths: Sequence[Path]) -> Path:
    text = "".join(f'#include "{ROOT / path}"\n' for path in paths)
    place = PLACE / f"{paths[0].parent.name}_{paths[0].name}"
    place.write_text(text, encoding="utf-8")
    return place


def _run(path: Path, *more: str) -> list[str]:
    # The analyzer looks at each function by itself. If it follows values through small ones, it
    # takes twice the time of everything else here; what comes of them, the sanitizers see.
    flags = [
        *("-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,ipa=none"),
        *more,
        "-std=c++23",
        *gcc.compile_flags("clang-tidy"),
        f"-I{ROOT / 'code'}",
        f"-I{ROOT / 'tools'}",
        '-DRAFTCHECK_VERSION=""',
        "-include",
        str(PLACE / "stages.hpp"),
        "-DRAFT_CHECK_INVARIANTS=true",
    ]
    done = process.run(
        ["clang-tidy-19", f"--config-file={ROOT / '.clang-tidy'}", "--quiet", path, "--", *flags],
        cwd=ROOT,
        timeout=600,
    )
    found = re.findall(r"^(.+?:\d+:\d+: error: .+)$", done.output, re.MULTILINE)
    if not done.ok and not found:
        raise Refusal(f"clang-tidy could not analyse {path}:\n{done.tail()}")
    return [line.removeprefix(f"{ROOT}/") for line in found]
