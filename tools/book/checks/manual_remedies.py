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


def _commands(box: Sandbox, page: str, title: str) -> list[str]:
    """Returns the commands of one section. Host 10.0.0.N is the Nth name of the sandbox."""
    text = (ROOT / page).read_text(encoding="utf-8")
    parts = re.split(r"^(.+)\n[-^=]{4,}$", text, flags=re.MULTILINE)
    section = re.sub(r"\\\n\s*", "", parts[parts.index(title) + 1])

    def local(url: re.Match[str]) -> str:
        name = NAMES[int(url[1][-1]) - 1] if url[1].startswith("10.") else NAMES[0]
        return box.places[name].client if url[2] == "2379" else box.places[name].peer

    commands = re.findall(r"^ +\$ (.+)$", section, flags=re.MULTILINE)
    return [re.sub(r"http://([\w.]+):(\d+)", local, command) for command in commands]


def _start(box: Sandbox, command: str, name: str) -> Member:
    """Starts the member that a command of the manual describes."""
    program, *flags = shlex.split(command)
    member = box.member(program, name, f"{name}.started")
    member.command += flags  # the last value of a flag counts
    member.start()
    return member


def raftkv_backup(box: Sandbox) -> None:
    box.filled("raftkv")
    save, status, restore = _commands(box, BACKUP, "Backing up and restoring raftkv")
    box.shell(save)
    require(f"backup: {KEYS} keys" in box.shell(status), "the status has the wrong key count")
    box.close()
    cluster = [box.member("raftkv", name, f"{name}.new", NAMES[:3]) for name in NAMES[:3]]
    box.shell(restore)
    for member in cluster[1:]:
        box.shell(restore, *member.command[1:])
    box.start_restored(*cluster)


def raftetcd_backup(box: Sandbox) -> None:
    box.filled("raftetcd")
    save, status, restore, start = _commands(box, BACKUP, "Backing up and restoring raftetcd")
    box.shell(save)
    output = box.shell(status)
    require(f"{KEYS} keys at revision {KEYS + 1}," in output, f"wrong status: {output}")
    box.close()
    box.shell(restore, "--data-dir", "one.started")
    require_keys(_start(box, start, "one"))


def lost_majority(box: Sandbox, program: str) -> None:
    survivor = box.filled(program, size=3)[2]
    require_keys(survivor)
    box.close()
    output = box.shell(f"{program} snapshot status", survivor.folder)
    require(re.search(rf"{KEYS} keys.* entry \d+ of term \d+", output), f"wrong status: {output}")
    commands = _commands(box, RECOVERY, "Recovering from a lost quorum")
    [restore] = [command for command in commands if command.startswith(program)]
    box.shell(restore)
    box.start_restored(box.member(program, "three", "three.new"))


def database_file(box: Sandbox) -> None:
    [member] = box.filled("raftetcd", "--snapshot-count", "5")
    before = set(member.folder.glob("*.snap"))
    while len(set(member.folder.glob("*.snap")) - before) < 2:
        put(member, "filler", "x")
    box.close()
    [restore] = _commands(box, RECOVERY, "Damage that stops the start")
    box.shell(re.sub(r"[0-9a-f-]{33}\.snap", max(member.folder.glob("*.snap")).name, restore))
    box.start_restored(box.member("raftetcd", "one", "one.new"))


def lost_disk(box: Sandbox) -> None:
    one, two, three = box.filled("raftkv", size=3)
    [remove] = _commands(box, RECOVERY, "Replacing a member")
    add, start, promote = _commands(box, MAINTENANCE, "Adding a member")

    def listed(name: str) -> list[dict[str, str]]:
        return [each for each in one.send_request("/members") or [] if each.get("name") == name]

    def repeat(command: str, is_done: Callable[[], object]) -> None:
        """Repeats a membership change on both members, because only the leader promotes."""
        clients = itertools.cycle([one.client, two.client])

        def attempt() -> object:
            box.shell(command.replace(one.client, next(clients)))
            return is_done()

        wait_until(attempt, f"{command} has taken effect")

    three.end(signal.SIGKILL)
    repeat(remove.replace("/ID", f"/{listed('three')[0]['raftID']}"), lambda: not listed("three"))
    repeat(add, lambda: listed("four"))
    four = _start(box, start, "four")
    members.await_leader([four])
    promote = promote.replace("/ID", f"/{listed('four')[0]['raftID']}")
    repeat(promote, lambda: not listed("four")[0].get("isLearner"))
    require_keys(four)


def compaction(box: Sandbox) -> None:
    [member] = box.filled("raftetcd")
    box.shell("\n".join(_commands(box, MAINTENANCE, "Compacting the history")))
    old = running.post(member, "kv/range", {"key": encode("any"), "revision": KEYS})
    require("has been compacted" in str(old), f"the history is still readable: {old}")
    require_keys(member)


def quota_alarm(box: Sandbox) -> None:
    [member] = box.filled("raftetcd", "--quota-backend-bytes", "200000")
    request = {"key": encode("large"), "value": encode("x" * 30_000)}
    full = "database space exceeded"
    wait_until(lambda: full in str(running.post(member, "kv/put", request)), "the quota is reached")
    require("NOSPACE" in box.shell("etcdctl alarm list"), "there is no alarm")
    box.shell("\n".join(_commands(box, MAINTENANCE, "The NOSPACE alarm")))
    require("header" in running.post(member, "kv/put", request), "puts still fail")
    require_keys(member)
