"""Tests where guards are allowed: each permitted position, and a violation of each rule."""

from dataclasses import replace

import pytest

from weave.cpp import lexer
from weave.cpp.blocks import Blocks
from weave.lint import every_rule, places
from weave.story import Chapter, Part, Stage, Story
from weave.trees import guards

STAGES = ("ALPHA", "BETA", "GAMMA")
STORY = Story(
    root=None,
    parts=(Part(1, "One"),),
    chapters=(Chapter(1, 1, "first", "First"),),
    stages=tuple(Stage(name, n, "first") for n, name in enumerate(STAGES, 1)),
)


def found(text: str) -> list[str]:
    read, errors = guards.read(text, "f.cpp", STORY)
    assert not errors
    return [str(error) for error in places.check("f.cpp", text, read, STORY)]


def guarded(*lines: str, stage: str = "BETA") -> str:
    return "\n".join([f"#if STAGE >= {stage}", *lines, "#endif"]) + "\n"


def twice(*lines: str) -> str:
    return guarded(*lines) + guarded(*lines, stage="GAMMA")


DISPATCH = """Error Raft::step(Message& m) {{
  switch (m.type) {{
    case MessageType::MsgHup:
    case MessageType::MsgBeat:
      return hup();
    case MessageType::MsgVote:
      handleVote(std::move(m), trk_.find(m.from));
      return {{}};
    case MessageType::MsgProp:
      {row}
{guards}    default:
      return Errc::Unknown;
  }}
}}
"""


@pytest.mark.parametrize(
    "text",
    [
        twice("#include <memory>")
        + "namespace a {\n"
        + twice("using b::c;")
        + twice("struct S {", "  int a = 0;", "};")
        + twice("void f() {", "  if (a) b();", "}")
        + "}\n",
        "struct S {\n  int a;\n"
        + twice("", "  /// Says it.", "  int b = 0;")
        + " private:\n"
        + twice("  void f() { g(); }")
        + "};\n",
        "enum class E : int {\n  A,\n" + twice("  B,  // more") + "};\n",
        'constexpr std::array<Row, 2> kRows = {\n  {"a", 1},\n'
        + twice('  Row{"b", f(2)},')
        + "};\n",
        "Message f() {\n  return {.a = 1,\n"
        + guarded("  .b = 2,")
        + twice("  .c = 3,")
        + "  };\n}\n",
        "void f() {\n  static const Map kMap = {\n"
        + twice('    {"a", [](int a) { g(a); }},')
        + "  };\n}\n",
        DISPATCH.format(
            row="break;", guards=twice("    case MessageType::MsgApp:", "      break;")
        ),
        DISPATCH.format(
            row="return follower_.forward(m);",
            guards=twice("    case MessageType::MsgApp:", "      handleAppend(m);", "      break;"),
        ),
        DISPATCH.format(
            row="error = f(m);\n      break;",
            guards=guarded(
                "    case MessageType::MsgApp:",
                "      return f(m);",
                "#else",
                "    case MessageType::MsgApp:",
                "      return Errc::ProposalDropped;",
            ),
        ),
        "void f() {\n  a();\n" + guarded("  if (b) {", "    c();", "  }") + "}\n",
        "void f() {\n  a();\n" + guarded("  b();", "#else", "  c();") + "}\n",
        "void f() {\n" + guarded("  a();") + "}\nvoid g() {\n" + guarded("  a();") + "}\n",
    ],
    ids=lambda value: "",
)
def test_a_guard_is_allowed(text):
    assert found(text) == []


TWO_GUARDS = "the body of {} has 2 guards, with line {}; at most 1 — extend a list instead"


@pytest.mark.parametrize(
    "text, message",
    [
        (
            "void a::S::f() {\n" + twice("  b();") + "}\n",
            "f.cpp:5: " + TWO_GUARDS.format("a::S::f", 2),
        ),
        (
            "namespace a {\nstruct S {\n  void f(int a) const {\n"
            + guarded("    b();")
            + "    if (a) {\n"
            + guarded("      c();")
            + "    }\n  }\n};\n}\n",
            TWO_GUARDS.format("a::S::f", 4),
        ),
        (
            "S::S()\n    : a_(1),\n" + twice("      b_(2),") + "      c_{3} {}\n",
            TWO_GUARDS.format("S::S", 3),
        ),
        (
            "S::S()\n    : a_(1),\n"
            + guarded("      b_(2),")
            + "      c_{3} {\n"
            + guarded("  d();")
            + "}\n",
            TWO_GUARDS.format("S::S", 3),
        ),
        (
            "void f(int a,\n" + twice("       int b,") + "       int c) {}\n",
            TWO_GUARDS.format("f", 2),
        ),
        ("const Table kTable = {[](int a) {\n" + twice("  b();") + "}};\n", "has 2 guards"),
        (
            "TEST(Suite, Name) {\n" + twice("  EXPECT_TRUE(a);") + "}\n",
            TWO_GUARDS.format("Suite.Name", 2),
        ),
        ("void f() {\n  g(a,\n" + twice("    b,") + "    c);\n}\n", TWO_GUARDS.format("f", 3)),
        ("void f() {\n  g({a\n" + twice("    , b") + "  });\n}\n", TWO_GUARDS.format("f", 3)),
        (
            DISPATCH.format(
                row="++count_;\n      break;",
                guards=twice("    case MessageType::MsgApp:", "      break;"),
            ),
            TWO_GUARDS.format("Raft::step", 12),
        ),
        (
            DISPATCH.format(
                row="break;",
                guards=guarded(
                    "    case MessageType::MsgSnap:", "      a();", "      b();", "      break;"
                )
                + guarded("    case MessageType::MsgApp:", "      return c();"),
            ),
            TWO_GUARDS.format("Raft::step", 11),
        ),
        (
            DISPATCH.format(
                row="if (a) f();\n      break;",
                guards=twice("    case MessageType::MsgApp:", "      break;"),
            ),
            TWO_GUARDS.format("Raft::step", 12),
        ),
        (
            "void f() {\n"
            + guarded("  if (a) {", "    b();", "#else", "  {")
            + "    c();\n  }\n}\n",
            "f.cpp:2: the guard BETA splits a declaration or a block — guard the whole",
        ),
        ("struct S : A,\n" + guarded("  B,") + "  C {\n};\n", "splits a declaration"),
        ("void f(int a,\n" + guarded("       int b,") + "       int c);\n", "splits a declaration"),
        ("int a =\n" + guarded("  1 +") + "  2;\n", "splits a declaration"),
        ("constexpr int kRows[] = {1\n" + guarded("  , 2") + "};\n", "splits a declaration"),
        (guarded("int a;", "#else", ""), "f.cpp:3: the #else replaces nothing — remove it"),
        (guarded("int a;", "#else", "  int a;"), "f.cpp:1: the guard BETA changes nothing — "),
        (guarded(""), "f.cpp:1: the guard BETA changes nothing — remove it"),
    ],
    ids=lambda value: "",
)
def test_a_guard_is_rejected(text, message):
    [error] = found(text)
    assert message in error


STEPS = ["  lock();", "  wait();", "  read();", "  unlock();"]
SIGNATURE = ["void f(int a,", "       int b,", "       int c) {"]


@pytest.mark.parametrize(
    "text",
    [
        "void f() {\n" + guarded("  check();", *STEPS, "#else", *STEPS) + "}\n",
        "void f() {\n"
        + guarded("  if (a) {", *(f"  {s}" for s in STEPS), "  }", "#else", *STEPS)
        + "}\n",
        guarded("void f(int a) {", "  check(a);", *STEPS, "}", "#else", "void f() {", *STEPS, "}"),
        guarded(
            *("void f() {", "  check();", *STEPS, "}", "#else", "void f() {", *STEPS, "}"),
            *("void g() {", *(f"  other({n});" for n in range(9)), "}"),
        ),
    ],
    ids=["statements", "indented", "function", "beside another function"],
)
def test_a_body_must_not_be_copied_into_both_branches(text):
    [error] = found(text)
    assert "the guard BETA has two copies of" in error and "lines of f" in error


@pytest.mark.parametrize(
    "text",
    [
        "void f() {\n" + guarded("  check();", *STEPS[2:], "#else", *STEPS[2:]) + "}\n",
        "void f() {\n"
        + guarded(*STEPS, "#else", *STEPS, *(f"  scan({n});" for n in range(5)))
        + "}\n",
        guarded("TEST(A, New) {", *STEPS, "}", "#else", "TEST(A, Old) {", *STEPS, "}"),
        guarded(*SIGNATURE, "  check();", "}", "#else", *SIGNATURE, "  run();", "}"),
    ],
    ids=["two lines", "another algorithm", "another function", "signature"],
)
def test_branches_may_share_some_lines(text):
    assert found(text) == []


def test_authentication_gets_no_second_guard():
    story = replace(STORY, stages=(*STORY.stages, Stage("AUTH", 4, "first")))
    text = "int main() {\n" + guarded("  a();") + guarded("  b();", stage="AUTH") + "}\n"
    [error] = places.check("f.cpp", text, guards.read(text, "f.cpp", story)[0], story)
    assert TWO_GUARDS.format("main", 2) in str(error)


def test_a_switch_must_be_a_dispatch_at_every_stage():
    """A switch that is a dispatch in only one branch of a guard does not count as one."""
    row = "++count_;\n#endif\n      break;"
    text = DISPATCH.format(
        row="#if STAGE >= GAMMA\n      " + row,
        guards=guarded("    case MessageType::MsgApp:", "      break;"),
    )
    assert TWO_GUARDS.format("Raft::step", 10) in found(text)[0]


def test_a_long_switch_that_is_not_a_dispatch_is_checked_quickly():
    cases = "".join(f'    case E::A{n}:\n      return "a";\n' for n in range(60))
    last = guarded("    case E::B:", "      return 1 + 1;")
    assert found(f"const char* f(E e) {{\n  switch (e) {{\n{cases}{last}  }}\n}}\n") == []


def with_stages(tree, *names: str) -> None:
    tree.edit("chapters/story.toml", 'born = ["code/base/fast.hpp"]', "born = []")
    (tree.root / "code/base/fast.hpp").unlink()
    tree.write(
        "chapters/story.toml",
        tree.read("chapters/story.toml")
        + "".join(f'\n[[part.chapter.stage]]\nname = "{n}"\n' for n in names),
    )
    tree.write("chapters/second.rst", "Second\n======\n")


def variants(tree) -> list[str]:
    return [str(e) for e in every_rule.check(tree.history()) if "variants" in str(e)]


def test_versions_of_a_function_are_counted(tree):
    names = ["GAMMA", "DELTA", "EPSILON"]
    with_stages(tree, *names)
    tree.edit(
        "code/base/counter.hpp",
        "  b += 1;\n",
        "".join(f"#if STAGE >= {n}\n  b += {k};\n#endif\n" for k, n in enumerate(names)),
    )
    assert variants(tree) == [
        "code/base/counter.hpp:67: base::fill has 4 variants; at most 3 — move the differing code "
        "into its own function"
    ]


def test_guarded_rows_do_not_count_as_versions(tree):
    names = ["GAMMA", "DELTA", "EPSILON"]
    with_stages(tree, *names)
    tree.edit(
        "code/base/counter.hpp",
        "  b += 1;\n",
        "  switch (a) {\n"
        + "".join(
            f"#if STAGE >= {n}\n    case {k}:\n      return fill({k});\n#endif\n"
            for k, n in enumerate(names)
        )
        + "    default:\n      break;\n  }\n",
    )
    assert [str(e) for e in every_rule.check(tree.history())] == []


def test_blocks_are_classified_and_named():
    text = """namespace a::b {
extern "C" {
template <class T, class U = std::map<int, T>>
struct [[nodiscard]] S final : T {
  int a_{0};
  std::function<void()> f_ = [] { g(); };
  explicit operator bool() const { return a_ != 0; }
  bool operator()(int a) { return a > 0; }
  S() : a_{1}, b_() { do { h({1, 2}); } while (a); }
  auto k() const -> int { return a_; }
};
}
enum class E : int { A };
template <class T>
std::optional<T> S<std::vector<T>>::pop() { if (a) { return {}; } else { return T{}; } }
TEST(Suite, Name) { switch (a) { case 1: { break; } default: break; } }
}
"""
    blocks = Blocks(enumerate(lexer.neutral(text).split("\n"), 1))
    kinds = [(b.kind, b.qualified) for b in blocks.blocks if b.kind != "parens"]
    assert kinds == [
        ("file", ""),
        ("namespace", "a::b"),
        ("namespace", "a::b"),
        ("class", "a::b::S"),
        ("list", "a::b::S"),
        ("lambda", "a::b::S"),
        ("function", "a::b::S::operator bool"),
        ("function", "a::b::S::operator()"),
        ("list", "a::b::S"),
        ("function", "a::b::S::S"),
        ("control", "a::b::S::S"),
        ("list", "a::b::S::S"),
        ("function", "a::b::S::k"),
        ("enum", "a::b::E"),
        ("function", "a::b::S::pop"),
        ("control", "a::b::S::pop"),
        ("list", "a::b::S::pop"),
        ("control", "a::b::S::pop"),
        ("list", "a::b::S::pop"),
        ("function", "a::b::Suite.Name"),
        ("switch", "a::b::Suite.Name"),
        ("control", "a::b::Suite.Name"),
    ]
    assert all(b.close > b.open for b in blocks.blocks[1:])


def test_thread_safety_annotations_do_not_hide_a_class_or_a_function() -> None:
    text = """#define RAFT_REQUIRES(...) kept
class RAFT_ANNOTATE(capability("mutex")) M {
  int n_ RAFT_GUARDED_BY(lock_) = {};
  void f() const RAFT_REQUIRES(a.lock_,
                               b()) { g([&]() RAFT_NO_THREAD_SAFETY_ANALYSIS {}); }
};
"""
    lines = lexer.neutral(text).split("\n")
    assert [len(line) for line in lines] == [len(line) for line in text.split("\n")]
    assert lines[0] == "#define RAFT_REQUIRES(...) kept"
    blocks = Blocks(enumerate(lines, 1)).blocks
    assert [(b.kind, b.qualified) for b in blocks if b.kind != "parens"][1:] == [
        ("class", "M"),
        ("list", "M"),
        ("function", "M::f"),
        ("lambda", "M::f"),
    ]
