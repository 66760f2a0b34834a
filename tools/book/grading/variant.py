"""Generates variants of Predict and Compose exercises, as `seed` and `variants` in course.toml
select.

`variants = 1`, the default, renumbers scenarios, and must keep producing the same sheets.
`variants = 2` also varies the programs of predictions and the log indexes of compositions. Both
vary the exercises at the prompt. A Fill, a Hunt and a Kill have no variants: the answer to the
first two is the book's own text.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from difflib import SequenceMatcher
from functools import cache
from pathlib import Path

from book.common.paths import BUILD, EXERCISES
from book.common.refusal import Refusal
from book.exercises import judge, model, scripts, workspace
from book.exercises.checker import CheckerFailed
from book.exercises.model import SCENARIO, Exercise, Expect
from book.grading import program_variant
from book.scenes import scenario_files
from book.teaching import variants
from weave.files import write_if_changed
from weave.locks import exclusive

VARIANTS_DIR = BUILD / "variants"
ANSWER, BRIEF, SOLUTION = "answer.txt", "brief.rst", "solution.txt"
TRIES = 12  # the number of node renumberings to try
FORMS = 3  # the maximum number of renumberings of a Compose exercise
BLANK = "__"
OUTPUT_SEPARATOR = "\n----\n"
TOKEN = re.compile(r"\w+|\W")
VERSIONS = (1, 2)  # the values of `variants`
SEED_LINE = re.compile(r"^# Variant (\d+)\b", re.MULTILINE)  # marks a file of version 2
MAX_NAMED_SEEDS = 3  # that are tried for one answer
# Each log index in a Compose exercise gets one of this many prefixes: 12 becomes 112 to 9712.
PREFIXES = 97
# Where a two-digit log index starts in the regular expression of an [[expect]].
INDEX_IN_PATTERN = re.compile(r"(?<![\w-])(?=[12]\d\b|1\[2-9\]|\[2-9\]\\d)")


def for_seed(exercise: Exercise, seed: int, version: int = 1) -> Exercise:
    """The exercise for a course with this `seed` and this value of `variants`. An exercise without
    variants is returned as it is."""
    if seed and exercise.task:
        return _script(replace(exercise, seed=seed))
    if seed and version > 1 and (exercise.kind == "predict" or exercise.expects):
        return _second_version(exercise, seed)
    if not seed or not exercise.plays:
        return exercise
    if exercise.kind == "compose":
        return _composed(exercise, seed)
    return _predicted(exercise, seed) if exercise.kind == "predict" else exercise


def is_variant(exercise: Exercise) -> bool:
    return exercise.path.is_relative_to(VARIANTS_DIR)


def original(exercise: Exercise) -> Exercise:
    """The public exercise of which this is a variant."""
    return model.load(EXERCISES / exercise.id)


def siblings(exercise: Exercise) -> list[Exercise]:
    """Returns the public exercise and, for a Compose exercise with `variants = 1`, the renumberings
    that other seeds get."""
    public = original(exercise)
    cycles = exercise.expects and not SEED_LINE.search(exercise.text(ANSWER))
    return [
        each
        for each in dict.fromkeys([public, *(_forms(public) if cycles else [])])
        if each != exercise
    ]


def seed_of(exercise: Exercise) -> int:
    """The seed that the exercise's starter names, or 0."""
    found = is_variant(exercise) and SEED_LINE.search(exercise.text(ANSWER))
    return int(found[1]) if found else exercise.seed


def named_in(exercise: Exercise, answer: str) -> Iterator[tuple[int, Exercise]]:
    """Yields the other variants that an answer names, each with its seed. A script for the prompt
    also names a seed in its keys, and may be for the public version, whose seed is 0."""
    named = SEED_LINE.findall(answer)
    if exercise.task:
        named = re.findall(rf"\b(?:{'|'.join(exercise.varies)})_(\d+)\b", answer) + named
    own = seed_of(exercise)
    numbers = dict.fromkeys(int(digits) for digits in named if len(digits) <= 15)
    seeds = [seed for seed in numbers if seed not in (0, own)][:MAX_NAMED_SEEDS]
    if exercise.task:
        yield from ((seed, replace(exercise, seed=seed)) for seed in [*seeds, 0] if seed != own)
        return
    for seed in seeds:
        try:
            with exclusive(VARIANTS_DIR / "named.lock"):
                other = for_seed(original(exercise), seed, version=2)
        except CheckerFailed:
            raise
        except Refusal:  # no course can have handed out this variant
            continue
        if is_variant(other):
            yield seed, other


def _write(folder: Path, texts: dict[str, str]) -> None:
    """Leaves unchanged files alone, because the grader's other threads may be reading them."""
    for name, text in texts.items():
        write_if_changed(folder / name, text)


def _script(exercise: Exercise) -> Exercise:
    """Returns an exercise at the prompt with the keys and values of its seed."""
    answers = [exercise.text(name) for name in (ANSWER, SOLUTION)]
    *hints, brief, starter, solution = scripts.varied(
        exercise, [*exercise.hints, exercise.text(BRIEF)], answers
    )
    folder = VARIANTS_DIR / exercise.saved_id
    _write(folder, {BRIEF: brief, ANSWER: starter, SOLUTION: solution})
    return replace(exercise, path=folder, hints=tuple(hints))


def _second_version(exercise: Exercise, seed: int) -> Exercise:
    if not exercise.plays:
        texts, hints = program_variant.generate(exercise, seed)
        other = replace(exercise, hints=hints)
    elif exercise.expects:
        other = _with_other_indexes(_composed(exercise, seed), seed)
        texts = {name: other.text(name) for name in (SOLUTION, ANSWER, BRIEF)}
    else:
        other = _predicted(exercise, seed)
        texts = {name: other.text(name) for name in (SCENARIO, ANSWER, BRIEF)}
    for name in texts.keys() & {ANSWER, SOLUTION, SCENARIO}:
        texts[name] = f"# Variant {seed}\n{texts[name]}"
    folder = VARIANTS_DIR / f"{seed}-v2" / exercise.id
    _write(folder, texts)
    return replace(other, path=folder)


def _with_other_indexes(exercise: Exercise, seed: int) -> Exercise:
    """Returns a variant of a Compose exercise whose logs must start at an index that the seed
    selects. Each index gets the same leading digits, so a pattern such as 1[2-9] is adapted by
    prepending those digits."""
    prefix = str(1 + seed % PREFIXES)
    new = {str(index): f"{prefix}{index}" for index in variants.INDEXES}
    first = new[str(variants.INDEXES[0])]
    folder = VARIANTS_DIR / f"{seed}-indexes" / exercise.id
    other = _renamed(exercise, new, folder)
    required = f"\nKeep ``index={first}`` in the starter's ``add-nodes`` command.\n"
    _write(folder, {BRIEF: variants.words(exercise.text(BRIEF), new) + required})
    expects = [
        replace(
            expect,
            finds=INDEX_IN_PATTERN.sub(prefix, expect.finds),
            lacks=INDEX_IN_PATTERN.sub(prefix, expect.lacks),
        )
        for expect in other.expects
    ]
    starts = Expect(f"add-nodes has index={first}", finds=rf"^add-nodes .*\bindex={first}\b")
    return replace(other, expects=(*expects, starts))


def _composed(exercise: Exercise, seed: int) -> Exercise:
    """Returns a Compose exercise with renumbered nodes. Consecutive seeds cycle through the
    renumberings from `_forms`."""
    forms = _forms(exercise)
    return forms[seed % len(forms)] if len(forms) > 1 else exercise


@cache
def _forms(exercise: Exercise) -> list[Exercise]:
    """Returns renumberings with which the solution passes and the starter fails. Not all
    renumberings qualify, because the outcome can depend on the order of nodes. The solution for one
    returned renumbering fails for the others."""
    solution, forms = exercise.text(SOLUTION), [exercise]
    for attempt in range(1, TRIES + 1):
        folder = VARIANTS_DIR / f"form{attempt}" / exercise.id
        other = _renamed(exercise, variants.names(solution, attempt), folder)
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


def _renamed(exercise: Exercise, new: variants.Names, path: Path) -> Exercise:
    texts = {name: variants.scenario(exercise.text(name), new) for name in (SOLUTION, ANSWER)}
    _write(path, texts | {BRIEF: variants.prose(exercise.text(BRIEF), new)})
    expects = (
        Expect(
            name=variants.words(expect.name, new),
            ask=variants.scenario(expect.ask, new),
            finds=variants.pattern(expect.finds, new),
            lacks=variants.pattern(expect.lacks, new),
        )
        for expect in exercise.expects
    )
    fails_with = variants.words(exercise.fails_with, new)
    return replace(_moved(exercise, new, path), fails_with=fails_with, expects=tuple(expects))


def _moved(exercise: Exercise, new: variants.Names, path: Path) -> Exercise:
    return replace(exercise, path=path, hints=tuple(variants.hint(h, new) for h in exercise.hints))


def _predicted(exercise: Exercise, seed: int) -> Exercise:
    scenario = exercise.text(SCENARIO)
    new = variants.numbers(scenario, seed)
    player = scenario_files.build_player(exercise.stage)
    output = scenario_files.with_actual_output(player, variants.scenario(scenario, new))
    texts = {
        SCENARIO: output,
        ANSWER: blanked(scenario, exercise.text(ANSWER), output),
        BRIEF: variants.prose(exercise.text(BRIEF), new),
    }
    if texts[ANSWER].count(BLANK) != exercise.text(ANSWER).count(BLANK):
        raise Refusal(f"the numbers in {exercise.id} cannot be varied", "leave `seed` out")
    folder = VARIANTS_DIR / str(seed) / exercise.id
    _write(folder, texts)
    return _moved(exercise, new, folder)


def blanked(known: str, starter: str, output: str) -> str:
    """Returns the played scenario, with blanks where the starter has them."""
    bodies = (text.partition("\n")[2].split("\n\n") for text in (known, starter, output))
    blocks = [_block(*block) for block in zip(*bodies, strict=True)]
    return f"{starter.splitlines()[0]}\n" + "\n\n".join(blocks)


def _block(known: str, starter: str, output: str) -> str:
    """Blanks one directive's output. Lines that differ only in numbers get blanks at the same
    places, in any order. If the starter has one blank for the whole output, so does the result."""
    old, starter_lines = known.split("\n"), starter.split("\n")
    if len(old) != len(starter_lines):
        command = output.partition(OUTPUT_SEPARATOR)[0]
        return command + OUTPUT_SEPARATOR + starter.partition(OUTPUT_SEPARATOR)[2]
    blanks = defaultdict(list)
    for line, blank in zip(old, starter_lines, strict=True):
        blanks[_shape(line)].append((line, blank))
    lines = []
    for line in output.split("\n"):
        same = blanks[_shape(line)]
        lines.append(_with_blanks(line, *same.pop(0)) if same else line)
    return "\n".join(lines)


def _shape(line: str) -> str:
    return re.sub(r"\d+", "#", line)


def _with_blanks(line: str, known: str, starter_line: str) -> str:
    """Blanks those words of `line` that `starter_line` has blanked in `known`."""
    words, old, new = (TOKEN.findall(text) for text in (line, known, starter_line))
    for kind, first, last, at, end in reversed(
        SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    ):
        if kind != "equal":
            words[first:last] = new[at:end]
    return "".join(words)
