"""The reader's copy of an exercise in practice/: what is put there, and what is read from there."""

from __future__ import annotations

from functools import cache
from pathlib import Path

from book.common import saved, terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import migration, steps
from book.exercises.model import CONVERSATION, SCENARIO, Exercise
from weave import story
from weave.cpp.holes import cut
from weave.cpp.symbols import SymbolIndex
from weave.errors import WeaveError
from weave.pages import rst
from weave.trees import emit, symbol_index

BRIEF = "BRIEF.txt"
NAMING = """# When the tests pass, name an invariant that the bug broke.
# Write its name after the colon. The chapter lists the invariants.
broken invariant:
"""
_trees: dict[str, dict[str, str]] = {}


def tree(stage: str) -> dict[str, str]:
    """Every file of a stage's clean tree, by path, but for its README, which is about the whole."""
    if stage not in _trees:
        _trees[stage] = emit.tree(stage, story.load())
        _trees[stage].pop("README.md")
    return dict(_trees[stage])


@cache
def symbols(stage: str) -> SymbolIndex:
    """Where each function of a stage stands."""
    outline = story.load()
    return symbol_index.of(outline.stage(stage), tree(stage), outline)


def starter(exercise: Exercise) -> dict[str, str]:
    """The files that the reader edits, by their path in the workspace."""
    if exercise.step:
        return {steps.SOURCE: steps.starter(exercise)}
    if exercise.kind == "fill":
        return _with_holes(exercise)
    if exercise.kind == "hunt":
        return _with_bugs(exercise) | {"answer.txt": NAMING}
    if exercise.kind == "kill":
        return {"answer.cpp": exercise.written_test("answer.cpp")}
    return {"answer.txt": exercise.text("answer.txt")}


def _with_holes(exercise: Exercise) -> dict[str, str]:
    code = tree(exercise.stage)
    made: dict[str, str] = {}
    try:
        index = symbols(exercise.stage)
        spots = [(index.find(hole.symbol), hole) for hole in exercise.holes]
    except WeaveError as error:
        raise Refusal(f"{exercise.toml}: {error}") from None
    # From the bottom up, so that a cut does not move the lines of the next.
    for symbol, hole in sorted(spots, key=lambda spot: -spot[0].first_line):
        path = str(symbol.file)
        try:
            made[path] = cut(
                made.get(path, code[path]), symbol.first_line, symbol.last_line, hole.body
            )
        except ValueError as error:
            raise Refusal(
                f"{exercise.toml}: cannot remove the body of {hole.symbol}: {error}",
                "name a function's definition",
            ) from None
    return made


def _with_bugs(exercise: Exercise) -> dict[str, str]:
    code = tree(exercise.stage)
    made: dict[str, str] = {}
    for number, bug in enumerate(exercise.bugs, 1):
        made[bug.file] = bug.apply(code | made, f"{exercise.toml}: [[bug]] {number}")
    return made


def companions(exercise: Exercise) -> dict[str, str]:
    """What lies beside them to be read: the brief, the tests or the program."""
    found = {BRIEF: brief(exercise)}
    if exercise.step:
        return found | {steps.HEADER: steps.header()}
    names = ["test.cpp", "program.cpp"]
    if exercise.kind != "predict":
        names += [CONVERSATION, SCENARIO]  # a prediction's is its solution
    for name in names:
        if (exercise.path / name).exists():
            found[name] = exercise.text(name)
    return found


def brief(exercise: Exercise) -> str:
    place = f"step {exercise.step}" if exercise.step else f"{exercise.kind}, stage {exercise.stage}"
    head = (
        f"{exercise.title}\n{'=' * len(exercise.title)}\n"
        f"{exercise.id}: {place}, "
        f"{'★' * exercise.stars}, about {exercise.minutes} minutes\n\n"
    )
    text = rst.plain(exercise.text("brief.rst"))
    if exercise.step:
        text += f"\nThe rules are on the page {steps.page_of(exercise)}; ./book read serves it.\n"
    edit = "".join(f"    {path}\n" for path in starter(exercise))
    return (
        f"{head}{text}\nEdit these files, relative to this directory:\n\n{edit}\nThen run:\n\n    "
        f"./book check {exercise.id}\n    ./book hint {exercise.id}\n"
    )


def write(directory: Path, files: dict[str, str]) -> None:
    for path, text in files.items():
        place = directory / path
        place.parent.mkdir(parents=True, exist_ok=True)
        place.write_text(text, encoding="utf-8")


def keep(path: Path) -> Path | None:
    """Moves a file out of the way, to NAME.bak or NAME.bak2 …; nothing the reader wrote is lost."""
    return path.rename(spare(path)) if path.exists() else None


def spare(path: Path) -> Path:
    """The first of these names that is free."""
    number = 1
    while (
        free := path.with_name(path.name + ".bak" + (str(number) if number > 1 else ""))
    ).exists():
        number += 1
    return free


def readers_files(exercise: Exercise, where: Path | None = None) -> dict[str, str]:
    """Returns the reader's files by their current paths, even if `migrate` has not run yet."""
    where = where or exercise.workspace
    if not where.exists():
        raise Refusal(f"{exercise.id} is not started", f"./book start {exercise.id}")
    found = {}
    for path, stored in answer_paths(exercise, where).items():
        if _is_behind_link(where, stored):
            raise Refusal(
                f"{shown(where / stored)} is a symbolic link that points outside the exercise",
                "replace it with a regular file",
            )
        try:
            text = saved.text((where / stored).read_bytes(), shown(where / stored))
        except FileNotFoundError:
            raise Refusal(
                f"{shown(where / path)} is missing", f"./book reset {exercise.id}"
            ) from None
        found[path] = migration.with_new_includes(exercise.stage, text)
    return found


def apparent_answer(exercise: Exercise) -> dict[str, str]:
    """Returns the files that are named like answers. Unless the reader has added such a file, the
    result equals `readers_files`, which must generate the stage's tree to learn the paths."""
    folder, patterns = exercise.workspace, ("answer.???", steps.SOURCE, "code/**/*.[ch]pp")
    return {
        file.relative_to(folder).as_posix(): saved.text(file.read_bytes(), shown(file))
        for pattern in patterns
        for file in folder.glob(pattern)
    }


def answer_paths(exercise: Exercise, folder: Path) -> dict[str, str]:
    """Returns, for each file of the starter, the path of the reader's version in `folder`."""
    return migration.answer_paths(exercise.stage, folder, starter(exercise))


def _is_behind_link(folder: Path, path: str) -> bool:
    places = [folder / path, *(folder / path).parents]
    return any(place.is_symlink() for place in places if folder in place.parents)


def migrate(exercise: Exercise) -> None:
    """Applies the book's file moves to the exercise's folder in practice/, and reports them."""
    folder, stage = exercise.workspace, exercise.stage
    if not folder.is_dir() or not migration.moves(stage):
        return
    for path, stored in answer_paths(exercise, folder).items():
        old_paths = migration.old_copies(stage, folder, path)
        if any(_is_behind_link(folder, each) for each in (path, *old_paths)):
            continue
        for old in old_paths:
            target = folder / path if old == stored else spare(folder / path)
            target.parent.mkdir(parents=True, exist_ok=True)
            saved.in_any_case(folder / old).replace(target)
            terminal.line(f"The book has moved {old}; your version is now {shown(target)}.")
        if (folder / path).is_file():
            migration.rewrite_includes(stage, folder / path)
    for name, text in companions(exercise).items():
        file = folder / name
        if file.is_file() and migration.mentions_old_path(stage, file.read_text("latin-1")):
            if not migration.has_text(file, text):
                keep(file)
                write(folder, {name: text})


def readers_text(place: Path) -> str:
    """A file of the reader's that may be written anew, and so has to be UTF-8."""
    try:
        text = place.read_text(encoding="utf-8-sig")
    except UnicodeDecodeError:
        text = "\0"
    if "\0" in text:  # every second byte of UTF-16 may be one
        raise Refusal(f"{shown(place)} is not UTF-8 text", "save it as UTF-8")
    return text
