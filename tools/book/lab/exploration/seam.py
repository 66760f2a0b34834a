"""Checks that the explorer's test seam has no run-time cost.

code/csp/machine.hpp defines aliases for the threading primitives that channels use. The compiler
must emit the same instructions when the aliases are replaced with the standard library's names.
"""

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
COMPILE = ("g++", "-std=c++23", "-O2", "-DRAFT_CHECK_INVARIANTS=false", "-I", ".", "-S", "-o", "-")


def costs() -> list[str]:
    """Returns the sources whose assembly differs with and without the aliases. The result is cached
    until the code changes."""
    sources = [Path(__file__), *sorted(stage_tree().glob("code/*/**/*.[ch]pp"))]
    texts = [path.read_text("utf-8") for path in sources]
    return list(cached(ROOT, "seam", texts, _costs))


def _costs() -> list[str]:
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        code = Path(shutil.copytree(stage_tree() / "code", Path(scratch) / "code"))
        before = {source: _instructions(code, source) for source in SOURCES}
        _expand_aliases(code)
        return [source for source in SOURCES if _instructions(code, source) != before[source]]


def _expand_aliases(code: Path) -> None:
    """Replaces the aliases with the standard library's names in all files of csp."""
    names = {
        rf"\b{name}\b": replacement
        for name, replacement in ALIAS.findall((code / SEAM).read_text("utf-8"))
    }
    for path in code.glob("csp/*.[ch]pp"):
        if path != code / SEAM:
            text = path.read_text("utf-8")
            for name, replacement in (names | CALLS).items():
                text = re.sub(rf"(?:csp::)?{name}", replacement, text)
            path.write_text(text, "utf-8")


def _instructions(code: Path, source: str) -> str:
    done = process.run([*COMPILE, source], cwd=code, timeout=120)
    if not done.ok:
        raise Refusal(f"{source} does not compile:\n{done.tail(12)}", "fix the code")
    return done.output
