"""Tests that the sidebar marks the current page and its ancestors."""

from bs4 import BeautifulSoup
from furo.navigation import get_navigation_tree

from bookext.sidebar import marked, without_api_pages

LINK = '<a class="reference internal" href="{}">{}</a>'
TREE = get_navigation_tree(
    f'<ul><li class="toctree-l1">{LINK.format("one.html", "One")}</li>'
    f'<li class="toctree-l1">{LINK.format("two.html", "Two")}'
    f'<ul><li class="toctree-l2">{LINK.format("two/a.html", "A")}</li></ul></li></ul>'
)


def is_expanded(tree):
    return BeautifulSoup(tree, "html.parser").select_one(".toctree-checkbox").has_attr("checked")


def test_a_page_and_its_ancestors_are_marked():
    tree = marked(TREE, "two/a.html")
    assert '<ul class="current"><li class="toctree-l1"><a' in tree
    assert '<li class="toctree-l1 current has-children"><a' in tree
    assert is_expanded(tree)
    assert '<li class="toctree-l2 current current-page"><a class="current reference' in tree
    assert tree.count('href="#"') == 1 and 'href="two.html"' in tree


def test_a_page_with_children_is_expanded():
    tree = marked(TREE, "two.html")
    assert '<li class="toctree-l1 current has-children current-page">' in tree
    assert is_expanded(tree)
    assert 'class="toctree-l2"' in tree


def test_other_branches_stay_collapsed():
    assert not is_expanded(marked(TREE, "one.html"))


def test_a_page_that_is_not_in_the_tree_changes_nothing():
    assert marked(TREE, "three.html") == TREE


def test_only_api_pages_list_the_api_pages():
    tree = TREE.replace("two/a.html", "../docs/reference/api/module-raft.html")
    pruned = without_api_pages(tree, "chapters")
    assert "module-raft" not in pruned and pruned.count("<ul>") == 1
    assert "current-page" in marked(pruned, "two.html")
    assert without_api_pages(TREE, "docs/reference/api") == TREE
