// The example of the chapter auth: Ada may write the keys from a to c, and three members
// apply the same log at their own pace. Raft's own entries are left out.
#include <gtest/gtest.h>

#include "apply/naive_auth.hpp"
#include "apply/requests_test.hpp"
#include "backend/auth_schema.hpp"
#include "etcdserverpb/codec.hpp"
#include "lease/lessor.hpp"
#include "story.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;
using apply::test::keysOf;
using apply::test::putOf;
using apply::test::txnOf;
using base::Error;

const pb::AuthUserGrantRoleRequest kGrantRole{"ada", "dev"};
const pb::AuthUserRevokeRoleRequest kRevokeRole{"ada", "dev"};
const pb::AuthUserChangePasswordRequest kNewPassword{"ada", "", "bmV3"};
const pb::AuthRoleGrantPermissionRequest kGrantKeys{
    "dev", pb::Permission{pb::PermissionType::ReadWrite, "a", "c"}};

class Example : public testing::Test {
 protected:
  void SetUp() override {
    manage(pb::AuthUserAddRequest{.name = "root", .hashedPassword = "cm9vdA=="});
    manage(pb::AuthUserGrantRoleRequest{"root", "root"});
    manage(pb::AuthUserAddRequest{.name = "ada", .hashedPassword = "b2xk"});
    manage(pb::AuthRoleAddRequest{"dev"});
    manage(kGrantRole);
    manage(kGrantKeys);
    manage(pb::AuthEnableRequest());
    ASSERT_FALSE(applyAll());
    append(receive(2, putOf("a", "1")));
    ASSERT_FALSE(applyAll());
    ASSERT_EQ(revision(1), 7U);
  }

  std::uint64_t revision(int id) { return members[id].auth->revision(); }

  // Returns the entry that member `id` builds for a request.
  pb::InternalRaftRequest receive(int id, pb::Request request, const char* user = "ada") {
    return {.header = {0, user, revision(id)}, .request = std::move(request)};
  }
  void append(const pb::InternalRaftRequest& entry) { log.push_back(pb::marshal(entry)); }
  void manage(pb::AuthRequest request, const char* user = "root") {
    append({.header = {.username = user}, .auth = std::move(request)});
  }

  // Applies the rest of the log, and returns why the last entry was rejected.
  Error catchUp(int id) {
    Error error;
    for (Index i = members[id].consistentIndex + 1; i <= log.size(); ++i) {
      const raftpb::Entry entry{.term = 1, .index = i, .data = log[i - 1]};
      error = apply::applyEntry(members[id], entry)->outcome.refusal;
    }
    return error;
  }
  Error applyAll() {
    catchUp(3);
    catchUp(2);
    return catchUp(1);
  }

  std::string keys(int id) {
    std::string words = keysOf(members[id]);
    if (!words.empty()) words.pop_back();
    return "[" + words + "]";
  }
  void report(bool withReason = true) {
    for (const int id : {1, 2, 3}) {
      const Error error = catchUp(id);
      say("  member ", id, " ", error ? "rejects" : "applies", " it, and has ", keys(id),
          error && withReason ? ": " + reason(error) : "");
    }
  }
  static std::string reason(Error error) {
    const std::string message = error.message();
    return message.substr(message.find(": ") + 2);
  }

  // Member 2 checks Ada's put against the entries that it has applied.
  pb::InternalRaftRequest admit() {
    EXPECT_FALSE(apply::naiveAdmit(members[2], "ada", putOf("a", "2")));
    say("member 2 has applied entry ", members[2].consistentIndex,
        ", where Ada has her role");
    return receive(2, putOf("a", "2"));
  }

  std::map<int, apply::State> members;
  std::vector<std::string> log;
};

TEST_F(Example, Revocation) {
  manage(kRevokeRole);
  catchUp(1);
  catchUp(3);
  say("entry ", log.size(), ": root revokes Ada's role");

  std::vector<Row> rows;
  for (const int id : {1, 2, 3}) {
    const Index applied = members[id].consistentIndex;
    const bool hasRole = members[id].auth->hasRole("ada", "dev");
    rows.push_back({.label = text("member ", id),
                    .from = 8,
                    .cells = {{.text = "put a=1", .look = "filled"},
                              {.text = "revoke", .look = applied < 9 ? "" : "filled"}},
                    .note = {fact("Ada's role", hasRole ? "dev" : "none")}});
  }
  rows[1].cells.push_back({.text = "put a=2?", .look = "focus"});
  Story(8, 10).draw("race", rows, {.legend = {{.text = "applied", .look = "filled"}}});

  append(admit());
  say("entry ", log.size(), ": Ada puts a=2");
  report(false);
  for (const int id : {1, 2, 3}) EXPECT_EQ(keys(id), "[a=1]");
}

TEST_F(Example, UpToDate) {
  say("the log ends at entry ", log.size());
  const pb::InternalRaftRequest put = admit();
  manage(kRevokeRole);
  say("entry ", log.size(), ": root revokes Ada's role");
  append(put);
  say("entry ", log.size(), ": Ada puts a=2");
  report(false);
  for (const int id : {1, 2, 3}) EXPECT_EQ(keys(id), "[a=1]");
}

TEST_F(Example, Thief) {
  const pb::InternalRaftRequest put = receive(2, putOf("a", "junk"));
  manage(kNewPassword);
  say("entry ", log.size(), ": root replaces Ada's password");
  append(put);
  say("entry ", log.size(), ": the thief puts a=junk as ada");
  report();
  for (const int id : {1, 2, 3}) EXPECT_EQ(keys(id), "[a=1]");
}

TEST_F(Example, Restart) {
  const pb::InternalRaftRequest put = receive(2, putOf("a", "junk"));
  manage(kNewPassword);
  applyAll();
  std::map<std::string, backend::Rows> buckets;
  backend::writeAuthStore(*members[3].auth, buckets);
  members[3].auth = std::make_shared<const auth::Store>(*backend::takeAuthStore(buckets));
  say("member 3 restarts; auth revisions: ", revision(1), " ", revision(2), " ",
      revision(3));
  append(put);
  say("entry ", log.size(), ": the thief puts a=junk with revision ",
      put.header.authRevision);
  report();
  append(receive(3, putOf("b", "1")));
  say("entry ", log.size(), ": Ada puts b=1 through member 3, with revision ",
      revision(3));
  report();
  for (const int id : {1, 2, 3}) EXPECT_EQ(keys(id), "[a=1 b=1]");
}

TEST_F(Example, SecondTime) {
  const auto repeat = [&](const char* name, pb::AuthRequest request, std::uint64_t then) {
    const std::uint64_t before = revision(1);
    manage(std::move(request));
    EXPECT_FALSE(applyAll());
    say(name, ": auth revision ", before, " -> ", revision(1));
    EXPECT_EQ(revision(1), then);
  };
  repeat("user grant-role", kGrantRole, 7);
  repeat("role grant-permission", kGrantKeys, 8);
  repeat("auth enable", pb::AuthEnableRequest(), 8);
}

TEST_F(Example, Detours) {
  append(receive(1, pb::LeaseGrantRequest{.ttl = 60, .id = 5}, "root"));
  append(receive(1, putOf("x", "1", 5), "root"));
  ASSERT_FALSE(applyAll());
  const auto tell = [&](const char* what, bool isDenied = true) {
    const Error error = applyAll();
    say(what, ": ", error ? reason(error) : "permitted");
    EXPECT_EQ(error == auth::Errc::PermissionDenied, isDenied);
  };
  append(receive(2, txnOf({apply::test::valueIs("x", "1")}, {{putOf("b", "1")}})));
  tell("if x is 1, put b");
  append(receive(2, txnOf({apply::test::valueIs("a", "1")}, {{putOf("b", "1")}},
                          {{putOf("x", "2")}})));
  tell("if a is 1, put b, else put x");
  append(receive(2, pb::LeaseRevokeRequest{5}));
  tell("revoke the lease of x");
  manage(pb::AuthUserGrantRoleRequest{"ada", "root"}, "ada");
  tell("grant ada the role root");
}

TEST_F(Example, Expiry) {
  append(receive(2, pb::LeaseGrantRequest{.ttl = 60, .id = 6}));
  append(receive(2, putOf("b", "1", 6)));
  ASSERT_FALSE(applyAll());
  log.emplace_back(lease::entriesOf({pb::LeaseRevokeRequest{6}}, 1)[0].data.view());
  say("entry ", log.size(), ": the leader revokes the expired lease of b");
  report();
  for (const int id : {1, 2, 3}) EXPECT_EQ(keys(id), "[a=1]");
}

}  // namespace
}  // namespace story
