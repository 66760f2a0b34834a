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
using raft::quorum::VoteResult;

const MajorityConfig kFive = {1, 2, 3, 4, 5};
const MajorityConfig kFour = {1, 2, 3, 4};

// The match indexes of the opening picture, in which node 5 has not responded.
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

// Returns the five logs, with the indexes of their entries.
std::vector<Row> logs() {
  std::vector<Row> rows;
  for (const auto id : kFive) {
    Row row{.label = text("node ", id), .state = id == 1 ? "leader" : ""};
    for (Index i = 1; i <= acked(id).value_or(0); ++i)
      row.cells.push_back({.text = text(i)});
    if (row.cells.empty()) row.cells = {{.text = "nothing", .look = "absent", .span = 2}};
    rows.push_back(row);
  }
  return rows;
}

// Returns a node's vote. All entries have the same term, so only the lengths matter.
bool votesFor(Index voter, Index candidate) {
  return acked(voter) <= acked(candidate);
}

// Commits what `voters` allow, and asks whether the five nodes can still lose that entry.
Index commit(const auto& voters, const auto& match) {
  const Index index = voters.committedIndex(match);
  std::string indexes;
  MajorityConfig lacking;
  for (const auto id : kFive) {
    indexes += match(id) ? text(" ", *match(id)) : " ?";
    if (match(id).value_or(0) < index) lacking.insert(id);
  }
  say("match", indexes, ": commit index ", index);
  const bool isLost = kFive.voteResult([&](Index id) { return lacking.contains(id); }) ==
                      VoteResult::VoteWon;
  if (!lacking.empty()) {
    say("  ", toString(lacking), " lack entry ", index,
        isLost ? ", and can elect a leader" : ", but are no majority");
  }
  EXPECT_FALSE(isLost) << "Every majority must have a copy of a committed entry.";
  Index stored = 0;
  const auto hasMore = [&](Index id) { return match(id).value_or(0) > stored; };
  while (std::count_if(kFive.begin(), kFive.end(), hasMore) >= 3) ++stored;
  EXPECT_GE(index, stored) << "The commit index must be " << stored
                           << ", the highest index that a majority has stored.";
  return index;
}

// Returns the match indexes at the time when only these nodes have responded.
auto responsesOf(const MajorityConfig& nodes) {
  return [nodes](Index id) { return nodes.contains(id) ? acked(id) : std::nullopt; };
}

void campaign(Index candidate, const MajorityConfig& running) {
  const VoteResult result = kFive.voteResult([&](Index id) {
    return running.contains(id) ? std::optional(votesFor(id, candidate)) : std::nullopt;
  });
  const Index last = acked(candidate).value_or(0);
  say("node ", candidate, " campaigns with ", last, " entries: ", toString(result));
  EXPECT_EQ(result == VoteResult::VoteWon, last >= kFive.committedIndex(acked))
      << "Exactly the candidate with all committed entries must win.";
}

TEST(Example, FiveLogs) {
  const Index index =
      commit(kFive, [](Index id) { return std::optional(acked(id).value_or(0)); });
  EXPECT_EQ(index, 4) << "Entry 4 is the last entry with three copies.";
  std::vector<Row> rows = logs();
  rows[0].commit = index;
  for (Index i = *acked(2); i < index; ++i) {
    rows[0].cells.at(i).look = rows[3].cells.at(i).look = "bad";
  }
  Story(1, 6).draw("partition",
                   {rows[0].under("Cut off"), rows[3],
                    rows[1].under("A majority, which elects node 2"), rows[2], rows[4]},
                   {.legend = {{.text = "will be overwritten", .look = "bad"}}});
}

TEST(Example, FirstResponse) {
  commit(kFive, responsesOf({1, 2}));
}

TEST(Example, FourVotes) {
  std::map<Index, std::optional<bool>> votes;
  std::size_t missing = kFour.size();
  for (const Index id : {2, 1, 4, 3}) {
    votes[id] = votesFor(id, 2);
    const VoteResult result = kFour.voteResult([&](Index voter) { return votes[voter]; });
    say("node ", id, " votes ", *votes[id] ? "yes, " : "no,  ", --missing,
        " missing: ", toString(result));
    const std::string expected = missing > 1 ? "VotePending" : "VoteLost";
    EXPECT_EQ(toString(result), expected)
        << "After node " << id << "'s vote, the result must be " << expected
        << ", because the second no decides the election.";
  }
}

TEST(Example, Shrink) {
  const JointConfig joint{.incoming = {1, 4, 5}, .outgoing = kFive};
  say("old voters ", toString(joint.outgoing), ", new voters ", toString(joint.incoming));
  commit(joint, acked);
}

TEST(Example, Whole) {
  const JointConfig voters{.incoming = {1, 2, 3, 4, 5}};
  commit(voters, responsesOf({1, 2}));
  commit(voters, responsesOf({1, 2, 3}));
  commit(voters, responsesOf({1, 2, 3, 4}));
  const MajorityConfig survivors = {2, 3, 5};
  for (const int candidate : {5, 3, 2}) campaign(candidate, survivors);
  EXPECT_EQ(voters.committedIndex(acked), 4) << "An empty half must change nothing.";
}

// What "Repair it" requires besides the runs.
TEST(Repair, FindsTheHighestIndexThatAMajorityHasReached) {
  const std::pair<std::vector<Index>, Index> cases[] = {
      {{4, 6, 6}, 6},       {{1, 5, 9}, 5},       {{7}, 7},
      {{3, 8}, 3},          {{4, 6, 7, 9}, 6},    {{0, 0, 6, 6}, 0},
      {{2, 2, 5, 7, 8}, 5}, {{0, 0, 0, 3, 8}, 0}, {{1, 2, 3, 5, 8, 9}, 3}};
  for (auto [match, expected] : cases) {
    do {
      std::string indexes;
      for (const Index index : match) indexes += text(" ", index);
      std::vector<Index> scratch = match;
      ASSERT_EQ(heldByMajority(scratch), expected)
          << "For the match indexes" << indexes << ", the result must be " << expected
          << ", the highest index that more than half of the voters have reached.";
    } while (std::next_permutation(match.begin(), match.end()));
  }
}

TEST(Repair, DecidesAnElectionAsSoonAsPossible) {
  ASSERT_EQ(toString(raft::quorum::voteResult(0, 0, 0)), "VoteWon")
      << "Without voters, the result must still be VoteWon, as in the attempt.";
  for (std::size_t voters = 1; voters <= 6; ++voters) {
    for (std::size_t yes = 0; yes <= voters; ++yes) {
      for (std::size_t no = 0; yes + no <= voters; ++no) {
        const bool isWon = 2 * yes > voters, isLost = 2 * no >= voters;
        const std::string expected = isWon    ? "VoteWon"
                                     : isLost ? "VoteLost"
                                              : "VotePending";
        ASSERT_EQ(toString(raft::quorum::voteResult(voters, yes, voters - yes - no)),
                  expected)
            << "With " << yes << " yes and " << no << " no of " << voters
            << " possible votes, the result must say that the candidate "
            << (isWon    ? "has won."
                : isLost ? "cannot win any more."
                         : "can still win.");
      }
    }
  }
}

TEST(Majorities, Pictures) {
  Story(1, 6).draw("five-logs", logs());
  EXPECT_EQ(kFour.committedIndex(acked), 4);
  Story(0, 3, "position")
      .draw("even", {sorted("descending", kFour, std::greater<>()),
                     sorted("ascending", kFour, std::less<>())});

  std::vector<Index> withDuplicates = {6, 6, 6, 6, 4, 2, 0};
  EXPECT_EQ(heldByMajority(withDuplicates), 6);

  Story(1, 5, "node")
      .draw("halves", {half("new voters", {1, 4, 5}), half("old voters", kFive)});
}

}  // namespace
}  // namespace story
