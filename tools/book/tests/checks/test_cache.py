"""Tests the result cache of `--quick`: an edit invalidates the results of the checks that it can
affect, and no others. The edits are made in a copy of the repository."""

import json
import os
import shutil
import subprocess
import sys

import pytest

from book.checks import cache, registry
from book.checks.outcome import Outcome
from book.common import modules, sources
from book.common.paths import ROOT
from book.setup import versions

PRINT_KEYS = """
import json, sys
from book.checks import cache, registry
known = {check.name: check for check in registry.checks()}
print(json.dumps({name: [*cache.keys(known[name])] for name in sys.argv[1:]}))
"""
FAULTS = {  # file, old text, new text, a check that must rerun, a check that stays cached
    "a line": (
        "code/csp/select_naive.hpp", "#pragma once\n", "#pragma once\nint wrong;\n",
        "stage-SELECT_NAIVE", "stage-CHANNEL",
    ),
    "a test": (
        "code/csp/select_naive_test.cpp", "TEST(", "TEST(Wrong, Wrong) { FAIL(); }\nTEST(",
        "stage-SELECT_NAIVE", "stage-CHANNEL",
    ),
    "an excerpt": (
        "chapters/channels.rst", ".. newborn:: ", ".. oldborn:: ",
        "coverage", "stage-CHANNEL",
    ),
    "a sentence": (
        "chapters/channels.rst", "\nSummary\n-------\n", "\nSummary\n-------\n\nNo such thing.\n",
        "book", "outputs-channels",
    ),
    "an output": (
        "chapters/channels.rst", " PASSED ", " PERISHED ",
        "outputs-channels", "coverage",
    ),
    "an exercise": (
        "exercises/majorities/bars-and-blanks/solution.txt", "1", "2",
        "exercises-majorities", "stage-CHANNEL",
    ),
    "a picture": (
        "diagrams/scenarios/one_entry.txt", "propose 1", "propose 2",
        "scenes", "asan",
    ),
    "a drawing": ("diagrams/layers.dot", "{", "{ ", "state-pictures", "cluster"),
    "a data file": ("tools/book/checks/released_addresses.txt", "404", "405", "links", "asan"),
    "a suppression": ("tools/book/checks/tsan.txt", "memcmp", "memcpy", "tsan", "prose"),
    "a fuzzer": ("code/kv/texts_fuzz.cpp", "#include", "#include ", "fuzz", "stage-CHANNEL"),
    "a tool": (
        "tools/book/cpp/cmake.py", '"-O0"', '"-O1"',
        "stage-CHANNEL", "prose",
    ),
}  # fmt: skip


@pytest.fixture(scope="module")
def clone(tmp_path_factory):
    path = tmp_path_factory.mktemp("clone") / "book"
    ignored = shutil.ignore_patterns("build", "node_modules", "practice", ".git", "__pycache__")
    shutil.copytree(ROOT, path, ignore=ignored)
    return path


def run_script(clone, program, *arguments):
    paths = os.pathsep.join(str(clone / path) for path in ("tools", "tools/site/ext"))
    env = os.environ | {"PYTHONPATH": paths, "PYTHONDONTWRITEBYTECODE": "1"}
    command = [sys.executable, "-c", program, *arguments]
    return json.loads(subprocess.check_output(command, env=env, cwd=clone))


def keys(clone, *names):
    return {name: set(found) for name, found in run_script(clone, PRINT_KEYS, *names).items()}


@pytest.fixture(scope="module")
def original_keys(clone):
    """Returns the cache keys before any edit."""
    return keys(clone, *{name for fault in FAULTS.values() for name in fault[3:]})


@pytest.mark.slow
@pytest.mark.parametrize("kind", FAULTS)
def test_an_edit_invalidates_only_the_affected_checks(clone, original_keys, kind):
    file, text, faulty, rerun, cached = FAULTS[kind]
    original = (clone / file).read_text()
    assert text in original
    (clone / file).write_text(original.replace(text, faulty, 1))
    after = keys(clone, rerun, cached)
    (clone / file).write_text(original)
    assert original_keys[rerun].isdisjoint(after[rerun])
    assert not original_keys[cached].isdisjoint(after[cached])


def test_every_data_file_is_named_by_a_module_and_so_is_part_of_its_key():
    files = {path for path in sources.files(["tools/book"]) if "tests" not in path.parts}
    python = {path for path in files if path.suffix == ".py"}
    folders = {path.parent for path in python}
    assert modules.data_files(python) == {p for p in files - python if p.parent in folders}


PRINT_OUTPUT_DIGESTS = """
import json
from book.checks import cache, registry
outputs = [check for check in registry.checks() if check.name.startswith("outputs-")]
print(json.dumps({check.chapter: cache.digest(*check.counts()) for check in outputs}))
"""


@pytest.mark.slow
def test_commands_run_again_only_if_their_inputs_changed(clone):
    """A test file is an input only of the chapter that adds it, not of later chapters."""
    before = run_script(clone, PRINT_OUTPUT_DIGESTS)
    file = clone / "code/csp/select_naive_test.cpp"
    original = file.read_text()
    file.write_text(original + "\n// another test\n")
    after = run_script(clone, PRINT_OUTPUT_DIGESTS)
    file.write_text(original)
    pages = (clone / "chapters").glob("*.rst")
    run_in_repository = {page.stem for page in pages if ":in: repo" in page.read_text()}
    changed = {slug for slug in before if after[slug] != before[slug]}
    assert changed == {"whichever-comes-first", *run_in_repository}


DPKG_OUTPUT = """g++|4:12.2||cpp (>= 4), g++-12 (>= 12.2.0-1~)
g++-12|12.2.0-14|c++-compiler|libstdc++-12-dev (= 12.2.0-14), libc6 (>= 2.36)
libstdc++-12-dev|12.2.0-14||libc6-dev | libc-dev
libc6-dev|2.36-9|libc-dev|libc6 (= 2.36-9)
libc6|2.36-9||
cpp|4:12.2||
vim|9.0||libc6
"""


def with_tabs(text):
    """Converts the table to dpkg's tab-separated format."""
    return "\n".join("\t".join(row.split("|", 3)) for row in text.splitlines())


def test_the_key_covers_the_versions_of_packages_and_their_dependencies():
    found = versions.installed(with_tabs(DPKG_OUTPUT), ["g++", "absent"])
    assert "libc6 2.36-9" in found and "vim 9.0" not in found and len(found) == 6
    newer = DPKG_OUTPUT.replace("libc6|2.36-9", "libc6|2.36-10")
    assert versions.installed(with_tabs(newer), ["g++"]) != found
    assert versions.installed(with_tabs(DPKG_OUTPUT), ["c++-compiler"])[0] == "g++-12 12.2.0-14"


@pytest.fixture
def stores(monkeypatch, tmp_path):
    monkeypatch.setattr(cache, "LOCAL_DIR", tmp_path / "here")
    monkeypatch.setattr(cache, "SHARED_DIR", tmp_path / "shared")
    return tmp_path


@pytest.mark.parametrize("clean", [True, False])
def test_only_a_clean_clone_shares_its_results(stores, monkeypatch, clean):
    check = next(check for check in registry.checks() if check.name == "prose")
    monkeypatch.setattr(cache, "is_clean", lambda: clean)
    cache.store_outcome(check, Outcome(3), [*cache.keys(check)])
    assert cache.lookup(check).passed == 3
    monkeypatch.setattr(cache, "LOCAL_DIR", stores / "another")
    assert bool(cache.lookup(check)) is clean


def test_a_failure_or_a_pass_with_edited_inputs_is_not_reused(stores):
    check = next(check for check in registry.checks() if check.name == "prose")
    cache.store_outcome(check, Outcome(3), ["what it was before"])
    cache.store_outcome(check, Outcome(3, 1), [*cache.keys(check)])
    assert cache.lookup(check) is None
