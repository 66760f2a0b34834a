"""Connects the node in node.py to raftcheck. You do not need to change this file.

raftcheck writes one line of JSON to standard input. The glue calls one method of the node, writes
the node's messages and a final `done` to standard output, and waits for the next line.
"""

import json
import os
import random
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

Json = dict[str, Any]


class Host:
    """A node's network, clock, disk and source of random numbers."""

    def __init__(self, init: Json, now: int) -> None:
        self.id: str = init["node_id"]
        self.peers: list[str] = [name for name in init["node_ids"] if name != self.id]
        self.now = now  # virtual time in milliseconds
        self._records: Json = init["records"]
        self._random = random.Random(init["seed"])
        self._deadlines: dict[str, int] = {}
        self._output: list[str] = []

    def send(self, peer: str, message: Json) -> None:
        """Sends a message, which needs a "type". It may be lost, delayed or reordered."""
        self._output.append(json.dumps({"src": self.id, "dest": peer, "body": message}) + "\n")

    def reply(self, request: Json, reply: Json) -> None:
        """Answers a client's request, for example with {"type": "write_ok"}."""
        self.send(request["client"], {**reply, "in_reply_to": request["msg_id"]})

    def store(self, key: str, value: Any) -> None:
        """Writes a record, or deletes it if the value is None. A crash loses it until `sync`."""
        self.send("tester", {"type": "store", "key": key, "value": value})

    def sync(self) -> None:
        """Makes all earlier stores durable."""
        self.send("tester", {"type": "sync"})

    def load(self, key: str, default: Any = None) -> Any:
        """Returns the record that was durable when this node started, or the default."""
        return self._records.get(key, default)

    def set_timer(self, name: str, delay_ms: int) -> None:
        """Requests one call of `on_timer(name)`, and replaces an earlier timer of that name."""
        self._deadlines[name] = self.now + int(delay_ms)

    def cancel_timer(self, name: str) -> None:
        self._deadlines.pop(name, None)

    def random(self, low: int, high: int) -> int:
        """Returns a seeded random number from `low` to `high`, both included."""
        return self._random.randint(low, high)


def _expire_timers(host: Host, node: Any) -> None:
    for deadline, name in sorted((at, name) for name, at in host._deadlines.items()):
        # An earlier call of on_timer may have replaced or cancelled this timer.
        if deadline <= host.now and host._deadlines.get(name) == deadline:
            del host._deadlines[name]
            node.on_timer(name)


def serve(make_node: Callable[[Host], Any], features: list[str]) -> None:
    """Runs the node until the input ends. Each `init` creates a new node, as after a restart."""
    protocol, sys.stdout = sys.stdout, sys.stderr  # print() must not disturb the protocol
    host: Host
    node: Any
    # pdb reads its commands from standard input, so saved inputs must come from a file.
    saved = os.environ.get("RAFTCHECK_INPUT")
    for line in Path(saved).read_bytes().splitlines() if saved else sys.stdin.buffer:
        envelope = json.loads(line)
        sender, body, now = envelope["src"], envelope["body"], envelope["now"]
        if sender == "tester" and body["type"] == "init":
            host = Host(body, now)
            declared = [*features, "reset"]
            host.send(
                sender, {"type": "init_ok", "in_reply_to": body["msg_id"], "features": declared}
            )
            node = make_node(host)
        else:
            host.now = now
            if sender == "tester":
                _expire_timers(host, node)
            elif sender.startswith("c"):
                node.on_request({**body, "client": sender})
            else:
                node.on_message(sender, body)
        wake = min(host._deadlines.values(), default=None)
        host.send("tester", {"type": "done", "wake": wake, "state": node.report()})
        sys.stderr.flush()
        protocol.write("".join(host._output))
        protocol.flush()
        host._output.clear()
