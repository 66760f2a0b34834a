"""Temporary clusters of three members: plain, with TLS and authentication, or with a delay."""

import signal
import ssl
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

from book.benchmarks import api
from book.cluster import members, stock_etcd
from book.cluster.members import Member
from book.common import process
from book.common.refusal import Refusal
from book.lab.api import running
from book.lab.cluster import pki
from book.lab.cluster.gateway import Gateway, Json, encode

# The load generator's closed_loop.go has the same user and key.
USER, PASSWORD = "ann", "ann-password"
READ_KEY = encode("key/read")
DELAY_MS = 5  # in each direction


@dataclass(frozen=True)
class Cluster:
    members: Sequence[Member]  # the leader first
    options: Sequence[str] = ()  # with which the load generator can use the cluster


def prepare(member: Member, has_auth: bool, tls: ssl.SSLContext | None = None) -> Gateway:
    """Writes the key that the clients read, and returns their user. The user lacks the role
    root, which would skip the search for a permission."""
    gateway = Gateway(tls)
    gateway.call(member.client, "kv/put", {"key": READ_KEY, "value": encode("x" * 256)})
    if not has_auth:
        return gateway
    permission = {"permType": "READWRITE", "key": encode("key/"), "range_end": encode("key0")}
    changes: list[tuple[str, Json]] = [
        ("user/add", {"name": "root", "options": {"no_password": True}}),
        ("user/grant", {"user": "root", "role": "root"}),
        ("user/add", {"name": USER, "password": PASSWORD}),
        ("role/add", {"name": "app"}),
        ("role/grant", {"name": "app", "perm": permission}),
        ("user/grant", {"user": USER, "role": "app"}),
        ("enable", {}),
    ]
    for path, request in changes:
        gateway.call(member.client, f"auth/{path}", request)
    if "user name is empty" not in str(running.post(member, "kv/range", {"key": READ_KEY}, tls)):
        raise Refusal(f"{member.command[0]} does not require a token", "fix its authentication")
    user = Gateway(tls, USER, PASSWORD)
    user.log_in(member.client)
    return user


@contextmanager
def plain(server: Path) -> Iterator[Cluster]:
    with api.three(server) as cluster:
        prepare(cluster[0], has_auth=False)
        yield Cluster(cluster)


@contextmanager
def secure(server: Path) -> Iterator[Cluster]:
    """Clients use TLS and a simple token, and the members use mutual TLS with each other."""
    with tempfile.TemporaryDirectory(prefix="book-bench-") as folder:
        identity = pki.Authority(Path(folder, "pki")).server("member")
        flags = [
            *(f"--cert-file={identity.cert}", f"--key-file={identity.key}"),
            *(f"--peer-cert-file={identity.cert}", f"--peer-key-file={identity.key}"),
            *(f"--peer-trusted-ca-file={identity.ca}", "--peer-client-cert-auth"),
        ]
        addresses = [members.Address(port, scheme="https") for port in members.free_ports(3)]
        cluster = stock_etcd.of(server, addresses, Path(folder), *flags)
        tls = ssl.create_default_context(cafile=identity.ca)
        with running.running(cluster, tls):
            cluster = api.leader_first(cluster, tls)
            user = prepare(cluster[0], has_auth=True, tls=tls)
            yield Cluster(cluster, ("-ca", str(identity.ca), "-token", user.token))


@contextmanager
def delayed(server: Path, load: Path) -> Iterator[Cluster]:
    """A proxy listens at each member's advertised peer URL, and delays all data by DELAY_MS.
    Clients reach the members directly."""
    with tempfile.TemporaryDirectory(prefix="book-bench-") as folder:
        cluster, routes = running.planned(server, Path(folder), count=3), []
        for member, address in zip(cluster, members.free_addresses(3)):
            member.command[member.command.index("--listen-peer-urls") + 1] = address.peer
            routes.append(f"{urlsplit(member.peer).netloc}={urlsplit(address.peer).netloc}")
        proxy = process.beside([load, "delay", str(DELAY_MS), *routes], Path(folder, "proxy.log"))
        try:
            with running.running(cluster):
                yield Cluster(api.leader_first(cluster))
        finally:
            proxy.send_signal(signal.SIGKILL)
            proxy.wait()
            process.live.discard(proxy)
