"""What the seam costs: code/csp/machine.hpp has names of our own for what channels take from the
machine. With the standard library's names in their place, the compiler has to write the same
instructions."""

from __future__ import annotations

import re
import shutil
import tempfile
from pathlib import Path

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp.stage_trees import stage_tree
from weave.disk_cache import cached

SEAM = "csp/machine.hpp"
SOURCES = ("csp/select.cpp", "csp/context.cpp", "node/node.cpp")
ALIAS = re.compile(r"^using (\w+) = (std::[\w:]+)(?:<T>)?;", re.MULTILINE)
CALLS = {r"\byield\(\)": "std::this_thread::yield()", r"\blooks\((\w+)\)": r"\1"}
COMPILE = ("g++", "-std=c++20", "-O2", "-DRAFT_CHECK_INVARIANTS=false", "-I", ".", "-S", "-o", "-")


def costs() -> list[str]:
    """The sources that are compiled to something else with the seam than without. For the same code
    it is found out once."""
    sources = [Path(__file__), *sorted(stage_tree().glob("code/*/**/*.[ch]pp"))]
    texts = [path.read_text("utf-8") for path in sources]
    return list(cached(ROOT, "seam", texts, _costs))


def _costs() -> list[str]:
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        code = Path(shutil.copytree(stage_tree() / "code", Path(scratch) / "code"))
        before = {source: _instructions(code, source) for source in SOURCES}
        _without(code)
        return [source for source in SOURCES if _instructions(code, source) != before[source]]


def _without(code: Path) -> None:
    """Writes the standard library's names into everything of csp."""
    names = {rf"\b{name}\b": said for name, said in ALIAS.findall((code / SEAM).read_text("utf-8"))}
    for path in code.glob("csp/*.[ch]pp"):
        if path != code / SEAM:
            text = path.read_text("utf-8")
            for name, said in (names | CALLS).items():
                text = re.sub(rf"(?:csp::)?{name}", said, text)
            path.write_text(text, "utf-8")


def _instructions(code: Path, source: str) -> str:
    done = process.run([*COMPILE, source], cwd=code, timeout=120)
    if not done.ok:
        raise Refusal(f"{source} does not compile:\n{done.tail(12)}", "fix the code")
    return done.output
