"""The check `porcupine`: our linearizability checker and Porcupine give the same results."""

from __future__ import annotations

import tempfile
from collections.abc import Sequence
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.conformance import histories, peers
from book.lab.conformance.histories import History

COUNT = 1000
MODULE = "github.com/anishathalye/porcupine"
VALID, INVALID = "Ok", "Illegal"  # Porcupine's words
# The least shares of all histories: for each result, and for each result among the histories in
# which a read returned the value of a write with an unknown outcome.
MIN_SHARE, MIN_UNKNOWN_SHARE = 0.25, 0.05
MAX_PRINTED = 3  # histories that a failure prints in full


def check(_: Context) -> Outcome:
    try:
        theirs = peers.built(peers.GO / "porcupine", peers.PROGRAM.with_name("porcupine"), MODULE)
    except peers.Absent as why:
        return Outcome(skipped=f"{why}, so there is no Porcupine to compare with")
    return compare(shared_build.program(stage_tree(), "linearizable"), theirs)


def compare(ours: Path, theirs: Path) -> Outcome:
    """Runs both programs on the histories of the seeds 0 to COUNT - 1."""
    generated = [histories.generate(seed) for seed in range(COUNT)]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        names = [f"{history.seed}.txt" for history in generated]
        for name, history in zip(names, generated):
            Path(scratch, name).write_text(history.text(), encoding="utf-8")
        done = process.run([theirs, *names], cwd=scratch, timeout=600)
        if not done.ok or len(done.output.split()) != COUNT:
            return broken(f"Porcupine did not check all {COUNT} histories:\n{done.tail(5)}")
        results = [_our_result(ours, Path(scratch, name)) for name in names]
    return evaluate(generated, results, done.output.split())


def _our_result(program: Path, file: Path) -> str:
    """A crash or a timeout is neither of the two results."""
    done = process.run([program, file], timeout=60)
    if done.ok and done.output == "linearizable\n":
        return VALID
    if done.code == 1 and done.output.startswith("no order explains "):
        return INVALID
    return f"exit status {done.code} ({done.tail(1)})"


def evaluate(generated: Sequence[History], ours: Sequence[str], theirs: Sequence[str]) -> Outcome:
    """Fails for each wrong result, and for each kind of history that is rare."""
    wrong: list[str] = []
    for history, our, their in zip(generated, ours, theirs):
        possible = (VALID, INVALID) if history.is_damaged else (VALID,)
        if our == their and our in possible:
            continue
        origin = "damaged" if history.is_damaged else "valid by construction"
        text = f"\n{history.text()}" if len(wrong) < MAX_PRINTED else ""
        wrong.append(f"FAILED seed {history.seed} ({origin}): ours {our}, Porcupine {their}{text}")
    counts = []
    for result, word in ((VALID, "valid"), (INVALID, "invalid")):
        found = [history for history, their in zip(generated, theirs) if their == result]
        unknown = sum(history.reads_an_unknown_write() for history in found)
        counts += [
            (f"{word} histories", len(found), MIN_SHARE),
            (f"{word} histories that read a write of unknown outcome", unknown, MIN_UNKNOWN_SHARE),
        ]
    rare = [
        f"FAILED only {count} {what}; the generator must produce {share:.0%} of {len(generated)}"
        for what, count, share in counts
        if count < share * len(generated)
    ]
    log = [*(f"{count} {what}" for what, count, _ in counts), *rare, *wrong]
    return Outcome(len(generated) - len(wrong), len(wrong) + len(rare), "\n".join(log))
