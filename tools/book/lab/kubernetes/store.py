"""Three members of raftetcd or etcd with mutual TLS on their client and peer ports."""

import os
import signal
from base64 import b64decode, b64encode
from collections.abc import Callable, Sequence
from contextlib import closing
from pathlib import Path

from book.cluster import members
from book.cluster.members import Address, Member
from book.common import polling
from book.common.paths import shown
from book.common.refusal import Refusal
from book.lab.cluster.gateway import encode
from book.lab.cluster.pki import Authority
from book.lab.kubernetes.https import Connection, Json, Response

SIZE = 3
TIMEOUT_SECONDS = 180.0  # a control plane starts slowly on a busy machine
# For unattended runs, in which a busy machine must not cause elections.
SLOW_TIMERS = ("--heartbeat-interval=300", "--election-timeout=3000")


class TlsAddress(Address):
    @property
    def client(self) -> str:
        return super().client.replace("http:", "https:")

    @property
    def peer(self) -> str:
        return super().peer.replace("http:", "https:")


def without_etcd_variables() -> tuple[str, ...]:
    """A command prefix that keeps the user's ETCD_* variables from configuring a member."""
    return ("env", *(f"-u{name}" for name in os.environ if name.startswith("ETCD")))


def wait_for(
    condition: Callable[[], object], description: str, processes: Sequence[Member] = ()
) -> None:
    """Polls until `condition` is true. Fails early if one of `processes` exits."""

    def watch() -> None:
        for each in processes:
            if not each.is_up:
                raise Refusal(exit_reason(each), f"see {shown(each.log)}")

    logs = f"see the logs in {shown(processes[0].log.parent)}" if processes else ""
    polling.until(condition, f"for {description}", TIMEOUT_SECONDS, logs, 0.25, watch)


def exit_reason(process: Member) -> str:
    """Describes in one line how a process ended."""
    code = process.child.returncode if process.child else 0
    if code < 0:
        return f"{process.name} was ended by {signal.Signals(-code).name}"
    lines = process.log.read_text(encoding="utf-8", errors="replace").strip().splitlines()
    last = f": {lines[-1][:200]}" if code and lines else ""
    return f"{process.name} exited with status {code}{last}"


class Store:
    """The members' command lines and a client for them. The constructor starts no process."""

    def __init__(self, program: Path, folder: Path, ports: Sequence[int], *flags: str) -> None:
        authority = Authority(folder / "pki" / "etcd")
        self.server_identity = server = authority.server("member")
        self.client_identity = authority.client("kube-apiserver-etcd-client")
        self._context = self.client_identity.client_context()
        self.members = members.of(
            program,
            [TlsAddress(port, inside=without_etcd_variables()) for port in ports],
            folder,
            *(
                flag
                for prefix in ("--", "--peer-")
                for flag in (
                    f"{prefix}cert-file={server.cert}",
                    f"{prefix}key-file={server.key}",
                    f"{prefix}trusted-ca-file={server.ca}",
                    f"{prefix}client-cert-auth=true",
                )
            ),
            "--watch-progress-notify-interval=5s",  # as kubeadm sets it
            *flags,
        )
        for member in self.members:
            member.command += ["--advertise-client-urls", member.client]
            member.command += ["--initial-advertise-peer-urls", member.peer]

    @property
    def urls(self) -> list[str]:
        return [member.client for member in self.members]

    def start(self) -> None:
        """Starts the members that are down, and waits until all serve linearizable reads."""
        for member in self.members:
            member.start()
        wait_for(lambda: all(map(self.serves, self.members)), "the members", self.members)

    def kill(self) -> None:
        for member in self.members:
            member.end(signal.SIGKILL)

    def call(self, member: Member, path: str, request: Json) -> Response:
        with closing(Connection(member.client, self._context, timeout=10)) as connection:
            return connection.request("POST", f"/v3/{path}", request)

    def serves(self, member: Member) -> bool:
        return self.call(member, "kv/range", {"key": encode("health")}).ok

    def status(self, member: Member) -> Json | None:
        response = self.call(member, "maintenance/status", {})
        return response.body if response.ok else None

    def leader(self) -> tuple[Member, int] | None:
        """Returns the member that leads in the highest term, and that term."""
        claims = [
            (member, int(status["raftTerm"]))
            for member in self.members
            if (status := self.status(member)) and is_leader(status)
        ]
        return max(claims, key=lambda claim: claim[1]) if claims else None

    def await_leader(self) -> tuple[Member, int]:
        while True:
            wait_for(self.leader, "a leader")
            if found := self.leader():
                return found

    def keys(self, prefix: str) -> tuple[int, list[Json]]:
        """Returns the store's revision, and the records under `prefix` with decoded keys."""
        start = prefix.encode(errors="surrogateescape")
        stem = start.rstrip(b"\xff")
        end = stem[:-1] + bytes([stem[-1] + 1]) if stem else b"\0"
        request = {"key": b64encode(start or b"\0").decode(), "range_end": b64encode(end).decode()}
        for member in self.members:
            if (response := self.call(member, "kv/range", request)).ok:
                records = [
                    record | {name: b64decode(record.get(name, "")) for name in ("key", "value")}
                    for record in response.body.get("kvs", [])
                ]
                return int(response.body["header"]["revision"]), records
        raise Refusal(
            "no member can serve a read, which needs two running members",
            "run ./book kubernetes restart",
        )


def is_leader(status: Json) -> bool:
    return bool(status.get("leader") == status["header"]["member_id"])
