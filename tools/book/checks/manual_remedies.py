"""Runs the recovery commands of the manual, with local addresses in place of the examples."""

from __future__ import annotations

import itertools
import re
import shlex
import signal
from collections.abc import Callable

from book.checks.remedy_sandbox import (
    KEYS,
    NAMES,
    Sandbox,
    put,
    require,
    require_keys,
    wait_until,
)
from book.common.paths import ROOT
from book.lab.api import running
from book.lab.cluster import members
from book.lab.cluster.gateway import encode
from book.lab.cluster.members import Member

BACKUP = "docs/reference/backup.rst"
MAINTENANCE = "docs/reference/maintenance.rst"
RAFTETCD = "docs/reference/raftetcd.rst"
RECOVERY = "docs/reference/recovery.rst"
PAGES = (BACKUP, MAINTENANCE, RAFTETCD, RECOVERY)


def _commands(sandbox: Sandbox, page: str, title: str) -> list[str]:
    """Returns the commands of one section. Host 10.0.0.N is the Nth name of the sandbox."""
    text = (ROOT / page).read_text(encoding="utf-8")
    parts = re.split(r"^(.+)\n[-^=]{4,}$", text, flags=re.MULTILINE)
    section = re.sub(r"\\\n\s*", "", parts[parts.index(title) + 1])

    def local(url: re.Match[str]) -> str:
        name = NAMES[int(url[1][-1]) - 1] if url[1].startswith("10.") else NAMES[0]
        return sandbox.addresses[name].client if url[2] == "2379" else sandbox.addresses[name].peer

    commands = re.findall(r"^ +\$ (.+)$", section, flags=re.MULTILINE)
    return [re.sub(r"http://([\w.]+):(\d+)", local, command) for command in commands]


def _start(sandbox: Sandbox, command: str, name: str) -> Member:
    """Starts the member that a command of the manual describes."""
    program, *flags = shlex.split(command)
    member = sandbox.member(program, name, f"{name}.started")
    member.command += flags  # the last value of a flag counts
    member.start()
    return member


def raftkv_backup(sandbox: Sandbox) -> None:
    sandbox.filled("raftkv")
    save, status, restore = _commands(sandbox, BACKUP, "Backing up and restoring raftkv")
    sandbox.shell(save)
    require(f"backup: {KEYS} keys" in sandbox.shell(status), "the status has the wrong key count")
    sandbox.close()
    cluster = [sandbox.member("raftkv", name, f"{name}.new", NAMES[:3]) for name in NAMES[:3]]
    sandbox.shell(restore)
    for member in cluster[1:]:
        sandbox.shell(restore, *member.command[1:])
    sandbox.start_restored(*cluster)


def raftetcd_backup(sandbox: Sandbox) -> None:
    sandbox.filled("raftetcd")
    save, status, restore, start = _commands(sandbox, BACKUP, "Backing up and restoring raftetcd")
    sandbox.shell(save)
    output = sandbox.shell(status)
    require(f"{KEYS} keys at revision {KEYS + 1}," in output, f"wrong status: {output}")
    sandbox.close()
    sandbox.shell(restore, "--data-dir", "one.started")
    require_keys(_start(sandbox, start, "one"))


def lost_majority(sandbox: Sandbox, program: str) -> None:
    survivor = sandbox.filled(program, size=3)[2]
    require_keys(survivor)
    sandbox.close()
    output = sandbox.shell(f"{program} snapshot status", survivor.folder)
    require(re.search(rf"{KEYS} keys.* entry \d+ of term \d+", output), f"wrong status: {output}")
    commands = _commands(sandbox, RECOVERY, "Recovering from a lost quorum")
    [restore] = [command for command in commands if command.startswith(program)]
    sandbox.shell(restore)
    sandbox.start_restored(sandbox.member(program, "three", "three.new"))


def database_file(sandbox: Sandbox) -> None:
    [member] = sandbox.filled("raftetcd", "--snapshot-count", "5")
    before = set(member.folder.glob("*.snap"))
    while len(set(member.folder.glob("*.snap")) - before) < 2:
        put(member, "filler", "x")
    sandbox.close()
    [restore] = _commands(sandbox, RECOVERY, "Damage that stops the start")
    sandbox.shell(re.sub(r"[0-9a-f-]{33}\.snap", max(member.folder.glob("*.snap")).name, restore))
    sandbox.start_restored(sandbox.member("raftetcd", "one", "one.new"))


def lost_disk(sandbox: Sandbox) -> None:
    one, two, three = sandbox.filled("raftkv", size=3)
    [remove] = _commands(sandbox, RECOVERY, "Replacing a member")
    add, start, promote = _commands(sandbox, MAINTENANCE, "Adding a member")

    def listed(name: str) -> list[dict[str, str]]:
        return [each for each in one.send_request("/members") or [] if each.get("name") == name]

    def repeat(command: str, is_done: Callable[[], object]) -> None:
        """Repeats a membership change on both members, because only the leader promotes."""
        clients = itertools.cycle([one.client, two.client])

        def attempt() -> object:
            sandbox.shell(command.replace(one.client, next(clients)))
            return is_done()

        wait_until(attempt, f"{command} has taken effect")

    three.end(signal.SIGKILL)
    repeat(remove.replace("/ID", f"/{listed('three')[0]['raftID']}"), lambda: not listed("three"))
    repeat(add, lambda: listed("four"))
    four = _start(sandbox, start, "four")
    members.await_leader([four])
    promote = promote.replace("/ID", f"/{listed('four')[0]['raftID']}")
    repeat(promote, lambda: not listed("four")[0].get("isLearner"))
    require_keys(four)


def compaction(sandbox: Sandbox) -> None:
    [member] = sandbox.filled("raftetcd")
    sandbox.shell("\n".join(_commands(sandbox, MAINTENANCE, "Compacting the history")))
    old = running.post(member, "kv/range", {"key": encode("any"), "revision": KEYS})
    require("has been compacted" in str(old), f"the history is still readable: {old}")
    require_keys(member)


def quota_alarm(sandbox: Sandbox) -> None:
    [member] = sandbox.filled("raftetcd", "--quota-backend-bytes", "200000")
    request = {"key": encode("large"), "value": encode("x" * 30_000)}
    full = "database space exceeded"
    wait_until(lambda: full in str(running.post(member, "kv/put", request)), "the quota is reached")
    require("NOSPACE" in sandbox.shell("etcdctl alarm list"), "there is no alarm")
    sandbox.shell("\n".join(_commands(sandbox, MAINTENANCE, "The NOSPACE alarm")))
    require("header" in running.post(member, "kv/put", request), "puts still fail")
    require_keys(member)
