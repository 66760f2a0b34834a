// A key that had left: three keys are attached to a lease, and two are then detached.
#include <gtest/gtest.h>

#include "apply/apply.hpp"

namespace {

using namespace etcdserverpb;

TEST(Revoke, DeletesOnlyTheKeysThatAreStillAttached) {
  apply::State state;
  const auto isThere = [&](const char* key) {
    return !state.kv.range({.key = key})->empty();
  };
  apply::applyRequest(state, LeaseGrantRequest{.ttl = 60, .id = 7});
  for (const char* key : {"leased", "rewritten", "deleted"}) {
    apply::applyRequest(state, PutRequest{.key = key, .lease = 7});
  }
  apply::applyRequest(state, PutRequest{.key = "rewritten"});
  apply::applyRequest(state, DeleteRangeRequest{.key = "deleted"});
  apply::applyRequest(state, PutRequest{.key = "deleted"});

  apply::applyRequest(state, LeaseRevokeRequest{.id = 7});
  EXPECT_FALSE(isThere("leased")) << "a revocation must delete the lease's keys";
  EXPECT_TRUE(isThere("rewritten"))
      << "a key that was put again without a lease must survive the revocation";
  EXPECT_TRUE(isThere("deleted"))
      << "a key that was deleted and created again is not attached to the lease";
}

TEST(Revoke, FollowsTheLeaseOfTheLatestPut) {
  apply::State state;
  apply::applyRequest(state, LeaseGrantRequest{.ttl = 60, .id = 7});
  apply::applyRequest(state, LeaseGrantRequest{.ttl = 60, .id = 8});
  for (const char* key : {"stayed", "moved"}) {
    apply::applyRequest(state, PutRequest{.key = key, .lease = 7});
  }
  apply::applyRequest(state, PutRequest{.key = "stayed", .lease = 7});
  apply::applyRequest(state, PutRequest{.key = "moved", .lease = 8});
  apply::applyRequest(state, LeaseRevokeRequest{.id = 7});
  EXPECT_TRUE(state.kv.range({.key = "stayed"})->empty())
      << "a key that was put again with the same lease is still attached to that lease";
  EXPECT_FALSE(state.kv.range({.key = "moved"})->empty())
      << "a key that has moved to another lease must survive the revocation";
}

}  // namespace
