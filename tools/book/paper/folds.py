"""Decides which of a page's folds are printed, and expands them."""

import re
from collections.abc import Iterable

from book.paper import tree
from book.paper.tree import Element

NAME = re.compile(r"[A-Za-z_]\w+")
COMMENT_OR_INCLUDE = re.compile(r"//.*|#include.*")
# The end of a paragraph that introduces a listing, and the words that point at a fold.
COLONS = (":", "：")
POINTER = re.compile(r"\bfolded\b|折叠")
BOILERPLATE = ("figure.excerpt", "table.b-map", "table.b-supporting")


def omit_boilerplate(page: Element) -> None:
    """Removes the folds that hold only code or lists of files, unless the text depends on them."""
    for fold in tree.select(page, "details.x-rest"):
        if tree.select(fold, "details.x-fold", "dl.chapter-strip"):
            tree.replace(fold, *fold.find("div"))  # its contents have their own titles
    found = [f for f in tree.select(page, "details.x-fold", "details.fold") if _is_boilerplate(f)]
    targets = {address[1:] for address in page.xpath(".//p//a[starts-with(@href, '#')]/@href")}
    unused = [
        fold
        for fold in found
        if not _is_discussed(fold, found) and targets.isdisjoint(fold.xpath(".//@id"))
    ]
    for fold in unused:
        fold.drop_tree()


def _is_boilerplate(fold: Element) -> bool:
    if tree.select(fold, ".x-prose"):
        return False
    routine = tree.select(fold, *BOILERPLATE)
    content = fold.xpath(".//*[self::p or self::pre or self::table or self::svg]")
    return bool(routine) and all({part, *part.iterancestors()} & set(routine) for part in content)


def _is_discussed(fold: Element, boilerplate: list[Element]) -> bool:
    """Whether the paragraph before the fold introduces it, or a paragraph beside it uses a name
    that is in the fold and not in the nearest printed excerpts."""
    before, after = (
        [one for one in fold.itersiblings("*", preceding=side) if one not in boilerplate]
        for side in (True, False)
    )
    if all(one.tag in ("h2", "h3", "span") for one in before + after):
        return True  # the section would be empty
    if before and before[0].tag == "p" and before[0].getnext() is fold:
        lead = tree.text(before[0])
        if POINTER.search(lead) or (lead.endswith(COLONS) and not _excerpts(after[:1])):
            return True
    beside = [one for one in before[:1] + after[:1] if one.tag in ("p", "ul", "ol")]
    used = _names(code for one in beside for code in one.iter("code"))
    printed = _excerpts(before)[:1] + _excerpts(after)[:1]
    shown = _names(line for one in printed for line in tree.select(one, ".x-line"))
    return bool((used - shown) & _names(tree.select(fold, "ins.x-line")))


def _excerpts(elements: list[Element]) -> list[Element]:
    return [one for one in elements if one.find_class("excerpt")]


def _names(code: Iterable[Element]) -> set[str]:
    return {n for one in code for n in NAME.findall(COMMENT_OR_INCLUDE.sub("", tree.text(one)))}


def expand(page: Element) -> None:
    for fold in tree.select(page, "details"):
        fold.tag = "div"
        fold.set("class", "fold in-etcd" if "b-in-etcd" in fold.classes else "fold")
        title = fold.find("summary")
        title.tag = "p"
        title.set("class", "fold-title")
        if tree.text(title) in map(tree.text, tree.select(fold, "caption")):
            title.drop_tree()
