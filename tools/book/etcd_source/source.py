"""Verifies facts against etcd's source.

Go's parser finds the functions of any file, and its type checker resolves the calls.
"""

import json
import re
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from book.etcd_source import ranges
from book.etcd_source.checkouts import Unavailable
from book.lab.conformance import peers
from weave.etcd import links, origins
from weave.etcd.facts import Fact
from weave.etcd.listing import NOT_CODE
from weave.etcd.names import Declaration, Names

SEARCHED = (".go", ".proto", ".tla", ".txt")  # files in which a name may occur
MESSAGE_TYPE = re.compile(r"\bMsg[A-Z]\w+")  # etcd formats it into a log line
STRING = re.compile(r'"((?:[^"\\\n]|\\.)+)"')
ERROR = re.compile(r'\b(Err\w+) += [\w.]+\(.*?"(.+)"')  # the declaration of an error variable
METRIC = re.compile(r'Namespace: +"(\w+)",\s+Subsystem: +"(\w+)",\s+Name: +"(\w+)",')
NOT_PROGRAM = re.compile(
    r"(_test|\.pb|\.gw)\.go$|(^|/)(mock\w*|testutils?|contrib|tests/framework)/"
)


@dataclass(frozen=True)
class Function:
    name: str
    first: int
    last: int


def parser() -> Path:
    """Builds the Go program that lists a file's functions."""
    if not shutil.which("go"):
        raise Unavailable("Go is not installed")
    program = BUILD / "etcd-source" / "functions"
    folder = Path(__file__).with_name("functions")
    done = process.run(
        ["go", "build", "-buildvcs=false", "-o", program, "."], cwd=folder, env=peers.ENV
    )
    if not done.ok:
        raise RuntimeError(f"cannot build {folder}:\n{done.output}")
    return program


class Source:
    """The repositories, by their keys in `links.PINNED`, the program that `parser` built, and the
    names that the type checker has resolved."""

    def __init__(
        self, repositories: dict[str, Path], program: Path, names: Names | None = None
    ) -> None:
        self.repositories, self.program = repositories, program
        self.names = names or Names((), ())
        self._functions: dict[Path, list[Function]] = {}

    def problem(self, fact: Fact) -> str:
        """Says what is wrong with a fact. Returns an empty string if the fact is true."""
        kind, subject, *names = fact.words
        if kind == "name":
            return "" if subject in self._words else f"neither our code nor etcd has {subject}"
        if kind == "test" and names:
            folder = self.repositories[links.Link(f"{names[0]}/").repository] / names[0]
            exists = any(f"func {subject}(" in _text(path) for path in folder.glob("*_test.go"))
            return "" if exists else f"etcd has no test {subject} in the folder {names[0]}"
        if kind == "test":
            return "" if f"func {subject}" in self._tests else f"etcd has no test {subject}"
        link = links.parse(subject)
        path = self.repositories[link.repository] / link.path
        if not path.is_file():
            return f"etcd has no file {link.path}"
        if kind == "link":
            return _link_problem(path, link, names)
        if kind == "message":
            return self._message_problem(link, names[0])
        return self._function_problem(path, link, *names)

    def programs(self) -> Iterator[tuple[str, str, list[Function]]]:
        """Yields the path, text and functions of each hand-written Go file that is not a test.

        The Raft library comes first, and the server before the clients and tools.
        """
        files = {
            relative: path
            for key, repository in self.repositories.items()
            for path in repository.rglob("*.go")
            if not NOT_PROGRAM.search(relative := path.relative_to(repository).as_posix())
            and links.Link(relative).repository == key
        }
        functions = self.functions(*files.values())
        order = ("", *links.ETCD_FOLDERS)
        for name in sorted(
            files, key=lambda f: (max(i for i, s in enumerate(order) if f.startswith(s)), f)
        ):
            yield name, _text(files[name]), functions[files[name]]

    def _message_problem(self, link: links.Link, message: str) -> str:
        code = re.sub(r'" ?\+\s*"', "", "\n".join(ranges.lines(self.repositories, link)))
        names = set(re.findall(r"\w+", code))
        errors = [text for name, text in self._errors if name in names]
        strings = "\n".join(STRING.findall(code) + errors)
        for part in origins.fixed_parts(MESSAGE_TYPE.sub("…", message)):
            if part not in strings:
                return f"{link} has no `{part}`; link the emitting line, and write … for a value"
        return ""

    def _function_problem(self, path: Path, link: links.Link, name: str, *callee: str) -> str:
        functions = self.functions(path)[path]
        function = next((f for f in functions if f.name == name), None)
        if not function:
            near = [f.name for f in functions if f.name.endswith("." + name.rpartition(".")[2])]
            return f"{link.path} declares no {name}" + (f"; it has {near[0]}" if near else "")
        if not function.first <= link.first <= link.last <= function.last:
            return f"{name} is in lines {function.first} to {function.last}, not at {link}"
        if callee and not self._calls(
            links.Link(link.path, function.first, function.last), *callee
        ):
            return f"{name} does not call {callee[0]} directly"
        return ""

    def _calls(self, caller: links.Link, name: str, path: str = "") -> bool:
        """Whether the lines name the function in `path`, or a method that it implements.

        Without a path, `name` is a value that holds the function. Only the spelling is compared
        in that case, and in tests and tools."""
        callee = self.names.find(path, name)
        if callee and caller.path in self.names.paths:
            # Build tags may select another file of the package, so the file is not compared.
            wanted = set(map(_in_package, (callee, *self.names.implemented_by(callee))))
            return any(
                _in_package(use.written) in wanted and caller.first <= use.line <= caller.last
                for use in self.names.uses_in(caller.path)
            )
        code = NOT_CODE.sub("", "\n".join(ranges.lines(self.repositories, caller)))
        return bool(re.search(rf"\b{name.rpartition('.')[2]}(\[\w+\])?\(", code))

    def functions(self, *paths: Path) -> dict[Path, list[Function]]:
        """Returns the functions of each file. One run of the parser reads all the new files."""
        if new := [path for path in paths if path not in self._functions]:
            done = process.run([self.program, *new])
            if not done.ok:
                raise RuntimeError(f"cannot parse etcd's source:\n{done.output}")
            for name, functions in json.loads(done.output).items():
                self._functions[Path(name)] = [Function(**f) for f in functions]
        return {path: self._functions[path] for path in paths}

    @cached_property
    def _words(self) -> set[str]:
        found: set[str] = set()
        for repository in self.repositories.values():
            for path in repository.rglob("*"):
                if path.suffix in SEARCHED and path.is_file():
                    text = _text(path)
                    found.update(re.findall(r"\w+", f"{path.name} {text}"))
                    found.update(map("_".join, METRIC.findall(text)))
        return found

    @cached_property
    def _errors(self) -> list[tuple[str, str]]:
        """The name and text of each error variable, in whichever package."""
        paths = (path for folder in self.repositories.values() for path in folder.rglob("*.go"))
        return [error for path in paths for error in ERROR.findall(_text(path))]

    @cached_property
    def _tests(self) -> str:
        folders = self.repositories.values()
        return "\n".join(_text(path) for folder in folders for path in folder.rglob("*_test.go"))


def _in_package(declaration: Declaration) -> Path:
    return Path(declaration.path).with_name(declaration.name)


def _text(path: Path) -> str:
    return path.read_text(encoding="utf-8", errors="replace")


def _link_problem(path: Path, link: links.Link, names: list[str]) -> str:
    lines = _text(path).splitlines()
    if link.last > len(lines):
        return f"{link.path} has only {len(lines)} lines"
    target = "\n".join(lines[link.first - 1 : link.last] if link.first else [link.path, *lines])
    for name in names:
        word = re.compile(rf"\b{re.escape(name)}\b")
        if not word.search(target) and not (name.endswith(".go") and link.path.endswith(name)):
            found = [str(n) for n, line in enumerate(lines, 1) if word.search(line)][:6]
            return f"{link} has no {name}" + (f"; see line {', '.join(found)}" if found else "")
    return ""
