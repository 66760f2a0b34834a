// The examples of the chapter "Quorums". The expectations are the claims of its text.
#include <gtest/gtest.h>

#include <algorithm>

#include "raft/quorum/joint.hpp"
#include "story.hpp"

namespace story {
namespace {

using raft::quorum::heldByMajority;
using raft::quorum::JointConfig;
using raft::quorum::MajorityConfig;

// The match indexes of the opening scene, in which node 5 never responds.
std::optional<Index> acked(std::uint64_t id) {
  const std::map<std::uint64_t, Index> acks = {{1, 6}, {2, 4}, {3, 2}, {4, 6}};
  return acks.contains(id) ? std::optional(acks.at(id)) : std::nullopt;
}

// Returns the voters' sorted match indexes, with position n/2 judged against our code.
Row sorted(const std::string& label, const MajorityConfig& voters, auto order) {
  std::vector<Index> match;
  for (const auto id : voters) match.push_back(acked(id).value_or(0));
  std::ranges::sort(match, order);
  Row row{.label = label, .from = 0, .isEvent = true};
  for (const Index index : match) row.cells.push_back({.text = text(index)});
  const Index chosen = match[match.size() / 2];
  row.cells[match.size() / 2].look =
      chosen == voters.committedIndex(acked) ? "good" : "bad";
  const auto copies = std::ranges::count_if(match, [&](Index i) { return i >= chosen; });
  return row.with({fact("result", chosen), fact("copies", copies)});
}

// Returns the match index of each voter, in the column of the voter's ID.
Row half(const std::string& label, const MajorityConfig& voters) {
  const Index result = voters.committedIndex(acked);
  Row row{.label = label, .cells = std::vector<Cell>(5)};
  for (const auto id : voters) {
    const Index match = acked(id).value_or(0);
    row.cells.at(id - 1) = {.text = text(match), .look = match == result ? "focus" : ""};
  }
  return row.with({fact("committedIndex", result)});
}

TEST(Majorities, Story) {
  const MajorityConfig five = {1, 2, 3, 4, 5};
  const MajorityConfig four = {1, 2, 3, 4};
  EXPECT_EQ(five.committedIndex(acked), 4);
  EXPECT_EQ(four.committedIndex(acked), 4);
  Story(0, 3, "position")
      .draw("even", {sorted("descending", four, std::greater<>()),
                     sorted("ascending", four, std::less<>())});

  std::vector<Index> withDuplicates = {6, 6, 6, 6, 4, 2, 0};
  EXPECT_EQ(heldByMajority(withDuplicates), 6);

  const JointConfig joint{.incoming = {1, 3, 5}, .outgoing = five};
  EXPECT_EQ(joint.committedIndex(acked), 2);
  Story(1, 5, "node")
      .draw("halves",
            {half("old voters", joint.outgoing), half("new voters", joint.incoming)});
  EXPECT_EQ(JointConfig{.incoming = five}.committedIndex(acked), 4);
}

}  // namespace
}  // namespace story
