"""Finds the programs of Kubernetes on the PATH, or downloads them from conda-forge."""

import shutil
from dataclasses import dataclass
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD
from book.common.refusal import Refusal
from weave.locks import exclusive

VERSION = "1.34"
PACKAGES = (f"kubernetes-server={VERSION}", f"kubernetes-client={VERSION}")
NAMES = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl")
DOWNLOADS = BUILD / "kubernetes"


class Unavailable(Refusal):
    """The programs are not installed and cannot be downloaded."""


@dataclass(frozen=True)
class Binaries:
    apiserver: str
    controller_manager: str
    scheduler: str
    kubectl: str


def installed() -> Binaries | None:
    """Returns the programs, or None if one is missing. The PATH takes precedence only if it has
    kube-apiserver, because a lone kubectl may be too old or too new for the downloaded servers."""
    download = str(DOWNLOADS / "conda" / "bin") if (DOWNLOADS / "complete").exists() else ""
    search_paths = (None, download) if shutil.which(NAMES[0]) else (download, None)
    found = []
    for name in NAMES:
        paths = [
            path for search_path in search_paths if (path := shutil.which(name, path=search_path))
        ]
        if not paths:
            return None
        found.append(paths[0])
    return Binaries(*found)


def ensure(step: type[terminal.Step] = terminal.Step) -> Binaries:
    """Returns the programs, after downloading them if necessary. Raises Unavailable."""
    with exclusive(DOWNLOADS / "lock"):
        if found := installed():
            return found
        missing = ", ".join(name for name in NAMES if not shutil.which(name))
        if not shutil.which("micromamba"):
            raise Unavailable(
                f"not on the PATH: {missing}",
                f"install Kubernetes {VERSION}, or install micromamba so that this command can "
                "download it",
            )
        with step(f"Downloading Kubernetes {VERSION} from conda-forge"):
            failure = _download(DOWNLOADS)
            if failure or not (found := installed()):
                raise Unavailable(
                    f"micromamba could not install {' and '.join(PACKAGES)}: "
                    f"{failure or 'a program is missing'}",
                    f"check the network, or put {missing} on the PATH",
                )
        return found


def _download(folder: Path) -> str:
    """Returns the reason for a failure, or an empty string."""
    (folder / "complete").unlink(missing_ok=True)
    shutil.rmtree(folder / "conda", ignore_errors=True)  # left by an interrupted download
    cache = folder / "mamba"
    done = process.run(
        [
            *("micromamba", "create", "--yes", "--quiet"),
            *("--root-prefix", cache, "--prefix", folder / "conda"),
            *("--override-channels", "--channel", "conda-forge", *PACKAGES),
        ],
        timeout=1800,
    )
    if not done.ok:
        return done.tail(1).strip() or "it did not finish"
    shutil.rmtree(cache, ignore_errors=True)
    (folder / "complete").touch()
    return ""
