"""Tests that a witness forwards a stored database snapshot. In a cluster of five, the etcds that
are up to date are killed, so an etcd that lags must get the snapshot from the witness."""

from __future__ import annotations

import signal
import tempfile
import time
from pathlib import Path

from book.common.refusal import Refusal
from book.lab.cluster import etcds, members, mixed_witness


def run(etcd: str, program: Path, etcdctl: str) -> list[str]:
    """Returns the violations."""
    with tempfile.TemporaryDirectory(prefix="book-witness-") as name:
        *ports, own = members.free_ports(5)
        places = [members.Place(port) for port in ports]
        four = etcds.of(Path(etcd), places, Path(name), "--snapshot-count", "500")
        one, two, behind, empty = four
        witness = mixed_witness.witness_member(program, own, one, Path(name))
        scenario = mixed_witness.Scenario(witness, one, two, etcdctl)
        try:
            for member in four:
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
            behind.end(signal.SIGKILL)
            scenario.expect(
                "a last put", lambda: scenario.etcdctl_at(one, "put", "colour", "green"), "OK"
            )
            for member in (one, two):
                member.end(signal.SIGKILL)
            behind.start()
            empty.start()
            scenario.expect("a get", lambda: scenario.etcdctl_at(empty, "get", "colour"), "green")
            scenario.expect(
                "all keys", lambda: mixed_witness.count_keys(empty), str(mixed_witness.KEY_COUNT)
            )
            own_id = scenario.status()["id"]
            sent = {
                event["from"]
                for event in witness.send_request("/events")
                if event["text"] == "MsgSnap"
            }
            if own_id not in sent:
                scenario.wrong.append("the witness did not send a database")
            return scenario.wrong
        except Refusal as refusal:
            return [str(refusal)]
        finally:
            for member in (*four, witness):
                member.end(signal.SIGKILL)


def _files(member: members.Member) -> str:
    return " ".join(path.name for path in member.folder.iterdir())
