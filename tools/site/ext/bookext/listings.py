"""Offers a chapter's listings, deliberate bugs and test commands for running.

Every deliberate bug gets a fold with the commands that try it in a terminal. A chapter whose tests
a page can run also gets a <raft-listings> with the JSON for tools/site/play/js/listings/start.js,
which adds the buttons. Both go into the page's HTML, not into its doctree, so that the slides and
the search do not get them. So does the reminder that `./book` runs in the repository's root.
"""

import json
import re
import shlex
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from book.common.paths import in_repository
from book.cpp.headers import SWITCHES
from book.listings import offer
from bookext import entry_pages, pane, runs
from weave.errors import WeaveError
from weave.pages import coverage, rst
from weave.pages.breaks import Break
from weave.pages.words import _
from weave.sphinx_ext import base
from weave.trees.history import History

BUG = re.compile(r'<div class="b-break\b')
DIV = re.compile(r"</?div\b")
CONSOLE = re.compile(
    r'<div class="[^"]*highlight-console.*?</pre></div>\s*</div>(?P<note>\s*<p class="b-where")?',
    re.DOTALL,
)
STYLES = ("exercises/exercises", "exercises/code", "exercises/dock", "listings/listings")


def commands(history: History, bug: Break, folder: str) -> list[str]:
    """The commands that write the bug's stage to a new folder, apply the bug and run its test."""
    tests = history.tests(bug.stage)
    test = next(test for test in tests if test.name == bug.dies)
    module = f"code/{test.file.split('/')[1]}/"
    files = {f for f in history.tree(bug.stage) if f.startswith(module) and f.endswith("_test.cpp")}
    helpers = files - {each.file for each in tests}
    chosen = ";".join([test.file, *sorted(helpers)])
    last = bug.line + len(bug.before) - 1
    lines = f"{bug.line},{last}" if last > bug.line else str(bug.line)
    text = "\\n".join(line.replace("\\", "\\\\") for line in bug.after)
    declaration = history.text(bug.stage, test.file).splitlines()[test.line - 1]
    names = f"*/{bug.dies}/*" if declaration.startswith("TEST_P") else bug.dies
    switches = f'"$OLDPWD/{in_repository(SWITCHES)}"'  # which implements BOOK_TESTS
    return [
        f"./book stage {bug.stage.name} {folder}",
        f"cd {folder}",
        shlex.join(["sed", "-i", f"{lines}c\\{text}" if text else f"{lines}d", bug.file]),
        f"cmake -S . -B b -G Ninja -DBOOK_SWITCHES={switches} -DBOOK_TESTS={shlex.quote(chosen)}",
        f"cmake --build b --target {bug.program}",
        f"b/{bug.program} --gtest_filter={shlex.quote(names)}",
        "cd -",
    ]


def collect(app: Sphinx, doctree: nodes.document) -> None:
    """Stores what `add_to_page` needs, while the chapter's symbols are still in memory."""
    chapter, history = base.chapter_of(app.env.docname), base.history()
    if chapter is None or entry_pages.active() and app.env.docname not in entry_pages.COMPLETE:
        return
    directives = rst.read(history.root / chapter.page, history.root).directives
    try:
        bugs = [coverage.break_of(history, d, chapter) for d in directives if d.name == "break-it"]
    except WeaveError:  # the directive has reported it
        return
    doctree["bug_commands"] = [
        commands(history, bug, f"practice/bugs/{chapter.slug}-{number}")
        for number, bug in enumerate(bugs, 1)
    ]
    if chapter.slug in offer.record():
        app.env.note_dependency(str(offer.RECORD))
        base.note_files(app.env, *offer.editable(chapter.slug))
        doctree["listings"] = offer.data(history, chapter)


def with_folds(body: str, folds: list[str]) -> str:
    """Puts one fold at the end of each deliberate bug's box."""
    for box, fold in reversed(list(zip(BUG.finditer(body), folds))):
        depth = 0
        for tag in DIV.finditer(body, box.start()):
            depth += -1 if tag[0].startswith("</") else 1
            if depth == 0:
                body = body[: tag.start()] + fold + body[tag.start() :]
                break
    return body


def with_reminders(body: str) -> str:
    """Says where to run each `./book` block that follows commands in a stage's folder."""
    has_left = is_away = False

    def remind(block: re.Match[str]) -> str:
        nonlocal has_left, is_away
        text = re.sub(r"<[^>]*>", "", block[0])
        if text.startswith("$ ./book example "):  # a page's first example says where to run it
            return block[0]
        needs_root, leaves = text.startswith("$ ./book "), "$ cd practice/" in text
        reminder = _reminder() if needs_root and is_away and not block["note"] else ""
        has_left |= leaves
        is_away = leaves or (has_left and not needs_root)
        return block[0] + reminder

    return CONSOLE.sub(remind, body)


def _reminder() -> str:
    sentence = _("Run this in the repository's root.")
    return f'<p class="b-where">{sentence}</p>'


def _fold(app: Any, lines: list[str]) -> str:
    block = app.builder.highlighter.highlight_block("\n".join(f"$ {x}" for x in lines), "console")
    return (
        f'<details class="transcript bug-commands"><summary>{_("Try it in a terminal")}</summary>'
        f'<div class="highlight-console notranslate">{block}</div>{_reminder()}</details>'
    )


def add_to_page(
    app: Sphinx, _name: str, _template: str, context: dict[str, Any], doctree: Any
) -> None:
    if doctree is None:
        return
    if "bug_commands" in doctree:  # every chapter has this key
        context["body"] = with_reminders(context["body"])
    if bugs := doctree.get("bug_commands"):
        context["body"] = with_folds(context["body"], [_fold(app, lines) for lines in bugs])
    if data := doctree.get("listings"):
        text = json.dumps(data, separators=(",", ":")).replace("<", "\\u003c")
        script = f'<script type="application/json">{text}</script>'
        context["body"] += f'<raft-listings id="listings-editor" hidden>{script}</raft-listings>'
        pane.add_to_page(app, context)
        app.add_js_file("play/listings/start.js", type="module")
        for name in STYLES:
            app.add_css_file(f"play/{name}.css")
        for name in runs.STYLES if data["slug"] in offer.PLAYED else ():
            app.add_css_file(name)


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", collect)
    app.connect("html-page-context", add_to_page)
