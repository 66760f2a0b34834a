"""The checks and exercises of chapters that share a stage, in the real book."""

import shutil
from pathlib import Path

import pytest

from book.checks import registry, selection
from book.common.refusal import Refusal
from book.exercises import loop, model
from book.teaching import timings
from weave import story

MOVED = "v3-api/eight-digits-and-a-unit"
STORY = story.load()


def test_a_sharing_chapter_selects_the_check_of_its_stage() -> None:
    chosen = selection.by_name(registry.checks(), ["chapter-grpc"]).reasons
    own = {f"{kind}-grpc" for kind in ("outputs", "breaks", "exercises", "story")}
    assert set(chosen) == {"stage-API", *own}


def test_a_moved_exercise_keeps_its_id_and_counts_for_its_new_chapter() -> None:
    exercise = model.find(MOVED)
    assert (exercise.id, exercise.chapter) == (MOVED, "grpc")
    assert model.find(f"{STORY.chapter('grpc').number}/{exercise.path.name}") == exercise
    file = exercise.path / model.FILE
    assert file in timings.files("grpc") and file not in timings.files("v3-api")


def test_an_exercise_cannot_move_to_a_chapter_of_another_stage(tmp_path: Path) -> None:
    file = shutil.copytree(model.find(MOVED).path, tmp_path / MOVED) / model.FILE
    file.write_text(file.read_text().replace('chapter = "grpc"', 'chapter = "log"'))
    with pytest.raises(Refusal, match="is log, which shares no stage with v3-api.*one of grpc"):
        model.load(file.parent)


def test_an_invariant_is_found_on_the_page_of_a_sharing_chapter() -> None:
    assert ".. invariant:: INV-API-3" in (STORY.root / STORY.chapter("grpc").page).read_text()
    assert loop._statement("INV-API-3")
