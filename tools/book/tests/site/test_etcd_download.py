"""The download of etcd's source for the site, from a small local repository."""

import socket
import subprocess
import sys
import threading
from dataclasses import replace
from unittest.mock import MagicMock

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.etcd_source import checkouts
from book.serving import reading
from book.site import build


@pytest.fixture(autouse=True)
def upstream(tmp_path, monkeypatch):
    """A repository with one commit for each of etcd's repositories, and an empty cache."""
    folder = tmp_path / "my clone"
    folder.mkdir()

    def git(*arguments):
        command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *arguments]
        return subprocess.check_output(command, cwd=folder, text=True).strip()

    git("init", "--quiet")
    for key, repository in checkouts.PINNED.items():
        (folder / "main.go").write_text(f"package {key}\n")
        git("add", ".")
        git("commit", "--quiet", "--no-verify", "-m", key)
        commit = git("rev-parse", "HEAD")
        monkeypatch.setitem(checkouts.PINNED, key, replace(repository, commit=commit))
        monkeypatch.setenv(f"BOOK_{key.upper()}_REPOSITORY", str(folder))
    monkeypatch.setattr(checkouts, "CACHE", tmp_path / "cache")
    monkeypatch.delenv(checkouts.MODE, raising=False)
    return folder


@pytest.mark.parametrize("address", ["my clone", "~/my clone/", " ./my clone/.git "])
def test_a_local_clone_can_be_named_as_in_a_shell(address, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("BOOK_RAFT_REPOSITORY", address)
    assert (checkouts.pinned()["raft"] / "main.go").read_text() == "package raft\n"


def test_a_download_outdates_the_site_and_is_cached(upstream, monkeypatch):
    monkeypatch.setenv(checkouts.MODE, "required")
    before = build.everything_digest()
    checkouts.download_for_site()
    assert build.everything_digest() != before
    upstream.rename(upstream.with_name("gone"))
    checkouts.download_for_site()
    assert set(checkouts.for_site()) == {"etcd", "raft"}
    monkeypatch.setenv(checkouts.MODE, "off")
    assert checkouts.for_site() == {}


def test_a_failure_names_both_settings_and_stops_only_publishing(tmp_path, monkeypatch):
    warnings = []
    monkeypatch.setattr(checkouts, "warn", warnings.append)
    monkeypatch.setenv("BOOK_ETCD_REPOSITORY", f"file://me:secret@{tmp_path}/missing")
    checkouts.download_for_site()
    [line] = warnings
    assert "BOOK_ETCD_REPOSITORY and BOOK_RAFT_REPOSITORY" in line and "secret" not in line
    assert "BOOK_ETCD_SOURCE=off" in line
    assert checkouts.for_site() == {}
    monkeypatch.setenv(checkouts.MODE, "required")
    with pytest.raises(Refusal, match="need etcd's source"):
        checkouts.download_for_site()


def test_a_download_that_ends_with_the_server_prints_nothing(tmp_path, monkeypatch):
    monkeypatch.setattr(checkouts, "warn", pytest.fail)
    monkeypatch.setenv("BOOK_ETCD_REPOSITORY", str(tmp_path / "missing"))
    site = reading.LiveSite(tmp_path)
    site.changes.close()
    site.download_etcd_source()


def files_below(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize(
    "name, value",
    [
        ("GIT_DIR", "{}/.git"),
        ("GIT_COMMON_DIR", "{}/.git"),
        ("GIT_WORK_TREE", "{}"),
        ("GIT_INDEX_FILE", "{}/.git/index"),
        ("GIT_OBJECT_DIRECTORY", "{}/.git/objects"),
        ("GIT_QUARANTINE_PATH", "{}/.git/objects"),
        ("GIT_DEFAULT_HASH", "sha256"),
        ("GIT_CONFIG_PARAMETERS", "'core.hooksPath={}/.git/hooks'"),
    ],
)
def test_a_download_changes_only_the_cache_whatever_git_exports(name, value, tmp_path, monkeypatch):
    mine = tmp_path / "mine"
    subprocess.run(["git", "init", "--quiet", mine], check=True)
    hook = mine / ".git" / "hooks" / "post-checkout"
    hook.write_text(f"#!/bin/sh\ntouch {mine}/hooked\n")
    hook.chmod(0o755)
    before = files_below(mine)
    monkeypatch.setenv(name, value.format(mine))
    assert (checkouts.pinned()["raft"] / "main.go").read_text() == "package raft\n"
    assert files_below(mine) == before


def test_pytest_in_a_git_hook_leaves_the_repository_alone(tmp_path, monkeypatch):
    monkeypatch.setenv("GIT_DIR", str(tmp_path / "mine"))
    test = f"{__file__}::{test_a_download_outdates_the_site_and_is_cached.__name__}"
    subprocess.run([sys.executable, "-m", "pytest", "-q", test], cwd=ROOT, check=True)
    assert not (tmp_path / "mine").exists()


def test_a_download_follows_the_git_configuration_in_the_environment(upstream, monkeypatch):
    monkeypatch.setenv("BOOK_RAFT_REPOSITORY", "alias-of-the-mirror")
    monkeypatch.setenv("GIT_CONFIG_COUNT", "1")
    monkeypatch.setenv("GIT_CONFIG_KEY_0", f"url.{upstream}.insteadOf")
    monkeypatch.setenv("GIT_CONFIG_VALUE_0", "alias-of-the-mirror")
    assert (checkouts.pinned()["raft"] / "main.go").exists()


def failure(url, tmp_path):
    with pytest.raises(checkouts.Unavailable) as error:
        checkouts.checkout(str(url), "1" * 40, tmp_path / "cache" / "one")
    return str(error.value)


def test_a_failure_gives_the_reason_of_git(upstream, tmp_path):
    assert "does not appear to be a git repository" in failure(tmp_path, tmp_path)
    assert "not our ref" in failure(upstream, tmp_path)


@pytest.mark.parametrize("address", ["me:secret@{}", "secret@{}", "{}/raft?token=secret"])
def test_a_silent_server_times_out_and_its_password_is_not_shown(address, tmp_path, monkeypatch):
    monkeypatch.setattr(checkouts, "TIMEOUT_SECONDS", 2)
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with socket.create_server(("127.0.0.1", 0)) as server:
        host = f"127.0.0.1:{server.getsockname()[1]}"
        message = failure(f"http://{address.format(host)}", tmp_path)
    assert f"http://{host}" in message and "timed out" in message and "secret" not in message


def test_the_pages_are_served_while_the_download_runs(monkeypatch):
    both_running, site = threading.Barrier(2, timeout=60), MagicMock()
    site.download_etcd_source = both_running.wait
    monkeypatch.setattr(reading, "LiveSite", lambda: site)
    monkeypatch.setattr(reading.ports, "open_at", MagicMock())
    monkeypatch.setattr(reading.install, "ensure", lambda _: None)
    monkeypatch.setattr(reading, "_serve", lambda *_: both_running.wait())
    reading.read(serve=True, port=None)
    assert not both_running.broken
