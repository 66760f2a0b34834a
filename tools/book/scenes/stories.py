"""Plays a chapter's story against a copy of its stage, and returns the recording.

The copy reports its values at each `Line` that the story declares (diagrams/stories/story.hpp).
"""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from weave.files import write_if_changed
from weave.pages.stories import FOLDER

SOURCES = ROOT / FOLDER
LIBRARY_SOURCE = re.compile(r"code/(\w+)/(?!.*(_(test|main|fuzz|bench)\.cpp|oracle/)).*\.cpp")
INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)
LITERAL = r'"(?:[^"\\]|\\.)*"'
LINE = re.compile(rf"\bconst Line \w+\s*\{{((?:{LITERAL}|[^\"}}])*)\}}")
FIELD = re.compile(rf"\.(\w+) =\s*((?:{LITERAL}\s*)+|true)")
RECORD = re.compile(r"^(PICTURE|VALUES) (.*)\n?", re.MULTILINE)
PRELUDE = """#pragma once
#include <sstream>
namespace story { void executed(const char*, const std::string&); }
"""


def record(source: Path, tree: Mapping[str, str], where: Path) -> str:
    """Builds the story in `where`. Raises Refusal if it does not compile or its test fails."""
    story = source.read_text(encoding="utf-8")
    files = instrumented(needed_files(tree, story), story)
    files["stage.cpp"] = "".join(f'#include "{n}"\n' for n in sorted(files) if n.endswith(".cpp"))
    files |= {"test.cpp": f'#line 1 "{source.name}"\n{story}', "code/executed.hpp": PRELUDE}
    for shared in (SOURCES / "story.cpp", *SOURCES.glob("*.hpp")):
        files[shared.name] = shared.read_text(encoding="utf-8")
    for name, text in files.items():
        write_if_changed(where / name, text)

    def run(*command: str) -> str:
        done = process.run(command, cwd=where, env=cmake.cache_env(), timeout=cmake.PATIENCE)
        if not done.ok:
            details = RECORD.sub("", done.output)
            raise Refusal(f"{source.name} failed:\n{details}", "correct the story or the code")
        return done.output

    compiler = cmake.quick_compiler() or "g++"
    launcher = ["ccache"] if shutil.which("ccache") else []
    flags = ["-std=c++20", "-DRAFT_CHECK_INVARIANTS=true", "-fno-access-control", "-Icode", "-MD"]
    for unit in ("test", "stage", "story"):
        run(*launcher, compiler, *flags, "-c", f"{unit}.cpp", "-o", f"{unit}.o")
    run(compiler, "test.o", "stage.o", "story.o", "-lgtest_main", "-lgtest", "-o", "story")
    return _recording(run("./story", "--gtest_filter=*"))


def needed_files(tree: Mapping[str, str], story: str) -> dict[str, str]:
    """Returns the headers that the story reaches, and the sources of those headers' modules."""
    modules = {name: found[1] for name in tree if (found := LIBRARY_SOURCE.fullmatch(name))}
    needed: dict[str, str] = {}
    unread = [story]
    while unread:
        for header in INCLUDE.findall(unread.pop()):
            if (SOURCES / header).exists():
                unread.append((SOURCES / header).read_text(encoding="utf-8"))
            sources = (name for name, module in modules.items() if header.startswith(f"{module}/"))
            for name in (f"code/{header}", *sources):
                if name in tree and name not in needed:
                    needed[name] = tree[name]
                    unread.append(tree[name])
    return needed


def instrumented(tree: Mapping[str, str], story: str) -> dict[str, str]:
    """Returns the tree with a call of `story::executed` at each line that the story declares."""
    lines = {name: text.split("\n") for name, text in tree.items()}
    for declaration in LINE.findall(story):
        fields = {
            key: "".join(map(json.loads, re.findall(LITERAL, value)))
            for key, value in FIELD.findall(declaration)
        }
        name, file, piece = fields["name"], fields["file"], fields["text"]
        found = [n for n, line in enumerate(tree.get(file, "").split("\n")) if piece in line]
        if len(found) != 1:
            problem = f"{len(found)} lines of {file} contain `{piece}`"
            raise Refusal(problem, f"give the Line {name} a text that selects one line")
        parts = enumerate(re.split(r"\{(.*?)\}", fields["show"]))
        shown = " << ".join(f"({part})" if n % 2 else json.dumps(part) for n, part in parts)
        stream = f"std::ostringstream() << std::boolalpha << {shown}"
        call, line = f'::story::executed("{name}", ({stream}).str());', lines[file][found[0]]
        lines[file][found[0]] = f"{call}\n{line}" if "before" in fields else f"{line}\n{call}"
        lines[file][0] = f'#include "executed.hpp"\n{lines[file][0]}'
    return {name: "\n".join(text) for name, text in lines.items()}


def _recording(output: str) -> str:
    """Returns JSON with one line for each record, so that a diff names what has changed."""
    pictures: dict[str, Any] = {}
    values: dict[str, Any] = {}
    for kind, text in RECORD.findall(output):
        name, first, *case = json.loads(text, object_hook=_without_defaults)
        if kind == "VALUES":
            values.setdefault(name, {"line": first, "cases": []})["cases"].append(case)
        elif pictures.setdefault(name, first) is not first:
            raise Refusal(f"the story draws {name} twice", "give each diagram its own name")

    def table(records: dict[str, Any]) -> str:
        rows = (json.dumps({k: v}, ensure_ascii=False)[1:-1] for k, v in records.items())
        return "{\n" + ",\n".join(rows) + "\n}"

    return f'{{"pictures": {table(pictures)}, "values": {table(values)}}}\n'


def _without_defaults(table: dict[str, Any]) -> dict[str, Any]:
    return {k: v for k, v in table.items() if v is not False and v not in (None, "", [])}
