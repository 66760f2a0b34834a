"""Chooses the code that a section's slide shows, and the sentence that introduces that code."""

from __future__ import annotations

import re
from collections import Counter
from itertools import takewhile

from docutils import nodes

from bookext import deck_abridge
from bookext.deck_abridge import LINE, MAX_LINES, Row, code_of
from bookext.deck_text import (
    MAX_LEAD_CHARACTERS,
    Sentence,
    divided,
    english,
    introduces,
    opening,
    sentences,
    text_of,
    width,
)
from bookext.nodes import raw
from weave.pages.words import _

LINES = range(3, MAX_LINES + 1)  # the length of the code or output that a section should show
MAX_ETCD_LINES = 24  # the caption may be about any statement, so none is omitted
MAX_COLUMNS = 105  # longer lines would be too small to read in a lecture hall
MAX_MARKS = 3  # an identifier that occurs more often points to no particular line
# A sentence with one of these words needs the sentence before it.
REFERS_BACK = re.compile(
    r"^\s*(?:Otherwise|Instead|It|This|That|Every other|In the picture|否则|它|图中|在图中)"
    r"|\b(?:does so|such an?|both numbers|this way|the same idea|instead(?! of))\b"
    r"|\b(?:makes|to|until|fit) that\b|top of the page|本页|这样的|这种|这些|这一点|这项|同样的"
)
CONNECTIVE = re.compile(r"\s+therefore\b|^\s*(?:因此|所以|于是)，?")
# An opening with one of these words describes something other than the step's solution.
DETOUR = re.compile(
    r"\b(?:obvious|naive|simplest|Suppose|following|Figure|[Cc]hapters?|[Uu]ntil (?:now|this))\b"
)
SHORT_LINES = 14  # code of this length leaves room for a third line of text
STOP_WORDS = ("what", "when", "that", "with", "from", "does", "into", "wher", "whic")


def _names(sentence: Sentence) -> list[str]:
    """Returns the last identifier of each piece of code in a sentence."""
    pieces = (one.astext() for part in sentence for one in part.findall(nodes.literal))
    return [name for piece in pieces for name in re.findall(r"\w+", piece)[-1:]]


def _identifiers(shown: nodes.Node) -> set[str]:
    return set(
        re.findall(r"\w+", re.sub(r'//.*|".*"', "", code_of(shown.astext().split("<pre")[-1])))
    )


def _subjects(shown: nodes.Node) -> set[str]:
    """Returns the functions and types that an excerpt's caption names."""
    scopes = "".join(re.findall(r'x-scope">(.*?)</', shown.astext()))
    return {scope.rpartition("::")[2] for scope in scopes.split(", ")}


def is_about(sentence: Sentence, shown: nodes.Node) -> bool:
    """Whether the code has the first identifier that the sentence names, and most of the others."""
    is_shown = [name in _identifiers(shown) for name in _names(sentence)]
    return any(is_shown[:1]) and 2 * sum(is_shown) > len(is_shown)


def _neighbours(excerpt: nodes.Element, direction: int) -> list[nodes.paragraph]:
    """Returns the paragraphs between an excerpt and the next other block, the nearest first."""
    found = []
    for node in excerpt.parent.children[excerpt.parent.index(excerpt) :: direction][1:]:
        if isinstance(node, nodes.paragraph):
            found.append(node)
        elif "on-slide" in node["classes"]:
            continue
        elif node.get("tag") != "p" and not node.astext().startswith("<div"):
            break
    return found


def _fit(chosen: list[Sentence], characters: float = MAX_LEAD_CHARACTERS) -> bool:
    return sum(width(text_of(one)) for one in chosen) <= characters


def lead(excerpt: nodes.Element, shown: nodes.Node) -> list[Sentence]:
    """Returns the purpose of a step, and the sentence that introduces its `shown` lines.

    The text after an excerpt is about details, so it is the last resort.
    """
    purpose, introduction = _purpose(excerpt, shown), _introduction(excerpt, shown)
    if introduction:
        room = MAX_LEAD_CHARACTERS * (1.4 if _lines(shown) <= SHORT_LINES else 1)
        first, *rest = introduction
        said = [text_of(list(map(_without_connective, one))) for one in purpose]
        new = purpose[: said.index(text_of(first))] if text_of(first) in said else purpose
        both = ([*why, [nodes.Text(" "), *first], *rest] for why in (new, new[:1]) if why)
        return next((one for one in both if _fit(one, room)), introduction)
    after = (next(sentences(paragraph)) for paragraph in _neighbours(excerpt, 1)[:2])
    details = [[one] for one in after if is_about(one, shown) and not introduces(one)]
    return purpose or _first_readable(details, excerpt, shown)


def _purpose(excerpt: nodes.Element, shown: nodes.Node) -> list[Sentence]:
    """Returns the opening of the excerpt's step, up to a sentence about other code."""
    before = excerpt.parent.children[: excerpt.parent.index(excerpt)]
    first = next((part for part in before if isinstance(part, nodes.paragraph)), None)
    is_step = english(excerpt.parent[0]).startswith("Step ") and not _is_output(excerpt)
    if first is None or not is_step or DETOUR.search(english(first).split(".\n")[0]):
        return []
    caption = code_of(shown.astext().split("<pre")[0].replace("<", " <"))
    visible = _identifiers(shown) | set(re.findall(r"\w+", caption))

    def belongs(one: Sentence) -> bool:
        is_aside = introduces(one) or re.search(r"[Cc]hapter\s\d|\d\s*章", text_of(one))
        return not is_aside and set(_names(one)[:1]) <= visible

    found = list(takewhile(belongs, opening(first)))
    return _first_readable([found, found[:1]], excerpt, shown) if found else []


def _introduction(excerpt: nodes.Element, shown: nodes.Node) -> list[Sentence]:
    """Returns the sentence before an excerpt that names its function or leads up to it."""
    choices: list[list[Sentence]] = []
    present = _identifiers(shown) | _subjects(shown)
    for paragraph in _neighbours(excerpt, -1)[:1]:
        if legend := _legend(paragraph, excerpt):
            return [legend]
        every = list(sentences(paragraph))
        subjects = _subjects(excerpt) & present
        places = [
            at
            for at, one in enumerate(every)
            if subjects & set(_names(one)) and (introduces(one) or _names(one)[0] in present)
        ]
        if is_about(every[-1], shown) or introduces(every[-1]) and len(_names(every[-1])) < 2:
            places.append(len(every) - 1)
        for at in places:
            pair, alone = every[max(0, at - 1) : at + 1], every[at : at + 1]
            is_short = _fit(alone, MAX_LEAD_CHARACTERS / 6)
            needs_reason = is_short or CONNECTIVE.search(text_of(every[at]))
            choices += [pair, alone] if needs_reason and (at == 1 or is_short) else [alone, pair]
    return _first_readable(choices, excerpt, shown)


def _first_readable(
    choices: list[list[Sentence]], excerpt: nodes.Element, shown: nodes.Node
) -> list[Sentence]:
    present = _identifiers(shown) | _subjects(shown)
    for first, *rest in filter(_fit, choices):
        named = {name for one in (first, *rest) for name in _names(one)}
        if not REFERS_BACK.search(text_of(first)) and named & _subjects(excerpt) <= present:
            return [list(map(_without_connective, first)), *rest]
    return []


def _without_connective(node: nodes.Node) -> nodes.Node:
    return nodes.Text(CONNECTIVE.sub("", node.astext())) if isinstance(node, nodes.Text) else node


def _legend(paragraph: nodes.paragraph, shown: nodes.Node) -> Sentence:
    """Returns the sentences that explain the columns of a command's output."""
    columns = "".join(shown.astext().splitlines()[1:2]).split() if _is_output(shown) else []
    legend: Sentence = []
    for one in sentences(paragraph):
        explains = any(isinstance(n, nodes.literal) and n.astext() in columns for n in one)
        if explains and width(text_of(legend + one)) <= MAX_LEAD_CHARACTERS:
            legend += one
    return legend


def _is_output(node: nodes.Node) -> bool:
    return "b-run" in node["classes"]


def best_excerpt(section: nodes.section, planted: list[str]) -> nodes.Node | None:
    """Returns an excerpt that fits on a slide. If none fits, returns the shortest excerpt, or a
    command's output that a sentence introduces if the section has no code.

    An excerpt that `_is_subject` takes precedence.
    """
    code = [n for n in section.children if _lines(n) and "excerpt x-retire" not in n.astext()]
    if subject := next((node for node in code if _is_subject(node, section)), None):
        return subject
    if fitting := [node for node in code if _fits_whole(node)]:
        return max(fitting, key=lambda node: _rank(node, section, planted))
    if code:
        return min(code, key=lambda node: (_lines(node) < LINES.start, _lines(node)))
    runs = [n for n in section.children if _is_output(n) and _printed(n) in LINES]
    readable = [n for n in runs if max(map(len, n.astext().splitlines())) <= MAX_COLUMNS]
    return max(filter(_is_explained, readable), key=_printed, default=None)


def _fits_whole(excerpt: nodes.Node) -> bool:
    code = deck_abridge.without_comments(deck_abridge.split(excerpt.astext())[1])
    return _lines(excerpt) >= LINES.start and len(code) <= MAX_LINES


def _rank(excerpt: nodes.Element, section: nodes.section, planted: list[str]) -> tuple[int, ...]:
    """Prefers code that a `break-it` changes, that matches the title, and that is introduced."""
    before, matches = _neighbours(excerpt, -1)[:1], _title_matches(excerpt, section)
    is_introduced = bool(_subjects(excerpt) & set(_quoted(before))) or _is_explained(excerpt)
    return _has_injected_bug(excerpt, planted), matches > 0, is_introduced, matches, _lines(excerpt)


def _is_explained(output: nodes.Element) -> bool:
    return any(english(p).endswith(":") or _legend(p, output) for p in _neighbours(output, -1)[:1])


def _quoted(paragraphs: list[nodes.paragraph]) -> list[str]:
    """Returns the identifiers that the English source of these paragraphs sets as code."""
    return [name for part in paragraphs for name in re.findall(r"(\w+)(?:\(\))?`", english(part))]


def _is_subject(node: nodes.Node, section: nodes.section) -> bool:
    """Whether the excerpt needs little shortening, and defines a function that the section's first
    paragraph names and that shares a word with the section's title."""
    first = [part for part in section.children if isinstance(part, nodes.paragraph)][:1]
    names = set(_quoted(first))
    is_named = any(_title_matches(nodes.Text(name), section) for name in names & _subjects(node))
    return is_named and LINES.start <= _lines(node) <= 1.5 * MAX_LINES


def shortened(excerpt: nodes.Element) -> nodes.Node:
    """Returns as much of an excerpt as one slide can show."""
    if _is_output(excerpt):
        return excerpt
    weights = Counter(_quoted(_neighbours(excerpt, 1)) * 2)
    weights.update(_quoted(_neighbours(excerpt, -1)[:1]) * 10)
    head, rows, tail = deck_abridge.split(excerpt.astext())
    kept = deck_abridge.abridged(rows, weights)
    if deck_abridge.without_comments(kept) != deck_abridge.without_comments(rows):
        # The caption may name definitions that are no longer shown.
        head = re.sub(r'<code class="x-scope">[^<]*,[^<]*</code>', "", _marked(head))
    return _joined(head, kept, tail)


def is_hard_to_follow(excerpt: nodes.Element, shown: nodes.Node) -> bool:
    """Whether the code has many gaps, or the paragraph before it does not mention it."""
    named = set(_quoted(_neighbours(excerpt, -1)[:1])) & (_identifiers(shown) | _subjects(shown))
    is_mentioned = named or _is_explained(excerpt)
    return not is_mentioned or shown.astext().count(f" {deck_abridge.GAP}\n") > 1


def etcd_parts(listing: nodes.Node) -> list[nodes.Node]:
    """A long listing of etcd loses its comments, and then is divided between two statements."""
    head, rows, tail = deck_abridge.split(listing.astext())
    if len(rows) > deck_abridge.COMFORTABLE_LINES:
        head = _marked(head) if any(row.text and not row.code for row in rows) else head
        rows = deck_abridge.without_comments(rows)
    starts = sorted({0, len(rows), *(span.start for span in deck_abridge.statements(rows, 2))})
    groups = divided([rows[a:b] for a, b in zip(starts, starts[1:])], len, MAX_ETCD_LINES)
    return [_joined(head, [row for piece in group for row in piece], tail) for group in groups]


def _marked(head: str) -> str:
    return head.replace("</figcaption>", f"<span>{_('abridged')}</span></figcaption>")


def _joined(head: str, rows: list[Row], tail: str) -> nodes.Node:
    return raw(head + "".join(row.html for row in rows) + tail)


def highlighted(shown: nodes.Node, chosen: list[Sentence]) -> nodes.Node:
    """Marks the identifiers that the sentences name, so that the class finds them in the code."""
    if not isinstance(shown, nodes.raw):
        return shown
    html = shown.astext()
    for name in (name for one in chosen for name in _names(one)):
        marked, count = re.subn(rf'(<span class="n\w*)(">{name}</span>)', r"\1 s-named\2", html)
        html = marked if count <= MAX_MARKS else html
    return raw(html)


def _title_matches(node: nodes.Node, section: nodes.section) -> int:
    """Counts how often the four-letter prefixes of the title's words occur in the code."""
    title = english(section[0]).partition(": ")[2].lower()
    code = code_of(node.astext().split("<pre")[-1]).lower()
    return sum(code.count(stem) for stem in re.findall(r"\b\w{4}", title) if stem not in STOP_WORDS)


def _lines(node: nodes.Node) -> int:
    """The number of lines that an unfolded excerpt shows, or 0 for any other node."""
    text = node.astext() if isinstance(node, nodes.raw) else ""
    return len(LINE.findall(text)) if text.startswith('<figure class="excerpt') else 0


def _printed(node: nodes.Node) -> int:
    return len(node.astext().splitlines()) - 1


def _has_injected_bug(node: nodes.Node, planted: list[str]) -> bool:
    """Whether an injected bug replaces a line of this excerpt."""
    lines = {line for text in planted for line in re.findall(r'data-o="\d+">(.*?)\n</del>', text)}
    return any(f">{line}\n</" in node.astext() for line in lines if line.strip())
