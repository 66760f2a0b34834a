"""Runs the recovery commands of the manual, with local addresses in place of the examples."""

import itertools
import json
import re
import shlex
import shutil
import signal
from collections.abc import Callable
from pathlib import Path

from book.cluster import members
from book.cluster.members import Member
from book.common import process
from book.common.paths import ROOT
from book.lab.api import running
from book.lab.cluster.gateway import encode
from book.lab.cluster.replacing import JOINS
from book.lab.remedies.remedy_sandbox import (
    KEYS,
    NAMES,
    TIMEOUT,
    Sandbox,
    put,
    require,
    require_keys,
    wait_until,
)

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


def restored_by_two_programs(sandbox: Sandbox) -> None:
    backup = sandbox.backup(sandbox.filled("raftetcd")[0]).rename(sandbox.folder / "backup.db")
    sandbox.close()
    restore, convert = _commands(sandbox, BACKUP, "Restoring a cluster that has an etcd")
    if not shutil.which("etcdutl", path=sandbox.environment()["PATH"]):
        restore = restore.replace("etcdutl", "etcdctl")  # etcd 3.4
    etcd = sandbox.etcd("one", "one.etcd", NAMES[:2])
    sandbox.shell(
        restore, "--name=one", "--data-dir=one.etcd", "--initial-advertise-peer-urls", etcd.peer
    )
    etcd.start()
    # Without a quorum, etcd responds only at its peer port.
    ask = ["curl", "-sf", f"{etcd.peer}/members"]
    wait_until(
        lambda: process.run(ask, env=sandbox.environment(), timeout=TIMEOUT).ok, "etcd is up"
    )
    wrong = sandbox.member("raftetcd", "two", "wrong", NAMES[:2])
    sandbox.shell("raftetcd snapshot restore", backup, *wrong.command[1:])
    sandbox.rejected(wrong.command, "`etcdutl snapshot restore` for every member", wrong.folder)
    sandbox.shell(f"{restore}\n{convert}")
    converted = sandbox.member("raftetcd", "two", "two.raftetcd", NAMES[:2])
    members.begin([converted])
    require_keys(converted)


def restore_in_place(sandbox: Sandbox) -> None:
    """Follows a procedure for etcd, which moves only `member`, and then the manual."""
    [member] = sandbox.filled("raftetcd")
    sandbox.backup(member).rename(sandbox.folder / "backup.db")
    sandbox.close()
    sandbox.shell("raftetcd snapshot restore backup.db --data-dir new")
    sandbox.rejected(["mv", sandbox.folder / "new/member", member.folder], "member", member.folder)
    (member.folder / ".keep").touch()
    sandbox.shell(
        "\n".join(_commands(sandbox, BACKUP, "Restoring into the member's own directory"))
    )
    members.begin([member])
    require_keys(member)


def forced_cluster(sandbox: Sandbox, program: str) -> None:
    """The survivor is killed, so its stored commit index lags behind the last write."""
    one, two, survivor = sandbox.filled(program, size=3)
    put(survivor, f"k{KEYS}", f"value{KEYS}")
    sandbox.close()
    [command] = _commands(sandbox, RECOVERY, "Forcing a new cluster")
    flag = command.split()[-1]
    file = sandbox.folder / "force.yml"
    file.write_text(
        f"name: three\ndata-dir: {survivor.folder}\n{flag.removeprefix('--')}: true\n"
        f"listen-client-urls: {survivor.client}\nlisten-peer-urls: {survivor.peer}\n",
        encoding="utf-8",
    )
    usual = survivor.command
    starts: list[tuple[list[str | Path], str]] = [
        ([*usual, flag], f"(two) at {two.peer}"),
        (["env", "ETCD_FORCE_NEW_CLUSTER=true", *usual], "forcing a new cluster"),
        ([usual[0], "--config-file", file], "forcing a new cluster"),
        (usual, "serves clients"),
    ]
    for start, words in starts:
        sandbox.close()
        survivor.command = start
        members.begin([survivor])
        survivor.command = usual
        require_keys(survivor, KEYS + 1)
        require(words in survivor.log.read_text(encoding="utf-8"), f"no log line with {words!r}")
    one.start()
    wait_until(lambda: "permanently removed" in members.exit_message(one), "one has stopped")
    learner = {"name": "two", "peerURLs": [two.peer], "isLearner": True}
    require(survivor.send_request("/members", "POST", json.dumps(learner)), "two was not added")
    new = sandbox.member(program, "two", "two.new", NAMES[1:3])
    new.command += JOINS
    members.begin([new])


def forced_by_mistake(sandbox: Sandbox, program: str) -> None:
    """A member that lags is forced, so only the members that it removes have the last write."""
    one, two, three = sandbox.filled(program, size=3)
    three.end(signal.SIGTERM)
    members.await_leader([one, two])
    put(one, f"k{KEYS}", f"value{KEYS}")
    three.command.append("--force-new-cluster")
    members.begin([three])
    wait_until(lambda: "permanently removed" in members.exit_message(one), "one has stopped")
    require("move the directory aside" in members.exit_message(one), "the directory is not kept")
    sandbox.close()
    sandbox.restore_by(f"{program} snapshot restore {one.folder.name}", program, KEYS + 1)


def lost_majority(sandbox: Sandbox, program: str) -> None:
    survivor = sandbox.filled(program, size=3)[2]
    require_keys(survivor)
    sandbox.close()
    output = sandbox.shell(f"{program} snapshot status", survivor.folder)
    require(re.search(rf"{KEYS} keys.* entry \d+ of term \d+", output), f"wrong status: {output}")
    commands = _commands(sandbox, RECOVERY, "Restoring the survivor's directory")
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
