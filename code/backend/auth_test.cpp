// Tests the auth store in a backend: snapshots, events and the expiry of leases.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "apply/requests_test.hpp"
#include "apply/users_test.hpp"
#include "backend/backend.hpp"
#include "bolt/memory_file.hpp"
#include "lease/lessor.hpp"

namespace backend {
namespace {

namespace pb = etcdserverpb;
using apply::test::putOf;

// A backend in which authentication is on: see requestsThatEnableAuth.
class BackendWithUsers : public testing::Test {
 protected:
  BackendWithUsers() {
    for (const auto& request : apply::test::requestsThatEnableAuth()) manage(request);
  }

  void commit(const pb::InternalRaftRequest& request) {
    backend_.apply({.index = ++index_, .data = pb::marshal(request)});
  }
  void manage(pb::AuthRequest request) {
    commit({.header = {.username = "root"}, .auth = std::move(request)});
  }
  void sendAsRoot(pb::Request request) {
    commit({.header = {0, "root", backend_.authStore()->revision()},
            .request = std::move(request)});
  }
  void sendSnapshotTo(Backend& other) const {
    bolt::MemoryFile file;
    ASSERT_FALSE(backend_.saveFile()(file));
    ASSERT_FALSE(other.restoreFile(file));
  }

  Backend backend_;
  raftpb::Index index_ = 0;
};

// INV-AUTH-1
TEST_F(BackendWithUsers, AMemberThatGotASnapshotMakesTheSameDecisions) {
  Backend follower;
  for (const char* key : {"x", "y"}) {
    manage(pb::AuthRoleGrantPermissionRequest{
        "dev", pb::Permission{pb::PermissionType::Write, key}});
    sendSnapshotTo(follower);
    const std::uint64_t revision = backend_.authStore()->revision();
    EXPECT_EQ(follower.authStore()->revision(), revision);
    for (const auto& [target, seen] : {std::pair(key, revision), std::pair("z", revision),
                                       std::pair("a", revision - 1)}) {
      const pb::InternalRaftRequest put{.header = {0, "ada", seen},
                                        .request = putOf(target, "1")};
      commit(put);
      follower.apply({.index = index_, .data = pb::marshal(put)});
    }
  }
  EXPECT_EQ(follower.read(apply::test::keysOf), "x=1 y=1 ");
  EXPECT_EQ(follower.stateHash(), backend_.stateHash());
  EXPECT_EQ(follower.database().buckets, backend_.database().buckets);
}

TEST_F(BackendWithUsers, AStoreThatAThreadHoldsNeverChanges) {
  const auto held = backend_.authStore();
  sendAsRoot(putOf("a", "1"));
  manage(pb::AuthEnableRequest());
  EXPECT_EQ(backend_.authStore(), held);
  manage(pb::AuthUserDeleteRequest{"ada"});
  EXPECT_NE(held->findUser("ada"), nullptr);
  EXPECT_EQ(backend_.authStore()->findUser("ada"), nullptr);
}

TEST_F(BackendWithUsers, ReportsEachEventBeforeItsStoreIsVisible) {
  using Kind = auth::Event::Kind;
  // The kind, the index, the user, and the revision that other threads still see.
  using Seen = std::tuple<Kind, raftpb::Index, std::string, std::uint64_t>;
  std::vector<Seen> seen;
  backend_.setAuthHooks({.onEvent = [&](const auth::Event& event) {
    seen.emplace_back(event.kind, event.index, event.username,
                      backend_.authStore()->revision());
  }});
  manage(pb::InternalAuthenticateRequest{"ada"});
  manage(pb::AuthUserChangePasswordRequest{"ada"});
  for (int twice = 0; twice < 2; ++twice) manage(pb::AuthUserDeleteRequest{"ada"});
  for (int twice = 0; twice < 2; ++twice) manage(pb::AuthDisableRequest());
  for (int twice = 0; twice < 2; ++twice) manage(pb::AuthEnableRequest());
  sendSnapshotTo(backend_);
  EXPECT_EQ(seen, (std::vector<Seen>{{Kind::Authenticated, 10, "ada", 9},
                                     {Kind::PasswordChanged, 11, "ada", 9},
                                     {Kind::UserDeleted, 12, "ada", 10},
                                     {Kind::Disabled, 14, "", 11},
                                     {Kind::Enabled, 16, "", 12},
                                     {Kind::Restored, 17, "", 12}}));
}

TEST_F(BackendWithUsers, TheLeaderRevokesALeaseAlthoughARoleChangedMeanwhile) {
  sendAsRoot(pb::LeaseGrantRequest{60, 1});
  sendAsRoot(putOf("z", "1", 1));
  EXPECT_EQ(backend_.checkLease({"ada", 9}, 1, auth::Access::Write),
            auth::Errc::PermissionDenied);
  raftpb::Entry expiry = lease::entriesOf({pb::LeaseRevokeRequest{1}}, 0).front();
  manage(pb::AuthRoleAddRequest{"ops"});
  expiry.index = ++index_;
  backend_.apply(expiry);
  EXPECT_EQ(backend_.read(apply::test::keysOf), "");
}

}  // namespace
}  // namespace backend
