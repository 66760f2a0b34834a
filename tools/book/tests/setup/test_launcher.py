"""The file `book`, which creates the virtual environment before any Python of the book can run."""

import os
import shutil
import socket
import subprocess

import pytest

from book.common.paths import ROOT

PYTHON = """#!/bin/sh
case $* in
"-m venv --clear "*) rm -rf "$5" && mkdir -p "$5/bin" && cp "$0" "$5/bin/python" ;;
"-m pip install "*) echo pip >>"$FOLDER/log" && [ ! -e "$FOLDER/offline" ] ;;
*__main__.py*) echo "started in $BOOK_VENV" ;;
esac
"""


@pytest.fixture
def book(tmp_path):
    shutil.copy(ROOT / "book", tmp_path)
    (tmp_path / ".python-version").write_text("9.9\n")
    (tmp_path / "requirements.txt").write_text("one==1\n")
    (tmp_path / "python9.9").write_text(PYTHON)
    (tmp_path / "python9.9").chmod(0o755)
    env = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "FOLDER": str(tmp_path)}
    return lambda *words, folder=tmp_path, **more: subprocess.run(
        ["sh", folder / "book", *words], capture_output=True, text=True, env=env | more
    )


def test_packages_are_installed_again_only_when_the_requirements_change(book, tmp_path):
    for _ in range(2):
        assert book("read").stdout == f"started in {tmp_path}/build/venv\n"
    assert (tmp_path / "log").read_text() == "pip\n"
    (tmp_path / "requirements.txt").write_text("one==2\n")
    assert book("read").returncode == 0
    assert (tmp_path / "log").read_text() == "pip\npip\n"


def test_a_failed_installation_is_retried(book, tmp_path):
    (tmp_path / "offline").touch()
    for _ in range(2):
        done = book("read")
        assert (done.returncode, done.stdout) == (1, "") and "installation failed" in done.stderr
    (tmp_path / "offline").unlink()
    assert book("read").returncode == 0


def test_a_copy_shares_the_environment_only_if_its_requirements_are_equal(book, tmp_path):
    book("read")
    copy, venv = tmp_path / "copy", tmp_path / "build" / "venv"
    copy.mkdir()
    for name in ("book", ".python-version", "requirements.txt"):
        shutil.copy(tmp_path / name, copy)
    assert book(folder=copy, BOOK_VENV=str(venv)).stdout == f"started in {venv}\n"
    (copy / "requirements.txt").write_text("one==2\n")
    assert book(folder=copy, BOOK_VENV=str(venv)).stdout == f"started in {copy}/build/venv\n"


def test_a_missing_python_is_named_with_the_remedy(book, tmp_path):
    (tmp_path / "python9.9").unlink()
    done = book("read")
    [line] = done.stderr.splitlines()
    assert done.returncode == 1 and "Python 9.9 is needed" in line and "toolchain.sh" in line


def test_a_taken_port_is_refused_before_python_is_set_up(book):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = str(taken.getsockname()[1])
        for words in (["--port", port], [f"--port={port}"]):
            done = book("read", *words)
            assert done.returncode == 1 and f"port {port} is taken by another" in done.stderr
            assert len(done.stderr.splitlines()) == 1
    assert book("read", "--port", port).returncode == 0
