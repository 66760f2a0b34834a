// The storms of code/raft, for one seed that the environment's BOOK_SEED names.
//
// Their own tests play the first few seeds. Each storm is private to its file, so the
// files are included whole: those that the stage has. faults.py starts these tests.
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>

namespace {

std::uint64_t askedSeed() {
  const char* const text = std::getenv("BOOK_SEED");
  return text ? std::strtoull(text, nullptr, 10) : 1;
}

// A node that does nothing breaks no promise. So a storm in which nothing has happened
// goes on, up to so many times, and then it fails.
constexpr int kRounds = 10;

}  // namespace

#if __has_include("raft/one_leader_a_term_test.cpp")
#include "raft/one_leader_a_term_test.cpp"

TEST(Faults, Elections) {
  for (const raft::NodeId size : {2u, 3u, 5u}) {
    raft::Storm storm(size, askedSeed());
    for (int i = 0; i < kRounds && storm.leaders.empty(); ++i) storm.blow(4000);
    if (HasFailure()) return;
    ASSERT_FALSE(storm.leaders.empty()) << "none of " << size << " nodes is ever elected";
  }
}
#endif

#if __has_include("raft/log_matching_test.cpp")
#include "raft/log_matching_test.cpp"

TEST(Faults, Logs) {
  raft::test::Storm storm(askedSeed());
  storm.rage(1200);
  if (!HasFatalFailure()) storm.clear();
}
#endif

#if __has_include("raft/rawnode_cluster_test.cpp")
#include "raft/rawnode_cluster_test.cpp"

TEST(Faults, PowerCuts) {
  ASSERT_TRUE(raft::test::agrees(askedSeed(), raft::test::kInOrder))
      << "what was applied is contradicted, or is not applied again after a power cut";
}
#endif

#if __has_include("raft/read_storm_test.cpp")
#include "raft/read_storm_test.cpp"

TEST(Faults, Reads) {
  raft::test::ReadStorm storm(askedSeed());
  for (int i = 0; i < kRounds && storm.answers == 0; ++i) storm.rage(2000);
  if (HasFailure()) return;
  ASSERT_GT(storm.answers, 0) << "no read is ever answered";
}
#endif

#if __has_include("raft/membership_storm_test.cpp")
#include "raft/membership_storm_test.cpp"

TEST(Faults, Members) {
  const std::string wrong = raft::test::blow(askedSeed());
  ASSERT_TRUE(wrong.empty()) << wrong;
}
#endif
