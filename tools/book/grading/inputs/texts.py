"""The texts of a Predict exercise while a recipe edits them, and the values that a seed selects."""

import math
import random
import re
from collections.abc import Mapping, Sequence
from typing import TypeVar

from book.common.refusal import Refusal
from book.exercises.model import Exercise

T = TypeVar("T")
PROGRAM, BRIEF, ANSWER = "program.cpp", "brief.rst", "answer.txt"
MARKED = re.compile(r"<(\d+)>")
COLOURS = (
    "amber beige brown coral crimson cyan indigo ivory jade khaki lilac lime magenta maroon mint "
    "navy ochre olive orange peach plum purple ruby rust salmon silver teal violet yellow"
).split()


class VariantTexts:
    """The editable texts of an exercise. Each edit applies to the program, the brief, the starter
    and the hints."""

    def __init__(self, exercise: Exercise, seed: int) -> None:
        self.files = {name: exercise.text(name) for name in (PROGRAM, BRIEF, ANSWER)}
        self.hints = list(exercise.hints)
        # If set, the starter is the program's output with a blank for each match of this pattern.
        self.blanks = ""
        self._id, self._seed = exercise.id, seed
        self._strides = random.Random(exercise.id)
        self._orders = random.Random(f"{exercise.id} {seed}")

    def number(self, low: int, high: int) -> int:
        """A number from `low` to `high`. Consecutive seeds yield each one before any repeats."""
        span = high - low + 1
        stride = self._strides.choice([n for n in range(1, span + 1) if math.gcd(n, span) == 1])
        return low + (self._strides.randrange(span) + self._seed * stride) % span

    def pick(self, pool: Sequence[T], count: int) -> list[T]:
        """Returns `count` distinct items of `pool`. At each position of the result, consecutive
        seeds yield different items."""
        first = self.number(0, len(pool) - 1)
        return [
            pool[(first + at) % len(pool)] for at in self._strides.sample(range(len(pool)), count)
        ]

    def shuffled(self, items: Sequence[T]) -> list[T]:
        return self._orders.sample(list(items), len(items))

    def replace(self, changes: Mapping[str, str]) -> None:
        """Makes all changes at once. Whole words match, whatever white space separates them."""
        phrases = sorted(changes, key=len, reverse=True)
        pattern = re.compile("|".join(f"({_phrase(old)})" for old in phrases))
        unused = set(phrases)

        def changed(found: re.Match[str]) -> str:
            old = phrases[(found.lastindex or 1) - 1]
            unused.discard(old)
            return changes[old]

        self.files = {name: pattern.sub(changed, text) for name, text in self.files.items()}
        self.hints = [pattern.sub(changed, hint) for hint in self.hints]
        if unused:
            raise Refusal(
                f"{self._id} no longer contains `{min(unused)}`, which its variants replace",
                "update its recipe in tools/book/grading/inputs",
            )

    def shift(self, by: int, *phrases: str) -> None:
        """Adds `by` to each number that a phrase marks with angle brackets: `compact(<3>)`."""
        self.replace(
            {
                MARKED.sub(r"\1", phrase): MARKED.sub(lambda n: str(int(n[1]) + by), phrase)
                for phrase in phrases
            }
        )

    def insert_after(self, statement: str, *lines: str) -> None:
        """Adds lines to the function that contains `statement`."""
        self.replace({statement: "\n  ".join([statement, *lines])})

    def main(self, statements: Sequence[str]) -> None:
        """Replaces the body of `main`, which must be the program's last function."""
        before, begin, _ = self.files[PROGRAM].partition("int main() {\n")
        self.files[PROGRAM] = before + begin + "".join(f"  {s}\n" for s in statements) + "}\n"

    def explain(self, sentence: str) -> None:
        """Adds a paragraph to the brief."""
        self.files[BRIEF] += f"\n{sentence}\n"

    def last_hint(self, text: str) -> None:
        """Replaces the third hint, which usually names the original inputs."""
        self.hints[-1] = text


def _phrase(text: str) -> str:
    words = r"\s+".join(map(re.escape, text.split()))
    return r"\b" * text[0].isalnum() + words + r"\b" * text[-1].isalnum()
