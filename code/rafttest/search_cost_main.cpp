// search_cost: counts the work that the linearizability checker needs to reject a history
// of writes to one key that ends with a wrong read.
#include <cstdint>
#include <cstdio>
#include <string>

#include "rafttest/histories_test.hpp"
#include "rafttest/search_trace_test.hpp"

int main() {
  using rafttest::test::writesAndAWrongRead;
  constexpr unsigned kMaxWrites = 10;
  constexpr unsigned kMaxWritesWithoutMemoization = 8;

  std::puts("writes  sequential  states  memoized   naive");
  for (unsigned writes = 2; writes <= kMaxWrites; writes += 2) {
    const auto sequential = rafttest::traceSearch(writesAndAWrongRead(writes, 1));
    const auto history = writesAndAWrongRead(writes, 2 * std::uint64_t{writes});
    const auto memoized = rafttest::traceSearch(history);
    std::string naive = "-";
    if (writes <= kMaxWritesWithoutMemoization) {
      const auto trace = rafttest::traceSearch(history, rafttest::Memoization::Off);
      naive = std::to_string(trace.steps.size());
    }
    std::printf("%6u%12zu%8zu%10zu%8s\n", writes, sequential.steps.size(),
                memoized.states(), memoized.steps.size(), naive.c_str());
  }
}
