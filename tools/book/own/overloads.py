"""Recognizes an overloaded function whose parameters differ between two versions of the book.

`by_name` tells overloads apart by their parameters, so such a function would otherwise count as
removed and as new, and would lose the body that the reader wrote.
"""

import re
from difflib import SequenceMatcher

from book.own.bodies import Function

MIN_SIMILARITY = 0.5  # of the bodies or of the parameters, from 0 to 1


def former_keys(old: dict[str, Function], new: dict[str, Function]) -> dict[str, str]:
    """Returns a replacement for each key of `new` that must change so that equal keys in `old` and
    `new` mean the same function. Both come from one call of `by_name`."""
    found: dict[str, str] = {}
    for name in {one.name for key, one in old.items() if key not in new}:
        before, after = (
            {key: one for key, one in side.items() if one.name == name} for side in (old, new)
        )
        pairs = _pairs(before, after)
        # An overload without a predecessor may have the parameters that another one had.
        found |= {key: pairs.get(key, f"{key}+" if key in before else key) for key in after}
    return {key: former for key, former in found.items() if key != former}


def with_keys(functions: dict[str, Function], keys: dict[str, str]) -> dict[str, Function]:
    return {keys.get(key, key): one for key, one in functions.items()}


def _pairs(before: dict[str, Function], after: dict[str, Function]) -> dict[str, str]:
    """Pairs the most similar overloads first. The bodies count more than the parameters, because
    an overload that absorbs a forwarding overload also takes over its parameters."""
    candidates = []
    for old_key, old in before.items():
        for new_key, new in after.items():
            body = _similarity(old.body, new.body)
            parameters = _similarity(old.arguments, new.arguments)
            if max(body, parameters) >= MIN_SIMILARITY or len(before) == len(after) == 1:
                candidates.append((3 * body + parameters, new_key, old_key))
    pairs: dict[str, str] = {}
    for _, new_key, old_key in sorted(candidates, reverse=True):
        if new_key not in pairs and old_key not in pairs.values():
            pairs[new_key] = old_key
    return pairs


def _similarity(one: str, other: str) -> float:
    words = (re.findall(r"\w+", text) for text in (one, other))
    return SequenceMatcher(None, next(words), next(words), autojunk=False).ratio()
