"""Selects the slides of the primers: "What Raft is for" and the steps of the tutorial.

A primer's deck follows its page, with the runs, the explanations, the given declarations and the
rule of each function. It never shows an exercise or a fold, which contain the solutions.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from itertools import takewhile

from docutils import nodes

from bookext import deck, deck_code
from bookext.deck import Slide
from bookext.deck_code import sentences, width
from bookext.nodes import element, make

# The sections that only a reader of the page needs.
OMITTED = {"write-the-code", "where-to-go-next", "from-your-file-to-etcd"}
LINE_CHARACTERS = 88
CHINESE_LETTERS = 2.35  # the width of a Chinese character, in Latin letters
MAX_LINES = 15  # of text on one slide
CODE_LINE = 0.75  # the height of a line of code, in lines of text
BESIDE_CHARACTERS = 38  # per line of the column beside a run
MAX_BESIDE_LINES = 18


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
    parts = [part for part in section.children if "chart-note" not in part["classes"]]
    while parts:
        text = list(takewhile(lambda part: not _is_run(part), parts))
        run, parts = parts[len(text) : len(text) + 1], parts[len(text) + 1 :]
        lead = text.pop().children if run and text and _fits_above_run(text[-1]) else []
        for group in _groups(_blocks(text)):
            if lines(group) > 1:  # a single line stays in the notes
                yield Slide("text", title, group, notes)
        if run:
            beside = _beside_run(parts)
            parts = parts[len(beside) :]
            column = [make("div", *_blocks(beside), class_="s-text")] if beside else []
            shown = make("div", make("article", run[0].deepcopy()), *column)
            yield Slide("run", title, [shown], notes, lead)


def _fits_above_run(part: nodes.Element) -> bool:
    is_short = width(part.astext()) <= deck_code.MAX_LEAD_CHARACTERS
    return isinstance(part, nodes.paragraph) and is_short


def _introduces_next(part: nodes.Element) -> bool:
    return isinstance(part, nodes.paragraph) and part.astext().endswith((":", "："))


def _beside_run(after: list[nodes.Element]) -> list[nodes.Element]:
    """Returns the paragraph after a run, which describes the picture, and further ones that fit."""
    prose = list(
        takewhile(lambda p: isinstance(p, nodes.paragraph) and not _introduces_next(p), after)
    )
    while len(prose) > 1 and lines(_blocks(prose), BESIDE_CHARACTERS) > MAX_BESIDE_LINES:
        prose.pop()
    return prose


def _blocks(parts: list[nodes.Element]) -> list[nodes.Element]:
    """Returns the paragraphs, lists, rules and listings as blocks, which no slide break divides.
    A sentence that ends with a colon joins the block that it introduces."""
    blocks: list[nodes.Element] = []
    lead: list[nodes.Element] = []
    for part in parts:
        if isinstance(part, nodes.paragraph):
            points = list(map(_paragraph, sentences(part)))
            lead = [points.pop()] if _introduces_next(part) else []
            if lead and width(part.astext()) <= 2 * LINE_CHARACTERS:
                points, lead = [], [_paragraph(part.children)]
            blocks += [nodes.container("", *points)] if points else []
            continue
        pieces = []
        if isinstance(part, nodes.definition_list) and not lead:
            pieces = [nodes.definition_list("", rule.deepcopy()) for rule in part]
        elif isinstance(part, nodes.bullet_list | nodes.definition_list):
            pieces = [part.deepcopy()]
        elif isinstance(part, nodes.literal_block) or "b-run" in part["classes"]:
            pieces = list(map(_fitted, _listings(next(part.findall(nodes.literal_block)))))
        for piece in pieces:
            blocks.append(nodes.container("", *lead, piece))
            lead = []
    return [*blocks, nodes.container("", *lead)] if lead else blocks


def _paragraph(sentence: list[nodes.Node]) -> nodes.paragraph:
    return nodes.paragraph("", "", *(node.deepcopy() for node in sentence))


def _is_run(node: nodes.Node) -> bool:
    return isinstance(node, element) and "scene" in node["attrs"].get("class", "").split()


def _letters(text: str) -> float:
    """Like `width`, but for the proportional font, whose Latin letters are narrower."""
    return len(text) + (CHINESE_LETTERS - 1) * (width(text) - len(text))


def lines(blocks: list[nodes.Element], characters: int = LINE_CHARACTERS) -> float:
    """Estimates how many lines the blocks take, including the space between them."""
    texts = [n for b in blocks for kind in (nodes.paragraph, nodes.term) for n in b.findall(kind)]
    prose = sum(math.ceil(_letters(n.astext()) / characters) for n in texts)
    code = sum(len(n.astext().splitlines()) for b in blocks for n in b.findall(nodes.literal_block))
    return prose + CODE_LINE * code + len(blocks) - 1


def _groups(blocks: list[nodes.Element]) -> list[list[nodes.Element]]:
    """Divides the blocks, in order, among the fewest slides, and fills those slides evenly."""
    best: list[list[list[nodes.Element]]] = [[]]  # best[n] divides the first n blocks
    for end in range(1, len(blocks) + 1):
        starts = [at for at in range(end) if lines(blocks[at:end]) <= MAX_LINES] or [end - 1]
        choices = ([*best[at], blocks[at:end]] for at in starts)
        best.append(min(choices, key=lambda one: (len(one), sum(lines(g) ** 2 for g in one))))
    return best[-1]


def _fitted(listing: nodes.literal_block) -> nodes.Element:
    columns = max(map(width, listing.astext().splitlines()))
    return make("div", listing, class_="fits", style=f"--columns:{columns}")


def _listings(block: nodes.literal_block) -> list[nodes.literal_block]:
    """Divides a long listing at its blank lines, into parts of similar length."""
    total = len(block.astext().splitlines())
    limit = math.ceil(total / math.ceil(total / deck_code.MAX_LINES))
    texts: list[str] = []
    for piece in block.astext().split("\n\n"):
        if texts and len(f"{texts[-1]}\n\n{piece}".splitlines()) <= limit:
            texts[-1] += f"\n\n{piece}"
        else:
            texts.append(piece)
    return [nodes.literal_block(text, text, language=block["language"]) for text in texts]
