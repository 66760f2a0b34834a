"""Grades the exercises at the prompt: seeds, the page's zip, the handout, and a failing checker."""

import csv
import json
import os
import re
import shutil
import subprocess
import zipfile
from pathlib import Path

import pytest

from book.common.paths import PRACTICE_VARIABLE, ROOT
from book.exercises import grading, judge, model, releases, scripts, solutions, workspace
from book.exercises.checker import CheckerFailed
from book.exercises.model import Exercise
from book.grading import batch, course, gradescope, handout, kit, origin, sandbox, variant
from book.setup import install
from book.wasm import prompt

SCRIPTS = [each for each in model.load_all() if each.task]
READ, TIMEOUTS = "v3-api/an-overwritten-value", "v3-api/two-timeouts"
COURSE = f'seed = 2027\npartial = true\n[[exercise]]\nid = "{READ}"\n'
COURSE += f'[[exercise]]\nid = "{TIMEOUTS}"\n'

pytestmark = pytest.mark.skipif(bool(prompt.absent()), reason="the server cannot be built")


def solution(name: str, seed: int) -> str:
    return solutions.solution(variant.for_seed(model.find(name, SCRIPTS), seed))["answer.txt"]


def saved(name: str, seed: int, text: str = "") -> dict[str, str]:
    """Returns an answer at its path in the page's zip."""
    folder = f"seed-{seed}/{name}" if seed else name
    return {f"practice/{folder}/answer.txt": text or solution(name, seed)}


def graded(root: Path, zips: dict[str, dict[str, str]]) -> dict[str, dict[str, str]]:
    """Grades a download from Moodle, and returns the rows of grades.csv by first name."""
    for number, (name, files) in enumerate(zips.items(), 101):
        folder = root / "in" / f"{name} Berg_{number}_assignsubmission_file_"
        folder.mkdir(parents=True)
        with zipfile.ZipFile(folder / "raft-work.zip", "w") as archive:
            for path, text in files.items():
                archive.writestr(path, text)
    workspace.write(root, {"course.toml": COURSE})
    batch.run(root / "in", [], root / "course.toml", root / "out", 1)
    with (root / "out" / "grades.csv").open(encoding="utf-8-sig", newline="") as file:
        return {row["submission"].split()[0]: row for row in csv.DictReader(file)}


def test_each_exercise_has_four_wrong_answers_and_another_right_one() -> None:
    assert len(SCRIPTS) == 6
    for exercise in SCRIPTS:
        assert len(list(exercise.path.glob("wrong*.txt"))) >= 4, exercise.id
        assert list(exercise.path.glob("right*.txt")), exercise.id


@pytest.mark.parametrize("exercise", SCRIPTS, ids=lambda each: each.id)
def test_a_seed_accepts_only_its_own_solution(exercise: Exercise) -> None:
    seeded = variant.for_seed(exercise, 2027)
    passes = [
        judge.judge(seeded, {"answer.txt": solution(exercise.id, seed)}).passed
        for seed in (2027, 2026, 0)
    ]
    assert passes == [True, False, False]
    assert seeded.text("brief.rst") != exercise.text("brief.rst")


def test_a_class_gets_the_marks_for_the_answers_to_its_seed(tmp_path: Path) -> None:
    half = solution(TIMEOUTS, 2027).partition("cut a")[0]
    claim = {"exercises": {f"seed-2027/{READ}": {"state": "passed"}}}
    rows = graded(
        tmp_path,
        {
            "Ida": saved(READ, 2027) | saved(READ, 0) | saved(READ, 2026) | saved(TIMEOUTS, 2027),
            "Pia": saved(READ, 0, "leader\n") | saved(TIMEOUTS, 2027, half.replace("\n", "\r\n")),
            "Tom": saved(READ, 2027, "leader\n") | {"practice/progress.json": json.dumps(claim)},
        },
    )
    assert {name: row["points"] for name, row in rows.items()} == {
        "Ida": "30",
        "Pia": "10",
        "Tom": "",
    }
    assert "is solved according to progress.json" in rows["Tom"]["remark"]


def test_work_for_another_seed_is_withheld_and_the_row_names_both_seeds(tmp_path: Path) -> None:
    def claim(name: str) -> dict[str, str]:
        return {"practice/progress.json": json.dumps({"exercises": {name: {"state": "passed"}}})}

    wrong = saved(READ, 2027, "leader\n")
    without_comment = solution(READ, 2072).partition("\n")[2]
    public, mistyped = (
        f"for {name}, whereas the course has seed 2027"
        for name in ("the public version", "seed 2072")
    )
    uploads = {
        "Lost": (saved(READ, 0) | claim(READ), f"is right {public}"),
        "Copied": (saved(READ, 2027, solution(READ, 0)), f"is right {public}"),
        "Both": (wrong | saved(READ, 0), f"is right {public}"),
        "Mistyped": (saved(READ, 2072), f"is right {mistyped}"),
        "Pasted": (saved(READ, 2027, without_comment), f"is right {mistyped}"),
        "Claimed": (wrong | claim(READ), f"it was solved {public}"),
        "Missing": (saved(TIMEOUTS, 2027) | claim(f"seed-2072/{READ}"), f"was solved {mistyped}"),
        "Misplaced": (wrong | saved(READ, 0, solution(READ, 2027)), "is right, but"),
    }
    rows = graded(tmp_path, {name: files for name, (files, _) in uploads.items()})
    for name, (_, problem) in uploads.items():
        assert rows[name]["points"] == "" and problem in rows[name]["remark"], name


def test_a_checker_that_cannot_start_gives_no_mark(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    workspace.write(tmp_path, {str(gradescope.COURSE): COURSE})
    workspace.write(tmp_path / gradescope.SUBMISSION, saved(READ, 2027) | saved(TIMEOUTS, 2027))
    results = tmp_path / "results" / "results.json"
    gradescope.grade_submission(tmp_path)
    assert json.loads(results.read_text())["score"] == 30

    # The solutions have been validated, so only the students' answers meet the damaged module.
    batch.prepare(course.load(tmp_path / gradescope.COURSE, {}), sandbox.find())
    (tmp_path / "damaged.wasm").write_bytes(scripts.module().read_bytes()[:1000])
    monkeypatch.setattr(scripts, "module", lambda: tmp_path / "damaged.wasm")
    with pytest.raises(CheckerFailed):
        gradescope.grade_submission(tmp_path)
    assert not results.exists()

    row = graded(tmp_path, {"Ida": saved(READ, 2027)})["Ida"]
    assert row["points"] == "" and row["remark"].startswith("not judged")

    monkeypatch.setattr(model, "PRACTICE", tmp_path / "practice")
    workspace.write(tmp_path, saved(READ, 0))
    with pytest.raises(CheckerFailed):
        grading.grade([model.find(READ, SCRIPTS)])


@pytest.mark.parametrize(
    ("text", "query"),
    [
        (f"hints = 0\n{COURSE}", "?seed=2027&hints=0#"),
        (f"{COURSE}hints = 3\n", "?seed=2027&hints=2&hints-two-timeouts=3#"),
        (COURSE.replace("seed = 2027\n", ""), "?seed=0&hints=2#"),
    ],
)
def test_every_link_has_the_seed_and_all_numbers_of_hints(
    tmp_path: Path, text: str, query: str
) -> None:
    workspace.write(tmp_path, {"course.toml": text})
    loaded = course.load(tmp_path / "course.toml", {})
    assert all(query in handout.address(item.exercise, loaded) for item in loaded.items)


def test_a_handout_links_the_seed_and_checks_without_the_book(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("BOOK_URL", "https://example.org/raft")
    workspace.write(tmp_path, {"course.toml": COURSE})
    loaded, folder = course.load(tmp_path / "course.toml", {}), tmp_path / "students"
    for item in loaded.items:
        kit.write(item.exercise, folder / item.exercise.id)
    handout.write_texts(loaded, folder)
    link = "<https://example.org/raft/chapters/v3-api.html?seed=2027&hints=2#exercise-two-timeouts>"
    assert link in (folder / "README.md").read_text()
    assert not list(handout.leaks(loaded, handout.texts_in(folder)))

    def check() -> subprocess.CompletedProcess[str]:
        return subprocess.run([folder / "check", READ], capture_output=True, text=True, check=False)

    assert "No write of red_2027 to wall_2027/color" in check().stdout
    workspace.write(folder / READ, {"answer.txt": solution(READ, 2027)})
    assert check().returncode == 0


def test_the_site_of_a_clone_from_github_is_on_github_pages(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.delenv("BOOK_URL", raising=False)
    monkeypatch.setattr(origin, "remote", lambda: "git@github.com:Owner/book.git")
    assert origin.site() == "https://owner.github.io/book/"


def test_other_courses_and_practice_folders_need_nothing_new(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    groups: list[str] = []
    monkeypatch.setattr(install, "ensure", groups.append)
    monkeypatch.setattr(scripts, "install_tools", lambda: groups.append("prompt"))
    monkeypatch.setattr(model, "PRACTICE", tmp_path / "practice")
    old = model.find("majorities/bars-and-blanks")
    workspace.write(old.workspace, solutions.solution(old))
    workspace.write(tmp_path, {"course.toml": f'[[exercise]]\nid = "{old.id}"\n'})
    loaded = course.load(tmp_path / "course.toml", {})
    batch.prepare(loaded, sandbox.find())
    handout.write_texts(loaded, tmp_path / "students")
    grading.run([], "gradescope", tmp_path / "results.json", None)

    results = json.loads((tmp_path / "results.json").read_text())
    assert results["score"] == old.points
    assert not {each.id for each in SCRIPTS} & {t["name"].split(":")[0] for t in results["tests"]}
    assert "prompt" not in groups
    assert not list((tmp_path / "students").rglob("*.wasm"))


def test_the_tools_are_found_after_their_installation(monkeypatch: pytest.MonkeyPatch) -> None:
    path = os.environ["PATH"]
    monkeypatch.setenv("PATH", "")
    scripts.install_tools.cache_clear()
    monkeypatch.setattr(install, "ensure", lambda _: None)
    with pytest.raises(CheckerFailed, match="clang-19, lld-19, binaryen are not installed"):
        scripts.install_tools()
    monkeypatch.setattr(install, "ensure", lambda _: monkeypatch.setenv("PATH", path))
    scripts.install_tools()
    assert os.environ["PATH"] == path


def test_an_import_and_an_export_keep_a_seeds_answer_and_its_mark(tmp_path: Path) -> None:
    claim = {"exercises": {f"seed-2027/{READ}": {"state": "passed"}}}
    answer = saved(READ, 2027, "leader\n")
    with zipfile.ZipFile(tmp_path / "in.zip", "w") as archive:
        for path, text in (answer | {"practice/progress.json": json.dumps(claim)}).items():
            archive.writestr(path, text)
    env = os.environ | {PRACTICE_VARIABLE: str(tmp_path / "practice")}
    for verb, file in (("import", "in.zip"), ("export", "out.zip")):
        subprocess.run([ROOT / "book", verb, tmp_path / file], env=env, check=True)
    with zipfile.ZipFile(tmp_path / "out.zip") as archive:
        files = {name: archive.read(name).decode() for name in archive.namelist()}
    marks = json.loads(files.pop("practice/progress.json"))["exercises"]
    assert files == answer
    assert {name: entry["state"] for name, entry in marks.items()} == {
        f"seed-2027/{READ}": "passed"
    }


def test_the_sheet_for_teachers_grades_all_six_exercises(tmp_path: Path) -> None:
    page = (ROOT / "docs" / "teaching" / "store-sheet.rst").read_text(encoding="utf-8")
    (shown,) = re.findall(r"literalinclude:: (.+)", page)
    copy, _handout, grade = re.findall(r"^   \$ (.+)", page, re.MULTILINE)
    assert copy == f"cp docs/teaching/{shown} course.toml"
    shutil.copyfile(ROOT / "docs" / "teaching" / shown, tmp_path / "course.toml")
    loaded = course.load(tmp_path / "course.toml", {})
    assert loaded.release == releases.newest()
    assert sorted(item.exercise.id for item in loaded.items) == sorted(x.id for x in SCRIPTS)
    assert f" {sum(each.minutes for each in SCRIPTS)} minutes" in page
    for each in SCRIPTS:
        workspace.write(tmp_path / "handed-in" / "ida", saved(each.id, loaded.seed))
    subprocess.run(["sh", "-c", f"{ROOT}/{grade}"], cwd=tmp_path, check=True)
    with (tmp_path / "handed-in-grades" / "grades.csv").open(encoding="utf-8-sig") as file:
        assert [row["points"] for row in csv.DictReader(file)] == ["100"]
