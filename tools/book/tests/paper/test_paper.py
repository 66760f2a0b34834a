"""Tests the conversion of pages to volumes without a browser, and the assertions of the check
`paper`, which prints a real volume."""

import os
import re
import shutil
import zipfile
from pathlib import Path

import pytest

from book.checks import paper
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.paper import chromium, commands, epub, front, sheets, shelf, tree
from book.paper.edition import Edition
from book.paper.pages import text_of
from book.paper.volume import Volume
from book.site.editions import LANGUAGE_VARIABLE
from book.translation import editions
from weave import story
from weave.etcd import links

PART = [chapter for chapter in story.load().chapters if chapter.part == 1]
STYLES = "".join(path.read_text() for path in (ROOT / "tools").glob("*/static/*.css"))
INK = "#123456"
COLOURS = "".join(f"{name}: {INK};" for name in set(re.findall(r"var\((--[\w-]+)", STYLES)))
FRONT = f"""<style>body {{ {COLOURS} }} body.dark {{ --p-ink: #eeeeee; }}</style>
<span class="sidebar-brand-text">Raft &amp; all</span><div class="copyright">CC BY</div>
<section class="plan-room"><h3><span class="part-number">Part I</span> The door</h3>
<p class="part-promise">How it gets in.</p></section>"""
GLOSSARY = """<h1>Glossary</h1><section id="read"><span id="pictures"></span><h2>Pictures</h2>
<p>Press Play.</p></section><dl><dt id="term-log">log</dt><dd>Entries.</dd></dl>"""
CHAPTER = """<h1>Title<a class="headerlink" href="#top">§</a></h1>
<figure class="scene"><p class="scene-question">Who leads?</p><raft-scene><div class="scene-view">
<svg class="st" viewBox="0 0 720 90" width="720" height="90" style="--font:14px">
<title>A vote</title><marker id="go" refX="9"/><path class="arrow" marker-end="url(#go)"/>
<g class="ev" tabindex="0"><rect class="hit"/><text>MsgVote</text></g></svg></div></raft-scene>
<figcaption><span class="scene-title">A vote.</span></figcaption>
<details class="answer"><summary>The answer</summary><p>Nobody.</p></details></figure>
<section id="build"><h2>Build it</h2><p><a href="../docs/glossary.html#term-log">log</a>,
<a href="channels.html#build">there</a>, <a href="ready.html">Ready</a>,
<a href="https://etcd.io/">etcd</a></p>
<p>The type changes:</p>
<details class="x-fold"><summary>Routine</summary><figure class="excerpt"><figcaption>a.cpp
<div class="x-tabs"><button>diff</button></div></figcaption><section><pre><code
><del class="x-line x-del" data-o="7">  <span class="k">int</span> <span class="n">a</span>;
</del><ins class="x-line x-add" data-n="7">  <a class="x-name" href="#build">long</a> a;
</ins></code></pre></section></figure></details>
<article class="exercise" id="exercise-guess"><h3>Guess</h3><raft-exercise><script
>{"kind": "predict", "files": {"answer.txt": "term __"}, "says": "term 2"}</script></raft-exercise>
<details class="hint"><summary>First hint: a nudge</summary><p>Count.</p></details>
<details class="solution"><summary>Solution</summary><p>Two.</p></details></article></section>"""


def write_pages(folder, front_page=FRONT):
    pages = {"docs/glossary": GLOSSARY} | {f"chapters/{one.slug}": CHAPTER for one in PART}
    for name, text in pages.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        page = f'<article><div id="content"><section id="top">{text}</section></div></article>'
        (folder / f"{name}.html").write_text(page, encoding="utf-8")
    (folder / "index.html").write_text(front_page, encoding="utf-8")
    (folder / "docs/on-paper.html").write_text('<div class="volumes docutils"><p>None.</p></div>')


@pytest.fixture
def site(tmp_path, monkeypatch):
    shutil.copytree(ROOT / "tools/site/static", tmp_path / "_static")
    (tmp_path / "_static/pygments.css").write_text(".highlight .k { color: #1c4f87 }")
    write_pages(tmp_path)
    monkeypatch.setattr(chromium, "render", lambda *_: b"a cover")
    monkeypatch.setattr(commands.install, "ensure", lambda _: None)
    return tmp_path


@pytest.fixture
def pieces(site):
    pieces = Volume(Edition(site), 1, PART[:2]).pieces(printed=True)
    return {piece.heading.anchor: piece.body for piece in pieces}


def test_answers_are_at_the_end_and_link_back_to_their_questions(pieces):
    chapter = pieces["chapters-channels"]
    assert not {"Nobody.", "Count.", "Two."} & set(chapter.xpath(".//p/text()"))
    texts = {}
    for link in tree.select(chapter, "a.to"):
        piece = pieces["hints-all" if "hint" in link.text else "answers-all"]
        entry = piece.get_element_by_id(link.get("href")[1:])
        texts[link.text] = tree.text(entry)
        assert link in chapter.get_element_by_id(entry.find("p/a").get("href")[1:]).xpath("..//a")
    assert texts == {
        "Answer": "Question 2.1 A vote.Nobody.",
        "First hint": "Exercise 2.1 GuessCount.",
        "Solution": "Exercise 2.1 GuessTwo.",
    }


def test_the_names_in_a_listing_are_not_links(site):
    page = text_of(Edition(site), "chapters/channels")
    assert "long a;" in tree.text(page) and not tree.select(page, "a.x-name")


def test_a_prediction_has_its_blanks_and_not_their_answer(pieces):
    text = tree.text(pieces["chapters-channels"])
    assert "term __" in text and "term 2" not in text


def test_interactive_elements_are_removed(pieces):
    for body in pieces.values():
        assert not tree.select(body, "details", "button", "script", "raft-scene", ".headerlink")
    assert "Routine" in tree.text(pieces["chapters-channels"])
    assert "Play" not in tree.text(pieces["docs-glossary"])


def test_links_to_pages_outside_the_volume_become_text(pieces):
    paragraph = pieces["chapters-life-of-a-put"].xpath(".//h2/following-sibling::p")[0]
    assert tree.text(paragraph) == "log, there, Ready, etcd"
    assert paragraph.xpath("a/@href") == [
        "#docs-glossary--term-log",
        "#chapters-channels--build",
        "https://etcd.io/",
    ]


def test_added_and_removed_lines_have_text_markers(pieces):
    removed, added = tree.select(pieces["chapters-channels"], "div.line")[:2]
    assert (tree.text(removed), tree.text(added)) == ("7 − int a;", "7 + long a;")
    assert tree.as_html(removed.find("code")) == '<code>  <span class="k">int</span> a;</code>'


def test_only_a_volume_that_shows_etcds_source_ends_with_its_licence(site, pieces):
    assert list(pieces)[-1] == "docs-glossary"
    (site / "_static/etcd").mkdir()
    (site / "_static/etcd/LICENSE.txt").write_text("The <terms>.")
    page = site / "chapters/channels.html"
    credited = 'excerpt x-etcd"><figcaption><a href="../_static/etcd/LICENSE.txt">Apache</a>'
    page.write_text(page.read_text().replace('excerpt"><figcaption>', credited))
    _, chapter, *_, licence = Volume(Edition(site), 1, PART[:2]).pieces(printed=True)
    assert tree.text(licence.body).endswith("The <terms>.")
    assert chapter.body.xpath(".//figcaption/a/@href") == [f"#{licence.heading.anchor}"]


def printed_text(site: Path, body: str, name: str = "chapters/channels") -> str:
    """Returns the text of a volume in which a page has this HTML."""
    page = f'<div id="content"><section><h1>Title</h1>{body}</section></div>'
    (site / f"{name}.html").write_text(page, encoding="utf-8")
    volume = Volume(Edition(site), 1, PART[1:2])
    return " ".join(tree.text(piece.body) for piece in volume.pieces(printed=True))


def excerpt(code: str) -> str:
    line = f'<ins class="x-line x-add">{code}</ins>'
    return f'<figure class="excerpt"><section><pre>{line}</pre></section></figure>'


def fold(inside: str, kind: str = "x-fold") -> str:
    return f'<details class="{kind}"><summary>More</summary><div>{inside}</div></details>'


FIELDS = fold(excerpt("Term term_; // MARK"))
FILES = '<table class="b-map"><tr><td><p>MARK</p></td></tr></table>'


@pytest.mark.parametrize(
    "body, is_printed",
    [
        (f"<p>Done.</p>{FIELDS}", False),
        (f"<p>Done.</p>{fold(FIELDS * 3, 'x-fold x-rest')}", False),
        (f"<p>Done.</p>{fold(FILES, 'x-fold x-rest')}", False),
        (f"<p>The class:</p>{FIELDS}{excerpt('class Raft;')}", False),
        (f"{excerpt('++term_;')}<p><code>term_</code> grows.</p>{FIELDS}", False),
        (f"{FIELDS}<p><code>term_</code> grows.</p>", True),
        (f"<p>字段如下：</p>{FIELDS}", True),
        (f"<p>The fields are folded below.</p>{FIELDS}", True),
        (fold(f"<p>Why.</p>{excerpt('MARK')}", "fold"), True),
        (fold('<dl class="chapter-strip"><dd>MARK</dd></dl>', "x-fold x-rest"), True),
    ],
)
def test_a_fold_is_printed_if_the_text_needs_it(site: Path, body: str, is_printed: bool) -> None:
    assert ("MARK" in printed_text(site, body)) == is_printed


def test_a_link_to_etcd_is_followed_by_its_file_and_lines(site: Path) -> None:
    first, second = (links.parse(target).url for target in ("raft.go#L5-L9", "raft.go#L20"))
    body = f'<p>It <a href="{first}">saves</a>, and <a href="{second}">sends</a>.</p>'
    assert "It saves [raft.go:5–9], and sends [:20]." in printed_text(site, body)


def test_a_volume_has_the_primer_on_go(site: Path) -> None:
    assert "Slices" in printed_text(site, "<p>Slices</p>", "docs/go-for-cpp")


def test_a_cluster_needs_an_intact_core_and_is_a_chart_without_one(site: Path) -> None:
    body = '<figure><raft-scene name="intro" plain>The chart</raft-scene></figure>'
    assert "The chart" in printed_text(site, body)
    (site / "_static/play").mkdir()
    (site / "_static/play/core.wasm").write_text("damaged")
    with pytest.raises(Refusal, match="cluster pictures cannot be drawn: WebAssembly"):
        printed_text(site, body)


def test_chinese_text_is_set_in_song_and_labels_in_hei(site: Path) -> None:
    write_pages(site / "zh")
    edition = Edition(site, editions.named("zh"))
    faces = sheets.values(edition, printed=True)
    assert faces["serif"].index("Chinese text") < faces["serif"].index("Hei")
    assert "Hei" in faces["sans"] and "Chinese text" not in faces["sans"]
    assert '"Chinese text";\n  src: local("AR PL Sungti' in sheets.sheet(edition, printed=True)


def test_a_mixed_colour_is_computed_for_e_readers() -> None:
    (mix,) = re.findall(
        r"fill: (color-mix.*);", (ROOT / "tools/site/static/picture.css").read_text()
    )
    assert sheets.resolved(mix, {"p-bg": "#ffffff"}) == "rgb(100%, 72%, 72%)"


def test_a_picture_needs_no_style_sheet(pieces):
    svg = tree.select(pieces["chapters-channels"], "svg")[0]
    assert (svg.get("viewBox"), svg.get("font-size")) == ("0 0 720 90", "14px")
    assert svg.find("path").get("stroke") == INK
    assert svg.find("path").get("marker-end") == f"url(#{svg.find('marker').get('id')})"
    halo, label = svg.find("g")
    assert (halo.get("stroke"), label.get("stroke"), label.text) == ("#ffffff", None, "MsgVote")


def test_the_site_offers_the_volumes_that_it_has_and_no_others(site):
    page = site / "docs/on-paper.html"
    shelf.write_download_list(site)
    assert "None." in page.read_text()
    for _ in range(2):
        commands.make("epub", [], None, site)
    (address,) = tree.read(page).xpath("//a/@href")
    assert "None." not in page.read_text()
    with zipfile.ZipFile(page.parent / address) as archive:
        package = archive.read("book/package.opf").decode()
        assert "var(" not in archive.read("book/book.css").decode()
    assert "Raft &amp; all · Part I · The door" in package
    assert "urn:uuid:6ccc233e-91d9-557b-b17f-f0545a9e6fe6" in package  # the ID must be stable


def test_a_translation_has_translated_labels_and_credits_its_translator(site):
    write_pages(site / "zh", FRONT + '<p class="edition-note">模型翻译。<a>请指正</a> 100 %</p>')
    english, chinese = shelf.volumes(site)
    assert chinese.edition.translation == editions.named("zh")
    assert epub.identifier(english) != epub.identifier(chinese)
    assert "模型翻译。" in front.imprint(chinese).xpath("p/text()")
    assert "提示" in [piece.heading.title for piece in chinese.pieces(printed=False)]


def test_old_pages_are_built_first_and_keep_their_translation(site, monkeypatch):
    write_pages(site / "zh")
    built = []
    monkeypatch.setenv(LANGUAGE_VARIABLE, "")
    monkeypatch.setattr(commands, "SITE", site)
    monkeypatch.setattr(commands.build, "up_to_date", lambda: False)
    monkeypatch.setattr(
        commands.build, "build_site", lambda: built.append(os.environ[LANGUAGE_VARIABLE])
    )
    commands.make("epub", [1], "en", None)
    assert built == ["zh"]
    assert [file.name for file in (site / "paper").iterdir()] == ["raft-step-by-step-1-en.epub"]


@pytest.mark.parametrize(
    "parts, language, message",
    [
        ([9], None, "the book has no part 9 — choose a part from 1 to "),
        ([2], "en", "has no part 2 in en — the available parts are 1"),
        ([], "zh_CN", "has no part of the book in zh — ./book read --no-serve --language zh"),
        ([], "tlh", "there is no edition in the language tlh"),
    ],
)
def test_an_unavailable_part_or_language_is_rejected(site, parts, language, message):
    with pytest.raises(Refusal) as refused:
        commands.make("pdf", parts, language, site)
    assert message in str(refused.value)


def page(number, *lines, link=None):
    """Returns a page with these lines from top to bottom. The first line may be a link."""
    message = [((0, 50 + 300 * at, 90, 60 + 300 * at), line) for at, line in enumerate(lines)]
    links = [(message[0][0], link)] if link else []
    return paper.Page(728, [*message, ((0, 700, 9, 708), str(number))], links)


@pytest.mark.parametrize(
    "number, replacement, message",
    [
        (3, page(3, "Cost 4", "…", link=4), None),
        (3, page(3, "Cost 5", "…", link=4), "the contents say `Cost 5`; it leads to page 4"),
        (3, page(3, "Map 4", "…", link=4), "the contents say `Map 4`; it leads to page 4"),
        (4, page(4, "page 6", "Cost", link=5), "page 4 says `page 6`; it leads to page 5"),
        (4, page(4, "Cost, page 5", link=5), "page 4 is nearly empty"),
        (5, page(5, "Cost", "…", link="file:///a.html"), "page 5 links to file:///a.html"),
        (5, page(6, "Cost", "…"), "page 5 lacks its number in the footer"),
    ],
)
def test_the_check_reports_layout_errors(number, replacement, message):
    printed = [page(1, "Raft", "…"), page(2, "CC BY", "…"), page(3, "Cost 4", "…", link=4)]
    printed += [page(4, "page 5", "Cost", link=5), page(5, "Answer", "…")]
    printed[number - 1] = replacement
    assertions = [*paper.check_page_numbers(printed), *paper.check_page_fill(printed)]
    assert [problem for holds, problem in assertions if not holds] == ([message] if message else [])
