"""The slips and traps that the page "Recovering etcd" must survive.

In each scenario the operator makes a mistake, or meets a misleading situation. The page must refuse
or show the fault, and following it from there must keep the writes that it promises.
"""

import json
from contextlib import closing
from http.client import HTTPSConnection
from urllib.parse import urlsplit

from book.common.paths import ROOT
from book.lab.remedies.etcd_operator import PAGE, Operator, cluster_revision
from book.lab.remedies.etcd_scenarios import (
    FILE,
    FLAGS,
    LINKS,
    VARIABLES,
    WAL_DIR,
    Scenario,
    damage_wal,
    expect_writes,
    save_backup,
)
from book.lab.remedies.remedy_sandbox import require
from book.lab.remedies.services import TIMEOUT_SECONDS, Cluster, Layout
from weave.etcd import symptoms

RUNNING, NO_FILE = "still running", "No such file"


def quoted(text: str) -> str:
    """Returns a message or command, which the page's prose must quote."""
    require(f"``{text}``" in (ROOT / PAGE).read_text(), f"the page does not mention {text}")
    return text


def expect_entry(name: str, output: str) -> None:
    """Checks that `output` has a message of the entry `name` of Symptoms."""
    entries = symptoms.in_book(ROOT, containing=f"symptom:: {name}")
    messages = [text for entry in entries if entry.name == name for text in entry.messages]
    require(any(text in output for text in messages), f"no entry {name} for\n{output[-2000:]}")


def a_majority_that_started_empty_is_noticed(cluster: Cluster, operator: Operator) -> None:
    survivor, *emptied = cluster.members
    cluster.write(survivor)
    damage_wal(survivor)
    cluster.close()
    for member in emptied:
        cluster.lose_disks(member)
        member.start()
    operator.voter = emptied[0]
    require(operator.is_ahead(survivor), "the revisions hide the loss")
    # Later writes overtake the file's revision, so only the key still shows the loss.
    for _ in range(10):
        cluster.ctl(emptied[0], "put", "key-999", "value-999")
    operator.expect_refusal(survivor, "remove", "no such key")
    for member in emptied:
        starts = member.log.read_text().count(f'"{quoted("starting local member")}"')
        require(starts > 1, f"the log of {member.name} hides that it has started empty")
        member.stop()
    operator.restore(survivor)
    for member in emptied:
        operator.add(member)
    expect_writes(cluster, 5)


def a_running_member_keeps_its_data(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    backup = save_backup(cluster, member)
    for block in ("backup", "rebuild", "copy", "aside", "remove"):
        operator.expect_refusal(member, block, RUNNING, file=backup, no_hash="false")
    cluster.write(member)
    expect_writes(cluster, 10)


def the_check_rejects_the_parent_of_the_data(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    backup = save_backup(cluster, member)
    cluster.ctl(member, "del", "--prefix", "key-")
    member.stop()
    operator.expect_refusal(member, "check", NO_FILE, data=member.folder)
    # If the operator continues nevertheless, the last check shows that nothing was restored.
    operator.run(member, "backup", data=member.folder, file=backup, no_hash="false")
    member.start()
    output = operator.repeat(member, "health", until='"Revision"')
    require("no such key" in output and cluster_revision(output) == 7, f"no warning in\n{output}")
    member.stop()
    operator.restore(member, backup)
    expect_writes(cluster, 5)


def a_step_in_a_healthy_members_shell_is_refused(cluster: Cluster, operator: Operator) -> None:
    voter, healthy, broken = cluster.members
    cluster.write(voter)
    broken.stop()
    operator.repeat(broken, "remove")
    operator.expect_refusal(healthy, "aside", RUNNING)
    cluster.write(voter)
    operator.add(broken)
    expect_writes(cluster, 10)


def the_old_data_can_be_put_back(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    assert member.wal
    cluster.write(member)
    backup = save_backup(cluster, member)
    cluster.write(member)
    for block in ("aside", "copy", "backup"):
        member.stop()
        operator.run(member, block, file=backup, no_hash="false")
        (old,) = member.data.glob("old-*")
        (away := cluster.folder / f"after-{block}").mkdir()
        for path in [*member.data.glob("member"), *member.wal.glob("*.wal")]:
            path.rename(away / path.name)
        (old / "member").rename(member.data / "member")
        for path in list(old.glob("*.wal")):
            path.rename(member.wal / path.name)
        old.rename(away / "old")
        require(operator.start(member) == 11, f"{block} has not kept every write")
    expect_writes(cluster, 10)


def a_deleted_file_is_saved_without_a_login(cluster: Cluster, operator: Operator) -> None:
    survivor, lost = cluster.members
    cluster.write(survivor)
    cluster.require_password("secret")
    lost.crash()
    cluster.lose_disks(lost)
    survivor.database.unlink()
    survivor.lost = "db"
    require(not operator.attempt(survivor, "running").ok, "a login works without a quorum")
    operator.run(survivor, "open", pid=str(survivor.pid))
    survivor.stop()
    (copy,) = cluster.folder.glob(f"{survivor.name}-*.db")
    operator.restore(survivor, copy, no_hash=True)
    operator.add(lost)
    expect_writes(cluster, 5)


def a_wrong_peer_removes_no_member(cluster: Cluster, operator: Operator) -> None:
    voter, *_, healthy, broken = cluster.members
    cluster.write(voter)
    broken.stop()
    output = operator.repeat(broken, "remove", until="bad member ID", peer=healthy.address.peer)
    listed = cluster.ctl(voter, "member", "list")
    require(all(m.address.peer in listed for m in cluster.members), f"the members are\n{listed}")
    require(quoted("bad member ID") in output, f"the page does not explain\n{output}")
    operator.replace(broken, voter)
    expect_writes(cluster, 5)


def a_restore_with_a_wrong_peer_is_corrected(cluster: Cluster, operator: Operator) -> None:
    first, second = cluster.members
    cluster.write(first)
    backup = save_backup(cluster, first)
    cluster.close()
    operator.run(first, "backup", peer=second.address.peer, file=backup, no_hash="false")
    operator.start(first)
    operator.expect_refusal(first, "listening", "Connection refused", peer=second.address.peer)
    command = quoted('etcdctl member update ID --peer-urls "$peer"').split()[1:]
    values = {"ID": f"{cluster.status(first, 'MemberID'):x}", '"$peer"': first.address.peer}
    cluster.ctl(first, *(values.get(word, word) for word in command))
    operator.add(second)
    expect_writes(cluster, 5)


def the_check_needs_the_wal_unless_it_is_lost(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    member.stop()
    operator.expect_refusal(member, "check", NO_FILE, wal="")
    member.segment.unlink()
    operator.expect_refusal(member, "check", NO_FILE, lost="db")
    member.lost = "wal"
    operator.restore(member)
    expect_writes(cluster, 5)


def an_interrupted_replacement_can_begin_again(cluster: Cluster, operator: Operator) -> None:
    voter, _, member = cluster.members
    cluster.write(voter)
    member.stop()
    operator.repeat(member, "remove")
    operator.repeat(member, "add")  # the first attempt leaves a learner without a name
    operator.repeat(member, "remove")
    offset = member.log.stat().st_size
    operator.join(member)  # the second leaves a WAL in $wal/join
    member.await_line("ready to serve client requests", offset)
    member.lost = "wal"
    operator.replace(member, voter)
    expect_writes(cluster, 5)


def no_command_waits_for_a_password(cluster: Cluster, operator: Operator) -> None:
    voter, _, member = cluster.members
    cluster.write(voter)
    cluster.require_password("secret")
    operator.expect_refusal(member, "check", "ETCDCTL_PASSWORD", ETCDCTL_PASSWORD="")
    operator.run(member, "check", ETCDCTL_USER="root:secret", ETCDCTL_PASSWORD="")
    operator.replace(member, voter)
    expect_writes(cluster, 5)


def a_backup_brings_back_its_password(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    cluster.write(member)
    cluster.require_password("old")
    backup = save_backup(cluster, member)
    cluster.ctl(member, "user", "add", "admin:new")
    cluster.ctl(member, "user", "grant-role", "admin", "root")
    newer = {"ETCDCTL_USER": "admin", "ETCDCTL_PASSWORD": "new"}
    operator.run(member, "health", **newer)
    member.stop()
    operator.restore(member, backup)
    operator.expect_refusal(member, "health", quoted("authentication failed"), **newer)
    expect_writes(cluster, 5)


def the_errors_of_a_slip_have_entries(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    member.stop()
    cluster.lose_disks(member)
    # Like a mount point, a path that ends in a dot cannot be deleted.
    member.run_until("failed to create WAL", {"wal-dir": f"{member.wal}/."})
    expect_entry("failed-to-create-wal", member.log.read_text())
    member.restart({"wal-dir": f"{member.wal}/new"})
    cluster.write(member)
    operator.run(member, "status")
    cluster.credentials["ETCDCTL_ENDPOINTS"] = member.address.client
    expect_entry("conflicting-environment-variable", cluster.try_ctl(member, "get", "a").output)
    del cluster.credentials["ETCDCTL_ENDPOINTS"]
    if not cluster.owner.startswith("0:"):  # root ignores a directory's mode
        member.database.parent.chmod(0)
        member.await_line("permission denied")
        member.stop()
        expect_entry("failed-to-purge", member.log.read_text())
        member.database.parent.chmod(0o700)
    expect_writes(cluster, 5)


def a_missing_certificate_looks_like_a_lost_quorum(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    timeout = quoted("context deadline exceeded")
    operator.expect_refusal(member, "quorum", timeout, ETCDCTL_CERT="", ETCDCTL_KEY="")


def a_member_is_replaced_during_its_alarm(cluster: Cluster, operator: Operator) -> None:
    voter, _, corrupt = cluster.members
    cluster.write(voter)
    alarm = {"action": "ACTIVATE", "alarm": "CORRUPT"}
    body = json.dumps(alarm | {"memberID": str(cluster.status(corrupt, "MemberID"))})
    host = urlsplit(voter.address.client).netloc
    link = HTTPSConnection(host, timeout=TIMEOUT_SECONDS, context=cluster.client_context)
    with closing(link):
        link.request("POST", "/v3/maintenance/alarm", body)
        require(link.getresponse().status == 200, "the alarm was not raised")
    require(not operator.is_ahead(corrupt), "the member is ahead of the cluster")
    operator.repeat(corrupt, "remove")
    operator.join(corrupt)
    operator.promote(corrupt)
    corrupt.restart()
    operator.repeat(corrupt, "health", until="CORRUPT")
    cluster.ctl(corrupt, "alarm", "disarm")
    operator.repeat(corrupt, "health")
    expect_writes(cluster, 5)


SLIPS: dict[Scenario, tuple[Layout, ...]] = {
    a_majority_that_started_empty_is_noticed: (VARIABLES, FLAGS, FILE),
    a_wrong_peer_removes_no_member: (VARIABLES,) * 5,
    an_interrupted_replacement_can_begin_again: (FLAGS, VARIABLES, LINKS),
    the_errors_of_a_slip_have_entries: (WAL_DIR,),
    a_step_in_a_healthy_members_shell_is_refused: (FLAGS, VARIABLES, FILE),
    no_command_waits_for_a_password: (FLAGS, VARIABLES, FILE),
    a_member_is_replaced_during_its_alarm: (FLAGS, VARIABLES, FILE),
    a_deleted_file_is_saved_without_a_login: (VARIABLES, FILE),
    a_restore_with_a_wrong_peer_is_corrected: (VARIABLES, FLAGS),
    a_running_member_keeps_its_data: (FILE,),
    the_check_rejects_the_parent_of_the_data: (FILE,),
    the_old_data_can_be_put_back: (LINKS,),
    the_check_needs_the_wal_unless_it_is_lost: (WAL_DIR,),
    a_backup_brings_back_its_password: (FILE,),
    a_missing_certificate_looks_like_a_lost_quorum: (FLAGS,),
}
