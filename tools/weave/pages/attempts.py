"""Reads a chapter's attempts: other bodies for functions of its last stage.

An attempt is plausible but wrong, unless it is a *version*, which is correct as far as it goes.

docs/contributing/stories.rst describes the file, and book/scenes/stories.py runs the attempts.
"""

import re
import textwrap
import tomllib
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from weave.cpp import holes
from weave.cpp.symbols import Symbol
from weave.errors import WeaveError, did_you_mean
from weave.pages import log_calls, withheld
from weave.pages.stories import FOLDER
from weave.story import Stage
from weave.trees.history import History

NAME = re.compile(r"[a-z0-9]+(-[a-z0-9]+)*")
ASSERTION = re.compile(r"^ +RAFT_CHECK\(.*?\);$", re.MULTILINE | re.DOTALL)
RETURNS_A_VALUE = re.compile(r"\breturn (?!\{\};)")


@dataclass(frozen=True)
class Attempt:
    name: str
    stage: Stage
    symbol: Symbol
    real: list[str]  # the lines of the book's definition, with its comment
    previous: Attempt | None  # the last attempt or version of the same function
    body: str
    harms: dict[str, str] = field(default_factory=dict)  # by run, a piece of the wrong output
    passes: list[str] = field(default_factory=list)
    requires: list[str] = field(default_factory=list)
    repair: str = ""
    wrong: list[str] = field(default_factory=list)
    overlaps: dict[str, str] = field(default_factory=dict)
    version: bool = False
    together: list[str] = field(default_factory=list)  # versions of other functions
    repaired_by: list[str] = field(default_factory=list)  # pieces of code
    void: bool = False  # the body returns only `{}`, and the page omits that result

    @property
    def active(self) -> str:
        """The names of the bodies that replace the book's in a run, separated by spaces."""
        return " ".join([self.name, *self.together])

    def number_in(self, chapter: list[Attempt]) -> int | None:
        """Counts the wrong attempts at the function. The only one has no number."""
        wrong = [one.name for one in chapter if one.symbol == self.symbol and not one.version]
        return wrong.index(self.name) + 1 if len(wrong) > 1 and not self.version else None

    @property
    def required(self) -> list[str]:
        """The runs and tests that a repair must pass, with those of the earlier attempts."""
        earlier = self.previous.required if self.previous else []
        return list(dict.fromkeys([*self.requires, *earlier]))

    @property
    def tried(self) -> list[str]:
        """What the page runs with a repair: also the harmed runs that it need not pass yet."""
        return list(dict.fromkeys([*self.harms, *self.required])) if self.requires else []

    @property
    def lines(self) -> list[str]:
        """The whole definition. It lacks the book's comment, which describes the book's body."""
        return self._defined_as(self.body).split("\n")

    def as_printed(self, definition: str) -> str:
        """Returns this definition or a repair of it, without a result that a later step needs."""
        if not self.void or RETURNS_A_VALUE.search(definition):
            return definition
        head, brace, body = definition.partition("{\n")
        result = re.split(rf" [\w:]*\b{self.symbol.name}\(", head)[0].strip()
        head = head.replace(result, "void", 1).replace("\n" + " " * len(result), "\n    ")
        body = re.sub(r" *return \{\};\n(?= *\}\s*\Z)", "", body)
        return head + brace + body.replace("return {};", "return;")

    def _defined_as(self, body: str | None) -> str:
        text = re.sub(r"\A(?: *//.*\n)*", "", "\n".join(self.real))
        return text if body is None else holes.cut(text, 1, len(self.real), body)

    def repairs(self, chapter: Sequence[Attempt]) -> list[str]:
        """The definitions without this attempt's harm: its `repair`, and the function's next form.
        They lack log calls and assertions, which repair nothing."""
        following = next((one.body for one in chapter if one.previous is self), None)
        texts = map(self._defined_as, [self.repair, following] if self.repair else [following])
        return [textwrap.dedent(ASSERTION.sub("", log_calls.CALL.sub("", text))) for text in texts]

    def is_repaired_in(self, code: str, chapter: Sequence[Attempt]) -> bool:
        """Whether `code` has the pieces `repaired_by`, or else all the new lines of one repair. A
        repair that only moves or removes lines must be there as a whole."""
        old, wanted = "".join(_bare(self.body)), []
        for lines in (_bare(text[slice(*holes.body(text))]) for text in self.repairs(chapter)):
            wanted.append([line for line in lines if line not in old] or lines)
        choices = [_bare("\n".join(self.repaired_by))] if self.repaired_by else wanted
        shown = "".join(_bare(code))
        return any(all(line in shown for line in lines) for lines in choices)

    def withheld_by(self, tasks: list[withheld.Task], history: History) -> withheld.Task | None:
        return withheld.task_at(tasks, history, self.stage, self.symbol.file, self.symbol.line)


def _bare(code: str) -> list[str]:
    """Returns the lines without comments, whitespace and braces."""
    return [re.sub(r"//.*|[\s{}]", "", line) for line in code.split("\n")]


def file_of(slug: str) -> str:
    return f"{FOLDER}/{slug}.toml"


def of_chapter(history: History, slug: str) -> list[Attempt]:
    """Returns the attempts in the order of their file, which a chapter need not have."""
    path, found = Path(history.root, file_of(slug)), list[Attempt]()
    if not path.exists():
        return []
    stage = history.story.stages_of(slug)[-1]
    try:
        for name, keys in tomllib.loads(path.read_text(encoding="utf-8-sig")).items():
            runs = "passes" if keys.get("version") else "harms"
            if not (NAME.fullmatch(name) and "symbol" in keys and keys.get(runs)):
                raise ValueError(f"[{name}] needs a name like no-check, a symbol and {runs}")
            if keys.get("version") and "requires" in keys:
                raise ValueError(f"[{name}] is a version, so it has nothing to repair")
            if ("requires" in keys) != ("repair" in keys):
                raise ValueError(f"[{name}] needs both requires and repair, or neither")
            if keys.get("void") and RETURNS_A_VALUE.search(keys.get("body", "")):
                raise ValueError(f"[{name}] is void, so it can return only {{}}")
            symbol = history.index(stage).find(keys.pop("symbol"))
            lines = history.text(stage, symbol.file).splitlines()
            real = lines[symbol.first_line - 1 : symbol.last_line]
            previous = next((one for one in reversed(found) if one.symbol == symbol), None)
            found.append(Attempt(name, stage, symbol, real, previous, **keys))
        for one in found:
            _check_together(one, found)
    except (ValueError, TypeError) as error:
        remedy = "see docs/contributing/stories.rst"
        raise WeaveError(file_of(slug), None, str(error), remedy) from None
    return found


def _check_together(attempt: Attempt, known: list[Attempt]) -> None:
    others = {one.symbol for one in known if one.version and one.name in attempt.together}
    if len(others - {attempt.symbol}) != len(attempt.together):
        raise ValueError(f"[{attempt.name}] can run together only with versions of other functions")
    if attempt.together and attempt.requires:
        raise ValueError(f"[{attempt.name}] cannot have both requires and together")


def named(history: History, slug: str, name: str) -> Attempt:
    known = {one.name: one for one in of_chapter(history, slug)}
    if name not in known:
        remedy = did_you_mean(name, known, "add it")
        raise WeaveError(file_of(slug), None, f"there is no attempt {name}", remedy)
    return known[name]
