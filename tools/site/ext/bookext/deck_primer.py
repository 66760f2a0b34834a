"""Selects the slides of the primers: "What Raft is for" and the steps of the tutorial.

A primer's deck follows its page, with the runs, the given declarations and the rule of each
function. The prose goes into the notes, and `on-slide` directives state its points. The deck never
shows an exercise or a fold, which contain the solutions.
"""

import re
from collections.abc import Iterator
from html import unescape
from itertools import groupby

from docutils import nodes

from bookext import deck, deck_scene
from bookext.deck import Slide
from bookext.deck_text import as_paragraph, divided, introduces, sentences, words_in
from bookext.nodes import element

# The sections that only a reader of the page needs.
OMITTED = {"write-the-code", "where-to-go-next", "from-your-file-to-etcd"}
MAX_RULE_WORDS = 75
MAX_LINES = 16
DESCRIPTION = re.compile(r'<cluster-run [^>]*?aria-label="([^"]*)"')


def slides(page: nodes.Element) -> list[Slide]:
    top = next(page.findall(nodes.section))
    found = [deck.title_slide(top)]
    # An opening without a run describes the page, so only its first sentence is shown.
    opens_with_run = "scene" in map(_kind, top.children)
    if not opens_with_run:
        opening = next(part for part in top.children if isinstance(part, nodes.paragraph))
        found[0].shown = [as_paragraph(next(sentences(opening)))]
    for section in top.findall(nodes.section, include_self=opens_with_run):
        if not OMITTED & set(section["ids"]):
            found += _section_slides(section)
    return found


def _kind(part: nodes.Element) -> str:
    """Returns the kind of slide that shows a part of the page, or "" if no slide does."""
    if isinstance(part, element):
        return "scene" if "scene" in part["attrs"].get("class", "").split() else ""
    if isinstance(part, nodes.literal_block) or "b-run" in part["classes"]:
        return "code" if "cue" in part else ""
    if isinstance(part, nodes.definition_list):
        return "rules"
    return "points" if "on-slide" in part["classes"] else ""


def _section_slides(section: nodes.section) -> Iterator[Slide]:
    title = section.next_node(nodes.title).children
    notes = [part for part in section.children if isinstance(part, deck.TEXT)]
    # An on-slide whose title names a function replaces that function's rule.
    titles = [part[0] for part in section.children if _kind(part) == "points"]
    composed = {name.astext() for one in titles for name in one.findall(nodes.literal)}
    for kind, group in groupby(filter(_kind, section.children), _kind):
        parts = list(group)
        if kind == "points":
            yield from (deck.composed(part, section) for part in parts)
        elif kind == "rules":
            items = [item for part in parts for item in part if item[0].astext() not in composed]
            before = section[section.index(parts[0]) - 1]
            lead = before.children if introduces([before]) else []
            yield from deck.numbered([Slide(kind, title, r, notes, lead) for r in _rules(items)])
        elif kind == "scene":
            for part in parts:
                yield from deck.cued(part, [_run(part, notes)])
        else:
            for part in parts:
                yield from _listings(part, title, notes)


def _rules(items: list[nodes.Element]) -> Iterator[list[nodes.Node]]:
    """Yields the content of each slide: names of functions, each above its rule as a list."""
    for group in divided(items, words_in, MAX_RULE_WORDS):
        yield [_rule(*item.children) for item in group]


def _rule(name: nodes.Element, rule: nodes.Element) -> nodes.Node:
    steps = (as_paragraph(one) for part in rule.findall(nodes.paragraph) for one in sentences(part))
    listed = nodes.bullet_list("", *(nodes.list_item("", step) for step in steps))
    return nodes.container("", as_paragraph(name.children), listed)


def _run(figure: nodes.Element, notes: list[nodes.paragraph]) -> Slide:
    """Returns a run below its caption. A recorded failure also has its description."""
    caption = next(n for n in figure.findall(element) if n["attrs"].get("class") == "scene-title")
    description = unescape("".join(DESCRIPTION.findall(figure.astext())))
    title = [nodes.Text(caption.astext().rstrip(".。"))]
    return Slide("scene", title, [deck_scene.stage(figure)], notes, [nodes.Text(description)])


def _listings(
    part: nodes.Element, title: list[nodes.Node], notes: list[nodes.paragraph]
) -> list[Slide]:
    """Returns a listing's slides. A long listing is divided at its blank lines."""
    block = next(part.findall(nodes.literal_block))
    pieces = block.astext().split("\n\n")
    groups = divided(pieces, lambda some: "\n\n".join(some).count("\n") + 1, MAX_LINES)
    texts = ["\n\n".join(group) for group in groups]
    shown = (nodes.literal_block(text, text, language=block["language"]) for text in texts)
    return deck.numbered([deck.cued(part, [Slide("code", title, [s], notes)])[0] for s in shown])
