"""Moves hints, answers, solutions and teachers' notes to the end of a volume, with links in both
directions. Paper has no collapsible sections, and many e-readers cannot open them."""

from collections import defaultdict
from dataclasses import dataclass, field

from book.paper import tree, words
from book.paper.edition import Edition
from book.paper.tree import Element


def reference(to: str, *label: Element | str) -> Element:
    """Returns a link with an empty span, which receives the page number in print."""
    return tree.make("a", "to", *label, tree.make("span", "on"), href=f"#{to}")


def _section(name: str, level: str, title: str, *inside: Element) -> Element:
    return tree.make("section", "", tree.make(level, "", title), *inside, id=name)


def _body(fold: Element) -> list[Element]:
    return [child for child in fold if child.tag != "summary"]


def _entry(
    name: str, prompt: str, label: str, title: list[Element | str], fold: Element
) -> Element:
    back = reference(prompt, tree.make("b", "", label))
    head = tree.make("p", "entry-title", back, " ", tree.make("span", "asked", *title))
    return tree.make("div", "entry", head, *_body(fold), id=name)


@dataclass
class BackMatter:
    """The back matter of a volume, collected from its chapters."""

    edition: Edition
    # Grouped by title, so that a reader who looks up a first hint does not see the third.
    hints: dict[str, list[Element]] = field(default_factory=lambda: defaultdict(list))
    answers: list[Element] = field(default_factory=list)
    notes: list[Element] = field(default_factory=list)
    notes_title: str = ""

    def take(self, page: Element, number: int | str, title: str) -> None:
        entries = [
            self._question(fold, f"{number}.{at}")
            for at, fold in enumerate(tree.select(page, "details.answer", "details.question"), 1)
        ]
        for at, exercise in enumerate(tree.select(page, "article.exercise"), 1):
            entries += self._exercise(exercise, f"{number}.{at}")
        if entries:
            self.answers.append(_section(f"answers-{number}", "h2", title, *entries))
        for fold in tree.select(page, "details.for-teachers"):
            self.notes_title = tree.text(fold.find("summary"))
            self.notes.append(_section(f"teachers-{number}", "h2", title, *_body(fold)))
            fold.drop_tree()

    def pieces(self) -> list[Element]:
        hints = [
            _section(f"hints-{at}", "h2", title, *entries)
            for at, (title, entries) in enumerate(self.hints.items(), 1)
        ]
        sections = (
            ("hints", self.edition.translate(words.HINTS), hints),
            ("answers", self.edition.translate(words.ANSWERS), self.answers),
            ("teachers", self.notes_title, self.notes),
        )
        return [_section(name, "h1", title, *inside) for name, title, inside in sections if inside]

    def _question(self, fold: Element, number: str) -> Element:
        label = self.edition.translate(words.QUESTION, number=number)
        source_id, target_id = f"question-{number}", f"answer-{number}"
        scene = next(fold.iterancestors("figure"), None)
        if scene is None:
            title = tree.copied(fold.find("summary"))
            prompt = tree.make("p", "question", *tree.copied(fold.find("summary")))
            tree.replace(fold, prompt)
        else:
            title = tree.copied(tree.select(scene, ".scene-title")[0])
            prompt = tree.select(scene, ".scene-question")[0]
            fold.drop_tree()
        wording = tree.content(prompt)
        answer = reference(target_id, self.edition.translate(words.ANSWER))
        mark = tree.make("b", "number", number)
        tree.replace(
            prompt,
            tree.make("p", prompt.get("class"), mark, " ", *wording, " ", answer, id=source_id),
        )
        return _entry(target_id, source_id, label, title, fold)

    def _exercise(self, exercise: Element, number: str) -> list[Element]:
        label, heading = self.edition.translate(words.EXERCISE, number=number), exercise.find("h3")
        title, source_id = tree.text(heading), exercise.get("id")
        tree.replace(heading, tree.make("h3", "", tree.make("span", "number", label), f" {title}"))
        links = tree.make("p", "ways")
        solutions: list[Element] = []
        for at, fold in enumerate(tree.select(exercise, "details.hint", "details.solution"), 1):
            caption, target_id = tree.text(fold.find("summary")), f"help-{number}-{at}"
            entry = _entry(target_id, source_id, label, [title], fold)
            (self.hints[caption] if "hint" in fold.classes else solutions).append(entry)
            short = caption.replace("：", ":").partition(":")[0]
            tree.add(links, " · " if len(links) else "", reference(target_id, short))
            fold.drop_tree()
        exercise.append(links)
        return solutions
