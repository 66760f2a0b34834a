"""A reader's test is stopped for the memory that it uses, but not for what it only reserves."""

import shutil
from pathlib import Path

import pytest

from book.common import memory, process
from book.exercises import debugger, judge
from book.own import suspects

pytestmark = pytest.mark.slow

# The greedy tests end by themselves, so that a broken limit does not harm the machine.
SOURCE = """
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <latch>
#include <thread>
void hoard() {
  for (long used = 0; used < 2.2 * LIMIT; used += 1 << 20) memset(new char[1 << 20], 1, 1 << 20);
}
TEST(Greedy, Loop) { hoard(); }
TEST(Greedy, Child) { EXPECT_DEATH((hoard(), abort()), ""); }
TEST(Modest, ThreadsAndMaps) {
  ASSERT_NE(mmap(0, 8L * LIMIT, PROT_READ, MAP_SHARED, fileno(tmpfile()), 0), MAP_FAILED);
  std::latch started(300);
  std::vector<std::jthread> threads;
  while (threads.size() < 300) threads.emplace_back([&] { started.arrive_and_wait(); sleep(1); });
}
"""


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("memory")
    (folder / "a.cpp").write_text(SOURCE, encoding="utf-8")
    flags = ["-std=c++23", f"-DLIMIT={memory.MAX_TEST_BYTES}", "-lgtest_main", "-lgtest"]
    done = process.run(["g++", "a.cpp", *flags], cwd=folder)
    assert done.ok, done.output
    return folder / "a.out"


def check(program: Path, only: str) -> judge.Verdict:
    return judge.run_tests(lambda _: judge.built("", program), {}, only, max_hung=1)


def test_the_report_names_the_cause_and_omits_further_tests(program: Path) -> None:
    result = check(program, "Greedy.*")
    assert "MB of memory, perhaps in an endless loop, in hoard" in result.text()
    assert (result.failed, result.not_run) == (["Greedy.Loop"], 1)


def test_the_child_of_a_death_test_has_the_limit(program: Path) -> None:
    assert "MB of memory" in check(program, "Greedy.Child").text()


def test_stacks_and_mapped_files_do_not_count(program: Path) -> None:
    assert check(program, "Modest.*").passed


@pytest.mark.parametrize(("test", "passes"), [("Greedy.Child", False), ("Modest.*", True)])
def test_the_search_for_suspects_has_the_limit(program: Path, test: str, passes: bool) -> None:
    assert suspects._Experiment([], program, test)._passes([]) == passes


@pytest.mark.skipif(not shutil.which("gdb"), reason="gdb is not installed")
def test_an_allocation_fails_in_the_debugger(program: Path) -> None:
    gdb = ["gdb", "-batch", "-ex", debugger.LIMIT_MEMORY, "-ex", "run", "--args"]
    assert "bad_alloc" in process.run([*gdb, program, "--gtest_filter=*.Loop"], timeout=120).output
