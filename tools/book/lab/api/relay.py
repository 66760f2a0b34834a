"""A TCP relay that accepts every connection, even while the member behind it is down.

The proxy in etcd's test suites sends its errors to a channel of capacity 16 that is never read.
After 16 failed connections to a member, the proxy blocks, which partitions that member permanently.
"""

import socket
import threading
from contextlib import suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer


def _copy(source: socket.socket, sink: socket.socket) -> None:
    """Copies until either socket closes, and then shuts down both."""
    with suppress(OSError):
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(1 << 16):
            sink.sendall(data)
    for each in (source, sink):
        with suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)


class _Forwarder(BaseRequestHandler):
    server: Relay

    def handle(self) -> None:
        with suppress(OSError), socket.create_connection(self.server.behind) as member:
            back = threading.Thread(target=_copy, args=(member, self.request), daemon=True)
            back.start()
            _copy(self.request, member)
            back.join()


class Relay(ThreadingTCPServer):
    """Forwards connections from the local `port` to the local port `behind`."""

    allow_reuse_address = daemon_threads = True
    request_queue_size = 128

    def __init__(self, port: int, behind: int) -> None:
        super().__init__(("127.0.0.1", port), _Forwarder)
        self.behind = ("127.0.0.1", behind)
