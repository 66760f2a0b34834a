"""Tests that a witness forwards a stored database snapshot. In a cluster of five, the etcds that
are up to date are killed, so an etcd that lags must get the snapshot from the witness."""

import signal
import tempfile
import time
from pathlib import Path

from book.cluster import members, stock_etcd
from book.common.refusal import Refusal
from book.lab.cluster import mixed_witness


def run(etcd: str, program: Path, etcdctl: str) -> list[str]:
    """Runs the scenario with four etcds and a witness, and returns the violations."""
    with tempfile.TemporaryDirectory(prefix="book-witness-") as name:
        *ports, witness_port = members.free_ports(5)
        addresses = [members.Address(port) for port in ports]
        servers = stock_etcd.of(Path(etcd), addresses, Path(name), "--snapshot-count", "500")
        one, two, lagging, empty = servers
        witness = mixed_witness.witness_member(program, witness_port, one, Path(name))
        scenario = mixed_witness.Scenario(witness, one, two, etcdctl)
        try:
            for member in servers:
                member.start()
            scenario.add_learner()
            scenario.start_and_promote()
            for member in (empty, witness):
                member.end(signal.SIGKILL)
            mixed_witness.write_keys(one, "early")
            witness.start()
            scenario.expect("the witness's files", lambda: _files(witness), ".snap.db")
            scenario.expect(
                "the witness knows a leader", lambda: str(scenario.status()["lead"] != "0"), "True"
            )
            time.sleep(1)  # lets the witness receive the entries after the snapshot
            lagging.end(signal.SIGKILL)
            scenario.expect(
                "a last put", lambda: scenario.etcdctl_at(one, "put", "colour", "green"), "OK"
            )
            for member in (one, two):
                member.end(signal.SIGKILL)
            lagging.start()
            empty.start()
            scenario.expect("a get", lambda: scenario.etcdctl_at(empty, "get", "colour"), "green")
            scenario.expect(
                "all keys", lambda: mixed_witness.count_keys(empty), str(mixed_witness.KEY_COUNT)
            )
            witness_id = scenario.status()["id"]
            senders = {
                event["from"]
                for event in witness.send_request("/events")
                if event["text"] == "MsgSnap"
            }
            if witness_id not in senders:
                scenario.violations.append("the witness did not send a database")
            return scenario.violations
        except Refusal as refusal:
            return [str(refusal)]
        finally:
            for member in (*servers, witness):
                member.end(signal.SIGKILL)


def _files(member: members.Member) -> str:
    return " ".join(path.name for path in member.folder.iterdir())
