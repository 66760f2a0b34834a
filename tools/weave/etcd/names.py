"""The declarations in etcd's Go and their uses, as Go's type checker has resolved them.

`book.etcd_source.type_checker` writes RECORD, so a build needs neither Go nor etcd's source.
The record covers the packages in COVERED as they are built for Linux, without tests and mocks.
Of a generated file, it has the declarations that are exported or used, but no uses.
Lines count from 1, and columns count characters from 0, so a tab is one column.

After its header, RECORD has these rows, whose cells are separated by spaces:

    file PATH PACKAGE
    KIND NAME LINE COLUMN LAST SIGNATURE_LAST [>TARGET] [IMPLEMENTATION]...
    LINE COLUMN:DECLARATION[=]...

A declaration is identified by its number in the record, and `=` marks an assignment.
Tested by tools/book/tests/etcd_source/test_names.py.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from itertools import groupby
from pathlib import Path

from weave.errors import WeaveError
from weave.etcd import facts, links
from weave.files import write_if_changed

RECORD = "chapters/etcd-names.txt"
# The folders whose packages are resolved, by the repositories' keys in `links.PINNED`.
COVERED = {
    "raft": (".",),
    "etcd": ("api", "client/pkg", "client/v3", "pkg", "server", "contrib/raftexample"),
}
KINDS = ("function", "method", "interface-method", "type", "field", "constant", "variable")


@dataclass(eq=False)
class Declaration:
    """A name that etcd declares. It starts on the line of its name, without its comment."""

    kind: str  # one of KINDS
    name: str  # with its receiver or struct, such as `raftLog.committed`
    path: str
    package: str
    line: int
    column: int
    last: int
    signature_last: int  # the last line before a function's body; otherwise equal to `last`
    # What an alias such as `MsgApp` names, or the field that a generated getter returns.
    stands_for: Declaration | None = field(default=None, repr=False)
    implementations: list[Declaration] = field(default_factory=list, repr=False)

    @property
    def spelling(self) -> str:
        """The identifier, such as `committed`."""
        return self.name.rpartition(".")[2]

    @property
    def link(self) -> links.Link:
        return links.Link(self.path, self.line, self.last)

    @property
    def target(self) -> Declaration:
        """This declaration, or the one to which its chain of aliases and getters leads."""
        return self.stands_for.target if self.stands_for else self


@dataclass(frozen=True)
class Use:
    path: str
    line: int
    column: int
    written: Declaration  # what the identifier declares, which may be an alias or a getter
    # The name is assigned, incremented or set in a literal with keys, or an element of it is
    # assigned. A change through a method or a pointer is not an assignment.
    is_assignment: bool = False

    @property
    def length(self) -> int:
        return len(self.written.spelling)

    @property
    def declaration(self) -> Declaration:
        """The declaration to which the name leads a reader."""
        return self.written.target


class Names:
    """All declarations and uses. Both are listed by file, in the order of the source."""

    def __init__(self, declarations: Iterable[Declaration], uses: Iterable[Use]) -> None:
        self.declarations, self.uses = list(declarations), list(uses)
        self._declarations = _grouped((one.path, one) for one in self.declarations)
        self._uses = _grouped((one.path, one) for one in self.uses)
        self.paths = sorted({*self._declarations, *self._uses})

    def declarations_in(self, path: str) -> Sequence[Declaration]:
        return self._declarations.get(path, ())

    def uses_in(self, path: str) -> Sequence[Use]:
        return self._uses.get(path, ())

    def find(self, path: str, name: str) -> Declaration | None:
        return next((one for one in self.declarations_in(path) if one.name == name), None)

    def enclosing(self, path: str, line: int) -> Declaration | None:
        """Returns the outermost declaration that contains the line, which is usually a function."""
        return next((d for d in self.declarations_in(path) if d.line <= line <= d.last), None)

    def uses_of(self, declaration: Declaration) -> Sequence[Use]:
        """Includes the uses through aliases and getters, but no call through an interface."""
        return self._uses_by_target.get(declaration, ())

    def implemented_by(self, method: Declaration) -> Sequence[Declaration]:
        """Returns the methods of interfaces through which `method` can be called."""
        return self._interfaces.get(method, ())

    def check(self, path: str, text: str) -> None:
        """Raises WeaveError unless every recorded position in the file holds its name."""
        lines = text.split("\n")
        places = [(one.line, one.column, one.spelling) for one in self.declarations_in(path)]
        places += [(one.line, one.column, one.written.spelling) for one in self.uses_in(path)]
        for line, column, name in places:
            rest = lines[line - 1][column:] if line <= len(lines) else ""
            if not rest.startswith(name) or rest[: len(name) + 1].removeprefix(name).isalnum():
                problem = f"{path}:{line} does not have `{name}` in column {column + 1}"
                raise WeaveError(RECORD, None, problem, f"run {facts.REWRITE}")

    @cached_property
    def _uses_by_target(self) -> Mapping[Declaration, list[Use]]:
        return _grouped((one.declaration, one) for one in self.uses)

    @cached_property
    def _interfaces(self) -> Mapping[Declaration, list[Declaration]]:
        return _grouped((each, one) for one in self.declarations for each in one.implementations)


def _grouped[K, V](pairs: Iterable[tuple[K, V]]) -> Mapping[K, list[V]]:
    groups = defaultdict(list)
    for key, value in pairs:
        groups[key].append(value)
    return dict(groups)


def recorded(root: Path) -> Names:
    """Reads RECORD, which is empty in a book without one. Raises WeaveError if it is outdated."""
    path = root / RECORD
    return _read(path, path.stat().st_mtime_ns) if path.exists() else Names((), ())


@lru_cache(maxsize=1)
def _read(path: Path, _modified: int) -> Names:
    lines = path.read_text(encoding="utf-8").splitlines()
    if lines[: len(facts.HEADER)] != facts.HEADER:
        raise WeaveError(RECORD, None, "it is not for the pinned commits", f"run {facts.REWRITE}")
    return parse(lines[len(facts.HEADER) :])


def parse(lines: Iterable[str]) -> Names:
    """The inverse of `rows`."""
    declarations, related, used = [], [], []
    path = package = ""
    for first, *cells in map(str.split, lines):
        if first == "file":
            path, package = cells
        elif first in KINDS:
            line, column, last, signature_last = map(int, cells[1:5])
            one = Declaration(first, cells[0], path, package, line, column, last, signature_last)
            declarations.append(one)
            related += [(one, cell) for cell in cells[5:]]
        else:
            used += [(path, int(first), cell.split(":")) for cell in cells]
    for one, cell in related:
        if cell.startswith(">"):
            one.stands_for = declarations[int(cell[1:])]
        else:
            one.implementations.append(declarations[int(cell)])
    uses = (
        Use(file, line, int(column), declarations[int(number.rstrip("="))], "=" in number)
        for file, line, (column, number) in used
    )
    return Names(declarations, uses)


def rows(names: Names) -> Iterator[str]:
    declarations = [one for path in names.paths for one in names.declarations_in(path)]
    numbers = {one: number for number, one in enumerate(declarations)}
    for path in names.paths:
        declared = names.declarations_in(path)
        yield f"file {path} {declared[0].package if declared else '-'}"
        for one in declared:
            cells = [one.kind, one.name, one.line, one.column, one.last, one.signature_last]
            cells += [f">{numbers[one.stands_for]}"] if one.stands_for else []
            yield " ".join(
                map(str, [*cells, *sorted(map(numbers.__getitem__, one.implementations))])
            )
        for line, uses in groupby(names.uses_in(path), lambda use: use.line):
            row = (f"{use.column}:{numbers[use.written]}{'=' * use.is_assignment}" for use in uses)
            yield " ".join([str(line), *row])


def record(root: Path, names: Names) -> None:
    write_if_changed(root / RECORD, "\n".join([*facts.HEADER, *rows(names)]) + "\n")
