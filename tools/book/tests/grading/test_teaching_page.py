"""Runs the commands and loads the examples of the pages for teachers."""

import re
import subprocess

from book.common.paths import ROOT
from book.exercises import model, releases, solutions, workspace
from book.grading import course, times, worksheet

PAGE = (ROOT / "docs" / "teaching" / "grading.rst").read_text(encoding="utf-8")
PLATFORMS = (ROOT / "docs" / "teaching" / "platforms.rst").read_text(encoding="utf-8")


def test_the_course_on_the_page_can_be_read(tmp_path):
    (block,) = re.findall(r"\.\. code-block:: toml\n\n((?:   .*\n|\n)+)", PAGE)
    (tmp_path / "course.toml").write_text(re.sub(r"^   ", "", block, flags=re.MULTILINE))
    (tmp_path / "times.csv").write_text("submission,time\nanna,2026-11-04T00:30:00+01:00\n")
    loaded = course.load(tmp_path / "course.toml")
    assert [item.points for item in loaded.items] == [6, 2]
    assert loaded.release == releases.newest()
    assert loaded.late_factor(loaded.days_late("anna", loaded.items[0])) == 0.8


def test_the_tables_on_the_pages_can_be_read(tmp_path):
    def saved(page, start):
        (block,) = re.findall(rf"^   {start}.*\n(?:   .*\n)+", page, re.MULTILINE)
        (tmp_path / "table.csv").write_text(re.sub(r"^   ", "", block, flags=re.MULTILINE))
        return tmp_path / "table.csv"

    loaded = times.load(saved(PAGE, "submission,time"), None)
    assert [row.readings[0].day for row in loaded.rows if row.readings] == [2, 3, 2, 4]
    sheet, mia = saved(PLATFORMS, "Identifier,"), "Mia Berg_105_assignsubmission_file_"
    assert not list(worksheet.load(sheet).concerns([mia]))
    assert times.load(sheet, None).rows_of(mia)[0].readings[0].hour == 21


def test_the_documented_commands_grade_a_class(tmp_path):
    commands = re.findall(r"^   \$ \./(book grade --submissions .*)$", PAGE, re.MULTILINE)
    assert len(commands) == 4
    easy = model.find("majorities/bars-and-blanks")  # nothing has to be compiled for it
    workspace.write(tmp_path / "handed-in" / "anna" / easy.id, solutions.solution(easy))
    (tmp_path / "course.toml").write_text(f'[[exercise]]\nid = "{easy.id}"\n')
    for command in commands:
        done = subprocess.run(
            ["sh", "-c", f"{ROOT}/{command}"], cwd=tmp_path, capture_output=True, text=True
        )
        assert done.returncode == 0, done.stdout + done.stderr
        path = "marks" if "--out" in command else "handed-in-grades"
        assert f"The grades are in {path}/grades.csv" in done.stdout
        assert "\nanna,10,0,10,10,\n" in (tmp_path / path / "grades.csv").read_text()
    assert (tmp_path / "alike" / easy.id / "answers" / "anna" / "answer.txt").is_file()


def test_the_commands_for_other_platforms_write_the_documented_files(tmp_path):
    easy = model.find("majorities/bars-and-blanks")
    student = tmp_path / "handed-in" / "Anna_12_assignsubmission_file"
    workspace.write(student / easy.id, solutions.solution(easy))
    (tmp_path / "course.toml").write_text(f'[[exercise]]\nid = "{easy.id}"\n')
    (tmp_path / "worksheet.csv").write_text("Identifier,Grade,Maximum grade\nParticipant 12,,50\n")
    for command in re.findall(r"^   \$ \./(book .*)$", PLATFORMS, re.MULTILINE):
        done = subprocess.run(
            ["sh", "-c", f"{ROOT}/{command}"], cwd=tmp_path, capture_output=True, text=True
        )
        assert done.returncode == 0, done.stdout + done.stderr
    page = f"students/pages/chapters/{easy.chapter}.html"
    written = ("autograder.zip", "students/README.md", page, "questions.txt")
    assert all((tmp_path / name).is_file() for name in written)
    shown = (tmp_path / page).read_text()
    assert "Second hint" in shown and "Third hint" not in shown
    sheet = (tmp_path / "handed-in-grades" / "moodle.csv").read_text()
    assert sheet == "Identifier,Grade,Maximum grade\nParticipant 12,50,50\n"
