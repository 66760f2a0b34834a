"""The directive `etcd-walk`: draws a call path through etcd, with one lane per goroutine.

The picture consists of ordinary paragraphs and links, so it can be searched, translated, printed
and read aloud. static/walk.css draws the lanes and arrows from the classes set here.
"""

from docutils import nodes

from weave.etcd import walk
from weave.pages.words import _
from weave.sphinx_ext import base


class WalkDirective(base.WeaveDirective):
    required_arguments = 1
    final_argument_whitespace = True
    has_content = True

    def make(self) -> list[nodes.Node]:
        legs = walk.parse(list(self.content), self.page, self.content_offset + 1)
        lanes = walk.goroutines(legs)
        picture = nodes.container(classes=["b-walk", f"lanes-{len(lanes)}"])
        title = self.inline(" ".join(self.arguments[0].split()), "title of a call path")
        picture += nodes.paragraph("", "", *title, classes=["walk-title"])
        previous = 0
        for leg in legs:
            lane = lanes.index(leg.goroutine)
            if leg.hand_off:
                picture += self._hand_off(leg.hand_off, previous, lane)
            picture += self._leg(leg, lane)
            previous = lane
        tour = self.env.new_serialno("etcd-walk") + 1
        for number, item in enumerate(picture.findall(nodes.list_item), 1):
            item["ids"].append(f"walk-{tour}-step-{number}")
        key = _("Each bar is a goroutine. Indentation shows which function calls which.")
        picture += nodes.paragraph("", key, classes=["walk-key"])
        return [picture]

    def _hand_off(self, text: str, source: int, target: int) -> nodes.Node:
        direction = "right" if target > source else "left" if target < source else "same"
        classes = ["walk-hand-off", f"lane-{min(source, target)}", f"to-{direction}"]
        label = nodes.emphasis("", _("Hand-off: "))
        content = self.inline(text, "hand-off between goroutines")
        classes.append(f"span-{abs(target - source)}")
        return nodes.paragraph("", "", label, *content, classes=classes)

    def _leg(self, leg: walk.Leg, lane: int) -> nodes.Node:
        box = nodes.container(classes=["walk-leg", f"lane-{lane}"])
        name = self.inline(leg.goroutine, "name of a goroutine")
        box += nodes.paragraph("", "", *name, classes=["walk-goroutine"])
        lists = [nodes.bullet_list()]
        box += lists[0]
        for step in leg.steps:
            if step.depth == len(lists):
                lists.append(nodes.bullet_list())
                lists[-2][-1] += lists[-1]
            del lists[step.depth + 1 :]
            link = nodes.reference("", "", nodes.literal("", step.function), refuri=step.link.url)
            content = self.inline(step.text, "step of a call path")
            content.append(base.raw(f' <span class="walk-location">{step.link.location}</span>'))
            text = nodes.paragraph("", "", link, nodes.Text(" "), *content)
            lists[-1] += nodes.list_item("", text, function=(step.link.path, step.function))
        return box
