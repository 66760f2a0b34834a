"""Your Raft node. README.md says how to test it, and glue.py lists what `host` can do."""

from glue import Host, Json, serve

# Add "persistence", "exactly-once" and "snapshots" when your node supports them.
FEATURES: list[str] = []


class Node:
    """Keep all state in this object: a restart creates a new Node, but keeps global variables."""

    def __init__(self, host: Host) -> None:
        self.host = host

    def on_request(self, request: Json) -> None:
        """Handles a client's request. Its "type" determines the fields and the reply:

        read   key            {"type": "read_ok", "value": ...}
        write  key, value     {"type": "write_ok"}
        cas    key, from, to  {"type": "cas_ok"}

        The other reply is {"type": "error", "code": ...}, with the code 20 if the key does not
        exist, 22 if the key does not hold "from", or 11 if this node is not the leader.
        """
        self.host.reply(request, {"type": "error", "code": 11})

    def on_message(self, sender: str, message: Json) -> None:
        """Handles a message that a peer sent with `host.send`."""

    def on_timer(self, name: str) -> None:
        """Handles the expiry of a timer that was set with `host.set_timer`."""

    def report(self) -> Json | None:
        """Returns the state for raftcheck to check and draw. Once you have elections, return:

        {"role": "follower", "term": 0, "log": [the term of each entry], "commit": 0}

        Once you have snapshots, add "compacted": the number of entries before "log".
        """
        return None


if __name__ == "__main__":
    serve(Node, FEATURES)
