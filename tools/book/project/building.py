"""Builds the programs that grade a student's tree: the book's stage, with the student's sources.

The unmodified stage is built first, outside the sandbox, so it can reuse ccache's objects and no
student code reaches the cache. Then the student's files are copied over the stage, and the changed
files are compiled in the sandbox. After that, nothing in the tree runs outside the sandbox.
"""

import shutil
from pathlib import Path

from book.common import process
from book.common.paths import BUILD
from book.common.refusal import Refusal
from book.cpp import cmake, headers
from book.exercises.build_tree import SOURCE, replaced, sync_files
from book.grading.invalid_submission import InvalidSubmission
from book.grading.sandbox import Limits, Mount, Sandbox
from book.own import layout
from book.project import running
from book.project.handed_in import Tree
from book.project.milestone import STUB_HEADER, Milestone
from weave.digests import digest
from weave.files import write_if_changed
from weave.lint.rooms import room_of

BUILD_DIR = BUILD / "project"
COMPILE_LIMITS = Limits(processes=running.TASKS, seconds=180)  # for each compiler process
INCLUDE_STUB_HEADER = f'#include "{STUB_HEADER.removeprefix("code/")}"\n#line 1\n'


class Build:
    """Builds the student's programs and the reference programs. `tree` is a separate folder at the
    same depth as a stage's tree, because ccache compares relative paths."""

    def __init__(self, milestone: Milestone, student_tree: Tree, tree: Path, box: Sandbox) -> None:
        self.milestone, self.student_tree, self.tree, self.box = milestone, student_tree, tree, box
        self.build_dir, self.reference = tree / "b", tree / "book"
        self.book = milestone.supplied()
        self.tests = milestone.tests()
        self.test_programs = sorted({f"{room_of(path)}_test" for path in self.tests})
        self.fault_programs = sorted({fault.program for fault in milestone.fault_kinds()})

    def make(self, progress: cmake.Tell | None = None) -> None:
        """Builds the student's programs in `build_dir`, and the book's programs in `reference`."""
        # A source that the student deleted becomes empty, so that the book's version is not graded
        # in its place.
        files = dict.fromkeys(self.student_tree.missing(), "") | self.student_tree.files
        separate = self._outside_unity_build(files)
        contents = [part for path, text in sorted(self.book.items()) for part in (path, text)]
        inputs = digest(*contents, separate, *files, *self.tests, *cmake.options())
        stamp = self.tree / "made.txt"
        if not stamp.is_file() or stamp.read_text(encoding="utf-8") != inputs:
            shutil.rmtree(self.tree, ignore_errors=True)
            self._build_reference(dict.fromkeys(files, "") | self.book, separate, progress)
            stamp.write_text(inputs, encoding="utf-8")
        for path, text in files.items():
            write_if_changed(
                self.tree / path, INCLUDE_STUB_HEADER + text if "yoursToWrite" in text else text
            )
        self._compile(progress)

    def _outside_unity_build(self, files: dict[str, str]) -> str:
        """Lists the files to exclude from the unity build, because the names of a student's helper
        functions may collide."""
        modified = {
            path.removeprefix("code/")
            for path, text in files.items()
            if path.endswith(".cpp")
            and not layout.equal_ignoring_whitespace(text, self.book.get(path, ""))
        }
        stage_exclusions = filter(None, replaced(self.milestone.stage.name).split(";"))
        return ";".join(sorted({*modified, *stage_exclusions}))

    def _build_reference(
        self, files: dict[str, str], separate: str, progress: cmake.Tell | None
    ) -> None:
        # The stub header lets GoogleTest print the node's values by name.
        tests = {path: INCLUDE_STUB_HEADER + files[path] for path in self.tests}
        sync_files(self.tree, files | tests)
        done = cmake.configure(
            self.tree,
            self.build_dir,
            alone=separate,
            exercise=str(self.tree / SOURCE),
            only_tests=self.tests,
        )
        if done.ok:
            done = cmake.build(
                self.build_dir, [*self.test_programs, *self.fault_programs], progress
            )
        if not done.ok:
            reason = _first_error(done.output) or " ".join(done.tail(2).split())
            stage = self.milestone.stage
            raise Refusal(
                f"the book's own code for {stage} can't be built on this machine: {reason}",
                f"write it with ./book stage {stage} and build it separately to see why",
            )
        self.reference.mkdir()
        for program in (*self.test_programs, *self.fault_programs):
            shutil.copy2(self.build_dir / program, self.reference / program)

    def _compile(self, progress: cmake.Tell | None) -> None:
        def on_output(text: str) -> None:
            if progress and (step := cmake.STEP.match(text)):
                progress(int(step[1]), int(step[2]), Path(step[3].split(" ")[-1]).name)

        if self.box.user is not None:
            process.run(["chmod", "-R", "a+rX", self.tree])
            process.run(["chown", "-R", f"{self.box.user}:{self.box.user}", self.build_dir])
        mounts = [Mount(self.tree, self.tree), Mount(self.build_dir, self.build_dir, writable=True)]
        mounts += (
            [Mount(headers.CACHE_DIR, headers.CACHE_DIR)] if headers.CACHE_DIR.is_dir() else []
        )
        prefix = self.box.cmake_command(mounts, self.build_dir, COMPILE_LIMITS)
        ninja = ["ninja", "-C", str(self.build_dir), "-j", str(cmake.JOBS)]
        done = process.run(
            [*prefix, "CCACHE_DISABLE=1", *ninja, *self.test_programs, *self.fault_programs],
            timeout=cmake.PATIENCE,
            on_line=on_output,
        )
        if not done.ok:
            raise self._compile_error(done)

    def _compile_error(self, done: process.Done) -> InvalidSubmission:
        if missing := self.student_tree.missing():
            remedy = f"restore it, or copy the book's version with ./book own give {missing[0]}"
            return InvalidSubmission(f"it does not compile, and {missing[0]} is missing", remedy)
        output = done.output.replace(f"{self.tree}/", "").replace("../code/", "code/")
        reason = _first_error(output) or "the compiler exceeded its time or memory limit"
        return InvalidSubmission(
            f"it does not compile: {reason}", "run ./book own check for details"
        )


def _first_error(output: str) -> str:
    found = cmake.ERROR.search(cmake.complaints(output))
    return running.line(found[0]) if found else ""
