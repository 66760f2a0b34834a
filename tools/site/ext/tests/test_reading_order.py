"""Tests that the chapters are spread evenly among the other pages."""

from bookext.reading_order import spread


def test_each_fifth_of_the_pages_gets_its_share_of_the_chapters():
    pages = [f"chapters/{n:02}" for n in range(10)] + [f"docs/{n:02}" for n in range(90)]
    order = spread(pages)
    assert sorted(order) == pages
    for start in range(0, 100, 20):
        assert sum(page.startswith("chapters/") for page in order[start : start + 20]) == 2


def test_a_build_of_chapters_alone_or_of_nothing_keeps_its_order():
    assert spread(["chapters/a", "chapters/b"]) == ["chapters/a", "chapters/b"]
    assert spread([]) == []
