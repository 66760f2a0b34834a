"""Implements `./book example`: plays a chapter's example with an attempt or a reader's code."""

import json
import re
import shutil
from collections.abc import Collection
from dataclasses import replace
from itertools import zip_longest
from pathlib import Path

from book.common import process, saved, terminal
from book.common.paths import BUILD, ROOT, shown
from book.common.refusal import Refusal
from book.scenes import story_program
from weave.locks import exclusive
from weave.pages import attempts, stories
from weave.trees.history import History

MAX_LINES = 200  # of one run, because a reader's code may print without end
PLACE = re.compile(r"(.+?\.[ch]pp):(\d+): ")
# A line that the story has added to a failed check, unlike GoogleTest's lines about the values.
SENTENCE = re.compile(r"^(?!Expected|Value of:|The difference)\w\S*(?: \S+){3,}$", re.MULTILINE)


def play(chapter: str, run: str | None, attempt: str | None, tree: Path | None) -> bool:
    """Prints one run, or all of them. Returns False if one goes wrong without an attempt."""
    if attempt and tree:
        raise Refusal("--tree replaces the attempt or version", "pass only one of them")
    history = History()
    sources = {c.slug: story_program.SOURCES / f"{c.slug}.cpp" for c in history.story.chapters}
    texts = {slug: path.read_text("utf-8") for slug, path in sources.items() if path.exists()}
    by_number = {str(c.number): c.slug for c in history.story.chapters}
    offered = [slug for slug, text in texts.items() if story_program.runs(text)]
    slug = _choice("example of the chapter", by_number.get(chapter.lstrip("0"), chapter), offered)
    story, stage = texts[slug], history.story.stages_of(slug)[-1]
    tests, known = story_program.runs(story), attempts.of_chapter(history, slug)
    chosen = [_choice("run", run, tests)] if run else list(tests)
    active = {one.name: one.active for one in known}
    attempt = active[_choice("attempt or version", attempt, active)] if attempt else ""
    code = story_program.needed_files(history.tree(stage), story)
    edited: dict[str, str] = {}  # the reader's paths of the files that differ from the book's
    if tree:
        own = story_program.needed_files(_read_tree(tree, code, stage.name), story)
        edited = {name: shown(tree / name) for name in own if own[name] != code.get(name)}
        # The compiler gets copies, but its messages must name the reader's files.
        code = {
            name: f"#line 1 {json.dumps(shown(tree / name), ensure_ascii=False)}\n{text}"
            for name, text in own.items()
        }
    else:
        code = story_program.instrumented(code, story, known)
    where = BUILD / "examples" / slug
    with exclusive(where.with_suffix(".lock")):
        with terminal.step_before_output()("Compiling the example"):
            story_program.build(sources[slug], code, where, with_lines=bool(tree))
        results = []
        for name in chosen:
            if not run:
                terminal.line(f"\n{name}:", "bold")
            results.append(_located(story_program.play(where, tests[name], attempt), where, edited))
            _print(results[-1].lines)
            if not attempt and (tree or not results[-1].passed):
                _print_verdict(results[-1], slug, name)
    return bool(attempt) or all(result.passed for result in results)


def _choice(what: str, typed: str, known: Collection[str]) -> str:
    name = typed.strip().lower().replace("_", "-")
    if name not in known:
        remedy = f"choose one of {', '.join(known)}" if known else "leave it out"
        raise Refusal(f"there is no {what} {typed}", remedy)
    return name


def _read_tree(tree: Path, needed: Collection[str], stage: str) -> dict[str, str]:
    if missing := [name for name in needed if not (tree / name).is_file()]:
        remedy = f"pass the folder that ./book stage {stage} writes"
        raise Refusal(f"{shown(tree)} has no {missing[0]}", remedy)
    paths = (path for path in tree.glob("code/**/[!.]*.[ch]pp") if path.is_file())
    return {p.relative_to(tree).as_posix(): saved.text(p.read_bytes(), shown(p)) for p in paths}


def _located(
    result: story_program.Played, where: Path, edited: dict[str, str]
) -> story_program.Played:
    """Adds the innermost line of an edited file that was on the stack of a crash."""
    calls = [address for kind, address in result.records if kind == "CALL"]
    if result.passed or not calls or not shutil.which("addr2line"):
        return result
    places = process.run(["addr2line", "-e", where / "story", *calls], timeout=60).output
    for name, line in re.findall(r"(?=/(code/.*):([1-9]\d*))", places):
        if name in edited:
            return replace(result, lines=[*result.lines, f"  at {edited[name]}:{line}"])
    return result


def _print(lines: list[str]) -> None:
    if len(lines) > MAX_LINES:
        lines = [*lines[: MAX_LINES - 1], f"… {len(lines) - MAX_LINES} more lines", lines[-1]]
    for line in lines:
        terminal.line(saved.printable(line))


def _print_verdict(result: story_program.Played, slug: str, run: str) -> None:
    is_harmful = stories.shows_harm(ROOT, slug, run)
    about_harm = "This run plays a mistake on purpose, and is meant to show the harm"
    if result.passed:
        terminal.good(f"{about_harm}. It does." if is_harmful else "This run ends as it should.")
        return
    lines = [f"{about_harm}, but ends differently." if is_harmful else "This run goes wrong."]
    if result.failures:
        lines += _explained(result.failures[0], result.lines, stories.output(ROOT, slug, run, ""))
    terminal.bad("\n".join(map(saved.printable, lines)))


def _explained(failure: str, printed: list[str], recorded: list[str]) -> list[str]:
    """Explains a failed check by its sentence and by the first difference from the book's output.
    Only if there is neither, the reader gets the check's expressions and values."""
    place = PLACE.match(failure)
    message = failure[place.end() if place else 0 :].partition("Google Test trace:")[0]
    lines = SENTENCE.findall(message)[:1]
    for yours, books in zip_longest(printed, recorded, fillvalue="(nothing more)"):
        if yours != books:
            lines += ["The output first differs from the book's here:"]
            lines += [f"  your code:   {yours.strip()}", f"  book's code: {books.strip()}"]
            break
    if not lines:
        lines = ["The output is the book's, but a value that the run does not print is wrong:"]
        lines += [f"  {line}" for line in message.splitlines()]
    if place:
        is_story = place[1].startswith(stories.FOLDER)
        path = shown(ROOT / place[1]) if is_story else place[1]
        lines.append(f"The check that failed is at {path}:{place[2]}.")
    return lines
