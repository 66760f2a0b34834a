"""A correct Raft on the Python starter's glue, for raftcheck's tests and benchmark.

Arguments switch on variations: `snapshots` compacts the log, `local-reads` is a mistake that
clients can observe, and `double-votes` is a mistake that state reports reveal.
"""

import sys
from typing import Any

from glue import Host, Json, serve

VARIATIONS = sys.argv[1:]
COMPACT_AFTER = 10  # applied entries


class Node:
    def __init__(self, host: Host) -> None:
        self.host = host
        self.majority = (len(host.peers) + 1) // 2 + 1
        self.term, self.voted_for = host.load("ballot", [0, None])
        self.log: list[Any] = host.load("log", [])  # [term, request], from index base + 1
        self.restore(host.load("snapshot", {"index": 0, "term": 0, "values": {}, "sessions": {}}))
        self.role = "follower"
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        self.wait_for_leader()

    def restore(self, snapshot: Json) -> None:
        self.snapshot = snapshot
        self.base = self.commit = snapshot["index"]
        self.values, self.sessions = dict(snapshot["values"]), dict(snapshot["sessions"])

    def save(self) -> None:
        self.host.store("ballot", [self.term, self.voted_for])
        self.host.store("log", self.log)
        self.host.sync()

    def last(self) -> int:
        return self.base + len(self.log)

    def term_at(self, index: int) -> int:
        return self.snapshot["term"] if index == self.base else self.log[index - self.base - 1][0]

    def send(self, peer: str, kind: str, **fields: Any) -> None:
        self.host.send(peer, {"type": kind, "term": self.term, **fields})

    def wait_for_leader(self) -> None:
        self.host.set_timer("timer", self.host.random(150, 300))

    def on_timer(self, name: str) -> None:
        if self.role == "leader":
            self.replicate()
            return
        self.role, self.votes = "candidate", set()
        self.term, self.voted_for = self.term + 1, self.host.id
        print("campaigning in term", self.term)
        self.save()
        self.wait_for_leader()
        for peer in self.host.peers:
            self.send(peer, "vote", last=[self.term_at(self.last()), self.last()])
        self.on_voted(self.host.id, {})

    def on_message(self, sender: str, message: Json) -> None:
        if message["term"] > self.term:
            if self.role == "leader":
                self.wait_for_leader()
            self.role, self.term, self.voted_for = "follower", message["term"], None
            self.save()
        if message["term"] == self.term:
            getattr(self, "on_" + message["type"])(sender, message)
        elif message["type"] in ("vote", "append", "install"):
            self.send(sender, "outdated")

    def on_outdated(self, sender: str, message: Json) -> None:
        """The message only carries a term."""

    def on_vote(self, sender: str, message: Json) -> None:
        is_free = self.voted_for in (None, sender) or "double-votes" in VARIATIONS
        if is_free and message["last"] >= [self.term_at(self.last()), self.last()]:
            self.voted_for = sender
            self.save()
            if self.role != "leader":
                self.wait_for_leader()
            self.send(sender, "voted")

    def on_voted(self, sender: str, message: Json) -> None:
        self.votes.add(sender)
        if self.role == "candidate" and len(self.votes) >= self.majority:
            self.role = "leader"
            self.next = dict.fromkeys(self.host.peers, self.last() + 1)
            self.match = dict.fromkeys(self.host.peers, 0)
            self.replicate()

    def on_request(self, request: Json) -> None:
        if self.role != "leader":
            self.host.reply(request, {"type": "error", "code": 11})
        elif request["type"] == "read" and "local-reads" in VARIATIONS:
            self.host.reply(request, self.execute(request))
        else:
            self.log.append([self.term, request])
            self.save()
            self.replicate()
            self.advance_commit()

    def replicate(self) -> None:
        self.host.set_timer("timer", 50)
        for peer in self.host.peers:
            self.send_entries(peer)

    def send_entries(self, peer: str) -> None:
        before = self.next[peer] - 1
        if before < self.base:
            self.send(peer, "install", snapshot=self.snapshot)
            return
        previous, entries = [before, self.term_at(before)], self.log[before - self.base :]
        self.send(peer, "append", previous=previous, entries=entries, commit=self.commit)

    def on_append(self, sender: str, message: Json) -> None:
        self.role = "follower"
        self.wait_for_leader()
        index, term = message["previous"]
        if index > self.last() or (index >= self.base and self.term_at(index) != term):
            self.send(sender, "rejected", commit=self.commit)
            return
        for entry in message["entries"]:
            index += 1
            if index > self.last() or (index > self.base and self.term_at(index) != entry[0]):
                self.log[index - self.base - 1 :] = [entry]
        if message["entries"]:
            self.save()
        self.send(sender, "appended", match=index)
        self.apply(min(message["commit"], index))

    def on_install(self, sender: str, message: Json) -> None:
        self.role = "follower"
        self.wait_for_leader()
        if message["snapshot"]["index"] > self.commit:
            self.compact(message["snapshot"])
        self.send(sender, "appended", match=message["snapshot"]["index"])

    def on_rejected(self, sender: str, message: Json) -> None:
        if self.role == "leader" and message["commit"] + 1 < self.next[sender]:
            self.next[sender] = max(message["commit"], self.match[sender]) + 1
            self.send_entries(sender)

    def on_appended(self, sender: str, message: Json) -> None:
        if self.role == "leader":
            self.match[sender] = max(self.match[sender], message["match"])
            self.next[sender] = self.match[sender] + 1
            self.advance_commit()

    def advance_commit(self) -> None:
        index = sorted([self.last(), *self.match.values()])[-self.majority]
        if index > self.commit and self.term_at(index) == self.term:
            self.apply(index)

    def apply(self, commit: int) -> None:
        while self.commit < commit:
            self.commit += 1
            request = self.log[self.commit - self.base - 1][1]
            client, number = request["client"], request["msg_id"]
            if number > self.sessions.get(client, [0])[0]:
                self.sessions[client] = [number, self.execute(request)]
            if self.role == "leader" and number == self.sessions[client][0]:
                self.host.reply(request, self.sessions[client][1])
        if "snapshots" in VARIATIONS and self.commit - self.base >= COMPACT_AFTER:
            state = {"values": self.values, "sessions": self.sessions}
            self.compact({"index": self.commit, "term": self.term_at(self.commit), **state})

    def compact(self, snapshot: Json) -> None:
        index = snapshot["index"]
        matches = index <= self.last() and self.term_at(index) == snapshot["term"]
        self.log = self.log[index - self.base :] if matches else []
        self.restore(snapshot)
        self.host.store("snapshot", snapshot)
        self.save()

    def execute(self, request: Json) -> Json:
        kind, key = request["type"], str(request["key"])
        if kind != "write" and key not in self.values:
            return {"type": "error", "code": 20}
        if kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if kind == "cas" and self.values[key] != request["from"]:
            return {"type": "error", "code": 22}
        self.values[key] = request["to" if kind == "cas" else "value"]
        return {"type": kind + "_ok"}

    def report(self) -> Json | None:
        log = {"compacted": self.base, "log": [term for term, _ in self.log]}
        return {"role": self.role, "term": self.term, "commit": self.commit, **log}


if __name__ == "__main__":
    serve(Node, ["persistence", "exactly-once", *({"snapshots"} & set(VARIATIONS))])
