"""Classifies the blocks of C++ text: namespaces, classes, functions, lambdas, lists and switches.

This partial parser determines which block contains a line. It classifies a brace by the preceding
tokens that are outside all parentheses, which suffices for code formatted by clang-format.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass

TOKEN = re.compile(r"""\w+|::|->|""|'0'|[^\s\w]""")
OPEN, CLOSE = {"(": ")", "[": "]", "{": "}"}, {")": "(", "]": "[", "}": "{"}
QUALIFIERS = {"inline", "extern", "static", "constexpr", "typedef", "const"}
LAMBDA = re.compile(
    r"\[\](?: <[^()]*>)?(?: \(\))?(?: (?:mutable|noexcept|constexpr))*"
    r"(?: -> [^=]*)?$"
)
CONTROL = re.compile(r"(?:^|.* )(?:(?:if|for|while|catch|switch)(?: constexpr)? \(\)|else|do|try)$")
SWITCH = re.compile(r"(?:^|.* )switch \(\)$")
_ANGLES = r" <(?:[^()<>]|<[^<>]*>)*>"
FUNCTION = re.compile(rf"((?:\w+(?:{_ANGLES})? :: )*(?:operator .*?|~ \w+|[\w.]+)) \(\)")
TESTS = ("TEST", "TEST_F", "TEST_P", "TYPED_TEST", "EXPLORE", "EXPLORE_F")
BEFORE_BODY = {"()", "const", "noexcept", "override", "final", "&", "try"}
BODIES = ("function", "lambda", "control", "switch")

# Matches the body of a dispatch, after `::` is replaced by `__` and each pair of parentheses by
# `@`.
_CALL = r"(?:\w+ ?(?:\.|->) ?)*\w+ ?@"
_VALUE = r"""(?:-?[\w.]+|\{ ?\}|""(?: "")*|'0')"""
_CASE = (
    rf"(?:(?:case [^:;{{}}]+|default) ?: ?)+(?:return (?:{_CALL}|{_VALUE}) ?; ?|"
    rf"(?:(?:\w+ = )?{_CALL} ?; ?)?(?:break|return(?: {_VALUE})?) ?; ?)"
)
DISPATCH = re.compile(rf"(?>{_CASE})*")  # without the atomic group, a mismatch takes hours


@dataclass(eq=False)
class Block:
    """A pair of brackets. `head`, `open` and `close` are token indexes."""

    kind: str  # file namespace class enum function lambda control switch list parens
    name: str  # the unqualified name that the block declares
    outer: Block | None
    head: int = 0  # the first token of the block's declaration
    open: int = -1
    close: int = -1

    def around(self) -> Iterable[Block]:
        """Yields this block and the blocks that enclose it, innermost first."""
        block: Block | None = self
        while block:
            yield block
            block = block.outer

    @property
    def qualified(self) -> str:
        names = [b.name for b in self.around() if b.name]
        return "::".join(reversed(names))


@dataclass(frozen=True)
class Token:
    text: str
    line: int
    block: Block  # the innermost block that is open after this token
    column: int = 0  # counted from 0


class Blocks:
    """The tokens of a sequence of numbered lines, and the blocks that they form."""

    def __init__(self, lines: Iterable[tuple[int, str]]) -> None:
        """`lines` must come from `lexer.neutral`. Preprocessor directives are skipped."""
        self.file = Block("file", "", None)
        self.tokens: list[Token] = []
        self.blocks = [self.file]
        self._heads: dict[Block, list[tuple[int, str]]] = {self.file: []}
        block, directive = self.file, False
        for number, line in lines:
            directive = directive or line.lstrip().startswith("#")
            if not directive:
                for found in TOKEN.finditer(line):
                    block = self._take(found[0], block)
                    self.tokens.append(Token(found[0], number, block, found.start()))
            directive = directive and line.rstrip().endswith("\\")

    def _take(self, text: str, block: Block) -> Block:
        """Consumes a token, and returns the innermost block that is open after it."""
        head = self._heads[block]
        index = len(self.tokens)
        if text in OPEN:
            return self._opened(text, block, index)
        if text in CLOSE:
            return self._closed(text, block, index)
        if text == ";" or text == "," and block.kind in ("enum", "list", "parens"):
            head.clear()
        elif (
            text == ":"
            and head
            and (
                head[0][1] in ("case", "default")
                or [word for _, word in head] in (["public"], ["protected"], ["private"])
            )
        ):
            head.clear()
        else:
            head.append((index, text))
        return block

    def _opened(self, text: str, block: Block, index: int) -> Block:
        head = self._heads[block]
        words = [word for _, word in head]
        kind = _kind(block.kind, words) if text == "{" else "parens"
        inner = Block(kind, _name(kind, words), block, head[0][0] if head else index, index)
        self.blocks.append(inner)
        self._heads[inner] = []
        return inner

    def _closed(self, text: str, block: Block, index: int) -> Block:
        block.close = index
        outer = block.outer or block
        if block.kind in ("parens", "list", "lambda"):
            head = self._heads[outer]
            if head and head[-1][1] in TESTS:  # TEST(Suite, Name) gets the name Suite.Name
                head[-1] = (
                    head[-1][0],
                    ".".join(t.text for t in self.tokens[block.open + 1 :] if t.text != ","),
                )
            head.append((index, CLOSE[text] + text))
        else:
            self._heads[outer].clear()
        return outer

    def is_dispatch(self, switch: Block) -> bool:
        """Returns whether every case of the switch has at most one call and no other logic."""
        inside = " ".join(t.text for t in self.tokens[switch.open + 1 : switch.close])
        inside, before = inside.replace(" :: ", "__"), ""
        while inside != before:
            before, inside = inside, re.sub(r"\([^(){};]*\)", "@", inside)
        return bool(DISPATCH.fullmatch(inside))


def _kind(outer: str, words: list[str]) -> str:
    """Classifies an opening brace by the tokens before it and the kind of the enclosing block."""
    head = " ".join(words)
    declaration = _declaration(words)
    first = declaration[0] if declaration else ""
    if "=" not in declaration and "()" not in declaration:
        if first == "namespace" or words[:2] == ["extern", '""']:
            return "namespace"
        if first in ("class", "struct", "union"):
            return "class"
        if first == "enum":
            return "enum"
    if outer in ("file", "namespace", "class") and _declares_function(declaration):
        return "function"
    if LAMBDA.search(head):
        return "lambda"
    if outer in BODIES:
        if SWITCH.match(head):
            return "switch"
        if not words or CONTROL.match(head):
            return "control"
    return "list"


def _declares_function(words: list[str]) -> bool:
    """Whether a brace after `words` opens a function body, unlike the one in `: member_{…}`."""
    if "operator" in words:
        return True
    ends = words and (words[-1] in BEFORE_BODY or words[-1] == "{}" and ":" in words)
    return (
        "()" in words and "=" not in words and (bool(ends) or "->" in words or "requires" in words)
    )


def _declaration(words: list[str]) -> list[str]:
    """Strips a leading template<>, attributes and qualifiers, which do not affect the kind."""
    rest = list(words)
    while rest and rest[0] in QUALIFIERS | {"template", "[]"}:
        if rest.pop(0) == "template" and "<" in rest:
            depth = 0
            while rest:
                word = rest.pop(0)
                depth += (word == "<") - (word == ">")
                if depth == 0:
                    break
    return rest


def _name(kind: str, words: list[str]) -> str:
    if kind in ("namespace", "class", "enum"):
        named = [word for word in _declaration(words)[1:] if word not in ("class", "struct", "[]")]
        stop = next((n for n, word in enumerate(named) if word in (":", "<", "final")), len(named))
        return "".join(named[:stop])
    found = kind == "function" and FUNCTION.search(" ".join(words).replace("decltype ()", ""))
    return re.sub(rf"{_ANGLES}| (?=\W)|(?<=\W) ", "", found[1]) if found else ""
