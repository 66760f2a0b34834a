"""The check `slides`: every chapter's deck can be shown without editing."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from book.checks import pages
from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import ROOT
from weave.story import load


def check(_: Context) -> Outcome:
    pages.ensure_pages()
    if not (pages.PAGES / "slides").is_dir():
        return Outcome(skipped="reveal.js is not installed, so the site has no slides")
    slugs = [chapter.slug for chapter in load(ROOT).chapters]
    errors = [
        f"slides/{slug}.html: {fault}"
        for slug in slugs
        for fault in problems(
            *(_read(f"{folder}/{slug}.html") for folder in ("chapters", "slides"))
        )
    ]
    return of_errors(len(slugs), errors, "\n".join(errors))


def _read(page: str) -> str:
    return (pages.PAGES / page).read_text(encoding="utf-8")


def _text(element: Any, path: str) -> str:
    return " ".join("".join(part.text_content() for part in element.xpath(path)).split())


def problems(chapter: str, deck: str) -> Iterator[str]:
    """Compares a chapter's page with its deck, both as HTML."""
    from lxml import html  # imported here, because ./book installs it on demand

    page, slides = html.fromstring(chapter), html.fromstring(deck).xpath("//div/section")
    kinds = [slide.get("class", "").removeprefix("s-") for slide in slides]

    def slides_of_kind(kind: str) -> list[Any]:
        return [
            slide for slide, slide_kind in zip(slides, kinds, strict=True) if slide_kind == kind
        ]

    if [_text(slide, "h2")[-1:] for slide in slides_of_kind("question")] != ["?"]:
        yield "needs one question: end The problem's account with a question in italics"
    elif kinds[kinds.index("question") + 1 :][:1] != ["idea"]:
        yield "the key idea must follow the question: write it, and add a picture, right after it"
    elif not _text(idea := slides_of_kind("idea")[0], "div/p") or not (
        idea.xpath(".//svg") or "scene" in kinds[kinds.index("idea") :][:4]
    ):
        yield "the key idea lacks its words or its picture"
    shown = {_text(a, ".") for slide in slides_of_kind("walk") for a in slide.xpath(".//li/p/a[1]")}
    called = {_text(a, ".") for a in page.xpath("//*[contains(@class, 'b-walk')]//li/p/a[1]")}
    if not called or called - shown:
        yield f"lacks etcd's call path {', '.join(sorted(called - shown))}".strip()
    titles = {_text(slide, "h2") for slide in slides}
    for step in (_text(heading, ".").rstrip("§") for heading in page.xpath("//h3")):
        if step.startswith("Step ") and step not in titles:
            yield f"has no slide for “{step}”"
    for slide in slides_of_kind("code"):
        name = re.findall(r"\w+", _text(slide, "(p[@class='s-lead']//code)[1]"))[-1:]
        if name and name[0] not in re.findall(
            r"\w+", "\n".join(part.text_content() for part in slide.xpath("div"))
        ):
            yield f"“{_text(slide, 'h2')}” introduces {name[0]}, but shows other code"
    for slide in slides_of_kind("break"):
        if not _text(slide, "h2//code") or not slide.xpath(".//*[contains(@class, 'x-ctx')]"):
            yield "asks what breaks, but does not show the function around the line"
    outcomes = {_text(title, ".") for title in page.xpath("//raft-scene//title")}
    questions = {""}  # the questions so far; a scene without a question may show its title
    for slide, kind in zip(slides, kinds, strict=True):
        question = _text(slide, "h2" if kind == "check" else "p[@class='s-lead']")
        if kind == "scene" and question not in questions and _text(slide, "h2") in outcomes:
            yield f"the title “{_text(slide, 'h2')}” answers a scene's question too early"
        questions.add(question)
