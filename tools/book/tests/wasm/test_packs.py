"""What exercises in C++ need in a page: archives, packs, and what is refused."""

from __future__ import annotations

import gzip
import io
import tarfile
from typing import Any

import pytest

from book.common.refusal import Refusal
from book.exercises import model, page, solutions, workspace
from book.wasm import archive, compiler, objects, packs, parts

needs_compiler = pytest.mark.skipif(bool(compiler.absent()), reason=compiler.absent())


def named(name: str) -> model.Exercise:
    return model.find(name)


def test_an_archive_is_the_same_bytes_for_the_same_files():
    files = {"b/two.txt": b"2" * 600, "one.txt": b"1"}
    made = archive.pressed(archive.tar(files))
    assert made == archive.pressed(archive.tar(dict(reversed(files.items()))))
    with tarfile.open(fileobj=io.BytesIO(gzip.decompress(made))) as read:
        assert {m.name: read.extractfile(m).read() for m in read} == files
        assert {(m.mtime, m.uid, m.uname) for m in read} == {(0, 0, "")}


def test_a_file_reads_what_it_includes_and_what_that_includes():
    tree = {
        "code/a.hpp": '#include "b.hpp"\n',
        "code/b.hpp": "#include <vector>\n",
        "code/c.hpp": "",
        "code/a.cpp": '#include "a.hpp"\n',
    }
    assert sorted(packs.closure("code/a.cpp", tree)) == ["code/a.cpp", "code/a.hpp", "code/b.hpp"]


def test_a_program_is_linked_with_the_rooms_it_includes_and_those_that_they_include():
    tree = packs.pure(
        {
            f"code/{room}/{name}.cpp": '#include "base/text.hpp"\n'
            for room in ("base", "csp", "fs", "raftpb", "raft", "rafttest", "node")
            for name in ("x", "x_test", "x_main")
        }
    )
    found = packs.library(tree, '#include "raftpb/codec.hpp"\n')
    assert found == ["code/base/x.cpp", "code/raftpb/x.cpp"]


def test_a_standalone_part_of_rafttest_is_linked_without_the_raft_core():
    tree = {
        "code/base/check.cpp": "",
        "code/raft/raft.cpp": "",
        "code/rafttest/interaction_env.hpp": '#include "raft/raft.hpp"\n',
        "code/rafttest/interaction_env.cpp": "",
        "code/rafttest/linearizable.hpp": "",
        "code/rafttest/linearizable.cpp": "",
    }
    checker = '#include "rafttest/linearizable.hpp"\n'
    assert packs.library(tree, checker) == ["code/base/check.cpp", "code/rafttest/linearizable.cpp"]
    both = checker + '#include "rafttest/interaction_env.hpp"\n'
    assert "code/raft/raft.cpp" in packs.library(tree, both)


def test_a_page_has_no_network():
    tree = packs.pure(
        {
            "code/rafthttp/codec.cpp": '#include "rafthttp/codec.hpp"\n',
            "code/rafthttp/codec.hpp": "",
            "code/rafthttp/peer.cpp": '#include "rafthttp/http.hpp"\n',
            "code/rafthttp/http.hpp": "#include <httplib.h>\n",
        }
    )
    assert sorted(tree) == ["code/rafthttp/codec.cpp", "code/rafthttp/codec.hpp"]


def test_an_exercise_can_edit_a_file_that_only_needs_a_mutex():
    pack = packs.pack(named("cluster-members/an-outdated-directory"))
    assert pack.manifest["sources"] == ["code/server/recovery/lost_entries.cpp"]
    assert pack.headers[packs.MUTEXES] == packs.NO_MUTEXES.read_text(encoding="utf-8")
    assert packs.MUTEXES not in packs.pack(named("a-server/nobodys-file")).headers


def test_a_page_has_threads_of_the_explorer():
    tree = packs.explored(
        {
            "code/base/check.cpp": "",
            "code/csp/machine.hpp": "the system's",
            "code/explore/stack.cpp": "the system's",
            "code/explore/machine/csp/machine.hpp": "the explorer's",
            "code/explore/page/stack.cpp": "the page's",
        }
    )
    assert tree == {
        "code/csp/machine.hpp": "the explorer's",
        "code/explore/stack.cpp": "the page's",
    }


def test_what_is_made_anew_leaves_the_served_file_whole(tmp_path):
    made, served = tmp_path / "made", tmp_path / "served"
    archive.place(made, b"old")
    served.hardlink_to(made)
    assert archive.place(made, b"newer") == 5 and made.read_bytes() == b"newer"
    assert served.read_bytes() == b"old" and len(list(tmp_path.iterdir())) == 2


@needs_compiler
def test_a_readers_header_is_compiled_into_all_that_reads_it():
    pack = packs.pack(named("whichever-comes-first/stale-notes"))
    assert pack.manifest["sources"] == ["code/csp/select.cpp", "test.cpp"]
    assert "test.cpp" in pack.headers and "code/explore/test.hpp" in pack.headers


@needs_compiler
def test_a_readers_file_is_in_no_pack():
    pack = packs.pack(named("log/three-places-to-cut"))
    assert pack.manifest["sources"] == ["code/raft/log_unstable.cpp"]
    compiled = {path for order in pack.first for path in order.files}
    assert "code/raft/log_unstable.cpp" not in compiled
    assert {"test.cpp", "code/raft/log.cpp"} <= compiled
    assert "code/raft/log_unstable.hpp" in pack.headers
    assert not any(path.endswith("_test.hpp") for path in pack.headers)


@needs_compiler
def test_a_kill_has_a_program_for_every_wrong_node_and_its_header_if_that_is_wrong():
    exercise = named("majorities/four-wrong-quorums")
    pack = packs.pack(exercise)
    programs: Any = pack.manifest["programs"]
    assert [p["name"] for p in programs] == ["", *(m.name for m in exercise.mutants)]
    for program, mutant in zip(programs[1:], exercise.mutants, strict=True):
        assert bool(program["headers"]) == mutant.file.endswith(".hpp")
        assert any(name.startswith("wrong/") for name in program["objects"])
        assert set(program["objects"]) <= pack.then.keys()


@needs_compiler
def test_every_pack_contains_the_headers_that_the_starter_and_the_solution_include():
    missing = set()
    for exercise in filter(page.compiles, model.load_all()):
        pack = packs.pack(exercise)
        sources: Any = pack.manifest["sources"]
        for answer in (workspace.starter(exercise), solutions.solution(exercise)):
            files = pack.headers | answer
            texts = [text for source in sources for text in packs.closure(source, files).values()]
            included = {header for text in texts for header in packs.included(text)}
            missing |= {(exercise.id, path) for path in included.union(sources) - files.keys()}
    assert not missing


@needs_compiler
def test_what_the_compiler_refuses_is_told_with_its_words(tmp_path):
    (tmp_path / "sysroot.tar").write_bytes(parts.sysroot())
    with (
        objects.kept_in(tmp_path),
        pytest.raises(Refusal, match="no member named|unknown type|error"),
    ):
        objects.make(
            [objects.Order("precompile", "x.hpp", {"x.hpp": "nonsense here;\n"})],
            tmp_path / "sysroot.tar",
        )
    assert not list(tmp_path.glob("*.draft"))
