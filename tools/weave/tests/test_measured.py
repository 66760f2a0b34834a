"""Measured results as tables and plots."""

import re
from collections import Counter
from html import unescape
from pathlib import Path

import pytest

from weave.pages import measured, measured_html
from weave.pages.measured import Plot, Table

SAVED = sorted((Path(__file__).parents[3] / "chapters" / "measured").glob("*.txt"))
BY_COLUMN = """\
                     etcd 3.4.23          raftetcd
       clients  a second  p99 ms  a second  p99 ms
put      1,000       500     8.0     2,000     1.5
get          1                         400     0.4
1,000,000 keys            628 MB            645 MB"""
BY_LABEL = """\
                              etcd 3.4.23  raftetcd
events a second, 10 watchers           50       100
events a second, 20 watchers           60       300
MB more for 5 leases                    0         0"""


def test_cells_go_under_their_headings_and_empty_columns_are_omitted():
    text = "a caption\nname     wall  Go  met\nlong   1.5 ns   -\nb        2 ns   -  yes"
    rows = [["long", "1.5 ns", ""], ["b", "2 ns", "yes"]]
    assert measured.read(text) == ["a caption", Table(["name", "wall", "met"], rows)]


def plots_of(text):
    [plots] = measured.read(text)
    assert isinstance(plots, list)
    return plots


def test_each_heading_under_the_programs_becomes_a_plot():
    rate, latency, memory = plots_of(BY_COLUMN)
    assert rate.cases == {
        "put, clients: 1,000": {"etcd 3.4.23": "500", "raftetcd": "2,000"},
        "get, clients: 1": {"raftetcd": "400"},
    }
    assert latency.title == "p99 ms" and list(latency.cases) == list(rate.cases)
    assert memory == Plot("1,000,000 keys", {"": {"etcd 3.4.23": "628 MB", "raftetcd": "645 MB"}})


def test_rows_with_the_same_quantity_become_a_plot():
    events, memory = plots_of(BY_LABEL)
    assert (events.title, list(events.cases)) == ("events a second", ["10 watchers", "20 watchers"])
    assert memory.title == "MB more for 5 leases"


def test_bars_are_proportional_within_a_row():
    html = measured_html.view(BY_LABEL)
    assert re.findall(r"width:([\d.]+)%", html) == ["50.0", "100.0", "20.0", "100.0", "0.0", "0.0"]
    assert re.findall(r"(\w+) is better", html) == ["higher", "lower"]


@pytest.mark.parametrize(
    "text",
    [
        "",
        "copied in 0 ms\n1312 MB written",
        "name  wall",
        "1  2\n3  4",
        "name  wall\na cell under both",
        "name  wall\na     1      2",
        BY_COLUMN.replace("2,000", "error"),
        BY_COLUMN.replace("628 MB", "0.6 GB"),
        BY_COLUMN.replace("a second  p99 ms\n", "a second  p50 ms\n"),
        BY_COLUMN.replace("  raftetcd", "raftetcd"),
        BY_LABEL.replace("20 watchers", "10 watchers"),
    ],
)
def test_text_that_is_not_clearly_a_table_stays_text(text):
    assert measured.read(text) == [text] and measured_html.view(text) == ""


@pytest.mark.parametrize("file", SAVED, ids=lambda file: file.stem)
def test_no_number_of_a_saved_result_is_lost(file):
    def numbers(text):
        return Counter(re.findall(r"\d[\d,.]*\d|\d", text))

    text = file.read_text(encoding="utf-8")
    if html := measured_html.view(text):
        shown = unescape(re.sub(r"<[^>]*>", " ", html.replace("<wbr>", "")))
        assert not numbers(text.replace("p99", "")) - numbers(shown)


def test_an_edition_translates_the_headings_and_the_bugs_but_no_other_cell(monkeypatch):
    monkeypatch.setattr(measured_html.words, "text", lambda english, _hint: english.upper())
    html = measured_html.view("planted bug  test\nno fsync     a.b\nno vote      c.d")
    cells = re.findall(r">([^<]+)</t[hd]>", html)
    assert cells == ["PLANTED BUG", "TEST", "NO FSYNC", "a.b", "NO VOTE", "c.d"]
