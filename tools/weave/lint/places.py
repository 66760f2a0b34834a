"""Checks where stage guards are placed, so that function bodies stay readable.

Any number of guards may enclose whole declarations and includes at file, namespace or class scope,
or the rows of a list: enumerators, the rows of an initializer list or a table, and the cases of a
dispatch (a switch whose every case is one call). The rest of a function, from its name to its
closing brace, may contain only one guard. The two branches of a guard must not be copies of the
same code.
"""

import re
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache

from weave.cpp import lexer
from weave.cpp.blocks import Block, Blocks
from weave.cpp.symbols import Symbol
from weave.errors import WeaveError
from weave.story import Story
from weave.trees import guards
from weave.trees.emit import SOURCES, source
from weave.trees.guards import Guard
from weave.trees.history import History

MAX_VARIANTS = 3
MIN_COPIED_LINES = 3
SCOPES, LISTS = ("file", "namespace", "class"), ("enum", "list")
REMEDY = (
    "extend a list instead (a field, a table row, a case with one call), or move the differing "
    "code into its own function"
)


@dataclass
class GuardPositions:
    """The positions of one file's guards, classified by the block that contains each guard."""

    errors: list[WeaveError] = field(default_factory=list)
    # The first line of each guard, by function.
    bodies: dict[tuple[str, int], list[int]] = field(default_factory=dict)
    rows: set[int] = field(default_factory=set)  # the lines of guarded list rows inside functions


def check(file: str, text: str, read: list[Guard], story: Story) -> Iterator[WeaveError]:
    """Reports guards in forbidden positions, and functions with more than one guard."""
    yield from _useless_guards(file, text, read)
    yield from _copies(file, text, read)
    positions = find(file, text, tuple(read), story)
    yield from positions.errors
    for (name, _), lines in positions.bodies.items():
        if len(lines) > 1:
            others = ", ".join(str(line) for line in lines[:-1])
            yield WeaveError(
                file,
                lines[-1],
                f"the body of {name} has {len(lines)} guards, with "
                f"line{'s' * (len(lines) > 2)} {others}; at most 1",
                REMEDY,
            )


def _useless_guards(file: str, text: str, read: list[Guard]) -> Iterator[WeaveError]:
    """Reports guards that change nothing, and empty `#else` branches."""
    lines = text.splitlines()
    for guard in read:
        new = [line.strip() for line in lines[guard.begin : (guard.middle or guard.end) - 1]]
        old = [line.strip() for line in lines[guard.middle : guard.end - 1]] if guard.middle else []
        if guard.middle and not any(old):
            yield WeaveError(file, guard.middle, "the #else replaces nothing", "remove it")
        elif guard.middle and old == new or not any(old) and not any(new):
            yield WeaveError(
                file, guard.begin, f"the guard {guard.stage} changes nothing", "remove it"
            )


def _copies(file: str, text: str, read: list[Guard]) -> Iterator[WeaveError]:
    """Reports each function whose code after `#else` mostly repeats its code before `#else`.

    A first version that a later stage replaces with another algorithm shares too few lines."""
    for guard in read:
        if not guard.middle:
            continue
        new = _function_lines(text, guard, reached=True)
        for name, old in _function_lines(text, guard, reached=False).items():
            copied = (old & new[name]).total()
            if copied >= MIN_COPIED_LINES and 2 * copied >= old.total():
                yield WeaveError(
                    file,
                    guard.begin,
                    f"the guard {guard.stage} has two copies of {copied} lines of {name}",
                    "write the shared lines once, and move the difference into a small function",
                )


def _function_lines(text: str, guard: Guard, reached: bool) -> defaultdict[str, Counter[str]]:
    """Returns the lines of code in one branch of a guard, by the function that they belong to.

    A signature does not count, but the initializers of a constructor do."""
    inactive = _inactive_lines(guard, reached)
    numbered = enumerate(lexer.neutral(text).split("\n"), 1)
    blocks = Blocks((n, line) for n, line in numbered if n not in inactive)
    code = lexer.blank(text, literals=False)
    found: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for block in blocks.blocks:
        if block.kind != "function":
            continue
        tokens = blocks.tokens[block.head : block.close]
        ends = (t.line for t in tokens if t.text == ")" and t.block is block.outer)
        signature_end = next(ends, 0)
        for n in {token.line for token in tokens if token.line > signature_end}:
            if guard.begin < n < guard.end and re.search(r"\w", code[n - 1]):
                found[block.qualified][code[n - 1].strip()] += 1
    return found


@lru_cache(maxsize=1024)
def find(file: str, text: str, read: tuple[Guard, ...], story: Story) -> GuardPositions:
    """Classifies each guard at every stage, because a switch may be a dispatch at only some."""
    positions = GuardPositions()
    if not read:
        return positions
    lines = lexer.neutral(text).split("\n")
    allowed: dict[Guard, str] = {}
    splitting: set[Guard] = set()
    bodies: dict[Guard, tuple[str, int]] = {}
    for number in sorted({story.stage(g.stage).number for g in read} | {0}):
        inactive = {
            line for g in read for line in _inactive_lines(g, story.stage(g.stage).number <= number)
        }
        blocks = Blocks((n, line) for n, line in enumerate(lines, 1) if n not in inactive)
        for guard in read:
            position = _classify(blocks, guard)
            if isinstance(position, Block):
                bodies[guard] = (position.qualified, blocks.tokens[position.open].line)
            elif position == "cut":
                splitting.add(guard)
            else:
                allowed[guard] = position
    for guard in read:
        if guard in bodies:
            positions.bodies.setdefault(bodies[guard], []).append(guard.begin)
        elif guard in splitting:
            positions.errors.append(
                WeaveError(
                    file,
                    guard.begin,
                    f"the guard {guard.stage} splits a declaration or a block",
                    "guard the whole declaration or block, and put the old version after #else",
                )
            )
        elif allowed[guard] == "row":
            positions.rows |= set(range(guard.begin, guard.end + 1))
    return positions


def _inactive_lines(guard: Guard, reached: bool) -> range:
    """Returns the lines of the inactive branch, given whether the guard's stage is reached."""
    middle = guard.middle or guard.end
    return range(middle, guard.end) if reached else range(guard.begin, middle)


def _classify(blocks: Blocks, guard: Guard) -> str | Block:
    """Classifies a guard's position.

    Returns "scope", "row" (of a list inside a function), "cut" (the guard splits a declaration or a
    block), or the function whose body contains the guard.
    """
    first = bisect_left(blocks.tokens, guard.begin, key=lambda token: token.line)
    end = bisect_left(blocks.tokens, guard.end, key=lambda token: token.line)
    outer = blocks.tokens[first - 1].block if first else blocks.file
    inner = blocks.tokens[end - 1].block if end else blocks.file
    if outer is not inner:
        return "cut"
    started = [
        b
        for b in blocks.blocks
        if b.kind == "function" and (b.head < first < b.open + 1 or b.head < end < b.open + 1)
    ]
    if started:
        return started[0]
    function = _function(outer)
    if _adds_whole_members(blocks, outer, first, end):
        return "row" if function else "scope"
    return function or "cut"


def _adds_whole_members(blocks: Blocks, block: Block, first: int, end: int) -> bool:
    """Whether the block is a list or a scope, and the token range covers only whole members."""
    if block.kind == "switch":
        return blocks.is_dispatch(block)
    if first == end:
        return block.kind in (*SCOPES, *LISTS)
    before, last = blocks.tokens[first - 1].text if first else "{", blocks.tokens[end - 1].text
    after = [token.text for token in blocks.tokens[end : end + 1]]
    if block.kind in SCOPES:
        return before in (*"{};:",) and last in (*"};:",)
    return block.kind in LISTS and before in (*"{,",) and (last == "," or after == ["}"])


def _function(block: Block) -> Block | None:
    """Returns the function that contains a block, or else the outermost lambda that does."""
    around = list(block.around())
    return next(
        (b for b in around if b.kind == "function"),
        next((b for b in reversed(around) if b.kind == "lambda"), None),
    )


def variants(history: History) -> list[WeaveError]:
    """Reports functions with too many versions over all stages. Guarded list rows do not count."""
    texts: dict[tuple[str, str, str], list[str]] = {}
    first_lines: dict[tuple[str, str, str], int] = {}
    rows = {
        file: find(file, text, tuple(guards.read(text, file, history.story)[0]), history.story).rows
        for file, text in _sources(history)
    }
    seen: set[tuple[Symbol, str]] = set()  # most files are the same at many stages
    for stage in history.story.stages:
        for s in history.index(stage).symbols:
            version = (s, history.text(stage, s.file))
            if s.kind != "function" or not s.defined or version in seen:
                continue
            seen.add(version)
            key = (s.file, s.qualified, re.sub(r"\s", "", s.args))
            lines = history.text(stage, s.file).splitlines()
            origins = history.origins(stage, s.file)
            body = "\n".join(
                lines[n - 1]
                for n in range(s.line, s.last_line + 1)
                if origins[n - 1] not in rows[s.file]
            )
            if body not in texts.setdefault(key, []):
                texts[key].append(body)
                first_lines[key] = origins[s.line - 1]
    return [
        WeaveError(
            file,
            first_lines[file, name, args],
            f"{name} has {len(found)} variants; at most {MAX_VARIANTS}",
            "move the differing code into its own function",
        )
        for (file, name, args), found in texts.items()
        if len(found) > MAX_VARIANTS
    ]


def redundant_guards(history: History) -> Iterator[WeaveError]:
    """Reports guards that are always true or always false at the stages that have their file."""
    story = history.story
    known = {stage.name: stage for stage in story.stages}
    for file, text in _sources(history):
        for guard in guards.read(text, file, story)[0]:
            at, end = known.get(guard.stage), story.retirements.get(file)
            if at and at.number <= story.births[file].number:
                yield WeaveError(
                    file,
                    guard.begin,
                    f"the guard {guard.stage} is always true: the "
                    f"file is born at {story.births[file]}",
                    "remove the guard",
                )
            if at and end and at.number >= end.number:
                yield WeaveError(
                    file,
                    guard.begin,
                    f"the guard {guard.stage} is never true: the file retires at {end}",
                    "remove the guarded lines",
                )


def _sources(history: History) -> Iterator[tuple[str, str]]:
    for file in sorted(history.story.births):
        if file.endswith(SOURCES) and (history.root / file).is_file():
            yield file, source(file, history.story)
