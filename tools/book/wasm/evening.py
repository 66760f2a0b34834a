"""Builds the pack that the pages need for all steps of the tutorial "Raft in an evening".

It has the format of an exercise's pack (packs.py). The page compiles only the reader's file, and
links it with the precompiled glue. tester.wasm is raftcheck's core, a complete program.

Each node is a separate instance in a worker, so a crash ends only that node's step, and the tester
can shrink and show the run. A step also ends after 20 million basic blocks, as an endless loop.
"""

import json
from pathlib import Path

from book.common.paths import PAGE_COMPILER, ROOT
from book.exercises import steps
from book.wasm import archive, packs, parts
from book.wasm.objects import Order

PACK = PAGE_COMPILER / "evening.tar.gz"
BRIDGES = ROOT / "tools" / "site" / "play" / "evening"
CORE = ROOT / "tools" / "raftcheck" / "core"
NLOHMANN = Path("/usr/include/nlohmann")
BOOK_SOURCES = (
    "code/base/check.cpp",
    "code/rafttest/linearizable.cpp",
)  # which the core links with
JSON_OPTIONS = "#define JSON_NO_IO\n#define JSON_HAS_FILESYSTEM 0\n"
# The compiler's libc++.a is built without inlining, and handling JSON is mostly handling strings.
# The linker prefers this copy of std::string.
FAST_STRINGS = "template class std::basic_string<char>;\n"

# Without inlining, the stack of a crash names the reader's function.
UNIT = """\
#include "node.hpp"
#include "step.hpp"
#pragma clang attribute push(__attribute__((noinline)), apply_to = function(is_member))
#include "glue/bind.cpp"
#pragma clang attribute pop
"""
# Each basic block calls a counter in evening/node.cpp, which ends an endless loop.
COUNTED = (
    *("-fsanitize-coverage-type=3", "-fsanitize-coverage-trace-pc"),
    *("-fsanitize-coverage-no-prune", "-fno-finite-loops"),
)
# The driver of a released clang passes these too. They omit work that only debugs the compiler.
QUICK = ("-disable-llvm-verifier", "-discard-value-names")
MAX_MEMORY_BYTES = 128 << 20  # of one node
MANIFEST = {
    "sources": ["code/unit.cpp"],
    "pch": "std",
    "runs": "steps",
    "flags": ["-Wno-extra", *steps.WARNINGS, *COUNTED, *QUICK],
    "link": [f"--max-memory={MAX_MEMORY_BYTES}"],
    "programs": [{"name": "", "objects": ["strings.o", "node.o"], "headers": {}}],
}


def orders() -> tuple[list[Order], dict[str, Order]]:
    """Returns the orders for the objects, and by name those for the pack's files."""
    tree = _tree()
    sources = sorted(
        path for path in tree if path.startswith("code/raftcheck/") and path.endswith(".cpp")
    )
    with_json = [path for path in sources if "<nlohmann/" in tree[path]]
    others = [path for path in sources if path not in with_json]
    strings = _compiled(["code/strings.cpp"], {"code/strings.cpp": FAST_STRINGS})
    tester = {
        "strings.o": strings,
        "core.o": _compiled(others, tree),
        "json.o": _compiled(with_json, tree),
        "main.o": _compiled([*BOOK_SOURCES, "code/tester.cpp"], tree),
    }
    node = _compiled(["code/glue/protocol.cpp", "code/node.cpp"], tree)
    objects = {name: order.out for name, order in tester.items()}
    program = Order("link", bytes=objects, objects=tuple(objects))
    return [*tester.values(), node], {"tester.wasm": program, "node.o": node, "strings.o": strings}


def write_pack(finished: dict[str, Order]) -> int:
    """Writes the pack from the finished orders, and returns its size."""
    tree = _tree() | {"code/unit.cpp": UNIT}
    texts = packs.closure("code/unit.cpp", tree) | {"manifest.json": json.dumps(MANIFEST)}
    texts.pop(f"code/{steps.SOURCE}")  # the guarded source, with the solutions
    files = {name: text.encode() for name, text in texts.items()}
    files |= {name: order.out.read_bytes() for name, order in finished.items()}
    return archive.place(PACK, archive.pressed(archive.tar(files)))


def _tree() -> dict[str, str]:
    """All sources, by their paths below the compiler's one include directory."""
    sources = (
        (steps.STEPS_DIR, "code"),
        (BRIDGES, "code"),
        (CORE, "code/raftcheck/core"),
        *((ROOT / "code" / module, f"code/{module}") for module in ("base", "rafttest", "sim")),
    )
    return {
        f"{prefix}/{path.relative_to(folder)}": path.read_text(encoding="utf-8")
        for folder, prefix in sources
        for path in folder.rglob("*.[ch]pp")
        if not path.stem.endswith(("_test", "_fuzz"))
    }


def _compiled(sources: list[str], tree: dict[str, str]) -> Order:
    """An order that compiles these sources as one unit."""
    includes = "".join(f'#include "{path.removeprefix("code/")}"\n' for path in sources)
    files = packs.closure("all.cpp", tree | {"all.cpp": JSON_OPTIONS + includes})
    if any("<nlohmann/" in text for text in files.values()):
        for path in sorted(NLOHMANN.rglob("*.hpp")):
            files[f"code/{path.relative_to(NLOHMANN.parent)}"] = path.read_text(encoding="utf-8")
    headers = parts.precompiled("std")
    return Order(
        "compile", "all.cpp", files | headers.files, bytes={"std.pch": headers.out}, pch="std.pch"
    )
