"""The test of the released API notices each kind of incompatible change."""

import re
import subprocess
from pathlib import Path

import pytest

from book.packing import released, released_program
from book.packing.released_program import Use
from weave import moved

HEADER = """#pragma once
#define MACRO 1
namespace m {
enum class Color { Red, Green };
inline constexpr int kLimit = 1;
int compute(int a, int b = 2);
struct Options {
  int size = 0;
  struct Inner { bool flag; };
  explicit Options(Inner inner);
  int total(Inner inner) const;
};
class Interface {
 public:
  virtual ~Interface() = default;
  virtual void run(int times) = 0;
};
template <class T>
class Box {
 public:
  void add(T value);
};
}
"""
CHANGES = [
    ("MACRO", "OTHER"),
    ("Green", "Blue"),
    ("kLimit", "kMax"),
    (" = 2", ""),
    ("int a,", "int* a,"),
    ("size", "length"),
    ("flag", "isSet"),
    ("explicit Options(Inner inner);", ""),
    ("inner) const", "inner)"),
    ("= 0;\n};\ntemplate", "= 0; virtual void more() = 0;\n};\ntemplate"),
    ("void add", "void push"),
    ("Box", "Crate"),
]


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> str:
    code = tmp_path_factory.mktemp("code")
    write(code / "m/a.hpp", HEADER)
    return released_program.program(code, released_program.uses_of(code))


def compiles(program: str, header: str, include: Path) -> bool:
    write(include / "m/a.hpp", header)
    command = ["g++", "-std=c++23", "-fsyntax-only", f"-I{include}", "-xc++", "-"]
    return not subprocess.run(command, input=program, text=True, check=False).returncode


def test_a_renamed_class_with_an_alias_is_compatible(program: str, tmp_path: Path) -> None:
    renamed = HEADER.replace("Options", "Config") + "namespace m { using Options = Config; }"
    assert compiles(program, renamed, tmp_path)


@pytest.mark.parametrize(("old", "new"), CHANGES)
def test_an_incompatible_change_fails(program: str, tmp_path: Path, old: str, new: str) -> None:
    assert old in HEADER
    assert not compiles(program, HEADER.replace(old, new), tmp_path)


def test_a_name_must_be_reachable_from_its_released_header(tmp_path: Path) -> None:
    uses = [Use("m/a.hpp", "m::Thing", "")]
    write(tmp_path / "m/a.hpp", "// Thing has moved.\n")
    write(tmp_path / "m/b.hpp", "struct Thing {};\n")
    [problem] = released.header_problems(tmp_path, uses)
    assert "m/a.hpp no longer declares m::Thing" in problem
    write(tmp_path / "m/a.hpp", '#include "m/b.hpp"\n')
    assert not list(released.header_problems(tmp_path, uses))


def test_the_page_of_changes_upgrades_a_removed_path() -> None:
    page = released.CHANGES.read_text(encoding="utf-8")
    [old] = re.findall(r'-#include "(.+)"', page)
    [new] = released.INCLUDE.findall(released.upgraded_example(page))
    assert moved.load().paths[f"code/{old}"] == f"code/{new}"
