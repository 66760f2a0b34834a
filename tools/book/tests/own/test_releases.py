"""Tests that a tree keeps the code and the tests of its release until it is updated."""

import json
import os
import re
import shutil
import subprocess
import sys

import pytest

from book.common.refusal import Refusal
from book.cpp import history
from book.exercises import releases
from book.exercises.releases import Release
from book.own import checkouts, commands, folder, retirement, run_tests, steps, stubbing
from book.own.checkouts import CURRENT, UNRECORDED
from weave import story

LOG, RESULT = "code/raft/log.cpp", "code/base/result.hpp"
BEGIN = (
    "import sys, pathlib; from book.own import steps; from weave import story; "
    "steps.begin(pathlib.Path(sys.argv[1]), story.load().stage('LOG'), True)"
)


@pytest.fixture(autouse=True)
def practice(tmp_path, monkeypatch):
    monkeypatch.setattr(folder, "PRACTICE", tmp_path / "practice")


@pytest.fixture(scope="module")
def written_by_1_8(tmp_path_factory):
    if not (source := history.source(releases.pins()[UNRECORDED])):
        pytest.skip("this clone lacks the release")
    path, tools = tmp_path_factory.mktemp("released") / "own", source / "tools"
    environment = os.environ | {"PYTHONPATH": str(tools)}
    command = [sys.executable, "-B", "-c", BEGIN, path]
    subprocess.run(command, cwd=tools, env=environment, check=True)
    return path


@pytest.fixture
def old(written_by_1_8, tmp_path):
    return folder.read(shutil.copytree(written_by_1_8, tmp_path / "old"))


def state(own):
    return json.loads((own.path / folder.STATE).read_text())


def started(path, release=None):
    commands.start(path, "LOG", True, release)
    return folder.read(path)


def without_comments(own):
    """A stub's comment links to a section of the current book."""
    return {path: re.sub(r"(?m)^ *//.*\n", "", text) for path, text in own.sources().items()}


def test_each_pin_is_a_commit_that_has_the_number_of_its_release():
    assert list(releases.pins()) == sorted(releases.pins())
    for release, commit in releases.pins().items():
        command = ["git", "grep", "-h", " kRelease = ", commit, "--", "code/*.hpp"]
        done = subprocess.run(command, cwd=CURRENT.root, capture_output=True, text=True)
        if done.returncode and not history.source(releases.commits()["57a97df4"]):
            pytest.skip("this clone lacks the history")
        assert f'"{release}"' in done.stdout and len(commit) == 40


def test_the_manual_tells_a_new_class_to_name_the_newest_pinned_release():
    pages = [*CURRENT.root.glob("docs/teaching/*.*"), CURRENT.root / "docs/a-tree-of-your-own.rst"]
    example = re.compile(r'^(?: +\$ .*--release | *release = ")([\d.]+)', re.MULTILINE)
    named = {number for page in pages for number in example.findall(page.read_text("utf-8"))}
    assert named == {str(releases.newest())}


def test_only_a_fixed_tree_reads_the_pin_of_the_current_number(tmp_path, monkeypatch):
    pin = checkouts.pinned(UNRECORDED)
    pins = releases.pins() | {CURRENT.release: releases.pins()[UNRECORDED]}
    monkeypatch.setattr(releases, "pins", lambda: pins)
    fixed = started(tmp_path / "fixed", str(CURRENT.release))
    following = started(tmp_path / "following")
    assert fixed.checkout.root == fixed.target.root == pin.root
    assert fixed.book() == pin.tree(fixed.stage) and not fixed.is_outdated()
    assert following.checkout == following.target == CURRENT


def test_a_number_without_a_pin_cannot_be_fixed(tmp_path, monkeypatch):
    pins = {each: commit for each, commit in releases.pins().items() if each != CURRENT.release}
    monkeypatch.setattr(releases, "pins", lambda: pins)
    with pytest.raises(Refusal, match="has not been released.* — use 1.8.0 or 1.9.0"):
        started(tmp_path / "new", str(CURRENT.release))
    own = started(tmp_path / "new")
    own.write(folder.STATE, json.dumps(state(own) | {"fixed": True}))
    commands.status(folder.read(own.path))
    with pytest.raises(Refusal, match='update the book, or set "fixed" to false'):
        commands.update(folder.read(own.path))


def test_a_tree_of_an_earlier_number_without_a_pin_opens_and_updates(tmp_path, capsys):
    own = started(tmp_path / "new")
    own.release = Release(1, 9, 99)
    own.save()
    commands.status(folder.read(own.path))
    commands.update(folder.read(own.path))
    assert f"has moved from release 1.9.99 to {CURRENT.release}" in capsys.readouterr().out
    assert folder.read(own.path).release == CURRENT.release


def test_a_new_tree_records_the_current_release(tmp_path):
    assert state(started(tmp_path / "new")) == {
        "format": 3,
        "stage": "LOG",
        "given": [],
        "essentials": True,
        "release": str(CURRENT.release),
        "fixed": False,
    }


def test_a_tree_without_a_record_keeps_its_format_and_its_code_until_it_is_updated(old, capsys):
    recorded = old.book()[LOG]
    assert old.release == UNRECORDED and recorded != CURRENT.tree(old.stage)[LOG]
    commands.give(old, LOG)
    commands.status(old)
    assert old.text(LOG) == recorded
    assert state(old) == {"format": 2, "stage": "LOG", "given": [LOG], "essentials": True}
    assert f"update moves this tree to release {CURRENT.release}" in capsys.readouterr().out


@pytest.mark.parametrize("command", [commands.update, lambda own: commands.advance(own, True)])
def test_update_and_next_move_a_tree_to_the_current_release(old, command, capsys):
    command(old)
    own = folder.read(old.path)
    assert own.release == CURRENT.release and not own.is_outdated() and own.essentials
    assert own.text(RESULT) == CURRENT.tree(own.stage)[RESULT]
    assert f"has moved from release 1.8.0 to {CURRENT.release}" in capsys.readouterr().out


def test_a_tree_with_a_fixed_release_gets_that_releases_files(old, tmp_path):
    own = started(tmp_path / "fixed", "1.8")
    assert without_comments(own) == without_comments(old) and not own.is_outdated()
    commands.update(own)
    commands.advance(own, force=True)
    own = folder.read(own.path)
    assert (own.release, own.is_fixed, own.stage.name) == (UNRECORDED, True, "STORAGE")
    for path, book in checkouts.of(UNRECORDED).tree(own.stage).items():
        assert book in (own.text(path), stubbing.is_to_write(path) and filled(own, path, book))


def filled(own, path, book):
    return stubbing.filled(own.text(path), book)


def test_without_the_history_only_a_fixed_tree_cannot_be_updated(old, tmp_path, monkeypatch):
    fixed, suites = started(tmp_path / "fixed", "1.8.0"), run_tests.suites(old)
    monkeypatch.setattr(history, "source", lambda _: None)
    for own in (old, fixed):
        commands.status(own)
        assert set(suites["raft"]) <= set(run_tests.suites(own)["raft"])
    commands.update(old)
    for action in (lambda: commands.update(fixed), lambda: started(tmp_path / "new", "1.8.0")):
        with pytest.raises(Refusal, match="lacks the history of release 1.8.0 .* --unshallow"):
            action()
    assert not (tmp_path / "new").exists()


@pytest.mark.parametrize(
    "release, message",
    [("", "is not a release"), ("99.0", "update the book")],
)
def test_an_unusable_release_gives_a_remedy(tmp_path, release, message):
    with pytest.raises(Refusal, match=message):
        started(tmp_path / "new", release)
    own, _ = steps.begin(tmp_path / "new", story.load().stage("CHANNEL"))
    own.write(folder.STATE, json.dumps(state(own) | {"release": release}))
    with pytest.raises(Refusal, match=f"state.json has an unusable release: .*{message}"):
        folder.read(own.path)


def test_a_release_before_the_first_with_kept_tests_cannot_be_fixed(tmp_path):
    with pytest.raises(Refusal, match="1.8.0 also grade older trees"):
        started(tmp_path / "new", "1.4.0")


def pretend_the_book_had(own, path, now, formerly):
    """Changes the tree's copy of the book, and the reader's file, to an imagined earlier text."""
    book = own.book()
    assert now in book[path]
    book[path] = book[path].replace(now, formerly, 1)
    own.save(book)
    own.write(path, book[path])


def test_update_lists_a_changed_contract(tmp_path, capsys):
    own, header = started(tmp_path / "new"), "code/raft/log.hpp"
    declaration = re.search(r"\n  [^/\n]* isUpToDate\(", own.book()[header])[0]
    pretend_the_book_had(own, header, declaration, f"\n  /// May be slow.{declaration}")
    commands.update(own)
    assert re.findall(r"(?m)^contract +(\S+) in", capsys.readouterr().out) == [
        "raft::RaftLog::isUpToDate"
    ]


def test_each_update_that_replaces_a_line_of_the_readers_keeps_its_own_copy(tmp_path):
    own, opening = started(tmp_path / "new"), "RaftLog::commitTo(Index tocommit) {\n"
    for name in ("first", "second"):
        pretend_the_book_had(own, LOG, opening, f"{opening}  a();\n  b();\n  {name}();\n")
        pretend = own.text(LOG)
        end = pretend.index("\n}\n", pretend.index(opening))
        own.write(LOG, f"{pretend[:end]}\n  // mine{pretend[end:]}")
        commands.update(own)
        assert not own.conflicts() and f"{name}();" not in own.text(LOG)
    copies = sorted((own.path / retirement.FOLDER).rglob("log.cpp*"))
    assert ["first();" in each.read_text() for each in copies] == [True, False]
    assert "second();" in copies[1].read_text()
