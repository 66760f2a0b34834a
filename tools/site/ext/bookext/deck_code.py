"""Chooses the code that a section's slide shows, and the sentence that introduces that code."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence

from docutils import nodes

from bookext.nodes import raw

LINES = range(3, 27)  # how many lines of code or command output one slide may have
MAX_COLUMNS = 120  # longer lines would be too small to read in a lecture hall
LINE = re.compile(r'<(?:span|ins|del) class="x-line(?![^"]*x-comment)')
STOP_WORDS = ("what", "when", "that", "with", "from", "does", "into", "wher", "whic")
SENTENCE_END = re.compile(r'[.?!][”")]*(?=\n| +[A-Z]|$)')  # the sources have one sentence per line
MAX_LEAD_CHARACTERS = 280  # three lines on a slide

Sentence = list[nodes.Node]


def text_of(parts: Sequence[nodes.Node]) -> str:
    return "".join(part.astext() for part in parts)


def sentences(paragraph: nodes.Element) -> Iterator[Sentence]:
    """Yields the inline nodes of each sentence."""
    sentence: Sentence = []
    for node in paragraph.children:
        if not isinstance(node, nodes.Text):
            sentence.append(node)
            if isinstance(node, nodes.strong) and node.astext().endswith("."):
                yield sentence
                sentence = []
            continue
        text, begin = node.astext(), 0
        for end in SENTENCE_END.finditer(text):
            if end.end() < len(text) or node is paragraph[-1]:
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
    return is_shown and len(text_of(sentence)) <= MAX_LEAD_CHARACTERS


def lead(section: nodes.section, shown: nodes.Node) -> Sentence:
    """Returns the section's first sentence, or else the nearest sentence that `fits` the code."""
    at = section.index(shown)
    before = [node for node in section.children[:at] if isinstance(node, nodes.paragraph)]
    after = [node for node in section.children[at:] if isinstance(node, nodes.paragraph)]
    choices = [next(sentences(paragraph)) for paragraph in before[:1]]
    # A sentence that ends with a colon may introduce other code.
    choices = [one for one in choices if not text_of(one).endswith(":")]
    choices += reversed([one for paragraph in before[-1:] for one in sentences(paragraph)])
    choices += [next(sentences(paragraph)) for paragraph in after[:1]]
    return next((one for one in choices if fits(one, shown)), [])


def best_excerpt(section: nodes.section, planted: list[str]) -> nodes.Node | None:
    """Returns an excerpt that fits on a slide. If none fits, returns the shortest excerpt, or a
    command's output if the section has no code.

    If several excerpts fit, prefers one that a `break-it` changes, then the best match with the
    section's title, then the longest.
    """
    code = [node for node in section.children if _lines(node)]
    if fitting := [node for node in code if _lines(node) in LINES]:
        return max(
            fitting,
            key=lambda n: (_has_injected_bug(n, planted), _title_matches(n, section), _lines(n)),
        )
    if code:
        return min(code, key=lambda node: (_lines(node) < LINES.start, _lines(node)))
    runs = [n for n in section.children if "b-run" in n["classes"] and _printed(n) in LINES]
    readable = [n for n in runs if max(map(len, n.astext().splitlines())) <= MAX_COLUMNS]
    return max(readable, key=_printed, default=None)


def in_parts(node: nodes.Node) -> list[nodes.Node]:
    """Divides a long excerpt into equal parts that each fit on a slide."""
    if _lines(node) < LINES.stop:
        return [node]
    html = node.astext()
    starts = [found.start() for found in LINE.finditer(html)]
    end = html.index("</code></pre>", starts[-1])
    size = math.ceil(len(starts) / math.ceil(len(starts) / LINES[-1]))
    cuts = [*starts[::size], end]
    return [raw(html[: starts[0]] + html[a:b] + html[end:]) for a, b in zip(cuts, cuts[1:])]


def _title_matches(node: nodes.Node, section: nodes.section) -> int:
    """Counts how often the four-letter prefixes of the title's words occur in the code."""
    title = section[0].astext().partition(": ")[2].lower()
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
