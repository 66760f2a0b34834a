"""The commit's number and its recent changes, in full clones, shallow clones and archives."""

import subprocess

import pytest

from book.checks import commit
from book.common.refusal import Refusal


def git(root, *arguments):
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.org"]
    subprocess.run(["git", *identity, *arguments], cwd=root, check=True, capture_output=True)


@pytest.fixture
def clone(tmp_path):
    root = tmp_path / "full"
    root.mkdir()
    git(root, "init")
    for name in ("a", "b", "c ü", "d"):
        (root / name).write_text(name)
        git(root, "add", name)
        git(root, "commit", "-m", name)
    return root


def test_recent_files_are_listed_newest_first(clone, monkeypatch):
    (clone / "a").write_text("uncommitted")
    assert commit.current(root=clone) == commit.Commit(4, ("d", "c ü", "b"))
    assert commit.current("HEAD~1", clone).changed == ("d",)
    monkeypatch.setattr(commit, "RECENT", 2)
    assert commit.current(root=clone).changed == ("d", "c ü")


@pytest.mark.parametrize("ref", ["nowhere", "HEAD~9", "--all", "", "HEAD:a"])
def test_a_bad_reference_is_rejected(clone, ref):
    with pytest.raises(Refusal, match="this clone has no such commit"):
        commit.current(ref, clone)


def test_shallow_clones_of_one_commit_have_the_same_number(clone, tmp_path):
    for depth in "12":
        git(tmp_path, "clone", "--depth", depth, clone.as_uri(), depth)
    one, two = (commit.current(root=tmp_path / depth) for depth in "12")
    assert one.number == two.number and "Shallow" in one.caveat
    assert (one.changed, two.changed) == ((), ("d",))


def test_an_archive_does_not_use_the_repository_around_it(clone):
    (clone / "archive").mkdir()
    found = commit.current(root=clone / "archive")
    assert found.changed == () and "No git history" in found.caveat
    with pytest.raises(Refusal, match="--since needs git"):
        commit.current("HEAD", clone / "archive")
