"""Cuts a page's paragraphs down to what a slide can hold.

Whatever decides the number of slides is measured in the English source, so that a translated deck
has the same slides.
"""

import re
import unicodedata
from collections.abc import Callable, Iterator, Sequence

from docutils import nodes

# The English sources have one sentence per line.
SENTENCE_END = re.compile(r'[.?!][”")]*(?=\n| +[A-Z]|$)|[。？！][”）]*')
# A link in parentheses, such as "(INV-LOG-1)", which only a reader of the page can follow up.
BEFORE_REFERENCE, AFTER_REFERENCE = (
    re.compile(r"\s*[(（](?:see\s|见)?\s*$"),
    re.compile(r"^\s*[)）]"),
)
MAX_LEAD_CHARACTERS = 220  # two lines on a slide

Sentence = list[nodes.Node]


def text_of(parts: Sequence[nodes.Node]) -> str:
    return "".join(part.astext() for part in parts)


def width(text: str) -> float:
    """Returns the length of a text in Latin letters. A Chinese character counts as 2.5."""
    return sum(1 + 1.5 * (unicodedata.east_asian_width(letter) in "WF") for letter in text)


def english(node: nodes.Element) -> str:
    """Returns the English source of a title or a paragraph, even if it has been translated."""
    return str(node.rawsource or node.astext())


def words_in(blocks: Sequence[nodes.Element]) -> int:
    """Counts the words of the English source."""
    parts = (part for block in blocks for part in block.findall(nodes.paragraph))
    return sum(len(part.rawsource.split()) for part in parts)


def _is_reference(node: nodes.Node) -> bool:
    return isinstance(node, nodes.reference) and not node.next_node(nodes.literal)


def without_asides(
    paragraph: nodes.Element,
    is_aside: Callable[[nodes.Node], bool] = _is_reference,
    opens: re.Pattern[str] = BEFORE_REFERENCE,
    closes: re.Pattern[str] = AFTER_REFERENCE,
) -> list[nodes.Node]:
    """Returns a paragraph's nodes, without the asides and the punctuation around them."""
    # A translation has empty texts around its markup.
    rest = [node for node in paragraph.children if node.astext()]
    kept: list[nodes.Node] = []
    for node in rest:
        if (
            len(kept) > 1
            and is_aside(kept[-1])
            and opens.search(before := kept[-2].astext())
            and closes.match(after := node.astext())
        ):
            joined = opens.sub("", before) + closes.sub("", after)
            kept[-2:] = [nodes.Text(joined)]
        else:
            kept.append(node)
    return kept


def sentences(paragraph: nodes.Element) -> Iterator[Sentence]:
    """Yields the inline nodes of each sentence."""
    sentence: Sentence = []
    parts = without_asides(paragraph)
    for node in parts:
        if not isinstance(node, nodes.Text):
            sentence.append(node)
            is_stressed = isinstance(node, nodes.emphasis | nodes.strong)
            if is_stressed and node.astext().endswith((".", "。", "?", "？")):
                yield sentence
                sentence = []
            continue
        text, begin = node.astext(), 0
        for end in SENTENCE_END.finditer(text):
            if end.end() < len(text) or node is parts[-1] or end[0][0] in "。？！":
                yield [*sentence, nodes.Text(text[begin : end.end()])]
                sentence, begin = [], end.end()
        sentence.append(nodes.Text(text[begin:]))
    if text_of(sentence).strip():
        yield sentence


def introduces(sentence: Sequence[nodes.Node]) -> bool:
    return text_of(sentence).rstrip().endswith((":", "："))


def opening(paragraph: nodes.Element, characters: int = MAX_LEAD_CHARACTERS) -> list[Sentence]:
    """Returns the first sentence, and the following ones that fit and introduce nothing else."""
    found: list[Sentence] = []
    for sentence in sentences(paragraph):
        length = sum(width(text_of(one)) for one in found)
        # A sentence such as "No." needs the next one.
        is_full = length > characters / 4 and length + width(text_of(sentence)) > characters
        if found and (is_full or introduces(sentence)):
            break
        found.append(sentence)
    return found


def as_lead(chosen: Sequence[Sentence]) -> list[nodes.Node]:
    """Wraps each sentence, so that the style sheet can set it apart, and stress a question."""
    return [
        nodes.inline("", "", *_copied(one), classes=["s-sentence", *["s-asks"] * asks(one)])
        for one in chosen
    ]


def asks(sentence: Sentence) -> bool:
    return text_of(sentence).endswith(("?", "？"))


def as_paragraph(sentence: Sentence) -> nodes.paragraph:
    return nodes.paragraph("", "", *_copied(sentence))


def _copied(sentence: Sentence) -> Iterator[nodes.Node]:
    return (node.deepcopy() for node in sentence)


def divided[Item](
    items: Sequence[Item], total: Callable[[Sequence[Item]], float], most: float
) -> list[list[Item]]:
    """Divides the items, in order, among the fewest slides, and fills those slides evenly."""
    best: list[list[list[Item]]] = [[]]  # best[n] divides the first n items
    for end in range(1, len(items) + 1):
        starts = [at for at in range(end) if total(items[at:end]) <= most] or [end - 1]
        choices = ([*best[at], list(items[at:end])] for at in starts)
        best.append(min(choices, key=lambda one: (len(one), sum(total(g) ** 2 for g in one))))
    return best[-1]
