"""Exercises that are judged in the page: its verdict is the terminal's, on right answers and wrong
ones.

The same scripts judge in both places, but the machines below them differ: native programs there,
here the node and the programs in WebAssembly. What the first says of each answer, the second has to
say; what is around the judgement in the page is tested with it. Exercises in C++ are compiled as a
page does it.
"""

from __future__ import annotations

import json
import shutil
import tempfile
from pathlib import Path

from book.checks import player
from book.checks.outcome import Context, Outcome
from book.common.paths import PAGE_COMPILER, ROOT
from book.exercises import acceptance, judge, model, page, solutions, workspace
from book.exercises.model import Exercise
from book.scenes import scenario_files
from book.serving.browsers import chromium
from book.wasm import compiler, objects

TESTS = ROOT / "tools" / "site" / "play" / "tests" / "exercises"
OF_THE_JUDGE = ROOT / "tools" / "judge" / "tests"
COMPILED = TESTS.parent / "compiler"
EACH = 30  # seconds for a case, with other checks beside it


def check(_: Context) -> Outcome:
    if why := player.absent():
        return Outcome(skipped=why)
    everything = model.load_all()
    return _under_node(
        [TESTS, OF_THE_JUDGE],
        {
            "composed": [
                case for exercise in everything if page.plays(exercise) for case in _cases(exercise)
            ],
            "predicted": [
                {
                    "exercise": page.data(exercise),
                    "starter": workspace.starter(exercise),
                    "solution": solutions.solution(exercise),
                }
                for exercise in everything
                if page.compares(exercise)
            ],
        },
    )


def compiled(context: Context) -> Outcome:
    """Those in C++. The pages' own compiler is slow: among all the checks it takes one solution of
    each kind, and a native one takes of every exercise the answer with the longest
    verdict: a Kill's solution, else the starter. Asked for by name, the pages' takes all answers.
    """
    if why := compiler.absent():
        return Outcome(skipped=why)
    if not shutil.which(chromium()):
        return Outcome(skipped=f"{chromium()} is not installed")
    compiler.place()
    files = {"starter": workspace.starter, "solution": solutions.solution}
    exercises = [exercise for exercise in model.load_all() if page.packed(exercise)]
    dearest_first = sorted(exercises, key=_effort, reverse=True)
    samples = {each.kind: each for each in dearest_first}.values()
    cases = [
        {
            "name": f"{exercise.id}: the {name}",
            "inPage": context.named or (name == "solution" and exercise in samples),
            "kind": exercise.kind,
            "pack": page.pack_of(exercise),
            "files": files[name](exercise),
            "passed": verdict["passed"],
            "lines": verdict["lines"],
        }
        for exercise in exercises
        for name, verdict in acceptance.verdicts(exercise).items()
        if context.named
        or exercise in samples
        or name == ("solution" if exercise.kind == "kill" else "starter")
    ]
    folder = str(objects.unpacked(compiler.SYSROOT))
    native = {"clang": objects.native(), "folder": folder} if objects.native() else None
    return _under_node([COMPILED], cases, EACH * len(cases), {"BOOK_NATIVE": json.dumps(native)})


def _effort(exercise: Exercise) -> tuple[bool, int]:
    """Orders exercises by the time that the pages' compiler takes for an answer."""
    return page.threads(exercise), page.sizes(exercise)["pack"]


def _under_node(
    tests: list[Path], cases: object, patience: float = 300, env: dict[str, str] | None = None
) -> Outcome:
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        file = Path(scratch) / "cases.json"
        file.write_text(json.dumps(cases), encoding="utf-8")
        return player.under_node(
            tests,
            {"BOOK_CASES": str(file), "BOOK_COMPILER": str(PAGE_COMPILER), **(env or {})},
            patience,
        )


def _cases(exercise: Exercise) -> list[dict[str, object]]:
    data = page.data(exercise)
    cases: list[dict[str, object]] = []
    player = judge.built("", scenario_files.build_player(exercise.stage))  # once for all answers
    for name, answer in answers(exercise).items():
        files = {"answer.txt": answer}
        verdict = judge.judge(exercise, files, build=lambda _: player)
        cases.append(
            {
                "name": f"{exercise.id}: {name}",
                "exercise": data,
                "files": files,
                "passed": verdict.passed,
                "lines": verdict.lines,
            }
        )
    return cases


def answers(exercise: Exercise) -> dict[str, str]:
    """What readers may hand in."""
    starter, right = exercise.text("answer.txt"), solutions.solution(exercise)["answer.txt"]
    lines = right.splitlines(keepends=True)
    half = len(lines) // 2
    return {
        "the starter": starter,
        "the solution": right,
        "the solution, spaced": right.replace("\n\n", "\n\n\n"),
        "a likely mistake": exercise.text(model.WRONG),
        "nothing": "",
        "a remark": "# later\n",
        "half of it": "".join(lines[:half]),
        "all but its end": "".join(lines[:-3]),
        "one line less": "".join(lines[:half] + lines[half + 1 :]),
        "one line twice": "".join(lines[: half + 1] + lines[half:]),
        "one number more": "".join(lines[:half]) + "".join(lines[half:]).replace("1", "11", 1),
        "more at the end": right + "\nstatus 1\n----\n",
        "two on a line": right + "\ncampaign 1 stabilize\n----\n",
        "two without a line between them": right + "\ncampaign 1\nstabilize\n----\n",
        "words": "I think that node 2 leads.\n",
        "no such node": right + "\ncampaign 9\n----\n",
        "no such argument": right + "\ncampaign 1 often=yes\n----\n",
        "half an argument": right + "\ndeliver-msgs drop=(1\n----\n",
        "letters of many kinds": right + "\npropose 1 日本\n----\n",
    }
