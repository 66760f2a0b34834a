"""exercise.toml, read and judged. An exercise is a directory exercises/CHAPTER/NAME, and its id
is CHAPTER/NAME: front-door/one-answer."""

from __future__ import annotations

import re
import tomllib
from dataclasses import dataclass, replace
from functools import lru_cache
from pathlib import Path
from typing import Any

from book.common.paths import EXERCISES, PRACTICE, in_repository
from book.common.refusal import Refusal
from book.exercises import former_ids, releases
from weave import story
from weave.errors import did_you_mean
from weave.pages import exercise_files

FILE = "exercise.toml"
TESTS = "test.cpp"
SCENARIO = "scenario.txt"
CONVERSATION = "conversation.txt"  # what the nodes of a hunt say while the bug is in them
HINTS = 3  # a nudge, where to look, almost
OPENING = "opening.cpp"
WRONG = "wrong.txt"  # a likely wrong answer to a Compose exercise
SEED_FOLDER = re.compile(r"seed-\d+")  # see Exercise.saved_id
EVENING = "evening"  # the folder of the tutorial, whose exercises are of the kind "step"
# For each kind, the files that must stand beside exercise.toml; one of several between bars.
KINDS = {
    "fill": ("brief.rst", "test.cpp|scenario.txt"),
    "hunt": ("brief.rst", "test.cpp|scenario.txt"),
    "kill": ("brief.rst", "answer.cpp", "solution.cpp"),
    "predict": ("brief.rst", "program.cpp|scenario.txt", "answer.txt"),
    "compose": ("brief.rst", "answer.txt", "solution.txt"),
    "step": ("brief.rst",),
}
# What a reader does in each.
ASKS = {
    "fill": "write the function that is missing from the node",
    "hunt": "find and fix the injected bug, and name the invariant that it broke",
    "kill": "write a test that passes on the correct node and fails on each buggy variant",
    "predict": "predict the output of a program or a cluster",
    "compose": "write a scenario, or commands for etcdctl, that produce a given outcome",
    "step": "extend your own small Raft, in the tutorial Raft in an evening",
}
TABLES = {
    "fill": ("hole", "mutant"),
    "hunt": ("bug", "mutant"),
    "kill": ("mutant",),
    "predict": (),
    "compose": ("expect",),
    "step": ("hole", "mutant", "run"),
}
PLAYER = "code/rafttest/scenario_main.cpp"  # what plays a scenario, if the stage has it
KEYS = {
    "title": str,
    "kind": str,
    "stage": str,
    "stars": int,
    "minutes": int,
    "invariant": str,
    "hints": list,
    "fails_with": str,
    "why_it_fails": str,
}
OPTIONAL_KEYS = ("chapter", "explanation", "also_breaks", "task", "varies")
# A step belongs to no stage and no chapter.
STEP_KEYS = {"step": int, "runs": int} | {
    key: kind for key, kind in KEYS.items() if key not in ("stage", "invariant")
}
EVERY_TABLE = ("hole", "bug", "mutant", "expect", "run")


@dataclass(frozen=True)
class Edit:
    """A change planted by exact text: a bug to hunt, or a mutant that a test must kill."""

    file: str
    find: str
    replace: str
    name: str = ""

    def apply(self, tree: dict[str, str], where: str) -> str:
        """The file's text with the change made; its `find` must occur exactly once."""
        if self.file not in tree:
            raise Refusal(
                f"{where}: there is no {self.file} at this stage", did_you_mean(self.file, tree)
            )
        text = tree[self.file]
        if (times := text.count(self.find)) != 1:
            raise Refusal(
                f"{where}: `find` occurs {times} times in {self.file}, not once",
                "copy the text from the file again, with enough context to make it unique",
            )
        return text.replace(self.find, self.replace)


@dataclass(frozen=True)
class Hole:
    symbol: str
    body: str


@dataclass(frozen=True)
class Expect:
    """What must hold of a scenario that a reader wrote: of the whole conversation or, with `ask`,
    of the answer to a directive that is played after it.
    """

    name: str
    ask: str = ""
    finds: str = ""
    lacks: str = ""


@dataclass(frozen=True)
class Run:
    """A failure that a step's page plays: of a mutant, or else of the code before the step."""

    name: str
    mutant: str = ""


@dataclass(frozen=True)
class Exercise:
    path: Path
    id: str
    chapter: str  # whose page lists it; usually the first half of the id
    title: str
    kind: str
    stage: str
    stars: int
    minutes: int
    invariant: str
    hints: tuple[str, ...]
    fails_with: str
    why_it_fails: str
    holes: tuple[Hole, ...]
    bugs: tuple[Edit, ...]
    mutants: tuple[Edit, ...]
    expects: tuple[Expect, ...] = ()
    step: int = 0  # from 1 in the tutorial, and 0 elsewhere
    runs: int = 0  # the number of random schedules that a step must pass
    shown: tuple[Run, ...] = ()
    explanation: tuple[
        str, ...
    ] = ()  # the texts that say why a Predict's or Hunt's answer is right
    also_breaks: tuple[str, ...] = ()  # the other invariants that a Hunt's bug violates
    release: releases.Release | None = None  # if set, the tests of later releases are left out
    task: str = ""  # for a script at the prompt, the class in tools/site/prompt/js/tasks
    varies: tuple[str, ...] = ()  # the words of such an exercise that a seed replaces
    seed: int = 0  # of a variant of such an exercise

    def in_release(self, release: releases.Release) -> Exercise:
        """Returns the exercise with the tests of `release`, or itself if no test is newer."""
        older = replace(self, release=release)
        differs = (self.path / TESTS).is_file() and older.text(TESTS) != self.text(TESTS)
        return older if differs else self

    @property
    def accepted_invariants(self) -> str:
        """The names that a Hunt's answer may give, one per line. Empty for the other kinds."""
        return "\n".join((self.invariant, *self.also_breaks)) if self.kind == "hunt" else ""

    @property
    def plays(self) -> bool:
        """Is it about a scenario file?"""
        return bool(self.expects) or (self.path / SCENARIO).is_file()

    @property
    def saved_id(self) -> str:
        """The name under which a page saves the answer, and its path in the page's zip."""
        return f"seed-{self.seed}/{self.id}" if self.seed else self.id

    @property
    def workspace(self) -> Path:
        return PRACTICE / self.id

    @property
    def points(self) -> int:
        return 10 * self.stars

    def text(self, name: str) -> str:
        text = (self.path / name).read_text(encoding="utf-8")
        return releases.tests_of(self.release, text) if self.release and name == TESTS else text

    def written_test(self, name: str) -> str:
        """The test that a reader of a Kill begins with, or the solution; what both begin with may
        stand in a file of its own."""
        opening = self.path / OPENING
        return (opening.read_text(encoding="utf-8") if opening.is_file() else "") + self.text(name)

    @property
    def toml(self) -> str:
        return in_repository(self.path / FILE)


def _bad(path: Path, key: str, what: str, mend: str) -> Refusal:
    place = in_repository(path / FILE) + (f": `{key}`" if key else "")
    return Refusal(f"{place} {what}", mend)


def _tables(
    path: Path,
    data: dict[str, Any],
    key: str,
    fields: tuple[str, ...],
    optional: tuple[str, ...] = (),
) -> list[dict[str, str]]:
    tables = data.get(key, [])
    if not isinstance(tables, list) or not all(isinstance(t, dict) for t in tables):
        raise _bad(path, key, "is not a list of tables", f"write [[{key}]]")
    for number, table in enumerate(tables, 1):
        for field in fields:
            if not isinstance(table.get(field), str):
                raise _bad(path, key, f"entry {number} lacks `{field}`", f'write {field} = "…"')
        if extra := sorted(set(table) - set(fields) - set(optional)):
            raise _bad(
                path,
                key,
                f"entry {number} has an unknown key `{extra[0]}`",
                did_you_mean(extra[0], fields + optional),
            )
    return tables


@lru_cache(maxsize=1024)  # most commands load all exercises several times
def _parsed(text: str) -> dict[str, Any]:
    return tomllib.loads(text)


def load(path: Path) -> Exercise:
    """One exercise; a Refusal names the file, the key and the mend."""
    try:
        data = _parsed((path / FILE).read_text(encoding="utf-8"))
    except FileNotFoundError:
        raise _bad(path, "", "is missing", "write it, or remove the directory") from None
    except (tomllib.TOMLDecodeError, UnicodeDecodeError) as error:
        raise _bad(path, "", f"is not TOML: {error}", "fix the syntax") from None
    is_step = data.get("kind") == "step"
    keys = STEP_KEYS if is_step else KEYS
    known = tuple(keys) + (() if is_step else OPTIONAL_KEYS) + EVERY_TABLE
    if extra := sorted(set(data) - set(known)):
        raise _bad(path, extra[0], "is unknown", did_you_mean(extra[0], known))
    for key, kind in keys.items():
        if key not in data:
            raise _bad(path, key, "is missing", f"write {key} = <{kind.__name__}>")
        if not isinstance(data[key], kind) or isinstance(data[key], bool):
            raise _bad(
                path, key, f"is not of type {kind.__name__}", f"write {key} = <{kind.__name__}>"
            )
    _refuse_what_does_not_fit(path, data)
    holes = tuple(
        Hole(t["symbol"], t["body"]) for t in _tables(path, data, "hole", ("symbol", "body"))
    )
    edit = ("file", "find", "replace")
    bugs = tuple(
        Edit(t["file"], t["find"], t["replace"])
        for t in _tables(path, data, "bug", edit, ("name",))
    )
    mutants = tuple(
        Edit(t["file"], t["find"], t["replace"], t["name"])
        for t in _tables(path, data, "mutant", ("name", *edit))
    )
    expects = tuple(
        Expect(**t) for t in _tables(path, data, "expect", ("name",), ("ask", "finds", "lacks"))
    )
    return Exercise(
        path,
        f"{path.parent.name}/{path.name}",
        _chapter(path, data),
        data["title"],
        data["kind"],
        data.get("stage", ""),
        data["stars"],
        data["minutes"],
        data.get("invariant", ""),
        tuple(map(story.load().plain, data["hints"])),
        data["fails_with"],
        story.load().plain(data["why_it_fails"]),
        holes,
        bugs,
        mutants,
        expects,
        data.get("step", 0),
        data.get("runs", 0),
        tuple(Run(**t) for t in _tables(path, data, "run", ("name",), ("mutant",))),
        tuple(map(story.load().plain, _explanation(path, data))),
        _also_breaks(path, data),
        task=data.get("task", ""),
        varies=_varies(path, data),
    )


def _explanation(path: Path, data: dict[str, Any]) -> list[str]:
    by_default = {"predict": data["hints"][-1:], "hunt": [data["why_it_fails"], data["hints"][-1]]}
    if "explanation" not in data:
        return by_default.get(data["kind"], [])
    if data["kind"] not in by_default or not isinstance(data["explanation"], str):
        raise _bad(
            path, "explanation", "must be a text, in a predict or a hunt", "fix or remove it"
        )
    return [data["explanation"]]


def _also_breaks(path: Path, data: dict[str, Any]) -> tuple[str, ...]:
    names = data.get("also_breaks", [])
    is_list = isinstance(names, list) and all(isinstance(name, str) for name in names)
    if not is_list or (names and data["kind"] != "hunt"):
        raise _bad(path, "also_breaks", "must be a list of names, in a hunt", "fix or remove it")
    return tuple(names)


def _varies(path: Path, data: dict[str, Any]) -> tuple[str, ...]:
    words = data.get("varies", [])
    are_words = isinstance(words, list) and all(isinstance(w, str) and w.isalnum() for w in words)
    if not are_words or bool(words) != ("task" in data) or (words and data["kind"] != "compose"):
        raise _bad(
            path, "varies", "must be a list of words, beside `task` in a compose", "fix or add it"
        )
    return tuple(words)


def _chapter(path: Path, data: dict[str, Any]) -> str:
    folder, told = path.parent.name, story.load()
    named = data.get("chapter", folder)
    if named == folder:
        return folder
    siblings = [s.slug for c in told.chapters if c.slug == folder for s in told.siblings(c)]
    if named not in siblings:
        remedy = f"write one of {', '.join(siblings)}" if siblings else "remove it"
        raise _bad(path, "chapter", f"is {named}, which shares no stage with {folder}", remedy)
    return str(named)


def _refuse_what_does_not_fit(path: Path, data: dict[str, Any]) -> None:
    kind = data["kind"]
    if kind not in KINDS:
        raise _bad(path, "kind", f'is "{kind}"', "write one of " + ", ".join(KINDS))
    if len(data["hints"]) != HINTS or not all(isinstance(hint, str) for hint in data["hints"]):
        raise _bad(
            path,
            "hints",
            "is not a list of three strings",
            'write hints = ["a nudge", "where to look", "almost"]',
        )
    if not 1 <= data["stars"] <= 5:
        raise _bad(path, "stars", f"is {data['stars']}", "write a number from 1 to 5")
    try:
        re.compile(data["fails_with"])
    except re.error as error:
        raise _bad(
            path,
            "fails_with",
            f"is not a regular expression: {error}",
            "escape ( ) [ ] . * + ? to match them literally",
        ) from None
    names = [stage.name for stage in story.load().stages]
    if kind != "step" and data["stage"] not in names:
        raise _bad(
            path,
            "stage",
            f"names the unknown stage {data['stage']}",
            did_you_mean(data["stage"], names),
        )
    for table in EVERY_TABLE:
        judged = table == "expect" and ("task" in data or (path / "judge.cpp").is_file())
        if table in TABLES[kind] and not data.get(table) and not judged:
            raise _bad(path, table, f'is missing, and kind is "{kind}"', f"add a [[{table}]]")
        if table not in TABLES[kind] and data.get(table):
            raise _bad(path, table, f'has no meaning when kind is "{kind}"', "remove it")
    for files in KINDS[kind]:
        if not any((path / file).is_file() for file in files.split("|")):
            first, *others = files.split("|")
            raise Refusal(
                f'{in_repository(path / first)} is missing, and kind is "{kind}"',
                "write the file" + "".join(f", or {other}" for other in others),
            )
    if (path / CONVERSATION).is_file() and (kind != "hunt" or not (path / SCENARIO).is_file()):
        raise Refusal(
            f"{in_repository(path / CONVERSATION)} is valid only in a hunt exercise that has a "
            f"{SCENARIO}",
            "remove it",
        )
    _refuse_an_unfit_scenario(path, data)


def _refuse_an_unfit_scenario(path: Path, data: dict[str, Any]) -> None:
    if not (data.get("expect") or (path / SCENARIO).is_file()):
        return
    if not story.load().is_alive(PLAYER, data["stage"]):
        raise _bad(
            path,
            "stage",
            f"is {data['stage']}, a stage that cannot run scenarios yet",
            'write stage = "SCENARIO"',
        )
    for expect in data.get("expect", []):
        for key in ("finds", "lacks"):
            try:
                re.compile(expect.get(key, ""))
            except re.error as error:
                raise _bad(
                    path,
                    "expect",
                    f"has a `{key}` that is not a regular expression: {error}",
                    "escape ( ) [ ] . * + ? to match them literally",
                ) from None


def load_all(root: Path = EXERCISES) -> list[Exercise]:
    """Every exercise: the tutorial's steps, then the others by chapter and by stars."""
    found = [load(path.parent) for path in sorted(root.glob(f"*/*/{FILE}"))]
    order = {chapter.slug: chapter.number for chapter in story.load().chapters}
    order[EVENING] = 0
    return sorted(found, key=lambda e: (order.get(e.chapter, len(order)), e.step, e.stars, e.id))


def _at_path(name: str) -> str:
    """The id that a path leads to, from where the reader stands."""
    path = Path(name).resolve()
    for root in (PRACTICE, EXERCISES):
        if path.is_relative_to(root) and len(parts := path.relative_to(root).parts) >= 2:
            return "/".join(parts[:2])
    return ""


def meant(name: str) -> str:
    """What a reader has typed, as an id or a part of one."""
    wanted = (_at_path(name) or name).strip().strip("/")
    wanted = wanted.removeprefix("exercises/").removeprefix("practice/").lower()
    chapter, slash, rest = wanted.partition("/")
    if slash and chapter.isdigit():
        told = story.load()
        found = told.chapter(str(int(chapter)))
        listed = [file.parent for file in exercise_files.for_chapter(told, found)]
        folder = next((path.parent.name for path in listed if path.name == rest), found.slug)
        return f"{folder}/{rest}"
    return former_ids.renamed(wanted)


def find(name: str, all_of_them: list[Exercise] | None = None) -> Exercise:
    """The exercise a reader means: its id, a path to its directory or to a file in there, or its
    name alone if only one has it. Of one that was replaced, its successor."""
    exercises = load_all() if all_of_them is None else all_of_them
    wanted = meant(name)
    # A step needs its whole id, because some steps have the name of a chapter.
    fits = [e for e in exercises if wanted == e.id or (wanted == e.path.name and not e.step)]
    fits = fits or [e for e in exercises if e.id == former_ids.successor(wanted)]
    if len(fits) == 1:
        return fits[0]
    if fits:
        raise Refusal(
            f"several exercises are called {name}", "write one of " + ", ".join(e.id for e in fits)
        )
    _refuse_a_chapter(wanted, exercises)
    known = [e.id for e in exercises] + [e.chapter for e in exercises]
    raise Refusal(
        f"there is no exercise {name}", did_you_mean(wanted, known, "./book list shows them")
    )


def _refuse_a_chapter(wanted: str, exercises: list[Exercise]) -> None:
    if wanted == EVENING:
        names = [e.id for e in exercises if e.step]
        raise Refusal(f"{EVENING} is the tutorial", f"name one of its steps: {', '.join(names)}")
    for chapter in story.load().chapters:
        titles = [title.lower() for title in (chapter.title, *chapter.formerly)]
        if wanted in (chapter.slug, str(chapter.number), *titles):
            names = [e.id for e in exercises if e.chapter == chapter.slug]
            mend = f"name one of its exercises: {', '.join(names)}" if names else "it has none"
            raise Refusal(f"{chapter.slug} is a chapter", mend)
