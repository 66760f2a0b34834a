"""A tree that release a0ba98ca wrote follows the files and names that the book has moved since."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from book.exercises import workspace
from book.lab.cluster import older
from book.own import bodies, commands, folder, retirement, stubbing
from book.own.folder import Folder
from book.own.merge import merge
from book.own.relocation import Relocation
from book.project import handed_in
from weave import moved, story

STAGE = "THREE_PROCESSES"
LOAD = "raftnet::Certificates::load"
EXCHANGE = "code/raftnet/http_exchange.cpp"  # has functions that moved there without a change
BEGIN = (
    "import sys, pathlib; from book.own import steps; from weave import story; "
    f"steps.begin(pathlib.Path(sys.argv[1]), story.load().stage('{STAGE}'))"
)


@pytest.fixture(scope="module")
def released(tmp_path_factory: pytest.TempPathFactory) -> Path:
    tree = older.last_stage_tree(older.SECOND)
    if not tree:
        pytest.skip("this clone lacks the release")
    path, tools = tmp_path_factory.mktemp("released") / "own", tree.with_name("source") / "tools"
    environment = os.environ | {"PYTHONPATH": str(tools)}
    subprocess.run(
        [sys.executable, "-B", "-c", BEGIN, path], cwd=tools, env=environment, check=True
    )
    return path


@pytest.fixture
def own(released: Path, tmp_path: Path) -> Folder:
    return folder.read(Path(shutil.copytree(released, tmp_path / "own")))


def text(own: Folder, path: str) -> str:
    return own.text(path) or ""


def write_body(own: Folder, path: str, name: str, body: str) -> None:
    (functions,) = bodies.by_name([text(own, path)])
    one = functions[name]
    own.write(path, text(own, path)[: one.begin] + f"\n  {body}\n" + text(own, path)[one.end :])


def body(own: Folder, path: str, name: str) -> str:
    return bodies.by_name([text(own, path)])[0][name].body.strip()


@pytest.mark.slow
def test_the_readers_functions_move_with_their_files_and_get_the_new_names(own: Folder) -> None:
    write_body(own, "code/kv/sockets.cpp", "kv::openManyFiles", "mine();")
    write_body(
        own, "code/kv/health.cpp", "kv::healthy", 'int line = 0; return json(line, "line(");'
    )
    write_body(own, "code/kv/http.cpp", "kv::Call::size", "return 7777;")
    own.write("code/kv/extra_test.cpp", '#include "kv/http.hpp"\nkv::Call call;\n')
    own.given = ["kv::mendOf", "code/kv/refusal.cpp"]
    commands.advance(own, force=True)
    assert body(own, "code/raftnet/sockets.cpp", "raftnet::raiseOpenFileLimit") == "mine();"
    assert 'int line = 0; return raftnet::jsonResponse(line, "line(");' in text(
        own, "code/raftdaemon/health.cpp"
    )
    assert body(own, EXCHANGE, "raftnet::HttpCall::size") == "return 7777;"
    assert (
        text(own, "code/kv/extra_test.cpp")
        == '#include "raftnet/http_server.hpp"\nraftnet::HttpCall call;\n'
    )
    assert "raftdaemon::remedyFor" in {name for _, _, name in own.stubs()}
    assert own.given == ["raftdaemon::remedyFor", "code/raftdaemon/fatal.cpp"]
    assert not own.moves and not own.conflicts()


@pytest.mark.slow
def test_an_untouched_tree_becomes_the_current_stage(own: Folder) -> None:
    commands.update(own)
    book = workspace.tree(STAGE)
    assert own.stage.name == STAGE and not own.conflicts()
    assert not (own.path / retirement.FOLDER).exists()
    assert own.sources().keys() == {p for p in book if p.startswith("code/") and p.endswith("pp")}
    for path, readers_text in own.sources().items():
        assert stubbing.filled(readers_text, book[path]) == book[path], path
    before = own.sources()
    commands.update(own)
    assert own.sources() == before


@pytest.mark.slow
def test_a_tree_with_the_books_code_gets_the_current_code_and_no_stubs_for_it(own: Folder) -> None:
    for path, book in own.book().items():
        own.write(path, book)
    commands.update(own)
    current, path = workspace.tree(STAGE), "code/rafttest/env_members.cpp"
    assert text(own, path) == current[path]
    path = "code/raftnet/sockets.cpp"
    assert "isWildcard" in current[path] and text(own, path) == current[path]
    assert "yoursToWrite" not in body(own, "code/raftnet/certificates.cpp", LOAD)


@pytest.mark.slow
def test_update_marks_a_function_that_the_reader_and_the_book_changed(own: Folder) -> None:
    write_body(own, "code/kv/certificates.cpp", "kv::Certificates::load", "return mine();")
    write_body(own, "code/kv/http.cpp", "kv::Call::size", "return 7777;")
    commands.update(own)
    assert {path for path, _ in own.conflicts()} == {"code/raftnet/certificates.cpp"}
    assert "return 7777;" in text(own, EXCHANGE)


def test_a_conflict_on_the_line_of_the_brace_starts_a_line() -> None:
    texts = (f"void f() {{{x}\n  {y}();\n}}\n" for x, y in (("", "a"), (" // x", "b"), ("", "c")))
    before, yours, after = texts
    assert f"\n{folder.CONFLICT}yours\n" in merge(before, yours, after, "book").text


def test_no_function_of_a_finished_tree_is_lost(own: Folder) -> None:
    marks = []
    for path, book in own.book().items():
        if path.startswith("code/kv/") and stubbing.is_to_write(path):
            mark = f"// written in {Path(path).stem}"
            own.write(path, stubbing.filled(text(own, path), book, f"\n  {mark}{{}}".format))
            marks += [mark] * text(own, path).count(mark)
    commands.update(own)
    everything = "".join(path.read_text() for path in own.path.rglob("*.?pp"))
    assert len(marks) > 100
    assert all(everything.count(mark) >= marks.count(mark) for mark in marks)


def test_a_tree_that_is_not_updated_keeps_its_own_book(
    own: Folder, capsys: pytest.CaptureFixture[str]
) -> None:
    commands.status(own)
    output = capsys.readouterr().out
    assert "missing" not in output and "./book own update" in output
    commands.give(own, "kv::connectTo")
    assert "kv::connectTo" not in {name for _, _, name in own.stubs()}
    with pytest.raises(handed_in.InvalidSubmission, match="own update"):
        handed_in.read(own.path, None)


def test_a_file_of_the_readers_at_the_new_path_loses_nothing(own: Folder) -> None:
    write_body(own, "code/kv/sockets.cpp", "kv::openManyFiles", "first();")
    own.write("code/raftnet/sockets.cpp", "void second() {\n  mine();\n}\n")
    commands.update(own)
    everything = "".join(path.read_text() for path in own.path.rglob("sockets.cpp"))
    assert "first();" in everything and "mine();" in everything


def test_private_names_change_only_in_code_of_their_file() -> None:
    moves = Relocation(private={"code/a/x.cpp": {"mend": "remedy"}})
    line = 'f(mend, amend, "mend");  // mend\n'
    assert moves.text("code/a/x.cpp", line) == 'f(remedy, amend, "mend");  // mend\n'
    assert moves.text("code/a/y.cpp", line) == line


def test_every_new_path_of_the_table_exists() -> None:
    table = moved.load()
    assert not {*table.paths.values(), *table.private} - story.load().births.keys()


def test_the_grader_follows_files_that_only_moved(tmp_path: Path) -> None:
    stage = story.load().stage("RESTART")
    old, new = "code/server/member.cpp", "code/server/storage/member.cpp"
    files = workspace.tree(stage.name)
    del files[new]
    workspace.write(tmp_path, files | {old: '#include "server/member.hpp"\n'})
    tree = handed_in.read(tmp_path, stage)
    assert old not in tree.files and tree.files[new] == '#include "server/storage/member.hpp"\n'
