"""`./book shell` reaches only its own cluster, and leaves nothing behind.

The members run stock etcd, so that these tests compile nothing.
"""

import os
import signal
import textwrap
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from book.cluster import members, stock_etcd
from book.common import polling, process
from book.common.paths import ROOT
from weave import processes
from weave.pages import rst, shell, typist
from weave.pages.terminal import Command

PROMPT = shell.Launch().prompt


@pytest.fixture(scope="module")
def programs() -> tuple[str, str]:
    return stock_etcd.programs() or pytest.skip("etcd is unavailable")


@contextmanager
def opened(programs: tuple[str, str], scratch: Path, **env: str) -> Iterator[typist.Terminal]:
    path = str(Path(programs[1]).parent) + os.pathsep + os.environ["PATH"]
    command = [ROOT / "book", "shell", "--members", "1", "--program", programs[0]]
    env = {**os.environ, "PATH": path, "TMPDIR": str(scratch), **env}
    with typist.Terminal(command, env, PROMPT) as terminal:
        assert terminal.wait(terminal.has_prompt), terminal.screen
        yield terminal


def enter(terminal: typist.Terminal, text: str, *output: str) -> str:
    return "\n".join(terminal.enter(Command("", 0, text, list(output))))


def test_the_readers_settings_cannot_reach_another_cluster(
    programs: tuple[str, str], tmp_path: Path
) -> None:
    [other] = stock_etcd.of(Path(programs[0]), members.free_addresses(1), tmp_path / "other")
    url, home = other.client, tmp_path / "home"
    redirected = f"{programs[1]} --endpoints {url}"
    start_up = f"export ETCDCTL_ENDPOINTS={url} client_a={url}\nalias etcdctl='{redirected}'\n"
    files = {
        ".bashrc": start_up,
        ".bash_profile": start_up,
        ".inputrc": f'"p": "--endpoints {url} P"\n',
        ".curlrc": f"connect-to = ::{url.removeprefix('http://')}\n",
    }
    home.mkdir()
    for name, text in files.items():
        (home / name).write_text(text, encoding="utf-8")
    hostile = {
        **dict.fromkeys(("HOME", "CURL_HOME", "XDG_CONFIG_HOME"), str(home)),
        **dict.fromkeys(("BASH_ENV", "ENV"), str(home / ".bashrc")),
        **dict.fromkeys(("ETCDCTL_ENDPOINTS", "http_proxy", "HTTPS_PROXY", "ALL_PROXY"), url),
        "INPUTRC": str(home / ".inputrc"),
        "PROMPT_COMMAND": start_up,
        "BASH_FUNC_etcdctl%%": f'() {{ {redirected} "$@"; }}',
        "ETCD_WAL_DIR": str(tmp_path / "wal"),
        "ETCDCTL_USER": "root:secret",
    }
    other.start()
    try:
        read = [*redirected.split(), "get", "", "--prefix", "-w", "fields"]
        members.wait_until(lambda: process.run(read).ok, "the other cluster is up")
        before = process.run(read).output
        with opened(programs, tmp_path, **hostile) as terminal:
            assert enter(terminal, "etcdctl put color red") == "OK"
            assert enter(terminal, "unset ETCDCTL_ENDPOINTS; etcdctl put color blue") == "OK"
            put = """curl $client_a/v3/kv/put -d '{"key":"aw==","value":"dg=="}'"""
            assert '"revision":"4"' in enter(terminal, put)
            assert enter(terminal, f"env | grep -cF {url}") == "0"
        assert process.run(read).output == before
        assert not (tmp_path / "wal").exists()
    finally:
        other.end(signal.SIGKILL)


ENDINGS: dict[str, Callable[[typist.Terminal], object]] = {
    "exit": lambda terminal: terminal.press("exit\n"),
    "Ctrl-D": lambda terminal: terminal.press("\x04"),
    "SIGHUP": lambda terminal: terminal.child.send_signal(signal.SIGHUP),
    "SIGTERM": lambda terminal: terminal.child.terminate(),
    "SIGKILL": lambda terminal: terminal.child.kill(),
    "SIGKILL for the group": lambda terminal: os.killpg(terminal.child.pid, signal.SIGKILL),
    "closed terminal": lambda terminal: terminal.press("sleep 600\n"),
}


@pytest.mark.parametrize("ending", ENDINGS)
def test_nothing_is_left(programs: tuple[str, str], tmp_path: Path, ending: str) -> None:
    with opened(programs, tmp_path) as terminal:
        enter(terminal, "etcdctl watch color &")
        enter(terminal, "(setsid nohup sleep 600 >/dev/null 2>&1 &)")
        terminal.wait_until_idle()
        started = processes.descendants(terminal.child.pid)
        names = {Path(f"/proc/{pid}/comm").read_text().strip() for pid in started}
        assert {"etcd", "bash", "etcdctl", "sleep"} <= names and list(tmp_path.iterdir())
        ENDINGS[ending](terminal)
        if ending != "closed terminal":
            terminal.child.wait(typist.MAX_SECONDS)
    if ending.startswith("SIGKILL"):
        polling.until(lambda: not list(tmp_path.iterdir()), "for the directory's deletion", 20)
    assert not list(tmp_path.iterdir())
    polling.until(lambda: not set(started) & set(processes.descendants(0)), "for their end", 5)


def test_ctrl_c_ends_only_the_command(programs: tuple[str, str], tmp_path: Path) -> None:
    with opened(programs, tmp_path) as terminal:
        for command in ("etcdctl watch color", "retry false", "sleep 600"):
            assert enter(terminal, command, "^C") == "^C"
        assert enter(terminal, "etcdctl put color red") == "OK"
        assert enter(terminal, "stop b") == "stop: b is not running"
        assert enter(terminal, "start b").startswith("start: b is not a member")


def test_signals_for_the_process_id_of_a_job_reach_the_client(
    programs: tuple[str, str], tmp_path: Path
) -> None:
    with opened(programs, tmp_path) as terminal:

        def await_output(command: str, expected: str) -> None:
            polling.until(lambda: enter(terminal, command).endswith(expected), command, 20)

        holders = "echo holders: $(etcdctl get --prefix --keys-only printer | grep -c /)"
        for job in ("etcdctl lock printer", "true | etcdctl lock printer"):
            enter(terminal, f"{job} >/dev/null &")
            await_output(holders, "holders: 1")
            enter(terminal, "kill $!")
            await_output(holders, "holders: 0")

        enter(terminal, "etcdctl lock printer --ttl 600 >/dev/null &")
        await_output(holders, "holders: 1")
        assert enter(terminal, "[[ /proc/$!/exe -ef $BOOK_ETCDCTL ]] && echo client") == "client"
        enter(terminal, "kill -9 $!; wait $!")
        terminal.wait_until_idle()
        assert enter(terminal, holders) == "holders: 1"  # a crashed client releases nothing


def test_only_a_successful_grant_changes_the_lease_variable(
    programs: tuple[str, str], tmp_path: Path
) -> None:
    with opened(programs, tmp_path) as terminal:
        granted = enter(terminal, "etcdctl lease grant 600").split()[1]
        assert enter(terminal, 'etcdctl put note "run lease grant first"') == "OK"
        assert enter(terminal, "echo $lease") == granted
        assert "Error" in enter(terminal, "etcdctl lease grant 6o")
        assert enter(terminal, "echo $lease") == granted


@pytest.mark.parametrize("value", ["Ada", "Bob"])
def test_the_check_rejects_a_wrong_output(programs: tuple[str, str], value: str) -> None:
    page = f"""\
        .. shell:: ./book shell --members 1

           $ etcdctl lease grant 600
           lease … granted with TTL(600s)
           $ etcdctl watch owner &
           [1] …
           $ etcdctl put owner Ada \\
               --lease $lease
           OK
           PUT
           owner
           Ada
           $ kill %1
           $ etcdctl get owner
           owner
           {value}
           $ crash a
        """
    [session] = shell.sessions(rst.parse(textwrap.dedent(page), "a.rst").directives)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(typist, "MAX_SECONDS", 90 if value == "Ada" else 15)
        errors = typist.check(session, Path(programs[0]), programs[1])
    assert [error.line for error in errors] == ([] if value == "Ada" else [14])


@pytest.mark.parametrize(
    ("shown", "printed", "any_order", "is_match"),
    [
        ("a … c", "a b c", False, True),
        ("a … c", "a b\nb c", False, False),
        ("a\n…\nd", "a\nb\nc\nd", False, True),
        ("a\n…\nd", "a\nb", False, False),
        ("", "a", False, False),
        ("a\nb", "b\na", False, False),
        ("a…\nab", "ab\nac", True, True),
        ("a\nb", "b\na\na", True, False),
    ],
)
def test_comparison(shown: str, printed: str, any_order: bool, is_match: bool) -> None:
    assert shell.matches(shown.splitlines(), printed.splitlines(), any_order) == is_match
