"""Compares raftetcd with every available version of etcd. The check `api` uses these scenarios, and
`./book conformance --api` adds the newest etcdctl and etcd's own test suite."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from book.cluster import members, stock_etcd
from book.common import terminal
from book.common.paths import ROOT, in_repository, shown
from book.common.refusal import Refusal
from book.lab.api import commands, common_suite, corner_cases, files, histories
from book.lab.cluster import etcds
from book.lab.conformance import peers

TABLE = ROOT / "chapters" / "measured" / "etcd_tests.txt"
Scenario = Callable[[], Iterator[str]]  # yields the differences


@dataclass(frozen=True)
class Etcd:
    """One version of etcd, and the tools to use with it."""

    version: str
    server: str
    etcdctl: str
    restorer: str


def scenarios(
    etcd: Etcd, raftetcd: Path, replay: Path, seed: int, count: int
) -> dict[str, Scenario]:
    both = (etcd.server, etcd.etcdctl)
    found: dict[str, Scenario] = {
        f"{count:,} requests": partial(histories.compare_responses, *both, raftetcd, seed, count),
        "its log": partial(histories.compare_replay, *both, replay, seed, count),
        "files, both ways": partial(files.differences, *both, etcd.restorer, raftetcd, seed),
    }
    # The gateway of etcd 3.4 and 3.5 uses a different JSON parser.
    if not etcd.version.startswith(("3.4", "3.5")):
        found["corner cases of JSON"] = partial(corner_cases.differences, etcd.server, raftetcd)
    return found


def etcdctl_scenario(etcd: Etcd, raftetcd: Path) -> dict[str, Scenario]:
    scenario = partial(commands.differences, etcd.server, etcd.etcdctl, raftetcd)
    return {f"{len(commands.SCRIPT)} lines of etcdctl": scenario}


def differences(scenario: Scenario) -> list[str]:
    try:
        return list(scenario())
    except Refusal as refusal:
        return [str(refusal)]


def run(seed: int, count: int, save: bool) -> None:
    debian = stock_etcd.programs()
    if not debian:
        raise Refusal(
            "etcd is not installed, and its Debian package is unavailable",
            "put an etcd binary on your PATH",
        )
    with terminal.Step("Building raftetcd, and etcd's servers and tools") as step:
        raftetcd, replay = (members.program(name, step.at) for name in ("raftetcd", "replay"))
        try:
            tools = etcds.tool("etcdctl"), etcds.tool("etcdutl")
            later = [
                Etcd(version, etcds.build_from_source(version), *tools)
                for version in etcds.GO_MOD_FILES
            ]
        except peers.Absent as reason:
            raise Refusal(
                str(reason), "`./book test --only api` needs only Debian's etcd"
            ) from None
    versions = [Etcd(etcds.version_of(debian[0]), *debian, debian[1]), *later]
    problems = []
    for etcd in versions:
        todo = scenarios(etcd, raftetcd, replay, seed, count)
        todo |= etcdctl_scenario(etcd, raftetcd) if etcd in (versions[0], versions[-1]) else {}
        for name, scenario in todo.items():
            with terminal.Step(f"etcd {etcd.version}: {name}") as step:
                found = differences(scenario)
                step.ok = not found
            problems += [f"etcd {etcd.version}: {text}" for text in found]
    problems += _run_etcd_tests(raftetcd, tools[0], etcds.build_from_source("3.6"), save)
    if problems:
        raise Refusal(
            "\n".join(problems), f"logs of etcd's tests are in {shown(peers.PROGRAM.parent)}"
        )
    terminal.good("raftetcd's responses match etcd's.")


def _run_etcd_tests(raftetcd: Path, etcdctl: str, etcd: str, save: bool) -> list[str]:
    with terminal.Step("etcd's own tests"):
        rows = dict(common_suite.run(raftetcd, etcdctl, etcd))
    rows["all"] = {name: passed for cases in rows.values() for name, passed in cases.items()}
    lines = [f"{'tests/common of etcd 3.7.5':<40}{'cases':>6}{'passed':>8}"]
    lines += [
        f"{name:<40}{len(cases_of_row):>6}{sum(cases_of_row.values()):>8}"
        for name, cases_of_row in rows.items()
    ]
    for text in lines:
        terminal.line(text)
    if save:
        TABLE.write_text("\n".join(lines) + "\n", encoding="utf-8")
        terminal.line(f"saved in {in_repository(TABLE)}", "dim")
    return [f"{name} fails" for name, passed in rows["all"].items() if not passed]
