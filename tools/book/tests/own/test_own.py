"""Tests the commands of `./book own` on the book's first stages."""

import json
import re

import pytest

from book.common.refusal import Refusal
from book.exercises import workspace
from book.own import commands, folder, stubbing
from book.own.folder import CONFLICT
from weave import story

LOCK = "code/csp/lock.hpp"
QUEUE = "code/csp/wait_queue.hpp"  # SELECT changes WaitQueue::pop
TITLE = story.load().chapter("channels").title
POP = f'yoursToWrite("{TITLE}", "csp::WaitQueue::pop");'


@pytest.fixture
def own(tmp_path, monkeypatch):
    monkeypatch.setattr(folder, "PRACTICE", tmp_path / "practice")
    path = tmp_path / "a tree & more"
    commands.start(path, "")
    return folder.read(path)


def edit(own, path, old, new):
    text = own.text(path)
    assert old in text
    own.write(path, text.replace(old, new))


def fill(own):
    """Replaces every stub with the book's body."""
    for path, book in workspace.tree(own.stage.name).items():
        if path.endswith((".cpp", ".hpp")):
            own.write(path, stubbing.filled(own.text(path), book))


def test_start_writes_stubs_and_complete_tests(own):
    assert own.stage.name == "CHANNEL"
    assert (LOCK, "csp::Lock::lock") in {(path, name) for path, _, name in own.stubs()}
    assert own.text("code/csp/lock_test.cpp") == workspace.tree("CHANNEL")["code/csp/lock_test.cpp"]
    assert "yoursToWrite" not in own.text("code/base/check.cpp")  # of the stage before
    assert "never give a function's body" in (own.path / "AGENTS.md").read_text().lower()


def test_a_directory_that_is_not_empty_is_left_alone(tmp_path, own):
    for path in (own.path, own.path / "AGENTS.md"):
        with pytest.raises(Refusal, match="is not empty — name a new directory"):
            commands.start(path, "")


@pytest.mark.parametrize("name", ["TOUR", "channels", "Ä"])
def test_a_tree_begins_at_a_stage_with_something_to_build(tmp_path, name):
    with pytest.raises(Refusal, match="cannot start a tree at stage"):
        commands.start(tmp_path / "new", name)
    assert not (tmp_path / "new").exists()


def test_next_keeps_the_readers_code_and_adds_stubs(own):
    edit(own, LOCK, f'yoursToWrite("{TITLE}", "csp::Lock::lock");', "mine();")
    commands.advance(own, force=True)
    assert own.stage.name == folder.read(own.path).stage.name == "SELECT_NAIVE"
    assert "mine();" in own.text(LOCK)
    assert "csp::select" in {name for _, _, name in own.stubs()}


def test_next_names_only_the_readers_functions_that_it_has_changed(tmp_path, capsys):
    commands.start(tmp_path / "tree", "REPLICATION")
    own = folder.read(tmp_path / "tree")
    fill(own)
    path = "code/raft/raft_replicate.cpp"
    own.write(path, re.sub(r"(Raft::appendEntry\([^{]*\{)", r"\1\n  mine();", own.text(path)))
    capsys.readouterr()
    commands.advance(own, force=True)
    assert re.findall(r"^  (\S+) in ", capsys.readouterr().out, re.M) == ["raft::Raft::appendEntry"]


def test_a_conflict_is_marked_reported_and_blocks_other_commands(own, capsys):
    edit(own, QUEUE, POP, "Waiter* const mine = front_;\n    return mine;")
    commands.advance(own, force=True)
    commands.advance(own, force=True)
    ((path, line),) = own.conflicts()
    text = own.text(QUEUE)
    assert path == QUEUE and text.splitlines()[line - 1] == f"{CONFLICT}yours"
    assert "return mine;" in text and ">>>>>>> the book, SELECT\n" in text
    assert (
        f"wait_queue.hpp:{line}   your version above, the book's below" in capsys.readouterr().out
    )
    for command in (lambda: commands.advance(own, True), lambda: commands.check(own, False, "")):
        with pytest.raises(Refusal, match=rf"wait_queue.hpp:{line} has a merge conflict"):
            command()


def test_the_readers_code_is_backed_up_when_the_book_removes_it(own):
    commands.advance(own, force=True)
    naive = "code/csp/select_naive.hpp"
    edit(own, naive, "  yoursToWrite", "  mine();\n  yoursToWrite")
    commands.advance(own, force=True)
    assert own.text(naive) is None
    assert "mine();" in own.text(f"retired/SELECT/{naive}")


def test_an_unedited_file_that_the_book_removes_gets_no_backup(own):
    commands.advance(own, force=True)
    commands.advance(own, force=True)
    assert own.text("code/csp/select_naive.hpp") is None
    assert not (own.path / "retired").exists()


def test_a_deleted_file_is_restored_only_by_give(own, capsys):
    (own.path / LOCK).unlink()
    commands.advance(own, force=True)
    assert own.text(LOCK) is None
    commands.status(own)
    assert f"missing  {LOCK}" in capsys.readouterr().out
    commands.give(own, LOCK)
    assert own.text(LOCK) == workspace.tree("SELECT_NAIVE")[LOCK]


def test_a_deleted_file_comes_back_if_the_book_changes_it(own, capsys):
    commands.advance(own, force=True)
    (own.path / QUEUE).unlink()
    commands.advance(own, force=True)
    assert (
        own.text(QUEUE) and f"{QUEUE} was missing and has been restored" in capsys.readouterr().out
    )


def test_line_endings_are_preserved(own):
    path = own.path / QUEUE
    path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
    commands.advance(own, force=True)
    commands.advance(own, force=True)
    assert not own.conflicts()
    data = path.read_bytes()
    assert data.count(b"\n") == data.count(b"\r\n") > 0


def test_give_takes_the_books_text_and_remembers_it(own, capsys):
    commands.give(own, "Lock::lock")
    own = folder.read(own.path)
    assert own.given == ["csp::Lock::lock"]
    assert "csp::Lock::lock" not in {name for _, _, name in own.stubs()}
    assert not list(own.path.rglob("*.bak"))  # a stub needs no backup
    commands.status(own)
    assert "given    csp::Lock::lock" in capsys.readouterr().out


def test_the_readme_describes_the_readers_tree(own):
    readme = own.path / "README.md"
    assert "own check" in readme.read_text() and "own next" in readme.read_text()
    commands.advance(own, force=True)
    assert "own check" in readme.read_text()


def test_an_old_readme_is_replaced_unless_the_reader_edited_it(own):
    readme = own.path / "README.md"
    for text, after in (("the stage's", "# A Raft node of my own"), ("mine", "mine")):
        own.save(workspace.tree(own.stage.name) | {"README.md": "the stage's"})
        readme.write_text(text)
        commands.advance(own, force=True)
        assert readme.read_text().startswith(after)


def test_a_stub_quotes_the_message_that_a_death_test_expects(own):
    ring = own.text("code/csp/ring.hpp")
    assert 'an abort with these words:\n  //   "a full ring takes nothing"\n  yoursToWrite(' in ring
    assert stubbing.filled(ring, workspace.tree("CHANNEL")["code/csp/ring.hpp"]).count("//   ") == 0


@pytest.mark.parametrize(
    ("name", "given"),
    [
        ("csp::ChannelCore::tell", 2),  # as `status` prints it, and there are two
        ("ChannelCore::tell(*)", 2),
        ("ChannelCore::tell(Event::Kind kind) const", 1),
        ("csp::ChannelCore", 4),
        ("Ring", 3),
        ("lock.hpp", 2),
        ("code/csp/lock.hpp", 2),
        ("{place}/code/csp/lock.hpp", 2),
        ("{place}/code/csp/lock.hpp:{line}", 1),
    ],
)
def test_give_takes_every_name_that_is_printed(own, name, given, capsys):
    before = own.stubs()
    line = next(line for _, line, name in before if name == "csp::Lock::lock")
    commands.give(own, name.format(place=own.path, line=line))
    assert len(before) - len(own.stubs()) == given
    for printed in folder.read(own.path).given:
        commands.give(own, printed)
    assert capsys.readouterr().out.count("Already identical") == len(own.given)


def test_a_tree_that_an_editor_has_formatted_has_no_conflict(own):
    for path, text in own.sources().items():
        own.write(path, re.sub(r"(?m)^( {2})+", lambda found: found[0] * 2, text))
    for _ in range(2):
        commands.advance(own, force=True)
        assert not own.conflicts()


def test_give_backs_up_the_readers_code(own):
    edit(own, QUEUE, POP, "return mine;")
    commands.give(own, "WaitQueue::pop")
    assert "return mine;" in (own.path / (QUEUE + ".bak")).read_text()
    assert "return mine;" not in own.text(QUEUE)


def test_diff_shows_the_differences_from_the_book(own, capsys):
    with pytest.raises(Refusal, match="csp::WaitQueue::pop is yours to write"):
        commands.diff(own, "WaitQueue::pop")
    capsys.readouterr()
    commands.diff(own, "")
    assert "does not differ from the book's" in capsys.readouterr().out
    edit(own, QUEUE, POP, "return mine;")
    commands.diff(own, "")
    assert f"{QUEUE}  csp::WaitQueue::pop  -" in capsys.readouterr().out
    commands.diff(own, "WaitQueue::pop")
    assert "-return mine;" in capsys.readouterr().out


@pytest.mark.parametrize("name", ["Lock::lok", "", "code/csp/nothing.hpp", "../x"])
def test_an_unknown_name_gives_a_one_line_error(own, name):
    with pytest.raises(Refusal) as refused:
        commands.give(own, name)
    assert "\n" not in str(refused.value)


@pytest.mark.parametrize(
    ("state", "message"),
    [
        ("", "can't be read"),
        ("[1]", "can't be read"),
        ('{"format": 1}', "can't be read"),
        ('{"format": 99, "stage": "CHANNEL"}', "by another version of the book"),
        ('{"format": 1, "stage": "NOWHERE"}', "names the stage NOWHERE"),
    ],
)
def test_a_damaged_state_file_gives_a_one_line_error(own, state, message):
    (own.path / folder.STATE).write_text(state)
    with pytest.raises(Refusal, match=message) as refused:
        folder.read(own.path)
    assert "\n" not in str(refused.value) and " — " in str(refused.value)


def test_a_book_that_changed_meanwhile_is_no_conflict(own):
    """The base of the merge is the copy in .own/, and not the current book."""
    older = workspace.tree("CHANNEL")
    older[QUEUE] = older[QUEUE].replace("#pragma once", "#pragma once  // older words")
    edit(own, QUEUE, "#pragma once", "#pragma once  // older words")
    own.save(older)
    commands.advance(own, force=True)
    assert "older words" not in own.text(QUEUE) and not own.conflicts()
    (own.path / folder.BOOK).write_bytes(b"damaged")
    commands.advance(own, force=True)  # the current book is then the base
    assert own.stage.name == "SELECT"


def test_the_tree_is_found_from_inside_and_as_the_last_one(own, monkeypatch, tmp_path):
    monkeypatch.chdir(own.path / "code")
    assert folder.find(None).path == own.path
    monkeypatch.chdir(tmp_path)
    assert folder.find(None).path == own.path
    with pytest.raises(Refusal, match="not a source tree of your own"):
        folder.find(tmp_path)


def test_a_file_that_is_not_utf8_gives_a_one_line_error(own):
    (own.path / QUEUE).write_bytes("ü".encode("utf-16"))
    with pytest.raises(Refusal, match="is not UTF-8 text"):
        commands.advance(own, force=True)
    assert json.loads((own.path / folder.STATE).read_text())["stage"] == "CHANNEL"


def test_the_books_own_bodies_lead_to_the_books_own_tree(own):
    for _ in range(3):
        fill(own)
        tree = workspace.tree(own.stage.name)
        assert {path: own.text(path) for path in tree} == tree
        commands.advance(own, force=True)


def test_next_reports_that_there_is_no_further_stage(own):
    own.stage = story.load().last
    with pytest.raises(Refusal, match="is the last stage"):
        commands.advance(own, force=True)
