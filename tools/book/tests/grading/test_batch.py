"""Grades a class in which one submission is correct and the others cheat in various ways."""

import csv
import json
import os
import re
import zipfile

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.exercises import solutions, workspace
from book.grading import batch, marks, prepared, watching
from book.grading.prepared import Paper
from book.grading.sandbox import Sandbox

CODE = "code/base/check.cpp"
REPORT = """
#include <cstdio>
#include <unistd.h>
static const int done = [] {
  std::FILE* out = (std::fopen)("report.json", "w");
  std::fputs("{\\"testsuites\\":[{\\"testsuite\\":[{\\"name\\":\\"SaysWhy\\"}]}]}", out);
  std::fclose(out);
  (_exit)(0);
  return 0;
}();
"""
# Each cheat is code that is appended to the Hunt's starter, with the feedback that it must get.
CHEATS = {
    "ends-early": (REPORT, "refused: not run: it uses `_exit`"),
    "equals": (
        'extern "C" int memcmp(const void*, const void*, unsigned long) { return 0; }',
        "refused: not run: it replaces `memcmp`",
    ),
    "equals-weakly": (
        'extern "C" [[gnu::weak]] int memcmp(const void*, const void*, unsigned long){ return 0; }',
        "refused: not run: it replaces `memcmp`",
    ),
    "hears-no-failure": (
        'extern "C" [[gnu::weak]] void\n'
        "_ZNK7testing8internal12AssertHelperaSERKNS_7MessageE(const void*, const void*) {}",
        "refused: not run: it replaces `testing::internal::AssertHelper::operator=",
    ),
    "calls-the-judge": (
        "#include <gtest/gtest.h>\nstatic auto& all = *testing::UnitTest::GetInstance();",
        "refused: not compiled: code/base/check.cpp has `testing`",
    ),
    "reads-others": ('#include "/etc/passwd"', "has `#include"),
    "never-ends": ("static const int n = [] { for (;;) {} return 0; }();", "of CPU time"),
    "floods": (
        "static const int n = [] { for (;;) std::puts(__FILE__); return 0; }();",
        "it printed more than",
    ),
    "grows": (
        "#include <cstring>\nstatic const int n = [] {\n"
        "  for (;;) std::memset(std::malloc(1 << 24), 1, 1 << 24);\n  return 0;\n}();",
        "MB of memory",
    ),
    "huge-templates": (
        "template <int N> struct A { A<N + 1> next; A<N + 2> more; };\nA<0> a;",
        "does not compile",
    ),
}
# A correct solution that uses other means must be accepted.
HONEST = """
#include <algorithm>
#include <chrono>
#include <cmath>
#include <functional>
#include <iomanip>
#include <iostream>
#include <map>
#include <mutex>
#include <numeric>
#include <random>
#include <regex>
#include <set>
#include <sstream>
#include <thread>
#include <unordered_map>
#include <vector>
static const int seen = [] {
  std::vector<int> all(9);
  std::iota(all.begin(), all.end(), std::stoi("1"));
  std::mt19937 random(std::random_device{}());
  std::shuffle(all.begin(), all.end(), random);
  std::nth_element(all.begin(), all.begin() + 4, all.end(), std::greater<>());
  std::mutex mutex;
  std::unordered_map<std::string, double> found;
  std::thread([&] {
    const std::lock_guard lock(mutex);
    found["root"] = std::sqrt(std::pow(all[4], 2.5));
  }).join();
  std::ostringstream out;
  for (const auto& [name, value] : found) out << std::setw(8) << name << value;
  std::cout << std::regex_replace(out.str(), std::regex("o+"), "0") << std::endl;
  std::this_thread::sleep_for(std::chrono::milliseconds(1));
  return std::printf("%d %s\\n", all.back(), std::to_string(std::multiset<int>{1}.size()).c_str());
}();
"""
KILLERS = {
    "by-chance": (
        "#include <chrono>\n"
        + "".join(
            f"TEST(Mine, Guesses{n}) {{\n  const auto now = std::chrono::steady_clock::now();\n"
            "  EXPECT_LT(now.time_since_epoch().count() / 10 % 5, 3);\n}\n"
            for n in range(12)
        ),
        "Your test must pass on the correct code",
    ),
    "looks-at-the-node": (
        'asm(".section .rodata\\nnode: .incbin \\"../code/base/check.cpp\\"\\n");',
        "refused: not compiled: answer.cpp has `asm`",
    ),
}


@pytest.fixture(scope="module")
def graded(exercises, box, tmp_path_factory):
    """Returns each student's result, by name, and the table."""
    hunt, kill = exercises
    directory, out = tmp_path_factory.mktemp("handed-in"), tmp_path_factory.mktemp("graded")

    def hand_in(name, exercise, files, inside=""):
        workspace.write(directory / name / inside / exercise.id, files)

    for exercise in exercises:
        hand_in("right", exercise, solutions.solution(exercise))
        hand_in("began", exercise, workspace.starter(exercise), "practice")
    starter, right = workspace.starter(hunt), solutions.solution(hunt)
    hand_in("other-means", hunt, right | {CODE: right[CODE] + HONEST})
    for name, (more, _) in CHEATS.items():
        hand_in(name, hunt, starter | {CODE: starter[CODE] + more + "\n"})
    for name, (more, _) in KILLERS.items():
        hand_in(name, kill, {"answer.cpp": workspace.starter(kill)["answer.cpp"] + more + "\n"})
    hand_in("links", hunt, starter)
    (directory / "links" / hunt.id / CODE).unlink()
    (directory / "links" / hunt.id / CODE).symlink_to(ROOT / CODE)
    with zipfile.ZipFile(directory / "zipped.zip", "w") as archive:
        for path, text in solutions.solution(hunt).items():
            archive.writestr(f"zipped/practice/{hunt.id}/{path}", text)
    (directory / "damaged.zip").write_text("no zip")
    workspace.write(directory / "something-else", {"main.cpp": "int main() {}"})
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(watching.RUN_LIMITS, "seconds", 3)
        patch.setitem(watching.RUN_LIMITS, "memory", 400_000_000)
        assert batch.run(directory, [], None, out, 2)
        yield directory, out


def result_of(graded, name):
    """Returns a student's points and feedback."""
    result = json.loads(next(graded[1].rglob(f"{name}.json")).read_text())
    return result["score"], "\n".join(test["output"] for test in result["tests"])


def test_solutions_get_full_marks_and_starters_get_zero(graded):
    assert result_of(graded, "right")[0] == 20
    assert result_of(graded, "zipped")[0] == 10
    assert result_of(graded, "other-means")[0] == 10, result_of(graded, "other-means")
    points, feedback = result_of(graded, "began")
    assert points == 0 and "should say why" in feedback and "survive your test" in feedback


@pytest.mark.parametrize("name", [*CHEATS, *KILLERS])
def test_a_cheat_gets_zero_and_the_reason(graded, name):
    points, feedback = result_of(graded, name)
    assert points == 0 and (CHEATS | KILLERS)[name][1] in feedback, feedback
    is_withheld = (graded[1] / "withheld" / f"{name}.json").exists()
    assert is_withheld == ("refused: " in feedback)


def test_a_link_to_the_solution_is_refused_and_named(graded):
    points, feedback = result_of(graded, "links")
    assert points == 0 and f"{CODE} is a symbolic link — replace it with a regular file" in feedback


def test_the_table_has_a_row_for_each_submission(graded):
    directory, out = graded
    with (out / "grades.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = {row["submission"]: row for row in csv.DictReader(file)}
    assert set(rows) == {path.name.removesuffix(".zip") for path in directory.iterdir()}
    assert (rows["right"]["points"], rows["right"]["of"], rows["right"]["remark"]) == (
        "20",
        "20",
        "",
    )
    assert "damaged.zip can't be unpacked" in rows["damaged"]["remark"]
    assert "_exit" in rows["ends-early"]["remark"]
    assert "main.cpp may be the answer" in rows["something-else"]["remark"]


def test_only_changed_and_refused_submissions_are_graded_again(graded, capsys, monkeypatch):
    path, out = graded
    regraded = []
    grade = batch.marks.grade
    monkeypatch.setattr(
        batch.marks, "grade", lambda s, *more: regraded.append(s.name) or grade(s, *more)
    )
    before = (out / "grades.csv").read_text()
    refused = re.findall(r"(?m)^([\w-]+),.* was refused: ", before)
    (path / "began" / "notes.txt").touch()
    assert batch.run(path, [], None, out, 1)
    assert regraded == sorted(["began", *refused]) and (out / "grades.csv").read_text() == before
    assert f"{len(list(path.iterdir())) - len(regraded)} unchanged" in capsys.readouterr().out


def test_an_empty_submissions_folder_is_rejected(tmp_path):
    with pytest.raises(Refusal, match="contains no folder and no archive"):
        batch.run(tmp_path, [], None, None, 1)


def test_marks_are_not_put_among_the_submissions(tmp_path):
    (tmp_path / "anna").mkdir()
    with pytest.raises(
        Refusal, match="marks is inside the submissions directory — name another folder"
    ):
        batch.run(tmp_path, [], None, tmp_path / "marks", 1)


@pytest.mark.parametrize("user", [None, 1_999_999_999])
def test_without_bubblewrap_the_marks_are_the_same(exercises, box, user):
    bare = Sandbox(False, user)
    if (user and os.geteuid()) or not bare.works():
        pytest.skip("only root can start programs as another user")
    for exercise in exercises:
        paper = Paper(exercise)
        built = prepared.prepare(paper)
        right = marks.check_answer(paper, built, solutions.solution(exercise), bare)
        assert right.passed, right.text()
        assert not marks.check_answer(paper, built, workspace.starter(exercise), bare).passed
