"""A reader copies a page's `terminal` blocks, and pastes them into an interactive Bash."""

import os
import pty
import select
import signal
import socket
import subprocess
import textwrap
import time
from pathlib import Path

import pytest

from weave.pages import rst, terminal

ROOT = Path(__file__).parents[3]
# Starts a server that ignores SIGINT, as every background job of a script does.
SERVER = "$ dir=$(mktemp -d); sleep 600 & echo /proc/$! $dir >new; mv new server\n"
# Bash can miss a Ctrl-C that arrives just as its child exits, so the test presses it in mid-sleep.
LOOP = "$ retry() { until false; do sleep 2; done; }\n"


def block_of(transcript):
    page = f".. terminal::\n\n{textwrap.indent(transcript, '   ')}\n"
    return rst.parse(page, "a.rst").directives[0]


def copied(block):
    """Returns what sphinx-copybutton copies: the lines after a prompt or a backslash."""
    lines = []
    for line in terminal.shown(block).splitlines():
        if line.startswith("$ ") or lines[-1].endswith("\\"):
            lines.append(line.removeprefix("$ "))
    return "\n".join(lines)


def eventually(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def server_paths(folder):
    """Waits for SERVER, and returns the paths of its process and its directory."""
    eventually((folder / "server").exists)
    paths = [Path(each) for each in (folder / "server").read_text().split()]
    assert len(paths) == 2
    return paths


class Shell:
    def __init__(self, folder, bracketed):
        self.bracketed, self.unread = bracketed, ""
        self.fd, tty = pty.openpty()
        self.process = subprocess.Popen(
            ["setsid", "--ctty", "env", "--default-signal", "bash", "--norc", "-i"],
            cwd=folder,
            env={"PATH": os.environ["PATH"], "TERM": "xterm", "PS1": "ready>", "HISTFILE": ""},
            **dict.fromkeys(("stdin", "stdout", "stderr"), tty),
        )
        os.close(tty)
        self.read_until("ready>")

    def paste(self, text):
        keys = f"\x1b[200~{text}\x1b[201~" if self.bracketed else text
        os.write(self.fd, f"{keys}\n".encode())

    def paste_session(self, *transcripts):
        self.paste(copied(block_of("\n".join(transcripts))))

    def read_until(self, text):
        while text not in self.unread:
            assert select.select([self.fd], [], [], 30)[0], self.unread
            self.unread += os.read(self.fd, 4096).decode()
        before, _, self.unread = self.unread.partition(text)
        return before

    def finish(self):
        """Returns the output up to the next prompt, and checks that the shell still responds."""
        self.paste("echo alive-$((6 * 7))")
        return self.read_until("alive-42")


@pytest.fixture(params=[True, False], ids=["bracketed paste", "line by line"])
def shell(request, tmp_path):
    shell = Shell(tmp_path, request.param)
    yield shell
    shell.process.send_signal(signal.SIGHUP)
    os.close(shell.fd)
    shell.process.wait()


def test_the_checks_run_what_the_copy_buttons_copy():
    pages = [rst.read(page, ROOT).directives for page in ROOT.glob("chapters/*.rst")]
    blocks = [d for page in pages for d in page if d.name == "terminal"]
    assert blocks
    for block in blocks:
        assert copied(block) == terminal.script(block)


def test_the_readers_variables_and_aliases_are_neither_used_nor_changed(shell, tmp_path):
    shell.paste("export ETCD_WAL_DIR=a ETCDCTL_ENDPOINTS=b ETCDUTL_X=c dir=d; alias own=false")
    shell.paste_session("$ env >inside; dir=$(mktemp -d)", "$ alias >>inside")
    shell.paste("echo $ETCD_WAL_DIR $ETCDCTL_ENDPOINTS $dir >after")
    shell.finish()
    inside = (tmp_path / "inside").read_text()
    assert "PATH=" in inside
    assert "ETCD" not in inside and "own=" not in inside
    assert (tmp_path / "after").read_text() == "a b d\n"


def test_a_port_in_use_stops_the_session_but_not_the_shell(shell, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        shell.paste_session("$ touch ran", f"$ : 127.0.0.1:{port}")
        assert f"Port {port} is in use." in shell.finish()
    assert not (tmp_path / "ran").exists()


def test_the_end_of_a_session_removes_its_server_and_directory(shell, tmp_path):
    shell.paste_session(SERVER)
    shell.finish()
    assert not any(path.exists() for path in server_paths(tmp_path))


@pytest.mark.parametrize("waiting", ["retry", "retry | cat", "wait", "sleep 600"])
def test_ctrl_c_ends_the_session_and_its_server_but_not_the_shell(shell, tmp_path, waiting):
    shell.paste_session(f"{SERVER}{LOOP}$ {waiting}\n$ touch ran", "$ touch ran")
    paths = server_paths(tmp_path)
    assert all(path.exists() for path in paths)
    time.sleep(0.5)
    os.write(shell.fd, b"\x03")
    eventually(lambda: not any(path.exists() for path in paths))
    shell.finish()
    assert not (tmp_path / "ran").exists()


@pytest.mark.parametrize("waiting", ["retry", "retry | cat", "wait"])
def test_a_session_that_hangs_ends_with_a_message(shell, tmp_path, monkeypatch, waiting):
    monkeypatch.setattr(terminal, "TIME_LIMIT", 3)
    shell.paste_session(f"{SERVER}{LOOP}$ {waiting}")
    assert "sending signal TERM" in shell.finish()
    assert not any(path.exists() for path in server_paths(tmp_path))
