"""The check `own`: a `./book own` tree can be advanced from the first stage to the last."""

import re
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import workspace
from book.own import run_tests, steps, stubbing
from book.own.folder import Folder
from weave import story
from weave.story import Stage
from weave.trees.emit import SOURCES

# These stages are compiled with stubs and tests. They cover header templates, the core and threads.
COMPILED = ("SELECT", "QUORUM", "RESTART")
ALTERED_MARKER = "  // written otherwise"


def check(_: Context) -> Outcome:
    """Fills each stage's stubs with the book's function bodies, and requires the result to equal
    the stage's tree byte for byte. Repeats this with altered bodies, resolving merge conflicts in
    the book's favour. Also compiles a few stages with their stubs unfilled."""
    stages = story.load().stages[1:]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        log = _walk(Path(scratch) / "same", stages, lambda body: body)
        log += _walk(Path(scratch) / "other", stages, _altered)
        for name in COMPILED:
            own, _news = steps.begin(Path(scratch) / name, story.load().stage(name))
            if problem := _compile_errors(own):
                return broken(
                    f"{name} does not compile with its function stubs:\n{problem}", len(stages)
                )
    return Outcome(2 * len(stages) + len(COMPILED) - len(log), len(log), "\n".join(log))


def _walk(directory: Path, stages: Sequence[Stage], write: Callable[[str], str]) -> list[str]:
    """Advances a tree through all stages, and reports those at which it differs from the book's."""
    own, _news = steps.begin(directory, stages[0])
    problems = []
    for stage in stages:
        if stage is not stages[0]:
            steps.advance(own)
        tree, different = workspace.tree(stage.name), []
        for path, book in tree.items():
            text = own.text(path) or ""
            if path.endswith(SOURCES) and text != book:
                text = stubbing.filled(_resolved(text), book, write)
                own.write(path, text)
            if text.replace(ALTERED_MARKER, "") != book:
                different.append(path)
        different += [path for path in own.sources() if path not in tree]
        if different:
            problems.append(f"{stage}: these files differ from the book's: {', '.join(different)}")
    return problems


def _altered(body: str) -> str:
    """Returns a function body in which every second line differs from the book's."""
    lines = body.split("\n")
    for at in range(1, len(lines) - 1, 2):
        lines[at] += ALTERED_MARKER
    return "\n".join(lines)


def _resolved(text: str) -> str:
    """Resolves each merge conflict in favour of the book's side."""
    return re.sub(
        r"^<{7} .*?^={7}\n(.*?)^>{7} [^\n]*\n", r"\1", text, flags=re.DOTALL | re.MULTILINE
    )


def _compile_errors(own: Folder) -> str:
    """Builds the stage's test programs, and returns the compiler's errors, if any."""
    mirror = run_tests.Mirror(own, run_tests.BUILD_DIR / own.stage.name)
    try:
        mirror.sync()
        mirror.configure()
    except Refusal as refusal:
        return str(refusal)
    programs = [f"{module}_test" for module in run_tests.suites(own)]
    done = cmake.build(mirror.build_dir, programs, keep_going=True)
    return "" if done.ok else cmake.complaints(done.output)
