"""An operator who follows the page "Recovering etcd" on a cluster of services.

Commands and changed settings come from the page's named blocks, as printed. Only the example values
are replaced. The methods of `Operator` add what the page says in words, such as when to start.
"""

import os
import re
import shlex
from pathlib import Path

from book.common import polling, process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.cluster import etcds
from book.lab.remedies.remedy_sandbox import require
from book.lab.remedies.services import TIMEOUT_SECONDS, Cluster, Service
from weave.pages import rst

PAGE = "docs/recovering-etcd.rst"
TROUBLESHOOTING = "docs/troubleshooting-etcd.rst"


def blocks() -> dict[str, str]:
    """Returns the page's blocks by the last word of their names, and the status command of
    "Troubleshooting etcd" as `status`."""
    others = rst.read(ROOT / TROUBLESHOOTING, ROOT).directives
    status = next(block for block in others if block.name == "code-block")
    return {"status": "\n".join(status.content).replace("URL1,URL2,URL3", "$client")} | {
        block.options.get("name", f"line {block.line}").split("-")[-1]: "\n".join(block.content)
        for block in rst.read(ROOT / PAGE, ROOT).directives
        if block.name == "code-block"
    }


def file_revision(output: str) -> int | None:
    """Returns the revision in the table of `etcdutl snapshot status`, if there is one."""
    row = re.search(r"^\W+[0-9a-f]+ \W +(\d+) ", output, re.MULTILINE)
    return int(row[1]) if row else None


def cluster_revision(output: str) -> int:
    line = re.search(r'^"Revision" : (\d+)$', output, re.MULTILINE)
    if not line:
        raise Refusal(f"the cluster's revision is missing from\n{output}")
    return int(line[1])


class Operator:
    def __init__(self, cluster: Cluster, page: dict[str, str]) -> None:
        self.cluster, self._page = cluster, page
        self.used: set[str] = set()
        self.voter = cluster.members[0]  # the member in ETCDCTL_ENDPOINTS
        self._release = etcds.version_of(cluster.programs / "etcd")

    def _block(self, name: str) -> str:
        require(name in self._page, f"the page has no block {name}")
        self.used.add(name)
        return self._page[name]

    def attempt(self, member: Service, *names: str, **values: str | Path) -> process.Done:
        """Runs blocks in a new shell of `member`. The shell and its children end with them."""
        examples: dict[str, str | Path] = {
            "name": member.name,
            "data": member.data,
            "wal": member.wal or "",
            "peer": member.address.peer,
            "client": member.address.client,
            "owner": self.cluster.owner,
            "release": self._release,
            "key": "key-001",
            "lost": member.lost,
            "ETCDCTL_ENDPOINTS": self.voter.address.client,
        }
        settings = self._block("settings")
        printed = set(re.findall(r"(\w+)=", settings))
        require(printed == examples.keys(), f"the page sets {sorted(printed)}")
        script = [
            settings,
            *(f"{name}={shlex.quote(str(value))}" for name, value in (examples | values).items()),
            *map(self._block, names),
        ]
        # The operator's own variables must not get in the way of the page's commands.
        variables = {"ETCDCTL_API": "2", "ETCDCTL_WRITE_OUT": "json", "ETCDCTL_DIAL_TIMEOUT": "5s"}
        variables["PATH"] = f"{self.cluster.programs}{os.pathsep}{os.environ['PATH']}"
        assignments = [f"{k}={v}" for k, v in (variables | self.cluster.credentials).items()]
        command = ["env", "-i", *assignments, "bash", "-c", "\n".join(script)]
        return process.run(command, cwd=self.cluster.folder, timeout=TIMEOUT_SECONDS)

    def run(self, member: Service, *names: str, **values: str | Path) -> str:
        done = self.attempt(member, *names, **values)
        require(done.ok, f"{names[-1]} failed on {member.name}:\n{done.tail()}")
        return done.output

    def repeat(self, member: Service, name: str, until: str = "", **values: str | Path) -> str:
        """Runs a block until it succeeds, or else until it prints `until`, if that is given."""
        attempts: list[process.Done] = []

        def succeeds() -> bool:
            attempts.append(done := self.attempt(member, name, **values))
            return done.ok or bool(until and until in done.output)

        try:
            polling.until(succeeds, name, TIMEOUT_SECONDS, interval=1)
        except Refusal:
            if not attempts:
                raise
            raise Refusal(
                f"{name} keeps failing on {member.name}:\n{attempts[-1].tail()}"
            ) from None
        return attempts[-1].output

    def expect_refusal(self, member: Service, name: str, reason: str, **values: str | Path) -> None:
        done = self.attempt(member, name, **values)
        require(
            not done.ok and reason in done.output and "ready\n" not in done.output,
            f"{name} does not refuse with {reason!r} on {member.name}:\n{done.tail()}",
        )

    def settings(self, name: str) -> dict[str, str]:
        return dict(re.findall(r"^([\w-]+): (.*)$", self._block(name), re.MULTILINE))

    def prepare(self, member: Service) -> None:
        require(self.run(member, "check").endswith("ready\n"), "the check does not print ready")

    def revision(self, member: Service) -> int:
        """Returns the revision of a stopped member's database file."""
        output = self.run(member, "stopped")
        if not (revision := file_revision(output)):
            raise Refusal(f"no revision in\n{output}")
        return revision

    def is_ahead(self, member: Service) -> bool:
        """Follows step 1 of a replacement, and returns whether the file has the higher revision."""
        member.stop()
        output = self.repeat(member, "quorum", until='"Revision"')
        require(all(m.address.peer in output for m in self.cluster.members), f"only\n{output}")
        return (file_revision(output) or 0) > cluster_revision(output)

    def replace(self, member: Service, voter: Service, has_diverged: bool = False) -> None:
        self.voter = voter
        require(not self.is_ahead(member) or has_diverged, f"{member.name} is ahead of the cluster")
        self.repeat(member, "remove")
        self.add(member)

    def add(self, member: Service) -> None:
        """Follows the replacement from its step 3."""
        self.prepare(member)
        self.join(member)
        self.promote(member)
        self.start(member)

    def join(self, member: Service) -> None:
        """Follows steps 3 to 5 of a replacement."""
        printed = dict(re.findall(r'^(\w+)="(.*)"$', self.repeat(member, "add"), re.MULTILINE))
        changes = {
            key: printed.get(value.removeprefix("VALUE_OF_"), value)
            for key, value in self.settings("join").items()
        }
        if member.wal and member.wal.is_symlink():
            changes["wal-dir"] = f"{member.wal}/join"
        member.configure(changes)
        self.run(member, "aside")
        member.start()

    def promote(self, member: Service) -> None:
        """Follows step 6, and step 7 until the member is to be started."""
        self.repeat(member, "promote")
        member.stop()
        for file in list(member.wal.glob("join/*")) if member.wal else []:
            file.rename(file.parent.parent / file.name)

    def start(self, member: Service) -> int:
        """Starts a member with its usual settings, checks its health and data, and returns the
        revision that the check has printed."""
        member.restart()
        member.lost = ""
        output = self.repeat(member, "health")
        require("\nkey-001\n" in output, f"the check does not read the key:\n{output}")
        return cluster_revision(output)

    def force(self, member: Service) -> None:
        self.prepare(member)
        self.run(member, "copy")
        member.restart(self.settings("force"))
        self.repeat(member, "health")
        self.start(member)
        self.voter = member

    def restore(self, member: Service, file: Path | None = None, no_hash: bool = False) -> None:
        """Restores `file`, or else the stopped member's own database file."""
        self.prepare(member)
        if file:
            output = self.run(member, "backup", file=file, no_hash=str(no_hash).lower())
        else:
            output = self.run(member, "restore", "backup")
        require(output.endswith("ready\n"), "the restore does not print ready")
        require(len(str(self.start(member))) == 16, "the revision does not have 16 digits")
        self.run(member, "listening")
        self.voter = member
