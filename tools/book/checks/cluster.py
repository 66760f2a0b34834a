"""Checks of real members: faults while clients write, upgrades, and a witness among etcds."""

from collections.abc import Sequence
from functools import partial
from itertools import product
from pathlib import Path
from typing import Any

from book.checks import code, python_tests
from book.checks.outcome import Context, Outcome, combined
from book.cluster import members, stock_etcd
from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.cluster import (
    endurance,
    etcd_updates,
    etcds,
    hashkv,
    localhost,
    mixed_witness,
    older,
    release_update,
    witness_snapshot,
)
from book.lab.cluster.clients import KvConnection
from book.lab.conformance import peers

KILLS = 50


def check(_: Context) -> Outcome:
    """Runs the tests of real raftkv processes, and then kills members while clients write."""
    raftkv, checker = map(code.unoptimised_program, ("raftkv", "linearizable"))
    tests = python_tests.raftkv_tests(raftkv)
    report = _run_faults(endurance.System(raftkv), ("kill", "pause"), checker)
    problems = [*report.violations, *([] if report.acknowledged else ["no write succeeded"])]
    log = "\n".join([report.line(), *problems])
    return combined([tests, Outcome(0 if problems else report.injections, len(problems), log)])


def outages_check(_: Context) -> Outcome:
    """Injects every kind of fault, or is skipped if disks and networks cannot be created. As a
    control, members whose fsync does nothing must be caught losing data."""
    raftkv, checker = code.program("raftkv"), code.program("linearizable")
    try:
        report = _run_faults(endurance.System(raftkv), endurance.FAULTS, checker)
        control = _run_faults(endurance.System(raftkv, _without_fsync), ("power",), checker)
    except Refusal as refusal:
        return Outcome(skipped=str(refusal))
    problems = [
        *report.violations,
        *([] if control.violations else ["members that never sync lost nothing"]),
    ]
    log = [report.line(), f"members that never sync: {'; '.join(control.violations)}", *problems]
    return Outcome(0 if problems else report.injections, len(problems), "\n".join(log))


def _without_fsync(program: Path, *arguments: Any) -> list[members.Member]:
    """Like `members.of`, but preloads a library in which fsync and fdatasync do nothing."""
    stub = 'extern "C" int {}(int) {{ return 0; }}\n'
    source = BUILD / "endure" / "forgetful.cpp"
    source.parent.mkdir(parents=True, exist_ok=True)
    source.write_text(stub.format("fsync") + stub.format("fdatasync"), encoding="utf-8")
    library = source.with_suffix(".so")
    done = process.run(["g++", "-shared", "-fPIC", "-o", library, source], timeout=60)
    if not done.ok:
        raise RuntimeError(done.output)
    found = members.of(program, *arguments)
    for member in found:
        member.command[:0] = ["env", f"LD_PRELOAD={library}"]
    return found


def _run_faults(system: endurance.System, names: Sequence[str], checker: Path) -> endurance.Report:
    with endurance.fault_rounds(system, names, 1, checker) as run_round:
        report = run_round()
        while not report.violations and report.injections < KILLS:
            report = run_round()
    return report


def update_check(_: Context) -> Outcome:
    """Upgrades a cluster from the first release of raftkv to the current code."""
    old = older.program()
    if not old:
        return Outcome(
            skipped=f"this clone lacks commit {older.FIRST[:8]}, which is needed to build the "
            "older program"
        )
    problems = release_update.verify_first_release(old, code.program("raftkv"))
    return Outcome(0 if problems else 1, len(problems), "\n".join(problems))


def release_update_check(_: Context) -> Outcome:
    """Today's raftkv and raftetcd take over the clusters and directories of earlier releases."""
    outcome, problems = Outcome(), []
    programs = {"raftkv": KvConnection, "raftetcd": etcds.EtcdConnection}
    runs = list(product(older.SINCE_SECOND, programs.items()))
    for commit, (name, opener) in runs:
        old = older.unoptimised_program(commit, name)
        if not old:
            return Outcome(skipped=f"this clone lacks commit {commit[:8]}")
        new = shared_build.program(stage_tree(), name)
        found = release_update.verify_release(old, new, opener, commit != older.SECOND)
        if commit == older.FOURTH:
            found += release_update.verify_fourth_release(old, new, opener)
        if commit == older.COMMITS["1.2.0"] and localhost.is_available():
            found += release_update.verify_localhost(old, new, opener)
        elif commit == older.COMMITS["1.2.0"]:
            outcome.skip_test(f"{name} at localhost: needs the address ::1 and `unshare -rm`")
        problems += [f"{commit[:8]}: {problem}" for problem in found]
    outcome.passed, outcome.failed = 0 if problems else len(runs), len(problems)
    outcome.log += "\n".join(problems)
    return outcome


def witness_check(_: Context) -> Outcome:
    """Runs a witness in a cluster of each available etcd version, and during a rolling upgrade."""
    found = stock_etcd.programs()
    if not found:
        return Outcome(skipped="etcd is not installed, and its Debian package is unavailable")
    etcd, etcdctl = found
    witness = code.program("raftwitness")
    code.program("raftkv")  # the scenario checks that raftkv cannot join
    outcome = Outcome()
    versions = {etcds.version_of(etcd): etcd}
    for version in etcds.GO_MOD_FILES:
        try:
            versions[version] = etcds.build_from_source(version)
        except peers.Absent as reason:
            outcome.skip_test(f"no etcd {version}: {reason}")
    scenarios = {
        version: partial(mixed_witness.run, program) for version, program in versions.items()
    }
    scenarios["of Debian, of five members"] = partial(witness_snapshot.run, etcd)
    if len(versions) > 1:
        scenarios["from version to version"] = partial(etcd_updates.run, versions)
    for name, scenario in scenarios.items():
        problems = scenario(witness, etcdctl)
        outcome.passed += not problems
        outcome.failed += len(problems)
        outcome.log += "".join(f"etcd {name}: {text}\n" for text in problems)
    return outcome


def hashkv_check(context: Context) -> Outcome:
    """Checks that a real etcd computes the store hashes that our tests expect."""
    found = stock_etcd.programs()
    if not found:
        return Outcome(skipped="etcd is not installed, and its Debian package is unavailable")
    problems = hashkv.compare(*found, context.rewrite)
    return Outcome(0 if problems else 1, len(problems), "\n".join(problems))
