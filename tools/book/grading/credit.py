"""Decides what earns partial credit in a seeded variant of an exercise, and explains the mark."""

import re
from collections.abc import Callable

from book.exercises import judge, solutions
from book.exercises.model import Exercise
from book.grading import variant

FIRST_INDEX = re.compile(r"^\s*add-nodes\b.*?\bindex=(\d+)", re.MULTILINE)
OTHER_VARIANT = (
    "No partial credit: this answer is for a different variant of the exercise. Start from the "
    "answer.txt in this course's handout."
)


def is_for_another_variant(
    exercise: Exercise, files: dict[str, str], passes: Callable[[Exercise], bool]
) -> bool:
    """Whether a failing answer belongs to another seed, or to the public exercise. `passes` grades
    the same answer as an answer to the given variant."""
    if not variant.is_variant(exercise):
        return False
    answer, solution = files[variant.ANSWER], solutions.solution(exercise)[variant.ANSWER]
    patterns = [variant.SEED_LINE]
    if exercise.kind == "predict" or variant.SEED_LINE.search(solution):
        patterns.append(FIRST_INDEX)
    for pattern in patterns:
        given, wanted = set(pattern.findall(answer)), set(pattern.findall(solution))
        if given and wanted and given.isdisjoint(wanted):
            return True
    return any(map(passes, variant.siblings(exercise)))


def public_lines(exercise: Exercise) -> frozenset[str]:
    """The lines of a prediction that the public solution gets right. With `variants = 2` they earn
    no partial credit, because they do not depend on the seed."""
    if exercise.kind != "predict" or not variant.SEED_LINE.search(exercise.text(variant.ANSWER)):
        return frozenset()
    result = judge.judge(exercise, solutions.solution(variant.original(exercise)))
    return frozenset(name for name, right in result.parts.items() if right)


def explain_credit(exercise: Exercise, counts: frozenset[str], result: judge.Verdict) -> str:
    """Returns a sentence that explains the partial credit for a failing prediction."""
    right = sum(result.parts.get(name, False) for name in counts)
    seeded = variant.SEED_LINE.search(exercise.text(variant.ANSWER))
    criterion = "have a blank" + " and differ from the public exercise" * bool(seeded)
    text = f"Partial credit: {right} of the {len(counts)} lines that {criterion} are right."
    if counts and right == len(counts):
        text += " One of them is deducted, because another line is wrong, missing or surplus."
    return text
