"""Tests our transport against etcd's: a peer that uses etcd's transport echoes our messages."""

import socket
import subprocess
from pathlib import Path

from book.common import process
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree


def check_round_trip(etcd_program: Path, count: int) -> str:
    """Describes the messages that did not return unchanged. Returns an empty string if all did."""
    program = shared_build.program(stage_tree(), "talk")
    our_url, peer_url = (f"http://127.0.0.1:{port}" for port in _free_ports(2))
    with subprocess.Popen([etcd_program, peer_url, our_url]) as echo_peer:
        try:
            done = process.run([program, str(count), our_url, peer_url], timeout=60)
        finally:
            echo_peer.terminate()
    return "" if done.ok else done.tail(5)


def _free_ports(count: int) -> list[int]:
    """Returns ports that are currently unused."""
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports
