"""Gives each implemented flag unusual values, and compares raftetcd with a real etcd.

The flags and their kinds come from the flag table, so a new flag is covered without a change here.
raftetcd must start with every value with which etcd starts, unless the manual lists its message.
"""

import http.client
import json
import re
import shutil
import signal
import time
from collections.abc import Iterator
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from book.cluster.members import Address, Member
from book.common.paths import ROOT
from book.lab.remedies.remedy_sandbox import TIMEOUT, Sandbox, require
from weave.pages import flags
from weave.pages.flags import Flag

PAGE = "docs/reference/flags.rst"
SOURCES = ("flag", "variable", "file")
ETCD_TIMEOUT = 5.0  # seconds; with some values, etcd neither exits nor serves
HUNDREDS = ("+100", "0x64", "0144", "0o144", "0b1100100", "1_00")
VALUES = {
    "Number": ("0", "1", "-1", *HUNDREDS, str(2**32), str(2**63 - 1)),
    "Bool": ("1", "t", "T", "TRUE", "True", "0", "f", "F", "FALSE", "False"),
    "Duration": ("0", "-0", "-5s", "+1h.5m", "1.s", "1ns", "500µs", "500μs", "2000000h"),
    "Text": ("", "x", "-x", 'A "b\\', ","),
}
FILE_VALUES = VALUES | {
    "Number": (*VALUES["Number"], "1e2", "100.0", "099"),
    "Bool": ("y", "Yes", "ON", "TRUE", "n", "No", "OFF", "False"),
    "Duration": ("0", "-5", "1", "+5_000_000_000", "5e9", "0x100000000"),
}
# {url} is an address that the test has reserved for the flag.
URLS = ("{URL}", " {url} ", "{url},{url}", "{url}?a", "{url}/")
MORE_VALUES = {
    "auth-token": ("simple,a=b",),
    "auto-compaction-retention": ("0", "+1", "010", *VALUES["Duration"]),
    "cors": ("HTTP://a:1", "http://*.a:1"),
    "feature-gates": (" AllAlpha = T ,", "PriorityRequest=1,PriorityRequest=0"),
    "initial-cluster": ("one={URL}", ",one= {url},"),
    "log-level": ("INFO", "Warning", "DPANIC"),
    "log-outputs": ("file://{folder}/log",),
    "metrics": ("Extensive",),
}
# `observe` shows the effect of these flags.
OBSERVABLE = (
    "enable-grpc-gateway",
    "host-whitelist",
    "initial-cluster-token",
    "max-learners",
    "max-txn-ops",
    "quota-backend-bytes",
)


@dataclass(frozen=True)
class Case:
    flag: Flag
    value: str
    source: str

    def __str__(self) -> str:
        return f"{self.flag.name}={self.value!r} as a {self.source}"


def cases(every_source: bool) -> Iterator[Case]:
    """Unless `every_source` is set, the three sources take turns."""
    implemented = [flag for flag in flags.flags(ROOT) if flag.status == "implemented"]
    for row, flag in enumerate(implemented):
        for turn, source in enumerate(SOURCES):
            values = (FILE_VALUES if source == "file" else VALUES)[flag.kind]
            if flag.name.endswith("-urls"):  # an empty list could select the default ports
                values = URLS
            for number, value in enumerate(values + MORE_VALUES.get(flag.name, ())):
                if every_source or (row + number) % len(SOURCES) == turn:
                    yield Case(flag, value, source)


def listed_messages() -> list[str]:
    """Returns the messages in the manual's table of the values that stay rejected."""
    text = (ROOT / PAGE).read_text(encoding="utf-8")
    section = text.partition(".. _rejected-values:")[2].partition("Ignored flags")[0]
    return re.findall(r"^   \* - ``(.+)``$", section, re.MULTILINE)


def command_for(program: Path, case: Case, box: Sandbox, folder: Path) -> list[str | Path]:
    own, name = box.addresses["one"], case.flag.name
    settings = {
        "name": "one",
        "data-dir": "data",
        "listen-client-urls": own.client,
        "advertise-client-urls": own.client,
        "listen-peer-urls": own.peer,
        "initial-advertise-peer-urls": own.peer,
        "heartbeat-interval": "10",
        "election-timeout": "500",
    }
    url = settings.pop(name, own.peer if name == "initial-cluster" else box.addresses["two"].client)
    value = case.value.format(url=url, URL=url.upper(), folder=folder)
    start: list[str | Path] = ["env", "-C", folder]
    if case.source == "file":
        settings[name] = json.dumps(value) if case.flag.kind == "Text" else value
        text = "".join(f"{key}: {each}\n" for key, each in settings.items())
        (folder / "etcd.yml").write_text(text, encoding="utf-8")
        return [*start, program, "--config-file", "etcd.yml"]
    others = [f"--{key}={each}" for key, each in settings.items()]
    if case.source == "variable":
        return [*start, f"{case.flag.variable}={value}", program, *others]
    words = [f"--{name}={value}"] if case.flag.kind == "Bool" else [f"--{name}", value]
    return [*start, program, *others, *words]


def request(address: Address, path: str, body: object = None) -> tuple[int, Any]:
    """Returns the HTTP status, and the JSON response of a call that has succeeded."""
    with closing(http.client.HTTPConnection(address.host, address.port, timeout=2)) as link:
        if body is None:
            link.request("GET", path)
        else:
            link.request("POST", path, json.dumps(body))
        response = link.getresponse()
        return response.status, json.load(response) if response.status == 200 else {}


def serves(member: Member, address: Address, seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while member.is_up and time.monotonic() < deadline:
        with suppress(OSError, http.client.HTTPException):
            if request(address, "/version")[0] in (200, 421):
                return True
        time.sleep(0.02)
    return False


def observe(box: Sandbox) -> dict[str, object]:
    own = box.addresses["one"]
    code, status = request(own, "/v3/maintenance/status", {})
    seen: dict[str, object] = {
        "status": code,
        "cluster ID": status.get("header", {}).get("cluster_id"),
        "quota": max(int(status.get("dbSizeQuota", 0)), 0),
    }
    for size in (1, 100, 101):
        reads = [{"requestRange": {"key": "YQ=="}}] * size
        seen[f"{size} operations"] = request(own, "/v3/kv/txn", {"success": reads})[0]
    for name in ("three", "four"):
        learner = {"peerURLs": [box.addresses[name].peer], "isLearner": True}
        seen[f"learner {name}"] = request(own, "/v3/cluster/member/add", learner)[0]
    return seen


def trial(box: Sandbox, program: str, case: Case) -> dict[str, object] | str:
    """Returns what a member does with the value, or its last log line if it does not serve."""
    folder, own = box.folder / "trial", box.addresses["one"]
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    command = command_for(box.programs[program], case, box, folder)
    member = Member("output", folder / "data", own.client, own.peer, command)
    http_address = box.addresses["two"] if case.flag.name == "listen-client-http-urls" else own
    member.start()
    try:
        if serves(member, http_address, ETCD_TIMEOUT if program == "etcd" else TIMEOUT):
            return observe(box) if case.flag.name in OBSERVABLE else {}
        return member.log.read_text(encoding="utf-8").strip().rpartition("\n")[2]
    finally:
        member.end(signal.SIGKILL)


def difference(box: Sandbox, case: Case, listed: list[str]) -> str:
    """Starts etcd only if its result can matter."""
    ours = trial(box, "raftetcd", case)
    if ours == {} or (isinstance(ours, str) and any(each in ours for each in listed)):
        return ""
    theirs = trial(box, "etcd", case)
    if isinstance(theirs, str) or ours == theirs:
        return ""
    return f"\n  {case}: raftetcd gives {ours}, but etcd {theirs or 'starts'}"


def values_that_etcd_accepts(box: Sandbox, every_source: bool) -> None:
    plain = Case(Flag("name", "implemented", "", "", ()), "one", "flag")
    require(trial(box, "etcd", plain) == {}, "etcd does not start with the usual flags")
    listed = listed_messages()
    differences = "".join(difference(box, case, listed) for case in cases(every_source))
    require(not differences, differences)
