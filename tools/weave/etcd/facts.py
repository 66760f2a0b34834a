"""The checkable statements that a page makes about etcd's source, and the list of verified ones.

The check `etcd-names` verifies facts against the source and records them in RECORD. With that file,
a machine without Go or a network still detects a fact that has never been verified.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path

from docutils import nodes

from weave.errors import WeaveError
from weave.etcd import links, listing, walk
from weave.pages import rst

RECORD = "chapters/etcd-facts.txt"
REWRITE = "./book test --only etcd-names --rewrite"
TEST = re.compile(r"\bTest[A-Z]\w*")
HEADER = [
    f"# Verified against these commits. Do not edit; run {REWRITE}",
    *(f"# {one.name} {one.commit}" for one in links.PINNED.values()),
]


@dataclass(frozen=True)
class Fact:
    """A statement about etcd's source. `words` is one of these tuples:

    link TARGET NAME…            the file or its lines exist and contain the names
    function TARGET NAME         the line is inside the function of this name
    call TARGET NAME CALLEE FILE that function calls CALLEE of FILE, perhaps through an interface
    call TARGET NAME VALUE       that function calls a value with this name
    message TARGET TEXT          the lines' strings or errors contain the fixed parts of TEXT
    test NAME                    either repository has a test whose name starts like this
    test NAME FOLDER             the package in this folder has a test of exactly this name
    name NAME                    the identifier occurs in the source
    """

    words: tuple[str, ...]
    file: str
    line: int

    def __str__(self) -> str:
        return " ".join(self.words)


def page_facts(page: rst.Page, file: str) -> Iterator[Fact]:
    """The facts in a page's links, listings, walks and test names. Raises for bad syntax."""
    for role in page.roles:
        if role.name == "etcd":
            try:
                link = links.parse(role.target)
            except WeaveError as error:
                raise error.at(file, role.line) from None
            yield Fact(("link", str(link), *links.names(role.title)), file, role.line)
    for directive in page.directives:
        if directive.name == "etcd-function":
            name, _, target = " ".join(directive.argument.split()).partition(" ")
            yield Fact(("function", target, name), file, directive.line)
        elif directive.name == "etcd-type":
            name, _, target = " ".join(directive.argument.split()).partition(" ")
            yield Fact(("link", target, name), file, directive.line)
        elif directive.name == "etcd-tests":
            try:
                folder, names = tests_in(directive.argument)
            except WeaveError as error:
                raise error.at(file, directive.line) from None
            yield from (Fact(("test", name, folder), file, directive.line) for name in names)
        elif directive.name == "etcd-source":
            try:
                shown = listing.parse(directive.argument, directive.options.get("without", ""))
            except WeaveError as error:
                raise error.at(file, directive.line) from None
            target = str(shown.link)
            words = ("function", target, shown.function) if shown.function else ("link", target)
            yield Fact(words, file, directive.line)
        elif directive.name == "symptom":
            yield from _messages(directive, file)
    for literal in page.literals:
        for name in TEST.findall(literal.text):
            yield Fact(("test", name), file, literal.line)
    for step in steps(page):
        yield Fact(("function", str(step.link), step.function), file, step.line)
        if caller := step.caller:
            callee = [step.via] if step.via else [step.function, step.link.path]
            yield Fact(("call", str(caller.link), caller.function, *callee), file, step.line)


def tests_in(argument: str) -> tuple[str, list[str]]:
    """Parses the argument of `etcd-tests`: a package's folder, and the names of its tests."""
    folder, *names = argument.split() or [""]
    if not names or not all(re.fullmatch(r"Test\w+", name) for name in names):
        remedy = "write FOLDER TestOne TestTwo, with . for the root of the Raft library"
        raise WeaveError("", None, f"`{argument}` is not a folder and its tests", remedy)
    return folder, names


def with_source(paragraph: nodes.Element) -> Iterator[tuple[str, nodes.Node | None]]:
    """Yields each code that parentheses directly follow, and the link that opens them, if any."""
    for code, after, link in zip_longest(paragraph, paragraph[1:], paragraph[2:]):
        if isinstance(code, nodes.literal) and after and re.match(r"\s\(", after.astext()):
            yield " ".join(code.astext().split()), link if len(after) == 2 else None


def _messages(entry: rst.Directive, file: str) -> Iterator[Fact]:
    """Yields a fact for each message that is directly followed by a link in parentheses."""
    for paragraph in entry.body().findall(nodes.paragraph):
        line = entry.content_line + paragraph.line - 1
        for text, link in with_source(paragraph):
            # A single word is a metric, a flag or a name.
            if " " in text and link and link.get("role") == "etcd":
                target = links.parse(rst.Role("etcd", link.astext(), file, line).target)
                yield Fact(("message", str(target), text), file, line)


def steps(page: rst.Page) -> Iterator[walk.Step]:
    """The steps of all walks on a page."""
    for directive in page.directives:
        if directive.name == "etcd-walk":
            for leg in walk.parse(directive.content, directive.file, directive.content_line):
                yield from leg.steps


def record_lines(root: Path) -> list[str]:
    path = root / RECORD
    return path.read_text(encoding="utf-8").splitlines() if path.exists() else []


def recorded(root: Path) -> set[str]:
    """The verified facts; none if they were verified against other commits."""
    lines = record_lines(root)
    return set(lines[len(HEADER) :]) if lines[: len(HEADER)] == HEADER else set()


def record(root: Path, verified: Iterable[str]) -> None:
    lines = [*HEADER, *sorted(set(verified))]
    (root / RECORD).write_text("\n".join(lines) + "\n", encoding="utf-8")
