"""Each command installs the Python packages that it needs, and no others."""

import re
import threading
from pathlib import Path

import pytest

from book import cli
from book.common import process, terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.serving import reading
from book.setup import install, python_packages

LINTERS = {"pytest", "mypy", "ruff", "ruamel.yaml"}


@pytest.fixture
def installed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Collects the packages that pip is asked for, in a new environment of ./book."""
    packages: list[str] = []
    (tmp_path / "installed").touch()
    monkeypatch.setattr(python_packages, "ADDED", tmp_path / "added")
    monkeypatch.setattr(python_packages, "_install", packages.extend)
    return packages


def test_every_pinned_package_but_the_linters_belongs_to_a_command() -> None:
    [line] = re.findall(r"^ +(typer .*) >&2", (ROOT / "book").read_text(), re.MULTILINE)
    named = {*line.split(), *python_packages.SITE}.union(*python_packages.EXTRA.values())
    assert named ^ set(python_packages.of_command("test")) == LINTERS


@pytest.mark.parametrize("command", ["grade", "autograder", "handout", "pdf"])
def test_only_the_tests_install_the_linters(installed: list[str], command: str) -> None:
    cli._install_python_packages([command])
    assert installed and LINTERS.isdisjoint(installed)
    cli._install_python_packages(["test"])
    assert sorted(installed) == sorted(python_packages.of_command("test"))


def test_help_installs_nothing(installed: list[str]) -> None:
    for words in ([], ["--help"], ["test", "-h"]):
        cli._install_python_packages(words)
    assert not installed


def test_a_foreign_environment_is_left_alone(installed: list[str], tmp_path: Path) -> None:
    (tmp_path / "installed").unlink()
    cli._install_python_packages(["test"])
    assert not installed


def test_reading_installs_sphinx_while_apt_runs(
    installed: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    both_running = threading.Barrier(2, timeout=60)
    monkeypatch.setattr(install, "ensure", lambda _: both_running.wait())
    monkeypatch.setattr(python_packages, "_install", lambda _: both_running.wait())
    reading._install("text")
    assert not python_packages.missing(python_packages.SITE)


def test_a_failure_of_pip_is_reported_and_retried(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "installed").touch()
    monkeypatch.setattr(python_packages, "ADDED", tmp_path / "added")
    monkeypatch.setattr(install, "ensure", lambda _: None)
    failure = process.run(["sh", "-c", "echo no network; exit 1"])
    monkeypatch.setattr(process, "run", lambda _: failure)
    with pytest.raises(Refusal, match="no network"):
        reading._install("text")
    with pytest.raises(Refusal, match="no network"):
        python_packages.ensure(["Sphinx"], terminal.Quiet)
