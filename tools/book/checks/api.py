"""Checks that compare raftetcd with real etcd releases, run client libraries, and inject faults."""

from functools import partial

from book.checks import code, configuration
from book.checks.outcome import Context, Outcome
from book.cluster import stock_etcd
from book.lab.api import comparison, converting, libraries, monitoring, restarts
from book.lab.api.comparison import Etcd
from book.lab.cluster import endurance, etcds
from book.lab.conformance import peers

REQUESTS = 400
PAGES = (monitoring.MANUAL,)


def check(_: Context) -> Outcome:
    """Compares raftetcd with each etcd version, using Debian's etcdctl; `./book conformance --api`
    also uses the newest etcdctl. Later versions restore with etcdutl, because etcd 3.6 and later
    cannot start from a directory that Debian's etcdctl restored."""
    found = stock_etcd.programs()
    if not found:
        return Outcome(skipped="etcd is not installed, and its Debian package is unavailable")
    etcd, etcdctl = found
    raftetcd, replay = code.program("raftetcd"), code.program("replay")
    outcome = Outcome()
    versions = [Etcd(etcds.version_of(etcd), etcd, etcdctl, etcdctl)]
    for version in etcds.GO_MOD_FILES:
        try:
            versions.append(
                Etcd(version, etcds.build_from_source(version), etcdctl, etcds.tool("etcdutl"))
            )
        except peers.Absent as reason:
            outcome.skip_test(f"no etcd {version}: {reason}")
    for seed, each in enumerate(versions, 1):
        stories = comparison.scenarios(each, raftetcd, replay, seed, REQUESTS)
        converter = converting.Converter(each.server, each.etcdctl, raftetcd)
        stories |= converting.scenarios(each.version, converter)
        if each is versions[0]:
            stories |= comparison.etcdctl_scenario(each, raftetcd)
            stories["a restart"] = partial(restarts.differences, raftetcd)
            stories["a new member"] = partial(restarts.stale_reads_after_join, raftetcd)
            stories["no leader"] = partial(restarts.stale_reads_after_leaderless_join, raftetcd)
            stories["the metrics"] = partial(monitoring.differences, raftetcd)
        missing = configuration.flags_without_a_row(each.server)
        outcome.passed += not missing
        outcome.failed += len(missing)
        outcome.log += "".join(f"etcd {each.version}: {text}\n" for text in missing)
        for name, scenario in stories.items():
            problems = comparison.differences(scenario)
            outcome.passed += not problems
            outcome.failed += len(problems)
            outcome.log += "".join(f"etcd {each.version}, {name}: {text}\n" for text in problems)
    return outcome


def clients_check(context: Context) -> Outcome:
    outcome, raftetcd = Outcome(), code.program("raftetcd")
    for name, fetch in (libraries.ALL if context.named else libraries.QUICK_TO_FETCH).items():
        try:
            problems = comparison.differences(partial(libraries.differences, fetch(), raftetcd))
        except peers.Absent as reason:
            outcome.skip_test(f"{name} is unavailable: {reason}")
            continue
        outcome.passed += not problems
        outcome.failed += len(problems)
        outcome.log += "".join(f"{name}: {text}\n" for text in problems)
    if not outcome.passed and not outcome.failed:
        return Outcome(skipped="no registry can be reached", log=outcome.log)
    return outcome


def faults_check(_: Context) -> Outcome:
    system = endurance.raftetcd_system(code.program("raftetcd"))
    checker = code.program("linearizable")
    with endurance.fault_rounds(system, ("kill", "pause", "wipe"), 1, checker) as run_round:
        report = run_round()
    problems = [*report.violations, *([] if report.acknowledged else ["no write succeeded"])]
    problems += [f"no {name}" for name in ("events", "keep-alives") if not report.counts[name]]
    return Outcome(
        0 if problems else report.injections, len(problems), "\n".join([report.line(), *problems])
    )
