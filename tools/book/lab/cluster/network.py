"""A virtual network in which any direction of a link between two members can be partitioned.

Each member has its own network namespace, and a bridge connects them. A partition redirects packets
to an unused MAC address, so the sender gets no error, as with a broken switch.
"""

import os

from book.cluster.members import Address
from book.common import local_http, process
from book.common.refusal import Refusal

UNUSED_MAC = "02:00:00:00:00:00"
NET = "198.18"  # reserved for benchmarks by RFC 2544, so no real host uses it
PORT = 2379


def _ip(*words: str) -> None:
    done = process.run(["ip", *words], timeout=30)
    if not done.ok:
        raise Refusal(
            f"`ip {' '.join(words)}` failed: {done.tail(1)}",
            "creating networks requires root and the iproute2 package",
        )


class Network:
    """A network of `count` members. Clients can reach every member during any partition."""

    def __init__(self, count: int) -> None:
        suffix = os.getpid() % 65_536
        self.bridge = f"book{suffix}"
        net = f"{NET}.{suffix % 256}"
        self.namespaces = [f"{self.bridge}n{number}" for number in range(1, count + 1)]
        self.hosts = [f"{net}.{number}" for number in range(1, count + 1)]
        local_http.bypass_proxy(os.environ, self.hosts)  # Go exempts only loopback addresses
        try:
            _ip("link", "add", self.bridge, "type", "bridge")
            _ip("addr", "add", f"{net}.254/24", "dev", self.bridge)
            _ip("link", "set", self.bridge, "up")
            for namespace, host in zip(self.namespaces, self.hosts, strict=True):
                self._add(namespace, host)
        except Refusal:
            self.remove()
            raise

    def _add(self, namespace: str, host: str) -> None:
        _ip("netns", "add", namespace)
        _ip("link", "add", namespace, "type", "veth", "peer", "name", "eth0", "netns", namespace)
        _ip("link", "set", namespace, "master", self.bridge, "up")
        _ip("-n", namespace, "addr", "add", f"{host}/24", "dev", "eth0")
        _ip("-n", namespace, "link", "set", "eth0", "up")
        _ip("-n", namespace, "link", "set", "lo", "up")

    @property
    def addresses(self) -> list[Address]:
        return [
            Address(PORT, host, ("nsenter", f"--net=/run/netns/{namespace}"))
            for namespace, host in zip(self.namespaces, self.hosts, strict=True)
        ]

    def cut(self, one: int, other: int) -> None:
        """Drops the packets from `one` to `other`. The opposite direction still works."""
        neighbour = (self.hosts[other], "lladdr", UNUSED_MAC, "dev", "eth0", "nud", "permanent")
        _ip("-n", self.namespaces[one], "neigh", "replace", *neighbour)

    def heal(self, one: int, other: int) -> None:
        _ip("-n", self.namespaces[one], "neigh", "del", self.hosts[other], "dev", "eth0")

    def remove(self) -> None:
        for namespace in self.namespaces:
            process.run(["ip", "netns", "del", namespace], timeout=30)
        process.run(["ip", "link", "del", self.bridge], timeout=30)
