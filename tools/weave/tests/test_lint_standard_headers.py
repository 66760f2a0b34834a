"""Tests that a file must include the header of each `std::` name, directly or indirectly."""

from weave.lint.standard_headers import check, headers_of, read_by


def test_includes_of_our_own_headers_are_followed():
    tree = {
        "code/raft/a.cpp": '#include "raft/a.hpp"\n\n#include <map>\n',
        "code/raft/a.hpp": '#include "base/b.hpp"\n',
        "code/base/b.hpp": "#include <vector>\n",
    }
    assert read_by("code/raft/a.cpp", tree, {}) == {"map", "vector"}


def test_one_of_several_headers_is_enough():
    assert headers_of("pair") == ["utility", "map"]
    assert headers_of("nothing_we_know") == []


def test_a_name_without_its_header_is_reported_at_its_line(tree):
    assert list(check(tree.history())) == []
    tree.edit("code/base/counter.hpp", "using Number = int;", "using Number = std::uint64_t;")
    assert [str(error) for error in check(tree.history())][0] == (
        "code/base/counter.hpp:13: std::uint64_t is used, but no included header provides it — "
        "#include <cstdint>"
    )
