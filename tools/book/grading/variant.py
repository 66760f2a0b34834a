"""`seed` in course.toml: predictions and compositions of conversations, with other numbers.

What happens is the same, and what the nodes say is not: last year's answers are wrong. A Fill, a
Hunt and a Kill have no variants: the answer to the first two is the book's own text.
"""

from __future__ import annotations

import re
from collections import defaultdict
from dataclasses import replace
from difflib import SequenceMatcher
from functools import cache
from pathlib import Path

from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.exercises import judge, workspace
from book.exercises.model import SCENARIO, Exercise, Expect
from book.scenes import scenario_files
from book.teaching import variants

PLACE = BUILD / "variants"
ANSWER, BRIEF, SOLUTION = "answer.txt", "brief.rst", "solution.txt"
TRIES = 12  # ways to number the nodes
FORMS = 3  # of a composition, at most
BLANK = "__"
SAYS = "\n----\n"
TOKEN = re.compile(r"\w+|\W")


def of(exercise: Exercise, seed: int) -> Exercise:
    """The exercise as a course with this seed has it: another one only if it is about a
    conversation that a student predicts or writes."""
    if not seed or not exercise.plays:
        return exercise
    if exercise.kind == "compose":
        return _composed(exercise, seed)
    return _predicted(exercise, seed) if exercise.kind == "predict" else exercise


def is_one(exercise: Exercise) -> bool:
    return exercise.path.is_relative_to(PLACE)


def _composed(exercise: Exercise, seed: int) -> Exercise:
    """The same story among other nodes. Its forms take turns."""
    forms = _forms(exercise)
    return forms[seed % len(forms)] if len(forms) > 1 else exercise


@cache
def _forms(exercise: Exercise) -> list[Exercise]:
    """What is expected may depend on the order of nodes, so these are numbers with which the
    solution passes and the starter does not. No solution of one passes for another."""
    known, forms = exercise.text(SOLUTION), [exercise]
    for attempt in range(1, TRIES + 1):
        place = PLACE / f"form{attempt}" / exercise.id
        other = _renamed(exercise, variants.names(known, attempt), place)
        if (
            all(other.expects != form.expects for form in forms)
            and _solves(other, other)
            and other.fails_with in judge.judge(other, workspace.starter(other)).text()
            and not any(_solves(form, other) or _solves(other, form) for form in forms)
        ):
            forms.append(other)
        if len(forms) > FORMS:
            break
    return forms[1:] if len(forms) > 2 else forms


def _solves(one: Exercise, other: Exercise) -> bool:
    return judge.judge(other, {ANSWER: one.text(SOLUTION)}).passed


def _renamed(exercise: Exercise, new: variants.Names, place: Path) -> Exercise:
    texts = {name: variants.conversation(exercise.text(name), new) for name in (SOLUTION, ANSWER)}
    workspace.write(place, texts | {BRIEF: variants.prose(exercise.text(BRIEF), new)})
    expects = (
        Expect(
            name=variants.words(expect.name, new),
            ask=variants.conversation(expect.ask, new),
            finds=variants.pattern(expect.finds, new),
            lacks=variants.pattern(expect.lacks, new),
        )
        for expect in exercise.expects
    )
    fails_with = variants.words(exercise.fails_with, new)
    return replace(_moved(exercise, new, place), fails_with=fails_with, expects=tuple(expects))


def _moved(exercise: Exercise, new: variants.Names, place: Path) -> Exercise:
    return replace(exercise, path=place, hints=tuple(variants.hint(h, new) for h in exercise.hints))


def _predicted(exercise: Exercise, seed: int) -> Exercise:
    known = exercise.text(SCENARIO)
    new = variants.numbers(known, seed)
    player = scenario_files.build_player(exercise.stage)
    played = scenario_files.answered(player, variants.conversation(known, new))
    texts = {
        SCENARIO: played,
        ANSWER: blanked(known, exercise.text(ANSWER), played),
        BRIEF: variants.prose(exercise.text(BRIEF), new),
    }
    if texts[ANSWER].count(BLANK) != exercise.text(ANSWER).count(BLANK):
        raise Refusal(f"the numbers in {exercise.id} cannot be varied", "leave `seed` out")
    place = PLACE / str(seed) / exercise.id
    workspace.write(place, texts)
    return _moved(exercise, new, place)


def blanked(known: str, starter: str, played: str) -> str:
    """The conversation that was played, with blanks where the starter has them."""
    bodies = (text.partition("\n")[2].split("\n\n") for text in (known, starter, played))
    blocks = [_block(*block) for block in zip(*bodies, strict=True)]
    return f"{starter.splitlines()[0]}\n" + "\n\n".join(blocks)


def _block(known: str, starter: str, played: str) -> str:
    """One directive with its answer. Lines that are the same but for numbers have their blanks at
    the same places, whatever their order; where the starter has one blank for all, it stays."""
    old, asked = known.split("\n"), starter.split("\n")
    if len(old) != len(asked):
        return f"{played.partition(SAYS)[0]}{SAYS}{starter.partition(SAYS)[2]}"
    blanks = defaultdict(list)
    for line, blank in zip(old, asked, strict=True):
        blanks[_shape(line)].append((line, blank))
    lines = []
    for line in played.split("\n"):
        same = blanks[_shape(line)]
        lines.append(_with_blanks(line, *same.pop(0)) if same else line)
    return "\n".join(lines)


def _shape(line: str) -> str:
    return re.sub(r"\d+", "#", line)


def _with_blanks(line: str, known: str, asked: str) -> str:
    """The line with blanks for those of its words for which `asked` has one in place of `known`."""
    words, old, new = (TOKEN.findall(text) for text in (line, known, asked))
    for kind, first, last, at, end in reversed(
        SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    ):
        if kind != "equal":
            words[first:last] = new[at:end]
    return "".join(words)
