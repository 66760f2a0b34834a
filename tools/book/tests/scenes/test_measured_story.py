"""The story of the chapter performance prints figures that a benchmark has saved."""

import re

from book.common.paths import ROOT

REMEDY = "update examples/performance.cpp, and the text around its run two-costs"


def numbers(text):
    return [
        float(word.replace(",", "").replace("'", "")) for word in re.findall(r"\d[\d.,']*", text)
    ]


def test_the_story_has_the_saved_latencies_and_costs():
    table = (ROOT / "chapters/measured/profile.txt").read_text().split("\n\n")[1]
    rows = [numbers(line) for line in table.splitlines()[2:]]
    story = (ROOT / "examples/performance.cpp").read_text()

    latencies = [figure for row in rows for figure in (row[0], round(row[1] * 1000))]
    assert numbers(re.search(r" measured\{(.*?);", story, re.S)[1].replace(",", "")) == latencies, (
        REMEDY
    )
    put = round((rows[-1][4] + rows[-1][5]) / 2)  # two cores share the server's and the load's time
    assert f".syncTime = {latencies[1]} - {put}, .putTime = {put}}}" in story, REMEDY
