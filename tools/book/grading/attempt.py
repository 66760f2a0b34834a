"""A submission's answer to one exercise, compiled and run in the sandbox, each time from a copy of
what was prepared; nothing of it is left for the next."""

from __future__ import annotations

import os
import shutil
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from book.common import process
from book.cpp import cmake, headers
from book.exercises import judge
from book.exercises.build_tree import SOURCE, BuildTree
from book.grading import symbols, watching
from book.grading.launcher import ROOM
from book.grading.prepared import PROGRAM, Prepared
from book.grading.sandbox import Limits, Place, Sandbox
from book.grading.watching import NO_ASSEMBLY, PATIENCE

COMPILING = 60  # seconds of a processor
BUILDS = Limits(memory=3_000_000_000, seconds=COMPILING)
INSIDE = Path("/judged")


class Attempt:
    """`scratch` is a folder of its own."""

    def __init__(
        self, ready: Prepared, files: dict[str, str], sandbox: Sandbox, scratch: Path
    ) -> None:
        self.ready, self.files, self.sandbox, self.scratch = ready, files, sandbox, scratch
        self.until = time.monotonic() + PATIENCE
        self.programs = 0

    def program(self, wrong: str = "") -> judge.Answer:
        """What the judge is told when it asks for a program, with a wrong node or the right one."""
        if self.ready.paper.exercise.kind == "compose":
            program = self.ready.paper.folder / PROGRAM
            return self._watched("", program, program)
        if time.monotonic() > self.until:
            return {"said": "the time limit for this exercise was exceeded", "program": None}
        with self._tree(wrong) as (tree, where):
            done = self._compile(tree, where)
            if done.timed_out:
                return {"said": "", "program": None, "late": PATIENCE // 60}
            made = tree / "sealed" / self.ready.target
            if not done.ok or not made.is_file():
                return {"said": done.output, "program": None}
            self._look_through(tree)
            kept = self.scratch / f"program{self.programs}"
            shutil.move(made, kept)
        if self.sandbox.user is not None:
            os.chown(kept, 0, 0)
        readable = kept  # where it is looked up in which function the program has fallen
        if self.sandbox.user is None:
            readable = shutil.copyfile(kept, kept.with_suffix(".readable"))
        kept.chmod(0o111)  # who runs it can't read what is in it
        return self._watched(done.output, kept, readable)

    @contextmanager
    def _tree(self, wrong: str) -> Iterator[tuple[Path, Path]]:
        """A copy with the student's files in it: where it is, and where it believes to be."""
        where = self.ready.place
        with ExitStack() as after:
            copied = self.scratch / "tree"
            if not self.sandbox.wraps:  # then it has to be there
                after.enter_context(BuildTree(self.ready.paper.exercise).alone())
                shutil.rmtree(copied := where, ignore_errors=True)
            after.callback(shutil.rmtree, copied, ignore_errors=True)
            process.run(["cp", "-a", "--reflink=auto", self.ready.tree(wrong), copied])
            for path, text in self.files.items():
                place = copied / (SOURCE if path == "answer.cpp" else path)
                if path != "answer.txt":
                    place.write_text(text, encoding="utf-8")
            if self.sandbox.user is not None:
                who = f"{self.sandbox.user}:{self.sandbox.user}"
                process.run(["chown", "-R", who, copied / "sealed"])
            yield copied, where

    def _compile(self, tree: Path, where: Path) -> process.Done:
        cache = self.scratch / "ccache"  # its own: a test meets several nodes that are nearly alike
        cache.mkdir(exist_ok=True)
        if self.sandbox.user is not None:
            os.chown(cache, self.sandbox.user, self.sandbox.user)
        places = [
            Place(tree, where),
            Place(tree / "sealed", where / "sealed", writable=True),
            Place(cache, INSIDE / "ccache", writable=True),
            Place(headers.PLACE, headers.PLACE),
        ]
        settings = cmake.cache_env() | NO_ASSEMBLY
        settings["CCACHE_DIR"] = str(INSIDE / "ccache" if self.sandbox.wraps else cache)
        return process.run(
            [
                *self.sandbox.command(places, where / "sealed", BUILDS),
                *(f"{name}={value}" for name, value in settings.items()),
                *("ninja", "-C", where / "sealed", "-j", "2", "-k", "0", self.ready.target),
            ],
            timeout=max(1.0, self.until - time.monotonic()),
        )

    def _look_through(self, tree: Path) -> None:
        """Once: what is compiled for a wrong node is the same text."""
        if self.programs:
            return
        before, after = self.ready.tree() / "sealed", tree / "sealed"
        new = [
            path
            for path in after.rglob("*.o")
            if path.stat().st_mtime_ns != (before / path.relative_to(after)).stat().st_mtime_ns
        ]
        tests = self.ready.paper.exercise.kind == "kill"
        symbols.refuse(symbols.read(new), self.ready.right, self.ready.others, tests)

    def _watched(self, said: str, program: Path, readable: Path) -> judge.Answer:
        """One that has a student's code in it is sealed."""
        number, self.programs = self.programs, self.programs + 1
        inside = INSIDE / "program" if self.sandbox.wraps else program
        places = [Place(program, inside)]
        room = Place(Path(ROOM), Path(ROOM), writable=True)
        start = watching.stand_in(
            self.scratch / f"start{number}",
            sealed=self.sandbox.command(places, "/tmp"),
            open=self.sandbox.command([*places, room], ROOM),
            program=str(inside),
            tests=self.ready.tests,
            until=self.until,
            user=self.sandbox.user,
        )
        return {"said": said, "program": str(start), "watched": str(readable)}
