// The rules on reports and results, and the promises that the tester itself must keep.
#include <gmock/gmock.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raftcheck/core/raft_test.hpp"
#include "raftcheck/core/world.hpp"

namespace raftcheck::core {
namespace {

constexpr State::Role kFollows = State::Role::Follower;
constexpr State::Role kLeads = State::Role::Leader;

std::optional<Rule> ruleBrokenBy(const std::vector<std::pair<int, State>>& states,
                                 std::optional<Milestone> until = {}) {
  Reports reports({.options = {.until = until}});
  for (const auto& [node, state] : states) {
    if (const auto failure = reports.add(node, state)) return failure->rule;
  }
  return std::nullopt;
}

TEST(Reports, BreakEachRule) {
  EXPECT_EQ(ruleBrokenBy({{0, {kLeads, 1}}, {0, {kFollows, 2}}, {1, {kLeads, 1}}}),
            Rule::ElectionSafety);
  EXPECT_EQ(ruleBrokenBy({{0, {kFollows, 1, {1}, 2}}}), Rule::CommitWithinLog);
  EXPECT_EQ(ruleBrokenBy({{0, {kFollows, 2, {1}, 1}}, {1, {kFollows, 2, {2}, 1}}}),
            Rule::StateMachineSafety);
  EXPECT_EQ(ruleBrokenBy({{0, {kLeads, 1, {1}, 1}}, {1, {kLeads, 2}}}),
            Rule::LeaderCompleteness);
}

TEST(Reports, AllowWhatACorrectRaftDoes) {
  // The commit index falls.
  EXPECT_EQ(ruleBrokenBy({{0, {kFollows, 1, {1}, 1}}, {0, {kFollows, 1, {1}, 0}}}),
            std::nullopt);
  // Late votes elect a leader of an old term.
  EXPECT_EQ(ruleBrokenBy({{0, {kLeads, 3, {3}, 1}}, {1, {kLeads, 2}}}), std::nullopt);
  // A new leader replaces an entry.
  EXPECT_EQ(ruleBrokenBy(
                {{1, {kFollows, 1, {1}}}, {0, {kLeads, 2, {2}}}, {1, {kFollows, 2, {2}}}},
                Milestone::Replication),
            std::nullopt);
}

TEST(Reports, CountTheEntriesOfASnapshot) {
  const auto after = [](const State& state) {
    return ruleBrokenBy(
        {{0, {kLeads, 2, {1, 1, 2}, 3}}, {1, {kFollows, 2, {1, 1, 2}}}, {1, state}},
        Milestone::Snapshots);
  };
  EXPECT_EQ(after({kLeads, 3, {2}, 3, 2}), std::nullopt);
  EXPECT_EQ(after({kLeads, 3, {}, 0, 3}), std::nullopt);
  EXPECT_EQ(after({kLeads, 3, {}, 2, 2}), Rule::LeaderCompleteness);
  EXPECT_EQ(after({kFollows, 2, {}, 2, 2}), Rule::EntriesKept);
  EXPECT_EQ(after({kFollows, 3, {2, 2}, 1, 1}), Rule::LogMatching);
  EXPECT_EQ(after({kFollows, 3, {3}, 3, 2}), Rule::StateMachineSafety);
  EXPECT_EQ(after({kFollows, 2, {2}, 4, 2}), Rule::CommitWithinLog);
}

TEST(Reports, RulesOnLogsApplyOnlyToANamedMilestone) {
  const std::vector<std::pair<int, State>> erased = {
      {0, {kLeads, 1, {1, 1}}}, {1, {kFollows, 1, {1, 1}}}, {1, {kFollows, 1, {1}}}};
  const std::vector<std::pair<int, State>> mismatched = {{0, {kFollows, 3, {1, 3}}},
                                                         {1, {kFollows, 3, {2, 3}}}};
  EXPECT_EQ(ruleBrokenBy(erased, Milestone::Replication), Rule::EntriesKept);
  EXPECT_EQ(ruleBrokenBy(mismatched, Milestone::Commit), Rule::LogMatching);
  EXPECT_EQ(ruleBrokenBy(erased), std::nullopt);
  EXPECT_EQ(ruleBrokenBy(mismatched), std::nullopt);
}

// A write of 7 gets these error codes, one for each copy, and then a read returns 7.
std::string verdictOnReadAfter(const std::vector<int>& codes) {
  Clients clients;
  for (const int code : codes) {
    const int write = clients.send(1, {.type = Request::Type::Write, .value = 7}, 1);
    EXPECT_FALSE(clients.receive(write, {.type = "error", .code = code}, 1, true));
  }
  EXPECT_FALSE(
      clients.receive(clients.send(2, {}, 2), {.type = "read_ok", .value = 7}, 3, true));
  return clients.check().failure.value_or(Failure()).message;
}

TEST(Clients, OnlyError11ForEveryCopyPromisesThatAWriteHasNoEffect) {
  EXPECT_THAT(verdictOnReadAfter({11}), testing::HasSubstr("got error 11"));
  EXPECT_THAT(verdictOnReadAfter({}), testing::HasSubstr("no client wrote that value"));
  EXPECT_EQ(verdictOnReadAfter({13}), "");
  EXPECT_EQ(verdictOnReadAfter({11, 13}), "");
}

TEST(Clients, OnlyTheFirstResultCounts) {
  Clients clients;
  const int read = clients.send(1, {}, 0);
  EXPECT_FALSE(clients.receive(read, {.type = "error", .code = 20}, 1, true));
  EXPECT_FALSE(clients.receive(read, {.type = "write_ok"}, 2, true));
  EXPECT_FALSE(clients.check().failure);
  EXPECT_TRUE(clients.receive(clients.send(2, {}, 3), {.type = "write_ok"}, 3, true));
}

TEST(World, CrashKeepsOnlyTheLinesBeforeIt) {
  const Features features = test::Design().features;
  const Plan plan = {.declared = features, .tested = features};
  test::InProcessCluster cluster(test::raftStarter({}, test::Mistake::RepliesBeforeSync));
  // The candidate stores its vote, sends two messages, and syncs.
  for (const int points : {1, 2, 3}) {
    World world(cluster, plan, {});
    ASSERT_TRUE(world.execute({.id = 9, .crashAfter = points}));
    EXPECT_FALSE(world.isUp(0));
    EXPECT_EQ(world.messageCount(), std::min(points, 2));
    EXPECT_EQ(world.records(0).size(), points == 3 ? 1U : 0U);
  }
}

// Checks the protocol's promises to a node, from the recorded lines alone.
void expectFairness(const Recording& recording, const Features& features) {
  std::map<int, std::optional<Millis>> wakes;
  std::set<int> delivered;
  std::set<std::pair<std::string, std::string>> requests;
  Millis now = 0;
  for (const RecordedStep& step : recording.steps) {
    const RecordedMessage& input = step.received;
    EXPECT_GE(step.time, std::exchange(now, step.time));
    if (input.type == "tick") {
      EXPECT_GE(step.time, wakes[step.node].value_or(now + 1));
    }
    wakes[step.node] = step.wake;
    EXPECT_TRUE(features.persistence || !(step.isRestart || step.crashes));
    const bool isRepeated =
        (input.id >= 0 && !delivered.insert(input.id).second) ||
        (input.call >= 0 && !requests.emplace(input.from, input.body).second);
    EXPECT_TRUE(features.exactlyOnce || !isRepeated);
  }
  std::map<int, Call> previous;
  for (const Call& call : recording.calls) {
    const Call before = std::exchange(previous[call.client], call);
    EXPECT_EQ(call.msgId, before.msgId + 1);
    EXPECT_TRUE(call.msgId == 1 ||
                (before.result != Call::Result::None && before.end < call.start));
  }
}

TEST(World, AnySavedScheduleIsFairToAnyNode) {
  // A node with a rare mistake supplies long schedules with crashes and copies.
  test::InProcessCluster source(
      test::raftStarter({}, test::Mistake::DeduplicatesOnlyLatest));
  const Plan sourcePlan = prepare(source, {}).plan;
  std::uint64_t crashes = 0;
  for (std::uint64_t seed = 1; crashes < 10; ++seed) {
    const Outcome outcome = runSeed(source, sourcePlan, seed);
    if (!outcome.failure) continue;
    crashes += outcome.statistics.crashes;
    for (const test::Design& design :
         {test::kDesigns[0], test::kDesigns[2], test::kDesigns[9]}) {
      test::InProcessCluster cluster(test::raftStarter(design));
      const Recording recording =
          replay(cluster, prepare(cluster, {}).plan, outcome.failure->schedule);
      EXPECT_FALSE(recording.failure);
      expectFairness(recording, design.features);
    }
  }
}

}  // namespace
}  // namespace raftcheck::core
