"""Generates seeded variants of the Predict exercise about performance."""

from book.grading.inputs.texts import VariantTexts


def vary_which_fsync(texts: VariantTexts) -> None:
    """Four puts arrive during the first fsync, so that the second batch is always full."""
    sync_time, put_time = 10 * texts.number(10, 20), 5 * texts.number(1, 4)
    during_first = sorted(texts.pick(range(5, 100, 5), 4))
    arrivals = [0, *during_first, 10 * texts.number(15, 40), 10 * texts.number(90, 99)]
    model = f"{{.syncTime = {sync_time}, .putTime = {put_time}, .maxBatch = 3}}"
    texts.main([f"play({model}, {{{', '.join(map(str, arrivals))}}});"])
    texts.blanks = r"(?<=acknowledged at )\d+$"


RECIPES = {"performance/which-fsync": vary_which_fsync}
