"""Chooses the headers that the page's editor shows beside an exercise, as read-only tabs."""

import re
from collections.abc import Iterable, Mapping

from book.exercises import solutions, workspace
from book.exercises.model import Exercise
from weave.cpp import lexer

INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
UTILITIES = "code/base/"  # nearly every file includes these, and few answers use them
# A member, a called function, a type or a constant. Local variables do not match.
USED = re.compile(r"(?:\.|->)(\w+)|(?<!std::)\b(\w+(?=\()|k?[A-Z][a-z]\w*)")


def needed(exercise: Exercise) -> dict[str, str]:
    """Returns the texts of the headers by path, without the files that the reader edits."""
    starter = workspace.starter(exercise)
    # The fix for a Hunt's bug must not affect which headers are shown, or they would be a hint.
    solution = starter if exercise.kind == "hunt" else solutions.solution(exercise)
    given = "" if exercise.kind == "kill" else "\n".join(starter.values())
    written = set("\n".join(solution.values()).splitlines()) - set(given.splitlines())
    return choose(workspace.tree(exercise.stage), starter, "\n".join(sorted(written)))


def choose(tree: Mapping[str, str], edited: Mapping[str, str], answer: str) -> dict[str, str]:
    """Returns the headers that the `edited` files include, and for every other name that `answer`
    uses, the nearest indirectly included header that declares the name."""
    direct = _included(tree, edited.values())
    reachable = list(direct)
    for path in reachable:  # breadth first: the list grows during the loop
        reachable += [new for new in _included(tree, [tree[path]]) if new not in reachable]
    code = {path: _code(tree[path]) for path in reachable}
    chosen = {path for path in direct if not path.startswith(UTILITIES)}
    for helper in (path for path in direct if path.endswith("_test.hpp")):
        chosen.update(_tested_by(tree, helper))
    for name in {member or other for member, other in USED.findall(_code(answer))}:
        declaration = _declaration(name)
        declaring = [path for path in reachable if name in code[path]]
        chosen.update([path for path in declaring if declaration.search(code[path])][:1])
    return {path: tree[path] for path in reachable if path in chosen and path not in edited}


def _included(tree: Mapping[str, str], texts: Iterable[str]) -> list[str]:
    paths = (f"code/{name}" for text in texts for name in INCLUDE.findall(text))
    return [path for path in dict.fromkeys(paths) if path in tree]


def _tested_by(tree: Mapping[str, str], helper: str) -> list[str]:
    """Returns the headers that the test helper header `helper` includes from its own module."""
    module = helper.rpartition("/")[0] + "/"
    return [path for path in _included(tree, [tree[helper]]) if path.startswith(module)]


def _code(text: str) -> str:
    return "\n".join(lexer.blank(text))


def _declaration(name: str) -> re.Pattern[str]:
    """Matches the definition of a type, or a function or field that follows its type."""
    return re.compile(
        rf"\b(?:class|struct|using) {name} (?:final|[:{{=])|(?<!return)(?<=[\w>&*])(?<!class)"
        rf"(?<!struct) {name}(?:[(;{{]| =)"
    )
