"""Which modules a target links, and which linker links it."""

import re
import shutil
from pathlib import Path

import pytest

from book.common import process
from book.common.paths import ROOT
from book.cpp import cmake, includes, programs
from book.cpp.stage_trees import stage_tree
from weave.files import write_if_changed
from weave.trees import emit

builds = pytest.mark.skipif(
    not all(map(shutil.which, ("cmake", "ninja", "g++", "unifdef"))),
    reason="the build tools are not installed",
)
# Four modules, lowest first. The program calls csp, and csp calls base.
SOURCES = {
    "code/base/one.hpp": "int one();\n",
    "code/base/one.cpp": "int one() { return 1; }\n",
    "code/base/check.cpp": "",
    "code/bench/canonical_bench.cpp": "",  # CMake names this file if libraft-dev is installed
    "code/fs/two.hpp": "int two();\n",
    "code/fs/two.cpp": "int two() { return 2; }\n",
    "code/csp/three.hpp": "int three();\n",
    "code/csp/three.cpp": '#include "base/one.hpp"\nint three() { return one() + 2; }\n',
    "code/raft/tool_main.cpp": '#include "csp/three.hpp"\nint main() { return three(); }\n',
}


def write(tree: Path, files: dict[str, str]) -> None:
    for path, text in files.items():
        write_if_changed(tree / path, text)


def linked_modules(build: Path, target: str) -> set[str]:
    """The modules that Ninja builds for a target."""
    done = process.run(["ninja", "-C", build, "-t", "commands", target])
    assert done.ok, done.output
    archives = (word for word in done.output.split() if word.startswith("code/lib"))
    return {Path(archive).stem.removeprefix("lib") for archive in archives}


@pytest.fixture
def tree(tmp_path: Path) -> Path:
    """A stage tree with the book's CMake files and tiny sources."""
    for path in ("CMakeLists.txt", "code/CMakeLists.txt", "code/rooms.cmake"):
        write(tmp_path, {path: (stage_tree() / path).read_text("utf-8")})
    write(tmp_path, SOURCES | {emit.MARKER: ""})
    return tmp_path


def test_includes_are_followed_through_headers_in_every_spelling(tmp_path: Path) -> None:
    write(tmp_path, SOURCES)
    write(
        tmp_path,
        {
            "diagrams/scenes/a.cpp": '#include <vector>\n#include "beside.hpp"\n',
            "diagrams/scenes/beside.hpp": '#include "beside.hpp"\n  #  include <fs/two.hpp>\n'
            '#if 0\n#include "../../code/base/one.hpp"\n#endif\n',
        },
    )
    found = includes.modules_by_source(tmp_path)
    assert found[tmp_path / "diagrams/scenes/a.cpp"] == {"base", "fs"}


@pytest.mark.parametrize("name", ['"generated.pb.h"', "SOME_MACRO"])
def test_a_source_with_an_unresolved_include_is_omitted(tmp_path: Path, name: str) -> None:
    write(tmp_path, SOURCES | {"code/csp/three.hpp": f"#include {name}\n"})
    found = includes.modules_by_source(tmp_path)
    assert tmp_path / "code/raft/tool_main.cpp" not in found
    assert tmp_path / "code/csp/three.cpp" in found


@builds
def test_a_program_links_only_included_modules_and_follows_a_new_include(tree: Path) -> None:
    program = programs.build(tree, tree / "b", "tool", precompiled=False)
    assert process.run([program]).code == 3
    assert linked_modules(tree / "b", "tool") == {"base", "csp"}

    write(tree, {"code/csp/three.cpp": '#include "fs/two.hpp"\nint three() { return two(); }\n'})
    done = cmake.build(tree / "b", ["tool"])
    assert done.ok, done.output
    assert process.run([program]).code == 2


@builds
def test_a_readers_tree_links_all_lower_modules(tree: Path) -> None:
    (tree / emit.MARKER).unlink()
    assert cmake.configure(tree, tree / "b", precompiled=False).ok
    assert linked_modules(tree / "b", "tool") == {"base", "fs", "csp"}


@builds
def test_an_exercise_links_all_lower_modules(tree: Path) -> None:
    if not Path("/usr/include/gmock/gmock.h").exists():
        pytest.skip("GoogleTest is not installed")
    source = str(tree / "code/raft/tool_main.cpp")
    assert cmake.configure(tree, tree / "b", precompiled=False, exercise=source).ok
    assert linked_modules(tree / "b", "exercise_raft") == {"base", "fs", "csp"}


@builds
def test_the_cluster_programs_and_the_page_skip_unused_modules(tmp_path: Path) -> None:
    bridge = str(ROOT / "tools/site/play/bridge.cpp")
    assert cmake.configure(stage_tree(), tmp_path / "b", precompiled=False, page=bridge).ok
    assert linked_modules(tmp_path / "b", "page") == {"base", "raftpb", "raft", "rafttest"}
    assert not linked_modules(tmp_path / "b", "raftetcd") & {"sim", "rafttest"}
    assert not linked_modules(tmp_path / "b", "raftkv") & {"sim", "rafttest", "backend", "apply"}


@pytest.mark.parametrize(
    ("compiler", "kind", "installed", "flags"),
    [
        ("clang++-19", "Debug", {"ld.lld-19"}, "--ld-path=/bin/ld.lld-19"),
        ("clang++-19", "Debug", set(), None),
        ("clang++-20", "Release", {"ld.lld-19"}, None),
        ("g++", "Debug", {"ld.lld-19"}, None),
    ],
)
def test_lld_is_used_only_with_clang_and_without_lto(
    monkeypatch: pytest.MonkeyPatch,
    compiler: str,
    kind: str,
    installed: set[str],
    flags: str | None,
) -> None:
    monkeypatch.setattr(shutil, "which", lambda name: f"/bin/{name}" if name in installed else None)
    chosen = re.findall(r"--ld-path=\S+", " ".join(cmake.options(kind, compiler=compiler)))
    assert chosen == ([flags] if flags else [])
