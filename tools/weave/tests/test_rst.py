"""Tests that a page's directives, roles and literals are parsed, with line numbers, by docutils."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from weave import story
from weave.errors import WeaveError
from weave.pages import rst


def test_rst_is_read_without_sphinx():
    page = """Title
=====

.. grow:: a::b
   c::d
   :stage: X
   :fold: A title

.. fold:: more

   .. newborn:: e

   text :sym:`a <b::c>` and :sym:`~d::e`

.. code-block:: rst

   .. newborn:: not-this

::

   .. newborn:: nor-this

.. A comment

   .. newborn:: nor-that
"""
    read = rst.parse(page, "p.rst")
    found = read.directives
    assert [(d.name, d.argument, d.line) for d in found] == [
        ("grow", "a::b c::d", 4),
        ("fold", "more", 9),
        ("newborn", "e", 11),
        ("code-block", "rst", 15),
    ]
    assert found[0].options == {"stage": "X", "fold": "A title"}
    assert [r.target for r in read.roles] == ["b::c", "d::e"]


def test_line_numbers_refer_to_the_page():
    page = """Title
=====

A paragraph that goes on
over ``Suite.Name`` and :sym:`a
<b>` and then :sym:`c`, :sym:`c`.

.. list-table::

   * - .. aside::
          Said at once, with :inv:`INV-A-1`.

          .. run:: ls  -l
             :in: repo

             one
               two

* :chapter:`x`
"""
    read = rst.parse(page, "p.rst")
    assert [(r.name, r.target, r.line) for r in read.roles] == [
        ("sym", "b", 5),
        ("sym", "c", 6),
        ("sym", "c", 6),
        ("inv", "INV-A-1", 11),
        ("chapter", "x", 19),
    ]
    assert [(n.text, n.line) for n in read.literals] == [("Suite.Name", 5)]
    aside, run = read.directives[1:]
    assert (aside.argument, aside.line, aside.content_line, aside.end_line) == ("", 10, 11, 17)
    assert (run.argument, run.indent, run.line, run.content_line) == ("ls  -l", 10, 13, 16)
    assert (run.content, run.options, run.end_line) == (["one", "  two"], {"in": "repo"}, 17)


def test_markup_in_terms_and_titles_has_the_right_line():
    page = """On ``a``
========

``b`` or :sym:`c`
   | Says ``d``.
   | And ``a``.

``e``
   Says ``d``.
"""
    read = rst.parse(page, "p.rst")
    assert [(n.text, n.line) for n in read.literals] == [
        ("a", 1),
        ("b", 4),
        ("d", 5),
        ("a", 6),
        ("e", 8),
        ("d", 9),
    ]
    assert [(r.target, r.line) for r in read.roles] == [("c", 4)]


def test_words_in_an_argument_and_an_option_are_read():
    page = ".. chapter:: x\n   :promise: We build :sym:`a`.\n\n.. question:: Why ``b``?\n"
    read = rst.parse(page, "p.rst")
    assert [(r.target, r.line) for r in read.roles] == [("a", 2)]
    assert [(n.text, n.line) for n in read.literals] == [("b", 4)]


def test_invalid_markup_is_an_error():
    page = "Words\n\n.. run:: ls\n   :in: repo\n   :in: stage\n\n   one\n"
    with pytest.raises(
        WeaveError,
        match=r"^p\.rst:3: Error in \"run\" directive: invalid option "
        r"data: duplicate option \"in\"\. — fix the markup$",
    ):
        rst.parse(page, "p.rst")


def test_parsing_restores_the_docutils_lookup_functions():
    from docutils.parsers.rst import directives, roles

    before = directives.directive, roles.role
    rst.parse(".. unknown-directive:: this\n", "p.rst")
    assert (directives.directive, roles.role) == before


def test_threads_read_pages_at_the_same_time():
    def read(number: int) -> list[str]:
        page = rst.parse(f".. some:: {number}\n\n" + f":of:`{number}` and\n" * 200, "page.rst")
        return [directive.argument for directive in page.directives]

    with ThreadPoolExecutor(8) as pool:
        assert list(pool.map(read, range(40))) == [[str(number)] for number in range(40)]


def test_plain_removes_the_markup():
    assert (
        rst.plain("""See :sym:`the node <node::Node>` and ``send on closed
channel``, `etcd <https://etcd.io>`__, *then* :inv:`INV-A-1`.

.. code-block:: cpp
   :linenos:

   f(``a``);

.. note:: Mind ``this``.
""")
        == """See the node and send on closed
channel, etcd (https://etcd.io), *then* INV-A-1.

   f(``a``);

Mind this.
"""
    )


def test_plain_replaces_chapter_roles_with_numbers():
    number = story.load().any_chapter("replication").number
    text = ":chapter:`Replication`, :chapter:`replication`, ``x``,\n:chapter-number:`replication`."
    assert rst.plain(text) == f"Chapter {number}, chapter {number}, x,\n{number}.\n"
    with pytest.raises(WeaveError, match="there is no chapter relpication — did you mean repl"):
        rst.plain(":chapter:`relpication`")


def test_a_literal_in_a_title_does_not_hide_later_literals():
    text = ".. etcd-walk:: From ``a``\n\n   one\n   two\n\nSee ``b``.\n\nAgain ``a`` and ``c``.\n"
    found = [(literal.text, literal.line) for literal in rst.parse(text, "a.rst").literals]
    assert found == [("a", 1), ("b", 6), ("a", 8), ("c", 8)]
