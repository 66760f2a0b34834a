"""Finds the function bodies in C++ text, and decides which of them a stub can replace."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from itertools import accumulate

from weave.cpp import lexer
from weave.cpp.blocks import Block, Blocks

COMPILE_TIME = {"constexpr", "consteval"}  # the compiler needs the body to evaluate a call


@dataclass(frozen=True)
class Function:
    """A definition. Its body is text[begin:end], between the braces."""

    name: str  # qualified
    arguments: str  # the parameter list and a trailing `const`, which distinguish overloads
    line: int  # of the definition's first token, counted from 1
    begin: int
    end: int
    body: str
    keeps_body: bool  # true if a stub cannot replace the body


def by_name(texts: Sequence[str]) -> list[dict[str, Function]]:
    """Returns the functions of each text by name. If any text overloads a name, the name includes
    the parameters in all texts, so that a function has the same key everywhere."""
    parsed = [functions(text) for text in texts]
    overloaded = {
        name
        for each in parsed
        for name, times in Counter(one.name for one in each).items()
        if times > 1
    }
    return [_named(each, overloaded) for each in parsed]


def _named(read: tuple[Function, ...], overloaded: set[str]) -> dict[str, Function]:
    named: dict[str, Function] = {}
    for one in read:
        name = one.name + (one.arguments if one.name in overloaded else "")
        while name in named:
            name += "'"
        named[name] = one
    return named


@lru_cache(maxsize=4096)  # most files are the same in neighbouring stages
def functions(text: str) -> tuple[Function, ...]:
    """Returns the functions of a text in order. Raises ValueError if its brackets do not match."""
    lines = lexer.neutral(text).split("\n")
    blocks = Blocks(enumerate(lines, 1))
    if blocks.file.close >= 0 or any(block.open >= 0 > block.close for block in blocks.blocks):
        raise ValueError("its brackets don't match")
    starts = list(accumulate((len(line) + 1 for line in lines), initial=0))
    return tuple(
        _function(text, block, blocks, starts)
        for block in blocks.blocks
        if block.kind == "function"
        and block.name
        and not any(around.kind == "function" for around in block.around() if around is not block)
    )


def _function(text: str, block: Block, blocks: Blocks, starts: list[int]) -> Function:
    opened, closed = blocks.tokens[block.open], blocks.tokens[block.close]
    begin = starts[opened.line - 1] + opened.column + 1
    body = text[begin : starts[closed.line - 1] + closed.column]
    words = [token.text for token in blocks.tokens[block.head : block.open]]
    # A one-line function is trivial, so it is supplied like a declaration.
    keeps_body = "\n" not in body or bool(COMPILE_TIME & set(words)) or _has_deduced_type(words)
    line = blocks.tokens[block.head].line
    return Function(
        block.qualified, _arguments(words), line, begin, begin + len(body), body, keeps_body
    )


def _has_deduced_type(words: list[str]) -> bool:
    """Whether the compiler deduces the return type from the body."""
    signature = " ".join(words).replace("decltype ( auto )", "auto")
    return "auto" in signature.partition("(")[0].split() and "->" not in words


def _arguments(words: list[str]) -> str:
    depth, retained = 0, list[str]()
    for word in words:
        if word == ":" and not depth and retained:
            break  # a constructor's initialisers
        depth += (word == "(") - (word == ")")
        if depth or retained:
            retained.append(word)
    joined = " ".join(retained)
    for spaced in ("( ", " )", " ,", " :: ", " &", " *", " <", "< ", " >"):
        joined = joined.replace(spaced, spaced.strip())
    return joined
