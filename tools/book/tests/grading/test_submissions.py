"""Folders and archives as students really hand them in, and as some would like to."""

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


def test_an_archive_of_windows_powershell_is_one_like_others(exercises, tmp_path):
    hunt = exercises[0]
    with zipfile.ZipFile(tmp_path / "anna.zip", "w") as archive:
        for path, text in workspace.starter(hunt).items():
            archive.writestr(f"sheet/{hunt.id}/{path}".replace("/", "\\"), text)
    anna = Submission("anna", tmp_path / "anna.zip")
    assert copies.ids(anna, list(exercises)) == {hunt.id}
    with anna.opened(tmp_path / "scratch", list(exercises)) as practice:
        assert submissions.files(hunt, practice) == workspace.starter(hunt)


def test_somebody_elses_work_is_not_reached_by_a_link(exercises, tmp_path):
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


def _pipe(place):
    place.unlink()
    os.mkfifo(place)


def _large(place):
    with place.open("wb") as file:
        file.truncate(1 << 40)


@pytest.mark.parametrize(
    "spoil, words",
    [
        (lambda place: place.unlink(), "check.cpp is missing"),
        (lambda place: place.write_bytes(b"a\0"), "check.cpp is not UTF-8 text"),
        (_pipe, "check.cpp is not a file"),
        (_large, "check.cpp is larger than 1000 kB"),
    ],
)
def test_what_can_not_be_read_is_named(exercises, tmp_path, spoil, words):
    hunt = exercises[0]
    workspace.write(tmp_path / hunt.id, workspace.starter(hunt))
    spoil(tmp_path / hunt.id / CODE)
    Submission("anna", tmp_path).digest()  # it is read with care, too
    with pytest.raises(InvalidSubmission, match=words):
        submissions.files(hunt, tmp_path)


def test_files_written_in_vain_are_named(exercises, tmp_path):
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
    assert submissions.left_over(tmp_path) == ["cem.tar.gz"]
