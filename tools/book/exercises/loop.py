"""The exercise loop as a reader meets it: list, start, check, watch, hint, reset, solution."""

from __future__ import annotations

import shutil
import sys
import time

from rich.markup import escape

from book.common import process, terminal
from book.common.paths import ROOT, shown
from book.common.refusal import Refusal
from book.common.tables import aligned, for_terminal
from book.cpp import cmake
from book.exercises import (
    debugger,
    editor,
    former_ids,
    judge,
    model,
    progress,
    scripts,
    solutions,
    step_check,
    step_files,
    steps,
    workspace,
)
from book.exercises.build_tree import ReadersTree
from book.exercises.model import Exercise
from weave import story
from weave.cpp import testcases
from weave.pages import rst

BRIEF = 6  # lines of a starter's failures
PRINTED = 30  # lines of what a program prints
MARKS = {
    "": "",
    "started": "started",
    "passed": "✓ solved",
    "edited": "edited since it passed",
    "shown": "solution shown",
}


def pick(name: str | None) -> Exercise:
    exercises = model.load_all()
    progress.migrate_numbered_ids(exercises)
    chosen = model.find(name, exercises) if name else progress.latest(exercises)
    workspace.migrate(chosen)
    if name and chosen.id == former_ids.successor(old := model.meant(name)):
        terminal.line(f"{old} has been replaced by {chosen.id}.")
        for place in former_ids.old_folders(model.PRACTICE, chosen.id):
            terminal.line(f"Your work on the old exercise is still in {shown(place)}.")
    return chosen


def list_exercises() -> None:
    exercises = model.load_all()
    progress.migrate_numbered_ids(exercises)
    data = progress.load()
    if not exercises:
        terminal.line("There are no exercises yet.")
        return
    marks = [MARKS.get(progress.mark(e, data), "") for e in exercises]
    if terminal.console.is_terminal:
        table = for_terminal(("exercise", "title", "kind", "stars", "min", "state"))
        for e, mark in zip(exercises, marks, strict=True):
            table.add_row(
                escape(e.id), escape(e.title), e.kind, "★" * e.stars, str(e.minutes), mark
            )
        terminal.console.print(table)
    else:
        for text in aligned(
            [
                (e.id, e.kind, "*" * e.stars, f"{e.minutes} min", mark or "not started")
                for e, mark in zip(exercises, marks, strict=True)
            ],
            left=(0, 1, 2, 4),
        ):
            terminal.line(text)
    terminal.line()
    for kind in model.KINDS:
        if any(e.kind == kind for e in exercises):
            terminal.line(f"{kind:<8} {model.ASKS[kind]}", "dim")
    solved = sum(progress.state(e, data) == "passed" for e in exercises)
    terminal.line(
        f"\n{solved} of {len(exercises)} solved. Start an exercise with ./book start EXERCISE.",
        "dim",
    )


def start(exercise: Exercise) -> None:
    if exercise.workspace.exists():
        terminal.line(f"{exercise.id} is already started, in {shown(exercise.workspace)}.")
        terminal.line(
            f"Continue with ./book check {exercise.id}, or start over with ./book reset "
            f"{exercise.id}."
        )
        progress.note(exercise)
        if exercise.step:
            step_files.offer_changes(exercise)
        return
    origin = step_files.origin(exercise) if exercise.step else f"stage {exercise.stage}"
    with terminal.Step(f"Creating the starter of {exercise.id} from {origin}"):
        files = _fresh(exercise)
        others = workspace.companions(exercise)
    workspace.write(exercise.workspace, files | others)
    editor.write_compile_commands(exercise)
    progress.note(exercise, state="started", hints=0)
    terminal.line()
    terminal.line(
        f"{exercise.title}   {exercise.kind}, {'★' * exercise.stars}, "
        f"about {exercise.minutes} minutes",
        "bold",
    )
    terminal.line(f"  read   {shown(exercise.workspace / 'BRIEF.txt')}")
    for path in files:
        terminal.line(f"  edit   {shown(exercise.workspace / path)}")
    terminal.line(
        f"  then   ./book check {exercise.id}      (./book watch {exercise.id} checks on every "
        "save)"
    )
    if exercise.step:
        step_files.offer_changes(exercise)


def _fresh(exercise: Exercise) -> dict[str, str]:
    """The files with which this reader starts the exercise."""
    return step_files.first_files(exercise) if exercise.step else workspace.starter(exercise)


def check(exercise: Exercise, only: str = "") -> bool:
    """`only` is a filter of tests' names: the others are not run, and no mark is set."""
    files = workspace.readers_files(exercise)
    editor.write_compile_commands(exercise)  # the checkout may have been moved since
    if exercise.step:
        step_check.prepare()
    scripts.prepare([exercise])
    with terminal.Step(f"Checking {exercise.id}") as step:
        tree = _tree(exercise, step)
        verdict = judge.judge(exercise, files, exercise.workspace, only=only, tree=tree)
        step.ok, step.note = verdict.passed, "passed" if verdict.passed else "not yet"
    if only:
        terminal.line()
        _lines(verdict.lines)
        heard(verdict)
        terminal.line(
            f"\nOnly tests that match {only} were run. For the full check, run ./book check "
            f"{exercise.id}."
        )
        return verdict.passed
    progress.record_check(exercise, verdict.passed, files)
    _tell(exercise, verdict, untouched=files == workspace.starter(exercise))
    if exercise.step:
        step_files.offer_changes(exercise)
    return verdict.passed


def _tree(exercise: Exercise, step: terminal.Step) -> ReadersTree | None:
    """Where the check builds; nothing if the exercise needs no stage's code."""
    if exercise.step or exercise.task or exercise.kind == "predict":
        return None
    tree = ReadersTree(exercise, _progress(step))
    if not tree.build_dir.exists():
        terminal.line("  The first check compiles the code that this exercise uses.", "dim")
    return tree


def _progress(step: terminal.Step) -> cmake.Tell:
    step.QUIET = 3.0
    return lambda done, total, name: step.at(done, total, f"building, step {done} of {total}")


def debug(exercise: Exercise, only: str = "", for_editor: bool = False) -> bool:
    """Starts the first test that fails in gdb, or those whose names match `only`; or has all ready
    for an editor to start it."""
    debugger.require_debuggable(exercise)
    files = workspace.readers_files(exercise)
    if exercise.step:
        return _debug_step(exercise, files, only, for_editor)
    if not only:
        with terminal.Step(f"Finding the first failing test of {exercise.id}") as step:
            verdict = judge.judge(exercise, files, exercise.workspace, tree=_tree(exercise, step))
            step.ok = verdict.passed
        if verdict.broken:
            _lines(verdict.lines)
            return False
        if not verdict.failed and not for_editor:
            terminal.line(
                "No test fails on the correct implementation. To debug one, use --filter NAME "
                "--gdb."
            )
            return True
        only = verdict.failed[0] if verdict.failed else "*"
    with terminal.Step("Building the test program for the debugger") as step:
        place = debugger.program(exercise, files, _progress(step))
    if for_editor:
        debugger.prepare(place, exercise, only)
        return True
    terminal.line(
        f"Running {only} in gdb: `up` and `down` move through the call stack, `quit` exits."
    )
    return debugger.start(place, exercise, only) == 0


def _debug_step(exercise: Exercise, files: dict[str, str], only: str, for_editor: bool) -> bool:
    if for_editor:
        raise Refusal(
            f"{exercise.id} cannot be started in an editor's debugger",
            f"./book check {exercise.id} --gdb",
        )
    step_check.prepare()
    with terminal.Step(f"Finding a failing run of {exercise.id}") as step:
        verdict = judge.judge(exercise, files, exercise.workspace, only=only)
        step.ok = verdict.passed
    _lines(verdict.lines)
    if not (inputs := step_check.failed_inputs(exercise)):
        return verdict.passed
    terminal.line(
        "\nReplaying that node's inputs in gdb. To stop in a function, enter `break "
        "Raft::onRequest` and then `run`; `quit` exits."
    )
    return debugger.start_step(exercise, inputs) == 0


def _tell(exercise: Exercise, verdict: judge.Verdict, untouched: bool) -> None:
    terminal.line()
    is_expected = untouched and not verdict.passed and not exercise.step
    _lines(_brief(verdict.lines) if is_expected else _folded(verdict))
    heard(verdict, is_whole=bool(exercise.task))  # the message can blame any line of a script
    _unheard(exercise)
    if verdict.crashed and not exercise.step:
        terminal.line(f"To inspect the crash in a debugger: ./book check {exercise.id} --gdb")
    terminal.line()
    if verdict.passed:
        shown_before = progress.state(exercise) == "shown"
        terminal.line(
            "The book's solution passes." if shown_before else f"Solved: {exercise.title}",
            "bold green",
        )
        _explain(exercise)
        _invariant(exercise.invariant)
        if exercise.also_breaks:
            terminal.line(f"The bug also breaks {', '.join(exercise.also_breaks)}.", "cyan")
        if exercise.step:
            _after_step(exercise)
            return
        everything = model.load_all()
        ids = [e.id for e in everything]
        here = ids.index(exercise.id) if exercise.id in ids else 0
        follower = next(
            (e for e in everything[here:] + everything[:here] if not e.workspace.exists()), None
        )
        if follower:
            terminal.line(
                f"Next: ./book start {follower.id}   ({follower.title}, {'★' * follower.stars})"
            )
        return
    if untouched:
        why = "" if exercise.kind == "hunt" else f" {exercise.why_it_fails}"  # it names the bug
        terminal.line(f"You have not changed the starter yet.{why}")
    # A Hunt asks for the invariant, and a Kill's invariant need not concern the survivors.
    if exercise.kind not in ("hunt", "kill"):
        _invariant(broken_invariant(exercise, verdict))
    fixed = exercise.kind == "hunt" and verdict.ran and not verdict.failed
    edit = "answer.txt" if fixed else next(iter(workspace.starter(exercise)))
    terminal.line(f"Next: edit {shown(exercise.workspace / edit)}, then ./book check {exercise.id}")
    terminal.line(f"Stuck? ./book hint {exercise.id}")


def _explain(exercise: Exercise) -> None:
    if exercise.explanation:
        terminal.line("Why: " + " ".join(exercise.explanation).replace("``", "`"))


def _after_step(exercise: Exercise) -> None:
    if later := steps.all_steps()[exercise.step :]:
        terminal.line(f"Next: ./book start {later[0].id}   ({later[0].title})")
        return
    if progress.state(exercise) != "shown":
        terminal.line(f"You have written Raft: {shown(exercise.workspace / steps.SOURCE)}", "bold")
    terminal.line(f"Next: Break it. Run ./book read, and open the page {steps.ONWARD}.html")


def _lines(said: list[str]) -> None:
    for text in said:
        terminal.line(
            text, "green" if text.startswith("✓") else "bold red" if text.startswith("✗") else None
        )


def _brief(said: list[str]) -> list[str]:
    """The first failure of a starter, which fails by nature, and how many lines more there are."""
    first = next((at for at, text in enumerate(said[1:], 1) if text[:1] in "✗✓"), len(said))
    kept = said[: min(first, BRIEF)]
    left = len(said) - len(kept)
    return (
        [*kept, f"    … {left} more lines, shown after you edit the starter"] if left > 0 else kept
    )


def _folded(verdict: judge.Verdict) -> list[str]:
    """The first failure. Others, if they are long, as a number, where they can be asked for."""
    if not verdict.fold or not verdict.failed:
        return verdict.lines
    begin, end, count = verdict.fold
    more = f"    … and {count} more; use --filter '*' to show all failures"
    return [*verdict.lines[:begin], more, *verdict.lines[end:]]


def heard(verdict: judge.Verdict, is_whole: bool = False) -> None:
    """What the reader's program printed, or the beginning of it."""
    if verdict.printed:
        terminal.line("Your program printed:", "dim")
        for text in verdict.printed if is_whole else _bounded(verdict.printed):
            terminal.line(f"    {text}")


def _bounded(printed: list[str]) -> list[str]:
    left = len(printed) - PRINTED
    return printed if left <= 0 else [*printed[:PRINTED], f"… {left} more lines"]


def _unheard(exercise: Exercise) -> None:
    """What the reader may have edited in vain."""
    beside = workspace.companions(exercise)
    beside.pop(workspace.BRIEF)
    for path in changed(exercise, beside):
        terminal.line(
            f"{shown(exercise.workspace / path)} was edited or is from an earlier release. The "
            "check ignores this copy, and uses the current file under exercises/.",
            "yellow",
        )
    if edited := _edited_code():
        terminal.line(
            f"The book's own file {edited} was edited, which affects starters and results. If "
            "that was a mistake, restore the file with git checkout code.",
            "yellow",
        )


def _edited_code() -> str:
    """The first file in code/ that is not as committed; nothing where there is no git."""
    if not shutil.which("git") or not (ROOT / ".git").exists():
        return ""
    done = process.run(["git", "-C", ROOT, "diff", "--name-only", "HEAD", "--", "code"])
    return done.output.split("\n")[0] if done.ok else ""


def broken_invariant(exercise: Exercise, verdict: judge.Verdict) -> str:
    """The invariant that the first failing test proves, as the comment above it says, or the one
    that the exercise is about."""
    tests = exercise.path / "test.cpp"
    if not verdict.failed or not tests.is_file():
        return exercise.invariant
    named = {
        test.name: test.invariants
        for test in testcases.read(tests.name, tests.read_text(encoding="utf-8"))
    }
    return next(iter(named.get(verdict.failed[0], ())), exercise.invariant)


def _invariant(name: str) -> None:
    if not name:
        return
    statement = _statement(name)
    terminal.line(name + (f": {statement}" if statement else ""), "cyan")


def _statement(name: str) -> str:
    """The statement of an invariant, from the page that names it."""
    stages = story.load(ROOT)
    chapters = stages.chapters_of(stages.stage(name.split("-")[1]))  # INV-STAGE-1
    found = [
        d
        for chapter in chapters
        for d in rst.read(ROOT / chapter.page, ROOT).directives
        if (d.name, d.argument) == ("invariant", name)
    ]
    return " ".join(rst.plain("\n".join(found[0].content)).split()) if found else ""


def watch(exercise: Exercise, interval: float = 0.5) -> None:
    """Checks now and at every save, until Ctrl-C."""
    workspace.readers_files(exercise)  # not started, or not to be read: said at once
    seen = None
    terminal.line(f"Watching {shown(exercise.workspace)}; press Ctrl-C to stop.")
    try:
        while True:
            now = _present(exercise)
            if now is not None and now != seen:
                seen = now
                check(exercise)
                terminal.line("… waiting for the next save", "dim")
            time.sleep(interval)
    except KeyboardInterrupt:
        terminal.line()


def _present(exercise: Exercise) -> dict[str, str] | None:
    """The reader's files; nothing while one is away, as for a moment when an editor saves it."""
    if not all((exercise.workspace / path).exists() for path in workspace.starter(exercise)):
        return None
    try:
        return workspace.readers_files(exercise)
    except Refusal:
        return None  # gone between the two looks, or half written


def hint(exercise: Exercise, everything: bool = False) -> None:
    if not exercise.workspace.exists():
        raise Refusal(f"{exercise.id} is not started", f"./book start {exercise.id}")
    given = int(progress.load()["exercises"].get(exercise.id, {}).get("hints", 0))
    count = len(exercise.hints) if everything else min(given + 1, len(exercise.hints))
    for number in range(1 if everything else count, count + 1):
        terminal.line(f"Hint {number} of {len(exercise.hints)}: {exercise.hints[number - 1]}")
    if given >= len(exercise.hints) and not everything:
        if exercise.kind == "kill":
            for number, mutant in enumerate(exercise.mutants, 1):
                terminal.line(f"Buggy variant {number}: {mutant.name}")
        terminal.line(f"There are no more hints. ./book solution {exercise.id} shows the solution.")
    progress.record_hints(exercise, count)


def reset(exercise: Exercise, sure: bool) -> None:
    if not exercise.workspace.exists():
        raise Refusal(f"{exercise.id} is not started", f"./book start {exercise.id}")
    fresh = _fresh(exercise)
    beside = workspace.companions(exercise)
    edited = changed(exercise, fresh | beside)
    if edited and not sure:
        terminal.line("These files differ from the starter: " + ", ".join(edited))
        if not sys.stdin.isatty():
            raise Refusal(
                "nothing was reset",
                f"confirm with ./book reset --yes {exercise.id}; your files are kept as .bak",
            )
        if terminal.console.input(
            "Restore the starter? Your files are kept as .bak. [y/N] "
        ).strip().lower() not in ("y", "yes"):
            raise Refusal("nothing was reset")
    put(exercise, fresh | beside, edited)
    progress.note(exercise, state="started", hints=0)
    if exercise.step:
        step_files.record_bases(replaced=exercise)
    terminal.line(f"{exercise.id} has been reset to the starter.")


def solution(exercise: Exercise, print_only: bool) -> None:
    right = solutions.solution(exercise)
    if print_only:
        for path, text in right.items():
            terminal.line(f"--- {path}", "bold")
            terminal.line(text.rstrip())
        if exercise.explanation:
            terminal.line("--- explanation", "bold")
            _explain(exercise)
        return
    if exercise.step:
        right = step_files.solved(exercise)
    if not exercise.workspace.exists():
        workspace.write(exercise.workspace, workspace.companions(exercise))
    fresh = workspace.starter(exercise)
    theirs = [
        path
        for path in changed(exercise, right)
        if path not in fresh or path in changed(exercise, fresh)
    ]  # a starter is nobody's work
    put(exercise, right, theirs)
    progress.record_solution_shown(exercise)
    for path in right:
        terminal.line(f"The solution is in {shown(exercise.workspace / path)}.")
    _explain(exercise)
    terminal.line(f"Run it with ./book check {exercise.id}.")
    if exercise.step:
        step_files.record_bases()
        terminal.line(
            f"Only these functions were replaced: {', '.join(steps.solved_functions(exercise))}. "
            "If the check still fails, compare the others with "
            f"./book solution {exercise.id} --print."
        )


def changed(exercise: Exercise, files: dict[str, str]) -> list[str]:
    """The files of the workspace that differ from these."""
    found = []
    for path, text in files.items():
        place = exercise.workspace / path
        if place.exists() and place.read_bytes() != text.encode():
            found.append(path)
    return found


def put(exercise: Exercise, files: dict[str, str], edited: list[str]) -> None:
    """Puts these in place; of those that the reader has edited, the reader's are kept."""
    for path in edited:
        spare = workspace.keep(exercise.workspace / path)
        if spare:
            terminal.line(f"Your {path} is kept as {shown(spare)}.")
    workspace.write(exercise.workspace, files)
