"""The steps of "Raft in an evening", derived from the one guarded source, evening/raft.cpp.

A step adds a section to `struct Raft` and changes some earlier functions. Its starter is the
previous step's solution followed by that section, without the bodies that the reader must write.
tools/judge/steps.js makes the same changes to a reader's own file.
"""

import re
from functools import cache
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import EXERCISES
from book.common.refusal import Refusal
from book.exercises import model
from book.exercises.model import Exercise
from weave.cpp import holes

STEPS_DIR = EXERCISES / model.EVENING
SOURCE = "raft.cpp"
HEADER = "node.hpp"
ONWARD = "docs/break-it"  # follows the last step: in the page, the route and the terminal
END = "};\n"  # closes the struct, and is the last line of the file
SECTION = re.compile(r"\n  // ---- Step (\d+): ")
# A member function, without the comment above it. The source is formatted, so its indent says
# where a function ends.
FUNCTION = re.compile(r"^  \w[\w:<> &]* (\w+)\(.*\) \{(?: .* \}$|\n(?:.*\n)*?  \}$)", re.MULTILINE)
# A stub ignores its parameters, and a reader may compare an index with a size.
WARNINGS = ("-Wall", "-Wno-sign-compare", "-Werror=return-type")
FEATURES = ("persistence", "exactly-once")  # each is enabled by the step with the same name


def all_steps() -> list[Exercise]:
    """Returns the steps of the tutorial, in order."""
    found = [model.load(file.parent) for file in STEPS_DIR.glob(f"*/{model.FILE}")]
    return sorted(found, key=lambda exercise: exercise.step)


def milestone(exercise: Exercise) -> str:
    """The argument of raftcheck's --until. A step is named after its milestone."""
    return exercise.path.name


def page_of(exercise: Exercise) -> str:
    """The page that teaches the step, without its suffix."""
    return f"docs/{exercise.id}"


def features(exercise: Exercise) -> list[str]:
    """The features of raftcheck's protocol that the node declares in this step."""
    return [name for name in map(milestone, all_steps()[: exercise.step]) if name in FEATURES]


def schedules(exercise: Exercise) -> list[Path]:
    """The saved schedules that the check replays, of this step and of all earlier steps."""
    steps = all_steps()[: exercise.step]
    return [file for step in steps for file in sorted(step.path.glob("schedules/*.json"))]


def trace_of(exercise: Exercise, run: str) -> Path:
    """The recording of a [[run]], for the page."""
    return exercise.path / "runs" / f"{run}.trace.json"


def schedule_of(exercise: Exercise, run: str) -> Path:
    """The schedule from which a [[run]] is recorded."""
    return exercise.path / "runs" / f"{run}.schedule.json"


def header() -> str:
    return (STEPS_DIR / HEADER).read_text(encoding="utf-8")


def solution(number: int) -> str:
    """The book's file after this step; step 0 is the empty struct."""
    if number == 0:
        return SECTION.split(solution(1))[0] + END
    return _evaluated(number, (STEPS_DIR / SOURCE).stat().st_mtime_ns)


@cache
def _evaluated(number: int, _modified: int) -> str:
    done = process.run(["unifdef", "-x2", f"-DSTEP={number}", STEPS_DIR / SOURCE])
    if not done.ok:
        raise Refusal(
            f"unifdef failed: {done.tail(3)}", "apt-get install unifdef, or fix the guard"
        )
    return done.output


def functions(text: str) -> dict[str, str]:
    """The member functions of the book's text, by name."""
    return {found[1]: found[0] for found in FUNCTION.finditer(text)}


def solved_functions(exercise: Exercise) -> dict[str, str]:
    """The solution of each function that the reader writes or changes in this step."""
    before = functions(solution(exercise.step - 1))
    new = {hole.symbol for hole in exercise.holes}
    return {
        name: text
        for name, text in functions(solution(exercise.step)).items()
        if name in new or before.get(name, text) != text
    }


def section(exercise: Exercise) -> str:
    """The members that the step adds, as the reader receives them."""
    whole = solution(exercise.step)
    *_, last = SECTION.finditer(whole)
    text = whole[last.start() :].removesuffix(END)
    known = functions(text)
    for hole in exercise.holes:
        if hole.symbol not in known:
            raise Refusal(
                f"{exercise.toml}: step {exercise.step} adds no function {hole.symbol}",
                f"name one of {', '.join(known)}",
            )
        function = known[hole.symbol]
        text = text.replace(function, holes.cut(function, 1, function.count("\n") + 1, hole.body))
    return text


def markers(exercise: Exercise) -> dict[str, str]:
    """The comment for each earlier function that the step extends, by the function's name."""
    earlier = functions(solution(exercise.step - 1))
    marker = f"// TODO, step {exercise.step}: extend this function."
    return {name: marker for name in solved_functions(exercise) if name in earlier}


def starter(exercise: Exercise) -> str:
    """The file of a reader who starts at this step."""
    text = solution(exercise.step - 1)
    for name, marker in markers(exercise).items():
        function = functions(text)[name]
        text = text.replace(function, function.replace("{\n", f"{{\n    {marker}\n", 1))
    return text.removesuffix(END) + section(exercise) + END


def mutants(exercise: Exercise) -> dict[str, str]:
    """The step's solution with each mistake, by name. Edits with the same name are combined."""
    found: dict[str, str] = {}
    for edit in exercise.mutants:
        tree = {SOURCE: found.get(edit.name, solution(exercise.step))}
        found[edit.name] = edit.apply(tree, f"{exercise.toml}: [[mutant]] {edit.name}")
    return found


def data(exercise: Exercise) -> dict[str, Any]:
    """Returns the data of a step for the page's editor."""
    return {
        "files": {SOURCE: starter(exercise)},
        "reads": {HEADER: header()},
        "step": _changes(exercise)
        | {
            "milestone": milestone(exercise),
            "features": features(exercise),
            "runs": exercise.runs,
            "schedules": [file.read_text(encoding="utf-8") for file in schedules(exercise)],
            "solution": solution(exercise.step),
        },
        "tutorial": tutorial(),
    }


def tutorial() -> dict[str, Any]:
    """Returns the data of all steps for tools/judge/carry.js."""
    return {"empty": solution(0), "steps": list(map(_changes, all_steps())), "onward": ONWARD}


def _changes(exercise: Exercise) -> dict[str, Any]:
    return {
        "id": exercise.id,
        "page": page_of(exercise),
        "number": exercise.step,
        "markers": markers(exercise),
        "section": section(exercise),
        "functions": solved_functions(exercise),
    }
