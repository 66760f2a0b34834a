"""Checks that the incremental symbol index equals a Doxygen run over each stage's whole tree.

A stage that is requested alone with an empty cache is read as a whole tree, so equality also shows
that the index does not depend on which stage is requested first.
"""

import os
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from book.checks.outcome import Context, Outcome
from weave.cpp import doxygen
from weave.cpp.symbols import Symbol, SymbolIndex
from weave.files import ascii_temp_dir
from weave.story import Stage, Story
from weave.trees import symbol_index
from weave.trees.history import History

MAX_SHOWN = 10  # differences listed for each stage
REMEDY = (
    "The symbols of a file depend on another file that is neither its partner nor included by it: "
    "add the missing #include, or extend tools/weave/cpp/relations.py."
)


def check(context: Context) -> Outcome:
    history = History()
    return compare(history, sampled_stages(history.story, context))


def sampled_stages(story: Story, context: Context) -> Sequence[Stage]:
    """Returns the middle stage and the last two, or every stage with --only."""
    stages = story.stages
    return stages if context.named else [stages[len(stages) // 2], *stages[-2:]]


def compare(history: History, stages: Sequence[Stage] = ()) -> Outcome:
    """Compares the two indexes at these stages, by default at all. The incremental index starts
    from an empty cache."""
    stages = stages or history.story.stages
    trees = [history.tree(stage) for stage in stages]
    with ascii_temp_dir() as cache, ThreadPoolExecutor(os.cpu_count()) as pool:
        reports = [
            _differences(symbol_index.of(stage, tree, history.story, cache), whole)
            for stage, tree, whole in zip(stages, trees, pool.map(_whole, trees))
        ]
    failed = sum(bool(report) for report in reports)
    lines = [line for report in reports for line in report[:MAX_SHOWN]]
    return Outcome(len(stages) - failed, failed, "\n".join([*lines, REMEDY] if failed else []))


def _whole(tree: dict[str, str]) -> list[Symbol]:
    return doxygen.symbols({p: text for p, text in tree.items() if symbol_index.documented(p)})


def _differences(incremental: SymbolIndex, whole: list[Symbol]) -> list[str]:
    stage = incremental.stage
    if incremental.symbols == SymbolIndex(stage, whole).symbols:
        return []
    found, expected = set(incremental.symbols), set(whole)
    return sorted(
        f"{symbol.place}: at {stage}, only the {side} index has {symbol}"
        for side, symbols in (("incremental", found - expected), ("whole-tree", expected - found))
        for symbol in symbols
    ) or [f"code: at {stage}, the two indexes list the same symbols in different orders"]
