"""Runs programs for which localhost is both ::1 and 127.0.0.1, as in Debian's own /etc/hosts. Each
program gets a private mount namespace, so the machine's file does not change."""

import shlex
import socket
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit

from book.common import process

ADDRESSES = ("::1", "127.0.0.1")


def is_available() -> bool:
    """Returns whether this machine has IPv6, and lets this user replace /etc/hosts privately."""
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        return False
    return process.run(["unshare", "-rm", "mount", "--bind", "/dev/null", "/etc/hosts"]).ok


def with_both_addresses(program: Path, folder: Path) -> Path:
    """Writes a script to `folder` that replaces itself with `program`, and returns its path."""
    folder.mkdir()
    hosts, script = folder / "hosts", folder / program.name
    hosts.write_text("".join(f"{each} localhost\n" for each in ADDRESSES), encoding="utf-8")
    inner = 'mount --bind "$0" /etc/hosts && exec "$@"'
    command = shlex.join(["unshare", "-rm", "sh", "-c", inner, str(hosts), str(program)])
    script.write_text(f'#!/bin/sh\nexec {command} "$@"\n', encoding="utf-8")
    script.chmod(0o755)
    return script


def listeners(url: str) -> list[str]:
    """Returns the addresses of localhost at which the port of `url` accepts connections."""
    found = []
    for address in ADDRESSES:
        with suppress(OSError), socket.create_connection((address, urlsplit(url).port or 0), 5):
            found.append(address)
    return found
