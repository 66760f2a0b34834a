"""The operators, the exclusions and the IDs of generated mutants."""

import pytest

from book.lab.mutation.sites import is_product


def changes(mutants):
    return [(m.operator, m.original, m.mutated) for m in mutants]


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("return a < b;", [("boundary", "a < b", "a <= b"), ("negate", "a < b", "!(a < b)")]),
        ("if (a == b) {}", [("negate", "a == b", "!(a == b)")]),
        ("while (more()) {}", [("negate", "more()", "!(more())")]),
        ("return done ? 1 : 2;", [("negate", "done", "!(done)")]),
        ("return a - b;", [("arithmetic", "a - b", "a + b")]),
        ("return false;", [("return", "false", "!(false)")]),
        ("sync(); ++n; n = 1;", [("delete", s, "") for s in ("sync();", "++n;", "n = 1;")]),
        (
            "return a || b || c;",
            [("logical", "a || b || c", "(a || b) && c"), ("logical", "a || b", "a && b")],
        ),
    ],
)
def test_operators(generate, body, expected):
    assert changes(generate(f"auto f() {{ {body} }}")) == expected


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("if (a < b) {}", ["a < b: true", "a < b: false"]),
        ("return (done) ? 1 : 2;", ["done: true", "done: false"]),
        ("while (a && b) {}", ["a && b: true", "a && b: false", "a: true", "b: true"]),
        (
            "more = a || b || (c && d);",
            [f"a || b || (c && d): {value}" for value in ("true", "false")]
            + ["c && d: false", "a: false", "b: false", "c: true", "d: true"],
        ),
        ("while (true) {} if (auto x = next()) {} if constexpr (a && b) {} return a < b;", []),
    ],
)
def test_constants(generate, body, expected):
    found = generate(f"auto f() {{ {body} }}", ["constant"])
    assert [f"{m.original}: {m.mutated}" for m in found] == expected
    assert len({m.id for m in found}) == len(found)


def test_a_returned_value_is_flipped_only_if_the_innermost_function_returns_bool(generate):
    found = generate("bool f() { auto g = [] { return size(); }; return empty(); }")
    assert changes(found) == [("return", "empty()", "!(empty())")]


@pytest.mark.parametrize(
    "text",
    [
        "int limit = 1 + 2;",
        "void f(int n = 1 + 2) {}",
        "constexpr int f(int a) { return a + 1; }",
        "void f() { constexpr int n = 1 + 2; std::array<int, n + 1> a; char b[n + 1]; }",
        "void f() { static_assert(1 < 2); if constexpr (1 < 2) {} switch (n) { case 1 + 2:; } }",
        'void f() { RAFT_CHECK(a < b, "ordered"); checkInvariants(); }',
        "void Log::checkInvariants() const { for (; i < n;) visit(); }",
        "void f() { info(a + 1); if (config_.logger) config_.logger(Level::Info, a + 1); }",
        "void f() { log(raft::Level::Warning, a + 1); }",
        'auto f() { return "id " + name + rest; }',
        "void f() { while (true) {} if (auto x = next()) {} }",
    ],
)
def test_exclusions(generate, text):
    assert generate(text) == []


@pytest.mark.parametrize(
    "name", ["a_test.cpp", "a_test.hpp", "a_main.cpp", "a_fuzz.cpp", "naive.hpp"]
)
def test_only_product_code_is_mutated(name):
    assert is_product("code/auth/sub/a.hpp")
    assert not is_product(f"code/auth/{name}") and not is_product("code/bench/a.cpp")


def test_annotations_and_multibyte_characters_do_not_shift_offsets(generate):
    text = "// µs\nstruct S {\n  void f() RAFT_REQUIRES(lock_) { g(); }\n};"
    (found,) = generate(text)
    assert (found.function, found.line) == ("f", 3)
    assert text.encode()[found.start : found.end] == b"g();"


def test_ids_are_distinct_and_survive_unrelated_changes(generate):
    before = generate("void f() { g(a, b); g(a, b); }")
    after = generate("void e() { g(a, b); }\nvoid f() {\n  h();\n  g(a,\n    b);\n  g(a, b);\n}")
    assert len({m.id for m in after}) == 4
    assert [m.id for m in before] == [m.id for m in after[2:]]
