"""Splits a C++ file into tokens, and finds its brackets, namespaces and local declarations.

The rules rely on clang-format's spacing: `a < b` and `a * b` are expressions, whereas `A<b>` is a
template and `A* b` is a declaration.
"""

import re
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator
from functools import lru_cache

from weave.cpp import lexer

TOKEN = re.compile(r"\w+|::|->|\.\.\.|&&|<=>|<<|(?<= )>>|[<>=!]=|\S")
DIRECTIVE = re.compile(r"^ *#(?:.*\\\n)*.*", re.MULTILINE)
CLOSING = {")": "(", "]": "[", "}": "{"}
DECLARATORS = ("&", "&&", "*", "...")
# A name after any other word is being declared.
BEFORE_A_USE = frozenset(
    "return else case new delete throw do const constexpr static inline virtual explicit friend "
    "mutable typename public private protected operator template thread_local extern".split()
)


def _mask(found: re.Match[str]) -> str:
    """Blanks a comment, and reduces a literal to the token 0. No column moves."""
    spaces = re.sub(r"[^\n]", " ", found[0])
    return spaces if found["line"] or found["block"] else "0" + spaces[1:]


class Tokens:
    """The tokens of one file. A token is identified by its position in `words`."""

    def __init__(self, text: str) -> None:
        code = lexer.without_annotations(lexer.TOKEN.sub(_mask, text))
        code = DIRECTIVE.sub(lambda found: "\n" * found[0].count("\n"), code)
        self.words, self.lines, self.columns = [";"], [0], [0]
        self.places: dict[str, list[int]] = defaultdict(list)
        for number, line in enumerate(f"{code}\n; ;".split("\n"), 1):
            for found in TOKEN.finditer(line):
                self.places[found[0]].append(len(self.words))
                self.words.append(found[0])
                self.lines.append(number)
                self.columns.append(found.start())
        self.partner: dict[int, int] = {}  # of each bracket
        self.parent: list[int] = []  # the opening bracket around each token, or 0
        self._pair_brackets()

    def _pair_brackets(self) -> None:
        opened = [0]
        for at, word in enumerate(self.words):
            while (word in CLOSING or word == ";") and self.words[opened[-1]] == "<":
                opened.pop()  # as in `operator<`
            if self.words[opened[-1]] == ("<" if word == ">" else CLOSING.get(word)):
                start = opened.pop()
                self.partner[start], self.partner[at] = at, start
            self.parent.append(opened[-1])
            is_angle = word == "<" and (self.is_attached(at) or self.words[at - 1] == "template")
            if is_angle or word in ("(", "[", "{"):
                opened.append(at)

    def is_attached(self, at: int) -> bool:
        """Returns whether no space precedes the token."""
        end = self.columns[at - 1] + len(self.words[at - 1])
        return self.lines[at - 1] == self.lines[at] and end == self.columns[at]

    def on_lines(self, first: int, last: int) -> range:
        return range(bisect_left(self.lines, first), bisect_left(self.lines, last + 1))

    def siblings(self, at: int) -> Iterator[int]:
        """Yields the tokens from `at` to the enclosing bracket, and skips what they enclose."""
        while at < len(self.words) - 1:
            yield at
            if self.partner.get(at, at) < at:
                return
            at = self.partner.get(at, at) + 1

    def next_of(self, at: int, *words: str) -> int:
        """Returns the first sibling that is one of `words`, or else the last sibling."""
        last = at
        for last in self.siblings(at):
            if self.words[last] in words:
                break
        return last

    def items(self, bracket: int) -> list[int]:
        """Returns the last token of each comma-separated item inside a bracket."""
        end = self.partner.get(bracket, bracket + 1)
        commas = [at for at in self.siblings(bracket + 1) if self.words[at] == ","]
        return [at - 1 for at in (*commas, end)] if end > bracket + 1 else []

    def template_name(self, end: int) -> int:
        """Returns the name in `name<...>` or `name`, given the last token."""
        return self.partner[end] - 1 if self.words[end] == ">" and end in self.partner else end

    def arguments(self, name: int) -> int | None:
        """Returns the parenthesis in `name(` or `name<...>(`."""
        after = self.partner.get(name + 1, name) + 1 if self.words[name + 1] == "<" else name + 1
        return after if self.words[after] == "(" else None

    def path_start(self, at: int) -> int:
        """Returns the first token of the qualified name that ends at `at`."""
        while self.words[at - 1] == "::" and self.is_attached(at - 1):
            at = self.template_name(at - 2)
        return at

    def namespace(self, at: int) -> str:
        names = []
        while at := self.parent[at]:
            start = self.path_start(at - 1)
            if self.words[start - 1] == "namespace" and self.words[start].isidentifier():
                names.append("".join(self.words[start:at]))
        return "::".join(reversed(names))

    def follows_a_type(self, at: int) -> bool:
        before = self.words[at - 1]
        if before == "const":
            return self.words[at - 2] == "*"
        if before in DECLARATORS:
            return self.is_attached(at - 1) and not self.is_attached(at)
        if before == ")":
            return self.words[self.partner.get(at - 1, 1) - 1] == "decltype"
        if before == ">":
            return at - 1 in self.partner
        return before.isidentifier() and before not in BEFORE_A_USE

    def is_binding(self, bracket: int) -> bool:
        """Returns whether this is the bracket of `auto [a, b]`."""
        return self.words[bracket] == "[" and "auto" in self.words[bracket - 2 : bracket]

    def declares(self, at: int) -> bool:
        before, after, parent = self.words[at - 1], self.words[at + 1], self.parent[at]
        if self.words[parent] == "[":
            return self.is_binding(parent) or after == "="  # or a lambda's capture
        if before == "," and self.words[parent] == "{":  # as in `int a, b;`
            return self.words[self.next_of(at, ";")] == ";"
        return after != "::" and (self.follows_a_type(at) or self._is_function_pointer(at))

    def _is_function_pointer(self, at: int) -> bool:
        return self.words[at - 2 : at + 3] == ["(", "*", self.words[at], ")", "("]

    def scope_end(self, declaration: int) -> int:
        bracket = self.parent[declaration]
        if self.is_binding(bracket) or self._is_function_pointer(declaration):
            bracket = self.parent[bracket]
        end = self.partner.get(bracket, len(self.words))
        if self.words[bracket] == "{":
            return end
        for at in self.siblings(end + 1):  # a parameter lasts until the end of the body
            end = max(at, self.partner.get(at, at))
            is_body = self.words[at] == "{" and not self.is_attached(at)
            if (is_body or self.words[at] == ";") and self.words[end + 1] != "else":
                break
        return end

    def is_template_parameter(self, at: int) -> bool:
        return any(
            self.words[self.parent[other]] == "<"
            and self.words[self.parent[other] - 1] in ("template", "]")
            and self.words[other + 1] in (",", ">", "=")
            and other <= at <= self.scope_end(other)
            for other in self.places[self.words[at]]
        )

    def local(self, at: int, start: int) -> int | None:
        """Returns the innermost declaration of a name that is after `start` and still in scope."""
        for other in reversed(self.places[self.words[at]]):
            if start < other <= at and self.declares(other) and at <= self.scope_end(other):
                return other
        return None


tokens_of = lru_cache(maxsize=512)(Tokens)
