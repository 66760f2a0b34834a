"""What pages say a command prints is what it prints: each is run again and compared.

A `run` runs in the clean tree of its stage, built in b/ as a reader builds it; a `break-it` is
made in a copy of that tree, and the test it names must fail, or not end within 20 seconds. The
trees live in build/stages/, so a second call builds only what changed.
"""

from __future__ import annotations

import difflib
import os
import re
import shlex
import shutil
import signal
import subprocess
import textwrap
import threading
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from weave.errors import WeaveError
from weave.files import write_if_changed
from weave.locks import exclusive
from weave.pages import coverage, orders, rst, shell, stage_tests, typist
from weave.story import Chapter, Stage, Story
from weave.trees import emit
from weave.trees.cmake import same_everywhere
from weave.trees.history import History

HANG = 25  # seconds within which a test must report a deliberate bug
PATIENCE = 120  # seconds for a command of a page
CONFIGURE = ["-G", "Ninja"]
BUILDERS = 2
PASSING_TEST = "[       OK ]"
_running: set[subprocess.Popen[str]] = set()
_starting = threading.RLock()  # held from the start of a command until it is in _running


@dataclass(frozen=True)
class Job:
    directive: rst.Directive
    chapter: Chapter
    stage: Stage

    @property
    def place(self) -> tuple[str, int]:
        return self.directive.file, self.directive.line

    def refuse(self, message: str, mend: str) -> WeaveError:
        return WeaveError(*self.place, message, mend)


def check(
    history: History,
    slugs: list[str] | None = None,
    *,
    rewrite: bool = False,
    only: str | None = None,
    say: bool = True,
) -> list[WeaveError]:
    """Runs every command and every break of the chapters; returns what does not hold."""
    jobs, errors = _jobs(history, slugs, only)
    with ExitStack() as locks:
        # Other runs may use other stages' trees meanwhile. A fixed order prevents deadlocks.
        for name in sorted({job.stage.name for job in jobs}):
            locks.enter_context(exclusive(history.root / f"build/stages/.{name}.pages.lock"))
        errors = _check(history, jobs, errors, rewrite, say)
    return errors


def _check(
    history: History, jobs: list[Job], errors: list[WeaveError], rewrite: bool, say: bool
) -> list[WeaveError]:
    stages = {
        job.stage.name: job.stage for job in jobs if job.directive.options.get("in") != "repo"
    }
    with ThreadPoolExecutor(BUILDERS) as pool:
        ready = dict(zip(stages, pool.map(lambda s: _prepare(history, s, jobs), stages.values())))
    for job in list(jobs):
        refusal = ready.get(job.stage.name)
        if refusal and job.directive.options.get("in") != "repo":
            jobs.remove(job)
            if refusal not in errors:
                errors.append(refusal)
    runs = [job for job in jobs if job.directive.name == "run"]
    new_text: dict[Path, list[tuple[rst.Directive, list[str]]]] = {}
    # One command after the other: their output may depend on how busy the machine is.
    for job in runs:
        try:
            output = _run(history, job)
        except WeaveError as error:
            errors.append(error)
            continue
        if output != _normal(job.directive.content, history):
            if rewrite:
                page = history.root / job.directive.file
                new_text.setdefault(page, []).append((job.directive, output))
            else:
                errors.append(_differs(history, job, output))
    for page, changes in new_text.items():
        _rewrite(page, changes)
    for job in jobs:
        if job.directive.name == "shell":
            errors += _type_session(history, job)
    planted = [job for job in jobs if job.directive.name == "break-it"]
    with ThreadPoolExecutor(BUILDERS) as pool:
        for found in pool.map(
            lambda group: _break_all(history, group, rewrite), _by_stage(planted).values()
        ):
            errors += found
    if say and not errors:
        done = f", {sum(map(len, new_text.values()))} rewritten" if rewrite else ""
        print(
            f"{len(jobs) - len(planted)} commands print the output that the pages show{done}, "
            f"{len(planted)} breaks are caught"
        )
    return errors


def kind_of(directive: rst.Directive) -> str:
    """Sessions are checked with the `run` blocks, unless they are written for the page's prompt."""
    is_typed = directive.name == "shell" and shell.IN_PAGE not in directive.options
    return "run" if is_typed else directive.name


def stage_name(story: Story, directive: rst.Directive) -> str:
    """Returns the stage that a directive asks for, or "" for that of its chapter."""
    if directive.name == "shell" and directive.argument:
        return shell.launch_of(directive).stage(story).name
    return directive.options.get("stage", "")


def _jobs(
    history: History, slugs: list[str] | None, only: str | None
) -> tuple[list[Job], list[WeaveError]]:
    wanted = [history.story.chapter(slug).slug for slug in slugs or []]
    jobs, errors = [], []
    for path, chapter in history.pages().items():
        if wanted and chapter.slug not in wanted:
            continue
        for directive in rst.read(path, history.root).directives:
            if directive.name == "shell" and not directive.argument:
                continue  # it belongs to the job of its launcher
            if kind_of(directive) in ((only,) if only else ("run", "break-it")):
                try:
                    stage = coverage.stage_of(
                        history, stage_name(history.story, directive), chapter
                    )
                    if directive.name == "break-it":
                        coverage.break_of(history, directive, chapter)
                    jobs.append(Job(directive, chapter, stage))
                except WeaveError as error:
                    errors.append(error.at(directive.file, directive.line))
    return jobs, errors


def _by_stage(jobs: Iterable[Job]) -> dict[str, list[Job]]:
    groups: dict[str, list[Job]] = {}
    for job in jobs:
        groups.setdefault(job.stage.name, []).append(job)
    return groups


# Trees and builds.


def heed_signals() -> None:
    """However this ends, what it has started ends with it."""

    def end(sign: int, _: object) -> None:
        _starting.acquire()  # never released, so that no thread starts another command
        for process in list(_running):
            _end(process)
        os._exit(128 + sign)  # without waiting for the threads

    for sign in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(sign, end)


def _call(command: list[str] | str, cwd: Path, seconds: float) -> tuple[int | None, str]:
    """(exit code or None for one that did not end, what it printed)."""
    env = {"CCACHE_BASEDIR": str(cwd), "CCACHE_NOHASHDIR": "1"} | os.environ
    with _starting:
        process = subprocess.Popen(
            command,
            cwd=cwd,
            env=env,
            shell=isinstance(command, str),
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            errors="replace",
            start_new_session=True,
        )
        _running.add(process)
    with process:
        try:
            out, _ = process.communicate(timeout=seconds)
            return process.returncode, out
        except subprocess.TimeoutExpired:
            _end(process)
            return None, process.communicate()[0]
        finally:
            _running.discard(process)


def _end(process: subprocess.Popen[str]) -> None:
    try:
        os.killpg(process.pid, signal.SIGKILL)
    except ProcessLookupError:
        pass


def _configure(history: History, tree: Path, stage: Stage) -> WeaveError | None:
    """Always: what an earlier run lacked, GoogleTest for one, may have been installed since."""
    extra = shlex.split(os.environ.get("WEAVE_CMAKE", ""))
    extra += shlex.split(os.environ.get(f"WEAVE_CMAKE_{stage}", ""))
    extra.append(f"-DBOOK_TESTS={';'.join(stage_tests.files(history, stage))}")
    if shutil.which("ccache"):
        extra.append("-DCMAKE_CXX_COMPILER_LAUNCHER=ccache")
    command = ["cmake", "-S", ".", "-B", "b", *CONFIGURE, *extra]
    # A directory that was configured for another compiler keeps half of what it was told.
    stamp = tree / "b" / "configured.txt"
    if not stamp.exists() or stamp.read_text(encoding="utf-8") != shlex.join(command):
        shutil.rmtree(tree / "b", ignore_errors=True)
    try:
        code, out = _call(command, tree, 300)
    except FileNotFoundError:
        return WeaveError(
            "cmake", None, "the program is not installed", "sudo sh tools/toolchain.sh cmake"
        )
    if code != 0:
        return WeaveError(
            tree.name, None, "cmake fails: " + _last(out), f"run cmake -S {tree.name} -B b"
        )
    stamp.write_text(shlex.join(command), encoding="utf-8")
    same_everywhere(tree, tree / "b")
    return None


def _build(tree: Path, targets: Iterable[str]) -> tuple[bool, str]:
    targets = sorted(set(targets))
    command = ["cmake", "--build", "b", "-j", "2"]
    command += ["--target", *targets] if targets else []
    code, out = _call(command, tree, 1200)
    return code == 0, out


def _last(text: str) -> str:
    """The line of a log that says most."""
    lines = [line for line in text.splitlines() if line.strip()]
    loud = [line for line in lines if re.search(r"\b(error|CMake Error|FAILED)\b", line)]
    return (loud or lines[-1:] or ["no output"])[0].strip()


def _whole(job: Job) -> bool:
    """Does the command need everything that can be built?"""
    return bool(re.search(r"\b(?:ctest|cmake)\b", job.directive.argument))


def _programs(history: History, job: Job) -> list[str]:
    """The targets that a command needs."""
    if job.directive.name == "shell":
        return [shell.server_of(history.story, job.stage)]
    return re.findall(r"(?<![\w/])(?:\./)?b/(?:\w+/)*(\w+)", job.directive.argument)


def _prepare(history: History, stage: Stage, jobs: list[Job]) -> WeaveError | None:
    """Writes and builds the tree of a stage as far as its commands need."""
    tree = history.root / "build/stages" / stage.name
    try:
        emit.emit(stage.name, tree, history.root)
    except WeaveError as error:
        return error
    failed = _configure(history, tree, stage)
    runs = [
        j
        for j in jobs
        if j.stage is stage
        and kind_of(j.directive) == "run"
        and j.directive.options.get("in") != "repo"
    ]
    if failed or not runs:
        return failed
    needs = [name for job in runs for name in _programs(history, job)]
    whole = any(_whole(job) for job in runs)
    good, out = _build(tree, [] if whole else needs) if whole or needs else (True, "")
    return (
        None
        if good
        else WeaveError(
            f"the stage {stage}",
            None,
            "does not build: " + _last(out),
            f"./book stage {stage} DIR and build it there",
        )
    )


# Commands.


def _run(history: History, job: Job) -> list[str]:
    """What a command prints now, normalised."""
    where = job.directive.options.get("in", "")
    if where not in ("", "repo"):
        raise job.refuse(
            f":in: {where} is not a valid location", "write :in: repo, or leave it out"
        )
    tree = history.root if where else history.root / "build/stages" / job.stage.name
    command = job.directive.argument
    code, out = _call(command, tree, PATIENCE)
    if code is None:
        raise job.refuse(
            f"`{job.directive.argument}` did not end within {PATIENCE} s",
            "fix the code or the command",
        )
    if code == 127 or code == 126:
        raise job.refuse(
            f"`{job.directive.argument}` can't be run: {_last(out)}", "check the program's name"
        )
    wanted = job.directive.options.get("exit", "0")
    if str(code) != wanted:
        raise job.refuse(
            f"`{job.directive.argument}` exits with {code}, not {wanted}: {_last(out)}",
            "fix the command, or add :exit: if the page is meant to show a failure",
        )
    printed = _normal(out.splitlines(), history, tree)
    return _without_new_tests(printed, _normal(job.directive.content, history))


def _type_session(history: History, job: Job) -> list[WeaveError]:
    """Types a session once for each client in WEAVE_ETCDCTL, or with the client on the PATH."""
    page = rst.read(history.root / job.directive.file, history.root).directives
    session = next(each for each in shell.sessions(page) if each.blocks[0] == job.directive)
    program = history.root / "build/stages" / job.stage.name / "b" / _programs(history, job)[0]
    clients = os.environ.get("WEAVE_ETCDCTL", "").split(os.pathsep)
    with ThreadPoolExecutor() as pool:
        results = pool.map(lambda client: typist.check(session, program, client), clients)
        return [error for errors in results for error in errors]


def _without_new_tests(printed: list[str], shown: list[str]) -> list[str]:
    """Drops the passing tests that a page does not list, if it lists any."""
    listed = {line for line in shown if line.startswith(PASSING_TEST)}
    new = {line for line in printed if line.startswith(PASSING_TEST)} - listed
    return (
        [line for line in printed if line not in new]
        if listed <= set(printed) and listed
        else printed
    )


NORMAL = (
    (re.compile(r"\(\d+ ms( total)?\)"), r"(… ms\1)"),
    (re.compile(r"\bin \d+(\.\d+)? ?s(ec|econds)?\b"), "in … s"),
    (re.compile(r"\b\d+(\.\d+)? sec\b"), "… sec"),
    (re.compile(r"(Total Test time \(real\) =)\s+[\d.…]+"), r"\1 …"),
    # Adding a test must not outdate a page. A count of zero and counts of failures stay exact.
    (
        re.compile(r"(\[=+\]) [1-9]\d* tests? from \d+ test suites? ran"),
        r"\1 … tests from … test suites ran",
    ),
    (re.compile(r"(\[  PASSED  \]) [1-9]\d* tests?\."), r"\1 … tests."),
    (re.compile(r"\bpid[ =]\d+"), "pid …"),
    (re.compile(r"\b0x[0-9a-f]{6,}\b"), "0x…"),
    (re.compile(r"\x1b\[[0-9;]*[A-Za-z]"), ""),
)


def _normal(lines: list[str], history: History, tree: Path | None = None) -> list[str]:
    """Times, test counts, addresses and this machine's paths as `…`; nothing at the ends."""
    out = []
    for line in lines:
        if line.startswith("Running main() from"):
            continue  # where GoogleTest was built is no news
        for place in ([str(tree)] if tree else []) + [str(history.root)]:
            line = line.replace(place, "…")
        for pattern, instead in NORMAL:
            line = pattern.sub(instead, line)
        out.append(line.rstrip())
    while out and not out[-1]:
        out.pop()
    while out and not out[0]:
        out.pop(0)
    return textwrap.dedent("\n".join(out)).split("\n") if out else []


def _differs(history: History, job: Job, output: list[str]) -> WeaveError:
    expected = _normal(job.directive.content, history)
    changes = [line for line in difflib.ndiff(expected, output) if line[:1] in "+-"]
    shown = "; ".join(
        f"{'prints' if c[0] == '+' else 'the page has'} `{c[2:].strip()}`" for c in changes[:2]
    )
    return job.refuse(
        f"`{job.directive.argument}` prints different output: {shown}",
        "run ./book test --only outputs --rewrite and review the change",
    )


def _rewrite(page: Path, changes: list[tuple[rst.Directive, list[str]]]) -> None:
    """Writes outputs into a page, from its end upwards so that line numbers hold."""
    lines = page.read_text(encoding="utf-8").splitlines()
    for directive, output in sorted(changes, key=lambda c: -c[0].line):
        options = directive.content_line - 1
        while options > directive.line and not lines[options - 1].strip():
            options -= 1
        pad = " " * (directive.indent + 3)
        body = [pad + line if line else "" for line in output]
        lines[options : directive.end_line] = ["", *body] if body else []
    write_if_changed(page, "\n".join(lines) + "\n")  # atomic, because other runs read all pages


# Breaks.


def _break_all(history: History, jobs: list[Job], rewrite: bool) -> list[WeaveError]:
    """The breaks of one stage, one after the other in one copy of its tree."""
    errors, stage = [], jobs[0].stage
    tree = history.root / "build/stages" / f"{stage}.broken"
    try:
        emit.emit(stage.name, tree, history.root)
    except WeaveError as error:
        return [error]
    failed = _configure(history, tree, stage)
    if failed:
        return [failed]
    for job in jobs:
        if wrong := _break(history, job, tree, rewrite):
            errors.append(wrong)
        emit.emit(stage.name, tree, history.root)  # as it was before it was broken
    return errors


def _break(history: History, job: Job, tree: Path, rewrite: bool) -> WeaveError | None:
    broken = coverage.break_of(history, job.directive, job.chapter)
    file = tree / broken.file
    file.write_text(broken.apply(file.read_text(encoding="utf-8")), encoding="utf-8")
    good, out = _build(tree, [broken.program])
    if not good:
        return job.refuse(
            f"the broken {broken.file} does not build: {_last(out)}",
            "break it in a way that compiles",
        )
    program = next((p for p in (tree / "b").rglob(broken.program) if p.is_file()), None)
    if program is None:
        return job.refuse(f"there is no program {broken.program}", "check the test's location")
    names = f"{broken.dies}:*/{broken.dies}/*"
    code, out = _call([str(program), f"--gtest_filter={names}", "--gtest_brief=1"], tree, HANG)
    if code is None:
        return job.refuse(
            f"{broken.dies} does not end within {HANG} s when {broken.file} is broken",
            "limit the test's loop or wait, so that the test reports the bug",
        )
    if code == 0:
        return job.refuse(
            f"{broken.dies} passes although {broken.file} is broken",
            "name a test that this change makes fail, or write one",
        )
    if name := job.directive.options.get("order", ""):
        return _order(history, job, name, out, rewrite)
    return None


def _order(history: History, job: Job, name: str, out: str, rewrite: bool) -> WeaveError | None:
    """The order of threads in which the test fails is kept as a trace, and drawn from it."""
    told = re.search(r"^order: (\{.*\})$", out, re.MULTILINE)
    if not told:
        return job.refuse(
            "the test prints no thread interleaving", "name a test that is written with EXPLORE"
        )
    trace = orders.readable(told[1])
    place = history.root / orders.FOLDER / f"{name}.json"
    if rewrite:
        place.write_text(trace, encoding="utf-8")
    if place.exists() and place.read_text(encoding="utf-8") == trace:
        return None
    return job.refuse(
        f"{orders.FOLDER}/{name}.json is not the interleaving in which the test now fails",
        "run ./book test --only outputs --rewrite and review the change",
    )
