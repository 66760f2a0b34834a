"""Finds the functions whose signature or contract differs between two versions of the book.

A function's contract is the comment above its declaration in a header. A function that is private
to a source file has its contract above its definition.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import accumulate, takewhile
from typing import Literal

from book.own import stubbing
from weave import moved
from weave.cpp import lexer
from weave.cpp.blocks import Block, Blocks

SCOPES = ("file", "namespace", "class")
# The end of the text before a function's parameters. A name in capitals is a macro's.
NAME = re.compile(r"(?<![\w~])(?:\w+::)*(operator\b.*|~?(?![A-Z_]+$)\w+)$")
NOT_FUNCTIONS = {"alignas", "decltype", "explicit", "requires", "static_assert"}


@dataclass(frozen=True)
class Declaration:
    signature: str
    comment: str


@dataclass(frozen=True)
class Change:
    """`removed` and `added` are the signatures that only the old or only the new version has."""

    kind: Literal["signature", "contract", "removed"]
    name: str
    path: str
    removed: list[str]
    added: list[str]


def changes(old: dict[str, str], new: dict[str, str]) -> Iterator[Change]:
    """Compares two versions of a tree. A function that has only gained an overload is unchanged."""
    paths = sorted(
        path for path in old | new if stubbing.is_to_write(path) and old.get(path) != new.get(path)
    )
    before, after = _by_name(old, paths), _by_name(new, paths)
    for former_name, (old_path, declared) in before.items():
        name = former_name if former_name in after else moved.load().functions.get(former_name)
        if name not in after:
            yield Change("removed", former_name, old_path, [], [])
        elif not declared <= after[name][1]:
            path, current = after[name]
            was, now = ({one.signature for one in side} for side in (declared, current))
            if was <= now:
                yield Change("contract", name, path, [], [])
            else:
                yield Change("signature", name, path, sorted(was - now), sorted(now - was))


def _by_name(tree: dict[str, str], paths: list[str]) -> dict[str, tuple[str, set[Declaration]]]:
    """Returns the file and the overloads of each function."""
    found: dict[str, tuple[str, set[Declaration]]] = {}
    for path in paths:
        for name, declaration in _declarations(tree.get(path, ""), path.endswith(".hpp")):
            found.setdefault(name, (path, set()))[1].add(declaration)
    return found


def _declarations(text: str, is_header: bool) -> Iterator[tuple[str, Declaration]]:
    code = lexer.neutral(text)
    blocks, lines = Blocks(enumerate(code.split("\n"), 1)), text.split("\n")
    starts = list(accumulate((len(line) + 1 for line in code.split("\n")), initial=0))
    offsets = [starts[token.line - 1] + token.column for token in blocks.tokens]

    def between(first: int, end: int) -> str:
        return " ".join(code[offsets[first] : offsets[end]].split()).replace("( ", "(")

    seen = set()
    for block in blocks.blocks:
        scope = block.outer
        if not scope or scope.kind not in SCOPES or blocks.tokens[block.open].text != "(":
            continue
        if block.head in seen or not (is_header or _is_private(scope)):
            continue
        if name := _declared_name(between(block.head, block.open)):
            seen.add(block.head)
            above = reversed(lines[: blocks.tokens[block.head].line - 1])
            comment = list(takewhile(lambda line: line.lstrip().startswith("//"), above))
            words = " ".join(line.strip().lstrip("/") for line in reversed(comment)).split()
            end = _end_of_signature(blocks, block)
            words += lines[blocks.tokens[end].line - 1].partition("///<")[2].split()
            # After an attribute, `head` is the index of its last bracket.
            signature = between(block.head, end).removeprefix("] ")
            yield f"{scope.qualified}::{name}", Declaration(signature, " ".join(words))


def _is_private(scope: Block) -> bool:
    """Whether no header can declare the functions of a source file's `scope`."""
    is_anonymous = any(one.kind == "namespace" and not one.name for one in scope.around())
    return is_anonymous or scope.kind == "class"


def _declared_name(head: str) -> str:
    """Returns the name of the function whose parameters follow `head`, or "" if the parenthesis
    belongs to a type, an initialiser or a macro."""
    found = NAME.search(head)
    if not found or found[1] in NOT_FUNCTIONS:
        return ""
    before = re.sub(r"^template ?<.*?> ", "", head[: found.start()])
    if "=" in before or before.count("<") > before.count(">"):
        return ""
    return "operator()" if found[0] == "operator" else found[0]


def _end_of_signature(blocks: Blocks, parameters: Block) -> int:
    """Returns the index of the token that ends a declaration, or begins initialisers or a body."""
    for index in range(parameters.close, len(blocks.tokens)):
        token = blocks.tokens[index]
        if token.text in ";:{" and parameters.outer in (token.block, token.block.outer):
            return index
    return parameters.close
