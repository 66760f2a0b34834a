"""Tests a witness in a cluster of real etcds: it joins, leads, restarts, and supplies the log
entries that one etcd has missed."""

import json
import signal
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

from book.cluster import members, stock_etcd
from book.cluster.members import Member
from book.common import process
from book.common.refusal import Refusal
from book.lab.cluster.etcds import EtcdConnection

KEY_COUNT = 6000  # more than the 5,000 entries that etcd keeps behind a snapshot
WRITERS = 64
TIMEOUT_SECONDS = 30.0  # etcd adds a member only after its peers have been connected for 5 seconds


def witness_member(program: Path, port: int, one: Member, folder: Path) -> Member:
    """Configures a witness that will join the cluster of the member `one`."""
    client, peer = f"http://127.0.0.1:{port}", f"http://127.0.0.1:{port + 1}"
    return Member(
        "witness",
        folder / "witness",
        client,
        peer,
        [
            program,
            *("--name", "witness", "--data-dir", folder / "witness"),
            *("--listen-client-urls", client, "--listen-peer-urls", peer),
            *("--initial-cluster", f"{one.name}={one.peer},witness={peer}"),
            *("--initial-cluster-state", "existing"),
        ],
    )


def run(etcd: str, program: Path, etcdctl: str) -> list[str]:
    """Runs the steps until one fails, and returns that step's violations."""
    with tempfile.TemporaryDirectory(prefix="book-seat-") as name:
        *ports, last_port = members.free_ports(3)
        addresses = [members.Address(port) for port in ports]
        one, two = servers = stock_etcd.of(
            Path(etcd), addresses, Path(name), "--snapshot-count", "500"
        )
        scenario = Scenario(witness_member(program, last_port, one, Path(name)), one, two, etcdctl)
        try:
            for member in servers:
                member.start()
            steps = (
                scenario.join,
                scenario.lead,
                scenario.restart,
                scenario.recover_from_witness,
                scenario.leave,
            )
            for step in steps:
                step()
                if scenario.violations:
                    break
            return scenario.violations
        except Refusal as refusal:
            return [str(refusal)]
        finally:
            for member in (*servers, scenario.witness):
                member.end(signal.SIGKILL)


class Scenario:
    """The steps of the test, on two etcds and a witness."""

    def __init__(self, witness: Member, one: Member, two: Member, etcdctl: str) -> None:
        self.witness, self.one, self.two, self.etcdctl = witness, one, two, etcdctl
        self.violations: list[str] = []

    def etcdctl_at(self, member: Member, *words: str) -> str:
        done = process.run([self.etcdctl, "--endpoints", member.client, *words], timeout=20)
        return done.tail(5) if done.ok else f"failed: {done.tail(5)}"  # one line per member

    def expect(self, description: str, query: Callable[[], str], wanted: str) -> None:
        """Retries `query` until its result contains `wanted`, or records a violation."""
        end = time.monotonic() + TIMEOUT_SECONDS
        while wanted not in (got := query()):
            if time.monotonic() > end:
                self.violations.append(f"{description}: {got!r} instead of {wanted!r}")
                return
            time.sleep(0.2)

    def status(self) -> dict[str, Any]:
        return self.witness.send_request("/status") or {
            "id": "unknown",
            "lead": "unknown",
            "members": [],
        }

    def names(self) -> list[str]:
        return sorted(filter(None, (member.get("name") for member in self.status()["members"])))

    def leader_and_term(self) -> str:
        status = self.status()
        return f"{status['lead']} in term {status.get('term')}"

    def join(self) -> None:
        """Adds the witness after the log has been compacted, so that it needs a snapshot."""
        self.expect("a first put", lambda: self.etcdctl_at(self.one, "put", "colour", "blue"), "OK")
        write_keys(self.one, "early")
        self.add_learner()
        raftkv, *flags = self.witness.command
        done = process.run([Path(raftkv).with_name("raftkv"), *flags], timeout=20)
        if done.code != 1 or "incompatible data" not in done.output:
            self.violations.append(f"raftkv did not refuse to start: {done.tail(3)}")
        self.start_and_promote()

    def add_learner(self) -> None:
        """Adds the witness as a learner, so that writes do not depend on it yet."""
        command = ("member", "add", "witness", "--learner", f"--peer-urls={self.witness.peer}")
        self.expect("member add", lambda: self.etcdctl_at(self.one, *command), "ETCD_")
        self.expect(
            "a put before the witness starts",
            lambda: self.etcdctl_at(self.one, "put", "a", "1"),
            "OK",
        )

    def start_and_promote(self) -> None:
        """Starts the witness, and promotes it once it has caught up."""
        self.witness.start()
        self.expect("the witness's member list", lambda: str(self.names()), "['member1', 'member2'")
        listed = partial(self.etcdctl_at, self.one, "member", "list")
        self.expect("etcd's member list", listed, "started, witness")
        self.expect("the witness's log", self.witness.log.read_text, "member promote")
        promoted = partial(self.etcdctl_at, self.one, "member", "promote", str(self.status()["id"]))
        self.expect("member promote", promoted, "promoted")
        health = partial(self.etcdctl_at, self.one, "endpoint", "health", "--cluster")
        self.expect("endpoint health", health, "is healthy")

    def lead(self) -> None:
        """Transfers the leadership to the witness, which must pass it on to an etcd."""
        hex_id = self.status()["id"]
        leaders = set()
        for _ in range(50):
            for member in (self.one, self.two):  # only the leader accepts the request
                self.etcdctl_at(member, "move-leader", hex_id)
            leaders.add(self.status()["lead"])
            if hex_id in leaders:
                break
        if hex_id not in leaders:
            self.violations.append(f"the witness never became the leader: {leaders}")
        self.expect(
            "a put after the transfer", lambda: self.etcdctl_at(self.one, "put", "a", "1"), "OK"
        )
        self.expect(
            "an etcd leads again", lambda: str(self.status()["lead"] not in (hex_id, "0")), "True"
        )
        etcd_status = json.loads(self.etcdctl_at(self.one, "endpoint", "status", "-w", "json"))[0][
            "Status"
        ]
        expected = f"{etcd_status['leader']:x} in term {etcd_status['raftTerm']}"
        self.expect("the witness's leader and term", self.leader_and_term, expected)

    def restart(self) -> None:
        self.witness.end(signal.SIGKILL)
        self.expect(
            "a put without the witness",
            lambda: self.etcdctl_at(self.one, "put", "colour", "red"),
            "OK",
        )
        self.witness.start()

    def recover_from_witness(self) -> None:
        """One etcd misses many writes, and then the other etcd is killed. The first must recover
        the writes from the witness's log."""
        self.two.end(signal.SIGKILL)
        write_keys(self.one, "late")
        self.expect("a last put", lambda: self.etcdctl_at(self.one, "put", "colour", "green"), "OK")
        self.one.end(signal.SIGKILL)
        self.two.start()
        self.expect("a get", lambda: self.etcdctl_at(self.two, "get", "colour"), "green")
        self.expect("the number of keys", lambda: count_keys(self.two), str(2 * KEY_COUNT))

    def leave(self) -> None:
        """Removes the killed etcd and then the witness, which leaves a cluster of one."""
        listed = self.etcdctl_at(self.two, "member", "list").splitlines()
        hex_ids = {fields[2]: fields[0] for line in listed if len(fields := line.split(", ")) > 2}
        for name in (self.one.name, self.witness.name):
            command = partial(
                self.etcdctl_at, self.two, "member", "remove", hex_ids.get(name, name)
            )
            self.expect(f"{name} is removed", command, "removed from cluster")
        self.witness.end(signal.SIGKILL)
        self.expect(
            "a put to the last member",
            lambda: self.etcdctl_at(self.two, "put", "colour", "white"),
            "OK",
        )


def count_keys(member: Member) -> str:
    """Returns how many of the keys from `write_keys` the member has."""
    return str(
        EtcdConnection(member.client, 30).call("range", key="key ", range_end="key!").get("count")
    )


def write_keys(member: Member, when: str) -> None:
    """Writes KEY_COUNT keys whose names contain `when`."""

    def put(numbers: range) -> None:
        connection = EtcdConnection(member.client, 30)
        for number in numbers:
            while "header" not in connection.call("put", key=f"key {when} {number}", value="x"):
                time.sleep(0.1)  # there is no leader yet

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(put, (range(first, KEY_COUNT, WRITERS) for first in range(WRITERS))))
