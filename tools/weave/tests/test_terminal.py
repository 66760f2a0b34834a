"""A recipe for stock etcd runs in one shell, and must print what the page shows."""

import socket
import subprocess
import textwrap

import pytest

from weave.pages import rst, terminal


def errors(transcript):
    page = f".. terminal::\n\n{textwrap.indent(transcript, '   ')}\n"

    def call(command):
        merged = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.run(command, text=True, timeout=20, check=False, **merged).stdout

    return [str(error) for error in terminal.check(rst.parse(page, "a.rst").directives[0], call)]


def test_commands_share_their_variables_and_the_last_exit_status():
    assert errors("$ key=red\n$ false\n$ echo $? \\\n    $key $RANDOM\n1 red …") == []


@pytest.mark.parametrize(
    ("transcript", "message"),
    [
        ("$ true\n$ echo red\nblue", "a.rst:4: the command prints 'red\\n'"),
        ("$ echo red >&2", "prints 'red\\n'"),
        ("$ true\n…", "prints ''"),
        ("$ seq 3\n1…3", "prints"),
        ("$ exit\n$ true", "a.rst:3: the command did not end"),
        ("$ trap 'echo red' EXIT", "the session ends with 'red"),
        ("red\n$ true", "no first command"),
    ],
)
def test_a_wrong_transcript_is_reported(transcript, message):
    (error,) = errors(transcript)
    assert message in error


def test_the_settings_of_a_real_cluster_do_not_reach_the_commands(monkeypatch):
    monkeypatch.setenv("ETCD_WAL_DIR", "wal")
    assert errors("$ echo ${ETCD_WAL_DIR-unset}\nunset") == []


def test_nothing_runs_if_a_program_is_missing():
    (block,) = rst.parse(".. terminal::\n\n   $ etcdutl version\n", "a.rst").directives
    assert "type etcdutl >/dev/null || exit\netcdutl version" in terminal.script(block)


def test_nothing_runs_if_another_program_has_a_port(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as server:
        (error,) = errors(f"$ touch {tmp_path}/ran\n$ : 127.0.0.1:{server.getsockname()[1]}")
    assert "is in use" in error
    assert not (tmp_path / "ran").exists()
