// Tests which requests enter the log of a member, with and without an etcd beside it.
#include "etcdserver/peers/proposals.hpp"

#include <gmock/gmock.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "etcdserver/testing/users_test.hpp"
#include "etcdserverpb/cluster.hpp"
#include "server/propose.hpp"
#include "server/testing/fake_peer_test.hpp"

namespace etcdserver::test {
namespace {

class Proposals : public testing::Test {
 protected:
  static constexpr const char* kLatin1 = "jos\xe9";
  static constexpr const char* kNotUtf8 =
      "etcdserver: string field contains invalid UTF-8";

  Proposals() {
    EXPECT_TRUE(eventually([&] { return member.versions().isRecorded(); }));
  }

  // The etcd is a learner that only reports its release.
  void addEtcd(const std::string& release) {
    ASSERT_FALSE(
        member.changeMembers({}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
                             {.id = 9, .peerUrls = {etcd.emplace(release).url()}}));
    ASSERT_TRUE(eventually([&] { return !member.versions().etcds().empty(); }));
  }
  // Applies `request` as root, past the checks of this release.
  void applyUnchecked(pb::AuthRequest request) {
    const pb::InternalRaftRequest entry{.header = {++lastId, "root"},
                                        .auth = std::move(request)};
    ASSERT_TRUE(server::proposeAndWait({}, member, etcds.store(1).applied, lastId,
                                       pb::marshal(entry)));
  }
  // Returns the error of a call, and expects that the call has added no entry.
  template <class Request>
  std::string unlogged(const std::string& token, const char* method, const Request& r) {
    const raft::Index before = member.log().lastIndex();
    const std::string message = etcds.as(token, method, r).message;
    const auto added =
        member.log().entries(before + 1, member.log().lastIndex() + 1, UINT64_MAX);
    for (const raftpb::Entry& entry : added ? *added : raftpb::Entries()) {
      const auto request = apply::requestIn(entry);
      if (entry.type != raftpb::EntryType::EntryNormal || !request) continue;
      EXPECT_EQ(request->request.index() + request->auth.index(), 0U) << method;
    }
    return message;
  }

  const raftdaemon::Flags flags = withCheapHashes({.limits = {.isEtcdMember = true}});
  std::optional<server::test::FakePeer> etcd;
  Secured etcds{1, flags};
  server::Server& member = etcds.server(1);
  std::uint64_t lastId = 0;
};

TEST_F(Proposals, StringsThatWouldStopAnEtcdAreRejectedEvenWithoutAnEtcd) {
  const std::string& root = etcds.root;
  EXPECT_EQ(unlogged("", kUserGet, pb::AuthUserGetRequest{kLatin1}), kNotUtf8);
  EXPECT_EQ(unlogged("", kAuthenticate, pb::AuthenticateRequest{kLatin1}), kNotUtf8);
  EXPECT_EQ(unlogged(root, kUserAdd, pb::AuthUserAddRequest{"a", kLatin1}), kNotUtf8);
  EXPECT_EQ(unlogged(root, kRoleDelete, pb::AuthRoleDeleteRequest{kLatin1}), kNotUtf8);
  EXPECT_EQ(unlogged(root, kMemberAdd, pb::MemberAddRequest{{kLatin1}}), kNotUtf8);
  EXPECT_THAT(unlogged(root, kRoleAdd, pb::AuthRoleAddRequest{std::string(32'769, 'r')}),
              testing::HasSubstr("at most 32768 bytes"));
  EXPECT_EQ(unlogged(root, kMemberAdd, pb::MemberAddRequest{{"http://a^b:1"}, true}),
            "etcdserver: given member URLs are invalid");
}

TEST_F(Proposals, OnlyRootDeletesAStoredNameThatIsNotUtf8) {
  applyUnchecked(pb::AuthRoleAddRequest{kLatin1});
  EXPECT_THAT(findUnusableName(*etcds.store(1).authStore()).value().remedy,
              testing::HasSubstr("etcdctl role delete -- $'jos\\xe9'"));
  const pb::AuthRoleDeleteRequest remove{kLatin1};
  EXPECT_EQ(etcds.as(etcds.logIn("both"), kRoleDelete, remove).message, kDenied);
  etcds.manage(kRoleDelete, remove);
  EXPECT_FALSE(findUnusableName(*etcds.store(1).authStore()));
}

TEST_F(Proposals, SuchANameIsNotDeletedBesideAnEtcd) {
  applyUnchecked(pb::AuthRoleAddRequest{kLatin1});
  addEtcd("3.7.4");
  EXPECT_EQ(etcds.as(etcds.root, kRoleDelete, pb::AuthRoleDeleteRequest{kLatin1}).code,
            Code::FailedPrecondition);
  EXPECT_TRUE(findUnusableName(*etcds.store(1).authStore()));
}

TEST_F(Proposals, AStoredPasswordThatIsNotUtf8StillLogsIn) {
  applyUnchecked(pb::AuthUserAddRequest{"old", kLatin1});
  EXPECT_EQ(etcds.as("", kAuthenticate, pb::AuthenticateRequest{"old", kLatin1}),
            Status());
}

TEST_F(Proposals, ATokenOfAUserWhoseNameIsNotUtf8WritesNothing) {
  applyUnchecked(pb::AuthUserAddRequest{kLatin1, "secret"});
  applyUnchecked(pb::InternalAuthenticateRequest{kLatin1, "", "letters"});
  const std::string token = base::text("letters.", member.log().lastIndex());
  EXPECT_EQ(etcds.as(token, kPut, putOf("k", "1")).message, kNotUtf8);
}

TEST_F(Proposals, AnOddAlarmIsRejectedWhereAnEtcdCouldStopAtIt) {
  const pb::AlarmRequest untyped{pb::AlarmAction::Activate};
  const pb::AlarmRequest unknown{pb::AlarmAction::Activate, 1, pb::AlarmType{7}};
  EXPECT_EQ(etcds.as(etcds.root, kAlarm, untyped), Status());
  addEtcd("3.4.45");
  EXPECT_THAT(unlogged(etcds.root, kAlarm, untyped), testing::HasSubstr("alarm type"));
  EXPECT_THAT(unlogged(etcds.root, kAlarm, unknown), testing::HasSubstr("alarm type"));
}

TEST_F(Proposals, AGrantThatDependsOnEtcdsSortIsRejected) {
  addEtcd("3.7.4");
  const auto grant = [&](std::size_t endBytes) {
    const pb::Permission range{.key = "a", .rangeEnd = std::string(endBytes, 'b')};
    return etcds.as(etcds.root, kRoleGrantPermission,
                    pb::AuthRoleGrantPermissionRequest{"guest", range});
  };
  for (std::size_t i = 1; i <= 12; ++i) EXPECT_EQ(grant(i), Status());
  EXPECT_EQ(grant(1), Status());
  EXPECT_EQ(grant(13), Status());
  EXPECT_EQ(grant(1).code, Code::FailedPrecondition);
}

// INV-JOIN_ETCD-4
TEST_F(Proposals, NoDeniedRequestEntersTheLogBesideAnEtcdThatChecksDifferently) {
  const std::string writer = etcds.logIn("writer");
  addEtcd("3.6.17");
  EXPECT_EQ(unlogged(writer, kPut, putOf("a", "1")), kDenied);
  EXPECT_EQ(unlogged(writer, kTxn, txnOf({}, {{putOf("a", "1")}})), kDenied);
  EXPECT_EQ(unlogged(writer, kRoleAdd, pb::AuthRoleAddRequest{"r"}), kDenied);
  EXPECT_EQ(unlogged("", kPut, putOf("k", "1")), kNoUser);
  EXPECT_EQ(etcds.as(writer, kPut, putOf("k", "1")), Status());
}

// INV-JOIN_ETCD-4
TEST_F(Proposals, AChangeOfRolesAfterTheCheckDoesNotChangeTheDecision) {
  addEtcd("3.6.17");
  const Service service{flags, member, etcds.store(1)};
  const auto put = [&](std::uint64_t id, const char* key) {
    const pb::RequestHeader header{id, "writer", etcds.store(1).authStore()->revision()};
    return raftpb::Entry{.data = pb::marshal(pb::InternalRaftRequest{
                             .header = header, .request = putOf(key, "1")})};
  };
  raftpb::Entries entries = {put(1, "k"), put(2, "a")};
  EXPECT_EQ(admitAmongEtcds(service, {}, entries).at(0).id, 2U);
  ASSERT_EQ(entries.size(), 1U);
  etcds.manage(kUserRevokeRole, pb::AuthUserRevokeRoleRequest{"writer", "writer"});
  const auto outcome = server::proposeAndWait({}, member, etcds.store(1).applied, 1,
                                              std::string(entries[0].data.view()));
  EXPECT_FALSE(outcome->refusal);
  entries = {put(3, "k")};
  EXPECT_EQ(admitAmongEtcds(service, {}, entries).at(0).status.message, kDenied);
}

TEST_F(Proposals, AnAdministratorCannotUndoTheRevocationOfTheirRole) {
  const pb::AuthUserGrantRoleRequest grant{"writer", "root"};
  etcds.manage(kUserGrantRole, grant);
  addEtcd("3.6.17");
  pb::InternalRaftRequest entry{
      .header = {1, "writer", etcds.store(1).authStore()->revision()}, .auth = grant};
  ASSERT_FALSE(admitAmongEtcds(Service{flags, member, etcds.store(1)}, {}, entry));
  etcds.manage(kUserRevokeRole, pb::AuthUserRevokeRoleRequest{"writer", "root"});
  ASSERT_TRUE(
      server::proposeAndWait({}, member, etcds.store(1).applied, 1, pb::marshal(entry)));
  EXPECT_FALSE(etcds.store(1).authStore()->hasRole("writer", "root"));
}

TEST_F(Proposals, BesideEtcd37TheEntryNamesItsUser) {
  const std::string writer = etcds.logIn("writer");
  addEtcd("3.7.4");
  const Service service{flags, member, etcds.store(1)};
  const std::string put = pb::marshal(
      pb::InternalRaftRequest{.header = {1, "writer", 1}, .request = putOf("a", "1")});
  raftpb::Entries entries = {{.data = put}};
  EXPECT_TRUE(admitAmongEtcds(service, {}, entries).empty());
  EXPECT_EQ(entries.at(0).data.view(), put);
  const pb::TxnRequest reversed = txnOf({}, {{pb::DeleteRangeRequest{"k2", "k1"}}});
  EXPECT_EQ(unlogged(writer, kTxn, reversed), kDenied);
  EXPECT_EQ(etcds.as(etcds.root, kTxn, reversed), Status());
}

TEST(EntryThatWouldStopAnEtcd, IsHiddenFromNewMembersByASnapshot) {
  Etcds etcds(1, {.limits = {.isEtcdMember = true}}, true);
  server::Server& member = etcds.server(1);
  const pb::InternalRaftRequest entry{.id = 1, .auth = pb::AuthUserGetRequest{"\xe9"}};
  ASSERT_TRUE(
      server::proposeAndWait({}, member, etcds.store(1).applied, 1, pb::marshal(entry)));
  EXPECT_TRUE(eventually([&] { return member.log().firstIndex() > 1; }));
}

}  // namespace
}  // namespace etcdserver::test
