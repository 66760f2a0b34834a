"""The variant of a Predict exercise that is a C++ program, and the check of its recipe."""

import re
from collections.abc import Sequence
from itertools import combinations

from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import acceptance, judge, solutions
from book.exercises.build_tree import BuildTree, Recipe
from book.exercises.model import Exercise
from book.grading import inputs
from book.grading.inputs.texts import ANSWER, PROGRAM, VariantTexts
from book.quiz import predictions
from weave.digests import digest
from weave.files import write_if_changed

OUTPUTS = BUILD / "variants" / "outputs"
CHECKED_SEEDS = range(2026, 2034)
SEPARATOR = "\f"
INCLUDE = re.compile(r"^#include .*\n", re.MULTILINE)


def edited_texts(exercise: Exercise, seed: int) -> VariantTexts:
    """The exercise's texts with the seed's inputs. Compiles nothing."""
    if exercise.id not in inputs.RECIPES:
        raise Refusal(f"{exercise.id} has no variants", "add a recipe in tools/book/grading/inputs")
    texts = VariantTexts(exercise, seed)
    inputs.RECIPES[exercise.id](texts)
    return texts


def generate(exercise: Exercise, seed: int) -> tuple[dict[str, str], tuple[str, ...]]:
    """The files of the variant, including its solution, and its hints."""
    texts = edited_texts(exercise, seed)
    return _completed(texts, _output(exercise, texts.files[PROGRAM])), tuple(texts.hints)


def find_problem(exercise: Exercise, seeds: Sequence[int] = CHECKED_SEEDS) -> str:
    """Returns a problem, or "" if each seed's program runs, fits its starter and has a unique
    output."""
    try:
        variants = [edited_texts(exercise, seed) for seed in seeds]
        printed = outputs(exercise, variants)
        for texts, output in zip(variants, printed, strict=True):
            predictions.blanks(exercise, _completed(texts, output)[ANSWER], output)
    except Refusal as refusal:
        return str(refusal)
    every = zip((0, *seeds), (solutions.predicted(exercise), *printed))
    same = [f"{a} and {b}" for (a, one), (b, other) in combinations(every, 2) if one == other]
    return f"the seeds {same[0]} have the same answer" if same else ""


def outputs(exercise: Exercise, variants: Sequence[VariantTexts]) -> list[str]:
    """Returns the output of each variant. They share one source file, which compiles faster."""
    source = "#include <cstdio>\n" + "".join(INCLUDE.findall(variants[0].files[PROGRAM]))
    calls = ""
    for number, texts in enumerate(variants):
        body = INCLUDE.sub("", texts.files[PROGRAM]).rstrip().removesuffix("}")
        source += f"namespace variant{number} {{\n{body}return 0;\n}}\n}}\n"
        calls += f"variant{number}::main(); std::putchar({ord(SEPARATOR)});\n"
    return _output(exercise, f"{source}int main() {{\n{calls}}}\n").split(SEPARATOR)[:-1]


def _completed(texts: VariantTexts, output: str) -> dict[str, str]:
    files = texts.files | {solutions.PREDICTED: output}
    if texts.blanks:
        comment = files[ANSWER].splitlines(keepends=True)[0]
        files[ANSWER] = comment + re.sub(texts.blanks, "__", output, flags=re.MULTILINE)
    return files


def _output(exercise: Exercise, source: str) -> str:
    """Returns the program's output, cached because every command that loads the course needs it."""
    cache_file = OUTPUTS / digest(acceptance.digest_of(exercise), source)
    if cache_file.is_file():
        return cache_file.read_text(encoding="utf-8")
    tree = BuildTree(exercise)
    remedy = "fix its recipe in tools/book/grading/inputs, or use another `seed`"
    with tree.locked():
        done, program = tree.build(Recipe(source))
        if not done.ok:
            errors = cmake.error_excerpt(done.output)
            raise Refusal(f"the variant of {exercise.id} does not compile:\n{errors}", remedy)
        ran = process.run([program], timeout=judge.LIMIT, errors_too=False)
    if not ran.ok:
        raise Refusal(f"the variant of {exercise.id} did not finish successfully", remedy)
    write_if_changed(cache_file, ran.output)
    return ran.output
