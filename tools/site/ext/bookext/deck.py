"""Selects the content of a chapter's lecture slides from the chapter's doctree.

A deck has the chapter's opening paragraph (its `:promise:`), the scenes with their questions, the
chapter's question, the key idea, the pictures, the invariants, etcd's call path, each step with its
most important code, the limits of the guarantees, the `break-it` blocks, the self-check and the
summary. The other text becomes speaker notes. The check `slides` tests every deck.
"""

import re
from dataclasses import dataclass, field, replace
from html import unescape

from docutils import nodes

from bookext import deck_abridge, deck_code, deck_scene
from bookext.deck_text import (
    Sentence,
    as_lead,
    as_paragraph,
    asks,
    divided,
    english,
    english_words,
    opening,
    sentences,
    text_of,
)
from bookext.nodes import element, raw
from weave.pages.words import _

MAX_WORDS = 80  # of invariants or of the summary, on one slide
MAX_IDEA_CHARACTERS = 300
MAX_ANSWER_CHARACTERS = 310
MAX_WALK_LINES = 11  # the most lines of a call path on one slide
CITED_LINES = re.compile(
    r"(?:\b[Ll]ines?\s|第\s*(?=[\s\d到至～–]+行))(\d+)(?:\s*(?:to|[到至～–])\s*(\d+))?"
)
MAX_LABEL_WORDS = 9  # a caption this short names its picture, but does not explain it
MAX_LEGEND_WORDS = 20
LEGEND = re.compile(r"\bEach [^.]*\.$")  # the caption ends by saying how to read the picture
LINKS = re.compile(r"API:|(?::(?:sym|doc):`[^`]*`\W*)+$")  # the last line of a summary
INSTRUCTION = re.compile(r"(?:Click|Drag|Move|Select|Step through)\b")  # needs a figure's controls
FIGURE_STATE = re.compile(r'<p class="figure-sentence">([^<]*)')
DESCRIPTION = re.compile(r'<svg [^>]*?(?:aria-label="|><title [^>]*>)([^"<]*)')
TEXT = (nodes.paragraph, nodes.bullet_list, nodes.enumerated_list, nodes.definition_list)


@dataclass
class Slide:
    """One slide. Its title, content and speaker notes are lists of the page's nodes."""

    # "first" is the title slide, "card" the summary, "check" a self-check question, "walk" a call
    # path, and "break" an injected bug.
    kind: str
    title: list = field(default_factory=list)
    shown: list = field(default_factory=list)
    notes: list = field(default_factory=list)
    lead: list = field(default_factory=list)  # one sentence between the title and the content


def slides(page):
    """Returns the slides of a chapter, in the order of its page."""
    chapter = next(page.findall(nodes.section))
    injected = [node.astext() for node in chapter.findall(nodes.raw) if "x-broken" in node.astext()]
    return [title_slide(chapter), *_section_slides(chapter, injected, [])]


def numbered(series: list[Slide]) -> list[Slide]:
    """Adds "1/2" and so on to the titles of slides that continue each other."""
    if len(series) < 2:
        return series
    marks = (f" {at + 1}/{len(series)}" for at in range(len(series)))
    return [
        replace(slide, title=[*slide.title, nodes.inline("", mark, classes=["s-part"])])
        for slide, mark in zip(series, marks)
    ]


def drawing(figure: nodes.Element) -> nodes.Node:
    """Returns the drawing of a `picture`, or the initial state of an `interactive` figure."""
    return raw(figure["drawing"]) if "drawing" in figure else figure[0]


def promise(page):
    """Returns the chapter's `:promise:` paragraph in a list, which is empty if there is none."""
    return [n for n in page.findall(nodes.paragraph) if "chapter-promise" in n["classes"]]


def title_slide(chapter):
    notes = next((n for n in chapter.findall(element) if _is(n, "details", "for-teachers")), None)
    return Slide("first", _title(chapter), promise(chapter), notes.children[1:2] if notes else [])


def _section_slides(section, planted, used):
    """Returns the slides of a section and of its subsections, without the `used` parts."""
    found, parts = [], section.children
    invariants = [n for n in parts if _has(n, "b-invariant")]
    excerpt = question = None
    if "the-problem" in section["ids"] + section.parent["ids"] and _question(section)[0]:
        question = parts[_question(section)[0]]
        idea, used = _idea(section)
    elif limits := _limits(section):
        found.append(Slide("limits", _title(section), limits, _prose(section)))
    elif _shows_code(section):
        excerpt = deck_code.best_excerpt(section, planted)
    for part in parts:
        if part in used:
            continue
        if part is question:
            found += [Slide("question", _question(section)[1], [], _prose(section)), *idea]
        elif part is excerpt:
            shown = deck_code.shortened(part)
            has_picture = any(_is(one, "figure", "picture") for one in parts)
            if not (has_picture and deck_code.is_hard_to_follow(part, shown)):
                found.append(_code(_title(section), shown, deck_code.lead(part, shown), section))
        elif part in invariants[:1]:
            found += _statements("invariants", _("Invariants"), invariants)
        elif not isinstance(part, nodes.section):
            found += _block_slides(part, section)
        elif "map" not in part["ids"]:  # the map is too detailed for a slide
            found += _section_slides(part, planted, used)
    return found


def _shows_code(section: nodes.section) -> bool:
    """A step repeats the code of the chapter's opening, and an `on-slide` replaces code."""
    is_opening = not isinstance(section.parent, nodes.section)
    is_composed = any(_has(part, "on-slide") for part in section.children)
    return not (is_opening or is_composed or "prove-it" in section["ids"])


def _block_slides(part: nodes.Element, section: nodes.section) -> list[Slide]:
    if _has(part, "on-slide"):
        return [composed(part, section)]
    if _has(part, "b-walk"):
        return _walk(part, section)
    if _has(part, "b-etcd"):
        return _etcd_listing(part, section)
    if _is(part, "figure", "scene"):
        return _scene(part)
    if _is(part, "figure", "picture"):
        return [_picture(part, section)]
    if _has(part, "b-break"):
        return [_break(part)]
    if _is(part, "details", "question"):
        return [Slide("check", as_lead(list(sentences(part[0]))), [], part.children[1:])]
    if card := next((n for n in part.findall(element) if _is(n, "section", "card")), None):
        points = [_labelled(one) for one in card.children if not LINKS.match(english(one))]
        return _statements("card", text_of(_title(section)), points)
    return []


def _idea(section: nodes.section) -> tuple[list[Slide], list[nodes.Element]]:
    """Returns the slide of the key idea, and the parts of the page that this slide uses.

    The text is the first paragraph, caption or `on-slide` after the chapter's question. The picture
    is the next one in the section, or else the last one before the question. If a scene comes
    first, the scene's own slides show the idea.
    """
    at = _question(section)[0] + 1
    after = [
        part
        for node in section.children[at:]
        for part in (node.children if isinstance(node, nodes.section) else [node])
    ]
    before = [*section.parent.children[: section.parent.index(section)], *section.children[:at]]
    figures = [
        part for part in after if _is(part, "figure", "picture") or _is(part, "figure", "scene")
    ]
    figures += [part for part in reversed(before) if _is(part, "figure", "picture")]
    if not figures:
        return [], []
    picture = figures[0]
    caption = [part for node in picture.children[1:] for part in node.children]
    prose = [] if after[0] is picture else after
    paragraphs = [part for part in (*prose, *caption) if isinstance(part, nodes.paragraph)]
    used = [] if _is(picture, "figure", "scene") else [picture]
    shown, lead = list(map(drawing, used)), opening(paragraphs[0], MAX_IDEA_CHARACTERS)
    if _has(after[0], "on-slide"):
        lead = [[nodes.Text(" "), *item[0].children] for item in after[0][1]]
        used.append(after[0])
    return [Slide("idea", [nodes.Text(_("The key idea"))], shown, paragraphs, as_lead(lead))], used


def _code(
    title: list[nodes.Node], shown: nodes.Node, lead: list[Sentence], section: nodes.section
) -> Slide:
    code = deck_code.highlighted(shown, lead)
    return Slide("code", title, [code], _prose(section), as_lead(lead))


def composed(block: nodes.Element, section: nodes.section) -> Slide:
    """Returns the slide of an `on-slide` directive."""
    heading, content = block.children
    title = heading.children or _title(section)
    if isinstance(content, nodes.bullet_list):
        points = [as_paragraph(item[0].children) for item in content]
        return Slide("points", title, points, _prose(section))
    return replace(_picture(content, section), title=title)


def _walk(walk: nodes.Element, section: nodes.section) -> list[Slide]:
    """Returns the slides of a call path. A long path is split at hand-offs between goroutines."""
    caption, *parts, _key = walk.children
    legs: list[list[nodes.Element]] = [[]]
    for part in parts:
        legs[-1].append(part.deepcopy())
        if _has(part, "walk-hand-off"):
            legs.append([])
    found = []
    for group in divided(legs, _walk_lines, MAX_WALK_LINES):
        box = nodes.container("", *(part for leg in group for part in leg), classes=walk["classes"])
        title = [nodes.Text(_("How etcd does it"))]
        found.append(Slide("walk", title, [box], _prose(section), caption.children))
    return numbered(found)


def _walk_lines(parts: list[nodes.Element]) -> int:
    return sum(1 for part in parts for _line in part.findall(nodes.paragraph))


def _etcd_listing(box: nodes.Element, section: nodes.section) -> list[Slide]:
    figure, *caption = box.children
    title, lead = [nodes.Text(_("In etcd’s source"))], opening(caption[0]) if caption else []
    return numbered([_code(title, part, lead, section) for part in deck_code.etcd_parts(figure)])


def _labelled(point: nodes.Element) -> nodes.Element:
    """Marks a point of the summary that opens with a heading in bold."""
    copy = point.deepcopy()
    copy["classes"] += ["s-labelled"] if re.match(r"\*\*[^*]+\.\*\*", english(point)) else []
    return copy


def _statements(kind: str, title: str, blocks: list[nodes.Element]) -> list[Slide]:
    groups = divided(blocks, english_words, MAX_WORDS)
    return numbered([Slide(kind, [nodes.Text(title)], group) for group in groups])


def _scene(figure: nodes.Element) -> list[Slide]:
    """Returns the run up to its question, and then the whole run with the start of the answer.

    A scene's title states its outcome, so only the last slide has that title.
    """
    parts = list(figure.findall(element))
    question = next((n for n in parts if _is(n, "p", "scene-question")), None)
    answer = [p for n in parts if _is(n, "details", "answer") for p in n[1].children]
    outcome = next(n for n in parts if _is(n, "span", "scene-title")).astext().rstrip(".。")

    def slide(title: str, lead: list[nodes.Node], at: int | None) -> Slide:
        link = nodes.reference("", title, refid=figure["attrs"]["id"])
        shown = deck_scene.view(figure, at, _cited(lead))
        return Slide("scene", [nodes.inline("", "", link)], [shown], answer, lead)

    said = opening(answer[0], MAX_ANSWER_CHARACTERS) if answer else []
    for first in said[:1]:
        first.insert(0, nodes.inline("", _("The answer"), classes=["s-label"]))
    found = [slide(outcome, as_lead(said), None)]
    if question:
        asked = as_lead(list(sentences(as_paragraph(question.children[1:]))))
        found.insert(0, slide(_("A question about this run"), asked, deck_scene.pause_of(figure)))
    return found


def _cited(text: list[nodes.Node]) -> list[int]:
    """Returns the lines of a scene that a text mentions."""
    ranges = CITED_LINES.findall(text_of(text))
    return [line for first, last in ranges for line in range(int(first), int(last or first) + 1)]


def _picture(figure: nodes.Element, section: nodes.section) -> Slide:
    """Returns a slide with the drawing and the start of its caption. The notes have all of it."""
    caption = list(figure.findall(nodes.paragraph))
    title, lead = _title(section), opening(caption[0]) if caption else []
    source = english(caption[0]) if caption else ""
    if more := FIGURE_STATE.findall(figure.astext()):
        # The title links to the figure on the chapter's page, which has the controls.
        title = [raw(f'<a href="#{figure["attrs"]["id"]}">'), *title, raw("</a>")]
        lead = [] if INSTRUCTION.match(source) else lead[:1]
    elif len(source.split()) <= MAX_LABEL_WORDS and (more := DESCRIPTION.findall(figure.astext())):
        lead = []
    elif len(source.split()) <= MAX_LEGEND_WORDS and LEGEND.search(source):
        more = DESCRIPTION.findall(figure.astext())
    for text in more[:1]:
        lead += opening(nodes.paragraph("", f" {unescape(text)}"), MAX_IDEA_CHARACTERS)
    return Slide("picture", title, [drawing(figure)], [*caption, *_prose(section)], as_lead(lead))


def _break(box):
    """Returns a slide with the injected bug. The notes explain it and name the failing test."""
    notes = [n for n in box.children if not isinstance(n, nodes.raw)]
    before, after = _("What breaks in {function}?", function="|").split("|")
    title = [nodes.Text(before), nodes.literal("", box["scope"]), nodes.Text(after)]
    return Slide("break", title, [raw(deck_abridge.around_change(box["in_context"]))], notes)


def _limits(section):
    """Returns the emphasized lead sentences of a section such as "What it does not guarantee"."""
    if not english(section.next_node(nodes.title)).startswith("What "):
        return []
    paragraphs = [part for part in section.children if isinstance(part, nodes.paragraph)]
    leads = [next(sentences(part)) for part in paragraphs if english(part).startswith("*")]
    return list(map(as_paragraph, leads)) if len(leads) > 1 else []


def _question(section: nodes.section) -> tuple[int, list[nodes.Node]]:
    """Returns the position and the nodes of the section's last question in italics."""
    found = [
        (at, node.children)
        for at, part in enumerate(section.children)
        if isinstance(part, nodes.paragraph)
        for node in part
        if isinstance(node, nodes.emphasis) and asks([node])
    ]
    return found[-1] if found else (0, _title(section))


def _prose(section):
    return [part for part in section.children if isinstance(part, TEXT)]


def _title(section):
    return next(n for n in section.children if isinstance(n, nodes.title)).children


def _has(node, css):
    return isinstance(node, nodes.Element) and css in node.get("classes", ())


def _is(node, tag, css):
    return (
        isinstance(node, element)
        and node["tag"] == tag
        and css in node["attrs"].get("class", "").split()
    )
