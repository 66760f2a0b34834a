// Prints the same in every run.
#include <cstdio>

#include "rafttest/linearizable.hpp"

namespace {

using rafttest::Operation;

// All times come from one clock. A request that ended with HTTP status 503 has an unknown
// outcome, and therefore no end time.
Operation writes(const char* value, std::uint64_t call, std::uint64_t end) {
  return {.isWrite = true, .key = "color", .value = value, .call = call, .end = end};
}
Operation reads(const char* value, std::uint64_t call, std::uint64_t end) {
  return {.key = "color", .value = value, .call = call, .end = end};
}
Operation findsNothing(std::uint64_t call, std::uint64_t end) {
  return {.key = "color", .call = call, .end = end};
}
constexpr std::uint64_t k503 = Operation::kNever;

void ask(const char* name, const std::vector<Operation>& history) {
  const bool isPossible = !rafttest::findContradiction(history);
  std::printf("%s: %s\n", name, isPossible ? "yes" : "no");
}

}  // namespace

int main() {
  ask("Ann", {writes("blue", 1, 4), findsNothing(2, 3), reads("blue", 5, 6)});
  ask("Ben", {writes("blue", 1, 2), findsNothing(3, 4)});
  ask("Cleo", {writes("blue", 1, k503), findsNothing(2, 3), reads("blue", 4, 5)});
  ask("Dan", {writes("blue", 1, k503), reads("blue", 2, 3), findsNothing(4, 5)});
  ask("Eve", {writes("blue", 1, k503), writes("red", 2, 3), reads("blue", 4, 5)});
}
