"""A cluster of stock etcd whose members are services, as an operator has them.

Each member starts from its stored settings through service.sh. All have mutual TLS, host names in
their URLs and a raised quota. If this process is root, they run as another user.
"""

import os
import re
import shutil
import signal
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from book.cluster import members
from book.common import polling, process
from book.common.refusal import Refusal
from book.lab.cluster.pki import Authority

MANAGER = Path(__file__).with_name("service.sh")
TIMEOUT_SECONDS = 120
QUOTA_BYTES = 8 << 30
NOBODY = 65534
AS_NOBODY = ("setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups")


@dataclass(frozen=True)
class Layout:
    """How a member is installed."""

    form: str  # where its settings are: "flags", "variables" or "file"
    has_wal_dir: bool = False
    has_links: bool = False  # its directories are symbolic links, to disks with a lost+found


class Service:
    def __init__(self, folder: Path, layout: Layout, prefix: Sequence[str]) -> None:
        self.folder, self.layout, self.name = folder, layout, folder.name
        self.address = members.Address(members.free_ports(1)[0], "localhost", scheme="https")
        self.data, self.wal = folder / "data", folder / "wal" if layout.has_wal_dir else None
        command: list[str | Path] = ["bash", MANAGER, folder, *prefix]
        self._manager = members.Member(self.name, folder, "", "", command)
        self.log = self._manager.log
        self.usual: dict[str, str] = {}
        self.lost = ""  # the files that the operator declares lost

    @property
    def database(self) -> Path:
        return self.data / "member/snap/db"

    @property
    def segment(self) -> Path:
        return min((self.wal or self.data / "member/wal").glob("*.wal"))

    @property
    def pid(self) -> int:
        """Returns the process ID of the running etcd, which is the manager's only child."""
        assert self._manager.child
        manager = self._manager.child.pid
        return int(Path(f"/proc/{manager}/task/{manager}/children").read_text())

    def configure(self, changes: Mapping[str, str] | None = None) -> None:
        """Stores the usual settings with `changes`, for the next start."""
        settings = (self.usual | dict(changes or {})).items()
        files: dict[str, list[str]] = {"flags": [], "variables": []}
        if self.layout.form == "flags":
            files["flags"] = [f"--{key}={value}" for key, value in settings]
        elif self.layout.form == "variables":
            files["variables"] = [f"ETCD_{k.upper().replace('-', '_')}={v}" for k, v in settings]
        else:
            files |= {"flags": ["--config-file=etcd.yml"], "etcd.yml": _yaml(dict(settings))}
        for name, lines in files.items():
            (self.folder / name).write_text("".join(f"{line}\n" for line in lines))
            (self.folder / name).chmod(0o644)

    def start(self) -> None:
        self._manager.start()

    def stop(self) -> None:
        self._manager.end(signal.SIGTERM)

    def crash(self) -> None:
        self._manager.end(signal.SIGUSR1)

    def restart(self, changes: Mapping[str, str] | None = None) -> None:
        self.stop()
        self.configure(changes)
        self.start()

    def await_line(self, line: str, offset: int = 0) -> None:
        polling.until(
            lambda: line.encode() in self.log.read_bytes()[offset:],
            f"until {self.name} logs {line}",
            TIMEOUT_SECONDS,
            interval=0.2,
        )

    def run_until(self, line: str, changes: Mapping[str, str] | None = None) -> None:
        """Runs the stopped member with `changes` until it logs `line`."""
        offset = self.log.stat().st_size
        self.restart(changes)
        self.await_line(line, offset)
        self.stop()
        self.configure()


def _yaml(settings: dict[str, str]) -> list[str]:
    """Returns a configuration file, in which the settings of TLS are nested."""
    lines = []
    for section, prefix in (("client", ""), ("peer", "peer-")):
        lines.append(f"{section}-transport-security:")
        for key in ("cert-file", "key-file", "trusted-ca-file", "client-cert-auth"):
            lines.append(f"  {key}: {settings.pop(prefix + key)}")
    return [*(f"{key}: {value}" for key, value in settings.items()), *lines]


class Cluster:
    """`programs` is a folder with etcd, etcdctl and etcdutl. The cluster lives in `folder`."""

    def __init__(self, programs: Path, folder: Path, layouts: Sequence[Layout]) -> None:
        self.programs, self.folder = programs, folder
        folder.mkdir()
        is_shared = process.run([*AS_NOBODY, programs / "etcd", "--version"]).ok
        self.owner = f"{NOBODY}:{NOBODY}" if is_shared else f"{os.getuid()}:{os.getgid()}"
        self.members = [
            Service(folder / f"m{number}", layout, AS_NOBODY if is_shared else ())
            for number, layout in enumerate(layouts, 1)
        ]
        authority = Authority(folder / "pki")
        self._server, client = authority.server("etcd"), authority.client("operator")
        self.client_context = client.client_context()
        self.credentials = {
            "ETCDCTL_CACERT": str(client.ca),
            "ETCDCTL_CERT": str(client.cert),
            "ETCDCTL_KEY": str(client.key),
        }
        self.written = 0
        for member in self.members:
            self._install(member)
        self.give_to_owner(folder)

    def _install(self, member: Service) -> None:
        member.data.mkdir(mode=0o700, parents=True)
        (member.folder / "etcd").symlink_to(self.programs / "etcd")
        peer, client = member.address.peer, member.address.client
        member.usual = {
            "name": member.name,
            "data-dir": str(member.data),
            "listen-peer-urls": peer.replace("localhost", "127.0.0.1"),
            "listen-client-urls": client.replace("localhost", "127.0.0.1"),
            "initial-advertise-peer-urls": peer,
            "advertise-client-urls": client,
            "initial-cluster": ",".join(f"{m.name}={m.address.peer}" for m in self.members),
            "initial-cluster-state": "new",
            "quota-backend-bytes": str(QUOTA_BYTES),
        } | ({"wal-dir": str(member.wal)} if member.wal else {})
        for prefix in ("", "peer-"):
            member.usual |= {
                f"{prefix}cert-file": str(self._server.cert),
                f"{prefix}key-file": str(self._server.key),
                f"{prefix}trusted-ca-file": str(self._server.ca),
                f"{prefix}client-cert-auth": "true",
            }
        member.configure()

    def give_to_owner(self, path: Path) -> None:
        process.run(["chown", "-R", self.owner, path])

    def begin(self) -> None:
        """Starts the cluster, and then moves directories to their disks, as an operator must: etcd
        cannot create its WAL behind a link."""
        for member in self.members:
            member.start()
        for member in self.members:
            self.ctl(member, "member", "list")
        for member in (each for each in self.members if each.layout.has_links):
            member.stop()
            for link in filter(None, (member.data, member.wal)):
                link.symlink_to(link.rename(link.with_suffix(".disk")))
                (link / "lost+found").mkdir(mode=0o700)
            member.start()
            self.ctl(member, "member", "list")
        # As under kubeadm, the first member would now create a cluster of its own without its data.
        first = self.members[0]
        first.usual["initial-cluster"] = f"{first.name}={first.address.peer}"
        first.configure()

    def close(self) -> None:
        for member in self.members:
            member.crash()

    def lose_disks(self, member: Service) -> None:
        """Leaves the stopped member with empty directories."""
        for directory in filter(None, (member.data, member.wal)):
            shutil.rmtree(directory.resolve())
            directory.resolve().mkdir(mode=0o700)
            self.give_to_owner(directory.resolve())
        member.lost = "db,wal"

    def require_password(self, password: str) -> None:
        """Enables authentication. All later commands log in as root."""
        first = self.members[0]
        self.ctl(first, "user", "add", f"root:{password}")
        self.ctl(first, "user", "grant-role", "root", "root")
        self.ctl(first, "auth", "enable")
        self.credentials |= {"ETCDCTL_USER": "root", "ETCDCTL_PASSWORD": password}

    def try_ctl(self, member: Service, *words: str | Path) -> process.Done:
        variables = [f"{name}={value}" for name, value in self.credentials.items()]
        command = ["env", "-i", *variables, str(self.programs / "etcdctl")]
        endpoint = f"--endpoints={member.address.client}"
        return process.run([*command, endpoint, *words], timeout=TIMEOUT_SECONDS)

    def ctl(self, member: Service, *words: str | Path) -> str:
        """Repeats a command of etcdctl until it succeeds, and returns its output."""

        def attempt() -> process.Done | None:
            done = self.try_ctl(member, *words)
            return done if done.ok else None

        done = polling.until(attempt, f"for {member.name}: {words}", TIMEOUT_SECONDS, interval=0.5)
        assert done
        return done.output

    def status(self, member: Service, name: str) -> int:
        output = self.ctl(member, "endpoint", "status", "-w", "fields")
        if found := re.search(rf'"{name}" : (\d+)', output):
            return int(found[1])
        raise Refusal(f"{name} is missing from\n{output}")

    def write(self, member: Service) -> None:
        """Makes the next five numbered writes, and waits until each is acknowledged."""
        for _ in range(5):
            self.written += 1
            self.ctl(member, "put", f"key-{self.written:03}", f"value-{self.written}")
