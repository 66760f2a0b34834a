// The token that stayed: tests of the expiry of simple tokens.
#include <gtest/gtest.h>

#include "etcdserver/tokens/simple_tokens.hpp"

namespace {

using namespace std::chrono_literals;
using etcdserver::SimpleTokenTable;

TEST(IdleToken, ExpiresWhenItIsAlone) {
  SimpleTokenTable table(300s);
  table.add("idle", {"ann", "hash"}, 0s);
  EXPECT_NE(table.use("idle", 299s), nullptr) << "a token is valid during its TTL";
  EXPECT_EQ(table.use("idle", 599s), nullptr) << "a token expires 300 s after its use";
}

TEST(IdleToken, ExpiresBesideABusyToken) {
  SimpleTokenTable table(300s);
  table.add("busy", {"monitor", "hash"}, 0s);
  table.add("idle", {"ann", "hash"}, 1s);
  for (auto now = 1min; now <= 60min; ++now) {
    ASSERT_NE(table.use("busy", now), nullptr) << "each use must restart the TTL";
  }
  EXPECT_EQ(table.use("idle", 60min), nullptr)
      << "a token is accepted after an hour without use";
}

TEST(IdleToken, IsDroppedFirstFromAFullTable) {
  SimpleTokenTable table(300s, 2);
  table.add("busy", {"monitor", "hash"}, 0s);
  table.add("idle", {"ann", "hash"}, 1s);
  ASSERT_NE(table.use("busy", 2s), nullptr) << "a token is valid during its TTL";
  table.add("new", {"bob", "hash"}, 3s);
  EXPECT_NE(table.use("busy", 4s), nullptr)
      << "a full table must drop the least recently used token, not the busy token";
}

}  // namespace
