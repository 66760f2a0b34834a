"""`./book test --file`: compiles and runs one file of C++ tests, for a short edit cycle."""

import re
from pathlib import Path

from book.checks import etcd_scripts, googletest
from book.common import terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.setup import install
from weave import story
from weave.errors import did_you_mean
from weave.story import STORY, Story
from weave.trees import emit

# Sources per translation unit. A smaller batch makes an edited source cheaper, and an edited
# header more expensive.
BATCH = 16
LOCATION = re.compile(r"(?:\S*/)?(code/[\w/]+\.[ch]pp):(\d+)")


def run(given: Path) -> int:
    """Builds the file's tests against the last stage, runs them, and returns the exit code."""
    loaded = story.load()
    file = resolved(given, loaded)
    install.ensure("stages")
    tree = stage_tree()
    build_dir, target = tree / "t-file", _target(file)
    with terminal.Step(f"Compiling {file}") as step:
        done = cmake.configure(tree, build_dir, target=target, only_tests=[file], batch=BATCH)
        if done.ok:
            done = cmake.build(build_dir, [target], step.at)
    if errors := cmake.warned(done.output) if done.ok else cmake.complaints(done.output):
        terminal.line(with_source_lines(errors, loaded))
    if not done.ok:
        return 1
    done = googletest.run([build_dir / target], etcd_scripts.environment())
    terminal.line(with_source_lines(done.output.rstrip(), loaded))
    if done.ok and "[  PASSED  ] 0 tests" in done.output:
        raise Refusal(f"no test of {file} ran", "add a test, or correct GTEST_FILTER")
    return 0 if done.ok else 1


def resolved(given: Path, loaded: Story) -> str:
    """Returns the path of a test file relative to the repository, or raises Refusal."""
    path = (given if given.exists() else ROOT / given).resolve()
    file = path.relative_to(ROOT).as_posix() if path.is_relative_to(ROOT) else str(given)
    tests = [name for name in loaded.files_alive() if re.fullmatch(r"code/.*_test\.cpp", name)]
    if file in tests:
        return file
    if file in loaded.retirements:
        stage = loaded.births[file]
        raise Refusal(f"the last stage lacks {file}", f"run ./book test --only stage-{stage}")
    if path.is_file() and file.startswith("code/") and file.endswith("_test.cpp"):
        raise Refusal(f"{file} belongs to no stage", f"list it under `born` in {STORY}")
    remedy = did_you_mean(file, tests, "name a file such as code/wal/wal_test.cpp")
    raise Refusal(f"{given} is not a file of C++ tests", remedy)


def with_source_lines(output: str, loaded: Story) -> str:
    """Translates locations in the stage's tree, which has no guards, to those in `code/`."""

    def translated(location: re.Match[str]) -> str:
        file, line = location[1], int(location[2])
        if not loaded.is_alive(file):
            return location[0]
        origins = emit.origins(emit.source(file, loaded), loaded.last, loaded, file)
        return f"{file}:{origins[line - 1]}" if 0 < line <= len(origins) else location[0]

    return LOCATION.sub(translated, output)


def _target(file: str) -> str:
    module = file.split("/")[1]
    return "raftpb_oracle_test" if file.startswith("code/raftpb/oracle/") else f"{module}_test"
