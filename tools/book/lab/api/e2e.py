"""Runs etcd's test package tests/e2e against raftetcd, on the ports from 20000 on."""

import re
import tempfile
import textwrap
import tomllib
from collections import defaultdict
from pathlib import Path

from book.cluster import members
from book.common import process, terminal
from book.common.paths import ROOT, in_repository, shown
from book.common.refusal import Refusal
from book.lab.api import etcd_wrapper, go_tests
from book.lab.cluster import etcds
from book.lab.conformance import peers

PACKAGE = "go.etcd.io/etcd/tests/v3/e2e"
TABLE = ROOT / "chapters" / "measured" / "etcd_e2e.txt"
LOGS = peers.PROGRAM.with_name("e2e")
UNEXPECTED = "FAILED WITHOUT A KNOWN REASON"
UNSERVED: dict[str, list[str]] = tomllib.loads(
    Path(__file__).with_name("unserved.toml").read_text(encoding="utf-8")
)


def failure_reason(test: str) -> str:
    """Returns why the test cannot pass, or an empty string if it must pass."""
    name = test.removeprefix("Test")
    matches = (reason for reason, names in UNSERVED.items() if re.fullmatch("|".join(names), name))
    return next(matches, "")


def table(cases: dict[str, bool], left_out: list[str], skipped: int) -> list[str]:
    """Returns the report, which lists failed cases and excluded tests by their reasons."""
    reasons = defaultdict(list)
    for name in [*left_out, *(name for name, passed in cases.items() if not passed)]:
        reasons[failure_reason(name) or UNEXPECTED].append(name.removeprefix("Test"))
    lines = [
        f"tests/e2e of etcd 3.7.5: {sum(cases.values())} cases pass, "
        f"{skipped} tests skip themselves, {sum(map(len, reasons.values()))} are listed here"
    ]
    for reason in (reason for reason in (UNEXPECTED, *UNSERVED) if reason in reasons):
        names = textwrap.wrap(", ".join(sorted(reasons[reason])), 84, break_long_words=False)
        lines += ["", f"{reason}: {len(reasons[reason])}", *(f"  {line}" for line in names)]
    return lines


def run(save: bool) -> None:
    with terminal.Step("Building raftetcd, and etcd's tools and tests") as step:
        raftetcd = members.program("raftetcd", step.at)
        program, package_dir = go_tests.built(PACKAGE)
        tools = {name: etcds.tool(name) for name in ("etcdctl", "etcdutl")}
    LOGS.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder:
        for name, path in tools.items():
            Path(folder, name).symlink_to(path)
        etcd_wrapper.write(Path(folder), raftetcd)
        command = [str(program), "-bin-dir", folder]
        listed = process.run([*command, "-test.list", "."], cwd=package_dir, timeout=60).output
        tests = re.findall(r"^Test\w+$", listed, re.MULTILINE)
        wanted, found = [test for test in tests if not failure_reason(test)], []
        with terminal.Step(f"{len(wanted)} of etcd's {len(tests)} tests") as step:
            for number, test in enumerate(wanted):
                step.at(number, len(wanted), test)
                with etcd_wrapper.without_orphans(Path(folder)):
                    found.append(
                        go_tests.run(command, package_dir, test, LOGS / f"{test}.log", 300)
                    )
    cases = {name: passed for each in found for name, passed in each.items()}
    lines = table(cases, [test for test in tests if failure_reason(test)], found.count({}))
    for text in lines:
        terminal.line(text)
    if save:
        TABLE.write_text("\n".join(lines) + "\n", encoding="utf-8")
        terminal.line(f"saved in {in_repository(TABLE)}", "dim")
    failed = [name for name, passed in cases.items() if not passed and not failure_reason(name)]
    if failed or not cases:
        raise Refusal(f"{', '.join(failed) or 'no test ran'}", f"logs are in {shown(LOGS)}")
