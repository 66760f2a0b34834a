"""Open bugs of the pinned etcd, and the entries of *Symptoms* that give advice for them.

Each scenario provokes a bug, and then runs the commands that an entry prints. When etcd has fixed a
bug, its scenario fails, and the entry must name the releases that still have the bug.
"""

import json
import os
import re
import signal
from base64 import b64encode
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPSConnection
from pathlib import Path
from urllib.parse import urlsplit

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.remedies.etcd_operator import Operator, cluster_revision
from book.lab.remedies.etcd_scenarios import FLAGS, Scenario, expect_writes, save_backup
from book.lab.remedies.etcd_slips import expect_entry
from book.lab.remedies.remedy_sandbox import require, wait_until
from book.lab.remedies.services import TIMEOUT_SECONDS, Cluster, Layout, Service
from weave.pages import rst

LIST_KEY = "list"  # sorts after the keys of the numbered writes
WRITERS, PUTS_PER_WRITER = 16, 400  # together, well over etcd's limit of 5,000 unapplied entries


def advised(name: str, start: str, **values: str | int | Path) -> list[str]:
    """Returns the words of the code that begins with `start` in the remedy of the entry `name`.
    `values` replace its placeholders."""
    remedies = [
        " ".join(block.content).partition(":Remedy:")[2]
        for page in ROOT.glob("chapters/*.rst")
        if f"symptom:: {name}" in page.read_text(encoding="utf-8")
        for block in rst.read(page, ROOT).directives
        if (block.name, block.argument) == ("symptom", name)
    ]
    for code in re.findall(r"``(.+?)``", "".join(remedies)):
        if code.startswith(start):
            return [str(values.get(word, word)) for word in code.split()]
    raise Refusal(f"no entry {name} of Symptoms has a remedy with `{start}`")


def follow(cluster: Cluster, member: Service, name: str, start: str, **values: str | int) -> str:
    """Runs a command of etcdctl from a remedy on `member`, and returns its output."""
    return cluster.ctl(member, *advised(name, f"etcdctl {start}", **values)[1:])


def connect(cluster: Cluster, member: Service) -> HTTPSConnection:
    host = urlsplit(member.address.client).netloc
    return HTTPSConnection(host, timeout=TIMEOUT_SECONDS, context=cluster.client_context)


def metric(cluster: Cluster, member: Service, name: str) -> str:
    with closing(connect(cluster, member)) as link:
        link.request("GET", "/metrics")
        found = re.search(rf"^{name} (.+)$", link.getresponse().read().decode(), re.MULTILINE)
    if not found:
        raise Refusal(f"{member.name} has no metric {name}")
    return found[1]


def post(cluster: Cluster, member: Service, method: str, request: object, times: int = 1) -> str:
    """Sends a request to the JSON gateway, and returns the last response."""
    response = b""
    with closing(connect(cluster, member)) as link:
        for _ in range(times):
            link.request("POST", f"/v3/kv/{method}", json.dumps(request))
            response = link.getresponse().read()
    return response.decode()


def encoded(text: str) -> str:
    return b64encode(text.encode()).decode()


def replace_list(cluster: Cluster, member: Service, value: str) -> str:
    """Deletes from LIST_KEY to the end of the keyspace, and puts that key, in one transaction."""
    deletion = {"request_delete_range": {"key": encoded(LIST_KEY), "range_end": encoded("\0")}}
    put = {"request_put": {"key": encoded(LIST_KEY), "value": encoded(value)}}
    return post(cluster, member, "txn", {"success": [deletion, put]})


def has_milk(cluster: Cluster, member: Service) -> bool:
    return f"{LIST_KEY}\nmilk" in cluster.ctl(member, "get", LIST_KEY)


def a_write_elsewhere_ends_the_rejections_after_a_snapshot(cluster: Cluster, _: Operator) -> None:
    # An election would append an entry, and so end the rejections by itself.
    patient = {"election-timeout": "5000", "heartbeat-interval": "500"}
    for member in cluster.members:
        member.restart(patient | {"snapshot-catchup-entries": "10", "unsafe-no-fsync": "true"})
    cluster.write(cluster.members[0])
    follower, other, leader = sorted(
        cluster.members, key=lambda m: cluster.status(m, "MemberID") == cluster.status(m, "Leader")
    )
    os.kill(follower.pid, signal.SIGSTOP)
    put = {"key": encoded("filler")}
    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(lambda _: post(cluster, leader, "put", put, PUTS_PER_WRITER), range(WRITERS)))
    os.kill(follower.pid, signal.SIGCONT)
    follower.await_line("applied snapshot")
    revision = cluster.status(leader, "Revision")
    wait_until(lambda: cluster.status(follower, "Revision") == revision, "the follower catches up")
    expect_entry("too-many-requests", cluster.try_ctl(follower, "put", "a", "b").output)
    gap = cluster.status(follower, "RaftIndex") - cluster.status(follower, "RaftAppliedIndex")
    require(gap > 5000, f"the status shows a gap of only {gap} entries")
    applied, committed = (
        metric(cluster, follower, *advised("too-many-requests", f"etcd_server_proposals_{word}"))
        for word in ("applied", "committed")
    )
    require(applied == committed, f"the metrics differ: {applied} and {committed}")
    follow(cluster, other, "too-many-requests", "del")
    require(cluster.status(other, "Revision") == revision, "the remedy has changed the data")
    cluster.write(follower)


def fill_by_replacing(cluster: Cluster, member: Service) -> None:
    """Fills the database, so that its last write is a transaction of `replace_list`."""
    cluster.write(member)
    member.restart({"quota-backend-bytes": "1000000"})
    cluster.ctl(member, "member", "list")
    value = "milk" + "x" * 50_000
    wait_until(lambda: "space exceeded" in replace_list(cluster, member, value), "it is full")


def compact_and_read(cluster: Cluster, member: Service, response: str) -> None:
    """Frees the space before the revision of `response`, and checks that the list survives."""
    name = "database-space-exceeded"
    follow(cluster, member, name, "compaction", REV=cluster_revision(response))
    follow(cluster, member, name, "defrag", URL=member.address.client)
    follow(cluster, member, name, "alarm disarm")
    cluster.write(member)
    member.restart()
    require(has_milk(cluster, member), "the compaction has lost the value")


def compacting_at_a_deletion_keeps_a_replaced_key(cluster: Cluster, _: Operator) -> None:
    (member,) = cluster.members
    fill_by_replacing(cluster, member)
    response = follow(cluster, member, "database-space-exceeded", "del", KEY="key-005")
    compact_and_read(cluster, member, response)


def compacting_at_a_put_keeps_a_replaced_key(cluster: Cluster, _: Operator) -> None:
    (member,) = cluster.members
    fill_by_replacing(cluster, member)
    member.restart()  # with the usual, larger quota
    follow(cluster, member, "revision-pair-missing", "alarm disarm")
    response = follow(cluster, member, "revision-pair-missing", "put", KEY="a", VALUE="b")
    compact_and_read(cluster, member, response)


def a_key_lost_by_a_compaction_can_be_put_again(cluster: Cluster, operator: Operator) -> None:
    first, *others = cluster.members
    cluster.write(first)
    for value in ("eggs", "milk"):
        replace_list(cluster, first, value)
    backup = save_backup(cluster, first)
    revision = cluster.status(first, "Revision")
    cluster.ctl(first, "compaction", "--physical", str(revision))
    cluster.try_ctl(first, "get", LIST_KEY)
    expect_entry("revision-pair-missing", first.log.read_text())
    for member in others:
        member.await_line("finished scheduled compaction")
        member.restart()
    require(not any(has_milk(cluster, m) for m in cluster.members), "a member has kept the key")
    cluster.ctl(first, "put", LIST_KEY, "milk")
    require(all(has_milk(cluster, m) for m in cluster.members), "a member lacks the key")
    hashes = {cluster.ctl(m, "endpoint", "hashkv").split(",")[1] for m in cluster.members}
    require(len(hashes) == 1, f"the members have the hashes {hashes}")
    cluster.close()
    operator.restore(first, backup)
    require(has_milk(cluster, first), "the backup lacks the value")


def a_backup_that_hashkv_has_changed_can_be_restored(cluster: Cluster, operator: Operator) -> None:
    (member,) = cluster.members
    name = "snapshot-hash-differs"
    cluster.write(member)
    backup = save_backup(cluster, member)
    member.stop()

    def etcdutl(*words: str | Path) -> None:
        done = process.run([cluster.programs / "etcdutl", *words], timeout=TIMEOUT_SECONDS)
        require(done.ok, f"etcdutl {words[0]} failed:\n{done.tail()}")

    etcdutl("hashkv", backup)
    expect_entry(name, operator.attempt(member, "backup", file=backup, no_hash="false").output)
    etcdutl(*advised(name, "etcdutl snapshot status", FILE=backup)[1:])
    advised(name, "--skip-hash-check")  # the page's restore passes that flag for `no_hash`
    operator.restore(member, backup, no_hash=True)
    expect_writes(cluster, 5)


BUGS: dict[Scenario, tuple[Layout, ...]] = {
    a_write_elsewhere_ends_the_rejections_after_a_snapshot: (FLAGS,) * 3,
    a_key_lost_by_a_compaction_can_be_put_again: (FLAGS,) * 3,
    compacting_at_a_deletion_keeps_a_replaced_key: (FLAGS,),
    compacting_at_a_put_keeps_a_replaced_key: (FLAGS,),
    a_backup_that_hashkv_has_changed_can_be_restored: (FLAGS,),
}
