"""Collects the names from etcd that the chapters use, and ranks the sections that use each name.

The index of etcd, the search and the links on the reference pages all come from `entries`.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from bookext import symptoms
from bookext.subheadings import divided
from weave.etcd import links, origins
from weave.etcd.origins import Origin
from weave.etcd.symptoms import spelling
from weave.pages import flags
from weave.sphinx_ext import base

FLAG = re.compile(r"(?:etcd\w* (?:[a-z-]+ )*)?(--[a-z][a-z0-9-]+)(?:[ =].*)?")
METRIC = re.compile(r"((?:etcd|grpc_server|apiserver|process|raftkv)_[a-z0-9_]*[a-z0-9])(\{.*)?")
ERROR = re.compile(r"(?:\w+\.)?([Ee]rr[A-Z]\w+)")
# Text that etcd's source does not contain, such as a message of Kubernetes, counts as a message
# only if it has this many words.
MIN_WORDS = 3
# How strongly a mention suggests that its section explains the name.
LINKED, IN_CALL_PATH, NAMED, IN_TABLE, IN_OUR_CODE, IN_REVIEW = 4.0, 2.0, 1.0, 0.4, 0.25, 0.1
OPENS_SENTENCE = 2.0  # added if the name is the subject of its sentence
SUBJECT = 6.0  # added to a chapter that lists the name among its terms
IN_FLAG_LIST = 1.5  # a flag's description says more than one mention in passing
ON_TOPIC = 4.0  # added to a section whose anchor or page has all of a flag's words in its name
FLAGS_PAGE = "docs/reference/flags"
MESSAGES_PAGE = "docs/reference/messages"  # its remedies use flags without explaining them
REVIEW_SECTIONS = {"summary", "self-check", "exercises", "references"}


@dataclass(frozen=True, order=True)
class Name:
    """`kind` is function, message, error, flag or metric. `path` is a file of etcd.

    A type, field or constant to which a chapter links counts as a function.
    """

    kind: str
    text: str
    path: str = ""

    @property
    def short(self) -> str:
        """A method's name without its receiver, or an error without its package's prefix."""
        is_function = self.kind == "function"
        return self.text.rpartition(".")[2] if is_function else origins.PREFIX.sub("", self.text)


@dataclass(frozen=True)
class Location:
    page: str
    anchor: str
    heading: str


Mention = tuple[Name, Location, float]


def name_of(literal: str, known: Mapping[str, Origin]) -> Name | None:
    """Classifies text that is set as code. Returns None if it belongs in no index of etcd."""
    for kind, pattern in (("flag", FLAG), ("metric", METRIC), ("error", ERROR)):
        if match := pattern.fullmatch(literal):
            return Name(kind, match[1])
    origin = known.get(literal.removesuffix("()"))
    if origin and origin.name:
        return Name("function", origin.name, origin.path)
    if origin or origins.words_in(literal) >= MIN_WORDS:
        return Name("message", literal, origin.path if origin else "")
    return None


def _ancestors(node: nodes.Node) -> Iterator[nodes.Element]:
    while node := node.parent:
        yield node


def location_of(page: str, node: nodes.Node) -> Location:
    """Returns the innermost section around a node. The page's top section needs no anchor."""
    sections = [one for one in _ancestors(node) if isinstance(one, nodes.section)]
    enclosing = {id(one) for one in (node, *_ancestors(node))}
    for anchors, heading, content in divided(sections[0])[1:] if sections else ():
        if any(id(part) in enclosing for part in content):
            return Location(page, anchors[0], heading)
    anchor = sections[0]["ids"][0] if len(sections) > 1 else ""
    return Location(page, anchor, sections[0][0].astext() if sections else "")


def _linked_names(literal: nodes.literal, known: Mapping[str, Origin]) -> list[Name]:
    """The names in a link to etcd's source."""
    link = links.from_url(literal.parent.get("refuri", ""))
    found = []
    for text in literal.astext().replace("()", "").split(", ") if link else ():
        assert link
        if _is_in_call_path(literal):
            found.append(Name("function", text, link.path))
        elif origin := known.get(origins.key(text, link)):
            found.append(Name("function", origin.name, origin.path))
        elif not re.search(r"/|\.(go|proto|tla|txt|md|cfg|sh)$", text):
            plain = name_of(text, {})
            found.append(plain or Name("function", text, link.path))
    return found


def _is_in_call_path(node: nodes.Node) -> bool:
    return any("b-walk" in parent["classes"] for parent in _ancestors(node))


def _is_only_on_slide(node: nodes.Node) -> bool:
    return any("on-slide" in parent["classes"] for parent in _ancestors(node))


def _is_about_our_code(literal: nodes.literal, anchors: set[str]) -> bool:
    """Whether a name is in the section "Build it", or in a step's text about our code. A step may
    also describe etcd, but those paragraphs link to etcd's source or are in a block "In etcd"."""
    if any("in_etcd" in parent for parent in _ancestors(literal)):
        return False
    if "build-it" in anchors:
        return True
    targets = (link.get("refuri", "") for link in literal.parent.findall(nodes.reference))
    is_step = any(anchor.startswith("step-") for anchor in anchors)
    return is_step and not any(map(links.from_url, targets))


def _opens_sentence(literal: nodes.literal) -> bool:
    node = literal.parent if isinstance(literal.parent, nodes.reference) else literal
    before = "".join(part.astext() for part in node.parent.children[: node.parent.index(node)])
    return before.rstrip()[-1:] in ("", ".", "。") and not _is_in_call_path(literal)


def mentions(page: str, doctree: nodes.document, known: Mapping[str, Origin]) -> list[Mention]:
    literals = [one for one in doctree.findall(nodes.literal) if not _is_only_on_slide(one)]
    linked = [_linked_names(literal, known) for literal in literals]
    # An unlinked name refers to the same symbol as the chapter's links with that name.
    linked_by_text = {text: n for names in linked for n in names for text in (n.short, n.text)}
    found: list[Mention] = []
    for literal, names in zip(literals, linked, strict=True):
        sections = [one for one in _ancestors(literal) if isinstance(one, nodes.section)]
        if not sections:
            continue
        anchors = {section["ids"][0] for section in sections}
        weight = IN_CALL_PATH if _is_in_call_path(literal) else LINKED
        if not names:
            text = " ".join(literal.astext().split())
            name = linked_by_text.get(text.removesuffix("()")) or name_of(text, known)
            if not name or "xref" in literal["classes"]:
                continue
            names, weight = [name], NAMED
            if name.kind == "function" and _is_about_our_code(literal, anchors):
                if text not in linked_by_text:
                    continue  # one of our functions, which only shares its name with etcd's
                weight = IN_OUR_CODE
        if any("symptom" in parent for parent in _ancestors(literal)):
            pass  # an entry's title and fields begin with a name without explaining it
        elif any(isinstance(parent, nodes.entry) for parent in _ancestors(literal)):
            weight *= IN_TABLE
        elif len(sections) == 1 and any("in_etcd" in parent for parent in _ancestors(literal)):
            weight *= IN_TABLE  # a chapter's first block lists what its steps explain
        elif weight != IN_OUR_CODE and _opens_sentence(literal):
            weight += OPENS_SENTENCE
        location = location_of(page, literal)
        is_review = bool(anchors & REVIEW_SECTIONS)
        # Answers and scenarios in exercises look like messages, so keep only the messages that were
        # found in etcd's source.
        if is_review:
            names = [name for name in names if name.path or name.kind != "message"]
        found += [(name, location, IN_REVIEW if is_review else weight) for name in names]
    return found


def _merged(found: list[Mention]) -> list[Mention]:
    """Gives all spellings of one message the name of the longest."""
    longest: dict[str, Name] = {}
    messages = sorted({name for name, _, _ in found if name.kind == "message"})
    for name in sorted(messages, key=lambda name: len(name.text)):
        longest[name.short] = name
    return [(longest[n.short] if n.kind == "message" else n, at, w) for n, at, w in found]


def _topic_share(flag: str, location: Location) -> float:
    """The share of a flag's words in a section's address, which is English in every edition."""
    wanted = flag.strip("-").split("-")
    address = re.split("[/-]", f"{location.page}-{location.anchor}")
    return sum(word in address or f"{word}s" in address for word in wanted) / len(wanted)


def ranked(found: list[Mention], terms: Mapping[str, set[str]]) -> dict[Name, list[Location]]:
    """Each name's best section in every page that uses it, the best page first.

    Of two equal candidates, the earlier in `found` wins.
    """
    weights: defaultdict[Name, dict[Location, float]] = defaultdict(lambda: defaultdict(float))
    for name, location, weight in _merged(found):
        weights[name][location] += weight
    result = {}
    for name, sections in weights.items():
        best: dict[str, Location] = {}
        total: defaultdict[str, float] = defaultdict(float)
        for location in sections:
            if name.kind == "flag":
                # Many chapters mention a flag in passing, so only a page's best section counts.
                sections[location] += ON_TOPIC * _topic_share(name.text, location)
                total[location.page] = max(total[location.page], sections[location])
            else:
                total[location.page] += sections[location]
            if sections[location] > sections[best.setdefault(location.page, location)]:
                best[location.page] = location
        for page in total:
            total[page] += SUBJECT * (name.short.lower().lstrip("-") in terms.get(page, ()))
        result[name] = [best[page] for page in sorted(total, key=lambda page: -total[page])]
    return result


def with_symptoms_first(
    index: dict[Name, list[Location]], owners: list[symptoms.Entry]
) -> dict[Name, list[Location]]:
    """Leads each message to its entry in Symptoms, even if a chapter quotes only a part of it."""
    spellings = [(spelling(message), entry) for entry in owners for message in entry.messages]
    for name in (name for name in index if name.kind == "message"):
        text = spelling(name.text)
        found = {entry for whole, entry in spellings if text == whole}
        if not found and origins.words_in(name.short) >= MIN_WORDS:
            found = {entry for whole, entry in spellings if text in whole}
        if len(found) == 1:
            (entry,) = found
            others = [location for location in index[name] if location.page != entry.page]
            index[name] = [Location(entry.page, entry.anchor, "".join(entry.title)), *others]
    return index


def entries(env: Any, all_flags: bool = False) -> dict[Name, list[Location]]:
    """The index of the chapters that this build has read. The manual's sections also compete for
    a flag. `all_flags` adds the flags that no chapter mentions."""
    pages = [chapter.page.removesuffix(".rst") for chapter in base.history().story.chapters]
    metadata = {page: env.metadata[page] for page in pages if page in env.metadata}
    found = [mention for one in metadata.values() for mention in one.get("etcd_mentions", ())]
    manual = [m for page in sorted(env.metadata) for m in env.metadata[page].get("flags", ())]
    if FLAGS_PAGE in env.found_docs:
        for flag in flags.flags(Path(env.srcdir)):
            row = Location(FLAGS_PAGE, f"{flag.status}-flags", "")
            # The row of any other flag says why we lack it, and not what it does.
            weight = IN_FLAG_LIST if flag.status == "implemented" else 0.9 * NAMED
            manual.append((Name("flag", f"--{flag.name}"), row, weight))
    used = {name for name, _, _ in found}
    found += [mention for mention in manual if all_flags or mention[0] in used]
    index = ranked(found, {page: one.get("etcd_terms", set()) for page, one in metadata.items()})
    return with_symptoms_first(index, symptoms.entries(env))


def _collect(app: Sphinx, doctree: nodes.document) -> None:
    page = app.env.docname
    if base.chapter_of(page):
        base.note_files(app.env, origins.RECORD)
        terms = {
            t.lower().lstrip("-")
            for box in doctree.findall(nodes.container)
            for t in box.get("terms", ())
        }
        found = mentions(page, doctree, origins.recorded(Path(app.srcdir)))
        app.env.metadata[page].update(etcd_mentions=found, etcd_terms=terms)
    elif "tasks" in app.env.metadata[page] and page != MESSAGES_PAGE:
        found = mentions(page, doctree, {})
        app.env.metadata[page]["flags"] = [one for one in found if one[0].kind == "flag"]


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", _collect, priority=900)
