"""Selects the content of a chapter's lecture slides from the chapter's doctree.

A deck has the chapter's opening paragraph (its `:promise:`), the scenes with their questions, the
chapter's question, the key idea, the pictures, the invariants, etcd's call path, what `on-slide`
selects from each step, each attempt's repair, the limits of the guarantees, the `break-it` blocks,
the self-check and the summary. The other text becomes speaker notes. The check `slides` tests every
deck.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from html import unescape

from docutils import nodes
from sphinx.util import logging

from bookext import deck_code, deck_scene, deck_walk
from bookext.deck_text import (
    as_lead,
    as_paragraph,
    asks,
    divided,
    english,
    opening,
    sentences,
    text_of,
    words_in,
)
from bookext.nodes import element, raw
from weave.pages.attempts import Attempt
from weave.pages.words import _

MAX_WORDS = 80  # of invariants or of the summary, on one slide
MAX_RUNNING_WORDS = 28  # about two lines
MAX_IDEA_CHARACTERS = 300
MAX_ANSWER_CHARACTERS = 310
LINKS = re.compile(r"API:|(?::(?:sym|doc):`[^`]*`\W*)+$")  # the last line of a summary
FIGURE_STATE = re.compile(r'<p class="figure-sentence">([^<]*)')
EXCERPT = re.compile('<figure class="excerpt')  # a folded excerpt starts with its fold
ATTEMPT = '<figure class="excerpt x-attempt'
OUR_CODE = re.compile('<figure class="excerpt(?![^"]*x-(?:etcd|broken))')
EXPLANATIONS = ("ask", "check", "idea", "picture", "points")  # kinds of slide
LABELLED = re.compile(r"\*\*[^*]+\.\*\*")  # a paragraph that opens with a heading in bold
INTRODUCTION = re.compile(r"(?:(?![.?!][*”)]*\s).)*:", re.DOTALL)  # one sentence, up to a colon
TEXT = (nodes.paragraph, nodes.bullet_list, nodes.enumerated_list, nodes.definition_list)

logger = logging.getLogger(__name__)


@dataclass
class Slide:
    """One slide. Its title, content and speaker notes are lists of the page's nodes."""

    # "first" is the title slide, "card" the summary, "check" a self-check question, "ask" a
    # question about a picture, "walk" a call path, and "break" an injected bug.
    kind: str
    title: list = field(default_factory=list)
    shown: list = field(default_factory=list)
    notes: list = field(default_factory=list)
    lead: list = field(default_factory=list)  # one sentence between the title and the content
    is_go: bool = False
    section: nodes.section | None = None


def slides(page: nodes.Element, attempts: Sequence[Attempt] = ()) -> list[Slide]:
    """Returns the slides of a chapter, in the order of its page."""
    chapter = next(page.findall(nodes.section))
    found = [title_slide(chapter), *_section_slides(chapter, [])]
    for attempt in reversed(attempts):
        _add_repair(found, attempt, attempts)
    return found


def _add_repair(found: list[Slide], attempt: Attempt, attempts: Sequence[Attempt]) -> None:
    """Adds a slide after an attempt's failure and its pictures, unless a later slide has the lines
    that repair the attempt."""
    name, code = f"attempt-{attempt.name}", [text_of(slide.shown) for slide in found]
    harms = [at for at, slide in enumerate(found) if any(_has(n, name) for n in slide.shown)]
    tries = [at for at, html in enumerate(code) if f'id="{name}"' in html and not attempt.version]
    if (last := max(harms + tries, default=None)) is None:
        return
    later = (deck_code.code_of(html) for html in code[last + 1 :] if OUR_CODE.match(html))
    if any(attempt.is_repaired_in(text, attempts) for text in later):
        return
    section, at = found[last].section, last + 1
    while at < len(found) and found[at].section is section and found[at].kind in EXPLANATIONS:
        at += 1
    shown = [raw(deck_code.repair(attempt, attempts))]
    found.insert(at, Slide("code", _title(section), shown, _prose(section), section=section))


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


def _section_slides(section, used):
    """Returns the slides of a section and of its subsections, without the `used` parts."""
    found, parts = cued(section, []), section.children  # only reports a misplaced cue
    invariants = [n for n in parts if _has(n, "b-invariant")]
    question = None
    if "the-problem" in section["ids"] + section.parent["ids"] and _question(section)[0]:
        question = parts[_question(section)[0]]
        cues = (one.get("cue") for one in (section.document or section).findall(nodes.Element))
        idea, used = ([], used) if any(cue and cue.get("idea") for cue in cues) else _idea(section)
    elif limits := _limits(section):
        found.append(Slide("limits", _title(section), limits, _prose(section)))
    for part in parts:
        if part in used:
            continue
        if part is question:
            found += [Slide("question", _question(section)[1], [], _prose(section)), *idea]
        elif part in invariants[:1]:
            found += _statements("invariants", _("Invariants"), invariants)
        elif _is(part, "figure", "scene"):
            found += _scene(part)
        elif _has(part, "b-etcd"):
            found.append(_go(part, section))
        elif not isinstance(part, nodes.section):
            found += cued(part, _block_slides(part, section))
        elif "map" not in part["ids"]:  # the map is too detailed for a slide
            found += _section_slides(part, used)
    if _step_of(section) is section:  # a step opens with a slide of its own, not with etcd's Go
        title = text_of(_title(section))
        own = (at for at, s in enumerate(found, 1) if not s.is_go and title in text_of(s.title))
        start = next(own, 0)
        found[:start] = sorted(found[:start], key=lambda one: one.is_go)
    return [replace(slide, section=slide.section or section) for slide in found]


def _step_of(section: nodes.Element) -> nodes.section | None:
    """Returns the step that is, or contains, a section."""
    if not isinstance(section, nodes.section):
        return None
    is_step = english(section.next_node(nodes.title)).startswith("Step ")
    return section if is_step else _step_of(section.parent)


def _go(listing: nodes.Element, section: nodes.section) -> Slide:
    """Returns the slide of an `etcd-source`. Its title follows the title of its step."""
    figure, *caption = listing.children
    title, lead = [nodes.Text(_("In etcd"))], opening(caption[0]) if caption else []
    shown = _cut(figure.astext(), listing)
    slide = Slide("code", title, shown, _prose(section), as_lead(lead), is_go=True)
    [slide] = cued(listing, [slide])
    if step := _step_of(section):
        mark = nodes.inline("", f" {text_of(slide.title)}", classes=["s-part"])
        slide.title = [*_title(step), mark]
    return slide


def cued(part: nodes.Element, found: list[Slide]) -> list[Slide]:
    """Gives a block's only slide the title and the sentences of the block's cue."""
    if not (cue := part.get("cue")):
        return found
    if len(found) != 1:
        logger.warning("on-slide: the next block has no slide to caption", location=cue)
        return found
    slide, lead = found[0], as_lead(list(sentences(cue[1])))
    if cue.get("idea"):
        return [replace(slide, kind="idea", title=[nodes.Text(_("The key idea"))], lead=lead)]
    if slide.kind == "check":
        return [replace(slide, title=[*lead, nodes.Text(" "), *slide.title])]
    lead += [nodes.Text(" "), *slide.lead] if slide.kind == "ask" else []
    title = cue[0].children or slide.title
    if cue[0].children and isinstance(slide.title[0], nodes.raw):  # keeps the title's link
        title = [slide.title[0], *title, slide.title[-1]]
    return [replace(slide, title=title, lead=lead)]


def of_figure(figure: nodes.Element) -> list[Slide]:
    """Returns the slides that a scene or a picture has in the deck of its page."""
    if _is(figure, "figure", "scene"):
        return _scene(figure)
    return cued(figure, [_picture(figure, figure.parent)])


def is_question(node: nodes.Node) -> bool:
    return bool(_is(node, "details", "question"))


def _block_slides(part: nodes.Element, section: nodes.section) -> list[Slide]:
    if _has(part, "on-slide"):
        return [composed(part, section)]
    if _has(part, "b-walk"):
        return _walk(part, section)
    code = part.astext() if isinstance(part, nodes.raw) else part.get("excerpt", "")
    if "cue" in part and EXCERPT.match(code):
        return [Slide("code", _title(section), _cut(code, part), _prose(section))]
    if "cue" in part and (_has(part, "b-run") or isinstance(part, nodes.literal_block)):
        return [Slide("code", _title(section), [part], _prose(section))]
    if _is(part, "figure", "picture"):
        return [_picture(part, section)]
    if _has(part, "b-break"):
        return [_break(part)]
    if is_question(part):
        return [_check(part, section)]
    if card := next((n for n in part.findall(element) if _is(n, "section", "card")), None):
        points = [one for one in card.children if not LINKS.match(english(one))]
        return _statements("card", text_of(_title(section)), points)
    return []


def _cut(excerpt: str, block: nodes.Element) -> list[nodes.Node]:
    """Returns the lines of an excerpt that the block's cue selects."""
    cue = block.get("cue")
    options = (cue["show"], cue["omit"], cue["mark"]) if cue else ()
    try:
        return [raw(deck_code.cut(excerpt, *options))]
    except deck_code.BadSelection as error:
        logger.warning("on-slide: %s", error, location=cue)
        return [raw(deck_code.cut(excerpt))]


def _check(question: nodes.Element, section: nodes.section) -> Slide:
    """Returns a question's slide. A question directly after a picture needs that picture. After
    an attempt that has no slide of its own, it needs the attempt."""
    asked, answer = as_lead(list(sentences(question[0]))), question.children[1:]
    before = section[section.index(question) - 1]
    if _is(before, "figure", "picture"):
        title = [nodes.Text(_("A question about this picture"))]
        return Slide("ask", title, [drawing(before)], answer, asked)
    blocks = [one for one in section[: section.index(question)] if not isinstance(one, TEXT)]
    if blocks and "cue" not in blocks[-1] and blocks[-1].astext().startswith(ATTEMPT):
        return Slide("ask", _title(section), _cut(blocks[-1].astext(), question), answer, asked)
    return Slide("check", asked, [], answer)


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
    found = [Slide("idea", [nodes.Text(_("The key idea"))], shown, paragraphs, as_lead(lead))]
    return cued(picture, found) if shown else found, used


def composed(block: nodes.Element, section: nodes.section) -> Slide:
    """Returns the slide of an `on-slide` directive."""
    heading, content = block.children
    title = heading.children or _title(section)
    if isinstance(content, nodes.bullet_list):
        points = [as_paragraph(item[0].children) for item in content]
        return Slide("points", title, points, _prose(section))
    return replace(_picture(content, section), title=title)


def _walk(walk: nodes.Element, section: nodes.section) -> list[Slide]:
    caption, *parts, _key = walk.children
    title = [nodes.Text(_("How etcd does it"))]
    boxes = (nodes.container("", *g, classes=walk["classes"]) for g in deck_walk.groups(parts))
    return numbered([Slide("walk", title, [b], _prose(section), caption.children) for b in boxes])


def _statements(kind: str, title: str, blocks: list[nodes.Element]) -> list[Slide]:
    groups = divided(blocks, words_in, MAX_WORDS)
    return numbered([Slide(kind, [nodes.Text(title)], list(map(_lined, g))) for g in groups])


def _lined(block: nodes.Element) -> nodes.Element:
    """Starts each sentence of a long or labelled statement on a line of its own."""
    copy = block.deepcopy()
    for paragraph in list(copy.findall(nodes.paragraph)):
        source = english(paragraph)
        if len(source.split()) > MAX_RUNNING_WORDS or LABELLED.match(source):
            paragraph[:] = as_lead(list(sentences(paragraph)))
            paragraph["classes"].append("s-lined")
    return copy


def _scene(figure: nodes.Element) -> list[Slide]:
    """Returns the run up to its question, and then the whole run with the start of the answer.

    A scene's title states its outcome, so only the last slide has that title.
    """
    parts = list(figure.findall(element))
    question = next((n for n in parts if _is(n, "p", "scene-question")), None)
    answer = [p for n in parts if _is(n, "details", "answer") for p in n[1].children]
    outcome = next(n for n in parts if _is(n, "span", "scene-title")).astext().rstrip(".。")

    def slide(title: str, lead: list[nodes.Node], at: int | None, focus: list[int]) -> Slide:
        link = nodes.reference("", title, refid=figure["attrs"]["id"])
        shown = deck_scene.view(figure, at, deck_scene.cited_lines(lead), focus)
        return Slide("scene", [nodes.inline("", "", link)], [shown], answer, lead)

    said = opening(answer[0], MAX_ANSWER_CHARACTERS) if answer else []
    focus: list[int] = []
    if cue := figure.get("cue"):
        said, outcome = list(sentences(cue[1])), cue[0].astext() or outcome
        focus = _focus(cue, deck_scene.length_of(figure))
    for first in said[:1] if answer else []:
        first.insert(0, nodes.inline("", _("The answer"), classes=["s-label"]))
    rest = focus[1] if focus and deck_scene.plays(figure) else None
    found = [slide(outcome, as_lead(said), rest, focus)]
    if question:
        asked = as_lead(list(sentences(as_paragraph(question.children[1:]))))
        pause = deck_scene.pause_of(figure)
        # A question needs the run from its first line, but may not need all of a long chart.
        early = [1, focus[1]] if focus and (pause is None or focus[1] < pause) else []
        found.insert(0, slide(_("A question about this run"), asked, pause, early))
    return found


def _focus(cue: nodes.Element, length: int) -> list[int]:
    """Returns the first and the last line of a scene that its cue selects, or nothing."""
    found = re.fullmatch(r"(?:([1-9]\d*)-)?([1-9]\d*)", "\n".join(cue["show"]))
    focus = [int(found[1] or 1), int(found[2])] if found else []
    if cue["omit"] or cue["mark"] or cue["show"] and not (focus and focus[0] <= focus[1]):
        logger.warning("on-slide: a scene takes only :show: 16 or :show: 6-16", location=cue)
        return []
    if focus and focus[1] > length:
        logger.warning("on-slide: the scene has only %d lines", length, location=cue)
        return []
    return focus


def _picture(figure: nodes.Element, section: nodes.section) -> Slide:
    """Returns a slide with the drawing and the start of its caption. The notes have all of it."""
    caption = list(figure.findall(nodes.paragraph))
    title, lead = _title(section), opening(caption[0]) if caption else []
    if state := FIGURE_STATE.search(figure.astext()):
        # The title links to the figure on the chapter's page, which has the controls.
        title = [raw(f'<a href="#{figure["attrs"]["id"]}">'), *title, raw("</a>")]
        sentence = nodes.paragraph("", f" {unescape(state[1])}")
        lead = lead[:1] + opening(sentence, MAX_IDEA_CHARACTERS)
    return Slide("picture", title, [drawing(figure)], [*caption, *_prose(section)], as_lead(lead))


def _break(box):
    """Returns a slide with the injected bug. The notes explain it and name the failing test."""
    notes = [n for n in box.children if not isinstance(n, nodes.raw)]
    before, after = _("What breaks in {function}?", function="|").split("|")
    title = [nodes.Text(before), nodes.literal("", box["scope"]), nodes.Text(after)]
    return Slide("break", title, _cut(box["in_context"], box), notes)


def _limits(section):
    """Returns the emphasized lead sentences of a section such as "What it does not guarantee"."""
    if not english(section.next_node(nodes.title)).startswith("What "):
        return []
    paragraphs = [part for part in section.children if isinstance(part, nodes.paragraph)]
    paragraphs = [part for part in paragraphs if not INTRODUCTION.fullmatch(english(part))]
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
    parts = (one for part in section for one in (part if "excerpt" in part else [part]))
    return [part for part in parts if isinstance(part, TEXT)]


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
