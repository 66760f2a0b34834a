"""An operator who follows the page "Recovering etcd" on a cluster of services.

Commands and changed settings come from the page's named blocks, as printed. Only the example values
are replaced. The methods of `Operator` add what the page says in words, such as when to start.
"""

from __future__ import annotations

import os
import re
import shlex
from contextlib import suppress
from pathlib import Path

from book.common import polling, process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.cluster import etcds
from book.lab.remedies.remedy_sandbox import require
from book.lab.remedies.services import TIMEOUT_SECONDS, Cluster, Service
from weave.pages import rst

PAGE = "docs/recovering-etcd.rst"


def blocks() -> dict[str, str]:
    """Returns the page's blocks by the last word of their names."""
    return {
        block.options.get("name", f"line {block.line}").split("-")[-1]: "\n".join(block.content)
        for block in rst.read(ROOT / PAGE, ROOT).directives
        if block.name == "code-block"
    }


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

    def repeat(self, member: Service, name: str) -> str:
        """Runs a block until it succeeds."""
        attempts: list[process.Done] = []

        def succeeds() -> bool:
            attempts.append(self.attempt(member, name))
            return attempts[-1].ok

        with suppress(Refusal):
            polling.until(succeeds, name, TIMEOUT_SECONDS, interval=1)
        last = attempts[-1] if attempts else self.attempt(member, name)
        require(last.ok, f"{name} keeps failing on {member.name}:\n{last.tail()}")
        return last.output

    def settings(self, name: str) -> dict[str, str]:
        return dict(re.findall(r"^([\w-]+): (.*)$", self._block(name), re.MULTILINE))

    def prepare(self, member: Service) -> None:
        require(self.run(member, "check").endswith("ready\n"), "the check does not print ready")

    def revision(self, member: Service) -> int:
        """Returns the revision of a stopped member's database file."""
        output = self.run(member, "stopped")
        rows = re.findall(r"^\W+[0-9a-f]+ \W +(\d+) ", output, re.MULTILINE)
        require(rows, f"no revision in\n{output}")
        return int(rows[0])

    def replace(self, member: Service, voter: Service) -> None:
        self.voter = voter
        member.stop()
        listed = self.repeat(member, "quorum")
        require(all(m.address.peer in listed for m in self.cluster.members), f"only\n{listed}")
        self.repeat(member, "remove")
        self.add(member)

    def add(self, member: Service) -> None:
        """Follows the replacement from its step 3."""
        self.prepare(member)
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
        self.repeat(member, "promote")
        member.stop()
        for file in list(member.wal.glob("join/*")) if member.wal else []:
            file.rename(file.parent.parent / file.name)
        self.start(member)

    def start(self, member: Service) -> None:
        """Starts a member with its usual settings, and checks its health."""
        member.restart()
        self.repeat(member, "health")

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
        self.start(member)
        self.voter = member
