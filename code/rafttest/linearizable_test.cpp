#include "rafttest/linearizable.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

#include "base/random.hpp"
#include "base/rounds_test.hpp"

namespace {

using rafttest::findContradiction;
using rafttest::Operation;

Operation write(std::uint64_t call, std::uint64_t end, const std::string& value) {
  return {.isWrite = true, .key = "k", .value = value, .call = call, .end = end};
}

Operation read(std::uint64_t call, std::uint64_t end, const std::string& value) {
  const auto seen = value.empty() ? std::nullopt : std::optional(value);
  return {.key = "k", .value = seen, .call = call, .end = end};
}

constexpr std::uint64_t kNever = Operation::kNever;

TEST(Linearizable, AcceptsValidHistories) {
  const std::vector<std::vector<Operation>> histories = {
      {},
      {read(1, 2, "")},
      {write(1, 2, "a"), read(3, 4, "a")},
      {write(1, 5, "a"), read(2, 3, ""), read(4, 6, "a")},    // reads overlap the write
      {write(1, 4, "a"), write(2, 3, "b"), read(5, 6, "a")},  // b took effect first
      {write(1, kNever, "a"), read(2, 3, ""), read(8, 9, "a")},  // applied late
      {write(1, kNever, "a"), read(8, 9, "")},                   // never applied
  };
  for (const auto& history : histories)
    EXPECT_EQ(findContradiction(history), std::nullopt)
        << "the checker rejected a history that has a legal order";
}

TEST(Linearizable, RejectsInvalidHistories) {
  const std::vector<std::vector<Operation>> histories = {
      {read(1, 2, "a")},                                      // never written
      {write(1, 2, "a"), read(3, 4, "")},                     // lost write
      {write(1, 2, "a"), write(3, 4, "b"), read(5, 6, "a")},  // stale read
      {write(1, 9, "a"), read(2, 3, "a"), read(4, 5, "")},  // the value disappears again
      {read(1, 2, "a"), write(3, kNever, "a")},             // read before the write began
  };
  for (const auto& history : histories)
    EXPECT_EQ(findContradiction(history), "k")
        << "the checker must report the key if no order of its operations respects both "
           "real time and the values that were read";
}

// A reference checker that tries every permutation: slow, but obviously correct.
bool hasAnOrder(const std::vector<Operation>& history) {
  std::vector<std::size_t> order(history.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    std::optional<std::string> value;
    std::uint64_t now = 0;
    const bool isGood = std::ranges::all_of(order, [&](std::size_t i) {
      const Operation& each = history[i];
      now = std::max(now, each.call);  // the earliest possible instant
      if (now > each.end) return false;
      if (each.isWrite) value = each.value;
      return each.value == value;
    });
    if (isGood) return true;
  } while (std::next_permutation(order.begin(), order.end()));
  return false;
}

TEST(Linearizable, AgreesWithBruteForce) {
  unsigned good = 0;
  const unsigned histories = base::rounds(3000u);
  for (std::uint64_t seed = 1; seed <= histories; ++seed) {
    base::Random random(seed);
    std::vector<Operation> history;
    for (std::uint32_t i = 0; i < 6; ++i) {
      const std::uint64_t call = random.below(20);
      const std::uint64_t end = call + 1 + random.below(12);
      const std::string value(1, static_cast<char>('a' + random.below(2)));
      history.push_back(random.below(2) == 0 ? write(call, end, value)
                                             : read(call, end, value));
    }
    const bool expected = hasAnOrder(history);
    EXPECT_EQ(!findContradiction(history), expected)
        << (expected ? "the checker rejected a history that has a legal order"
                     : "the checker accepted a history that has no legal order")
        << " (seed " << seed << ")";
    good += expected;
  }
  EXPECT_GT(good, histories / 10);
  EXPECT_LT(good, histories * 9 / 10);
}

TEST(Linearizable, HandlesALongHistory) {
  std::vector<Operation> history;
  base::Random random(1);
  for (std::uint64_t i = 0; i < base::rounds(20'000u);
       i += 4) {  // three concurrent writes, then a read of one of them
    for (std::uint64_t j = 0; j < 3; ++j) {
      history.push_back(write(10 * i + j, 10 * i + 20 + j, std::to_string(i + j)));
    }
    history.push_back(
        read(10 * i + 30, 10 * i + 31, std::to_string(i + random.below(3))));
  }
  for (std::uint64_t i = 0; i < 1000; ++i) {
    history.push_back(write(7 * i, kNever, "nobody has seen " + std::to_string(i)));
  }
  EXPECT_EQ(findContradiction(history), std::nullopt)
      << "the checker rejected a long history that has a legal order";
  history.push_back(read(900'000, 900'001, "never written"));
  EXPECT_EQ(findContradiction(history), "k")
      << "the checker must report a read of a value that was never written";
}

}  // namespace
