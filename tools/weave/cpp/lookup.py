"""Finds the function or type that a name in the code refers to, without a compiler.

The lookup follows C++: local names, then the class and its bases, then the namespaces, in the
files that are included. A member is looked up in the declared type of its object. If that type is
unknown, or if several overloads accept the number of arguments, the name is not resolved.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property, lru_cache
from itertools import takewhile

from weave.cpp.relations import with_includes
from weave.cpp.symbols import TYPES, Symbol, SymbolIndex
from weave.cpp.tokens import DECLARATORS, Tokens, tokens_of

IMPORT = re.compile(r"using [\w:]+::(\w+);|namespace (\w+) =")
LINKED = (*TYPES, "function")
CLASSES = ("class", "struct", "union")
DECLARE_A_TYPE = (*CLASSES, "enum", "using")
POINTERS = ("*", "std::unique_ptr", "std::shared_ptr", "std::optional", "base::Result")
SEQUENCES = ("std::vector", "std::deque", "std::list", "std::array", "std::span", "std::set")
MAPS = ("std::map", "std::unordered_map")
# The arguments' namespaces may supply these functions from the standard library.
STANDARD = ("swap", "begin", "end", "to_string", "make_error_code")


@dataclass(frozen=True)
class Type:
    name: str = ""  # qualified; "*" for a pointer or iterator, and empty if the type is unknown
    arguments: tuple[Type, ...] = ()

    def argument(self, number: int) -> Type:
        return self.arguments[number] if number < len(self.arguments) else Type()

    def pointee(self) -> Type:
        return self.argument(0) if self.name in POINTERS else Type()

    def element(self) -> Type:
        if self.name in MAPS:
            return Type("std::pair", self.arguments)
        return self.argument(0) if self.name in SEQUENCES else Type()

    def standard_member(self, name: str) -> Type:
        """Returns the type of a standard class's field, or of its method's result."""
        if self.name == "std::pair":
            return self.argument(name == "second")
        if name in ("at", "front", "back", "emplace_back"):
            return self.argument(1) if self.name in MAPS else self.element()
        if name in ("find", "begin", "rbegin", "lower_bound", "upper_bound"):
            return Type("*", (self.element(),))
        if name == "get":
            return Type("*", (self.pointee(),))
        return self.pointee() if name == "value" else Type()


def _accepts(function: Symbol, count: int) -> bool:
    tokens = tokens_of(function.args)
    words = [tokens.words[at] for at in tokens.siblings(2)]
    most = len(tokens.items(1))
    return most - words.count("=") - words.count("...") <= count and (
        count <= most or "..." in words
    )


@lru_cache(maxsize=2048)
def _imports_of(text: str) -> list[tuple[str, int]]:
    """Returns the name and the line of each using-declaration and namespace alias."""
    return [(m[1] or m[2], text.count("\n", 0, m.start()) + 1) for m in IMPORT.finditer(text)]


def _joined(scope: str, name: str) -> str:
    return f"{scope}::{name}" if scope else name


class Program:
    """The files and symbols of one stage."""

    def __init__(self, tree: dict[str, str], index: SymbolIndex) -> None:
        self.tree, self.index = tree, index
        self.symbols: dict[str, list[Symbol]] = defaultdict(list)  # by qualified name
        for symbol in index.symbols:
            self.symbols[symbol.qualified].append(symbol)
        outer = {name.rpartition("::")[0] for name in self.symbols}
        self.namespaces = {"std", *outer} - self.symbols.keys()
        self.linkable = {s.name for s in index.symbols if s.kind in LINKED}
        self._files: dict[str, File] = {}

    def file(self, path: str) -> File:
        if path not in self._files:
            self._files[path] = File(self, path)
        return self._files[path]

    def place(self, symbol: Symbol) -> tuple[File, int]:
        """Returns the symbol's file and the token of its name, which is 0 if it is not found."""
        file = self.file(symbol.file)
        span = file.tokens.on_lines(symbol.first_line, symbol.last_line)
        named = (at for at in file.tokens.places[symbol.name] if at in span)
        return file, next((at for at in named if file.tokens.words[at + 1] != "::"), 0)


class File:
    """Looks up the names of one file. The parameters `at` and `end` are positions of tokens."""

    def __init__(self, program: Program, path: str) -> None:
        self.program, self.path = program, path
        self.symbols = program.index.of_file(path)
        self.visible = with_includes(program.tree, [path])
        self.tokens: Tokens = tokens_of(program.tree[path])
        self.words = self.tokens.words
        self._meanings: dict[int, str] = {}
        self._types: dict[int, Type] = {}

    def names_on(self, line: int) -> Iterator[tuple[int, Symbol]]:
        """Yields the column and the definition of each function and type that a line uses."""
        around = [symbol for symbol in self.symbols if symbol.holds(line)]
        if not (around or line in self._test_lines) or any(s.kind == "enum" for s in around):
            return
        for at in self.tokens.on_lines(line, line):
            found = self._candidates(at) if self.words[at] in self.program.linkable else []
            if len(found) != 1 or found[0] in around:
                continue
            is_own_class = any(found[0].qualified == symbol.scope for symbol in around)
            if found[0].kind in LINKED and found[0].defined and not is_own_class:
                yield self.tokens.columns[at], found[0]

    @cached_property
    def _test_lines(self) -> set[int]:
        """The bodies of the tests without a fixture, whose members the index would not know."""
        tokens, lines = self.tokens, set[int]()
        for at in tokens.places["TEST"]:
            body = tokens.next_of(at, "{")
            lines.update(range(tokens.lines[body] + 1, tokens.lines[tokens.partner.get(body, 0)]))
        return lines

    @cached_property
    def _test_helpers(self) -> set[str]:
        """The names that the included test headers declare, which the index does not know."""
        headers = (tokens_of(self.program.tree[p]) for p in self.visible if p.endswith("_test.hpp"))
        return {
            word
            for tokens in headers
            for at, word in enumerate(tokens.words)
            if word in self.program.linkable and tokens.declares(at)
        }

    # What a name means.

    def _candidates(self, at: int) -> list[Symbol]:
        """Returns the definitions that a name may refer to."""
        found = self._definitions(self._meaning(at))
        call = self.tokens.arguments(at)
        if not call or any(symbol.kind != "function" for symbol in found):
            return found
        items = self.tokens.items(call)
        if found and not found[0].scope and self.words[at - 1] != "::":
            if self.words[at] in STANDARD:
                return []
            found += self._by_arguments(found[0], items)
        if len(found) == 1 or any(self.words[end] == "..." for end in items):
            return found
        return [symbol for symbol in found if _accepts(symbol, len(items))]

    def _by_arguments(self, function: Symbol, items: list[int]) -> list[Symbol]:
        """Returns the other functions that argument-dependent lookup might choose."""
        names = {_joined(space, function.name) for space in self.program.namespaces if items}
        others = (s for name in names - {function.qualified} for s in self._definitions(name))
        return [symbol for symbol in others if symbol.kind == "function"]

    def _definitions(self, name: str) -> list[Symbol]:
        symbols = self.program.symbols.get(name, [])
        seen = [symbol for symbol in symbols if symbol.file in self.visible]
        found = [symbol for symbol in seen if symbol.defined]
        for declared in (symbol for symbol in seen if not symbol.defined):
            bodies = [s for s in symbols if s.defined and s.args == declared.args]
            found += [s for s in bodies if not s.hidden or s.file in self.visible] or [declared]
        return list(dict.fromkeys(found))

    def _meaning(self, at: int) -> str:
        """Returns the qualified name, or an empty string for a local or unknown name."""
        if at not in self._meanings:
            self._meanings[at] = ""  # ends a circular lookup
            self._meanings[at] = self._look_up(at)
        return self._meanings[at]

    def _look_up(self, at: int) -> str:
        name, before = self.words[at], self.words[at - 1]
        if not name.isidentifier() or before == "~":
            return ""
        if before == "::":
            outer = self._named_type(at - 2).name if self.tokens.is_attached(at - 1) else ""
            return outer and self._member(outer, name, at)
        if self._is_member(at):
            outer = self._object(at).name
            return outer and self._member(outer, name, at)
        if name == "std":
            return name
        if self.tokens.is_template_parameter(at) or name in self._test_helpers:
            return ""
        local = self._local(at)
        if local and (self.words[at + 1] != "::" or self.words[local - 1] in DECLARE_A_TYPE):
            return ""
        scope = self._scope(at)
        while not (found := self._member(scope, name, at)) and scope:
            scope = scope.rpartition("::")[0]
        return found

    def _is_member(self, at: int) -> bool:
        before = self.words[at - 1]
        return before == "." or (before == "->" and self.tokens.is_attached(at))

    def _around(self, at: int) -> list[Symbol]:
        line = self.tokens.lines[at]
        return [symbol for symbol in self.symbols if symbol.first_line <= line <= symbol.last_line]

    def _scope(self, at: int) -> str:
        for symbol in reversed(self._around(at)):
            name = self.program.place(symbol)[1]
            if at >= name:  # a return type is outside the scope of the method's class
                is_class = symbol.kind in CLASSES
                return symbol.qualified if is_class else symbol.qualified.rpartition("::")[0]
        return self.tokens.namespace(at)

    def _local(self, at: int) -> int | None:
        for symbol in self._around(at):
            if symbol.kind not in CLASSES:
                first = self.tokens.on_lines(symbol.first_line, symbol.last_line).start
                return self.tokens.local(at, self.program.place(symbol)[1] or first)
        return None if self.symbols else self.tokens.local(at, 0)  # a test's helpers are local

    def _member(self, scope: str, name: str, at: int) -> str:
        """Looks a name up in one namespace, or in one class and its bases."""
        qualified = _joined(scope, name)
        if scope == "std" or qualified in self.program.namespaces:
            return qualified
        symbols = [s for s in self.program.symbols.get(qualified, ()) if s.file in self.visible]
        if self.words[at + 1] == "::":  # a function or variable does not hide a qualifier
            symbols = [symbol for symbol in symbols if symbol.kind in TYPES]
        if scope and scope not in self.program.namespaces:
            if scope.rpartition("::")[2] == name:  # a constructor stands for its class
                return scope
            inherited = (self._member(base, name, at) for base in self._bases(scope))
            return qualified if symbols else next(filter(None, inherited), "")
        if any(s.file != self.path or s.first_line <= self.tokens.lines[at] for s in symbols):
            return qualified
        return self._imported(scope, name, at)

    def _bases(self, name: str) -> Iterator[str]:
        for symbol in self._definitions(name):
            file, at = self.program.place(symbol)
            body = file.tokens.next_of(at, "{", ";")
            at = file.tokens.next_of(at, ":", "{", ";")
            while at < body and symbol.kind in CLASSES:
                at = file.tokens.next_of(at + 1, ",", "{", ";")
                if (base := file._named_type(at - 1).name) not in ("", name):
                    yield base

    def _imported(self, scope: str, name: str, at: int) -> str:
        """Follows `using a::name;` and `namespace name = a;`."""
        for path, line in self._imports.get(name, ()):
            file = self.program.file(path)
            start = file.tokens.on_lines(line, line).start
            end = file.tokens.next_of(start, ";") - 1
            is_inner = file.tokens.columns[start] > 0
            applies = not is_inner
            if file is self:
                applies = end < at and (not is_inner or at < self.tokens.scope_end(start))
            if applies and file.tokens.namespace(start) == scope:
                return file._meaning(end) or "?"  # an unknown name also hides outer names
        return ""

    @cached_property
    def _imports(self) -> dict[str, list[tuple[str, int]]]:
        found = defaultdict(list)
        for path in sorted(self.visible):
            for name, line in _imports_of(self.program.tree[path]):
                found[name].append((path, line))
        return found

    # Which type a declaration or an expression has.

    def _named_type(self, end: int) -> Type:
        """Returns the type, or namespace, whose spelling ends at `end`."""
        if self.words[end] in (*DECLARATORS, "const"):
            inner = self._named_type(end - 1)
            return Type("*", (inner,)) if self.words[end] == "*" else inner
        at = self.tokens.template_name(end)
        name = self._meaning(at)
        for symbol in self._definitions(name):
            if symbol.kind == "typedef":
                return self._type_of(symbol)
        items = self.tokens.items(at + 1) if at < end else []
        return Type(name, tuple(map(self._named_type, items)))

    def _type_of(self, symbol: Symbol) -> Type:
        file, at = self.program.place(symbol)
        return file._declared(at) if at else Type()

    def _declared(self, at: int) -> Type:
        """Returns the type of the variable, alias or function result that is declared at `at`."""
        if at not in self._types:
            self._types[at] = Type()  # ends a circular lookup
            self._types[at] = self._read_declaration(at)
        return self._types[at]

    def _read_declaration(self, at: int) -> Type:
        tokens = self.tokens
        start, bracket = tokens.path_start(at), tokens.parent[at]
        if self.words[at - 1] == "using":
            return self._named_type(tokens.next_of(at, ";") - 1)
        if tokens.is_binding(bracket):
            pair = self._initializer(tokens.partner[bracket] + 1)
            return pair.argument(at > bracket + 1) if pair.name == "std::pair" else Type()
        if "auto" in self.words[start - 2 : start] or self.words[bracket] == "[":
            return self._initializer(at + 1)
        is_plain = tokens.follows_a_type(start) and self.words[at + 1] != "["
        return self._named_type(start - 1) if is_plain else Type()

    def _initializer(self, sign: int) -> Type:
        if self.words[sign] not in ("=", ":"):
            return Type()
        found = self._expression(sign + 1, self.tokens.next_of(sign, ";", ",") - 1)
        return found.element() if self.words[sign] == ":" else found

    def _expression(self, start: int, end: int) -> Type:
        if self.words[start] in ("*", "&"):
            inner = self._expression(start + 1, end)
            return inner.pointee() if self.words[start] == "*" else Type("*", (inner,))
        for at in takewhile(lambda at: at <= end, self.tokens.siblings(start)):
            word = self.words[at]
            is_operand = word.isidentifier() or at in self.tokens.partner
            if word == "new" or not (is_operand or word in (".", "->", "::")):
                return Type()
        return Type() if self.words[start] == "[" else self._value(end)

    def _object(self, member: int) -> Type:
        found = self._value(member - 2)
        return found.pointee() if self.words[member - 1] == "->" else found

    def _value(self, end: int) -> Type:
        """Returns the type of the name, member, call or subscript that ends at `end`."""
        word, bracket = self.words[end], self.tokens.partner.get(end)
        if word == "this":
            return Type("*", (Type(self._scope(end)),))
        if bracket is None:
            is_bare = word.isidentifier() and self.words[end - 1] not in (".", "->", "::")
            local = is_bare and self._local(end)
            return self._declared(local) if local else self._result(end, "variable")
        if word == "]":
            return self._value(bracket - 1).standard_member("at")
        name = self.tokens.template_name(bracket - 1)
        if not self.tokens.is_attached(bracket) or self.words[name] in ("(", "!"):
            return self._expression(bracket + 1, end - 1) if word == ")" else Type()
        if self._meaning(name) == "std::move":
            return self._expression(bracket + 1, end - 1)
        if self._meaning(name) in ("std::make_unique", "std::make_shared"):
            return Type("*", self._named_type(bracket - 1).arguments)
        if any(symbol.kind in TYPES for symbol in self._candidates(name)):
            return self._named_type(bracket - 1)
        return self._result(name, "function")

    def _result(self, at: int, kind: str) -> Type:
        if self._is_member(at) and (outer := self._object(at)).name.startswith("std::"):
            return outer.standard_member(self.words[at])
        types = {self._type_of(s) if s.kind == kind else Type() for s in self._candidates(at)}
        return types.pop() if len(types) == 1 else Type()
