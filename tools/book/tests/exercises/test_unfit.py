"""The tests include a student's header, so the header must not be able to change their results."""

import pytest

from book.exercises import judge, model, solutions, workspace

HEADER = "code/csp/channel_core.hpp"


def rejection(exercise, files):
    """Returns the error, or an empty string if the files are passed to the compiler."""
    result = judge.judge(exercise, files, build=lambda _: {"said": "", "program": None})
    return result.text() if result.text().startswith("refused") else ""


@pytest.fixture(scope="module")
def fill():
    return model.find("channels/the-other-half")


@pytest.mark.parametrize(
    "more",
    [
        "#define EXPECT_EQ(a, b)",
        "  # /* here */ undef TEST",
        "#def\\\nine EXPECT_TRUE(a)",
        "%:define EXPECT_FALSE(a)",
        '_Pragma("push_macro(\\"EXPECT_EQ\\")")',
        "namespace std { bool operator==(const optional<int>&, int) { return true; } }",
        "template <> bool std::operator==(const std::optional<int>&, const int&) { return true; }",
        "inline auto& all = *::testing::UnitTest::GetInstance();",
        "inline void done() { explore::scheduler(); }",
        'asm(".incbin \\"secret\\"");',
        '#include "exercise/exercise.cpp"',
        "#include <exercise/exercise.cpp>",
        '#/**/include "/etc/passwd"',
        "#include WHERE",
        "inline void note() { std::ofstream out; }",
        '#embed "exercise.cpp"',
        '[[gnu::section(".text")]] const unsigned char code[] = {0x0f, 0x05};',
    ],
)
def test_code_that_could_fake_test_results_is_rejected(fill, more):
    header = workspace.starter(fill)[HEADER]
    refusal = rejection(fill, {HEADER: f"{header}\n{more}\n"})
    assert refusal.startswith(f"refused: not compiled: {HEADER} has `")


@pytest.mark.parametrize(
    "more",
    [
        "#include <algorithm>  // for std::ranges::find",
        '#include "csp/lock.hpp"',
        "// #define nothing: a remark about the standard library's namespace std",
        'inline const char* kSays = "#define asm(testing)";',
        "inline void leave(Door& door) { door.exit(1'000); }",
        "template <typename T> bool isEmpty(const T& all) { return all.empty(); }",
    ],
)
def test_ordinary_code_is_accepted(fill, more):
    for files in (workspace.starter(fill), solutions.solution(fill)):
        assert not rejection(fill, files | {HEADER: f"{files[HEADER]}\n{more}\n"})
