"""examples/threads.hpp, with which an example waits until its threads are blocked."""

from book.common import process
from book.common.paths import ROOT

# Linux wakes a thread on an idle core in two steps, so this needs an idle core to fail.
WAKES_AND_SETTLES = """
#include <semaphore.h>
#include "threads.hpp"

void base::checkFailed(const char*, const char*, const char*, int) { std::abort(); }

int main() {
  static sem_t wakeUp;
  static std::atomic<long> runs;
  sem_init(&wakeUp, 0, 0);
  std::thread([] { while (sem_wait(&wakeUp) == 0) ++runs; }).detach();
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(4);
  for (long posts = 1; std::chrono::steady_clock::now() < end; ++posts) {
    sem_post(&wakeUp);
    story::settle();
    if (runs != posts) return 1;
  }
}
"""


def test_settle_waits_for_a_thread_that_has_just_been_woken(tmp_path):
    (tmp_path / "main.cpp").write_text(WAKES_AND_SETTLES)
    includes = [f"-I{ROOT / 'examples'}", f"-I{ROOT / 'code'}"]
    built = process.run(["g++", "-std=c++23", "-O1", *includes, "main.cpp"], cwd=tmp_path)
    assert built.ok, built.output
    assert process.run([tmp_path / "a.out"]).ok
