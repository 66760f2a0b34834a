"""Compares our implementation with etcd's: the Raft core, the file formats and the transport.

The core runs a fixed set of generated interaction tests, and also etcd's own interaction tests,
whose results the manual reports."""

from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common.paths import in_repository
from book.lab.conformance import comparison, coverage, files, peers, scripts, transport

SEED, COUNT = 1, 2000
SCRIPT_COUNT = 60
MESSAGE_COUNT = 20_000


def check(context: Context) -> Outcome:
    try:
        etcd = peers.etcd()
    except peers.Absent as why:
        return Outcome(skipped=f"{why}, so there is no etcd to compare with")
    ours = peers.ours()
    result = comparison.compare_tests(SEED, COUNT, etcd, ours)
    if (compared := result.same + result.different) != COUNT:
        return broken(f"only {compared} of {COUNT} test cases were run")
    problems = _scripts(Path(ours.command[0]), context.rewrite)
    problems += [f"no test case covered {word}" for word in coverage.missing(result.covered)]
    log = "\n".join([result.report, *problems, coverage.table(result.covered)]).strip()
    return Outcome(result.same, result.different + len(problems), log)


def files_check(_: Context) -> Outcome:
    """Checks that etcd and our code write identical files, and that each reads the other's."""
    try:
        etcd_program = files.etcd()
    except peers.Absent as why:
        return Outcome(skipped=f"{why}, so there are no etcd files to compare with")
    ours = files.ours()
    differences = {seed: files.compare(seed, etcd_program, ours) for seed in range(SCRIPT_COUNT)}
    problems = [
        f"story {seed}: {difference}" for seed, difference in differences.items() if difference
    ]
    return Outcome(SCRIPT_COUNT - len(problems), len(problems), "\n".join(problems))


def transport_check(_: Context) -> Outcome:
    """Sends messages to a peer that uses etcd's own transport and echoes them."""
    try:
        etcd_program = peers.server_program("peer")
    except peers.Absent as why:
        return Outcome(skipped=f"{why}, so there is no etcd peer to connect to")
    problems = transport.check_round_trip(etcd_program, MESSAGE_COUNT)
    return Outcome(1 - bool(problems), int(bool(problems)), problems)


def _scripts(program: Path, rewrite: bool) -> list[str]:
    """Runs etcd's own interaction tests, and returns the problems with them or their report."""
    outcomes = {f.name: scripts.outcome(program, f) for f in scripts.etcd_test_files(peers.GO)}
    if problems := [f"{name}: {error}" for name, error in outcomes.items() if error]:
        return problems
    report = scripts.report(outcomes)
    if rewrite:
        scripts.REPORT.write_text(report, encoding="utf-8")
    if scripts.REPORT.read_text(encoding="utf-8") == report:
        return []
    remedy = "./book test --only conformance --rewrite"
    return [f"{in_repository(scripts.REPORT)} is out of date — {remedy}"]
