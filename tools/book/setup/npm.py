"""Installs the packages of package-lock.json into node_modules, downloading npm if necessary."""

from __future__ import annotations

import base64
import hashlib
import http.client
import io
import os
import shutil
import tarfile
import tempfile
import urllib.request
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, ROOT
from book.common.refusal import Refusal
from book.setup.needs import IN_PAGE
from weave.digests import digest

LOGS = BUILD / "setup"
# The options of `npm ci` for each dependency group.
OPTIONS: dict[str, list[str]] = {
    "read": ["--omit=dev"],
    "prompt": ["--omit=dev"],
    "test": [],
    "deep": [],
    "bare": [],
}
VERSION = "10.9.2"  # 11 does not run on Debian 12's Node
SHA512 = "iriPEPIkoMYUy3F6f3wwSZAU93E0Eg6cHwIR6jzzOXWSy+SD/rOODEs74cVONHKSx2obXtuUoyidVEhISrisgQ=="
OWN = BUILD / "npm" / VERSION
REGISTRY_SCRIPT = "/usr/share/nodejs/registry-url/index.js"  # it reads .npmrc as npm does


def command() -> list[str]:
    """Returns the command that runs the system's npm, or else a copy that is downloaded once."""
    if shutil.which("npm"):
        return ["npm"]
    program = OWN / "bin" / "npm-cli.js"
    if not program.exists():
        _unpack(_download(f"{_registry()}/npm/-/npm-{VERSION}.tgz"))
    return ["node", str(program)]


def _registry() -> str:
    named = os.environ.get("npm_config_registry") or os.environ.get("NPM_CONFIG_REGISTRY")
    if not named:
        script = "import(process.argv[1]).then((asked) => console.log(asked.default()))"
        done = process.run(["node", "-e", script, REGISTRY_SCRIPT], cwd=ROOT, errors_too=False)
        named = done.output.strip() if done.ok else ""
    if not named:
        raise Refusal(
            "npm is not installed, and no registry is configured to download it from", "install npm"
        )
    return named.rstrip("/")


def _download(address: str) -> bytes:
    try:
        with urllib.request.urlopen(address, timeout=120) as response:
            data: bytes = response.read()
    except (OSError, ValueError, http.client.HTTPException) as error:
        remedy = "check the network connection, or install npm"
        raise Refusal(f"{address} can't be fetched: {error}", remedy) from None
    if base64.b64encode(hashlib.sha512(data).digest()).decode() != SHA512:
        raise Refusal(
            f"{address} does not match the checksum of the official npm release", "install npm"
        )
    return data


def _unpack(data: bytes) -> None:
    """Unpacks npm's archive atomically."""
    OWN.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=OWN.parent) as temporary:
        with tarfile.open(fileobj=io.BytesIO(data)) as archive:
            archive.extractall(temporary)
        shutil.rmtree(OWN, ignore_errors=True)
        Path(temporary, "package").rename(OWN)


def install(options: list[str]) -> None:
    """Runs `npm ci` with the options `options`, unless the packages are already installed."""
    lock = digest((ROOT / "package-lock.json").read_bytes())
    stamp = ROOT / "node_modules" / ".book"
    wanted = " ".join([lock, *options])
    if stamp.exists() and stamp.read_text() in (lock, wanted):
        return
    if not shutil.which("node"):
        return
    LOGS.mkdir(parents=True, exist_ok=True)
    arguments = ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--omit=optional", *options]
    with terminal.Step("Fetching the npm packages") as step:
        try:
            done = process.run([*command(), *arguments], cwd=ROOT, timeout=600)
        except Refusal as refusal:
            done = process.Done(1, f"{refusal}\n", 0.0)
        (LOGS / "npm.log").write_text(done.output)
        if done.ok:
            stamp.write_text(wanted)
        else:
            step.ok = False
            step.note = f"failed: {IN_PAGE}, and pages are not tested; see build/setup/npm.log"
            if done.timed_out:
                step.note += "; on a slow network, choose a mirror with `npm config set registry`"
