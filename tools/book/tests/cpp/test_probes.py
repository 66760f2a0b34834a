import pytest

from book.common.refusal import Refusal
from book.cpp.probes import INCLUDE, Row, added
from weave.cpp.symbols import Symbol, SymbolIndex

SOURCE = """int other() {
  return n;
}

// Doubles {
int twice(int n,
          Options options = {}) {
  n *= 2;
  return n;
}
"""
TREE = {"code/a.cpp": SOURCE, "code/b.cpp": ""}
INDEX = SymbolIndex("LAST", [Symbol("function", "a::twice", "code/a.cpp", 6, 5, 10)])


def test_probes_go_into_their_function_and_move_no_line():
    rows = [
        Row("start", "a::twice", {"n": "n"}),
        Row("end", "a::twice", {}, before="return n;", when="n > 0"),
        Row("middle", "a::twice", {}, after="n *= 2;"),
        Row("named", "a::twice"),
    ]
    files = added(TREE, INDEX, rows)
    assert list(files) == ["code/a.cpp"]
    lines = files["code/a.cpp"].removeprefix(INCLUDE).splitlines()
    assert lines[:6] == SOURCE.splitlines()[:6]
    assert [" ".join(line.split()) for line in lines[6:]] == [
        'Options options = {}) { if (page::isRecording && (true)) page::Step("start").add("n", n);',
        'n *= 2; if (page::isRecording && (true)) page::Step("middle");',
        'if (page::isRecording && (n > 0)) page::Step("end"); return n;',
        "}",
    ]


@pytest.mark.parametrize(
    ("row", "problem"),
    [
        (Row("gone", "a::thrice"), "there is no symbol a::thrice"),
        (Row("moved", "a::twice", {}, before="n += n;"), "occurs 0 times"),
        (Row("vague", "a::twice", {}, before="n"), "and not once"),
    ],
)
def test_a_row_that_no_longer_matches_the_code_fails_the_build(row, problem):
    with pytest.raises(Refusal, match=rf"\[{row.name}\].*{problem}"):
        added(TREE, INDEX, [row])
