"""The table of scores, and the descriptions of single mutants."""

import textwrap
import tomllib
from collections import Counter
from collections.abc import Collection, Mapping
from pathlib import Path

from book.common.paths import shown
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.lab.mutation.sites import Mutant, module_of
from book.lab.mutation.verdict import KILLED, NOT_REACHED, SURVIVED, Verdict
from weave.lint.rooms import LIBRARIES

EQUIVALENTS = Path(__file__).with_name("equivalent.toml")
EQUIVALENT = "equivalent"
COLUMNS = (KILLED, SURVIVED, NOT_REACHED, EQUIVALENT)


def equivalents(file: Path = EQUIVALENTS) -> dict[str, str]:
    """Returns the reason for each equivalent mutant, by ID."""
    remedy = 'write each line as ID = "reason"'
    try:
        reasons = tomllib.loads(file.read_text("utf-8"))
    except tomllib.TOMLDecodeError as error:
        raise Refusal(f"{shown(file)} is not valid TOML: {error}", remedy) from None
    for name, reason in reasons.items():
        if not isinstance(reason, str) or not reason.strip():
            raise Refusal(f"{shown(file)} gives no reason for {name}", remedy)
    return reasons


def _row(title: str, counts: Counter[str]) -> tuple[str, ...]:
    scored = counts.total() - counts[EQUIVALENT]
    score = f"{100 * counts[KILLED] / scored:.0f} %" if scored else "-"
    return title, str(counts.total()), *(str(counts[column]) for column in COLUMNS), score


def table(results: Mapping[str, Verdict], equivalent: Collection[str]) -> str:
    """A killed mutant counts as killed even if it is labelled as equivalent: the label is wrong."""
    counts: dict[str, Counter[str]] = {module: Counter() for module in LIBRARIES}
    for name, result in results.items():
        is_equivalent = name in equivalent and result.outcome != KILLED
        counts[module_of(name)][EQUIVALENT if is_equivalent else result.outcome] += 1
    rows = [_row(module, counted) for module, counted in counts.items() if counted]
    total = _row("all", sum(counts.values(), Counter()))
    return "\n".join(aligned([("module", "mutants", *COLUMNS, "score"), *rows, total], left={0}))


def summary(result: Verdict) -> str:
    if result.outcome == KILLED:
        return f"killed by {result.killer} ({result.how})"
    if result.outcome == NOT_REACHED:
        return NOT_REACHED
    text = f"survived {result.tried} of {result.reaching} reaching tests"
    text += ", stopped at the time limit" if result.tried < result.reaching else ""
    return text + (f"; unconfirmed failures: {', '.join(result.flaky)}" if result.flaky else "")


def describe(mutant: Mutant, line: int, result: Verdict | None) -> str:
    """Formats a mutant as a diff. `line` is its line in the repository's file, which still has the
    stage guards."""
    lines = [f"{mutant.id}  {mutant.file}:{line}  {mutant.function}  ({mutant.operator})"]
    lines.append(textwrap.indent(mutant.original, "  - "))
    lines.append(textwrap.indent(mutant.mutated or "(deleted)", "  + "))
    return "\n".join([*lines, f"  {summary(result)}"] if result else lines)
