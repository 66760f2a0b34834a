"""`./book conformance`: runs generated interaction tests on our Raft core and on etcd's."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field

from book.common import terminal
from book.common.paths import BUILD, in_repository
from book.common.refusal import Refusal
from book.cpp import cmake
from book.lab.conformance import compare, coverage, peers, scenarios
from book.lab.conformance.players import Lines, Player, Transcript, text_of

BUILD_DIR = BUILD / "conformance"
BATCH = 500
SHOWN = 3  # how many differences are shrunk and reported in full


@dataclass
class Comparison:
    """The numbers of tests with equal and with different output, and a report of the
    differences."""

    same: int = 0
    different: int = 0
    report: str = ""
    covered: Counter[str] = field(default_factory=Counter)  # how often each feature occurred


def compare_tests(
    seed: int,
    count: int,
    etcd_player: Player,
    our_player: Player,
    progress: cmake.Tell | None = None,
) -> Comparison:
    """Runs `count` generated tests on both implementations."""

    def differ(tests: Sequence[Lines]) -> list[compare.Difference | None]:
        return compare.differences(tests, etcd_player, our_player)

    result = Comparison()
    log: list[str] = []

    def on_transcript(transcript: Transcript) -> None:
        result.covered += coverage.count([transcript])

    for start in range(0, count, BATCH):
        numbers = range(start, min(count, start + BATCH))
        if progress:
            progress(start, count, "test cases")
        tests = [scenarios.scenario(seed, number) for number in numbers]
        found = compare.differences(tests, etcd_player, our_player, on_transcript)
        for number, difference in zip(numbers, found):
            result.same += difference is None
            result.different += difference is not None
            if difference and len(log) < SHOWN:
                shrunk = compare.shrink(difference, differ, scenarios.fair)
                log.append(f"seed {seed}, test case {number}: {shrunk.report()}\n")
                BUILD_DIR.mkdir(parents=True, exist_ok=True)
                (BUILD_DIR / f"difference{len(log)}.txt").write_text(
                    text_of(shrunk.lines), encoding="utf-8"
                )
    hidden = result.different - len(log)
    result.report = "\n".join(log) + (f"\n… and {hidden} more differ\n" if hidden > 0 else "")
    return result


def run(seed: int, count: int) -> None:
    """Implements the command. Raises a Refusal if any test differs."""
    with terminal.Step("Building etcd's raft and ours") as step:
        try:
            etcd_player = peers.etcd()
        except peers.Absent as reason:
            raise Refusal(
                str(reason), "install Go, and make sure that it can reach its module proxy"
            ) from None
        our_player = peers.ours(step.at)
    with terminal.Step(f"Running {count} test cases on both implementations") as step:
        result = compare_tests(seed, count, etcd_player, our_player, step.at)
        step.note = f"{result.same} are the same, {result.different} differ"
    terminal.line()
    terminal.line(coverage.table(result.covered))
    if result.different:
        terminal.line()
        terminal.line(result.report.rstrip())
        raise Refusal(
            f"{result.different} of {count} test cases differ",
            f"run {in_repository(BUILD_DIR / 'difference1.txt')} with ./book scenario",
        )
