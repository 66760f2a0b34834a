"""A reader's function follows the book's function to another file or class."""

import pytest

from book.exercises import workspace
from book.own import bodies, folder, steps, stubbing
from weave import moved, story

STAGE = story.load().stage("CHANNEL")
LOOP, CLIENTS, MONITOR = (f"code/server/{name}.cpp" for name in ("loop", "clients", "monitor"))


def source(**functions):
    """Returns a file with a function for each argument. "__" in a name stands for "::"."""
    parts = (
        f"int {name.replace('__', '::')}() {{\n  {body}\n}}\n\n" for name, body in functions.items()
    )
    return f'#include "a.hpp"\n\nnamespace server {{\n\n{"".join(parts)}}}  // namespace server\n'


OLD_BOOK = {
    LOOP: source(Server__run="return 1;", Server__check="return version_ + limit();"),
    CLIENTS: source(Server__put="return 2;", Server__get="return 3;"),
}
NEW_BOOK = {
    LOOP: source(
        Server__run="return 1;",
        Server__check="return monitor_.step();",
        Server__put="return 2;",
        Server__get="return 30;",
    ),
    MONITOR: source(Monitor__step="return current_ + maximum();"),
}
TABLE = moved.Moved(
    paths={CLIENTS: LOOP},
    private={MONITOR: {"version_": "current_"}},
    functions={
        "server::Server::check": "server::Monitor::step",
        "server::Server::limit": "server::Monitor::maximum",
    },
)


@pytest.fixture
def own(tmp_path, monkeypatch):
    """A tree that was started with OLD_BOOK, after the book has become NEW_BOOK."""
    book = dict(OLD_BOOK)
    monkeypatch.setattr(workspace, "tree", lambda name: dict(book) if name == STAGE.name else {})
    monkeypatch.setattr(moved, "load", lambda: TABLE)
    steps.begin(tmp_path / "own", STAGE)
    book.clear()
    book.update(NEW_BOOK)
    return folder.read(tmp_path / "own")


def body(own, path, name):
    return bodies.by_name([own.text(path)])[0][f"server::{name}"].body.strip()


def test_an_update_assigns_no_function_that_the_book_has_added(own, monkeypatch):
    book = OLD_BOOK | {MONITOR: source(Monitor__reset="return 0;")}
    monkeypatch.setattr(workspace, "tree", lambda name: dict(book) if name == STAGE.name else {})
    monkeypatch.setattr(moved, "load", moved.Moved)
    assert steps.update_to(own, STAGE).stubs == 0
    assert body(own, MONITOR, "Monitor::reset") == "return 0;"


def test_a_body_moves_to_the_new_class_and_the_old_method_delegates(own):
    readers_body = "return limit() + version_;"
    own.write(LOOP, source(Server__run="return 7;", Server__check=readers_body))
    changes = steps.update_to(own, STAGE)
    assert body(own, MONITOR, "Monitor::step") == "return maximum() + current_;"
    assert body(own, LOOP, "Server::check") == "return monitor_.step();"
    assert body(own, LOOP, "Server::run") == "return 7;"
    assert not own.conflicts() and not changes.retired


def test_a_merged_file_brings_its_bodies_helpers_and_includes(own):
    text = source(helper="return 8;", Server__put="return helper();", Server__get="return 3;")
    own.write(CLIENTS, text.replace('"a.hpp"\n', '"a.hpp"\n#include <map>\n'))
    steps.update_to(own, STAGE)
    text = own.text(LOOP)
    assert body(own, LOOP, "Server::put") == "return helper();"
    assert body(own, LOOP, "Server::get") == "return 30;"
    assert text.index("#include <map>") < text.index("int helper() {") < text.index("Server::put")
    assert own.text(CLIENTS) is None and not own.conflicts()


def test_a_moved_function_that_both_have_changed_is_a_conflict(own):
    own.write(CLIENTS, source(Server__put="return 2;", Server__get="return 9;"))
    steps.update_to(own, STAGE)
    assert [path for path, _ in own.conflicts()] == [LOOP]
    assert "return 9;" in own.text(LOOP) and "return 30;" in own.text(LOOP)


def test_stubs_stay_stubs_and_finished_functions_get_none(own):
    own.write(CLIENTS, stubbing.filled(own.text(CLIENTS), OLD_BOOK[CLIENTS]))
    own.given = ["server::Server::check"]
    changes = steps.update_to(own, STAGE)
    assert {name for _, _, name in own.stubs()} == {"server::Server::run", "server::Monitor::step"}
    assert own.given == ["server::Monitor::step"] and changes.stubs == 0


def test_a_function_that_was_moved_by_hand_is_not_overwritten(own):
    own.write(CLIENTS, source(Server__put="return 5;", Server__get="return 3;"))
    own.write(LOOP, source(Server__run="return 1;", Server__put="return 6;"))
    changes = steps.update_to(own, STAGE)
    assert "return 6;" in own.text(LOOP)
    assert "return 5;" in own.text(changes.retired[0])


@pytest.mark.parametrize("writes", [0, 1, 2])
def test_an_interrupted_update_loses_nothing(own, monkeypatch, writes):
    own.write(LOOP, source(Server__run="return 7;", Server__check="return 77;"))
    own.write(CLIENTS, source(Server__put="return 777;", Server__get="return 3;"))
    budget, write = iter(range(writes)), folder.write_if_changed
    with monkeypatch.context() as patch, pytest.raises(StopIteration):
        patch.setattr(folder, "write_if_changed", lambda *args: (next(budget), write(*args)))
        steps.update_to(own, STAGE)
    own = folder.read(own.path)
    steps.update_to(own, STAGE)
    assert "return 77;" in own.text(MONITOR)
    assert "return 7;" in own.text(LOOP) and "return 777;" in own.text(LOOP)


def test_a_function_moves_although_the_table_also_renames_it_as_a_private_name(own, monkeypatch):
    private = {MONITOR: {"put": "step"}}
    table = moved.Moved(
        {CLIENTS: MONITOR}, {}, private, {"server::Server::put": "server::Monitor::step"}
    )
    monkeypatch.setattr(moved, "load", lambda: table)
    own.write(CLIENTS, source(Server__put="return 5;", Server__get="return 3;"))
    assert not steps.update_to(own, STAGE).retired
    assert "return 5;" in own.text(MONITOR)


def test_a_renamed_file_keeps_its_line_endings(own, monkeypatch):
    monkeypatch.setattr(moved, "load", lambda: moved.Moved(paths={CLIENTS: MONITOR}))
    (own.path / CLIENTS).write_bytes(OLD_BOOK[CLIENTS].replace("\n", "\r\n").encode())
    steps.update_to(own, STAGE)
    data = (own.path / MONITOR).read_bytes()
    assert data.count(b"\r\n") == data.count(b"\n") > 0
