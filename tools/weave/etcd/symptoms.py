"""Reads the entries of *Symptoms* from docutils' nodes, both in Sphinx and without it."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from docutils import nodes

from weave.etcd import facts, origins
from weave.pages import rst

FLAG_OR_METRIC = re.compile(r"--\S+|(etcd|grpc|process)_\S+")


@dataclass(frozen=True)
class Entry:
    """`title` is plain English text. `messages` are the same in every edition."""

    name: str
    title: str
    messages: tuple[str, ...]
    file: str
    line: int


def title(paragraph: nodes.Element) -> tuple[str, ...]:
    """Returns prose and code in turn, without the parentheses that link a message's source."""
    parts, in_source = [""], False
    for node in paragraph.findall(nodes.Text):
        text, prose = re.sub(r"\s+", " ", node.astext()), re.split(" ?[(（](?!.*[)）])", parts[-1])
        if in_source:
            parts[-1] += "".join(rest := re.split("[)）]", text, maxsplit=1)[1:])
            in_source = not rest
        elif isinstance(node.parent, nodes.literal):
            parts += [text, ""]
        elif len(prose) > 1 and node.parent is not paragraph:
            parts[-1], in_source = prose[0], True
        else:
            parts[-1] += text
    return (*parts[:-1], parts[-1].rstrip(".。"))


def messages(forms: Iterable[nodes.Element]) -> tuple[str, ...]:
    """Returns the messages in the paragraphs above an entry's cause."""
    found = (text for form in forms for text, _ in facts.with_source(form))
    return tuple(text for text in found if not FLAG_OR_METRIC.fullmatch(text))


def in_book(root: Path, containing: str = "") -> Iterator[Entry]:
    """Yields the entries of the chapters. `containing` avoids parsing those that lack a text."""
    for page in sorted(root.glob("chapters/*.rst")):
        if containing in page.read_text(encoding="utf-8"):
            for entry in (d for d in rst.read(page, root).directives if d.name == "symptom"):
                forms = entry.body().children[:-1]
                heading = "".join(title(forms[0])) if forms else ""
                yield Entry(entry.argument, heading, messages(forms), entry.file, entry.line)


def spelling(message: str) -> str:
    """Returns what two quotations of one message share, whatever their values and prefixes."""
    return " … ".join(origins.fixed_parts(origins.PREFIX.sub("", message)))


def duplicates(entries: Iterable[Entry]) -> Iterator[str]:
    """Yields an error for each name or message that an earlier entry already has."""
    owners: dict[str, Entry] = {}
    for entry in entries:
        for key in (f"name `{entry.name}`", *(f"message `{spelling(m)}`" for m in entry.messages)):
            if (owner := owners.setdefault(key, entry)) is not entry:
                yield (
                    f"{entry.file}:{entry.line}: the entry at {owner.file}:{owner.line} already "
                    f"has the {key}; keep one entry, and link it with :symptom:`{owner.name}`"
                )
