"""The download of etcd's source for the site, from a small local repository."""

import subprocess
import threading
from dataclasses import replace
from unittest.mock import MagicMock

import pytest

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
    assert checkouts.for_site() == {}
    monkeypatch.setenv(checkouts.MODE, "required")
    with pytest.raises(Refusal, match="need etcd's source"):
        checkouts.download_for_site()


def test_the_pages_are_served_while_the_download_runs(monkeypatch):
    both_running, site = threading.Barrier(2, timeout=60), MagicMock()
    site.download_etcd_source = both_running.wait
    monkeypatch.setattr(reading, "LiveSite", lambda: site)
    monkeypatch.setattr(reading.ports, "open_at", MagicMock())
    monkeypatch.setattr(reading.install, "ensure", lambda _: None)
    monkeypatch.setattr(reading, "_serve", lambda *_: both_running.wait())
    reading.read(serve=True, port=None)
    assert not both_running.broken
