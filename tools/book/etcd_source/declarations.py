"""Finds the files of etcd that declare the functions and messages named in the chapters."""

import posixpath
import re
from collections import defaultdict
from collections.abc import Iterable

from book.etcd_source.source import MESSAGE_TYPE, STRING, Function, Source
from weave.etcd import links, origins
from weave.etcd.origins import Origin
from weave.pages import rst

COMPOUND = re.compile(r"(\w+\.)?\w*[a-z][A-Z]\w*")  # a single word could be anything


class Declarations:
    """The functions and the string literals of etcd's programs and libraries."""

    def __init__(self, etcd: Source) -> None:
        self.functions: defaultdict[str, list[tuple[str, Function]]] = defaultdict(list)
        self.strings: dict[str, str] = {}
        for path, text, functions in etcd.programs():
            self.strings[path] = "\n".join(STRING.findall(text))
            for function in functions:
                self.functions[function.name.rpartition(".")[2]].append((path, function))

    def function(self, written: str, link: links.Link | None = None) -> Origin | None:
        """The one function that a name can mean. The nearest to the link wins."""
        found = self.functions[written.rpartition(".")[2]]
        groups = [[(path, f) for path, f in found if f.name == written and "." in written]]
        if link:
            in_file = [(path, f) for path, f in found if path == link.path]
            folder = posixpath.dirname(link.path)
            groups += [
                [(path, f) for path, f in in_file if f.first <= link.first <= f.last],
                in_file,
                [(path, f) for path, f in found if posixpath.dirname(path) == folder],
            ]
        if COMPOUND.fullmatch(written):
            groups.append(found)
        only = next((group[0] for group in groups if len(group) == 1), None)
        return Origin(only[0], only[1].name) if only else None

    def message(self, written: str) -> Origin | None:
        """The first file with strings that contain every fixed part of the message."""
        parts = origins.fixed_parts(MESSAGE_TYPE.sub("…", written))
        for path, strings in self.strings.items():
            if all(part in strings for part in parts):
                return Origin(path)
        return None

    def find_origins(self, pages: Iterable[rst.Page]) -> dict[str, Origin]:
        found: dict[str, Origin | None] = {}
        for page in pages:
            for role in page.roles:
                title = " ".join(role.title.split())
                if role.name == "etcd" and links.is_code(title):
                    link = links.parse(role.target)
                    for name in title.replace("()", "").split(", "):
                        found[origins.key(name, link)] = self.function(name, link)
            for text in {" ".join(literal.text.split()) for literal in page.literals}:
                if origins.words_in(text) > 1:
                    found[text] = self.message(text)
                elif COMPOUND.fullmatch(name := text.removesuffix("()")):
                    found[name] = self.function(name)
        return {key: origin for key, origin in found.items() if origin}
