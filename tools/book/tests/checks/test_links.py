"""The link checker."""

from book.checks import released
from book.site.links import check


def site(tmp_path, **pages):
    for name, text in pages.items():
        path = tmp_path / (name.replace("__", "/") + ".html")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return tmp_path


def test_good_links_count(tmp_path):
    root = site(
        tmp_path,
        index='<a href="a/b.html#x">b</a><a href="#top">t</a>'
        '<a href="https://example.org/no">out</a><a href="mailto:x@y">m</a>',
        a__b='<h1 id="x"></h1><a href="../index.html">up</a><a href="../">up</a>',
    )
    assert check(root) == (4, [])


def test_a_missing_file_is_told_with_page_and_line(tmp_path):
    root = site(tmp_path, index='<p>\n<a href="no.html">x</a>')
    assert check(root)[1] == ["index.html:2: no.html: there is no such file"]


def test_one_target_is_valid_in_one_page_and_broken_in_another(tmp_path):
    link = '<a href="#x">x</a><a href="b.html">b</a>'
    root = site(tmp_path, index=f'<p id="x">{link}', b=link, a__c=f'<p id="x">{link}')
    assert [line.split(": ")[:2] for line in check(root)[1]] == [
        ["a/c.html:1", "b.html"],
        ["b.html:1", "#x"],
    ]


def test_a_missing_anchor(tmp_path):
    root = site(tmp_path, index='<a href="b.html#nope">x</a>', b="<p id='yes'>")
    assert check(root)[1] == ["index.html:1: b.html#nope: the target has no anchor #nope"]


def test_pictures_and_scripts_are_links_too(tmp_path):
    root = site(tmp_path, index='<img src="a.svg"><script src="b.js?v=1"></script>')
    assert len(check(root)[1]) == 2


def test_a_link_from_the_roof_breaks_below_a_path(tmp_path):
    root = site(tmp_path, index='<a href="/b.html">x</a>', b="")
    assert "starts with /" in check(root)[1][0]


def test_nothing_outside_the_site_is_reached(tmp_path):
    root = site(tmp_path / "s", index='<a href="../../../../../../etc/nothing.html">x</a>')
    assert len(check(root)[1]) == 1


def test_a_released_page_or_anchor_that_is_gone_is_reported(tmp_path):
    root = site(tmp_path, index="<p>", a__b='<h1 id="x"></h1>')
    listing = tmp_path / "addresses.txt"
    listing.write_text("# A comment.\na/b.html\n  x y\na/c.html\n")
    good, wrong = released.check(root, listing)
    assert good == 2 and [line.split()[2] for line in wrong] == ["a/b.html#y:", "a/c.html:"]


def test_a_translated_page_must_have_the_anchors_of_the_english_page(tmp_path):
    root = site(tmp_path, index="<p>", a='<p id="x"><p id="y">', zh__a='<p id="x">')
    listing = tmp_path / "addresses.txt"
    listing.write_text("a.html\n  x\n  y\nzh/a.html\nzh/b.html\n")
    assert released.check(root, listing) == (3, [])
    good, wrong = released.check(root, listing, folder="zh")
    assert good == 2 and [line.split()[2] for line in wrong] == ["zh/a.html#y:", "zh/b.html:"]


def test_a_release_adds_its_named_anchors_and_removes_nothing(tmp_path):
    page = """<nav id="theme"></nav><article><section id="title"><span id="label"></span><h1>T</h1>
        <div class="b-invariant" id="inv-log-1"></div><details id="fold"></details>
        <div id="exercise-one"></div><dl><dt id="term-log"></dt></dl>
        <figure id="x-1"><section id="x-1-code"></section></figure>
        <section id="id2"><h2>T</h2></section></section></article>"""
    lecture = "docs__teaching__raft-in-80-minutes"
    root = site(tmp_path / "site", index=page, zh__index=page, **{lecture: page})
    listing = tmp_path / "addresses.txt"
    listing.write_text("gone.html\nindex.html\n  former\n")
    released.add(root, listing)
    assert released.read(listing) == {
        "docs/teaching/raft-in-80-minutes.html": set(),
        "gone.html": set(),
        "index.html": {"former", "title", "label", "inv-log-1", "fold", "exercise-one", "term-log"},
        "zh/index.html": set(),
    }
