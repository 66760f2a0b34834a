"""Applies the moves and renames of tools/package/moved.toml to a reader's tree.

A tree that was created by an earlier release of the book holds a copy of that release's files. The
reader's files and that copy get the same changes. The merge then sees neither a moved file nor a
renamed function, and keeps the reader's code in its new place.
"""

import re
from dataclasses import dataclass, field
from pathlib import PurePath

from book.own import stubbing
from weave import moved
from weave.cpp import lexer
from weave.lint.rooms import room_of
from weave.trees.emit import SOURCES

QUALIFIED = re.compile(r"(?<!\w)[a-z]+::\w+")
UNQUALIFIED = re.compile(r"(?<![\w.])(?<!->)(?<!::)[A-Za-z_]\w*")
INCLUDES = re.compile(r'(?:^#include "[^"\n]+"\n)+', re.MULTILINE)


@dataclass
class Relocation:
    """The moves and renames that a tree has not received yet. It is falsy if there are none."""

    paths: dict[str, str] = field(default_factory=dict)
    names: dict[str, str] = field(default_factory=dict)
    private: dict[str, dict[str, str]] = field(default_factory=dict)
    # The keys of `paths` that were merged into another file. Their functions move one by one.
    merged: set[str] = field(default_factory=set)

    def __bool__(self) -> bool:
        return bool(self.paths or self.names or self.private)

    def path(self, old: str) -> str:
        return old if old in self.merged else self.paths.get(old, old)

    def old_path(self, new: str) -> str:
        return next((old for old in self.paths if self.path(old) == new), new)

    def text(self, old_path: str, text: str, new_path: str = "") -> str:
        """Returns `text`, which was written for `old_path`, as it must be spelled in `new_path`."""
        if not self or not old_path.endswith(SOURCES):
            return text
        new_path = new_path or self.path(old_path)
        old_module, new_module = room_of(old_path), room_of(new_path)
        result = re.sub(r"\b\w+/[\w/]+\.[ch]pp\b", lambda m: self._include(m[0]), text)
        if result != text:
            result = INCLUDES.sub(lambda m: "".join(sorted(m[0].splitlines(True))), result)
        result = QUALIFIED.sub(lambda m: self.names.get(m[0], m[0]), result)
        if re.search(rf"\bnamespace {old_module}\b", text) or old_path != new_path:
            result = self._unqualified(result, old_module, new_module)
        if old_module != new_module:
            result = re.sub(rf"\bnamespace {old_module}\b(?!;)", f"namespace {new_module}", result)
            result = stubbing.CALL.sub(
                lambda m: m[0].replace(f'"{old_module}::', f'"{new_module}::'), result
            )
        return renamed(result, self.private.get(new_path, {}))

    def _include(self, path: str) -> str:
        return self.paths.get(f"code/{path}", f"code/{path}").removeprefix("code/")

    def _unqualified(self, text: str, old_namespace: str, new_namespace: str) -> str:
        """Renames the names of `old_namespace` in code that is now in `new_namespace`."""
        code = "\n".join(lexer.blank(text))
        for found in reversed(list(UNQUALIFIED.finditer(code))):
            word, new = found[0], self.names.get(f"{old_namespace}::{found[0]}")
            # A variable may have the same name as a function, such as `line`, and must not be
            # renamed.
            is_variable = word.islower() and (
                code[found.end() : found.end() + 1] != "(" or f"auto {word} =" in code
            )
            if new and not is_variable:
                text = (
                    text[: found.start()]
                    + new.removeprefix(f"{new_namespace}::")
                    + text[found.end() :]
                )
        return text


def between(old: dict[str, str], new: dict[str, str]) -> Relocation:
    """Returns the moves between one stage's files in an earlier release (`old`) and in the current
    book (`new`)."""
    table = moved.load()
    found = Relocation({a: b for a, b in table.paths.items() if a in old and a not in new})
    for path in set(found.paths.values()):
        # Of several files with the same new path, one was renamed and the others were merged.
        sources = [a for a, b in found.paths.items() if b == path]
        main = max(sources, key=lambda a: (PurePath(a).name == PurePath(path).name, len(old[a])))
        found.merged |= {a for a in sources if a != main or path in old}
    for header, names in table.names.items():
        removed = identifiers(old.get(header, "")) - identifiers(new.get(header, ""))
        found.names |= {a: b for a, b in names.items() if a.rpartition("::")[2] in removed}
    for path, names in table.private.items():
        removed = identifiers(old.get(found.old_path(path), "")) - identifiers(new.get(path, ""))
        if applicable := {a: b for a, b in names.items() if a in removed}:
            found.private[path] = applicable
    return found


def renamed(text: str, names: dict[str, str]) -> str:
    """Replaces identifiers in C++ code, but not in its comments and literals."""
    if not names:
        return text
    pattern = rf"{lexer.TOKEN.pattern}|(?P<word>\w+)"
    return re.sub(pattern, lambda m: names.get(m["word"], m[0]), text, flags=re.DOTALL)


def identifiers(text: str) -> set[str]:
    return set(re.findall(r"\w+", "\n".join(lexer.blank(text))))
