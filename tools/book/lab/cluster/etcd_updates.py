"""Tests a witness while two real etcds get rolling updates from version to version and a client
writes. The witness is never restarted, and must not hold back the cluster version."""

import signal
import tempfile
import time
from base64 import b64decode
from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from http.client import HTTPException
from pathlib import Path
from threading import Event, Thread

from book.cluster import members, stock_etcd
from book.cluster.members import Member
from book.common.refusal import Refusal
from book.lab.cluster import mixed_witness
from book.lab.cluster.etcds import EtcdConnection


def run(versions: Mapping[str, str], program: Path, etcdctl: str) -> list[str]:
    """Returns the violations. `versions` maps each version to its program, oldest first."""
    with tempfile.TemporaryDirectory(prefix="book-updates-") as name:
        *ports, witness_port = members.free_ports(3)
        addresses = [members.Address(port) for port in ports]
        first, *later = versions
        servers = stock_etcd.of(
            Path(versions[first]), addresses, Path(name), "--snapshot-count", "500"
        )
        witness = mixed_witness.witness_member(program, witness_port, servers[0], Path(name))
        scenario = mixed_witness.Scenario(witness, servers[0], servers[1], etcdctl)
        writer = _Writer(servers)
        try:
            for member in servers:
                member.start()
            scenario.join()
            writer.start()
            for version in later:
                if not scenario.violations:
                    _update(scenario, versions[version], version)
            writer.stop()
            scenario.expect("the lost writes", lambda: str(_missing(servers[0], writer)), "[]")
            if not witness.is_up:
                scenario.violations.append("the witness process has exited")
            return scenario.violations
        except Refusal as refusal:
            return [str(refusal)]
        finally:
            writer.stop()
            for member in (*servers, witness):
                member.end(signal.SIGKILL)


def _update(scenario: mixed_witness.Scenario, program: str, version: str) -> None:
    """Updates one etcd after the other, and waits for the new cluster version."""
    for member in (scenario.one, scenario.two):
        member.end(signal.SIGTERM)
        member.command[0] = program
        member.start()
        put = partial(scenario.etcdctl_at, member, "put", "updated", version)
        scenario.expect(f"{member.name} of {version}", put, "OK")
    for member in (scenario.one, scenario.two):
        reported = partial(_cluster_version, member)
        scenario.expect(f"{member.name}'s cluster version", reported, f"{version}.0")
    health = scenario.etcdctl_at(scenario.one, "endpoint", "health", "--cluster")
    if health.startswith("failed"):
        scenario.violations.append(f"with {version}: {health}")


def _cluster_version(member: Member) -> str:
    return str((member.send_request("/version") or {}).get("etcdcluster"))


class _Writer:
    """Writes consecutive keys, each to the first member that accepts it."""

    def __init__(self, etcds: list[Member]) -> None:
        self.etcds = etcds
        self.written: list[int] = []
        self.end = Event()
        self.thread = Thread(target=self._write)

    def start(self) -> None:
        self.thread.start()

    def stop(self) -> None:
        self.end.set()
        if self.thread.is_alive():
            self.thread.join()

    def _write(self) -> None:
        number = 0
        while not self.end.is_set():
            number += 1
            for member in self.etcds:
                with suppress(OSError, HTTPException, ValueError):
                    if EtcdConnection(member.client, 5).send_request(f"update {number}", "x"):
                        self.written.append(number)
                        break
            time.sleep(0.01)


def _missing(member: Member, writer: _Writer) -> list[int]:
    """Returns the first few acknowledged writes that the member lacks."""
    found = EtcdConnection(member.client, 30).call("range", key="update ", range_end="update!")
    keys = {b64decode(pair["key"]).decode() for pair in found.get("kvs", [])}
    return [number for number in writer.written if f"update {number}" not in keys][:5]
