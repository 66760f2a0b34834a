"""Tests the merge of the book's changes into a reader's file."""

import re

import pytest

from book.own import bodies, layout, stubbing
from book.own.merge import merge
from weave import story

BOOK = "the book, SELECT"
FILE = """#include <vector>

int first(int a) {
  return a;
}

int second() {
  return 2;
}
"""
STUB = 'yoursToWrite("Select", "{}");'


def readers_file(old: str = "return a;", new: str = "int mine = a;\n  return mine;") -> str:
    assert old in FILE
    return FILE.replace(old, new)


def test_the_readers_body_is_kept_when_the_surrounding_code_changes():
    after = FILE.replace("<vector>", "<string>").replace("int first(int a)", "long first(long a)")
    done = merge(FILE, readers_file(), after, BOOK)
    assert done.text == after.replace("return a;", "int mine = a;\n  return mine;")
    assert not done.conflicts and not done.dropped


def test_a_function_that_both_have_changed_shows_both_texts():
    done = merge(FILE, readers_file(), FILE.replace("return a;", "return a + 1;"), BOOK)
    assert done.conflicts == ["first"]
    assert done.text == FILE.replace(
        "  return a;\n",
        "<<<<<<< yours\n  int mine = a;\n  return mine;\n=======\n  return a + 1;\n"
        f">>>>>>> {BOOK}\n",
    )


def test_each_side_of_a_conflict_is_a_whole_body():
    before = readers_file(new="one();\n  two();\n  three();\n  return a;")
    yours = before.replace("one()", "mine()").replace("return a", "return +a")
    after = before.replace("return a", "return a + 1")
    text = merge(before, yours, after, BOOK).text
    conflict = re.compile(r"<{7} yours\n(.*)={7}\n(.*)>{7} [^\n]*\n", re.DOTALL)
    assert (conflict.sub(r"\1", text), conflict.sub(r"\2", text)) == (yours, after)


def test_an_unedited_function_gets_the_books_new_body():
    after = FILE.replace("return a;", "return a + 1;")
    assert merge(
        FILE, readers_file("return 2;", "return 1 + 1;"), after, BOOK
    ).text == after.replace("return 2;", "return 1 + 1;")


def test_the_books_new_lines_are_merged_into_the_readers_function():
    long = FILE.replace("return a;", "int b = a;\n  int c = b;\n  int d = c;\n  return d;")
    yours = long.replace("int b = a;", "int b = 1 * a;")
    done = merge(long, yours, long.replace("return d;", "see(d);\n  return d;"), BOOK)
    assert not done.conflicts
    assert "int b = 1 * a;" in done.text and "see(d);" in done.text


def test_functions_that_both_add_at_one_place_are_both_kept():
    helper = "\nint helper() {\n  return 3;\n}\n"
    third = "\nint third() {\n  " + STUB.format("third") + "\n}\n"
    done = merge(FILE, FILE + helper, FILE + third, BOOK)
    assert not done.conflicts
    assert helper.strip() in done.text and third.strip() in done.text


def test_a_function_that_the_reader_wrote_early_is_kept():
    written = FILE + "\nint third() {\n  return 3;\n}\n"
    fresh = FILE + "\nint third() {\n  " + STUB.format("third") + "\n}\n"
    assert merge(FILE, written, fresh, BOOK).text == written


def test_a_stub_stays_a_stub():
    open_ = FILE.replace("return a;", STUB.format("first"))
    after = FILE.replace("return a;", "return a + 1;").replace("return 2;", "return 3;")
    done = merge(FILE, open_, after, BOOK)
    assert STUB.format("first") in done.text and "return 3;" in done.text


def test_a_removed_function_is_reported_if_the_reader_wrote_it():
    after = FILE[: FILE.index("int second")]
    assert merge(FILE, readers_file("return 2;", "return 1 + 1;"), after, BOOK).dropped == [
        "second"
    ]
    assert merge(FILE, readers_file(), after, BOOK).dropped == []


def test_overloads_keep_their_bodies_when_an_overload_is_added():
    other = "int first(char c) {\n  return c;\n}\n\n"
    done = merge(FILE, readers_file(), FILE.replace("int first(", other + "int first("), BOOK)
    assert done.text == readers_file().replace("int first(", other + "int first(")


OVERLOADS = """Api newApi(Flags flags, Store& store) {
  const Pool pool = newPool(flags);
  return routes(pool, store);
}

Api newApi(Name name, Store& store) {
  return newApi(Flags{name}, store);
}
"""
FORWARDING = """
Api newApi(Flags flags, Store& store, bool isClosed) {
  return isClosed ? closed() : newApi(flags, store);
}
"""
WITH_PARAMETER = OVERLOADS.replace("flags, Store& store)", "flags, Store& store, bool isClosed)")


def with_my_line(text: str) -> str:
    return text.replace("  const Pool", "  mine();\n  const Pool")


@pytest.mark.parametrize("before", [OVERLOADS, OVERLOADS + FORWARDING])
def test_an_overload_whose_parameters_change_keeps_the_readers_body(before):
    done = merge(before, with_my_line(before), WITH_PARAMETER, BOOK)
    assert done.text == with_my_line(WITH_PARAMETER) and not done.dropped
    assert merge(before, done.text, WITH_PARAMETER, BOOK).text == done.text  # a repeated update
    assert not stubbing.new_names("code/kv/api.cpp", WITH_PARAMETER, before)


def test_an_overload_whose_parameters_change_stays_a_stub():
    stubbed = [
        stubbing.with_stubs(text, {next(iter(bodies.by_name([text])[0]))}, "API")
        for text in (OVERLOADS, WITH_PARAMETER)
    ]
    assert merge(OVERLOADS, stubbed[0], WITH_PARAMETER, BOOK).text == stubbed[1]


def test_an_unrelated_overload_does_not_get_the_body_of_a_removed_one():
    other = OVERLOADS.partition("\n\n")[2]
    after = "Api newApi(int port) {\n  return listenAt(port);\n}\n\n" + other
    done = merge(OVERLOADS, with_my_line(OVERLOADS), after, BOOK)
    assert done.text == after and done.dropped == ["newApi(Flags flags, Store& store)"]


def test_a_removed_function_is_reported_if_the_reader_wrote_it_on_one_line():
    yours = readers_file("{\n  return 2;\n}", "{ return 1 + 1; }")
    assert merge(FILE, yours, FILE[: FILE.index("int second")], BOOK).dropped == ["second"]


def test_a_declaration_that_both_have_changed_is_a_conflict_with_whole_functions():
    yours = readers_file().replace("int first(int a)", "int first(int a, int b)")
    done = merge(FILE, yours, FILE.replace("int first(int a)", "int first(long a)"), BOOK)
    assert done.conflicts == [""]
    above, below = done.text.split("=======\n")
    assert "int mine = a;" in above and "int first(long a) {\n  return a;\n}" in below


def test_other_files_are_merged_by_lines():
    before = "set(a ${b})\nset(c ${d})\n"
    done = merge(before, before + "mine()\n", before.replace("(a", "(z"), BOOK, code=False)
    assert done.text == "set(z ${b})\nset(c ${d})\nmine()\n"


def indented(text: str) -> str:
    return re.sub(r"(?m)^( {2})+", lambda found: found[0] * 2, text)


def brace_below(text: str) -> str:
    return re.sub(r"(?m)^(\w.*\)) \{$", r"\1\n{", text).replace("int a", "int  a")


def in_long_lines(text: str) -> str:
    return re.sub(r"\n *// (?=more)", " ", re.sub(r",\n +", ", ", text))


def one_line_each(text: str) -> str:
    return re.sub(r"\{ (return .*;) \}", r"{\n  \1\n}", text)


@pytest.mark.parametrize("formatted", [indented, brace_below, in_long_lines, one_line_each])
def test_reformatting_does_not_count_as_a_change(formatted):
    """Many editors format a file whenever it is saved."""
    before = (
        FILE + "// A word,\n// more.\nint far(int b,\n        int c);\nint third() { return 3; }\n"
    )
    yours = formatted(before.replace("return a;", STUB.format("first")))
    assert yours != before
    after = before.replace("int far(int b", "int far(long b").replace("third", "fourth")
    done = merge(before, yours, after.replace("A word", "A long word"), BOOK)
    assert not done.conflicts and "<<<" not in done.text
    assert "int far(long b" in done.text and "A long word" in done.text
    assert [name for _, name in stubbing.find_stubs(done.text)] == ["first"]


def test_the_readers_lines_in_a_reformatted_file_are_kept():
    yours = indented(readers_file("int second() {", "int extra;\n\nint second() {"))
    done = merge(FILE, yours, FILE.replace("<vector>", "<string>"), BOOK)
    assert not done.conflicts and "int extra;" in done.text and "<string>" in done.text


def test_braces_stay_where_they_are_if_only_words_were_changed():
    before = "  if (a) {\n    b();\n  }\n}\nreturn c;\n"
    yours = "  if (a) {\n    b();\n  }  // mine\n}\nreturn c;  // mine\n"
    assert layout.restore_formatting(before, yours) == yours


@pytest.mark.parametrize(
    ("one", "other", "same"),
    [
        ("int a ;", "int  a;", True),
        ("// a b\n// c\n", "// a\n// b c\n", True),
        ("// a\nb();\n", "// a\n// b();\n", False),  # the call was commented out
        ('f("a b");', 'f("ab");', False),
    ],
)
def test_insignificant_white_space_is_ignored(one, other, same):
    assert layout.equal_ignoring_whitespace(one, other) == same


@pytest.mark.parametrize("broken", ["int f() {\n", "int f() {\n}\n}\n", "int f() {\n  (\n}\n"])
def test_text_whose_brackets_do_not_match_is_refused(broken):
    with pytest.raises(ValueError, match="brackets"):
        merge(FILE, broken, FILE + "\n", BOOK)


@pytest.mark.parametrize(
    "text",
    [
        "constexpr int f() {\n  return 1;\n}\n",
        "auto f() {\n  return 1;\n}\n",
        "struct S {\n  decltype(auto) f() {\n    return 1;\n  }\n};\n",
        "struct S {\n  int f() { return 1; }\n};\n",
        "template <class T>\nconsteval int f() {\n  return 1;\n}\n",
    ],
)
def test_bodies_that_the_compiler_needs_get_no_stub(text):
    (function,) = bodies.functions(text)
    assert function.keeps_body


@pytest.mark.parametrize(
    "text",
    [
        "auto f() -> int {\n  return 1;\n}\n",
        "void f(auto x) {\n  g(x);\n}\n",
        "S::S(int a) : a_{a}, b_{1} {\n  g();\n}\n",
        "template <class T>\nT S<T>::f() const {\n  return '{';\n}\n",
    ],
)
def test_a_stub_replaces_the_body_and_can_be_filled(text):
    (name,) = bodies.by_name([text])[0]
    cut = stubbing.with_stubs(text, {name}, "Select")
    assert "yoursToWrite(" in cut and cut != text
    assert stubbing.filled(cut, text) == text


@pytest.mark.parametrize(
    ("old", "new", "added", "conflicts"),
    [
        ("last", "end", "send(last);", ["f"]),
        ("from", "sender", "send(from);", ["f"]),
        ("last", "end", "const int end = 1;", ["f"]),
        ("last", "end", 'send({.last = from}, "last");  // last', []),
    ],
)
def test_a_new_line_must_fit_the_names_of_the_readers_variables(old, new, added, conflicts):
    before = "void f(int from) {\n  Index last = from;\n  one();\n  two();\n}\n"
    after = before.replace("two();", f"two();\n  {added}")
    assert merge(before, before.replace(old, new), after, BOOK).conflicts == conflicts


@pytest.mark.parametrize(
    "comment",
    [
        '// Where it must stop, a test looks for these words:\n  //   "a full ring"',
        f"// See chapter {story.load().chapter('elections').number}:\n"
        "  // Tests compare the log with etcd's, so write these messages:",
    ],
)
def test_the_stubs_of_earlier_releases_are_recognized(comment):
    assert stubbing.is_unedited_stub(f'\n  {comment}\n  yoursToWrite("A", "f");\n')


def test_an_overload_with_a_renamed_parameter_receives_the_books_change():
    before = "void f(int from) {\n  mine(from);\n  one();\n}\n\nvoid f(char c) {\n  use(c);\n}\n"
    after = before.replace("one();", "one();\n  two();")
    merged = merge(before, before.replace("from", "sender"), after, BOOK)
    assert merged.text == after.replace("from", "sender")
