"""Runs etcd's unmodified robustness suite against raftetcd.

The suite sends traffic, injects a fault into a member, and checks all responses, watch events and
logs against its model. It uses the ports from 20000 on, and three ports that end in 2381.
"""

import re
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from socketserver import TCPServer

from book.cluster import members
from book.common import process, terminal
from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.lab.api import etcd_wrapper, go_tests
from book.lab.api.relay import Relay

PACKAGE = "go.etcd.io/etcd/tests/v3/robustness"
SUITE = "TestRobustnessExploratory"
RESULTS = BUILD / "endure" / "robustness"
FAILPOINT_PORTS = (12381, 22381, 32381)
PEER_PORTS = {20001: 20101, 20006: 20106, 20011: 20111}  # relay port: member's peer port

# This failpoint drops the connections to a member, but not those that the member opens. A member
# that keeps up through its own connections never falls far enough behind, so the suite gives up.
CUT = "blackholePeerNetwork"
FAILPOINT_TIMEOUT = "failed triggering failpoint, err: context deadline exceeded"
CHECKED = ("Linearization success", "Watch validation success", "Serializable validation success")
ERROR = re.compile(r"^ +(?!logger\.go)\w+\.go:\d+: ?(.*)$", re.MULTILINE)
PURGED = re.compile(r"open member/wal/\S+\.snap\S*: no such file or directory")


def _section(name: str, output: str) -> str:
    return output.partition(f"=== RUN   {name}\n")[2].partition("=== RUN")[0]


def _only_the_copy_failed(name: str, output: str) -> bool:
    """The suite copies the directories of running members for its report, and reports an error if
    a member deletes an old snapshot meanwhile. Returns whether that was the case's only error."""
    section = _section(name, output)
    errors = ERROR.findall(section)
    is_validated = all(text in section for text in CHECKED)
    return is_validated and bool(errors) and all(map(PURGED.fullmatch, errors))


def _partition_had_no_effect(name: str, output: str) -> bool:
    """Returns whether the case failed only because the partition had no effect, while all
    validations passed."""
    section = _section(name, output)
    return name.endswith(CUT) and all(text in section for text in (FAILPOINT_TIMEOUT, *CHECKED))


@dataclass
class Report:
    """The results so far. `passed` counts the cases by failpoint."""

    passed: Counter[str] = field(default_factory=Counter)
    failures: list[str] = field(default_factory=list)
    unpartitioned: int = 0

    def add(self, output: str) -> bool:
        """Adds the results in the suite's output. Returns whether any case has failed."""
        cases = go_tests.cases(output)
        failed = [
            name
            for name, passed in cases.items()
            if not passed and not _only_the_copy_failed(name, output)
        ]
        self.passed.update(name.rpartition("/")[2] for name in cases if name not in failed)
        failures = [name for name in failed if not _partition_had_no_effect(name, output)]
        self.unpartitioned += len(failed) - len(failures)
        self.failures += failures if cases else ["no case has run"]
        return not all(cases.values())

    def line(self) -> str:
        counts = ", ".join(f"{name} {count}" for name, count in sorted(self.passed.items()))
        more = (
            f", and {self.unpartitioned} in which the suite could not partition a member"
            if self.unpartitioned
            else ""
        )
        return f"{self.passed.total()} clusters ({counts}){more}"


class _NoFailpoints(BaseHTTPRequestHandler):
    """Responds with an empty list when the suite asks a member for its failpoints, so that the
    suite injects only external faults."""

    def log_message(self, format: str, *args: object) -> None:
        pass

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()


def _server_at(port: int) -> TCPServer:
    if port in PEER_PORTS:
        return Relay(port, PEER_PORTS[port])
    return HTTPServer(("127.0.0.1", port), _NoFailpoints)


@contextmanager
def _suite_environment(raftetcd: Path) -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="book-api-") as folder, ExitStack() as stack:
        for port in (*FAILPOINT_PORTS, *PEER_PORTS):
            try:
                server = stack.enter_context(_server_at(port))
            except OSError:
                raise Refusal(
                    f"etcd's suite needs the port {port}", "stop the process that uses it"
                ) from None
            threading.Thread(target=server.serve_forever, daemon=True).start()
            stack.callback(server.shutdown)
        # The suite reads the log at etcd's path, and sets a compaction flag that raftetcd lacks.
        etcd_wrapper.write(
            Path(folder), raftetcd, "--compaction-batch-limit", "/member/wal", PEER_PORTS
        )
        yield folder


def rounds(raftetcd: Path, only: str = "") -> Iterator[Report]:
    """Runs all scenarios repeatedly, each with a random failpoint, and yields the report after each
    pass."""
    program, package_dir = go_tests.built(PACKAGE)
    RESULTS.mkdir(parents=True, exist_ok=True)
    report = Report()
    with _suite_environment(raftetcd) as folder:
        while True:
            command = [str(program), "-bin-dir", folder, "-test.v", "-test.run", SUITE + only]
            with etcd_wrapper.without_orphans(Path(folder)):
                env = {"RESULTS_DIR": str(RESULTS)}
                done = process.run(command, cwd=package_dir, env=env, timeout=600)
            (RESULTS / "last.log").write_text(done.output, encoding="utf-8")
            if done.timed_out:
                raise Refusal("etcd's suite timed out", f"see {shown(RESULTS / 'last.log')}")
            is_explained = report.add(done.output)
            if not (done.ok or is_explained or report.failures):
                report.failures.append(re.sub(r"\s+", " ", done.tail(2)))
            yield report


def run(minutes: float) -> None:
    """Runs the suite until the time is over or a case fails."""
    with terminal.Step("Building raftetcd") as step:
        raftetcd = members.program("raftetcd", step.at)
    started, seconds = time.monotonic(), minutes * 60
    with terminal.Step("etcd's robustness suite") as step:
        for report in rounds(raftetcd):
            if report.failures or (elapsed := time.monotonic() - started) >= seconds:
                break
            step.at(elapsed, seconds, report.line())
        step.ok = not report.failures
    terminal.line(report.line())
    if report.failures:
        raise Refusal("; ".join(report.failures), f"its results are in {shown(RESULTS)}")
    terminal.good("All responses and events are consistent with etcd's model.")
