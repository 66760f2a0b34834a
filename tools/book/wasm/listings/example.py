"""Selects the part of a chapter's story that joins its pack, for *Repair it*."""

import re
from dataclasses import dataclass

from book.common.paths import ROOT
from book.scenes import repairs, story_program
from weave.pages import attempts, stories
from weave.trees.history import History

THROW = re.compile(r"\bthrow ([\w:]+\([^;]*\));")


@dataclass(frozen=True)
class Example:
    path: str
    text: str  # for the editor
    compiled: dict[str, str]  # the story and its headers, by path
    runs: dict[str, object]  # the test and the recorded output of each run that the page plays


def of(history: History, slug: str) -> Example | None:
    offered = [one for one in attempts.of_chapter(history, slug) if one.requires]
    if not offered:
        return None
    path = f"{stories.FOLDER}/{slug}.cpp"
    text = (ROOT / path).read_text(encoding="utf-8")
    files = {path: repairs.page_story(text, offered)}
    if not history.text(offered[0].stage, story_program.TEXT_HEADER):
        files[story_program.TEXT_HEADER] = (ROOT / story_program.TEXT_HEADER).read_text("utf-8")
    for header in story_program.SOURCES.glob("*.hpp"):
        place = f'#line 1 "{stories.FOLDER}/{header.name}"\n'
        files[f"code/{header.name}"] = place + header.read_text(encoding="utf-8")
    runs: dict[str, object] = {
        run: {"test": test, "expected": stories.output(ROOT, slug, run, "")}
        for run, test in story_program.runs(files[path]).items()
    }
    stop = r"::story::stop(\1, __FILE__, __LINE__);"
    return Example(path, text, {name: THROW.sub(stop, each) for name, each in files.items()}, runs)
