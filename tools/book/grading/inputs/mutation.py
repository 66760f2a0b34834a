"""Generates seeded variants of the Predict exercise about mutation testing."""

from book.grading.inputs.texts import VariantTexts

PROBES = [(test, mutant) for test in ("kFive", "kFour", "kIdle") for mutant in (1, 2, 3, 5, 6)]


def vary_how_far_does_it_get(texts: VariantTexts) -> None:
    """Picks the first of 15 probes separately from the others, so that variants repeat after 210
    (15 times 14) seeds instead of 15."""
    chosen = texts.pick(PROBES, 1)
    chosen += texts.pick([probe for probe in PROBES if probe not in chosen], 5)
    texts.main([f"probe({test}, {mutant});" for test, mutant in chosen])
    texts.blanks = r"(?<=: ).+$"


RECIPES = {"mutation/how-far-does-it-get": vary_how_far_does_it_get}
