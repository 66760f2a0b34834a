"""Selects the slides of the primers: "What Raft is for" and the steps of the tutorial.

A primer's deck follows its page, with the runs, the explanations, the given declarations and the
rule of each function. It never shows an exercise or a fold, which contain the solutions.
"""

from __future__ import annotations

import math
from collections.abc import Iterator

from docutils import nodes

from bookext import deck, deck_code
from bookext.deck import Slide
from bookext.deck_code import sentences, text_of, width
from bookext.nodes import element, make

# The sections that only a reader of the page needs.
OMITTED = {"write-the-code", "where-to-go-next", "from-your-file-to-etcd"}
LINE_CHARACTERS = 88
MAX_LINES = 11  # of text on one slide


def slides(page: nodes.Element) -> list[Slide]:
    top = next(page.findall(nodes.section))
    found = [deck.title_slide(top)]
    # An opening without a run describes the page, so only its first sentence is shown.
    opens_with_run = any(map(_is_run, top.children))
    if not opens_with_run:
        opening = next(part for part in top.children if isinstance(part, nodes.paragraph))
        found[0].shown = [_paragraph(next(sentences(opening)))]
    for section in top.findall(nodes.section, include_self=opens_with_run):
        if not OMITTED & set(section["ids"]):
            found += _section_slides(section)
    return found


def _section_slides(section: nodes.section) -> Iterator[Slide]:
    title = section.next_node(nodes.title).children
    notes = [part for part in section.children if isinstance(part, nodes.paragraph)]
    blocks: list[nodes.Element] = []  # the text since the last run or listing
    lead: list[nodes.Node] = []
    for part in section.children:
        if isinstance(part, nodes.paragraph) and "chart-note" not in part["classes"]:
            points = list(sentences(part))
            lead = points.pop() if part.astext().endswith((":", "：")) else []
            if lead and width(part.astext()) <= 2 * LINE_CHARACTERS:
                points, lead = [], part.children
            blocks += [nodes.container("", *map(_paragraph, points))] if points else []
        elif isinstance(part, nodes.bullet_list):
            blocks.append(nodes.container("", _paragraph(lead), part.deepcopy()))
        elif isinstance(part, nodes.definition_list):
            blocks += [nodes.container("", _paragraph(lead))] if lead else []
            rules = (nodes.definition_list("", rule.deepcopy()) for rule in part)
            blocks += [nodes.container("", rule) for rule in rules]
        elif isinstance(part, nodes.literal_block) or _is_run(part):
            yield from (Slide("text", title, group, notes) for group in _groups(blocks))
            blocks = []
            if _is_run(part):
                yield Slide("run", title, [make("article", part.deepcopy())], notes, lead)
            else:
                yield from (Slide("code", title, [one], notes, lead) for one in _listings(part))
        if not isinstance(part, nodes.paragraph):
            lead = []
    yield from (Slide("text", title, group, notes) for group in _groups(blocks))


def _paragraph(sentence: list[nodes.Node]) -> nodes.paragraph:
    return nodes.paragraph("", "", *(node.deepcopy() for node in sentence))


def _is_run(node: nodes.Node) -> bool:
    return isinstance(node, element) and "scene" in node["attrs"].get("class", "").split()


def lines(blocks: list[nodes.Element]) -> int:
    """Estimates how many lines the blocks take, including the space between them."""
    texts = [n for b in blocks for kind in (nodes.paragraph, nodes.term) for n in b.findall(kind)]
    return sum(math.ceil(width(text_of([n])) / LINE_CHARACTERS) for n in texts) + len(blocks) - 1


def _groups(blocks: list[nodes.Element]) -> list[list[nodes.Element]]:
    groups: list[list[nodes.Element]] = []
    for block in blocks:
        if groups and lines([*groups[-1], block]) <= MAX_LINES:
            groups[-1].append(block)
        else:
            groups.append([block])
    return [group for group in groups if lines(group) > 1]  # a single line stays in the notes


def _listings(block: nodes.literal_block) -> list[nodes.literal_block]:
    """Divides a long listing at its blank lines."""
    texts: list[str] = []
    for piece in block.astext().split("\n\n"):
        if texts and len(f"{texts[-1]}\n\n{piece}".splitlines()) <= deck_code.MAX_LINES:
            texts[-1] += f"\n\n{piece}"
        else:
            texts.append(piece)
    return [nodes.literal_block(text, text, language=block["language"]) for text in texts]
