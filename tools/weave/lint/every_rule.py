"""Runs all lint rules.

Each finding is printed on one line, as `file:line: problem — remedy`.
"""

from collections.abc import Callable, Iterable, Iterator

from weave.errors import WeaveError, WeaveErrors
from weave.lint import (
    chapter_numbers,
    comments,
    imports,
    literals,
    messages,
    names,
    places,
    readable,
    rooms,
    spoilers,
    standard_headers,
    subfolders,
    symbols,
    text,
)
from weave.trees import guards
from weave.trees.emit import SOURCES, source
from weave.trees.history import History

Rule = Callable[[History], Iterable[WeaveError]]
PAGE_RULES: tuple[Rule, ...] = (
    text.leftovers_of_pages,
    names.pasted,
    names.headings,
    chapter_numbers.check,
    literals.check,
)
# These rules read the clean trees, which can be generated only if all guards are valid.
TREE_RULES: tuple[Rule, ...] = (
    symbols.sizes,
    places.variants,
    symbols.documented,
    standard_headers.check,
    names.invariants,
    names.tests,
    spoilers.check,
    messages.check,
    readable.check,
)


def check(history: History) -> list[WeaveError]:
    errors = list(names.check_born_lists(history.story))
    has_trees = all((history.root / file).is_file() for file in history.story.births)
    for file in sorted(history.story.births):
        if file.endswith(SOURCES) and (history.root / file).is_file():
            guarded = source(file, history.story)
            parsed, guard_errors = guards.read(guarded, file, history.story)
            has_trees = has_trees and not guard_errors
            errors += guard_errors or places.check(file, guarded, parsed, history.story)
            errors += text.check(file, guarded)
            errors += rooms.check(file, guarded)
            errors += subfolders.check(file, guarded)
    errors += places.redundant_guards(history)
    errors += rooms.folders(history.root)
    errors += subfolders.sizes(history.root)
    for rule in (*TREE_RULES, *PAGE_RULES) if has_trees else PAGE_RULES:
        errors += _findings(rule, history)
    errors += imports.check(history.root)
    errors += comments.check(history.root)
    return list({str(error): error for error in errors}.values())


def _findings(rule: Rule, history: History) -> Iterator[WeaveError]:
    """Yields a rule's findings, and any errors that the rule raises."""
    try:
        yield from rule(history)
    except WeaveError as error:
        yield error
    except WeaveErrors as several:
        yield from several.errors
