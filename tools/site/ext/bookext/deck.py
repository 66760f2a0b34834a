"""Selects the content of a chapter's lecture slides from the chapter's doctree.

A deck has the chapter's opening paragraph (its `:promise:`), the scenes with their questions, the
chapter's question, the key idea, the pictures, the invariants, etcd's call path, each step with its
most important code, the limits of the guarantees, the `break-it` blocks, the self-check and the
summary. The other text becomes speaker notes. The check `slides` tests every deck.
"""

import math
from dataclasses import dataclass, field

from docutils import nodes

from bookext import deck_code
from bookext.deck_code import english, sentences, text_of, width
from bookext.nodes import element, raw
from weave.pages.words import _

MAX_INVARIANT_CHARACTERS = 900  # on one slide
MAX_IDEA_CHARACTERS = 420
MAX_WALK_LINES = 15  # the most lines of a call path on one slide
MAX_POINTS = 4  # sentences on the slide of a step without code
TEXT = (nodes.paragraph, nodes.bullet_list, nodes.enumerated_list)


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
    return [title_slide(chapter), *_section_slides(chapter, injected)]


def promise(page):
    """Returns the chapter's `:promise:` paragraph in a list, which is empty if there is none."""
    return [n for n in page.findall(nodes.paragraph) if "chapter-promise" in n["classes"]]


def title_slide(chapter):
    notes = next((n for n in chapter.findall(element) if _is(n, "details", "for-teachers")), None)
    return Slide("first", _title(chapter), promise(chapter), notes.children[1:2] if notes else [])


def _section_slides(section, planted):
    """Returns the slides of a section and of its subsections."""
    found, parts = [], section.children
    invariants = [n for n in parts if _has(n, "b-invariant")]
    if "the-problem" in section["ids"] + section.parent["ids"] and _question(section)[0]:
        idea, picture = _idea(section)
        found += [Slide("question", _question(section)[1], [], _prose(section)), *idea]
        parts = [part for part in parts if part is not picture]
    elif limits := _limits(section):
        found.append(Slide("limits", _title(section), limits, _prose(section)))
    else:
        found += _step(section, planted)
    found += [Slide("invariants", [nodes.Text(_("Invariants"))], g) for g in _groups(invariants)]
    for part in parts:
        # The section "map" is too detailed for a slide.
        if isinstance(part, nodes.section) and "map" not in part["ids"]:
            found += _section_slides(part, planted)
        elif _has(part, "b-walk"):
            found += _walk(part, section)
        elif _has(part, "b-etcd"):
            found += _etcd_listing(part, section)
        elif _is(part, "figure", "scene"):
            found.append(_scene(part))
        elif _is(part, "figure", "interactive"):
            found.append(Slide("figure", _title(section), [part], part.children[1:]))
        elif _is(part, "figure", "picture"):
            found.append(_picture(part, section))
        elif _has(part, "b-break"):
            found.append(_break(part))
        elif _is(part, "details", "question"):
            found.append(Slide("check", part[0].children, [], part.children[1:]))
        elif _is(part, "section", "card"):
            found.append(Slide("card", _title(section), part.children))
    return found


def _idea(section: nodes.section) -> tuple[list[Slide], nodes.Element | None]:
    """Returns the slide of the key idea, and the picture that this slide uses.

    The text is the first paragraph or caption after the chapter's question. The picture is the next
    one in the section, or else the last one before the question. If a scene comes first, the
    scene's own slides show the idea.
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
        return [], None
    picture = figures[0]
    caption = [part for node in picture.children[1:] for part in node.children]
    prose = [] if after[0] is picture else after
    paragraphs = [part for part in (*prose, *caption) if isinstance(part, nodes.paragraph)]
    if _is(picture, "figure", "scene"):
        shown, picture = [], None
    else:
        shown = [raw(picture["drawing"]) if _is(picture, "figure", "interactive") else picture[0]]
    lead = _opening(paragraphs[0], MAX_IDEA_CHARACTERS)
    return [Slide("idea", [nodes.Text(_("The key idea"))], shown, paragraphs[:1], lead)], picture


def _step(section: nodes.section, planted: list[str]) -> list[Slide]:
    """Returns the slides with a section's code, or a step's main sentences if it has no code."""
    title, notes = _title(section), _prose(section)
    if shown := deck_code.best_excerpt(section, planted):
        lead = deck_code.lead(section, shown)
        return [
            Slide("code", title, [part], notes, lead if deck_code.fits(lead, part) else [])
            for part in deck_code.in_parts(shown)
        ]
    if not english(section.next_node(nodes.title)).startswith("Step "):
        return []
    paragraphs = [part for part in section.children if isinstance(part, nodes.paragraph)]
    openings = (
        _opening(part, deck_code.MAX_LEAD_CHARACTERS * 2 // len(paragraphs)) for part in paragraphs
    )
    points = [nodes.paragraph("", "", *(n.deepcopy() for n in one)) for one in openings]
    return [Slide("points", title, points[:MAX_POINTS], notes)]


def _walk(walk: nodes.Element, section: nodes.section) -> list[Slide]:
    """Returns the slides of a call path. A long path is split at hand-offs between goroutines."""
    caption, *legs, _key = walk.children
    target = _walk_lines(legs) / math.ceil(_walk_lines(legs) / MAX_WALK_LINES)
    groups: list[list[nodes.Element]] = [[]]
    for at, leg in enumerate(legs):
        with_half_of_next = _walk_lines(groups[-1]) + _walk_lines(legs[at : at + 2]) / 2
        if _has(leg, "walk-hand-off") and with_half_of_next > target:
            groups.append([])
        groups[-1].append(leg)
    slides = []
    for group in groups:
        copies = (leg.deepcopy() for leg in group)
        box = nodes.container("", *copies, classes=walk["classes"])
        title = [nodes.Text(_("How etcd does it"))]
        slides.append(Slide("walk", title, [box], _prose(section), caption.children))
    return slides


def _etcd_listing(box: nodes.Element, section: nodes.section) -> list[Slide]:
    """Returns the slides with lines of etcd. The caption leads the first slide if it fits."""
    figure, *caption = box.children
    title, notes = [nodes.Text(_("In etcd’s source"))], [*caption, *_prose(section)]
    found = [Slide("code", title, [part], notes) for part in deck_code.in_parts(figure)]
    if caption and deck_code.fits(caption[0].children, found[0].shown[0]):
        found[0].lead = caption[0].children
    return found


def _walk_lines(parts: list[nodes.Element]) -> int:
    return sum(1 for part in parts for _line in part.findall(nodes.paragraph))


def _groups(invariants: list[nodes.Element]) -> list[list[nodes.Element]]:
    """Divides the invariants, in order, into groups that each fit on a slide."""
    groups: list[list[nodes.Element]] = []
    for invariant in invariants:
        together = [*groups[-1], invariant] if groups else []
        if together and sum(width(each.astext()) for each in together) <= MAX_INVARIANT_CHARACTERS:
            groups[-1] = together
        else:
            groups.append([invariant])
    return groups


def _scene(figure):
    """Returns a scene with its question and answer. slides.py splits it into several slides."""
    question = next((n for n in figure.children if _is(n, "p", "scene-question")), None)
    answer = next((n for n in figure.children if _is(n, "details", "answer")), None)
    return Slide(
        "scene",
        question.children[1:] if question else [],
        [figure],
        answer.children[1:] if answer else [],
    )


def _picture(figure: nodes.Element, section: nodes.section) -> Slide:
    """Returns a slide with the drawing and the start of its caption. The notes have all of it."""
    drawing, *rest = figure.children
    caption = [part for node in rest for part in node.children]
    lead = _opening(caption[0], deck_code.MAX_LEAD_CHARACTERS) if caption else []
    return Slide("picture", _title(section), [drawing], caption, lead)


def _opening(paragraph: nodes.Element, characters: int) -> list[nodes.Node]:
    """The first sentence, and as many of the following sentences as fit."""
    parts: list[nodes.Node] = []
    for sentence in sentences(paragraph):
        if parts and width(text_of([*parts, *sentence])) > characters:
            break
        parts += sentence
    return parts


def _break(box):
    """Returns a slide with the injected bug. The notes explain it and name the failing test."""
    notes = [n for n in box.children if not isinstance(n, nodes.raw)]
    before, after = _("What breaks in {function}?", function="|").split("|")
    title = [nodes.Text(before), nodes.literal("", box["scope"]), nodes.Text(after)]
    return Slide("break", title, [raw(box["in_context"])], notes)


def _limits(section):
    """Returns the emphasized lead sentences of a section such as "What it does not guarantee"."""
    if not english(section.next_node(nodes.title)).startswith("What "):
        return []
    leads = [n[0] for n in section.children if isinstance(n, nodes.paragraph) and len(n)]
    found = [lead for lead in leads if isinstance(lead, nodes.emphasis | nodes.strong)]
    return [nodes.paragraph("", "", lead.deepcopy()) for lead in found] if len(found) > 1 else []


def _question(section: nodes.section) -> tuple[int, list[nodes.Node]]:
    """Returns the position and the nodes of the section's last question in italics."""
    found = [
        (at, node.children)
        for at, part in enumerate(section.children)
        if isinstance(part, nodes.paragraph)
        for node in part
        if isinstance(node, nodes.emphasis) and node.astext().endswith(("?", "？"))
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
