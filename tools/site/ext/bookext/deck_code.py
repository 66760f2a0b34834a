"""Chooses the code that a section's slide shows, and the sentence that introduces that code."""

from __future__ import annotations

import math
import re
import unicodedata
from collections.abc import Iterator, Sequence

from docutils import nodes

from bookext.nodes import raw

LINES = range(3, 27)  # the length of the code or command output that a section should show
MAX_LINES = 18  # on one slide; more would be too small to read in a lecture hall
MAX_COLUMNS = 120  # longer lines would be too small to read in a lecture hall
LINE = re.compile(r'<(?:span|ins|del) class="x-line(?![^"]*x-comment)')
FOLDED_COMMENT = re.compile(r'<(span|ins|del) class="x-line[^"]*x-comment[^\n]*\n</\1>')
STOP_WORDS = ("what", "when", "that", "with", "from", "does", "into", "wher", "whic")
# The English sources have one sentence per line.
SENTENCE_END = re.compile(r'[.?!][”")]*(?=\n| +[A-Z]|$)|[。？！][”）]*')
# A sentence such as "A node meets two kinds of failure.", which says nothing without the next ones.
ANNOUNCEMENT = re.compile(r"[^:,.`]*\b(?:two|three|four|five|six|several)\b[^:,.`]*\.", re.I)
MAX_LEAD_CHARACTERS = 280  # three lines on a slide

Sentence = list[nodes.Node]


def text_of(parts: Sequence[nodes.Node]) -> str:
    return "".join(part.astext() for part in parts)


def width(text: str) -> int:
    """Returns the length of a text in Latin letters. A Chinese character is as wide as two."""
    return sum(1 + (unicodedata.east_asian_width(letter) in "WF") for letter in text)


def english(node: nodes.Element) -> str:
    """Returns the English source of a title or a paragraph, even if it has been translated."""
    return str(node.rawsource or node.astext())


def sentences(paragraph: nodes.Element) -> Iterator[Sentence]:
    """Yields the inline nodes of each sentence."""
    sentence: Sentence = []
    for node in paragraph.children:
        if not isinstance(node, nodes.Text):
            sentence.append(node)
            if isinstance(node, nodes.strong) and node.astext().endswith((".", "。")):
                yield sentence
                sentence = []
            continue
        text, begin = node.astext(), 0
        for end in SENTENCE_END.finditer(text):
            if end.end() < len(text) or node is paragraph[-1] or end[0][0] in "。？！":
                yield [*sentence, nodes.Text(text[begin : end.end()])]
                sentence, begin = [], end.end()
        sentence.append(nodes.Text(text[begin:]))
    if text_of(sentence).strip():
        yield sentence


def _code_of(node: nodes.Node) -> str:
    return re.sub(r"<[^>]*>", "", node.astext())


def fits(sentence: Sentence, shown: nodes.Node) -> bool:
    """Whether the sentence is short, and the first identifier that it names is in the code."""
    names = [one.astext() for part in sentence for one in part.findall(nodes.literal)]
    words = (re.findall(r"\w+", name) for name in names[:1])
    in_code = set(re.findall(r"\w+", re.sub(r"//.*", "", _code_of(shown))))
    is_shown = all(found and found[-1] in in_code for found in words)
    return is_shown and width(text_of(sentence)) <= MAX_LEAD_CHARACTERS


def lead(section: nodes.section, shown: nodes.Node) -> Sentence:
    """Returns the section's first sentence, or else the nearest sentence that `fits` the code."""
    at = section.index(shown)
    before = [node for node in section.children[:at] if isinstance(node, nodes.paragraph)]
    after = [node for node in section.children[at:] if isinstance(node, nodes.paragraph)]
    if before and (legend := _legend(before[-1], shown)):
        return legend
    announcements = [text_of(next(sentences(p))) for p in before if ANNOUNCEMENT.match(english(p))]
    choices = [next(sentences(paragraph)) for paragraph in before[:1]]
    # A sentence that ends with a colon may introduce other code.
    choices = [one for one in choices if not text_of(one).endswith((":", "："))]
    choices += reversed([one for paragraph in before[-1:] for one in sentences(paragraph)])
    choices += [next(sentences(paragraph)) for paragraph in after[:1]]
    choices = [one for one in choices if text_of(one) not in announcements]
    return next((one for one in choices if fits(one, shown)), [])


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
    command's output if the section has no code.

    If several excerpts fit, prefers one that a `break-it` changes, then the best match with the
    section's title, then the longest. An excerpt that `_is_subject` takes precedence.
    """
    code = [node for node in section.children if _lines(node)]
    if subject := next((node for node in code if _is_subject(node, section)), None):
        return subject
    if fitting := [node for node in code if _lines(node) in LINES]:
        return max(
            fitting,
            key=lambda n: (_has_injected_bug(n, planted), _title_matches(n, section), _lines(n)),
        )
    if code:
        return min(code, key=lambda node: (_lines(node) < LINES.start, _lines(node)))
    runs = [n for n in section.children if _is_output(n) and _printed(n) in LINES]
    readable = [n for n in runs if max(map(len, n.astext().splitlines())) <= MAX_COLUMNS]
    return max(readable, key=_printed, default=None)


def _is_subject(node: nodes.Node, section: nodes.section) -> bool:
    """Whether the excerpt fits on two slides, and defines a function that the section's first
    paragraph names and that shares a word with the section's title."""
    opening = [part for part in section.children if isinstance(part, nodes.paragraph)][:1]
    caption = re.findall(r"\w+", "".join(re.findall(r"x-scope.*?</figcaption>", node.astext())))
    names = [name for part in opening for name in part.findall(nodes.literal)]
    is_named = any(name.astext() in caption and _title_matches(name, section) for name in names)
    return is_named and LINES.start <= _lines(node) <= 2 * MAX_LINES


def in_parts(node: nodes.Node) -> list[nodes.Node]:
    """Divides a long excerpt or output into parts that fit on a slide, without folded comments."""
    if _is_output(node) and _printed(node) >= MAX_LINES:
        command, *rows = node.astext().splitlines()
        is_table = len({len(row.split()) for row in rows}) == 1
        head = [command, rows.pop(0)] if is_table else [command]
        half = math.ceil(len(rows) / 2)
        texts = ("\n".join(head + part) for part in (rows[:half], rows[half:]))
        return [nodes.literal_block(text, text, language="console") for text in texts]
    html = FOLDED_COMMENT.sub("", node.astext())
    if _lines(node) <= MAX_LINES:
        return [node if html == node.astext() else raw(html)]
    starts = [found.start() for found in LINE.finditer(html)]
    end = html.index("</code></pre>", starts[-1])
    size = math.ceil(len(starts) / math.ceil(len(starts) / MAX_LINES))
    cuts = [*starts[::size], end]
    # Two parts meet at a blank line if possible, so that functions stay whole.
    for at in range(max(LINES.start, len(starts) - MAX_LINES), min(MAX_LINES, len(starts) - 2)):
        if not _code_of(raw(html[starts[at - 1] : starts[at]])).strip():
            cuts = [starts[0], starts[at], end]
    return [raw(html[: starts[0]] + html[a:b] + html[end:]) for a, b in zip(cuts, cuts[1:])]


def _title_matches(node: nodes.Node, section: nodes.section) -> int:
    """Counts how often the four-letter prefixes of the title's words occur in the code."""
    title = english(section[0]).partition(": ")[2].lower()
    code = _code_of(node).lower()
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
