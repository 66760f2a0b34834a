"""What a handout has so that students are judged at home as they are marked.

Beside each exercise, given/ has the grader's own tree without the sources, and what the grader does
with it, command by command. At the top, .judge/ has the grader's own scripts; at_home.py runs them.
"""

from __future__ import annotations

import json
import re
import shlex
import shutil
from dataclasses import asdict
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import headers
from book.exercises import asking, judge, workspace
from book.exercises.build_tree import SOURCE
from book.exercises.model import Exercise
from book.grading import prepared, symbols
from book.grading.at_home import BUILD, MANIFEST, WRONG
from book.grading.handed_in import GIVEN
from book.grading.prepared import Paper, Prepared
from weave.digests import digest

JUDGE = ".judge"
BEGINNINGS = ("tools/book/grading/at_home.py", "tools/book/grading/launcher.py")
BEFORE = "before"  # the folder of headers that are put before a source
INCLUDED = re.compile(r'^#include "(.+\.cpp)"', re.MULTILINE)


def write_judge(draft: Path) -> None:
    """The scripts, with all that they import."""
    rest, seen = [*(ROOT / name for name in BEGINNINGS), asking.SCRIPT], set()
    while rest:
        if (script := rest.pop()) not in seen and script.is_file():
            seen.add(script)
            rest += _imported(script)
    texts = {str(path.relative_to(ROOT)): path.read_text("utf-8") for path in seen}
    workspace.write(draft / JUDGE, texts | {"package.json": '{"type": "module"}\n'})


def _imported(script: Path) -> list[Path]:
    """And some files that are not there."""
    text = script.read_text("utf-8")
    if script.suffix != ".py":
        return [(script.parent / name).resolve() for name in re.findall(r'from "(\..+?)"', text)]
    found = re.findall(r"^from ((?:book|weave)[\w.]*) import (.+)", text, re.MULTILINE)
    modules = [f"{home}{name}" for home, names in found for name in ("", *_dotted(names))]
    return [ROOT / "tools" / f"{module.replace('.', '/')}.py" for module in modules]


def _dotted(names: str) -> list[str]:
    return [f".{name}" for name in names.split(", ")]


def write(exercise: Exercise, place: Path) -> None:
    """given/, in an exercise's folder."""
    question, given = judge.question_of(exercise), place / GIVEN
    manifest: dict[str, Any] = {"question": question, "files": list(workspace.starter(exercise))}
    given.mkdir()
    if "exercise" in question:
        question["exercise"].pop("why", "")
    if (made := prepared.prepare(Paper(exercise))) is None:
        _hide(exercise, question["exercise"], "says")
    elif exercise.kind == "compose":
        shutil.copy2(made.paper.folder / prepared.PROGRAM, given)
        manifest["program"] = prepared.PROGRAM
    else:
        question["names"] = {old: new for old, new in question["names"].items() if old[0] != "/"}
        if question["exercise"]["invariant"]:
            _hide(exercise, question["exercise"], "invariant")
        manifest |= _tree(made, given)
        flags = ["-std=c++20", "-Icode", f"-I{GIVEN}/code"]  # for editors
        workspace.write(place, {"compile_flags.txt": "\n".join(flags) + "\n"})
    workspace.write(given, {MANIFEST: json.dumps(manifest)})


def _hide(exercise: Exercise, told: dict[str, Any], answer: str) -> None:
    """The judge can compare with it, and a student can't read it."""
    told["salt"] = digest(exercise.id, *workspace.starter(exercise).values())
    hidden = {"says": told[answer], "salt": told["salt"]}
    told[answer] = asking.asked({"way": "hide", "exercise": hidden}).text()


def _tree(made: Prepared, given: Path) -> dict[str, Any]:
    """What has GoogleTest in it is compiled at home, too: it may be another version there."""
    tree, exercise = made.tree(), made.paper.exercise
    steps, wanted = [], {str(path.relative_to(tree)) for path in (tree / "code").rglob("*.hpp")}
    for words in _commands(made, given):
        made_by_it = words[words.index("-o") + 1] if "-c" in words else ""
        if made_by_it in made.rebuilt or any(word.endswith("tests.hpp") for word in words):
            wanted |= _sources(tree, words[-1])
        elif made_by_it:
            wanted.add(f"{BUILD}/{made_by_it}")
            continue
        steps.append(words)
    wanted -= {*workspace.starter(exercise), *[SOURCE] * (exercise.kind == "kill")}
    wrong = [mutant.name for mutant in made.paper.wrong]
    for path in wanted:
        _copy(tree / path, given / path)
        for number, name in enumerate(wrong):
            if (other := made.tree(name) / path).read_bytes() != (tree / path).read_bytes():
                _copy(other, given / WRONG / str(number) / path)
    right = symbols.excusing(made.right, made.others, bool(wrong))
    return {
        "steps": steps,
        "rebuilt": made.rebuilt,
        "target": made.target,
        "tests": made.tests,
        "wrong": wrong,
        "right": {kind: sorted(names) for kind, names in asdict(right).items()},
        "others": sorted(made.others),
    }


def _commands(made: Prepared, given: Path) -> list[list[str]]:
    """All that lead to the program, for a tree that may lie anywhere."""
    done = process.run(["ninja", "-C", made.tree() / BUILD, "-t", "commands", made.target])
    if not done.ok:
        raise Refusal(f"ninja does not know {made.target}:\n{done.tail(3)}", "delete build/grading")
    found = []
    for line in done.output.splitlines():
        for words in map(shlex.split, line.split(" && ")):
            words = words[Path(words[0]).name == "ccache" :]
            if "qcs" in words:
                found.append(["ar", *words[1:]])
            elif "-o" in words:
                found.append([Path(words[0]).name, *(_moved(w, made, given) for w in words[1:])])
    return found


def _moved(word: str, made: Prepared, given: Path) -> str:
    if Path(word).is_relative_to(headers.PLACE):
        _copy(Path(word), given / BEFORE / Path(word).name)
        return f"../{BEFORE}/{Path(word).name}"
    return word.replace(f"{made.place}/{BUILD}/", "").replace(str(made.place), "..")


def _sources(tree: Path, named: str) -> set[str]:
    """A source as a command names it, and those that it is made of."""
    source = (tree / BUILD / named).resolve()
    parts = INCLUDED.findall(source.read_text("utf-8")) if source.suffix == ".cxx" else []
    found = [source, *((tree / "code" / part).resolve() for part in parts)]
    return {str(path.relative_to(tree.resolve())) for path in found}


def _copy(source: Path, copy: Path) -> None:
    copy.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, copy)
