"""The check `configuration`: a real raftetcd with configuration files, JSON logs and each flag."""

import json
import re
import signal
from functools import partial
from pathlib import Path

from book.checks import code, remedies
from book.checks.outcome import Context, Outcome, combined
from book.cluster import members
from book.common import process
from book.common.paths import ROOT
from book.lab.cluster import etcds
from book.lab.cluster.gateway import encode
from book.lab.conformance import peers
from book.lab.remedies import flag_values
from book.lab.remedies.remedy_sandbox import (
    TIMEOUT,
    Sandbox,
    put,
    require,
    require_keys,
    wait_until,
)
from weave.pages import flags


def listed_flags(program: Path | str) -> set[str]:
    """Returns the flags in the --help of etcd or of one of our programs."""
    text = process.run([program, "--help"], timeout=TIMEOUT).output
    names = set(re.findall(r"^  --([a-z0-9-]+)", text, re.MULTILINE)) - {"version"}
    require("data-dir" in names, f"cannot find the flags in {program} --help")
    return names


def flags_without_a_row(etcd: Path | str) -> list[str]:
    rows = {flag.name for flag in flags.flags(ROOT)}
    return [
        f"--{name} has no row in {flags.TABLE}"
        for name in sorted(listed_flags(etcd))
        if not {name, name.removeprefix("experimental-")} & rows
    ]


def reference_page(box: Sandbox) -> None:
    """The page's rows must have the status and the text that the program prints."""
    program, table = box.programs["raftetcd"], flags.flags(ROOT)
    implemented = {flag.name for flag in table if flag.status == "implemented"}
    different = implemented ^ listed_flags(program)
    require(not different, f"the page and --help disagree about {sorted(different)}")
    others = [flag for flag in table if flag.name not in {*implemented, "feature-gates"}]
    variables = box.environment() | {flag.variable: "other" for flag in others}
    messages = process.run([program], cwd=box.folder, env=variables, timeout=TIMEOUT).output
    for flag in others:
        expected = f"ignoring {flag.variable}: {flag.text}\n"
        if flag.status == "rejected":
            expected = f"{flag.variable} is not supported: {flag.text} — {flag.remedy}\n"
        require(expected in messages, f"raftetcd does not print {expected!r}")


def file_with_json_log(box: Sandbox) -> None:
    """Uses the keys that k3s writes, in a file that was saved on Windows."""
    member, log = box.member("raftetcd", "one", "data"), box.folder / "member.json"
    file = box.folder / "etcd.yml"
    file.write_text(
        f"name: one\ndata-dir: {member.folder}\n"
        f"listen-client-urls: {member.client}\nlisten-peer-urls: {member.peer}\n"
        f"log-format: json\nlog-outputs:\n- {log}\nlogger: zap\n"
        "experimental-initial-corrupt-check: true\n"
        "experimental-watch-progress-notify-interval: 5000000000\n"
        "socket-options:\n  reuse-address: true\n  reuse-port: true\n"
        "client-transport-security:\n  cert-file: ''\n  client-cert-auth: false\n",
        encoding="utf-16",
        newline="\r\n",
    )
    member.command[1:] = ["--config-file", file, "--name", "two"]
    members.begin([member])
    put(member, "k0", "value0")
    second = box.rejected(member.command, "another process is using", file)
    require(json.loads(second)["level"] == "fatal", f"the last line is {second}")
    member.end(signal.SIGTERM)
    require(not member.log.read_bytes(), "the member has written to standard error")
    lines = [json.loads(line) for line in log.read_text(encoding="utf-8").splitlines()]
    require(lines[0]["msg"].startswith("ignoring --name: "), f"the first line is {lines[0]}")
    require(all(line["level"] and line["ts"] for line in lines), "a line lacks a field")

    log.unlink()
    survivor = member.folder.rename(box.folder / "survivor")
    box.shell("raftetcd snapshot restore", survivor, "--config-file", file)
    require(not log.exists(), "the restore has created the member's log file")


def errors_in_json(box: Sandbox) -> None:
    file = box.folder / "etcd.yml"
    file.write_text("log-format: json\nheartbeat-interval: soon\n", encoding="utf-8")
    for arguments, cause in (
        (["--config-file", str(file)], f"the settings are from {file}"),
        (["--log-format=json", "--config-file", str(box.folder / "none")], "No such file"),
        (["--log-format=json", "--feature-gates=Typo=true"], "unknown feature gate"),
        (["--log-format=json", "--log-outputs", str(box.folder)], "Is a directory"),
    ):
        command = box.member("raftetcd", "one", "data").command + arguments
        line = box.rejected(command, cause, box.folder)
        require(json.loads(line)["level"] == "fatal", f"the last line is {line}")


def largest_request(box: Sandbox) -> None:
    """A request at the ceiling of --max-request-bytes must reach a member that was down."""
    names = ("one", "two", "three")
    cluster = [box.member("raftetcd", name, f"{name}.data", names) for name in names]
    for member in cluster:
        member.command += ["--max-request-bytes", "100000000", "--election-timeout", "3000"]
    members.begin(cluster)
    status = cluster[0].send_request("/status")
    late = cluster[1 if status and status["lead"] == status["id"] else 0]
    late.end(signal.SIGTERM)
    writer = cluster[2]
    put(writer, "large", "x" * ((32 << 20) - 100))
    put(writer, "k0", "value0")
    request = json.dumps({"key": encode("k0"), "serializable": True})
    for _ in ("from the leader", "from its own disk"):
        late.start()
        wait_until(
            lambda: (late.send_request("/v3/kv/range", "POST", request) or {}).get("kvs"), "k0"
        )
        require_keys(late, 1)
        late.end(signal.SIGKILL)


def check(context: Context) -> Outcome:
    scenarios = (reference_page, file_with_json_log, errors_in_json, largest_request)
    programs = {"raftetcd": code.program("raftetcd")}
    outcome = remedies.run(programs, {scenario.__name__: scenario for scenario in scenarios})
    try:
        programs["etcd"] = Path(etcds.build_from_source(etcds.VERSIONS[-1]))
    except peers.Absent as reason:
        outcome.skip_test(f"no etcd to compare the values of flags with: {reason}")
        return outcome
    compare = partial(flag_values.values_that_etcd_accepts, every_source=context.named)
    values = remedies.run(programs, {"values_that_etcd_accepts": compare})
    return combined([outcome, values])
