"""The text that a listing has on paper."""

import lxml.html

from book.paper import listings, tree


def printed(kind: str, *pieces: str) -> list[str]:
    body = "<p>Why.</p>".join(f"<section><pre>{piece}</pre></section>" for piece in pieces)
    page = lxml.html.fromstring(f'<div><figure class="excerpt {kind}">{body}</figure></div>')
    listings.rewrite(page, ())
    return [" ".join(tree.text(one).split()) for one in tree.select(page, ".line", ".x-value", "p")]


def test_new_code_has_its_values_prose_and_log_calls_but_no_plus_signs() -> None:
    first = '<ins class="x-line x-add" data-n="1">f();\n</ins><i class="x-value"><b>3</b></i>'
    second = '<ins class="x-line x-add x-log" data-n="2">info();\n</ins>'
    assert printed("x-newborn", first, second) == ["1 f();", "→ 3", "Why.", "2 info();"]


def test_a_deliberate_bug_is_labelled_in_words() -> None:
    correct = '<del class="x-line x-del" data-o="1" data-label="correct">f();\n</del>'
    bug = '<span class="x-deleted" data-label="bug" data-note="deleted"></span>'
    assert printed("x-broken", correct + bug) == ["correct f();", "bug deleted"]
