"""Reports changes of etcd that no linked range reveals, but that can make a sentence false.

The search is textual, so that the report needs no Go: gofmt starts a function with `func` and ends
it with a brace, both in the first column.
"""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from book.etcd_source import older, ranges
from book.etcd_source.source import NOT_PROGRAM
from weave.etcd.links import Link
from weave.lint import literals


def function_at(repositories: Mapping[str, Path], link: Link) -> Link | None:
    """Returns the whole function whose first line is in the range, and whose end is not."""
    lines = ranges.lines(repositories, Link(link.path)) if link.first else []
    starts = [n for n, line in enumerate(lines[: link.last], 1) if line.startswith("func ")]
    if not starts or starts[-1] < link.first or lines[starts[-1] - 1].endswith("}"):
        return None
    end = next((n for n in range(starts[-1], len(lines) + 1) if lines[n - 1] == "}"), 0)
    return Link(link.path, starts[-1], end) if end > link.last else None


def vanished_flags(root: Path, old: Mapping[str, Path], new: Mapping[str, Path]) -> Iterator[str]:
    """Yields a line for each place where a page names a flag that one of etcd's programs lost."""
    lost: set[str] = set()
    for program in older.PROGRAMS:
        lost |= _flags(old["etcd"], program) - _flags(new["etcd"], program)
    for page in literals.pages(root) if lost else ():
        for number, line in enumerate(page.read_text(encoding="utf-8").splitlines(), 1):
            for name in sorted(lost.intersection(re.findall(r"--([\w-]+)", line))):
                yield f"{page.relative_to(root)}:{number}: the flag --{name} is gone"


def _flags(etcd: Path, program: str) -> set[str]:
    files = {f"etcd/{path.relative_to(etcd)}": path for path in etcd.rglob("*.go")}
    wanted = (name for name in files if re.match(program, name) and not NOT_PROGRAM.search(name))
    return {flag for name in wanted for flag in older.FLAG.findall(files[name].read_text("utf-8"))}
