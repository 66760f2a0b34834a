"""Tests which changes the check `pinned` reports."""

import shutil

import pytest

from book.checks import pinned
from book.checks.outcome import Context
from book.exercises import releases
from book.own import checkouts
from book.own.checkouts import CURRENT, UNRECORDED, Checkout

FILL, KILL = "exercises/elections/whom-to-vote-for", "exercises/channels/six-wrong-channels"
GRADED = {
    "code/raft/log_test.cpp": ("TEST(", "TEST(A, B) {}\nTEST("),
    "code/rooms.cmake": ("\n", "\n\n"),
    "tools/book/own/essentials.txt": (" csp::poll", ""),
    "tools/book/project/storms.cpp": ("\n", "\n\n"),
    f"{FILL}/test.cpp": ("\n", "\n\n"),
    f"{KILL}/exercise.toml": ("\nreplace = ", "\nreplace = '' \nformerly = "),
}
UNGRADED = {
    "chapters/story.toml": ('title = "', 'title = "About '),
    "diagrams/scene_main.cpp": ("\n", "\n\n"),
    "tools/book/project/report.py": ("\n", "\n\n"),
    f"{FILL}/brief.rst": ("\n", "\n\n"),
    f"{FILL}/exercise.toml": ("hints = [", 'hints = ["More.",'),
}


def test_only_the_files_that_decide_a_mark_are_compared(tmp_path):
    pin = checkouts.pinned(releases.parse("1.9.0"))
    for name in ("chapters", "code", "diagrams", "exercises", "tools/book"):
        shutil.copytree(pin.root / name, tmp_path / name)
    for name in ("CMakeLists.txt", "CMakePresets.json"):
        shutil.copy(pin.root / name, tmp_path)
    shutil.copytree(tmp_path / FILL, tmp_path / f"{FILL}-again")
    for path, (old, new) in (GRADED | UNGRADED).items():
        assert old in pin.text(path)
        (tmp_path / path).write_text(pin.text(path).replace(old, new, 1), "utf-8")
    assert pinned.differences(pin, Checkout(pin.release, tmp_path)) == sorted(GRADED)


@pytest.mark.parametrize("is_pinned", [False, True])
def test_changed_files_fail_only_under_a_pinned_number(monkeypatch, is_pinned):
    checkouts.pinned(UNRECORDED)  # skips the test without the history
    commit = releases.pins()[UNRECORDED]
    pins = {UNRECORDED: commit} | ({CURRENT.release: commit} if is_pinned else {})
    monkeypatch.setattr(releases, "pins", lambda: pins)
    outcome = pinned.check(Context())
    assert outcome.ok != is_pinned and ("Raise kRelease" in outcome.log) == is_pinned
