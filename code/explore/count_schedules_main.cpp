// Prints how many runs a search needs for three threads with two increments each.
// The chapter on thread interleavings runs this program, and its output is compared.
#include <array>
#include <cstddef>
#include <cstdio>

#include "csp/machine.hpp"
#include "explore/depth_first.hpp"
#include "explore/scheduler.hpp"
#include "explore/unpruned.hpp"

namespace {

template <bool kIsShared>
void increments() {
  std::array<csp::Atomic<int>, 3> counters;
  const auto addTwo = [&](std::size_t thread) {
    for (int i = 0; i < 2; ++i) counters[kIsShared ? 0 : thread].fetch_add(1);
  };
  csp::Thread second(addTwo, 1U);
  csp::Thread third(addTwo, 2U);
  addTwo(0);
  second.join();
  third.join();
}

template <class Search>
int runsOf(void (*program)(), int bound) {
  Search search(bound);
  int runs = 0;
  do {
    explore::scheduler().run(program, search);
    ++runs;
  } while (search.next());
  return runs;
}

}  // namespace

int main() {
  std::puts("bound  unpruned  one counter  three counters");
  for (const int bound : {0, 1, 2, 3, 4, 14}) {
    std::printf("%5d  %8d  %11d  %14d\n", bound,
                runsOf<explore::Unpruned>(&increments<true>, bound),
                runsOf<explore::DepthFirst>(&increments<true>, bound),
                runsOf<explore::DepthFirst>(&increments<false>, bound));
  }
}
