"""`./book kubernetes` finds its programs, and reports each obstacle in one line."""

import os
import socket
import subprocess
from pathlib import Path

import pytest

from book.cluster import members
from book.common import terminal
from book.common.paths import ROOT
from book.lab.kubernetes import binaries
from book.lab.kubernetes.directory import Directory


def script(file: Path, text: str = "") -> Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(f"#!/bin/sh\n{text}\n")
    file.chmod(0o755)
    return file


def book(*arguments, **environment) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [ROOT / "book", "kubernetes", *map(str, arguments)],
        capture_output=True,
        text=True,
        timeout=120,
        env=os.environ | {"NO_COLOR": "1"} | environment,
    )


def refusal(done: subprocess.CompletedProcess[str]) -> str:
    [line] = done.stderr.splitlines()
    assert done.returncode == 1
    return line


@pytest.fixture
def path(tmp_path, monkeypatch) -> Path:
    """An empty folder that is the whole PATH, and no earlier download."""
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    monkeypatch.setattr(binaries, "DOWNLOADS", tmp_path / "downloads")
    return tmp_path / "bin"


def fake_micromamba(path: Path, source: Path, status: int = 0) -> None:
    for name in binaries.NAMES:
        script(source / "bin" / name)
    copy = f"/bin/cp -r '{source}' '{binaries.DOWNLOADS / 'conda'}'"
    script(path / "micromamba", f"{copy}; echo no network; exit {status}")


def test_programs_on_the_path_are_preferred_to_a_download(path):
    script(path / "micromamba", "exit 1")
    wanted = [str(script(path / name)) for name in binaries.NAMES]
    assert binaries.ensure(terminal.Quiet) == binaries.Binaries(*wanted)


def test_without_micromamba_the_missing_programs_are_named(path):
    script(path / "kubectl")
    with pytest.raises(binaries.Unavailable) as raised:
        binaries.ensure(terminal.Quiet)
    assert raised.value.message.endswith("kube-apiserver, kube-controller-manager, kube-scheduler")
    assert "install micromamba" in raised.value.remedy


def test_a_download_is_reused_together_with_its_own_kubectl(path, tmp_path):
    script(path / "kubectl")
    fake_micromamba(path, tmp_path / "packages")
    found = binaries.ensure(terminal.Quiet)
    assert Path(found.kubectl).is_relative_to(binaries.DOWNLOADS)
    (path / "micromamba").unlink()
    assert binaries.ensure(terminal.Quiet) == found


def test_the_files_of_a_failed_download_are_not_used(path, tmp_path):
    fake_micromamba(path, tmp_path / "packages", status=1)
    with pytest.raises(binaries.Unavailable, match="no network"):
        binaries.ensure(terminal.Quiet)
    assert binaries.installed() is None


@pytest.mark.parametrize("command", ["keys", "status", "kill-leader", "restart", "kubectl"])
def test_a_subcommand_needs_a_running_cluster(tmp_path, command):
    assert "no cluster is running" in refusal(book("--dir", tmp_path / "new", command))
    assert not (tmp_path / "new").exists()


def test_a_second_start_is_refused(tmp_path):
    with Directory(tmp_path).locked():
        assert "already running" in refusal(book("--dir", tmp_path))
        assert "still starting" in refusal(book("--dir", tmp_path, "status"))


def test_a_busy_port_is_named(tmp_path):
    [port] = members.free_ports(1)
    with socket.create_server(("127.0.0.1", port + 1)):
        assert f"port {port + 1} can't be used" in refusal(book("--dir", tmp_path, "--port", port))


def test_a_cluster_keeps_its_ports(tmp_path):
    directory = Directory(tmp_path)
    with directory.locked():
        directory.save_port(20000)
    assert "created with --port 20000" in refusal(book("--dir", tmp_path, "--port", 20010))


def test_a_directory_with_other_files_is_left_alone(tmp_path):
    (tmp_path / "kubeconfig").write_text("the user's")
    assert "name a new directory" in refusal(book("--dir", tmp_path))
    assert [file.name for file in tmp_path.iterdir()] == ["kubeconfig"]


def test_kubectl_gets_its_arguments_and_not_the_users_kubeconfig(tmp_path):
    for name in binaries.NAMES:
        script(tmp_path / "bin" / name, 'echo "$KUBECONFIG" "$KUBECACHEDIR" "$@"; exit 3')
    directory = Directory(tmp_path / "cluster")
    with directory.locked():
        directory.save_port(20000)
        directory.ready_marker.touch()
        done = book(
            *("--dir", directory.path, "kubectl", "-n", "x", "get", "--help", "--", "y"),
            PATH=f"{tmp_path / 'bin'}:{os.environ['PATH']}",
            KUBECONFIG=str(tmp_path / "own"),
        )
    files = f"{directory.path}/kubeconfig {directory.path}/kubectl-cache"
    assert (done.returncode, done.stdout) == (3, f"{files} -n x get --help -- y\n")
