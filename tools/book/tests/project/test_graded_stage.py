"""Tests that only a tree at another stage is withheld. Nothing is compiled."""

import csv
import re
import shutil

import pytest

from book.own import folder, steps, stubbing
from book.own.checkouts import CURRENT
from book.project import batch, handed_in, milestone
from book.project.stage_of_files import earlier_stage, later_stage

STAGES = CURRENT.story.stages[1:]


def sources(stage):
    files = CURRENT.tree(stage)
    return {path: text for path, text in files.items() if handed_in.is_student_source(path)}


def without_bodies_and_comments(files):
    """Keeps less of the book's text than any tree that compiles."""
    return {path: re.sub(r"(?m)^    .*\n|//.*", "", text) for path, text in files.items()}


def found(files, stage):
    return later_stage(files, stage, CURRENT) or earlier_stage(files, stage, CURRENT)


def test_the_sources_of_each_stage_fit_that_stage_and_neither_neighbour():
    for before, stage in zip(CURRENT.story.stages, STAGES, strict=False):
        old, new = sources(before), sources(stage)
        assert not found(new, stage), stage
        assert not found(without_bodies_and_comments(new), stage), stage
        if old != new:
            assert found(new, before) == stage
            assert sources(found(old, stage)) == old, stage


def test_a_file_and_functions_with_the_names_of_the_next_stage_are_the_students_own():
    stage, later = milestone.named("REPLICATION"), milestone.named("COMMIT")
    files, path = sources(stage), "code/raft/raft_commit.cpp"
    assert path not in files
    files[path] = re.sub("//.*", "", sources(later)[path])
    assert not found(files, stage)


@pytest.mark.usefixtures("pinned_working_copy", "graded")
def test_a_class_withholds_only_the_trees_at_other_stages(tmp_path):
    uploads = tmp_path / "in"
    for name, stage in {"behind": "QUORUM", "at": "ELECTION", "ahead": "REPLICATION"}.items():
        own, _ = steps.begin(uploads / name, milestone.named(stage))
        shutil.copytree(own.path, uploads / f"{name}-bare", ignore=shutil.ignore_patterns(".own"))
    shutil.copytree(uploads / "ahead-bare", uploads / "ahead-stale")
    shutil.copytree(uploads / "at/.own", uploads / "ahead-stale/.own")
    own = folder.read(shutil.copytree(uploads / "at", uploads / "at-finished"))
    for path in {stub[0] for stub in own.stubs()}:
        own.write(path, stubbing.filled(own.text(path), own.book()[path]) + "void helper();\n")
    own.write("code/raft/raft_append.cpp", "// My notes on the next chapter.\n")
    shutil.rmtree(own.path / ".own")

    batch.mark(uploads, "ELECTION", "", "1", tmp_path, release=CURRENT.release)
    marks, review = (
        {row["submission"]: row for row in csv.DictReader(file.read_text("utf-8-sig").splitlines())}
        for file in (tmp_path / "ELECTION.csv", tmp_path / "ELECTION-review.csv")
    )
    assert len(marks) == 8
    for name, row in marks.items():
        if name.startswith("at"):
            assert row["points"] == "100" and name not in review
        else:
            assert not row["points"] and not review[name]["provisional points"]
            assert f"stage {'QUORUM' if 'behind' in name else 'REPLICATION'}, but" in row["remark"]
