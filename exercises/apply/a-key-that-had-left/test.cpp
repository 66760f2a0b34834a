// A key that had left: three keys begin with one lease, and one of them still has it.
#include <gtest/gtest.h>

#include "apply/apply.hpp"

namespace {

using namespace etcdserverpb;

TEST(Revoke, TakesTheKeysThatTheLeaseHasNow) {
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
  EXPECT_FALSE(isThere("leased")) << "a key goes with its lease";
  EXPECT_TRUE(isThere("rewritten"))
      << "a key that is put without a lease has left the lease";
  EXPECT_TRUE(isThere("deleted")) << "a new key of the same name never had the lease";
}

}  // namespace
