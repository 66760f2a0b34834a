// The middle of the row: every case with up to five voters, against counting.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "raft/quorum/majority.hpp"

namespace {

using raft::Index;
using raft::quorum::heldByMajority;
using raft::quorum::toString;
using raft::quorum::VoteResult;
using raft::quorum::voteResult;

std::string words(const std::vector<Index>& match) {
  std::string out;
  for (const Index index : match) out += std::to_string(index) + " ";
  return out;
}

Index counted(const std::vector<Index>& match) {
  for (Index index = 3; index > 0; --index) {
    const auto holders = std::count_if(match.begin(), match.end(),
                                       [index](Index held) { return held >= index; });
    if (static_cast<std::size_t>(holders) * 2 > match.size()) return index;
  }
  return 0;
}

// INV-QUORUM-1
TEST(TheMiddleOfTheRow, IsTheHighestIndexOnAMajority) {
  for (std::size_t n = 1; n <= 5; ++n) {
    for (std::size_t code = 0; code < 1U << (2 * n); ++code) {
      std::vector<Index> match;
      for (std::size_t i = 0; i < n; ++i) match.push_back((code >> (2 * i)) & 3U);
      std::vector<Index> row = match;
      ASSERT_EQ(heldByMajority(row), counted(match))
          << "the voters hold " << words(match) << "and " << counted(match)
          << " is on a majority";
    }
  }
}

TEST(TheMiddleOfTheRow, LosesNoAcknowledgement) {
  std::vector<Index> row = {4, 9, 2, 7, 6};
  heldByMajority(row);
  std::sort(row.begin(), row.end());
  EXPECT_EQ(row, (std::vector<Index>{2, 4, 6, 7, 9})) << "it may reorder, no more";
}

// INV-QUORUM-1
TEST(TheVote, IsDecidedWhenTheMissingVotersCanChangeNothing) {
  for (std::size_t voters = 1; voters <= 5; ++voters) {
    for (std::size_t yes = 0; yes <= voters; ++yes) {
      for (std::size_t missing = 0; yes + missing <= voters; ++missing) {
        const bool atWorst = yes * 2 > voters;
        const bool atBest = (yes + missing) * 2 > voters;
        const VoteResult right = atWorst  ? VoteResult::VoteWon
                                 : atBest ? VoteResult::VotePending
                                          : VoteResult::VoteLost;
        ASSERT_EQ(toString(voteResult(voters, yes, missing)), toString(right))
            << voters << " voters, " << yes << " yes, " << missing << " missing";
      }
    }
  }
}

// INV-QUORUM-4
TEST(TheVote, OfNobodyIsWon) {
  EXPECT_EQ(toString(voteResult(0, 0, 0)), toString(VoteResult::VoteWon));
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(TheMiddleOfTheRow, WorksForManyVotersAndLargeIndexes) {
  const struct {
    std::vector<Index> match;
    Index expected;
  } cases[] = {
      {{7}, 7},
      {{9, 2}, 2},
      {{5, 9, 7, 2}, 5},
      {{4, 4, 0, 9, 9}, 4},
      {{8, 1, 9, 3, 6, 2}, 3},
      {{8, 1, 9, 3, 6, 2, 7}, 6},
      {{1, 2, 3, 4, 5, 6, 7, 8, 9}, 5},
      {{9, 0, 8, 1, 7, 2, 6, 3, 5, 4, 9, 0, 8, 1, 7, 2, 6, 3}, 4},
  };
  for (const Index base : {Index{0}, (Index{1} << 31) - 5, (Index{1} << 32) - 5,
                           (Index{1} << 63) - 5, ~Index{9}}) {
    for (const auto& c : cases) {
      std::vector<Index> match = c.match;
      for (Index& index : match) index += base;
      std::vector<Index> row = match;
      ASSERT_EQ(heldByMajority(row), base + c.expected)
          << "the voters hold " << words(match)
          << (base > 0 ? "(an Index is unsigned and has 64 bits)" : "");
      ASSERT_TRUE(std::is_permutation(row.begin(), row.end(), match.begin()))
          << "the values " << words(match) << "may be reordered, but not changed";
    }
  }
}

TEST(TheVote, WorksForManyVoters) {
  const std::size_t cases[][2] = {{6, 4}, {7, 4}, {8, 5}, {9, 5}, {300, 151}};
  for (const auto& [voters, needed] : cases) {
    ASSERT_EQ(toString(voteResult(voters, needed, 0)), toString(VoteResult::VoteWon))
        << needed << " of " << voters << " voters are a majority";
    ASSERT_EQ(toString(voteResult(voters, needed - 1, 1)),
              toString(VoteResult::VotePending))
        << "the missing vote could make " << needed << " of " << voters;
    ASSERT_EQ(toString(voteResult(voters, needed - 2, 1)), toString(VoteResult::VoteLost))
        << "at most " << needed - 1 << " of " << voters << " voters can vote yes";
  }
}

}  // namespace
