"""What `./book cluster` installs and builds before it starts the members."""

import shutil
from pathlib import Path
from typing import Any

import pytest
from typer.testing import CliRunner

from book.cli import app
from book.cluster import members, show
from book.common.refusal import Refusal
from book.cpp import programs
from book.setup import apt, install, needs


@pytest.fixture
def builds(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, str]]:
    """Records each program and its build type, and presses Ctrl-C when the members would start."""
    recorded: list[tuple[str, str]] = []

    def build(tree: Path, build_dir: Path, target: str, progress: object, **options: Any) -> Path:
        recorded.append((target, options.get("kind", "Debug")))
        return build_dir / target

    def interrupt(_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(programs, "build", build)
    monkeypatch.setattr(members, "stage_tree", Path)
    monkeypatch.setattr(members, "must_be_free", lambda _: None)
    monkeypatch.setattr(members, "begin", interrupt)
    return recorded


def lack_without_root(monkeypatch: pytest.MonkeyPatch, package: str) -> None:
    def refuse(_: object) -> str:
        raise apt.NotRoot("there is no sudo")

    monkeypatch.setattr(install, "_met_without_apt", lambda need: need.name != package)
    monkeypatch.setattr(apt, "has_apt", lambda: True)
    monkeypatch.setattr(apt, "installed", lambda _: set())
    monkeypatch.setattr(apt, "install", refuse)


@pytest.mark.parametrize(
    ("flags", "group", "built"),
    [
        ([], "cluster", ("raftkv", "Debug")),
        (["--etcd"], "cluster-etcd", ("raftetcd", "Debug")),
        (["--etcd", "--optimised"], "cluster-etcd", ("raftetcd", "Release")),
    ],
)
def test_the_program_is_optimised_only_on_request(
    builds: list[tuple[str, str]],
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
    flags: list[str],
    group: str,
    built: tuple[str, str],
) -> None:
    groups: list[str] = []
    monkeypatch.setattr(install, "ensure", groups.append)
    result = CliRunner().invoke(app, ["cluster", "--dir", str(tmp_path), *flags])
    assert result.exit_code == 0, result.output
    assert (groups, builds) == ([group], [built])
    assert ("add --optimised" in result.output) == ("--optimised" not in flags)


def test_fault_runs_get_an_optimised_program(builds: list[tuple[str, str]]) -> None:
    members.program("raftetcd")
    assert builds == [("raftetcd", "Release")]


@pytest.mark.parametrize(
    ("group", "client"), [("cluster", "curl"), ("cluster-etcd", "etcd-client")]
)
def test_a_cluster_installs_its_client_and_no_test_framework(group: str, client: str) -> None:
    assert client in {need.name for need in needs.GROUPS[group]}
    assert not set(needs.GTEST) & set(needs.GROUPS[group])


def test_a_client_that_cannot_be_installed_does_not_stop_the_cluster(
    builds: list[tuple[str, str]],
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
    capsys: pytest.CaptureFixture[str],
) -> None:
    lack_without_root(monkeypatch, "etcd-client")
    show.run(3, tmp_path, None, members.PORT, use_etcd=True)
    assert builds == [("raftetcd", "Debug")]
    assert "etcd-client (provides etcdctl" in "".join(capsys.readouterr())


def test_a_build_tool_that_cannot_be_installed_stops_the_cluster(
    builds: list[tuple[str, str]], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    lack_without_root(monkeypatch, "ninja-build")
    with pytest.raises(Refusal, match="packages are missing"):
        show.run(3, tmp_path, None, members.PORT)
    assert not builds


def test_the_printed_commands_begin_by_installing_a_missing_client(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    cluster = members.of(Path("program"), [members.Address(members.PORT)], tmp_path)
    monkeypatch.setattr(shutil, "which", lambda _: None)
    assert show._with_curl(cluster)[0] == "sudo apt-get install curl"
    assert show._with_etcdctl(cluster)[0] == "sudo apt-get install etcd-client"
