"""Cutting an exercise's test.cpp gives the file that an earlier release graded with."""

import io
import re
import subprocess
import tarfile

import pytest

from book.common.paths import EXERCISES, ROOT
from book.exercises import former_ids, model, releases

COMMITS = {
    str(each): commit for each, commit in releases.pins().items() if each >= releases.DEFAULT
}
# Replacements in the files of the releases. A correction must not change what a file tests.
CORRECTIONS = {
    "exercises/changing-many-at-once/which-way/test.cpp": (
        "    return call(change);\n"
        "  }\n"
        "  // g++ 12 rejects these local variables inside the friend function.\n"
        "  static base::Result<confchange::Members> call(const ConfChangeV2& change) {\n",
        "",
    ),
    "exercises/elections/whom-to-vote-for/test.cpp": (
        "the first response was lost, and 2 retries",
        "the network has duplicated its request",
    ),
}


@pytest.mark.parametrize("release", COMMITS)
def test_the_cut_tests_equal_the_released_tests(release: str) -> None:
    command = ["git", "archive", COMMITS[release], "exercises/*/test.cpp"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, check=False)
    if done.returncode:
        pytest.skip(f"this clone lacks the commit {COMMITS[release]}")
    with tarfile.open(fileobj=io.BytesIO(done.stdout)) as archive:
        for member in archive:
            if released := archive.extractfile(member):
                text = (ROOT / member.name).read_text("utf-8")
                cut = releases.tests_of(releases.parse(release), text)
                old, new = CORRECTIONS.get(member.name, ("", ""))
                assert cut == released.read().decode().replace(old, new), member.name


@pytest.mark.parametrize("release", COMMITS)
def test_every_exercise_of_a_release_is_found_by_its_id(release: str) -> None:
    command = ["git", "ls-tree", "-r", "--name-only", COMMITS[release], "exercises"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    if done.returncode:
        pytest.skip(f"this clone lacks the commit {COMMITS[release]}")
    ids = re.findall(r"^exercises/(.+)/exercise.toml$", done.stdout, re.MULTILINE)
    exercises = model.load_all()
    found = {name: model.find(name, exercises).id for name in ids}
    assert found and all(now in (name, former_ids.successor(name)) for name, now in found.items())


def test_markers_are_well_formed_ordered_and_not_newer_than_the_book() -> None:
    for file in EXERCISES.glob("*/*/test.cpp"):
        text = file.read_text("utf-8")
        found = [*map(releases.parse, releases.MARKER.findall(text))]
        assert len(found) == len(re.findall("(?i)added in release", text)), file
        bounded = [releases.DEFAULT, *found, releases.current()]
        assert bounded == sorted(bounded), file


@pytest.mark.parametrize("release, count", [("1.4", 1), ("1.5", 2), ("1.9.1", 2), ("1.10", 3)])
def test_a_release_has_the_sections_up_to_its_own(release: str, count: int) -> None:
    parts = ["a\n", *(f"\n// Tests added in release 1.{minor}.0.\nb\n" for minor in (5, 10))]
    assert releases.tests_of(releases.parse(release), "".join(parts)) == "".join(parts[:count])
