"""Compares two versions of a Go function, apart from comments, layout, getters and pointers.

etcd 3.7 changed its protobuf library, which turned `m.Term` into `m.GetTerm()`, `Term: t` into
`Term: new(t)`, and `pb.Message` into `*pb.Message`.
"""

import re
from collections.abc import Collection

from weave.etcd.listing import NOT_CODE

TOKEN = re.compile(rf"{NOT_CODE.pattern}|\w+|&&|\S")
# gofmt may omit the spaces around a binary * or &, but then an operand precedes the operator.
POINTER = r"(?:(?<![\w)\]&])|(?<=\[\]))[*&](?=[\w(\[])"
SPELLING = re.compile(
    rf"{NOT_CODE.pattern}|(?P<drop>{POINTER}|\.Enum\(\))|\.Get(?P<field>\w+)\(\)"
    r"|\bnew\((?P<value>(?:[^()]|\((?:[^()]|\([^()]*\))*\))*)\)|(?P<any>interface\{\})"
)
# The new library also brought copies, conversions, tests for nil and other spellings. These
# lower-case words, and all punctuation, therefore do not prove that a function has changed.
DOUBTFUL = re.compile(
    r"\W+|.|.*\bnil\b.*|proto\w*|\w*pb|clone|\w*size|equal|u?int\d*|var|if|else|return|make|len"
    r"|errors|new|(must)?(un)?marshal\w*|ensure(snapshot|confstate)\w*|(is)?empty\w*"
)
LOCAL_OR_GENERATED = re.compile(r"(?<=pb\.)\w+|(?<=var )\w+|\w+(?=(?:, \w+)* :=)")


def split(code: str) -> list[str]:
    """Returns the tokens, without comments and without a comma that ends a list."""
    tokens = [token for token in TOKEN.findall(code) if not token.startswith(("//", "/*"))]
    pairs = zip(tokens, [*tokens[1:], ""], strict=True)
    return [token for token, after in pairs if token != "," or after not in (")", "}")]


def _plain(code: str, getters: Collection[str]) -> str:
    def respell(found: re.Match[str]) -> str:
        if found["field"] and f"Get{found['field']}" in getters:
            return f".{found['field']}"
        if found["value"]:
            return _plain(found["value"], getters)
        return {"drop": "", "any": "any"}.get(found.lastgroup or "", found[0])

    return SPELLING.sub(respell, code)


def compare(new: str, old: str, getters: Collection[str]) -> str:
    """Returns `same`, `differs` if only one version has a significant word, or else ""."""
    ours, theirs = (split(_plain(code, getters)) for code in (new, old))
    if ours == theirs:
        return "same"
    changed = set(map(str.lower, ours)) ^ set(map(str.lower, theirs))
    changed -= set(LOCAL_OR_GENERATED.findall((new + old).lower()))
    changed -= {name.removeprefix("Get").lower() for name in getters}  # fields that are set
    return "" if all(map(DOUBTFUL.fullmatch, changed)) else "differs"
