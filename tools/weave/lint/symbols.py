"""Lint rules for C++ symbols: the length of functions, and doc comments in headers."""

import re

from weave.cpp.symbols import Symbol
from weave.errors import WeaveError
from weave.trees.history import History

MAX_FUNCTION = 70

# A function that only returns the member of its name: `int port() const { return port_; }`.
ACCESSOR = re.compile(r"\b(\w+)\(\)( const)? \{ return \*?\1_; \}")


def sizes(history: History) -> list[WeaveError]:
    """Checks that no function or test is longer than MAX_FUNCTION lines."""
    errors: dict[tuple[str, str], WeaveError] = {}
    for stage in history.story.stages:
        sized = [
            (s.file, s.qualified, s.line, s.last_line)
            for s in history.index(stage).symbols
            if s.kind == "function" and s.defined
        ]
        sized += [(t.file, t.name, t.line, t.last_line) for t in history.tests(stage)]
        for file, name, first, last in sized:
            if last - first + 1 > MAX_FUNCTION:
                errors[file, name] = WeaveError(
                    file,
                    history.origins(stage, file)[first - 1],
                    f"{name} has {last - first + 1} lines at {stage}; at most {MAX_FUNCTION}",
                    "split it into smaller functions",
                )
    return list(errors.values())


def documented(history: History) -> list[WeaveError]:
    """Every public symbol of a header has a /// comment, where it is declared or defined."""
    stage = history.story.last
    documented: set[str] = set()
    missing: dict[str, WeaveError] = {}
    by_name = {s.qualified: s for s in history.index(stage).symbols}
    for s in history.index(stage).symbols:
        lines = history.text(stage, s.file).splitlines()
        if any(re.search(r"///", line) for line in lines[s.first_line - 1 : s.line]) or re.search(
            r"///<", lines[s.last_line - 1]
        ):
            documented.add(s.qualified)
        inner = [p for p in _scopes(s.qualified) if p in by_name]
        private = s.access != "public" or any(by_name[p].access != "public" for p in inner)
        if (
            not s.file.endswith(".hpp")
            or "::detail::" in f"::{s.qualified}"
            or private
            or s.hidden
            or _needs_no_comment(s)
            or ACCESSOR.search(lines[s.line - 1])
        ):
            continue
        missing.setdefault(
            s.qualified,
            WeaveError(
                s.file,
                history.origins(stage, s.file)[s.line - 1],
                f"{s.qualified} has no /// comment",
                "describe its purpose with /// above it or ///< after it",
            ),
        )
    return [error for name, error in missing.items() if name not in documented]


def _scopes(name: str) -> list[str]:
    parts = name.split("::")
    return ["::".join(parts[:n]) for n in range(1, len(parts))]


def _needs_no_comment(s: Symbol) -> bool:
    """Comparisons, special members, specializations, enumerators, fields, overrides and a message's
    `fields` table need no comment."""
    outer = s.scope.rpartition("::")[2].split("<")[0]
    return (
        s.name.startswith("~")
        or s.name in ("operator==", "operator!=", "operator=", "operator<=>", "operator<<")
        or "<" in s.qualified
        or s.kind == "enumerator"
        or s.qualified.startswith("std::")
        or s.kind in ("variable", "typedef")
        and bool(s.scope)
        or s.kind == "function"
        and (s.name in (outer, "fields") or s.args.endswith(" override"))
    )
