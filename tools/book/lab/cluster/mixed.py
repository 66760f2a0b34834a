"""A cluster whose members run etcd or raftetcd, and the etcdctl commands that change it.

docs/reference/migration.rst shows the same commands to operators.
"""

import json
import re
import shutil
import signal
import ssl
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from book.cluster import members
from book.cluster.members import Member
from book.common import process
from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.lab.cluster import invariants
from book.lab.cluster.gateway import Failed, Gateway, Json, encode
from book.lab.cluster.pki import Authority

TIMEOUT_SECONDS = 120.0  # for one step; with TLS, a member starts slowly on a busy machine
LOGS = BUILD / "mixed"
SNAPSHOT_COUNT, CATCH_UP = "50", "10"  # entries; so few that every newcomer needs a snapshot
# The entries that etcd 3.4 keeps behind a snapshot; it has no flag to change this.
ETCD_34_CATCH_UP = 5000


@dataclass(frozen=True)
class Program:
    """A server, and its minor version if it is etcd."""

    path: Path
    etcd: str = ""

    def __str__(self) -> str:
        return f"etcd {self.etcd}" if self.etcd else "raftetcd"

    def flag(self, name: str) -> str:
        """Returns a flag's name, with the prefix `experimental-` that it had before etcd 3.6."""
        return f"--experimental-{name}" if self.etcd in ("3.4", "3.5") else f"--{name}"

    def command(self) -> list[str | Path]:
        """Makes the server take snapshots often, and turns on all of etcd's own checks."""
        flags = ["--snapshot-count", SNAPSHOT_COUNT]
        if self.etcd != "3.4":
            flags += [self.flag("snapshot-catchup-entries"), CATCH_UP]
        if not self.etcd:
            return [self.path, *flags]
        flags += ["--logger", "zap", self.flag("corrupt-check-time"), "1s"]
        if self.etcd in ("3.4", "3.5"):
            flags.append(self.flag("initial-corrupt-check"))
        else:
            flags.append("--feature-gates=InitialCorruptCheck=true")
        return ["env", "ETCD_VERIFY=all", self.path, *flags]


def retry[T](description: str, attempt: Callable[[], T], timeout: float = TIMEOUT_SECONDS) -> T:
    """Repeats `attempt` until it does not raise Failed. `description` completes "could not ..."."""
    end = time.monotonic() + timeout
    while True:
        try:
            return attempt()
        except Failed as failure:
            if time.monotonic() > end:
                raise Refusal(
                    f"could not {description} in {timeout:.0f} seconds: {failure}"
                ) from None
            time.sleep(0.3)


def require(violations: Sequence[str]) -> None:
    if violations:
        raise Refusal("; ".join(violations))


def run_etcdctl(etcdctl: Sequence[str], endpoints: Sequence[Member], *words: str) -> str:
    """Returns the output, or raises Failed."""
    urls = ",".join(member.client for member in endpoints)
    done = process.run([*etcdctl, "--endpoints", urls, *words], timeout=30)
    if not done.ok:
        raise Failed(f"etcdctl {' '.join(words)}: {done.tail(1)}")
    return done.output


def compare_hashes(etcdctl: Sequence[str], user: Gateway, cluster: Sequence[Member]) -> int:
    """Raises a Refusal unless all members have the same hash at a new revision, which it returns.

    The revision is new because etcd has no hash for the revision of the last compaction. The caller
    must not compact meanwhile. A member may still be applying a compaction, hence the retries."""
    put = partial(user.call, cluster[0].client, "kv/put", {"key": encode("hashed")})
    revision = int(retry("put a key", put)["header"]["revision"])

    def attempt() -> None:
        arguments = ("endpoint", "hashkv", "--rev", str(revision), "--write-out", "json")
        rows = json.loads(run_etcdctl(etcdctl, cluster, *arguments).splitlines()[-1])
        by_url = {row["Endpoint"]: row["HashKV"] for row in rows}
        if violations := invariants.unequal_hashes({m.name: by_url[m.client] for m in cluster}):
            raise Failed(violations[0])

    retry(f"get equal hashes at revision {revision}", attempt, 15)
    return revision


def require_no_alarm(etcdctl: Sequence[str], cluster: Sequence[Member]) -> None:
    listed = retry("list the alarms", lambda: run_etcdctl(etcdctl, cluster, "alarm", "list"))
    require(invariants.raised_alarms(listed))


class Cluster:
    """A cluster under test. Each method waits until its change has taken effect, or raises a
    Refusal."""

    def __init__(self, folder: Path, etcdctl: str, has_tls: bool = False) -> None:
        self.folder, self.etcdctl = folder, [etcdctl]
        self.members: list[Member] = []  # oldest first, including a learner
        self.serving: list[Member] = []  # the members that clients use
        self.programs: dict[str, Program] = {}  # by name, including removed members
        self._ids: dict[str, str] = {}  # in hexadecimal, by name
        self._started: list[Member] = []
        self._identity = Authority(folder / "pki").server("member") if has_tls else None
        self.root = Gateway()
        if self._identity:
            self.root.tls = ssl.create_default_context(cafile=self._identity.ca)
            self.etcdctl += ["--cacert", str(self._identity.ca)]

    def found(self, program: Program, count: int = 3) -> None:
        """Starts a new cluster of `count` members."""
        self.members = [self._plan(program) for _ in range(count)]
        for member in self.members:
            self._start(member, "new")
        for member in self.members:
            self.await_ready(member)
        self.serving = list(self.members)

    def add_learner(self, program: Program) -> Member:
        """Adds a member to the configuration, and starts it with an empty directory."""
        member = self._plan(program)

        def attempt() -> None:
            if not self._find_id(member):  # an earlier attempt may have lost only its response
                self.ctl("member", "add", member.name, "--learner", "--peer-urls", member.peer)

        retry(f"add {member.name}", attempt)
        for each in self.serving:  # the newcomer may ask any of them for the list of members
            self.await_ready(each)
        self.members = [*self.members, member]
        self._start(member, "existing")
        return member

    def promote(self, member: Member) -> None:
        """Promotes a learner through a follower, which must forward the request to the leader."""

        def attempt() -> None:
            if self.status(member).get("isLearner"):
                follower = next(each for each in self.serving if each is not self.leader())
                self.ctl("member", "promote", self._id(member), at=[follower])

        retry(f"promote {member.name}", attempt)
        self.await_ready(member)
        self.serving = [*self.serving, member]

    def move_leader(self, member: Member) -> None:
        def attempt() -> None:
            if self.leader() is not member:
                self.ctl("move-leader", self._id(member))
            if self.leader() is not member:
                raise Failed(f"{self.leader().name} leads")

        retry(f"make {member.name} the leader", attempt)

    def remove(self, member: Member) -> None:
        def attempt() -> None:
            if self._find_id(member):
                self.ctl("member", "remove", self._id(member))

        self.serving = [each for each in self.serving if each is not member]
        self.members = [each for each in self.members if each is not member]
        retry(f"remove {member.name}", attempt)
        member.end(signal.SIGKILL)

    def stop(self, member: Member) -> None:
        member.send(signal.SIGTERM)
        if exit_status(member) not in (0, -signal.SIGTERM):
            raise Refusal(f"{self.describe(member)} did not stop cleanly: {last_line(member)}")
        member.wait()

    def ctl(self, *words: str, at: Sequence[Member] = ()) -> str:
        """Runs etcdctl once, by default with the endpoints that clients use."""
        return run_etcdctl(self.etcdctl, at or self.serving, *words)

    def status(self, member: Member) -> Json:
        if not member.is_up:
            raise Refusal(f"{self.describe(member)} has exited: {last_line(member)}")
        return self.root.call(member.client, "maintenance/status", {})

    def leader(self) -> Member:
        """Returns the current leader. Raises Failed during an election."""
        for member in self.serving:
            status = self.status(member)
            if status.get("leader") == status["header"]["member_id"]:
                return member
        raise Failed("no member is the leader")

    def await_ready(self, member: Member) -> int:
        """Waits until a voter serves a linearizable read, and returns the current revision."""

        def attempt() -> int:
            self.status(member)
            response = self.root.call(member.client, "kv/range", {"key": encode("ready")})
            return int(response["header"]["revision"])

        return retry(f"read from {self.describe(member)}", attempt)

    def await_learner(self, member: Member) -> None:
        """Waits until a learner has applied all that is committed now. An etcd learner rejects
        logins, but accepts a token that a voter issued after the learner's snapshot."""
        revision = self.await_ready(self.serving[0])

        def attempt() -> None:
            if self.root.user:
                self.root.log_in(self.serving[0].client)
            if int(self.status(member)["header"].get("revision", 0)) < revision:
                raise Failed(f"its revision is below {revision}")

        retry(f"see {self.describe(member)} catch up", attempt)

    def describe(self, member: Member) -> str:
        return f"{member.name} ({self.programs[member.name]})"

    def kill(self) -> None:
        for member in self._started:
            member.end(signal.SIGKILL)

    def _id(self, member: Member) -> str:
        if member.name not in self._ids and not self._find_id(member):
            raise Failed(f"{member.name} is not in the list of members")
        return self._ids[member.name]

    def _find_id(self, member: Member) -> bool:
        """Returns whether the member is in the configuration, and notes its ID."""
        row = rf"^(\w+), \w+, \w*, {re.escape(member.peer)},"
        if found := re.search(row, self.ctl("member", "list"), re.MULTILINE):
            self._ids[member.name] = found[1]
        return bool(found)

    def _plan(self, program: Program) -> Member:
        name, [port] = f"member{len(self.programs) + 1}", members.free_ports(1)
        self.programs[name] = program
        scheme = "https" if self._identity else "http"
        client, peer = (f"{scheme}://127.0.0.1:{each}" for each in (port, port + 1))
        command = [
            *program.command(),
            *("--name", name, "--data-dir", self.folder / name),
            *("--listen-client-urls", client, "--advertise-client-urls", client),
            *("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer),
        ]
        if tls := self._identity:
            command += ["--cert-file", tls.cert, "--key-file", tls.key, "--bcrypt-cost", "4"]
            command += ["--peer-cert-file", tls.cert, "--peer-key-file", tls.key]
            command += ["--peer-trusted-ca-file", tls.ca, "--peer-client-cert-auth"]
        return Member(name, self.folder / name, client, peer, command)

    def _start(self, member: Member, state: str) -> None:
        initial_cluster = ",".join(f"{each.name}={each.peer}" for each in self.members)
        member.command += ["--initial-cluster", initial_cluster, "--initial-cluster-state", state]
        self._started.append(member)
        member.start()


def exit_status(member: Member) -> int | None:
    """Waits for the process to exit. Returns None if it keeps running."""
    assert member.child is not None
    with suppress(subprocess.TimeoutExpired):
        return member.child.wait(TIMEOUT_SECONDS)
    return None


def log_of(member: Member) -> str:
    return member.log.read_text(encoding="utf-8", errors="replace")


def last_line(member: Member) -> str:
    """Returns the first panic or fatal line of the member's log, or else the last line."""
    lines = log_of(member).splitlines()
    fatal = [line for line in lines if re.search(r'^panic|"level":"(panic|fatal)"', line)]
    return "".join(fatal[:1] or lines[-1:])[:400]


@contextmanager
def temporary(etcdctl: str, has_tls: bool = False) -> Iterator[Cluster]:
    """Yields a cluster without members. After a Refusal, the members' logs are kept."""
    with tempfile.TemporaryDirectory(prefix="book-mixed-") as name:
        cluster = Cluster(Path(name), etcdctl, has_tls)
        try:
            yield cluster
        except Refusal as refusal:
            log_dir = LOGS / cluster.folder.name
            log_dir.mkdir(parents=True, exist_ok=True)
            for log in cluster.folder.glob("*.log"):
                with suppress(OSError):
                    shutil.copy(log, log_dir)
            raise Refusal(str(refusal), f"the logs are in {shown(log_dir)}") from None
        finally:
            cluster.kill()
