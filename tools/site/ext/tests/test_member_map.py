"""The map of a whole member."""

import sys
from itertools import combinations, pairwise
from pathlib import Path
from xml.etree import ElementTree

import pytest

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[2] / "tools")]

from bookext import member_layouts, member_map  # noqa: E402
from bookext.member_map import BUILT, CURRENT, LATER  # noqa: E402
from weave import story  # noqa: E402

BOOK = story.load()
LAYOUTS = [member_layouts.WIDE, member_layouts.NARROW]


def up_to(slug):
    slugs = [chapter.slug for chapter in BOOK.chapters]
    return slugs[: slugs.index(slug) + 1]


def test_every_chapter_about_the_server_has_its_components():
    assert set(member_map.SUBJECTS) == {
        c.slug for c in BOOK.chapters if c.part >= member_map.FIRST_PART
    }
    named = member_map.EARLIER_PARTS.union(*member_map.SUBJECTS.values())
    assert named == set(member_map.COMPONENTS)


def test_a_component_is_faded_before_its_chapter_and_highlighted_in_it():
    slugs = ("write-ahead-log", "mvcc", "leases")
    assert [member_map.states(up_to(slug))["store"] for slug in slugs] == [LATER, CURRENT, BUILT]
    assert LATER not in member_map.states(up_to("watch")).values()


def test_both_layouts_show_and_describe_the_states():
    view = ElementTree.fromstring(member_map.figure(up_to("leases"), "m")[0].astext())
    assert len(view) == 2
    for svg in view:
        assert [g.findtext("text") for g in svg.findall(f"g[@class='{CURRENT}']")] == ["Leases"]
        assert svg.findtext("desc").endswith("this chapter: Leases. Not built yet: Watches.")
        assert "fsync" in [text.text for text in svg.iter("text")]


def test_both_layouts_have_the_same_arrows():
    wide, narrow = ([(a.owner, a.label, bool(a.queue_at)) for a in one.arrows] for one in LAYOUTS)
    assert wide == narrow


@pytest.mark.parametrize("layout", LAYOUTS)
def test_no_box_overlaps_another_box_or_an_arrow(layout):
    def overlap(a, b):
        return all(a[i] < b[i] + b[i + 2] and b[i] < a[i] + a[i + 2] for i in (0, 1))

    boxes = layout.boxes.values()
    assert not [pair for pair in combinations(boxes, 2) if overlap(*pair)]
    for arrow in layout.arrows:
        for ends in pairwise(arrow.points):
            (x, y), (right, bottom) = sorted(ends)
            assert x == right or y == bottom
            assert not [box for box in boxes if overlap(box, (x, y, right - x, bottom - y))]
