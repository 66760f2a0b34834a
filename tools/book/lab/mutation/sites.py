"""Finds every mutant of a C++ file. docs/reference/mutation.rst states the rules."""

import re
from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass

from book.lab.mutation.parser import Node, parse
from weave.digests import digest
from weave.lint.rooms import LIBRARIES

DEFAULT_OPERATORS = ("boundary", "negate", "logical", "arithmetic", "return", "delete")
OPERATORS = (*DEFAULT_OPERATORS, "constant")
NOT_PRODUCT = re.compile(r"_(test|fuzz|main)\.[ch]pp$|naive[^/]*$|^code/mvcc/copies\.hpp$")
BOUNDARY = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
COMPARISONS = {*BOUNDARY, "==", "!="}
LOGICAL = {"&&": "||", "||": "&&"}
ARITHMETIC = {"+": "-", "-": "+"}
# The value with which an operand has no effect. Its other value decides the whole expression.
NEUTRAL = {"&&": "true", "||": "false"}
CONDITIONAL = {
    "if_statement",
    "while_statement",
    "do_statement",
    "for_statement",
    "conditional_expression",
}
DELETABLE = {"call_expression", "assignment_expression", "update_expression"}
FUNCTIONS = {"function_definition", "lambda_expression"}
# The compiler evaluates these nodes, so a run-time switch cannot be placed in them.
COMPILE_TIME = {
    "static_assert_declaration",
    "template_argument_list",
    "array_declarator",
    "enum_specifier",
    "sizeof_expression",
    "decltype",
    "requires_clause",
    "requires_expression",
    "noexcept",
}
CONSTANT = {b"constexpr", b"consteval", b"constinit"}
ASSERTIONS = re.compile(rb"(?:.*\W)?(?:RAFT_CHECK|assert|checkFailed|checkInvariants)", re.DOTALL)
LOGGERS = re.compile(rb"(?:.*\W)?(?:logger_?|info|debug)", re.DOTALL)
LOG_LEVEL = re.compile(rb"\(\s*(?:raft::)?Level::")
MAKES_STRING = re.compile(rb"(?:std::(?:to_)?string|(?:base::)?text)\(")


@dataclass(frozen=True)
class Mutant:
    """One change: the bytes `start` to `end` of `file` become `mutated`."""

    id: str
    file: str
    line: int
    function: str
    operator: str
    start: int
    end: int
    original: str
    mutated: str
    occurrence: int = 1  # counts the identical sites of one function

    def id_in(self, file: str, function: str) -> str:
        """Returns the ID that this mutant would have in the given file and function."""
        key = _key(function, self.operator, self.original, self.mutated)
        return _id(file, key, self.occurrence)

    @property
    def module(self) -> str:
        return module_of(self.id)

    @property
    def number(self) -> int:
        """The value of the run-time switch that activates this mutant."""
        return int(self.id.rpartition("-")[2], 16)


def _key(function: str, operator: str, original: str, mutated: str) -> tuple[str, ...]:
    # One site can be replaced by both `true` and `false`, so the value is part of the key.
    value = [mutated] if operator == "constant" else []
    return function, operator, "".join(original.split()), *value


def _id(file: str, key: tuple[str, ...], occurrence: int) -> str:
    return f"{file.split('/')[1]}-{digest(file, *key, str(occurrence))[:10]}"


def module_of(mutant_id: str) -> str:
    return mutant_id.rpartition("-")[0]


def is_product(file: str) -> bool:
    found = re.fullmatch(r"code/(\w+)/.*\.[ch]pp", file)
    return bool(found and found[1] in LIBRARIES and not NOT_PRODUCT.search(file))


def mutants_of(
    file: str, text: str, operators: Collection[str] = DEFAULT_OPERATORS
) -> list[Mutant]:
    """Returns the mutants in source order.

    An ID depends on the file, the function, the operator, the changed code, and the number of
    identical sites before it in that function. It does not depend on lines or indentation."""
    source, found = text.encode(), []
    seen: Counter[tuple[str, ...]] = Counter()
    for node, function, returns_bool in _nodes(parse(source)):
        for operator, site, mutated in (*_changes(node, returns_bool), *_constants(node)):
            if site.has_error or operator not in operators:
                continue
            start, end = site.start_byte, site.end_byte
            original = source[start:end].decode()
            key = _key(function, operator, original, mutated)
            seen[key] += 1
            name = _id(file, key, seen[key])
            line = source.count(b"\n", 0, start) + 1
            found.append(
                Mutant(
                    name, file, line, function, operator, start, end, original, mutated, seen[key]
                )
            )
    return found


def _nodes(root: Node) -> Iterator[tuple[Node, str, bool]]:
    """Yields the nodes inside function bodies that no rule excludes. Each comes with the name of
    its function, and with whether the innermost function or lambda returns bool."""
    pending = [(root, "", False)]
    while pending:
        node, function, returns_bool = pending.pop()
        if _is_excluded(node):
            continue
        if node.type in FUNCTIONS:
            body = node.child_by_field_name("body")
            name = _name(node) if node.type == "function_definition" else function or "(lambda)"
            if body is not None and not ASSERTIONS.fullmatch(name.encode()):
                pending.append((body, name, _returns_bool(node)))
            continue
        if function:
            yield node, function, returns_bool
        fixed = _compile_time_child(node)
        children = [child for child in node.named_children if fixed is None or child != fixed]
        pending += [(child, function, returns_bool) for child in reversed(children)]


def _is_excluded(node: Node) -> bool:
    if node.type in COMPILE_TIME:
        return True
    if node.type in ("declaration", "field_declaration", "function_definition"):
        return any(c.type == "type_qualifier" and c.text in CONSTANT for c in node.children)
    if node.type != "call_expression":
        return False
    callee = node.child_by_field_name("function").text
    arguments = node.child_by_field_name("arguments")
    is_log = arguments.named_child_count and LOGGERS.fullmatch(callee)
    return bool(ASSERTIONS.fullmatch(callee) or is_log or LOG_LEVEL.match(arguments.text))


def _compile_time_child(node: Node) -> Node | None:
    """Returns the label of a `case`, or the condition of an `if constexpr`."""
    if node.type == "case_statement":
        return node.child_by_field_name("value")
    if node.type == "if_statement" and node.children[1].type == "constexpr":
        return node.child_by_field_name("condition")
    return None


def _name(function: Node) -> str:
    declarator = function.child_by_field_name("declarator").text.decode()
    found = re.search(r"[\w:~<>]*operator\s*(?:\(\)|[^(]+)|[\w:~<>]+(?=\s*\()", declarator)
    return "".join(found[0].split()) if found else "(function)"


def _returns_bool(function: Node) -> bool:
    declared = function.child_by_field_name("type")
    declarator = function.child_by_field_name("declarator")
    if declarator is None:
        return False
    if declared is not None and declared.text == b"bool":
        return bool(declarator.type == "function_declarator")  # not bool& or bool*
    return bool(re.search(rb"->\s*bool$|operator bool\b", declarator.text))


def _operator(node: Node) -> str:
    is_binary = node.type == "binary_expression"
    return str(node.child_by_field_name("operator").type) if is_binary else ""


def _changes(node: Node, returns_bool: bool) -> Iterator[tuple[str, Node, str]]:
    """Yields the operator's name, the node that it replaces, and the replacement."""
    operator = _operator(node)
    if operator in BOUNDARY:
        yield "boundary", node, _with_operator(node, BOUNDARY[operator])
    if operator in COMPARISONS:
        yield "negate", node, _negated(node)
    elif operator in LOGICAL:
        yield "logical", node, _with_operator(node, LOGICAL[operator])
    elif operator in ARITHMETIC and not _is_string(node):
        yield "arithmetic", node, _with_operator(node, ARITHMETIC[operator])
    elif (condition := _condition(node)) and _operator(condition) not in COMPARISONS:
        # An earlier branch already negates comparisons.
        yield "negate", condition, _negated(condition)
    elif node.type == "return_statement" and (value := _returned_bool(node, returns_bool)):
        yield "return", value, _negated(value)
    elif node.type == "expression_statement" and _is_deletable(node):
        yield "delete", node, ""


def _constants(node: Node) -> Iterator[tuple[str, Node, str]]:
    """Yields the changes of the operator `constant`, in the form of `_changes`."""
    operator, whole = _operator(node), _condition(node)
    if operator in LOGICAL:
        whole = None if _operator(_parent(node)) in LOGICAL else node
    elif whole and _operator(whole) in LOGICAL:
        whole = None  # the && or || node is mutated when it is visited itself
    if whole:
        yield "constant", whole, "true"
        yield "constant", whole, "false"
    for side in ("left", "right") if operator in LOGICAL else ():
        operand = _unwrapped(node.child_by_field_name(side))
        if _operator(operand) != operator and _is_mutable_condition(operand):
            yield "constant", operand, NEUTRAL[operator]


def _negated(node: Node) -> str:
    return f"!({node.text.decode()})"


def _with_operator(node: Node, operator: str) -> str:
    def operand(side: str) -> str:
        child = node.child_by_field_name(side)
        text = str(child.text.decode())
        return f"({text})" if _operator(child) in LOGICAL else text  # && binds tighter than ||

    return f"{operand('left')} {operator} {operand('right')}"


def _is_string(node: Node) -> bool:
    """Recognizes most concatenations of strings. The compiler rejects the remaining ones."""
    if _operator(node) == "+":
        return any(_is_string(node.child_by_field_name(side)) for side in ("left", "right"))
    return "string" in node.type or bool(MAKES_STRING.match(node.text))


def _unwrapped(node: Node) -> Node:
    while node.type == "parenthesized_expression":
        node = node.named_children[0]
    return node


def _parent(node: Node) -> Node:
    """Returns the closest enclosing node that is not a pair of parentheses."""
    node = node.parent
    while node.type == "parenthesized_expression":
        node = node.parent
    return node


def _is_mutable_condition(node: Node) -> bool:
    return node.type not in ("true", "false") and not re.fullmatch(rb"[\w.]*logger_?", node.text)


def _condition(node: Node) -> Node | None:
    """Returns the condition of an `if`, a loop or `?:`, unless a rule excludes it."""
    condition = node.child_by_field_name("condition") if node.type in CONDITIONAL else None
    if condition is None or _compile_time_child(node) is not None:
        return None
    if condition.type == "condition_clause":
        condition = condition.child_by_field_name("value")
    if condition is None or condition.type == "declaration":
        return None
    condition = _unwrapped(condition)
    return condition if _is_mutable_condition(condition) else None


def _returned_bool(node: Node, returns_bool: bool) -> Node | None:
    value = next((child for child in node.named_children if child.type != "comment"), None)
    if value is None or value.type == "initializer_list":
        return None
    if _operator(_unwrapped(value)) in COMPARISONS:
        return None
    return value if returns_bool or value.type in ("true", "false") else None


def _is_deletable(statement: Node) -> bool:
    if not statement.named_child_count or statement.parent.type == "init_statement":
        return False
    expression = statement.named_children[0]
    if expression.type == "cast_expression":  # (void)call();
        expression = expression.child_by_field_name("value")
    return expression.type in DELETABLE and not _is_excluded(expression)
