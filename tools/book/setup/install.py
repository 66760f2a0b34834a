"""Installs the missing dependencies of a command.

If a package is unavailable, a warning names it and the features that need it. The command continues
unless the package is essential."""

import shutil
from pathlib import Path

from book.common import terminal
from book.common.refusal import Refusal
from book.setup import apt, npm, toolchain
from book.setup.needs import DEBIAN_ONLY, GROUPS, USE_CONTAINER, Need

MAX_WARNINGS = 3  # the most warnings to print if they have one cause; beyond that, print a summary


def _met_without_apt(need: Need) -> bool:
    """Returns whether the need's command or header is found without asking dpkg."""
    if any(shutil.which(command) for command in need.command.split("|")):
        return True
    return has_header(need)


def has_header(need: Need) -> bool:
    include_dirs = (Path("/usr/include"), Path("/usr/local/include"), Path("/opt/homebrew/include"))
    return bool(need.header) and any(
        (directory / need.header).exists() for directory in include_dirs
    )


def missing(group: str) -> list[Need]:
    """Returns the group's Debian packages that are not installed."""
    needs = dict.fromkeys(GROUPS[group])  # a group may be composed of overlapping ones
    absent = [need for need in needs if not need.is_toolchain and not _met_without_apt(need)]
    if absent and apt.has_apt():
        installed = apt.installed([p for need in absent for p in need.packages])
        absent = [need for need in absent if not installed & set(need.packages)]
    return absent


def require_toolchain(*groups: str) -> None:
    """Raises a Refusal if a compiler or interpreter of these groups is missing or old. Installing
    one changes the system's commands, so the user must ask for that."""
    needs = (need for group in groups for need in GROUPS[group])
    toolchain.require(*sorted({need.name for need in needs if need.is_toolchain and need.needed}))


def ensure(group: str) -> None:
    """Installs what the group lacks; raises Refusal if the command can't go on without it."""
    require_toolchain(group)
    absent = missing(group)
    if absent and apt.has_apt():
        try:
            why = apt.install(absent)
        except apt.NotRoot as reason:
            _report_without_root(absent, str(reason))
        else:
            _report(missing(group), why)
    elif absent:
        _report_without_apt(absent)
    for need in GROUPS[group]:
        if need.is_toolchain and not need.needed and toolchain.problem(need.name):
            _install_with_toolchain(need)
    if group in npm.OPTIONS:
        npm.install(npm.OPTIONS[group])


def _install_with_toolchain(need: Need) -> None:
    try:
        why = toolchain.install(need.name, apt.as_root([]))
    except apt.NotRoot:
        why = toolchain.problem(need.name)
    if why:
        terminal.warn(f"{need.without}: {why}")


def _report_without_root(absent: list[Need], reason: str) -> None:
    command = apt.manual_command(absent)
    if any(need.needed for need in absent):
        raise Refusal(f"packages are missing, and {reason}", f"as root: {command}")
    _report(absent)
    remedy = f" — as root: {command}" if command else ""
    terminal.warn(f"continuing without optional packages, because {reason}{remedy}")


def _report_without_apt(absent: list[Need]) -> None:
    portable = [need for need in absent if need not in DEBIAN_ONLY]
    if portable != absent:
        terminal.warn(USE_CONTAINER)
    if portable:
        terminal.line(
            "This system has no apt. Install these missing packages with its own package manager:"
        )
    for need in portable:
        terminal.line(f"  {need.command or need.name}: {need.use}")
    _report(portable)


def _report(remaining: list[Need], why: str = "") -> None:
    """Warns about the missing packages, and then reports the cause, if it is known."""
    lost = dict.fromkeys(need.without for need in remaining)
    if why and len(lost) > MAX_WARNINGS:
        terminal.warn(
            f"{len(remaining)} packages could not be installed; "
            "the features that need them are skipped"
        )
    else:
        for without in lost:
            names = ", ".join(f"{n.name} ({n.use})" for n in remaining if n.without == without)
            terminal.warn(f"{names} could not be installed: {without}")
    if any(need.needed for need in remaining):
        names = " ".join(need.name for need in remaining if need.needed)
        raise Refusal(
            f"can't continue without {names}" + (f": {why}" if why else ""),
            "fix that error, then run the command again"
            if why
            else "install it manually, then run the command again",
        )
    if why and remaining:
        terminal.warn(f"the package manager reported: {why}")
