"""The check `slides`: every deck has its page's content, in a form that a slide can hold.

Sizes need a browser, so tools/site/pages_test/slides.mjs measures them.
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from book.checks import pages
from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import ROOT
from book.teaching import timings
from weave.pages import attempts
from weave.trees.history import History

MAX_WORDS = 90  # of prose on one slide
MAX_CAPTION_WORDS = 35  # above code
MAX_CODE_LINES = 16
IN_A_FOLD = "ancestor::details[not(@open)]"
LEAD = "div/p[@class='s-lead']"


def check(_: Context) -> Outcome:
    pages.ensure_pages()
    if not (pages.PAGES / "slides").is_dir():
        return Outcome(skipped="reveal.js is not installed, so the site has no slides")
    history = History(ROOT)
    chapters = {f"{chapter.slug}.html": chapter.slug for chapter in history.story.chapters}
    names = sorted({*chapters, *(file.name for file in (pages.PAGES / "slides").glob("*.html"))})
    errors = []
    for name in names:
        deck = _read(pages.PAGES / "slides" / name)
        faults = list(crowded_slides(deck))
        if name in chapters:
            faults += problems(_read(pages.PAGES / "chapters" / name), deck)
            faults += missing_repairs(deck, attempts.of_chapter(history, chapters[name]))
            faults += rushed(deck, timings.timing(chapters[name]).lecture)
        errors += [f"slides/{name}: {fault}" for fault in faults]
    return of_errors(len(names), errors, "\n".join(errors))


def translation_problems(site: Path, folder: str) -> Iterator[str]:
    """Compares the decks of the edition in `folder` with the English ones."""
    for file in sorted((site / folder / "slides").glob("*.html")):
        if _kinds(_parsed(_read(file))) != _kinds(_parsed(_read(site / "slides" / file.name))):
            yield f"{folder}/slides/{file.name} does not have the slides of the English deck"


def _read(file: Path) -> str:
    return file.read_text(encoding="utf-8")


def _parsed(text: str) -> Any:
    from lxml import html

    return html.fromstring(text)


def _kinds(deck: Any) -> list[str]:
    return [css.removeprefix("s-") for css in deck.xpath("//div/section/@class")]


def _of_kind(deck: Any, kind: str) -> list[Any]:
    return list(deck.xpath(f"//section[@class='s-{kind}']"))


def _text(element: Any, path: str) -> str:
    return " ".join("".join(part.text_content() for part in element.xpath(path)).split())


def crowded_slides(deck: str) -> Iterator[str]:
    prose = "div//p[not(ancestor::figure or ancestor::*[contains(@class, 'b-walk')])]"
    for slide in _parsed(deck).xpath("//div/section"):
        if (words := sum(len(_text(p, ".").split()) for p in slide.xpath(prose))) > MAX_WORDS:
            yield f"“{_text(slide, 'h2')}” has {words} words: shorten or divide its paragraph"
        if _text(slide, "h2 | div").endswith(":") and not slide.xpath("div//pre | div//svg"):
            yield f"“{_text(slide, 'h2')}” ends in a colon: complete its last sentence"
        if code := slide.xpath("div//pre[not(ancestor::*[@class='s-stage'])]"):
            title, words = _text(slide, "h2"), len(_text(slide, LEAD).split())
            if (lines := len(code[0].text_content().splitlines())) > MAX_CODE_LINES:
                yield f"“{title}” has {lines} lines: select at most {MAX_CODE_LINES} with on-slide"
            if words > MAX_CAPTION_WORDS:
                yield f"“{title}” has {words} words above its code: use at most {MAX_CAPTION_WORDS}"


def missing_repairs(deck: str, chapter: list[attempts.Attempt]) -> Iterator[str]:
    """Reports each wrong attempt, and each version's failure, that no later slide repairs."""
    slides = _parsed(deck).xpath("//div/section")
    ours = "div/figure[not(contains(@class, 'x-etcd') or contains(@class, 'x-broken'))]//pre"
    for attempt in chapter:
        name, later = f"attempt-{attempt.name}", None
        for at, slide in enumerate(slides, 1):
            if slide.find_class(name) or not attempt.version and slide.xpath(f"*/*[@id='{name}']"):
                later = [code.text_content() for one in slides[at:] for code in one.xpath(ours)]
        if later is not None and not any(attempt.is_repaired_in(code, chapter) for code in later):
            yield f"shows {name} without its repair: correct its repaired_by, or write an on-slide"


def rushed(deck: str, minutes: int) -> Iterator[str]:
    if (slides := len(_kinds(_parsed(deck)))) > minutes:
        yield f"has {slides} slides for {minutes} minutes: allow a minute for each in For teachers"


def problems(chapter: str, deck: str) -> Iterator[str]:
    """Compares a chapter's page with its deck, both as HTML."""
    trees = _parsed(chapter), _parsed(deck)
    for rule in (_outline, _scenes, _bugs, _attempts, _go, _order):
        yield from rule(*trees)


def _outline(page: Any, deck: Any) -> Iterator[str]:
    kinds = _kinds(deck)
    if [_text(slide, "h2")[-1:] for slide in _of_kind(deck, "question")] != ["?"]:
        yield "needs one question: end The problem's account with a question in italics"
    elif kinds[kinds.index("question") :].count("idea") != 1:
        yield "the key idea must follow the question: add its picture there, or use :idea: later"
    elif not _text(idea := _of_kind(deck, "idea")[0], "div/p") or not (
        idea.xpath(".//svg") or "scene" in kinds[kinds.index("idea") :][:4]
    ):
        yield "the key idea lacks its words or its picture"
    calls = "//*[contains(@class, 'b-walk')]//li/p/a[1]"
    called, shown = ({_text(a, ".") for a in tree.xpath(calls)} for tree in (page, deck))
    if not called or called - shown:
        yield f"lacks etcd's call path {', '.join(sorted(called - shown))}".strip()
    titles = {_text(title, ".") for title in deck.xpath("//h2")}
    headings = page.xpath("//section[count(p | details[@open]/div/p) > 1]/h3")
    for step in (_text(heading, ".").rstrip("§") for heading in headings):
        if step.startswith("Step ") and step not in titles:
            yield f"has no slide for “{step}”: write an on-slide"
    if page.xpath("//*[@id='what-it-does-not-guarantee']") and "limits" not in kinds:
        yield "lacks the limits: start two of their paragraphs with a sentence in bold"
    if len(page.xpath("//details[@class='question']")) != kinds.count("check") + kinds.count("ask"):
        yield "lacks a question of the self-check"


def _scenes(page: Any, deck: Any) -> Iterator[str]:
    for figure in page.xpath(f"//figure[raft-scene][not({IN_A_FOLD})]"):
        name = figure.get("id")
        slides = deck.xpath(f"//section[h2//a[substring-after(@href, '#')='{name}']]")
        end = len(set(figure.xpath(".//@data-seq")))
        pause = int(figure.find("raft-scene").get("until", end))
        wanted = [pause, end] if figure.xpath("p[@class='scene-question']") else [end]
        shown = [_lines_shown(slide, end) for slide in slides]
        if slides and slides[-1].xpath("div/div[@class='s-stage']"):
            shown[-1] = max(shown[-1], end)  # a run that plays may rest at any of its lines
        if shown != wanted:
            yield f"{name} must be shown up to its question, and then whole"
        elif len(slides) > 1 and _text(slides[0], "h2") == _text(slides[1], "h2"):
            yield f"the title “{_text(slides[0], 'h2')}” answers a scene's question too early"


def _lines_shown(slide: Any, end: int) -> int:
    for stage in slide.xpath("div/div[@class='s-stage']"):
        return int(stage.get("data-at", end))
    return len(set(slide.xpath(".//@data-seq")))


def _bugs(page: Any, deck: Any) -> Iterator[str]:
    for slide in _of_kind(deck, "break"):
        if not slide.xpath(f"{LEAD} | .//*[contains(@class, 'x-ctx')]"):
            yield f"“{_text(slide, 'h2')}” does not show the function around the line, or a caption"
        if not slide.xpath(".//del"):
            yield f"“{_text(slide, 'h2')}” omits the line that the bug changes"


def _attempts(page: Any, deck: Any) -> Iterator[str]:
    slides = deck.xpath("//div/section")
    for name in page.xpath("//figure[contains(@class, 'x-attempt')]/@id"):
        shown = [at for at, slide in enumerate(slides) if slide.xpath(f"div/*[@id='{name}']")]
        harms = [at for at, slide in enumerate(slides) if slide.find_class(name)]
        if harms and not (shown and shown[0] < harms[0]):
            yield f"must show {name} before it shows that attempt's outcome: write an on-slide"


def _go(page: Any, deck: Any) -> Iterator[str]:
    listing = "figure[contains(@class, 'x-etcd')]"
    unfolded = page.xpath(f"//{listing}[not({IN_A_FOLD})]")
    for figure, shown in zip(unfolded, deck.xpath(f"//{listing}")):
        slide, name = next(shown.iterancestors("section")), _text(shown, "(.//a)[1]")
        step = _text(figure, "ancestor::section/h3[starts-with(., 'Step ')]").rstrip("§")
        earlier = {_text(title, ".") for title in slide.xpath("preceding-sibling::section/h2")}
        if step and not (step in earlier and _text(slide, "h2").startswith(step)):
            yield f"the Go of {name} must follow a slide of “{step}”, and have that title"
        if not _text(slide, LEAD):
            yield f"the Go of {name} states no point: write an on-slide or a caption"


def _order(page: Any, deck: Any) -> Iterator[str]:
    names = "figure/@id | .//div[@class='picture-view']/svg[1]/@aria-label"
    on_page = page.xpath(f".//{names}")
    slides = deck.xpath("//section[@class='s-code' or @class='s-picture']")
    shown = [name for slide in slides for name in slide.xpath(f"div/{names}") if name in on_page]
    if shown != sorted(shown, key=on_page.index):
        yield "does not keep the page's order of code and pictures"
