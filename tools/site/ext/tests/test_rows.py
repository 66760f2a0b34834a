"""Pictures of cells and lanes: positions carry meaning, and a wrong description is explained."""

import copy
import random
from pathlib import Path
from xml.etree import ElementTree

import pytest

from book.common.paths import ROOT
from book.scenes import drawing
from bookext import rows
from weave.pages import words

CELLS = 'kind = "cells"\n[[row]]\n'
FIXED = "indexes = [1, 3]\n" + CELLS
LANES = 'kind = "lanes"\n[[row]]\n'


@pytest.fixture
def draw(tmp_path: Path):
    def narrow_layout(source):
        (tmp_path / "p.toml").write_text(source, encoding="utf-8")
        return ElementTree.fromstring(f"<a>{rows.svg(tmp_path / 'p.toml', 'alt')}</a>")[1]

    return narrow_layout


def test_equal_indexes_line_up_and_equal_terms_share_a_tint(draw):
    svg = draw(CELLS + 'cells = [1, 2, 2]\n[[row]]\nlabel = "long"\nfrom = 2\ncells = ["", 1]')
    first, second, third, below = svg.findall("{*}rect")
    assert below.get("x") == third.get("x") != second.get("x")
    assert below.get("class") == first.get("class") != second.get("class")


def test_fixed_indexes_keep_the_cells_in_place(draw):
    short = draw(FIXED + "cells = [1]")
    long = draw(FIXED + 'label = "a long label"\ncells = [1, 1, 1]\nabove = [{at = 0, text = "m"}]')
    assert short.find("{*}rect").get("x") == long.find("{*}rect").get("x")


def test_a_note_highlights_only_changed_values(draw):
    svg = draw(FIXED + 'note = [{text = "a", value = "1"}, {text = "b", value = "3", was = "2"}]')
    assert {"a 1", "b 2 → 3"} <= {text.text for text in svg.findall("{*}text")}
    assert [rect.get("class") for rect in svg.findall("{*}rect")] == ["f-changed"]


def test_the_legend_explains_an_underline(draw):
    assert "committed" in draw(CELLS + "cells = [1, 1]\ncommit = 1").itertext()
    assert "committed" not in draw(CELLS + "cells = [1, 1]").itertext()


def test_a_chinese_label_breaks_between_words(draw):
    svg = draw(CELLS + 'cells = [1]\nlabel = "已经提交条目"')
    assert {"已经提交", "条目"} <= set(svg.itertext())


def test_time_is_drawn_to_scale(draw):
    svg = draw(LANES + "events = [{at = 10}, {at = 11}, {at = 14}]")
    a, b, c = (float(dot.get("cx")) for dot in svg.findall("{*}circle"))
    assert c - b == pytest.approx(3 * (b - a), abs=0.5)


def test_pointers_to_one_cell_do_not_overlap(draw):
    svg = draw(
        CELLS + 'cells = [1]\nabove = [{at = 1, text = "applied"}, {at = 1, text = "commit"}]'
    )
    x = {text.text: float(text.get("x")) for text in svg.findall("{*}text")}
    assert x["commit"] - x["applied"] > 40


def test_a_wrong_outcome_has_a_sign_besides_its_colour(draw):
    assert not draw(CELLS + "cells = [{term = 1}]").findall("{*}path")
    assert draw(CELLS + 'cells = [{term = 1, look = "bad"}]').findall("{*}path")


def test_only_texts_are_translated_and_they_stay_text(draw):
    class Bracketing:
        def text(self, english, hint):
            return f"<{english}>"

    with words.use_translator(Bracketing()):
        svg = draw(CELLS + 'label = "a"\nstate = "leader"\ncells = ["b", {text = "c"}]')
    assert [text.text for text in svg.findall("{*}text")] == ["<a>", "<b>", "<c>"]


@pytest.mark.parametrize(
    ("source", "cause"),
    [
        ("kind = ", "save it as TOML"),
        ('kind = "log"', "kind must be one of cells, lanes"),
        (CELLS + "cell = [1]", "row 1 has the unknown key cell"),
        (CELLS + 'cells = [{look = "red"}]', "cells 1, look must be one of"),
        (FIXED + "cells = [1, 8]", "two terms share a tint"),
        (FIXED + "cells = [1, 1, 1, 1]", "within the indexes 1 to 3"),
        (FIXED.replace("3", "13") + "cells = [1]", "1 to 12 cells"),
        (CELLS + 'cells = [1]\nnote = [{text = "a"}]', "needs the key indexes"),
        (LANES + "bars = [{from = 1}]", "needs the key to"),
        (LANES + "bars = [{from = 2, to = 1}]", "2 to 1 is empty"),
        ("guides = [{at = 1, rows = [1, 2]}]\n" + CELLS + "cells = [1]", "rows 1 to 1"),
    ],
)
def test_a_wrong_description_names_the_file_and_the_cause(draw, source, cause):
    with pytest.raises(drawing.PictureError, match=f"^p.toml: .*{cause}"):
        draw(source)


def test_damaged_descriptions_are_drawn_or_rejected():
    dice = random.Random(1)
    valid = [rows.request(path, "") for path in sorted(ROOT.glob("diagrams/*.toml"))]
    story = ROOT / "examples" / "replication.json"
    valid += 30 * [rows.request(story, "", "repair")]
    damaged = [copy.deepcopy(dice.choice(valid)) for _ in range(300)]
    for request in damaged:
        part = request["picture"]
        while True:
            key = dice.choice(list(part) if isinstance(part, dict) else range(len(part)))
            if not (isinstance(part[key], dict | list) and part[key]) or dice.random() < 0.1:
                break
            part = part[key]
        part[key] = dice.choice([0, -1, 2.5, "", "x", [], [1], {}, True])
    for drawn in drawing.draw(damaged):
        assert "complaint" in drawn or "NaN" not in drawn["wide"]
