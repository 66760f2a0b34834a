"""Tests how the options of `on-slide` cut an excerpt."""

import random
import re
import sys
from pathlib import Path

import pytest

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[2] / "tools")]

from bookext import deck_code  # noqa: E402

SOURCE = """\
#include <vector>
// Counts the votes.
template <class Vote>
int count(Vote first,
          Vote second) {
  log(first,
      second);
  if (first) {
    win();  // at once
  } else {
    lose();
    wait();
  }
  return 0;
}

void reset() {
  wait(1);
}"""
HEADER = ["template <class Vote>", "int count(Vote first,", "          Vote second) {"]


def excerpt(source=SOURCE, css="x-newborn"):
    lines = enumerate(source.replace("<", "&lt;").splitlines(), 1)
    code = "".join(f'<ins class="x-line" data-n="{n}">{line}\n</ins>' for n, line in lines)
    code = re.sub(r"//.*", r'<span class="c1">\g<0></span>', code)
    return f'<figure class="{css}"><figcaption></figcaption><pre><code>{code}</code></pre></figure>'


def shown(html):
    return deck_code.code_of(html.split("<pre>")[1]).splitlines()


def test_without_options_only_comment_lines_and_the_preamble_are_dropped():
    html = deck_code.cut(excerpt())
    assert shown(html) == [line for line in SOURCE.splitlines()[2:] if line]
    assert "abridged" not in html


def test_a_failpoint_of_etcd_is_not_dropped_as_a_comment():
    assert (
        shown(deck_code.cut(excerpt("// Saves.\n// gofail: var a\nb()")))[0] == "// gofail: var a"
    )


def test_a_shown_statement_keeps_the_blocks_around_it():
    html = deck_code.cut(excerpt(), show=["lose"])
    inside = ["  ⋯", "  if (first) {", "    ⋯", "  } else {", "    lose();", "    ⋯", "  }", "  ⋯"]
    assert shown(html) == [*HEADER, *inside, "}"] and "abridged" in html


@pytest.mark.parametrize("omit", [["log(", "if (first)"], ["log( ... if (first)"], ["6-8"]])
def test_omitted_statements_leave_one_gap(omit):
    html = deck_code.cut(excerpt(), show=["int count"], omit=omit)
    assert shown(html) == [*HEADER, "  ⋯", "  return 0;", "}"]


def test_a_gap_also_stands_between_statements_that_are_not_indented():
    html = deck_code.cut(excerpt("a()\nb()\nc()\nd()"), show=["1", "3"])
    assert shown(html) == ["a()", "⋯", "c()"]


def test_every_shown_line_with_the_text_is_marked():
    html = deck_code.cut(excerpt(), mark=["wait"])
    assert re.findall(r's-marked" data-n="(\d+)', html) == ["12", "18"]


def test_an_injected_bug_has_no_comment_that_would_explain_it():
    source = "/// Two, for a fallback.\nint kept = 1;  // was 2"
    assert shown(deck_code.cut(excerpt(source, "x-broken"))) == ["int kept = 1;"]


@pytest.mark.parametrize(
    "options",
    [
        {"show": ["gone"]},
        {"omit": ["wait"]},
        {"show": ["return 0 ... log("]},
        {"show": ["void reset"], "mark": ["win"]},
    ],
)
def test_a_missing_or_ambiguous_line_is_rejected(options):
    with pytest.raises(deck_code.BadSelection):
        deck_code.cut(excerpt(), **options)


def test_any_choice_of_statements_gives_balanced_braces():
    starts = ["int count", "log(", "if (first)", "win", "lose", "return", "void reset", "wait(1)"]
    rng = random.Random(1)
    for _ in range(300):
        show, omit = (rng.sample(starts, rng.randint(0, 3)) for _ in range(2))
        text = "".join(shown(deck_code.cut(excerpt(), show, omit)))
        assert text.count("{") == text.count("}"), (show, omit)


def test_random_options_raise_nothing_but_bad_selection():
    pieces = ["", " ", " ... ", "-", "0", "7", "99", "}", "{", "first", "else", "⋯"]
    rng, rejected = random.Random(2), 0
    for _ in range(500):
        options = [["".join(rng.choices(pieces, k=3))] * rng.randint(0, 1) for _ in range(3)]
        try:
            deck_code.cut(excerpt(), *options)
        except deck_code.BadSelection:
            rejected += 1
    assert 0 < rejected < 500
