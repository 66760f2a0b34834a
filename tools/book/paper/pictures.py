"""Makes SVG pictures self-contained, by turning the rules of picture.css into attributes."""

import copy
import re
from typing import Any

from book.paper import sheets, tree
from book.paper.edition import Edition
from book.paper.tree import Element

PAINT = re.compile(r"(fill|stroke)(-.*)?|color|opacity|paint-order|font-(family|size|style|weight)")
# The HTML parser lower-cases these attributes, but SVG is case-sensitive.
CAMEL_CASE = "viewBox markerWidth markerHeight markerUnits refX refY patternUnits patternTransform"
BY_LOWER_CASE = {name.lower(): name for name in CAMEL_CASE.split()}
HTML_ONLY = re.compile(r"class|style|role|tabindex|aria-.*|data-.*|xmlns.*")
VIEWS = ("div.scene-view", "div.rooms-view", "div.picture-view")
READER = (3, 4)  # the proportions of an e-reader's screen


class Painter:
    def __init__(self, edition: Edition, printed: bool) -> None:
        self.printed = printed
        self.values = sheets.values(edition, printed)
        self.rules = _rules(edition.static("picture.css").read_text("utf-8"))

    def rewrite(self, page: Element) -> None:
        for view in tree.select(page, *VIEWS):
            layouts = view.findall("svg")  # the wide one first
            shown = layouts[0] if self.printed else max(layouts, key=_size_in_a_reader)
            tree.replace(view, tree.make("div", "drawing", shown))
        for svg in tree.select(page, "svg"):
            self._paint(svg)

    def _paint(self, svg: Element) -> None:
        import cssselect2

        for target in tree.select(svg, ".hit"):
            target.drop_tree()
        known = self.values | dict(re.findall(r"--([\w-]+):([^;]+)", svg.get("style", "")))
        for shape in cssselect2.ElementWrapper.from_xml_root(svg).iter_subtree():
            for *_, declared in self.rules.match(shape):
                for name, value in declared:
                    shape.etree_element.set(name, sheets.resolved(value, known))
        for element in list(svg.iter("*")):
            self._tidy(element)
            if element.attrib.pop("paint-order", None):
                _halo(element)

    def _tidy(self, element: Element) -> None:
        for name, value in element.items():
            if HTML_ONLY.fullmatch(name) or name in BY_LOWER_CASE or value == "inherit":
                del element.attrib[name]
            if name in BY_LOWER_CASE:
                element.set(BY_LOWER_CASE[name], value)
        if family := element.get("font-family"):
            element.set("font-family", self.values["mono" if "Mono" in family else "sans"])
        if element.get("orient"):
            # SVG 1.1 has no other keyword, and arrowheads are only at line ends.
            element.set("orient", "auto")


def _rules(css: str) -> Any:
    import cssselect2
    import tinycss2

    matcher = cssselect2.Matcher()
    for rule in tinycss2.parse_stylesheet(css, skip_comments=True, skip_whitespace=True):
        if rule.type != "qualified-rule" or ":focus" in tinycss2.serialize(rule.prelude):
            continue
        declared = [
            (declaration.name, tinycss2.serialize(declaration.value).strip())
            for declaration in tinycss2.parse_declaration_list(rule.content)
            if declaration.type == "declaration" and PAINT.fullmatch(declaration.name)
        ]
        for selector in cssselect2.compile_selector_list(rule.prelude):
            matcher.add_selector(selector, declared)
    return matcher


def _size_in_a_reader(svg: Element) -> float:
    return min(READER[0] / float(svg.get("width")), READER[1] / float(svg.get("height")))


def _halo(label: Element) -> None:
    """Draws a label's white outline as a copy behind the label. In a viewer without `paint-order`,
    the stroke would cover the letters."""
    if label.get("stroke") != "none":
        behind = copy.deepcopy(label)
        behind.set("fill", "none")
        behind.set("aria-hidden", "true")
        label.addprevious(behind)
    for name in label.keys():
        if name.startswith("stroke"):
            del label.attrib[name]
