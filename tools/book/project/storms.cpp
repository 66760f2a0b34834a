// Runs the randomized tests of code/raft with the seed in the variable BOOK_SEED.
//
// The fixture of each test is private to its source file, so this file includes the
// sources that the stage has. faults.py starts these tests.
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>

namespace {

std::uint64_t chosenSeed() {
  const char* const text = std::getenv("BOOK_SEED");
  return text ? std::strtoull(text, nullptr, 10) : 1;
}

// A node that does nothing violates no safety property. A run without progress is
// therefore extended, and fails after this many rounds.
constexpr int kRounds = 10;

}  // namespace

#if __has_include("raft/one_leader_a_term_test.cpp")
#include "raft/one_leader_a_term_test.cpp"

TEST(Faults, Elections) {
  for (const raft::NodeId size : {2u, 3u, 5u}) {
    raft::Storm storm(size, chosenSeed());
    for (int i = 0; i < kRounds && storm.leaders.empty(); ++i) storm.blow(4000);
    if (HasFailure()) return;
    ASSERT_FALSE(storm.leaders.empty()) << "none of " << size << " nodes is ever elected";
  }
}
#endif

#if __has_include("raft/log_matching_test.cpp")
#include "raft/log_matching_test.cpp"

TEST(Faults, Logs) {
  raft::test::Storm storm(chosenSeed());
  storm.rage(1200);
  if (!HasFatalFailure()) storm.clear();
}
#endif

#if __has_include("raft/rawnode_cluster_test.cpp")
#include "raft/rawnode_cluster_test.cpp"

TEST(Faults, PowerCuts) {
  ASSERT_TRUE(raft::test::agrees(chosenSeed(), raft::test::kInOrder))
      << "an applied entry was changed, or was not applied again after a power cut";
}
#endif

#if __has_include("raft/read_storm_test.cpp")
#include "raft/read_storm_test.cpp"

TEST(Faults, Reads) {
  raft::test::ReadStorm storm(chosenSeed());
  for (int i = 0; i < kRounds && storm.answers == 0; ++i) storm.rage(2000);
  if (HasFailure()) return;
  ASSERT_GT(storm.answers, 0) << "no read is ever answered";
}
#endif

#if __has_include("raft/membership_storm_test.cpp")
#include "raft/membership_storm_test.cpp"

TEST(Faults, Members) {
  const std::string wrong = raft::test::blow(chosenSeed());
  ASSERT_TRUE(wrong.empty()) << wrong;
}
#endif
