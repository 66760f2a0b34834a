"""Extracts the translatable messages that belong to no page: those of the tools, of the pages'
scripts, and of the scenes and exercises that the scripts display."""

import ast
import re
import tomllib
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path

from book.common import process
from book.common.paths import ROOT, SCENES
from book.common.refusal import Refusal
from book.cpp import probes
from book.exercises import model
from book.scenes import drawing
from book.translation import catalogues
from book.translation.catalogues import Entry, has_words

TOOLS = ROOT / "tools"
MARKED = re.compile(r"\b(?:N?_|[np]gettext)\(")
TEMPLATE = re.compile(r"""\b_\("([^"]+)"\)""")
KEYWORDS = ("-k", "-k_", "-kN_", "-kngettext:1,2", "-kpgettext:1c,2")


def _marked(*suffixes: str) -> list[Path]:
    return [
        path
        for path in sorted(TOOLS.rglob("*"))
        if path.suffix in suffixes
        and not {"tests", "pages_test"} & set(path.relative_to(TOOLS).parts)
        and MARKED.search(path.read_text(encoding="utf-8"))
    ]


def scripts() -> Iterator[Entry]:
    files = _marked(".js", ".mjs")
    if not files:
        return
    command = [
        "xgettext",
        "-L",
        "JavaScript",
        *KEYWORDS,
        "--from-code=UTF-8",
        "--no-wrap",
        "-o",
        "-",
    ]
    command += ["--add-comments=Translators", "--add-location=file"]
    done = process.run([*command, *(path.relative_to(TOOLS) for path in files)], cwd=TOOLS)
    if not done.ok:
        raise Refusal(f"xgettext failed: {done.tail(3)}", "fix the reported error")
    # Skip xgettext's warnings, and turn each message's first source file into a translator's note.
    text = done.output[done.output.index('msgid ""') :].replace("charset=CHARSET", "charset=UTF-8")
    text = re.sub(r"(?m)^#: (\S+).*\n(?:#: .*\n)*", r"#. \1\n", text)
    text = re.sub(r'(?m)^"(?:PO|Plural|Language).*\n|^msgstr\[1\].*\n', "", text)
    for entry in catalogues.parse(text, "xgettext"):
        yield replace(
            entry, context_note=entry.context_note.removeprefix("Translators: "), plain=True
        )


def in_python(source: str, name: str) -> Iterator[Entry]:
    """Extracts messages from Python source. xgettext and Babel miss those inside f-strings."""
    lines = ["", *source.splitlines()]
    calls = [node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Call)]
    for call in sorted(calls, key=lambda call: (call.lineno, call.col_offset)):
        match call:
            case ast.Call(ast.Name("_" | "N_"), [ast.Constant(str(english))]):
                note = lines[call.lineno - 1].partition("# Translators: ")[2]
                yield Entry(english, note or name, plain=not re.search(r"``|:`|\*\*", english))


def interface() -> Iterator[Entry]:
    for path in _marked(".py"):
        yield from in_python(path.read_text(encoding="utf-8"), path.relative_to(TOOLS).as_posix())
    for path in _marked(".html"):
        for english in TEMPLATE.findall(path.read_text(encoding="utf-8")):
            yield Entry(english, path.relative_to(TOOLS).as_posix(), plain=True)


def shown(scenes: Iterable[str], pages: Iterable[str]) -> Iterator[Entry]:
    """Yields the texts of these scenes, of the exercises on these pages, of the playground, and
    of the prompt's charts."""
    traces = {name: (SCENES / f"{name}.json").read_text("utf-8") for name in scenes}
    found = [
        (text, f"scene {name}") for name, all_ in drawing.texts(traces).items() for text in all_
    ]
    for exercise in model.load_all():
        if f"chapters/{exercise.chapter}" in pages:
            mutants = exercise.mutants if exercise.kind == "kill" else ()
            found += [(one.name, f"{exercise.id}: a wrong version") for one in mutants]
            found += [(one.name, f"{exercise.id}: what must hold") for one in exercise.expects]
    bugs = tomllib.loads((TOOLS / "site" / "play" / "bugs.toml").read_text(encoding="utf-8"))
    for bug in bugs["bug"]:
        keys = ("title", "goal", "why", "known")
        found += [(bug.get(key, ""), f"a bug to find: {key}") for key in keys]
        found += [(hint, "a bug to find: hint") for hint in bug["hints"]]
    for row in probes.table():
        found += [(text, f"the prompt's chart: {row.name}") for text in (row.says, row.differs)]
    for text, note in found:
        if has_words(text):
            yield Entry(text, note, plain=True)
