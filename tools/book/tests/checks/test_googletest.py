"""Tests the time limit for each C++ test, with a real GoogleTest program."""

import pytest

from book.checks import code, googletest
from book.common import process

SOURCE = """
#include <gtest/gtest.h>
#include <unistd.h>
TEST(Stuck, Silently) { pause(); }
TEST(Stuck, WhileLogging) { while (write(1, "tick\\n", 5)) usleep(10'000); }
TEST(Slow, First) { sleep(2); }
TEST(Slow, Second) { sleep(2); }
TEST(Slow, Third) { sleep(2); }
"""


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    folder = tmp_path_factory.mktemp("googletest")
    (folder / "a.cpp").write_text(SOURCE)
    done = process.run(["g++", "a.cpp", "-o", "a_test", "-lgtest_main", "-lgtest"], cwd=folder)
    assert done.ok, done.output
    return folder / "a_test"


@pytest.mark.parametrize("test", ["Stuck.Silently", "Stuck.WhileLogging"])
def test_a_stuck_test_fails_its_check_with_its_name(program, test, tmp_path, monkeypatch):
    monkeypatch.setattr(code, "REPORTS", tmp_path)
    monkeypatch.setattr(googletest, "MAX_TEST_SECONDS", 2)
    monkeypatch.setenv("GTEST_BRIEF", "1")
    outcome = code._tested(program.parent, "x", [program.name], {"GTEST_FILTER": test})
    assert outcome.failed == 1
    assert f"{test} has not ended after 2 seconds" in outcome.log.strip().splitlines()[-1]


def test_the_limit_applies_to_each_test_and_not_to_the_program(program, monkeypatch):
    monkeypatch.setattr(googletest, "MAX_TEST_SECONDS", 5)
    done = googletest.run([program], {"GTEST_FILTER": "Slow.*"})
    assert done.ok and done.seconds > 5


@pytest.mark.parametrize(("sanitized", "rounds"), [(True, "10"), (False, "10000")])
def test_sanitizers_and_more_rounds_get_more_time(program, sanitized, rounds, monkeypatch):
    monkeypatch.setattr(googletest, "MAX_TEST_SECONDS", 1)
    env = {"GTEST_FILTER": "Slow.First", "RAFT_ROUNDS": rounds}
    assert googletest.run([program], env, sanitized).ok
