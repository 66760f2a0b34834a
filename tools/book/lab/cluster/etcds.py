"""Obtains etcd of each supported version, and connects to its JSON gateway."""

import json
import re
from base64 import b64decode, b64encode
from pathlib import Path
from typing import Any

from book.cluster import stock_etcd
from book.common import process, terminal
from book.common.refusal import Refusal
from book.lab.cluster.clients import DROPPED, KvConnection, Reply
from book.lab.conformance import peers

CLIENTS = peers.GO / "clients"
MODULE = "go.etcd.io/etcd/server/v3"
# These files pin the patch versions.
GO_MOD_FILES = {"3.5": "etcd35.mod", "3.6": "etcd36.mod", "3.7": "go.mod"}
VERSIONS = ("3.4", *GO_MOD_FILES)  # 3.4 comes from the system, if it has that version
# The last 3.7 in which a forced start can destroy the WAL (etcd#22646), and the file that pins it.
FORCE_BUG_RELEASE, FORCE_BUG_MOD_FILE = "3.7.3", "etcd373.mod"
COMPACTION_INTERVAL = 50  # revisions


def version_of(etcd: str | Path) -> str:
    """Returns a program's minor version. Debian 12 packages etcd 3.4, and Debian 13 has 3.5."""
    output = process.run([etcd, "--version"], timeout=120).output
    found = re.search(r"etcd Version: (\d+\.\d+)\.", output)
    return found[1] if found else "unknown"


def build_from_source(version: str) -> str:
    """Builds a version of etcd that is newer than Debian's, or raises peers.Absent."""
    program = peers.PROGRAM.with_name(f"etcd-{version}")
    return str(peers.built(peers.GO / "server", program, MODULE, GO_MOD_FILES[version]))


def programs_for_version(version: str) -> tuple[Path, str]:
    """Returns etcd of one of the VERSIONS and Debian's etcdctl, or raises peers.Absent."""
    found = stock_etcd.programs()
    if not found:
        raise peers.Absent("etcd is not installed, and its Debian package is unavailable")
    etcd, etcdctl = found
    if version in GO_MOD_FILES:
        return Path(build_from_source(version)), etcdctl
    if (actual := version_of(etcd)) != version:
        raise peers.Absent(f"the system's etcd is version {actual}")
    return Path(etcd), etcdctl


def validate_version(version: str) -> None:
    """Checks the value of a command-line option."""
    if version not in VERSIONS:
        raise Refusal(f"etcd {version} is not supported", f"choose from {', '.join(VERSIONS)}")


def for_command(version: str) -> tuple[Path, str]:
    """Like `programs_for_version`, but shows progress and raises a Refusal on failure."""
    with terminal.Step(f"Getting etcd {version}"):
        try:
            return programs_for_version(version)
        except peers.Absent as reason:
            remedy = f"for {VERSIONS[0]}, put its etcd and etcdctl on PATH; later versions need Go"
            raise Refusal(f"cannot get etcd {version}: {reason}", remedy) from None


def tool(name: str, version: str = VERSIONS[-1]) -> str:
    """Builds etcdctl or etcdutl, or raises peers.Absent."""
    module = f"go.etcd.io/etcd/{name}/v3"
    if version == VERSIONS[-1]:
        return str(peers.built(CLIENTS, peers.PROGRAM.with_name(name), module, package=module))
    program = peers.PROGRAM.with_name(f"{name}-{version}")
    return str(peers.built(peers.GO / "server", program, module, GO_MOD_FILES[version], module))


def release(version: str) -> dict[str, str]:
    """Builds etcd, etcdctl and etcdutl of one version, or raises peers.Absent."""
    tools = {name: tool(name, version) for name in ("etcdctl", "etcdutl")}
    return tools | {"etcd": build_from_source(version)}


def release_with_force_bug() -> dict[str, str]:
    """Builds FORCE_BUG_RELEASE and the newest etcdctl and etcdutl, or raises peers.Absent."""
    program = peers.PROGRAM.with_name(f"etcd-{FORCE_BUG_RELEASE}")
    etcd = peers.built(peers.GO / "server", program, MODULE, FORCE_BUG_MOD_FILE)
    return {name: tool(name) for name in ("etcdctl", "etcdutl")} | {"etcd": str(etcd)}


class EtcdConnection(KvConnection):
    """A connection to the JSON gateway of etcd or raftetcd."""

    def call(self, method: str, **fields: str) -> Any:
        encoded = {name: b64encode(text.encode()).decode() for name, text in fields.items()}
        self.link.request("POST", f"/v3/kv/{method}", json.dumps(encoded))
        return json.loads(self.link.getresponse().read())

    def send_request(self, key: str, value: str | None) -> Reply | None:
        if value is None:
            response = self.call("range", key=key)
        else:
            response = self.call("put", key=key, value=value)
        self.was_dropped = response.get("message") == DROPPED
        if "header" not in response:
            return None
        found = [b64decode(pair["value"]).decode() for pair in response.get("kvs", [])]
        return Reply(value or next(iter(found), None))


class CompactingConnection(EtcdConnection):
    """Compacts the store after a put whose revision is a multiple of COMPACTION_INTERVAL. This
    keeps the store small and its snapshots frequent."""

    def call(self, method: str, **fields: str) -> Any:
        response = super().call(method, **fields)
        revision = int(response.get("header", {}).get("revision", 1))
        if method == "put" and revision % COMPACTION_INTERVAL == 0:
            self.link.request("POST", "/v3/kv/compaction", json.dumps({"revision": revision}))
            self.link.getresponse().read()
        return response
