"""kube-apiserver, kube-controller-manager and kube-scheduler on the loopback interface.

There is no kubelet. The scheduler binds pods to a Node that exists only as an object, so the pods
stay Pending and no container runs.
"""

import json
import signal
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path

from book.cluster.members import Member
from book.common.refusal import Refusal
from book.lab.cluster.pki import RSA, Authority
from book.lab.kubernetes.binaries import Binaries
from book.lab.kubernetes.https import Connection, Json
from book.lab.kubernetes.store import Store, wait_for

CORE = "/api/v1/namespaces/default"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
WEB = f"{DEPLOYMENTS}/web"
# The watch cache would answer lists and watches of ConfigMaps without a request to the store.
UNCACHED_CONFIGMAPS = "--watch-cache-sizes=configmaps#0"
_CAPACITY = {"cpu": "64", "memory": "256Gi", "pods": "1000"}
NODE = {
    "metadata": {"name": "fake-node", "labels": {"kubernetes.io/hostname": "fake-node"}},
    "status": {
        "capacity": _CAPACITY,
        "allocatable": _CAPACITY,
        "conditions": [{"type": "Ready", "status": "True"}],
    },
}
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      # No kubelet confirms that a pod has stopped, so pods are deleted without waiting.
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: nginx
"""


def kubeconfig_in(folder: Path) -> Path:
    return folder / "kubeconfig"


class ControlPlane:
    """The three components, their files and an administrator's client."""

    def __init__(
        self,
        binaries: Binaries,
        store: Store,
        folder: Path,
        port: int,
        *apiserver_flags: str,
        store_urls: Sequence[str] = (),
    ) -> None:
        """`store_urls` replaces the members' own URLs, for a proxy in front of the members."""
        self.url = f"https://127.0.0.1:{port}"
        self._folder = folder
        authority = Authority(folder / "pki" / "kubernetes")
        self._admin = authority.client("admin", group="system:masters")
        self._context = self._admin.client_context()
        serving = authority.server("apiserver")
        signing_key = authority.private_key("service-accounts", RSA)
        etcd_client = store.client_identity
        self.apiserver = self._component(
            binaries.apiserver,
            *("--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", f"--secure-port={port}"),
            "--endpoint-reconciler-type=none",  # the default rejects a loopback address
            f"--etcd-servers={','.join(store_urls or store.urls)}",
            f"--etcd-cafile={etcd_client.ca}",
            f"--etcd-certfile={etcd_client.cert}",
            f"--etcd-keyfile={etcd_client.key}",
            f"--tls-cert-file={serving.cert}",
            f"--tls-private-key-file={serving.key}",
            f"--client-ca-file={serving.ca}",
            *("--anonymous-auth=false", "--authorization-mode=RBAC"),
            "--service-account-issuer=https://localhost",
            f"--service-account-key-file={signing_key}",
            f"--service-account-signing-key-file={signing_key}",
            "--service-cluster-ip-range=192.0.2.0/24",
            "--disable-admission-plugins=TaintNodesByCondition",  # no kubelet removes the taint
            *apiserver_flags,
        )
        # The controller manager and the scheduler have one instance each, so they need no leader
        # election. Neither opens a port.
        common = (
            f"--kubeconfig={kubeconfig_in(folder)}",
            "--secure-port=0",
            "--leader-elect=false",
        )
        self.controllers = [
            self._component(
                binaries.controller_manager,
                *common,
                f"--service-account-private-key-file={signing_key}",
                f"--root-ca-file={serving.ca}",
                f"--flex-volume-plugin-dir={folder / 'volume-plugins'}",
                "--controllers=*,-node-lifecycle-controller",  # it would evict the node's pods
                "--kube-api-qps=100",
            ),
            self._component(binaries.scheduler, *common),
        ]

    def _component(self, program: str, *flags: str) -> Member:
        name = Path(program).name
        return Member(name, self._folder / name, client="", peer="", command=[program, *flags])

    @property
    def components(self) -> list[Member]:
        return [self.apiserver, *self.controllers]

    def start_apiserver(self) -> None:
        self.apiserver.start()
        with closing(self.connect()) as api:
            wait_for(
                lambda: api.request("GET", "/readyz").ok and api.request("GET", CORE).ok,
                "kube-apiserver",
                [self.apiserver],
            )

    def start_controllers(self) -> None:
        """Returns when pods can be created, which needs the namespace's service account."""
        self._write_kubeconfig()
        for component in self.controllers:
            component.start()
        with closing(self.connect()) as api:
            wait_for(
                lambda: api.request("POST", "/api/v1/nodes", NODE).status in (201, 409),
                "the creation of the node",
                self.components,
            )
            wait_for(
                lambda: api.request("GET", f"{CORE}/serviceaccounts/default").ok,
                "kube-controller-manager",
                self.components,
            )

    def kill(self) -> None:
        """Kills the components. Their state is in the store, so they need no graceful shutdown."""
        for component in reversed(self.components):
            component.end(signal.SIGKILL)

    def connect(self) -> Connection:
        return Connection(self.url, self._context)

    def request(self, method: str, path: str, body: Json | str | None = None) -> Json:
        """Sends one request that must succeed."""
        with closing(self.connect()) as api:
            response = api.request(method, path, body)
        if not response.ok:
            raise Refusal(f"kube-apiserver answered {method} {path} with {response}")
        return response.body

    def await_pods(self, count: int) -> None:
        """Waits until there are `count` pods, and the scheduler has bound each to the node."""
        with closing(self.connect()) as api:

            def are_scheduled() -> bool:
                pods = api.request("GET", f"{CORE}/pods?resourceVersion=0").body.get("items", [])
                return [bool(pod["spec"].get("nodeName")) for pod in pods] == [True] * count

            wait_for(are_scheduled, f"{count} scheduled pods", self.components)

    def _write_kubeconfig(self) -> None:
        name, admin = "raftetcd", self._admin
        cluster = {"server": self.url, "certificate-authority": str(admin.ca)}
        user = {"client-certificate": str(admin.cert), "client-key": str(admin.key)}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": name, "cluster": cluster}],
            "users": [{"name": "admin", "user": user}],
            "contexts": [{"name": name, "context": {"cluster": name, "user": "admin"}}],
            "current-context": name,
        }
        kubeconfig_in(self._folder).write_text(json.dumps(config, indent=2), encoding="utf-8")
