"""Generates seeded variants of the Predict exercise about linearizability."""

from book.grading.inputs.texts import COLOURS, VariantTexts

READS = ((1, 2), (5, 6), (9, 10), (11, 12), (13, 14), (15, 16), (17, 18), (21, 22))


def vary_what_may_it_return(texts: VariantTexts) -> None:
    colours = texts.pick(COLOURS, 4)
    texts.main([f"probe({call}, {end});" for call, end in texts.shuffled(READS)[:5]])
    texts.replace(dict(zip(("blue", "red", "green", "gold"), colours)))
    texts.blanks = r"(?<=: ).+$"


RECIPES = {"linearizability/what-may-it-return": vary_what_may_it_return}
