"""The routes, the parts' opening pages, and the data that the scripts get."""

import re

import pytest

from book.checks import etcd_stack
from book.exercises import model
from bookext import glossary, guide, prerequisites, sidebar
from bookext.front import ROMAN
from bookext.routes import FORK, part_page, routes
from weave import story

STORY = story.load()
LEARN = [c.slug for c in STORY.chapters if f"chapters/{c.slug}" in routes(STORY)[0].pages]


@pytest.mark.parametrize("route", routes(STORY), ids=lambda route: route.name)
def test_a_route_visits_existing_pages_once_and_chapters_in_order(route):
    assert [page for page in route.pages if not (story.ROOT / f"{page}.rst").exists()] == []
    assert len(set(route.pages)) == len(route.pages)
    assert FORK in route.pages[:-1]
    in_order = [f"chapters/{c.slug}" for c in STORY.chapters if f"chapters/{c.slug}" in route.pages]
    assert [page for page in route.pages if page.startswith("chapters/")] == in_order


def test_eight_chapters_of_the_operators_route_reproduce_a_symptom():
    route = next(route for route in routes(STORY) if route.name == "operate")
    chapters = [story.ROOT / f"{page}.rst" for page in route.pages if page.startswith("chapters/")]
    assert sum(bool(etcd_stack.recipes(page)) for page in chapters) >= 8


def test_learn_raft_skips_nothing_between_the_log_and_ready():
    slugs = [chapter.slug for chapter in STORY.chapters]
    assert set(slugs[slugs.index("log") : slugs.index("ready")]) <= set(LEARN)


@pytest.mark.parametrize("slug", LEARN)
def test_a_chapter_of_learn_raft_recalls_the_tutorial_and_summarizes_what_the_route_skips(slug):
    page = (story.ROOT / f"chapters/{slug}.rst").read_text("utf-8")
    [box] = re.findall(r"^   \.\. small-raft::.*\n(?:(?:      .*)?\n)+", page, re.MULTILINE)
    needs = re.search(r":needs:.*\n(?:      .*\n)*", page)[0]
    slugs = [chapter.slug for chapter in STORY.chapters]
    needed = set(re.findall(r":`([\w-]+)`", needs))
    for first, last in re.findall(r"`([\w-]+)`\s+to\s+:chapter-number:`([\w-]+)`", needs):
        needed.update(slugs[slugs.index(first) : slugs.index(last)])
    assert needed - set(LEARN) == set(re.findall(r":chapter:`([\w-]+)`", box))


@pytest.mark.parametrize("part", STORY.parts, ids=lambda part: part.number)
def test_a_part_has_an_opening_page_with_its_title_and_chapters(part):
    page = (story.ROOT / f"{part_page(part.number)}.rst").read_text("utf-8")
    assert page.startswith(f"Part {ROMAN[part.number]} · {part.title}\n")
    assert ".. part-chapters::" in page


def test_every_exercise_belongs_to_a_page_that_the_sidebar_marks():
    outline = guide.outline(story.ROOT)
    assert set(outline["exercises"]) <= {p for pages in outline["routes"].values() for p in pages}
    assert sum(map(len, outline["exercises"].values())) == len(model.load_all())


def test_the_current_link_keeps_its_name_and_number():
    link = '<li class="toctree-l1"><a class="reference internal" href="{}">Title</a></li>'
    tree = link.format("../chapters/channels.html") + link.format("glossary.html")
    marked = sidebar.marked(guide.labelled(tree, "docs"), "../chapters/channels.html")
    assert 'href="#" data-page="chapters/channels" data-number="2">' in marked
    assert 'href="glossary.html">' in marked


def test_a_prerequisite_is_named_by_the_start_of_its_title():
    assert prerequisites.short_title("Quorums: counting majorities") == "Quorums"
    assert prerequisites.short_title("选举：任期") == "选举"
    assert prerequisites.short_title("std::variant in C++") == "std::variant in C++"


def test_synonyms_share_a_definition_that_links_only_to_chapters():
    chapter = '<a href="../chapters/log.html">the log</a>'
    page = (
        '<dt id="term-WAL">WAL<a class="headerlink" href="#term-WAL">§</a></dt>'
        '<dt id="term-journal">journal</dt>'
        f'<dd><p>A <a href="#term-log">log</a>. See {chapter}.</p></dd>'
    )
    assert glossary.definitions(page) == [
        {
            "anchors": ("term-WAL", "term-journal"),
            "headword": "WAL",
            "definition": f"<p>A log. See {chapter}.</p>",
        }
    ]
