"""A milestone as an item of a course. The check `project-class` covers the languages and faults."""

import csv
import json
import re
import zipfile

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import batch, copies, course, gradescope, handout, node_build, node_marks
from book.grading import node_sources as sources
from book.grading.submissions import Submission
from book.teaching import milestones
from book.tests.project.design.generated_class import correct, edited, hand_in, inside, starter

STORE = '[[exercise]]\nid = "project/store"\npoints = 10\nseeds = "90210..90211"\n'
CMAKE = "CMakeLists.txt"
EASY = "majorities/bars-and-blanks"


def course_file(folder, text=STORE):
    workspace.write(folder, {"course.toml": text})
    return folder / "course.toml"


def graded(folder, text=STORE, **options):
    """The points and the problems to review, by student."""
    batch.run(folder / "in", [], course_file(folder, text), folder / "out", 1, **options)

    def column(file, name):
        rows = csv.DictReader((folder / "out" / file).read_text("utf-8-sig").splitlines())
        return {row["submission"]: row[name] for row in rows}

    return column("grades.csv", "points"), column("review.csv", "problem")


def found(tmp_path, files, name="anna"):
    hand_in(tmp_path / name, files)
    with copies.opened(Submission("anna", tmp_path / name)) as work:
        return sources.find(work)


@pytest.mark.parametrize("milestone", milestones.load_all().values(), ids=lambda each: each.name)
def test_a_rubric_has_100_points_and_none_rests_on_state_reports(milestone):
    assert sum(row.points for row in (*milestone.tests, *milestone.criteria)) == milestones.POINTS
    assert not {row.until for row in milestone.tests} & {"elections", "replication", ""}
    assert f"About {milestone.hours} hours. This is an estimate" in milestone.handout()


@pytest.mark.parametrize(
    "table, message",
    [
        ('id = "project/comit"', "no milestone project/comit — did you mean commit"),
        ('id = "project/elections"', "no milestone project/elections"),
        ('id = "project/store"\nseeds = "9..1"', "project/store: '9..1' is not a number of seeds"),
        ('id = "project/store"\nseeds = 0', "'0' is not a number of seeds"),
        (f'id = "{EASY}"\nseeds = 5', "only a milestone of the project has `seeds`"),
    ],
)
def test_a_mistake_in_the_course_file_is_named(tmp_path, table, message):
    with pytest.raises(Refusal, match=message):
        course.load(course_file(tmp_path, f"[[exercise]]\n{table}\n"))


def test_the_course_on_the_teachers_page_can_be_read(tmp_path):
    page = (ROOT / "docs/teaching/design-project.rst").read_text()
    (block,) = re.findall(r"code-block:: toml\n\n((?:   .*\n|\n)+)", page)
    (item,) = course.load(course_file(tmp_path, block)).items
    assert (item.points, item.partial, item.seeds) == (15, True, range(73001, 73101))


@pytest.mark.parametrize(
    "files, expected",
    [
        ({"plot.py": "", "a b/node.py": ""}, [("python", "a b", False)]),
        ({"node.py": "", "Makefile": "", "lib/x.py": ""}, [("python", ".", False)]),
        ({"node.py": "", "run.sh": "raftcheck -- python3 node.py"}, [("python", ".", False)]),
        ({"Makefile": "", "src/a.cpp": "", "plot.py": ""}, [("make", ".", False)]),
        ({"src/main/java/a/A.java": "", "src/main/java/b/B.java": ""}, [("java", ".", False)]),
        ({"a/node.py": "1\n", "copy/node.py": "1\r\n"}, [("python", "a", False)]),
        ({"node.py": "1", "v2/node.py": "2"}, [("python", ".", False), ("python", "v2", False)]),
        ({"go.mod": "", "node.py": ""}, [("go", ".", True)]),
        ({"node.py": "1", "tests/node.py": "2"}, [("python", ".", True)]),
        ({"raft/Node.java": "", "test/NodeTest.java": ""}, [("java", "raft", True)]),
        ({"node.py": "open('.env')", ".env": ""}, [("python", ".", True)]),
        (
            {"node.py": "", "pyvenv.cfg": "", "lib/site-packages/node.py": "1"},
            [("python", ".", False)],
        ),
        ({CMAKE: "", "a.cpp": "", "Makefile": "# CMAKE generated file"}, [("cmake", ".", False)]),
        ({CMAKE: "", f"v2/{CMAKE}": ""}, [("cmake", ".", False), ("cmake", "v2", False)]),
        ({"Cargo.toml": "", "run.sh": "#!/bin/sh\ncargo run -q\n"}, [("cargo", ".", False)]),
        ({"main.py": ""}, [("python", ".", True)]),
        ({"evening/store/raft.cpp": "", "._node.py": ""}, []),
    ],
)
def test_the_project_is_found_among_other_files(tmp_path, files, expected):
    assert [(p.kind, p.label, bool(p.guess)) for p in found(tmp_path, files)] == expected


def test_a_name_that_macos_zipped_is_repaired(tmp_path):
    misread = "Za\u0308hler.java".encode().decode("cp437")
    (project,) = found(tmp_path, {misread: "class A {}"}, "anna.zip")
    assert list(project.files) == ["Z\u00e4hler.java"]


def test_a_handout_has_briefs_but_no_secret_seed_and_no_starter(tmp_path):
    file = course_file(tmp_path, STORE + '[[exercise]]\nid = "evening/elections"\n')
    handout.write(file, tmp_path / "out", lambda *_: None)
    texts = {p.name + p.parent.name: p.read_text() for p in (tmp_path / "out").rglob("*.*")
             if p.is_file()}  # fmt: skip
    assert "./book project mark store" in texts["BRIEF.txtstore"]
    assert re.search(r"Python\s3\.\d+\.\d+,\sGCC\s\d+", texts["BRIEF.txtstore"])
    assert "./book start evening/elections" in texts["BRIEF.txtelections"]
    assert not re.search("90210|struct Raft|@[A-Z]+@", "".join(texts.values()))


def test_late_days_moodle_similarity_and_exercises_work_with_a_milestone(tmp_path, box):
    answer = inside(EASY, solutions.solution(model.find(EASY)))
    hand_in(tmp_path / "in/Anna_1_assignsubmission_file_", answer | inside("p", correct("python")))
    hand_in(tmp_path / "in/Ben_2_assignsubmission_file_", answer)
    sheet = "Identifier,Grade,Maximum grade,Last modified (submission)\n"
    sheet += "Participant 1,,100,2026-11-03 10:00\nParticipant 2,,100,2026-11-01 10:00\n"
    (tmp_path / "sheet.csv").write_text(sheet)
    text = f'zone = "UTC"\nlate_loss = 50\n{STORE}due = 2026-11-02T23:59:00Z\n'
    text += f'[[exercise]]\nid = "{EASY}"\n'
    points, review = graded(tmp_path, text, moodle=tmp_path / "sheet.csv", compared=tmp_path / "s")
    assert (list(points.values()), review) == (["15", "10"], {})
    assert "Participant 1,75," in (tmp_path / "out/moodle.csv").read_text()
    assert (tmp_path / "s/project/answers/Anna_1_assignsubmission_file_/node.py").exists()


def test_a_timeout_is_reviewed_and_then_graded_again(tmp_path, box, monkeypatch):
    hand_in(tmp_path / "in/anna", correct("python"))
    with monkeypatch.context() as patch:
        patch.setattr(node_marks, "TEST_SECONDS", 0)
        patch.setattr(node_marks, "SECONDS_PER_SEED", 0)
        assert graded(tmp_path) == ({"anna": ""}, {"anna": "the test did not finish in 0 s"})
    assert graded(tmp_path) == ({"anna": "10"}, {})
    assert not list((tmp_path / "out/withheld").iterdir())


def test_a_failure_page_moves_with_its_feedback_and_is_removed_after_a_fix(tmp_path, box):
    def pages():
        return [str(path.relative_to(tmp_path / "out")) for path in tmp_path.rglob("*.html")]

    hand_in(tmp_path / "in/anna", starter("python"))
    assert graded(tmp_path)[0] == {"anna": "0"} and pages() == ["anna.project-store.html"]
    hand_in(tmp_path / "in/anna (1)", {"notes.txt": ""})  # may be the same student
    assert graded(tmp_path)[0]["anna"] == "" and pages() == ["withheld/anna.project-store.html"]
    hand_in(tmp_path / "in/anna", correct("python"))
    graded(tmp_path)
    assert pages() == []


@pytest.mark.parametrize("survives_reset", [True, False])
def test_only_the_test_without_points_reuses_processes(survives_reset):
    calls = []

    class Recorder:
        milestone = milestones.find("persistence")

        def failure(self, row, seeds, *options):
            calls.append(options)
            return None if survives_reset or "--fresh" in options else node_marks.Failure([])

    mark = node_marks._tested(Recorder(), range(1, 2))
    assert (mark.points, mark.concern) == (100, "")
    assert calls == [("--ignore-state", "--fresh")] * 2 + [()] + [("--fresh",)] * (
        not survives_reset
    )


def test_a_broken_compiler_does_not_give_a_student_zero(tmp_path, box, monkeypatch):
    hand_in(tmp_path / "in/anna", {"Makefile": "raft:\n\tfalse\n", "raft.cpp": ""})
    monkeypatch.setitem(node_build.SAMPLES, "make", {"Makefile": b"raft:\n\tfalse\n"})
    node_build._toolchain_problem.cache_clear()
    points, review = graded(tmp_path)
    node_build._toolchain_problem.cache_clear()
    assert points == {"anna": ""} and "this machine cannot build" in review["anna"]
    monkeypatch.undo()
    assert graded(tmp_path, by_hand=["anna=0"])[0] == {"anna": "0"}


def test_rows_to_mark_by_hand_are_listed_only_if_the_test_passes(tmp_path, box):
    hand_in(tmp_path / "in/anna", correct("python"))
    hand_in(tmp_path / "in/ben", edited(correct("python"), "node.py", '"exactly-once", ', ""))
    points, review = graded(tmp_path, '[[exercise]]\nid = "project/reads"\nseeds = 1\n')
    assert points == {"anna": "", "ben": "0"} and "need your mark" in review["anna"]
    text = (tmp_path / "course.toml").read_text()
    assert graded(tmp_path, text, by_hand=["anna=85"])[0] == {"anna": "85", "ben": "0"}


def test_gradescope_grades_a_milestone_and_keeps_secret_seeds_until_publication(tmp_path, box):
    gradescope.write(course_file(tmp_path), tmp_path / "autograder.zip")
    with zipfile.ZipFile(tmp_path / "autograder.zip") as archive:
        assert "book/tools/book/teaching/milestones.toml" in archive.namelist()
        archive.extract("course/course.toml", tmp_path / "source")
    hand_in(tmp_path / "submission", correct("python"))
    gradescope.grade_submission(tmp_path)
    results = json.loads((tmp_path / "results/results.json").read_text())
    assert (results["score"], results["tests"][0]["visibility"]) == (10, "after_published")
