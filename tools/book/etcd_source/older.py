"""Compares what the pages name with older releases of etcd, and writes `releases.RECORD`.

Each comparison returns a cell of that file. A wrong verdict misleads more than a missing one, so
the cell is empty in case of doubt. Tested by tools/book/tests/checks/test_etcd_releases.py.
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from difflib import get_close_matches
from functools import cached_property
from pathlib import Path, PurePosixPath

from book.etcd_source import checkouts, go_tokens
from book.etcd_source.source import MESSAGE_TYPE, METRIC, NOT_PROGRAM, STRING, Source
from weave.etcd import facts, links, origins, releases

MIN_OVERLAP = 0.5  # from here on, two functions may be versions of each other
# The files that declare the flags of each program. A shared name counts for the first program.
PROGRAMS = (r"etcd/server/(embed|etcdmain)/config\.go", "etcd/etcdctl/", "etcd/etcdutl/")
FLAG = re.compile(
    r"(?:(?:\bfs|Flags\(\))\.(?:\w*Var|String|Bool)P?\("
    r'(?:[^"()]|\((?:[^()]|\([^()]*\))*\))*|FlagName += )"([a-z0-9-]+)"'
)


@dataclass(frozen=True)
class Function:
    file: PurePosixPath  # starts with the repository's key
    name: str
    first: int
    last: int
    text: str

    @property
    def is_test(self) -> bool:
        return self.file.name.endswith("_test.go")

    @cached_property
    def home(self) -> tuple[str, str]:
        """The package and the name. The Raft library is the same package in both repositories."""
        return re.sub(r"^etcd/raft\b", "raft", str(self.file.parent)), self.name

    @cached_property
    def name_words(self) -> set[str]:
        """The words of the name, without the receiver."""
        return {word.lower() for word in re.findall(".[a-z]*", self.name.rpartition(".")[2])}

    @cached_property
    def words(self) -> set[str]:
        return {token.lower() for token in go_tokens.split(self.text) if len(token) > 2}

    def resembles(self, other: Function) -> bool:
        common = len(self.words & other.words)
        return 2 * common >= MIN_OVERLAP * (len(self.words) + len(other.words))


class Release:
    """The Go files of one release of etcd and of its Raft library."""

    def __init__(self, source: Source) -> None:
        names = {
            path: f"{key}/{path.relative_to(folder)}"
            for key, folder in source.repositories.items()
            for path in folder.rglob("*.go")
            if not path.is_symlink()
        }
        self.functions: dict[str, list[Function]] = {}  # by file
        self.code: dict[str, str] = {}  # without comments, tests and generated files
        for path, declared in source.functions(*names).items():
            file, text = names[path], path.read_text(encoding="utf-8")
            lines, where = text.split("\n"), PurePosixPath(file)
            self.functions[file] = [
                Function(where, f.name, f.first, f.last, "\n".join(lines[f.first - 1 : f.last]))
                for f in declared
            ]
            if not NOT_PROGRAM.search(file):
                self.code[file] = re.sub(r"(?m)^\t*//.*", "", text)
        self.every = [one for found in self.functions.values() for one in found]
        self.strings = {file: "\n".join(STRING.findall(text)) for file, text in self.code.items()}
        self.metrics = {"_".join(parts) for parts in METRIC.findall("".join(self.code.values()))}
        self.flags = [
            set(FLAG.findall("".join(self.code[f] for f in self.code if re.match(program, f))))
            for program in PROGRAMS
        ]

    def mentions(self, *parts: str) -> bool:
        """Whether the strings of one file contain all the parts."""
        return any(all(part in text for part in parts) for text in self.strings.values())


class Comparison:
    def __init__(self, pinned: Release, old: Release) -> None:
        self.pinned, self.old = pinned, old
        homes = {one.home for one in pinned.every}
        self.removed = [one for one in old.every if one.home not in homes]  # or moved, or renamed
        generated = (one.name for one in pinned.every if one.file.name.endswith(".pb.go"))
        self.getters = {name.rpartition(".")[2] for name in generated if ".Get" in name}

    def function(self, new: Function) -> str:
        found = [one for one in self.old.every if one.home == new.home] or [
            one
            for one in self.removed
            if one.name == new.name
            and (one.file.parent.name == new.file.parent.name or one.resembles(new))
        ]
        if len(found) > 1:  # build tags select one of several files
            found = [one for one in found if one.file.name == new.file.name] or found
        if len(found) == 1:
            old = found[0]
            word = go_tokens.compare(new.text, old.text, self.getters)
            return word and f"{word} {links.Link(str(old.file), old.first, old.last)}"
        return "" if found or self._may_be_renamed(new) else "absent"

    def _may_be_renamed(self, new: Function) -> bool:
        nearby = (one for one in self.removed if one.file.parent.name in new.file.parts[-3:])
        return (
            any(one.name_words == new.name_words for one in self.old.every)
            or any(one.name_words & new.name_words for one in nearby if not one.is_test)
            or any(map(new.resembles, self.removed))
        )

    def message(self, text: str, file: str) -> str:
        parts = origins.fixed_parts(MESSAGE_TYPE.sub("…", text))
        pattern = re.compile(".*".join(map(re.escape, parts)))
        formats = list(filter(pattern.search, self.pinned.strings[file].split("\n")))
        namesakes = [s for f, s in self.old.strings.items() if f.endswith(file[file.rindex("/") :])]
        if formats and not self.old.mentions(*parts):
            is_reworded = get_close_matches(formats[0], "\n".join(namesakes).split("\n"), 1, 0.7)
            return "" if is_reworded else "no"
        is_kept = any(map(self.old.mentions, formats)) or any(map(pattern.search, namesakes))
        has_types = all(
            any(name in code for code in self.old.code.values())
            for name in MESSAGE_TYPE.findall(text)
        )
        return "yes" if is_kept and has_types else ""

    def flag(self, name: str) -> str:
        both = zip(self.pinned.flags, self.old.flags, strict=True)
        declared = next(old for new, old in both if name in new)
        if name in declared:
            return "yes"
        if f"experimental-{name}" in declared:
            return "experimental"
        return "" if name == "help" or self.old.mentions(name) else "no"  # a library adds --help

    def metric(self, name: str) -> str:
        if name in self.old.metrics:
            return "yes"
        # The older release may assemble the name in a way that METRIC does not match.
        return "" if self.old.mentions("_".join(name.split("_")[-2:])) else "no"


def _file(path: str) -> str:
    return f"{links.Link(path).repository}/{path}"


def _linked(
    pinned: Release, stated: Iterable[facts.Fact], named: Iterable[origins.Origin]
) -> Iterator[tuple[str, Function]]:
    """Yields the path and function for each link into a function, and for each function's name."""
    targets = {links.parse(f.words[1]) for f in stated if f.words[0] in ("link", "function")}
    places = [(link.path, link.first, "") for link in targets]
    for path, line, name in places + [(one.path, 0, one.name) for one in named]:
        for one in pinned.functions.get(_file(path), ()):
            if one.name == name or one.first <= line <= one.last:
                yield path, one


def rewrite(root: Path, etcd: Source, stated: Iterable[facts.Fact]) -> None:
    """Downloads the older releases once, and records the verdicts. May raise `Unavailable`."""
    sources = [checkouts.pinned(repositories) for repositories in releases.OLDER.values()]
    pinned, named = Release(etcd), origins.recorded(root)
    older = [Comparison(pinned, Release(Source(one, etcd.program))) for one in sources]
    chapters = "".join(page.read_text(encoding="utf-8") for page in root.glob("chapters/*.rst"))
    rows = {}
    for path, function in set(_linked(pinned, stated, named.values())):
        rows[f"function {path} {function.name}"] = [one.function(function) for one in older]
    for text, origin in named.items():
        if not origin.name:
            rows[f"message {text}"] = [one.message(text, _file(origin.path)) for one in older]
    for name in set().union(*pinned.flags) & set(re.findall(r"--([\w-]+)", chapters)):
        rows[f"flag --{name}"] = [one.flag(name) for one in older]
    for name in pinned.metrics & set(re.findall(r"etcd_\w+", chapters)):
        rows[f"metric {name}"] = [one.metric(name) for one in older]
    releases.record(root, rows)
