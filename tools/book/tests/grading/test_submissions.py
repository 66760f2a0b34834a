"""Tests reading submitted folders and archives, including malformed and malicious ones."""

import os
import stat
import tarfile
import zipfile

import pytest

from book.exercises import workspace
from book.grading import archives, copies, submissions
from book.grading.invalid_submission import InvalidSubmission
from book.grading.submissions import Submission
from book.tests.project.design.generated_class import hand_in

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
            archives.unpack(file, tmp_path / "inside")
    with zipfile.ZipFile(tmp_path / "link.zip", "w") as archive:
        archive.writestr(_entry(f"{hunt.id}/code", stat.S_IFLNK), "/etc")
        archive.writestr(f"{hunt.id}/answer.txt", "x")
    archives.unpack(tmp_path / "link.zip", tmp_path / "inside")
    with pytest.raises(InvalidSubmission, match="say-why/code is a symbolic link"):
        submissions.files(hunt, tmp_path / "inside")


@pytest.mark.parametrize("suffix", ["zip", "tar", "tgz", "tar.gz", "tar.bz2", "tar.xz"])
def test_every_archive_format_has_the_same_limits(tmp_path, monkeypatch, suffix):
    monkeypatch.setattr(archives, "MAX_FILES", 20)
    monkeypatch.setattr(archives, "MAX_TOTAL_BYTES", 1000)
    file = tmp_path / f"anna.{suffix}"
    for files, message in (
        ({"a/../../out": ""}, "leads outside"),
        ({"..\\out": ""}, "leads outside"),
        ({str(tmp_path / "out"): ""}, "leads outside"),
        ({str(number): "" for number in range(21)}, "too many files"),
        ({"a": "x" * 501, "b": "x" * 500}, "too large"),
    ):
        hand_in(file, files)
        with pytest.raises(InvalidSubmission, match=message):
            archives.unpack(file, tmp_path / "in")
    hand_in(file, {"./a/b": "text", "c": ""})
    archives.unpack(file.rename(tmp_path / "renamed.zip"), tmp_path / "in")
    assert (tmp_path / "in/a/b").read_text() == "text" and not (tmp_path / "out").exists()
    file.write_bytes((tmp_path / "renamed.zip").read_bytes()[:-30][:1024])
    with pytest.raises(InvalidSubmission, match="can't be unpacked"):
        archives.unpack(file, tmp_path / "in")


def test_a_tar_files_headers_count_towards_its_size(tmp_path, monkeypatch):
    monkeypatch.setattr(archives, "MAX_FILES", 20)
    monkeypatch.setattr(archives, "MAX_TOTAL_BYTES", 1000)
    hand_in(tmp_path / "anna.tgz", {"x" * 100_000: ""})
    with pytest.raises(InvalidSubmission, match="too large"):
        archives.unpack(tmp_path / "anna.tgz", tmp_path / "in")


@pytest.mark.parametrize("kind", [tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.FIFOTYPE])
def test_a_special_file_in_a_tar_file_leads_nowhere(tmp_path, kind):
    (tmp_path / "secret").write_text("seeds")
    member = tarfile.TarInfo("link")
    member.type, member.linkname = kind, str(tmp_path / "secret")
    with tarfile.open(tmp_path / "anna.tar", "w") as archive:
        archive.addfile(member)
    archives.unpack(tmp_path / "anna.tar", tmp_path / "in")
    assert (tmp_path / "in/link").is_symlink() and not (tmp_path / "in/link").exists()


def test_every_student_has_one_submission_whatever_they_upload(tmp_path):
    attempt = "Raft_fay_attempt_2026-11-02-21-30-00"
    expected = {
        "Ben": ["Ben.ZIP"],
        "cem": ["cem.tar.gz"],
        "d.lee": ["d.lee.tar-1.gz"],
        "eva": ["eva.rar"],
        f"{attempt}_raft": [f"{attempt}_raft.zip", f"{attempt}.txt"],
        "gil_LATE_123": ["gil_LATE_123_7001_glue.py", "gil_LATE_123_7002_node-1.py"],
        "raft_2026_1102_hal": ["raft_2026_1102_hal.zip"],
        "raft_2026_1102_ida": ["raft_2026_1102_ida.zip"],
    }
    hand_in(tmp_path, {name: "" for names in (*expected.values(), ["times.csv"]) for name in names})
    found = {it.name: [path.name for path in it.uploads] for it in submissions.find(tmp_path)}
    assert found == expected
    assert submissions.stray_files(tmp_path) == ["times.csv"]
