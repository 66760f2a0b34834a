"""Hashes the installed versions of a command's dependencies, which may affect its results."""

import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from functools import cache
from pathlib import Path

from book.common.paths import ROOT
from book.setup import apt
from book.setup.needs import GROUPS
from weave.digests import digest

QUERY_FORMAT = "${Package}\t${Version}\t${Provides}\t${Pre-Depends}, ${Depends}\n"
EXTRA_PROGRAMS = ("go",)  # not always from a package
NAME = re.compile(r"[a-z0-9][a-z0-9+.-]+")


@cache
def digest_of(group: str) -> str:
    """Hashes the versions of a group's packages and programs, including transitive dependencies."""
    needs = GROUPS[group]
    packages = [package for need in needs if not need.is_toolchain for package in need.packages]
    commands = [command for need in needs for command in need.command.split("|") if command]
    listed = _listed() if apt.has_apt() else ""
    requirements = (ROOT / "requirements.txt").read_text(encoding="utf-8")
    return digest(
        sys.version,
        requirements,
        *installed(listed, packages),
        *_programs([*commands, *EXTRA_PROGRAMS]),
    )


def _listed() -> str:
    return subprocess.run(
        ["dpkg-query", "-W", "-f", QUERY_FORMAT], capture_output=True, text=True, check=False
    ).stdout


def installed(listed: str, packages: Sequence[str]) -> list[str]:
    """Returns `package version` for these packages and their transitive dependencies. `listed` is
    the output of dpkg-query for all installed packages."""
    rows = [row.split("\t") for row in listed.splitlines()]
    versions = {name: version for name, version, *_ in rows if version}
    provided = {other: name for name, _, provides, _ in rows for other in _names(provides)}
    depends = {name: _names(needs) for name, _, _, needs in rows}
    found: set[str] = set()
    waiting = list(packages)
    while waiting:
        requested = waiting.pop()
        name = requested if requested in versions else provided.get(requested, "")
        if name in versions and name not in found:
            found.add(name)
            waiting += depends[name]
    return sorted(f"{name} {versions[name]}" for name in found)


def _names(field: str) -> list[str]:
    """`a (>= 1), b | c` names a, b and c."""
    return [named[0] for part in re.split(r"[,|]", field) if (named := NAME.search(part))]


def _programs(commands: Sequence[str]) -> list[str]:
    """Identifies each program by path, size and mtime, because dpkg may not know its version."""
    files = [Path(found).resolve() for name in commands if (found := shutil.which(name))]
    stats = [(file, file.stat()) for file in files]
    return [f"{file} {stat.st_size} {stat.st_mtime_ns}" for file, stat in stats]
