"""Compiles and runs one submitted answer in the sandbox. Each attempt uses a fresh copy of the
prepared tree, so no submission can affect the next."""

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
from book.grading.launcher import INPUT_FOLDER
from book.grading.prepared import PROGRAM, Prepared
from book.grading.sandbox import Limits, Mount, Sandbox
from book.grading.watching import MAX_SECONDS, NO_ASSEMBLY

COMPILE_SECONDS = 60  # CPU seconds
BUILD_LIMITS = Limits(memory=3_000_000_000, seconds=COMPILE_SECONDS)
SANDBOX_DIR = Path("/judged")


class Attempt:
    """One answer to one exercise. `scratch` is a folder that only this attempt uses."""

    def __init__(
        self, prepared: Prepared, files: dict[str, str], sandbox: Sandbox, scratch: Path
    ) -> None:
        self.prepared, self.files, self.sandbox, self.scratch = prepared, files, sandbox, scratch
        self.until = time.monotonic() + MAX_SECONDS
        self.programs = 0

    def program(self, mutant: str = "") -> judge.Message:
        """Builds the program that the checker requests, with `mutant` if one is named."""
        if self.prepared.paper.exercise.kind == "compose":
            program = self.prepared.paper.folder / PROGRAM
            return self._with_launcher("", program, program)
        if time.monotonic() > self.until:
            return {"said": "the time limit for this exercise was exceeded", "program": None}
        with self._tree(mutant) as (tree, mount_path):
            done = self._compile(tree, mount_path)
            if done.timed_out:
                return {"said": "", "program": None, "late": MAX_SECONDS // 60}
            executable = tree / "sealed" / self.prepared.target
            if not done.ok or not executable.is_file():
                return {"said": done.output, "program": None}
            self._check_symbols(tree)
            program_copy = self.scratch / f"program{self.programs}"
            shutil.move(executable, program_copy)
        if self.sandbox.user is not None:
            os.chown(program_copy, 0, 0)
        readable = program_copy  # used to find the function in which the program crashed
        if self.sandbox.user is None:
            readable = shutil.copyfile(program_copy, program_copy.with_suffix(".readable"))
        program_copy.chmod(0o111)  # the program must not read its own file
        return self._with_launcher(done.output, program_copy, readable)

    @contextmanager
    def _tree(self, mutant: str) -> Iterator[tuple[Path, Path]]:
        """Copies the tree with the student's files. Yields its real path and its sandbox path."""
        mount_path = self.prepared.mount_path
        with ExitStack() as cleanup:
            copied = self.scratch / "tree"
            if not self.sandbox.uses_bubblewrap:  # without bubblewrap, both paths must be the same
                cleanup.enter_context(BuildTree(self.prepared.paper.exercise).locked())
                shutil.rmtree(copied := mount_path, ignore_errors=True)
            cleanup.callback(shutil.rmtree, copied, ignore_errors=True)
            process.run(["cp", "-a", "--reflink=auto", self.prepared.tree(mutant), copied])
            for path, text in self.files.items():
                file = copied / (SOURCE if path == "answer.cpp" else path)
                if path != "answer.txt":
                    file.write_text(text, encoding="utf-8")
            if self.sandbox.user is not None:
                owner = f"{self.sandbox.user}:{self.sandbox.user}"
                process.run(["chown", "-R", owner, copied / "sealed"])
            yield copied, mount_path

    def _compile(self, tree: Path, mount_path: Path) -> process.Done:
        # Each attempt has its own compiler cache, which speeds up building one test against several
        # similar mutants.
        cache = self.scratch / "ccache"
        cache.mkdir(exist_ok=True)
        if self.sandbox.user is not None:
            os.chown(cache, self.sandbox.user, self.sandbox.user)
        mounts = [
            Mount(tree, mount_path),
            Mount(tree / "sealed", mount_path / "sealed", writable=True),
            Mount(cache, SANDBOX_DIR / "ccache", writable=True),
            Mount(headers.CACHE_DIR, headers.CACHE_DIR),
        ]
        settings = cmake.cache_env() | NO_ASSEMBLY
        settings["CCACHE_DIR"] = str(
            SANDBOX_DIR / "ccache" if self.sandbox.uses_bubblewrap else cache
        )
        return process.run(
            [
                *self.sandbox.cmake_command(mounts, mount_path / "sealed", BUILD_LIMITS),
                *(f"{name}={value}" for name, value in settings.items()),
                *("ninja", "-C", mount_path / "sealed", "-j", "2", "-k", "0", self.prepared.target),
            ],
            timeout=max(1.0, self.until - time.monotonic()),
        )

    def _check_symbols(self, tree: Path) -> None:
        """Rejects forbidden symbols. One check suffices, because all mutants share the answer."""
        if self.programs:
            return
        before, after = self.prepared.tree() / "sealed", tree / "sealed"
        new = [
            path
            for path in after.rglob("*.o")
            if path.stat().st_mtime_ns != (before / path.relative_to(after)).stat().st_mtime_ns
        ]
        tests = self.prepared.paper.exercise.kind == "kill"
        symbols.reject_forbidden(
            symbols.read(new), self.prepared.solution_symbols, self.prepared.others, tests
        )

    def _with_launcher(self, build_output: str, program: Path, readable: Path) -> judge.Message:
        """Wraps the program in a launcher, which runs it in the sandbox."""
        number, self.programs = self.programs, self.programs + 1
        inside = SANDBOX_DIR / "program" if self.sandbox.uses_bubblewrap else program
        mounts = [Mount(program, inside)]
        inputs = Mount(Path(INPUT_FOLDER), Path(INPUT_FOLDER), writable=True)
        start = watching.write_launcher(
            self.scratch / f"start{number}",
            sealed=self.sandbox.command(mounts, "/tmp"),
            open=self.sandbox.command([*mounts, inputs], INPUT_FOLDER),
            program=str(inside),
            tests=self.prepared.tests,
            until=self.until,
            user=self.sandbox.user,
        )
        return {"said": build_output, "program": str(start), "watched": str(readable)}
