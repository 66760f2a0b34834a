"""Tests that students can work with a handout, and that it contains no answer."""

import json
import os
import platform
import re
import subprocess
from contextlib import suppress
from html import escape

import pytest

from book.common.paths import EXERCISES, ROOT
from book.common.refusal import Refusal
from book.exercises import model, solutions, workspace
from book.grading import at_home, course, cross, handout, submissions
from book.setup import gcc

COURSE = 'title = "First sheet"\n'
HUNT = '[[exercise]]\nid = "say-why"\n'
KILL = '[[exercise]]\nid = "two-wrong-checks"\n'


def no_pages(file, chapters, path):
    """Skips the pages. test_teaching_page.py tests a handout with real pages."""


@pytest.fixture(scope="module")
def handout_dir(exercises, box, tmp_path_factory):
    path = tmp_path_factory.mktemp("course")
    (path / "course.toml").write_text(COURSE + HUNT + KILL)
    handout.write(path / "course.toml", path / "students", no_pages)
    return path / "students"


def texts(folder):
    return {
        path: handout.plain(path.read_text())
        for path in folder.rglob("*")
        if path.is_file() and path.suffix not in handout.COMPILED
    }


def test_the_handout_contains_no_answer(exercises, handout_dir):
    found = texts(handout_dir)
    assert any("SaysWhy" in text for text in found.values())
    for exercise in exercises:
        answers = list(handout.answers(exercise))
        assert answers
        for answer in answers:
            assert not [path for path, text in found.items() if answer in text]


def test_supplied_text_covers_the_sources_that_students_receive(exercises, handout_dir):
    """The check `handouts` relies on this, because it compiles nothing."""
    for exercise in exercises:
        given = texts(handout_dir / exercise.id / "given" / "code")
        assert given
        assert not [p for p, text in given.items() if text not in handout.supplied_text(exercise)]


def test_the_container_installs_the_packages_of_the_readme(handout_dir):
    container = json.loads((handout_dir / ".devcontainer" / "devcontainer.json").read_text())
    assert container["name"] == "First sheet"
    commands, readme = container["postCreateCommand"], (handout_dir / "README.md").read_text()
    assert all(f"    {command}\n" in readme for command in commands.split(" && "))
    assert "toolchain.sh python node gcc clang" in commands and "libgtest-dev" in commands
    assert "httplib" not in commands  # no exercise of this sheet links it
    for file in container["customizations"]["codespaces"]["openFiles"]:
        assert (handout_dir / file).is_file()


def check(handout_dir, name):
    done = subprocess.run(
        [handout_dir / "check", name], capture_output=True, text=True, timeout=300
    )
    return done.returncode, done.stdout + done.stderr


def test_the_check_script_fails_the_starter_and_passes_the_solution(exercises, handout_dir):
    hunt, kill = exercises
    assert "First sheet" in (handout_dir / "README.md").read_text()
    assert "1. **A question**" in (handout_dir / "AGENTS.md").read_text()
    brief = (handout_dir / hunt.id / "BRIEF.txt").read_text()
    assert f"./check {hunt.id}" in brief and "./book check" not in brief
    code, output = check(handout_dir, hunt.id)
    assert code != 0 and "should say why" in output
    workspace.write(handout_dir / hunt.id, solutions.solution(hunt))
    code, output = check(handout_dir, hunt.id)
    assert code == 0 and "✓ Check.SaysWhy" in output, output
    assert "survive your test" in check(handout_dir, "two-wrong-checks")[1]
    assert submissions.files(hunt, handout_dir) == solutions.solution(hunt)
    assert not submissions.unread(hunt, handout_dir)  # no supplied file is reported
    assert check(handout_dir, "no/such")[0] == 2


def test_no_path_of_the_teachers_gcc_is_handed_out(handout_dir):
    manifests = [path.read_text() for path in handout_dir.rglob(at_home.MANIFEST)]
    assert manifests and not any(str(gcc.folder_of("libgcc.a")) in text for text in manifests)


def test_check_names_an_old_compiler_and_works_without_its_execute_bit(handout_dir, tmp_path):
    (tmp_path / "g++").write_text("#!/bin/sh\necho 12.2.0\n")
    (tmp_path / "g++").chmod(0o755)
    env = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    command = ["sh", "check", "say-why"]
    done = subprocess.run(command, cwd=handout_dir, env=env, capture_output=True, text=True)
    line = r"GCC 16 is needed, but \S+ is 12.2.0 — run: (sudo )?sh .judge/toolchain.sh gcc\n"
    assert done.returncode == 2 and re.fullmatch(line, done.stderr)
    assert "`sh check`" in (handout_dir / "README.md").read_text()


def test_an_exercise_that_answers_another_is_refused(exercises, tmp_path, monkeypatch):
    """A file that comes with one exercise contains the answer to the other."""
    hunt, kill = exercises
    (answer,) = list(handout.answers(hunt))[:1]
    brief = workspace.companions(kill) | {"test.cpp": answer}
    monkeypatch.setattr(handout.workspace, "companions", lambda exercise: dict(brief))
    (tmp_path / "course.toml").write_text(HUNT)
    with pytest.raises(Refusal, match="contains the answer to life-of-a-put/say-why — put these"):
        handout.write(tmp_path / "course.toml", tmp_path / "students", no_pages)
    assert [path.name for path in tmp_path.iterdir()] == ["course.toml"]


def test_a_page_with_an_answer_is_refused(exercises, tmp_path):
    """The answer must be found even in a highlighted diff, between deleted lines."""
    right = (ROOT / "code/base/check.cpp").read_text().splitlines()
    lines = "".join(f"<ins><b>{escape(line)}</b>\n</ins><del>gone\n</del>" for line in right)

    def pages(file, chapters, path):
        workspace.write(path, {"chapters/first.html": f"<pre>{lines}</pre>"})

    (tmp_path / "course.toml").write_text(HUNT)
    with pytest.raises(
        Refusal, match="pages/chapters/first.html contains the answer to life-of-a-put"
    ):
        handout.write(tmp_path / "course.toml", tmp_path / "students", pages)


@pytest.mark.parametrize("hints, refused", [("", True), ("hints = 3\n", False)])
def test_the_last_hint_is_withheld_unless_the_course_includes_it(
    exercises, tmp_path, hints, refused
):
    last = "Exchange `condition` and `why` where the message is printed."
    toml = exercises[0].path / "exercise.toml"
    before = toml.read_text()
    toml.write_text(re.sub(r"hints = .*", f'hints = ["a", "b", "{last}"]', before))

    def pages(file, chapters, path):
        workspace.write(path, {"first.html": re.sub("`(.+?)`", r"<code>\1</code>", last)})

    (tmp_path / "course.toml").write_text(hints + HUNT)
    try:
        with suppress(Refusal):
            handout.write(tmp_path / "course.toml", tmp_path / "students", pages)
        assert (tmp_path / "students").exists() != refused
    finally:
        toml.write_text(before)


def test_no_default_hint_contains_a_line_of_the_answer():
    for exercise in (each for each in model.load_all(EXERCISES) if not each.step):
        hints = handout.plain("".join(exercise.hints[: course.HINTS]))
        starter = handout.plain("".join(workspace.starter(exercise).values()))
        lines = map(handout.plain, "".join(solutions.solution(exercise).values()).splitlines())
        new = [line for line in lines if len(line) >= 30 and line not in starter]
        assert not [line for line in new if line in hints], exercise.id


def test_an_unsupported_architecture_is_referred_to_the_container(
    exercises, handout_dir, monkeypatch, capsys
):
    monkeypatch.setattr(at_home.platform, "machine", lambda: "riscv64")
    monkeypatch.setattr(at_home.process, "heed_signals", lambda: None)
    assert at_home.main(handout_dir, ["say-why"]) == 2
    assert "open this folder in its container" in capsys.readouterr().err


def container_of(sheet):
    return json.loads((sheet / ".devcontainer" / "devcontainer.json").read_text())


def test_the_other_architecture_gets_the_same_objects_and_nothing_else(exercises, handout_dir):
    if not (other := cross.other_machine()):
        pytest.skip("no cross compiler is installed")
    assert "runArgs" not in container_of(handout_dir)
    folder = handout_dir / exercises[1].id / "given"
    foreign = {p.relative_to(folder / other) for p in (folder / other).rglob("*") if p.is_file()}
    native = {p.relative_to(folder) for p in folder.rglob("*.o") if other not in p.parts}
    assert native == foreign and any(at_home.MUTANTS_DIR in path.parts for path in native)
    for path in native:  # an ELF file names its architecture in bytes 18 and 19
        assert (folder / path).read_bytes()[18:20] != (folder / other / path).read_bytes()[18:20]


@pytest.mark.parametrize("fault", ["absent", "broken"])
def test_without_a_cross_compiler_the_container_emulates(
    exercises, tmp_path, monkeypatch, capsys, fault
):
    (other,) = at_home.MACHINES.keys() - {platform.machine()}
    monkeypatch.setattr(cross, "other_machine", lambda: other if fault == "broken" else "")
    monkeypatch.setattr(cross, "_compiler", lambda machine: ["false"])
    (tmp_path / "course.toml").write_text(KILL)
    sheet = tmp_path / "students"
    handout.write(tmp_path / "course.toml", sheet, no_pages)
    output = " ".join("".join(capsys.readouterr()).split())
    assert "must open it in its dev container" in output
    assert (
        "toolchain.sh clang cross" if fault == "absent" else "the cross compiler failed"
    ) in output
    assert container_of(sheet)["runArgs"][0].startswith("--platform=linux/")
    assert not list(sheet.rglob(other))
    monkeypatch.setattr(at_home.platform, "machine", lambda: other)
    with pytest.raises(Refusal, match="open this folder in its container"):
        at_home.check(sheet, exercises[1].id)


def test_a_student_needs_neither_the_teachers_linker_nor_its_library_folder():
    command = ["g++", "--ld-path=/absent/ld", "-Wl,--threads=1", "/usr/lib/z-linux-gnu/libgtest.a"]
    compiler, rpath, library = at_home._for_this_system(command)
    assert [rpath] == gcc.link_flags(compiler)
    assert compiler == "g++" and library.endswith("/libgtest.a") and "z-linux" not in library
    with pytest.raises(Refusal, match="libabsent.so is not installed"):
        at_home._for_this_system(["g++", "/usr/lib/z-linux-gnu/libabsent.so"])


def test_every_exercise_can_be_handed_out():
    """The files that come with an exercise do not contain its answer."""
    for exercise in (each for each in model.load_all(EXERCISES) if not each.step):
        starter, code = workspace.starter(exercise), workspace.tree(exercise.stage)
        supplied = {path: text for path, text in code.items() if path.endswith(".hpp")}
        supplied |= starter | workspace.companions(exercise)
        found = {path: handout.plain(text) for path, text in supplied.items()}
        for answer in handout.answers(exercise):
            assert not [path for path, text in found.items() if answer in text], exercise.id


def test_nothing_is_overwritten(exercises, tmp_path):
    (tmp_path / "course.toml").write_text(HUNT)
    with pytest.raises(Refusal, match="is not empty — name a new directory"):
        handout.write(tmp_path / "course.toml", tmp_path, no_pages)


def test_a_system_without_the_teachers_compiler_uses_the_portable_one():
    assert at_home._for_this_system(["clang++-1", "-c"])[0] == at_home.PORTABLE_COMPILER
    assert at_home._for_this_system(["g++", "-c"]) == ["g++", "-c"]
