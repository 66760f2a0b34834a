"""Finds and installs Debian packages with apt, and shows the progress."""

import os
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Sequence
from pathlib import Path

from book.common import process, terminal
from book.common.paths import BUILD, shown
from book.setup.needs import Need

LOGS = BUILD / "setup"
INSTALL = ["install", "-y", "--no-install-recommends"]
QUIETLY = ["env", "DEBIAN_FRONTEND=noninteractive", "LC_ALL=C.UTF-8"]
FINISH = "dpkg --configure -a"  # apt requires this after an interrupted installation
PROXY_SETTINGS = ("http_proxy", "https_proxy", "no_proxy")  # sudo would hide them from apt


class NotRoot(Exception):
    """The user may not install packages. The message says why."""


def has_apt() -> bool:
    return bool(shutil.which("apt-get") and shutil.which("dpkg-query"))


def installed(packages: Sequence[str]) -> set[str]:
    done = subprocess.run(
        ["dpkg-query", "-W", "-f", "${Package} ${db:Status-Abbrev}\n", *packages],
        capture_output=True,
        text=True,
        check=False,
    )
    return {text.split()[0] for text in done.stdout.splitlines() if text.split()[1:2] == ["ii"]}


def install(absent: list[Need]) -> str:
    """Installs the available packages. Returns apt's error message, or "" on success. Raises
    NotRoot if the user may not install packages."""
    root = as_root([need.name for need in absent if need.needed])
    log = LOGS / "apt.log"
    log.write_text("")
    with terminal.Step("Reading package lists") as step:
        refreshed = _apt(root, ["update"], log, step)
        if not refreshed:
            step.note = "some could not be refreshed; continuing with the existing lists"
    packages = list(dict.fromkeys(filter(None, map(_available, absent))))
    if not packages:
        return "" if refreshed else _cause(log)
    terminal.line(f"Setting up: {' '.join(packages)}")
    with terminal.Step(f"Installing {len(packages)} packages and their dependencies") as step:
        if failed := _install(root, packages, log, step):
            step.ok = False
            step.note = f"could not install {' '.join(failed)}; see {shown(log)}"
    return _cause(log) if failed else ""


def _install(root: list[str], packages: list[str], log: Path, step: terminal.Step) -> list[str]:
    """Installs packages, and returns those that could not be installed."""
    if _apt(root, INSTALL + packages, log, step):
        return []
    if interrupted := _is_interrupted(log):
        step.at(0, 100, "finishing an interrupted installation")
        _run_logged([*root, *QUIETLY, *FINISH.split()], FINISH, log)
    _apt(root, ["-f", "install", "-y"], log, step)
    if interrupted and _apt(root, INSTALL + packages, log, step):
        return []
    if _is_interrupted(log):
        return packages  # installing them one by one would fail for the same reason
    # Install them one by one, so that one failure does not block the others.
    return [name for name in packages if not _apt(root, [*INSTALL, name], log, step)]


def _cause(log: Path) -> str:
    """Returns apt's errors as one line."""
    return "; ".join(text.removeprefix("E: ").rstrip(" .") for text in reason(log))


def _is_interrupted(log: Path) -> bool:
    return any(FINISH in text for text in reason(log))


def as_root(essential: list[str]) -> list[str]:
    """Returns the prefix that runs a command as root. After sudo was denied once, only `essential`
    packages justify another password prompt."""
    LOGS.mkdir(parents=True, exist_ok=True)
    if os.geteuid() == 0:
        return []
    if not shutil.which("sudo"):
        raise NotRoot("there is no sudo")
    sudo = ["sudo", *(f"--preserve-env={name}" for name in PROXY_SETTINGS if name in os.environ)]
    denied = LOGS / "sudo-denied"
    no_prompt = ["-n"] if denied.exists() and not essential else []
    # Let sudo ask for the password now, before a progress bar hides the prompt. `sudo -v` would ask
    # even the default user of a cloud image, who needs no password and has none.
    if subprocess.run([*sudo, *no_prompt, "true"], check=False).returncode != 0:
        denied.touch()
        raise NotRoot("sudo was denied")
    denied.unlink(missing_ok=True)
    return sudo


def manual_command(absent: list[Need]) -> str:
    """Returns the command with which root can install the packages, or "" if there are none. It
    omits optional packages that apt does not know, because one of them would fail the command."""
    found = (_available(need) or (need.name if need.needed else "") for need in absent)
    names = " ".join(dict.fromkeys(filter(None, found)))
    return names and f"apt-get update && apt-get {' '.join(INSTALL)} {names}"


def _available(need: Need) -> str:
    """Returns the first of the need's packages that apt can install, or ""."""
    done = process.run(["apt-cache", "policy", *need.packages])
    name, known = "", {}
    for text in done.output.splitlines():
        if text and not text.startswith(" ") and text.endswith(":"):
            name = text[:-1]
        elif "Candidate:" in text:
            known[name] = text.split()[-1] != "(none)"
    return next((package for package in need.packages if known.get(package)), "")


def _apt(root: list[str], arguments: list[str], log: Path, step: terminal.Step) -> bool:
    """Runs apt-get, and updates the step's progress from its status lines."""
    status = Path(tempfile.mkdtemp(prefix="book-")) / "status"
    os.mkfifo(status)
    listener = _Listener(status, step)
    listener.start()
    shell = 'exec 3>"$0"; exec apt-get "$@" -o APT::Status-Fd=3'
    options = ["-q", "-o", "DPkg::Lock::Timeout=300", "-o", "Dpkg::Use-Pty=0"]
    try:
        command = [*root, *QUIETLY, "sh", "-c", shell, str(status), *options, *arguments]
        return _run_logged(command, f"apt-get {' '.join(arguments)}", log)
    finally:
        listener.stop()
        shutil.rmtree(status.parent)


def _run_logged(command: list[str], name: str, log: Path) -> bool:
    """Runs a package manager without ever killing it, and logs its output."""
    done = process.run(
        command,
        patient=lambda: terminal.warn(
            "apt-get is still running; it will stop at the next safe point"
        ),
    )
    with log.open("a") as out:
        out.write(f"$ {name}\n{done.output}\n")
    return done.ok


def reason(log: Path) -> list[str]:
    """Returns the last distinct errors in apt's log, or else its last line. Errors from before the
    repair of an interrupted installation are ignored."""
    recent = log.read_text(encoding="utf-8").rpartition(f"{FINISH}\n")[2]
    lines = [text.strip() for text in recent.splitlines() if text.strip()]
    errors = [text for text in lines if text.startswith(("E:", "dpkg: error"))]
    return list(dict.fromkeys(errors))[-3:] or lines[-1:]


class _Listener:
    """Reads `pmstatus:package:percent:what` lines from apt, and updates a step's progress."""

    def __init__(self, path: Path, step: terminal.Step) -> None:
        self._descriptor = os.open(path, os.O_RDWR)  # both ends, so that no open can block
        self._step, self._over = step, False
        self._thread = threading.Thread(target=self._listen, daemon=True)

    def start(self) -> None:
        self._thread.start()

    def stop(self) -> None:
        os.write(self._descriptor, b"\nover\n")
        self._thread.join(5)
        os.close(self._descriptor)

    def _listen(self) -> None:
        rest = ""
        while True:
            *lines, rest = (
                rest + os.read(self._descriptor, 4096).decode("utf-8", "replace")
            ).split("\n")
            for text in lines:
                if text == "over":
                    return
                self._update(text.split(":", 3))

    def _update(self, parts: list[str]) -> None:
        if len(parts) < 4 or parts[0] not in ("dlstatus", "pmstatus"):
            return
        try:
            percent = float(parts[2])
        except ValueError:
            return
        half = percent / 2 + (50 if parts[0] == "pmstatus" else 0)
        self._step.at(half, 100, parts[3])
