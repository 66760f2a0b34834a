"""Generates seeded variants of the Predict exercise about the simulator."""

from book.grading.inputs.texts import VariantTexts


def vary_which_lists_are_tried(texts: VariantTexts) -> None:
    first, second = sorted(texts.pick(range(8), 2))
    letters = "".join(texts.pick("abcdefghijkmnpqrstuvwxyz", 8))
    texts.replace({'"abcdefgh"': f'"{letters}"', '"cf"': f'"{letters[first]}{letters[second]}"'})
    texts.blanks = r"(?<=: ).+"


RECIPES = {"simulation/which-lists-are-tried": vary_which_lists_are_tried}
