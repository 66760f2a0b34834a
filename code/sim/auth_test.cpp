// Tests that simulated clusters use authentication, and that the model detects errors.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "apply/requests_test.hpp"
#include "apply/users_test.hpp"
#include "base/rounds_test.hpp"
#include "sim/auth_model.hpp"
#include "sim/run.hpp"

namespace sim {
namespace {

TEST(AuthModel, DiffersFromAMemberThatAppliesAForbiddenWrite) {
  apply::State state;
  AuthModel model;
  Sights sights;
  const auto commit = [&](const etcdserverpb::InternalRaftRequest& request) {
    const raftpb::Entry entry{.index = state.consistentIndex + 1,
                              .data = etcdserverpb::marshal(request)};
    model.commit(entry, sights);
    ASSERT_TRUE(apply::applyEntry(state, entry));
  };
  for (const auto& request : apply::test::requestsThatEnableAuth()) {
    commit({.auth = request});
  }
  const auto forbidden = apply::test::putOf("r", "1");
  commit({.header = {0, "ada", 9}, .request = apply::test::putOf("b", "1")});
  commit({.header = {0, "ada", 9}, .request = forbidden});
  EXPECT_EQ(viewOf(state), model.after(state.consistentIndex));
  ASSERT_FALSE(apply::applyRequest(state, forbidden).refusal);
  EXPECT_NE(viewOf(state), model.after(state.consistentIndex));
}

// INV-AUTH-1
// INV-AUTH-2
TEST(SimulatedAuth, MembersApplyExactlyThePermittedWritesUnderFaults) {
  constexpr std::uint64_t kRuns = 6;
  Sights sights;
  for (std::uint64_t seed = 1, runs = 0; runs < std::max(kRuns, base::rounds(kRuns));
       ++seed) {
    if (!shapeOf(seed).authenticates) continue;
    ++runs;
    const Outcome outcome = play(seed, 2000);
    ASSERT_EQ(outcome.complaint, "") << "seed " << seed;
    sights.add(outcome.sights);
  }
  using enum Sight;
  for (const Sight sight : {WritePermitted, WriteDenied, AuthRevisionOld,
                            LeaseRevokedAsRoot, Restarted, SnapshotTaken}) {
    const auto place = static_cast<std::size_t>(sight);
    EXPECT_GT(sights.count(place), 0U) << kNames[place];
  }
}

}  // namespace
}  // namespace sim
