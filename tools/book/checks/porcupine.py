"""The check `porcupine`: our linearizability checker and Porcupine give the same results."""

import tempfile
from collections.abc import Sequence
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.conformance import histories, peers
from book.lab.conformance.histories import History

COUNT = 10_000
MODULE = "github.com/anishathalye/porcupine"
VALID, INVALID = "Ok", "Illegal"  # Porcupine's words
# The least shares of all histories, for each result: overall, with a read that returned the value
# of a write with an unknown outcome, and with a compare-and-swap.
MIN_SHARE, MIN_UNKNOWN_SHARE, MIN_SWAP_SHARE = 0.25, 0.05, 0.1
MAX_PRINTED = 3  # histories that a failure prints in full


def check(_: Context) -> Outcome:
    try:
        porcupine = peers.built(
            peers.GO / "porcupine", peers.PROGRAM.with_name("porcupine"), MODULE
        )
    except peers.Absent as why:
        return Outcome(skipped=f"{why}, so there is no Porcupine to compare with")
    return compare(shared_build.program(stage_tree(), "linearizable"), porcupine)


def compare(ours: Path, porcupine: Path) -> Outcome:
    """Runs both programs on the histories of the seeds 0 to COUNT - 1."""
    generated = [histories.generate(seed) for seed in range(COUNT)]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        names = [f"{history.seed}.txt" for history in generated]
        for name, history in zip(names, generated):
            Path(scratch, name).write_text(history.text(), encoding="utf-8")
        done = process.run([porcupine, *names], cwd=scratch, timeout=600)
        if not done.ok or len(done.output.split()) != COUNT:
            return broken(f"Porcupine did not check all {COUNT} histories:\n{done.tail(5)}")
        results = process.run([ours, *names], cwd=scratch, timeout=600)
    lines = results.output.splitlines()
    if results.code not in (0, 1) or len(lines) != COUNT:
        return broken(f"our checker did not check all {COUNT} histories:\n{results.tail(5)}")
    return evaluate(generated, [_our_result(line) for line in lines], done.output.split())


def _our_result(line: str) -> str:
    if line.startswith("no order explains "):
        return INVALID
    return VALID if line == "linearizable" else line


def evaluate(
    generated: Sequence[History], ours: Sequence[str], their_results: Sequence[str]
) -> Outcome:
    """Fails for each wrong result, and for each kind of history that is rare."""
    problems: list[str] = []
    for history, our_result, their_result in zip(generated, ours, their_results):
        possible = (VALID, INVALID) if history.is_damaged else (VALID,)
        if our_result == their_result and our_result in possible:
            continue
        origin = "damaged" if history.is_damaged else "valid by construction"
        text = f"\n{history.text()}" if len(problems) < MAX_PRINTED else ""
        problems.append(
            f"FAILED seed {history.seed} ({origin}): "
            f"ours {our_result}, Porcupine {their_result}{text}"
        )
    counts = []
    for result, word in ((VALID, "valid"), (INVALID, "invalid")):
        found = [
            history
            for history, their_result in zip(generated, their_results)
            if their_result == result
        ]
        unknown = sum(history.reads_an_unknown_write() for history in found)
        swaps = sum(any(o.expected for o in history.operations) for history in found)
        counts += [
            (f"{word} histories with a compare-and-swap", swaps, MIN_SWAP_SHARE),
            (f"{word} histories", len(found), MIN_SHARE),
            (f"{word} histories that read a write of unknown outcome", unknown, MIN_UNKNOWN_SHARE),
        ]
    rare = [
        f"FAILED only {count} {label}; the generator must produce {share:.0%} of {len(generated)}"
        for label, count, share in counts
        if count < share * len(generated)
    ]
    log = [*(f"{count} {label}" for label, count, _ in counts), *rare, *problems]
    return Outcome(len(generated) - len(problems), len(problems) + len(rare), "\n".join(log))
