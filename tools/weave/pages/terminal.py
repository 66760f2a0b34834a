"""Runs the shell transcripts of the directive `terminal`, and compares their output."""

from __future__ import annotations

import re
import socket
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from weave.errors import WeaveError
from weave.pages.rst import Directive

PROMPT, ANY_TEXT = "$ ", "…"
PORT = re.compile(r"(?<=127\.0\.0\.1:)\d{5}\b")
SEPARATOR = "\x1e"  # printed after each command
# Variables such as ETCD_WAL_DIR would point the programs at a real cluster.
PRELUDE = """unset "${!ETCD@}" "${!RAFT@}"
export TMPDIR=$1
trap 'kill -9 $(jobs -p) 2>/dev/null' EXIT
end_command() { local status=$?; printf '\\036'; return $status; }
"""


@dataclass
class Command:
    file: str
    line: int
    text: str
    output: list[str] = field(default_factory=list)

    def error(self, message: str, remedy: str) -> WeaveError:
        return WeaveError(self.file, self.line, message, remedy)


def uses_etcd(block: Directive) -> bool:
    """Returns whether the block runs stock etcd, instead of the programs of a stage."""
    return block.name == "terminal" and "etcd" in block.options


def commands(block: Directive) -> list[Command]:
    found: list[Command] = []
    for number, line in enumerate(block.content, block.content_line):
        if found and found[-1].text.endswith("\\"):
            found[-1].text += f"\n{line}"
        elif line.startswith(PROMPT):
            found.append(Command(block.file, number, line.removeprefix(PROMPT)))
        elif found:
            found[-1].output.append(line)
        else:
            break
    if not found:
        remedy = f"begin it with `{PROMPT}`"
        raise WeaveError(block.file, block.line, "the block has no first command", remedy)
    return found


def check(blocks: Sequence[Directive], call: Callable[[list[str]], str]) -> list[WeaveError]:
    """Runs the blocks in one shell. `call` runs a program, and returns all that it printed."""
    try:
        session = [command for block in blocks for command in commands(block)]
        _require_free_ports(session)
    except WeaveError as error:
        return [error]
    script = PRELUDE + "".join(f"{command.text}\nend_command\n" for command in session)
    with tempfile.TemporaryDirectory() as folder:
        *outputs, rest = call(["bash", "-c", f"{script}jobs -r", "bash", folder]).split(SEPARATOR)
    errors = [
        command.error(f"the command prints {output!r}", "correct the command or its output")
        for command, output in zip(session, outputs)
        if not _matches(command.output, output.splitlines())
    ]
    if len(outputs) < len(session):
        errors.append(session[len(outputs)].error(f"the command did not end: {rest!r}", "fix it"))
    elif rest:
        errors.append(session[-1].error(f"a job remains: {rest!r}", "kill it, and wait for it"))
    return errors


def _require_free_ports(session: Sequence[Command]) -> None:
    """A client would otherwise write to a server that the session did not start."""
    for command in session:
        for port in PORT.findall(command.text):
            try:
                socket.create_server(("127.0.0.1", int(port))).close()
            except OSError:
                raise command.error(f"port {port} is in use", "retry when it is free") from None


def _matches(shown: Sequence[str], printed: Sequence[str]) -> bool:
    expected, actual = ("\n".join(map(str.rstrip, each)).strip("\n") for each in (shown, printed))
    return bool(re.fullmatch(".+".join(map(re.escape, expected.split(ANY_TEXT))), actual))
