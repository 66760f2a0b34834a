"""Tests reading submitted folders and archives, including malformed and malicious ones."""

import os
import stat
import zipfile

import pytest

from book.exercises import workspace
from book.grading import copies, submissions
from book.grading.invalid_submission import InvalidSubmission
from book.grading.submissions import Submission

CODE = "code/base/check.cpp"


@pytest.mark.parametrize("inside", ["", "practice", "raft", "raft/practice", "home/anna/raft"])
@pytest.mark.parametrize("zipped", [False, True])
def test_the_exercises_are_found(exercises, tmp_path, inside, zipped):
    hunt = exercises[0]
    path = tmp_path / "anna"
    workspace.write(path / inside / hunt.id, workspace.starter(hunt))
    if zipped:
        with zipfile.ZipFile(tmp_path / "anna.zip", "w") as archive:
            for file in path.rglob("*"):
                archive.write(file, file.relative_to(path))
            archive.writestr("__MACOSX/._anna", "x")
        path = tmp_path / "anna.zip"
    anna = Submission("anna", path)
    assert copies.ids(anna, list(exercises)) == {hunt.id}
    with anna.opened(tmp_path / "scratch", list(exercises)) as practice:
        assert submissions.files(hunt, practice) == workspace.starter(hunt)


def test_an_archive_with_backslashes_is_unpacked(exercises, tmp_path):
    hunt = exercises[0]
    with zipfile.ZipFile(tmp_path / "anna.zip", "w") as archive:
        for path, text in workspace.starter(hunt).items():
            archive.writestr(f"sheet/{hunt.id}/{path}".replace("/", "\\"), text)
    anna = Submission("anna", tmp_path / "anna.zip")
    assert copies.ids(anna, list(exercises)) == {hunt.id}
    with anna.opened(tmp_path / "scratch", list(exercises)) as practice:
        assert submissions.files(hunt, practice) == workspace.starter(hunt)


def test_a_link_cannot_reach_another_students_work(exercises, tmp_path):
    hunt = exercises[0]
    workspace.write(tmp_path / "anna" / "practice" / hunt.id, workspace.starter(hunt))
    for name, link, to in (
        ("bob", "practice", "anna/practice"),
        ("eve", hunt.chapter, f"anna/practice/{hunt.chapter}"),
    ):
        (tmp_path / name).mkdir()
        (tmp_path / name / link).symlink_to(tmp_path / to)
    with Submission("bob", tmp_path / "bob").opened(tmp_path, list(exercises)) as practice:
        assert practice is None
    with Submission("eve", tmp_path / "eve").opened(tmp_path, list(exercises)) as practice:
        assert practice is not None
        with pytest.raises(InvalidSubmission, match="life-of-a-put is a symbolic link"):
            submissions.files(hunt, practice)


def _pipe(path):
    path.unlink()
    os.mkfifo(path)


def _large(path):
    with path.open("wb") as file:
        file.truncate(1 << 40)


@pytest.mark.parametrize(
    "corrupt, message",
    [
        (lambda path: path.unlink(), "check.cpp is missing"),
        (lambda path: path.write_bytes(b"a\0"), "check.cpp is not UTF-8 text"),
        (_pipe, "check.cpp is not a file"),
        (_large, "check.cpp is larger than 1000 kB"),
    ],
)
def test_an_unreadable_file_is_reported(exercises, tmp_path, corrupt, message):
    hunt = exercises[0]
    workspace.write(tmp_path / hunt.id, workspace.starter(hunt))
    corrupt(tmp_path / hunt.id / CODE)
    Submission("anna", tmp_path).digest()  # must not hang or raise either
    with pytest.raises(InvalidSubmission, match=message):
        submissions.files(hunt, tmp_path)


def test_ignored_files_are_reported(exercises, tmp_path):
    hunt = exercises[0]
    workspace.write(tmp_path / hunt.id, workspace.starter(hunt) | workspace.companions(hunt))
    assert submissions.unread(hunt, tmp_path) == ""
    workspace.write(tmp_path / hunt.id, {"code/base/mine.hpp": ""})
    assert submissions.unread(hunt, tmp_path).endswith(": code/base/mine.hpp")


def _entry(name, mode=stat.S_IFREG):
    entry = zipfile.ZipInfo(name)
    entry.external_attr = (mode | 0o644) << 16
    return entry


def test_a_zip_writes_nothing_outside_itself(exercises, tmp_path):
    hunt = exercises[0]
    for number, name in enumerate(("../out.txt", str(tmp_path / "out.txt"), "a/../../out.txt")):
        file = tmp_path / f"{number}.zip"
        with zipfile.ZipFile(file, "w") as archive:
            archive.writestr(_entry(name), "x")
        with pytest.raises(
            InvalidSubmission, match="contains a path that leads outside the archive"
        ):
            submissions.unpack(file, tmp_path / "inside")
    with zipfile.ZipFile(tmp_path / "link.zip", "w") as archive:
        archive.writestr(_entry(f"{hunt.id}/code", stat.S_IFLNK), "/etc")
        archive.writestr(f"{hunt.id}/answer.txt", "x")
    submissions.unpack(tmp_path / "link.zip", tmp_path / "inside")
    with pytest.raises(InvalidSubmission, match="say-why/code is a symbolic link"):
        submissions.files(hunt, tmp_path / "inside")


def test_archives_are_found_whatever_their_names_look_like(tmp_path):
    for name in ("Ben.ZIP", "anna.zip", "cem.tar.gz"):
        (tmp_path / name).write_bytes(b"")
    assert [found.name for found in submissions.find(tmp_path)] == ["Ben", "anna"]
    assert submissions.stray_files(tmp_path) == ["cem.tar.gz"]
