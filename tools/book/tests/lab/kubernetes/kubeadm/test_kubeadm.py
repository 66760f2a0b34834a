"""raftetcd starts with the command line of kubeadm's static pod, and passes the pod's probes.

The flags and probes are those of cmd/kubeadm/app/phases/etcd/local.go in Kubernetes 1.30.14,
1.31.13, 1.32.9, 1.33.5 and 1.34.3. Only paths, ports and the node's address differ.
"""

import http.client
import json
import signal
import ssl
from collections.abc import Sequence
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path

import pytest

from book.cluster import members
from book.cluster.members import Member
from book.lab.cluster.gateway import encode
from book.lab.cluster.pki import RSA, Authority
from book.lab.kubernetes.https import NETWORK_ERRORS, Connection, Json, Response
from book.lab.kubernetes.store import wait_for, without_etcd_variables

NODE_ADDRESS = "127.0.0.2"


@dataclass(frozen=True)
class Release:
    flags: tuple[str, ...]
    startup: str
    liveness: str
    readiness: str | None


FOR_ETCD_3_5 = (
    "--experimental-initial-corrupt-check=true",
    "--experimental-watch-progress-notify-interval=5s",
)
FOR_ETCD_3_6 = ("--feature-gates=InitialCorruptCheck=true", "--watch-progress-notify-interval=5s")
RELEASES = {
    "1.30": Release(
        FOR_ETCD_3_5,
        startup="/health?serializable=false",
        liveness="/health?exclude=NOSPACE&serializable=true",
        readiness=None,
    ),
    "1.31": Release(FOR_ETCD_3_5, "/readyz", "/livez", "/readyz"),
    "1.32": Release(FOR_ETCD_3_5, "/readyz", "/livez", "/readyz"),
    "1.33": Release(FOR_ETCD_3_5, "/readyz", "/livez", "/readyz"),
    "1.34": Release(FOR_ETCD_3_6, "/readyz", "/livez", "/readyz"),
}


class StaticPod:
    """The etcd pod of one control plane node."""

    def __init__(self, program: Path, release: Release, authority: Authority, folder: Path) -> None:
        port, self.metrics_port = members.free_ports(2)
        self.release, self.authority = release, authority
        self.local_url = f"https://127.0.0.1:{port}"
        client, peer = (f"https://{NODE_ADDRESS}:{each}" for each in (port, port + 1))
        self.member = Member(folder.name, folder, client, peer, [])
        self._program = program

    def start(self, initial_cluster: Sequence[Member] = ()) -> None:
        """`kubeadm init` and `kubeadm upgrade` pass no members, and `kubeadm join` passes all."""
        member = self.member
        server, peer = self.authority.server("server"), self.authority.server("peer")
        flags = [
            f"--advertise-client-urls={member.client}",
            f"--cert-file={server.cert}",
            "--client-cert-auth=true",
            f"--data-dir={member.folder}",
            f"--initial-advertise-peer-urls={member.peer}",
            "--initial-cluster="
            + ",".join(f"{each.name}={each.peer}" for each in initial_cluster or [member]),
            *(["--initial-cluster-state=existing"] if initial_cluster else []),
            f"--key-file={server.key}",
            f"--listen-client-urls={self.local_url},{member.client}",
            f"--listen-metrics-urls=http://127.0.0.1:{self.metrics_port}",
            f"--listen-peer-urls={member.peer}",
            f"--name={member.name}",
            f"--peer-cert-file={peer.cert}",
            "--peer-client-cert-auth=true",
            f"--peer-key-file={peer.key}",
            f"--peer-trusted-ca-file={peer.ca}",
            "--snapshot-count=10000",
            f"--trusted-ca-file={server.ca}",
            *self.release.flags,
        ]
        member.folder.mkdir(mode=0o700, exist_ok=True)  # kubeadm creates it
        member.command = [*without_etcd_variables(), self._program, *sorted(flags)]
        member.start()

    def at_metrics_port(self, method: str, path: str, body: str | None = None) -> int:
        """Returns the HTTP status, or 0. Like the kubelet, it has no client certificate."""
        link = http.client.HTTPConnection("127.0.0.1", self.metrics_port, timeout=15)
        with closing(link), suppress(*NETWORK_ERRORS):
            link.request(method, path, body, {"User-Agent": "kube-probe", "Connection": "close"})
            return link.getresponse().status
        return 0

    def await_probe(self, path: str) -> None:
        wait_for(lambda: self.at_metrics_port("GET", path) == 200, path, [self.member])

    def await_probes(self) -> None:
        release = self.release
        for path in filter(None, (release.startup, release.liveness, release.readiness)):
            self.await_probe(path)

    def call(self, path: str, request: Json, context: ssl.SSLContext | None = None) -> Response:
        context = context or self.authority.client("kube-apiserver-etcd-client").client_context()
        with closing(Connection(self.local_url, context)) as connection:
            return connection.request("POST", f"/v3/{path}", request)

    def retry(self, path: str, request: Json) -> Json:
        """kubeadm, too, repeats a request until it succeeds."""
        responses: list[Response] = []

        def succeeds() -> bool:
            responses.append(self.call(path, request))
            return responses[-1].ok

        wait_for(succeeds, path, [self.member])
        return responses[-1].body

    def value(self, key: str) -> str | None:
        found = self.retry("kv/range", {"key": encode(key)}).get("kvs")
        return found[0]["value"] if found else None


@pytest.fixture(scope="session")
def authority(tmp_path_factory) -> Authority:
    return Authority(tmp_path_factory.mktemp("pki") / "etcd", RSA)


@pytest.fixture
def new_pod(raftetcd, authority, tmp_path, started):
    def create(release: str, name: str) -> StaticPod:
        pod = StaticPod(raftetcd, RELEASES[release], authority, tmp_path / name)
        started.append(pod.member)
        return pod

    return create


@pytest.mark.parametrize("release", RELEASES)
def test_init_join_and_upgrade_pass_the_probes(new_pod, release):
    first = new_pod(release, "node-1")
    first.start()
    first.await_probes()
    first.retry("kv/put", {"key": encode("key"), "value": encode("before the join")})

    second = new_pod(release, "node-2")
    added = first.retry("cluster/member/add", {"peerURLs": [second.member.peer], "isLearner": True})
    second.start([first.member, second.member])
    second.await_probe(second.release.liveness)
    first.retry("cluster/member/promote", {"ID": added["member"]["ID"]})
    second.await_probes()
    assert second.value("key") == encode("before the join")

    for pod, other in ((second, first), (first, second)):
        pod.member.end(signal.SIGTERM)
        pod.start()  # with only itself in --initial-cluster
        pod.await_probes()
        pod.retry("kv/put", {"key": encode("key"), "value": encode(pod.member.name)})
        assert other.value("key") == encode(pod.member.name)
        listed = pod.retry("cluster/member/list", {})["members"]
        assert sorted(each["name"] for each in listed) == ["node-1", "node-2"]
        assert not any(each.get("isLearner") for each in listed)


def test_a_write_needs_a_client_certificate(new_pod, authority):
    pod = new_pod("1.34", "node-1")
    pod.start()
    pod.await_probes()
    put = {"key": encode("key"), "value": encode("value")}

    assert pod.at_metrics_port("GET", "/metrics") == 200
    for path in ("/v3/kv/put", "/v3beta/kv/put", "/v3/kv/txn", "/etcdserverpb.KV/Put", "/members"):
        assert pod.at_metrics_port("POST", path, json.dumps(put)) == 404, path
    anonymous = ssl.create_default_context(cafile=authority.server("server").ca)
    assert pod.call("kv/put", put, anonymous).status == 0
    assert pod.value("key") is None

    assert pod.call("kv/put", put).ok
    assert pod.value("key") == put["value"]
