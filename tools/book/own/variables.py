"""Finds a function's parameters and local variables, whose names the reader may choose freely.

The search uses patterns and no compiler, so callers must tolerate a missed declaration.
"""

import re
from collections.abc import Callable

from book.own.bodies import Function

NOT_CODE = r""""(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)'|//.*|/\*[\s\S]*?\*/"""
# The group is a name that no object or scope qualifies.
NAME = re.compile(rf"{NOT_CODE}|\.\.\.|(?:\.|->|::)\s*\w+|\b([A-Za-z_]\w*)\b(?!::)")
DECLARATION = re.compile(
    r"(?:\b(?!(?:return|else|case|delete|new|do|goto)\b)\w+|(?<![\s-])>)(?:[&*]*\s+|\s+[&*]+)"
    r"([a-z_]\w*)(?=\s*(?:[;,(){\[]|=(?!=)|:(?!:)))"
)
BINDING = re.compile(r"\bauto[&\s]*\[([\w,\s]+)\]")


def parameters(function: Function) -> list[tuple[str, str]]:
    """Returns the type and the name of each parameter. An unnamed parameter's name is empty."""
    depth, texts = 0, [""]
    for char in function.arguments.replace("()(", "(", 1).replace("() (", "(", 1)[1:]:
        depth += (char in "(<{[") - (char in ")>}]")
        if depth < 0:
            break
        if char == "," and not depth:
            texts.append("")
        else:
            texts[-1] += char
    declared = [text.partition("=")[0].strip().removeprefix("const ") for text in texts if text]
    split = (text.rpartition(" ") for text in declared)
    return [(kind, name) if kind else (name, "") for kind, _, name in split]


def keyed_like(functions: dict[str, Function], others: dict[str, Function]) -> dict[str, Function]:
    """Returns `functions` with the keys that they have in `others`. The keys of an overloaded
    function differ if one side has renamed a parameter."""

    def signature(one: Function) -> tuple[str, ...]:
        return (one.name, *(kind for kind, _ in parameters(one)), one.arguments.rpartition(")")[2])

    unmatched = {signature(one): key for key, one in others.items() if key not in functions}
    return {
        key if key in others else unmatched.pop(signature(one), key): one
        for key, one in functions.items()
    }


def _inputs(function: Function) -> set[str]:
    return {name for _, name in parameters(function) if name}


def used(body: str) -> set[str]:
    return set(NAME.findall(body)) - {""}


def local(body: str) -> set[str]:
    code = re.sub(NOT_CODE, " ", body)
    bound = re.findall(r"\w+", " ".join(BINDING.findall(code)))
    return {*DECLARATION.findall(code), *bound}


def with_parameters_of(yours: Function, book: Function, qualified: Callable[[str], str]) -> str:
    """Returns the book's body, rewritten to use the reader's names for the parameters. `qualified`
    returns an expression for a member or a function whose name such a parameter hides."""
    ours, theirs = ([name for _, name in parameters(one)] for one in (book, yours))
    if len(ours) != len(theirs):
        return book.body
    hidden, locals_ = (set(theirs) - set(ours)) & used(book.body), local(book.body)
    names = {name: f"{name}OfTheBook" if name in locals_ else qualified(name) for name in hidden}
    names |= {old: new or old for old, new in zip(ours, theirs, strict=True)}
    return NAME.sub(lambda found: names.get(found[1], found[0]), book.body)


def clash(old: Function, yours: Function, new: Function, merged: str) -> bool:
    """Whether the body `merged` lacks the declaration of a variable that it uses, or has one from
    each side."""
    before, mine, after = (local(one.body) | _inputs(one) for one in (old, yours, new))
    declared = local(merged) | _inputs(yours) | (_inputs(new) - _inputs(old))
    # A name that either side uses without a declaration is a member or a function.
    outer = (used(yours.body) - mine) | (used(new.body) - after)
    missing = (used(merged) & (mine | after)) - declared - outer
    return bool(missing or (after - before) & mine)
