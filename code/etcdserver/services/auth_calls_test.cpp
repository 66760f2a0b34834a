// Calls the Auth service and the access checks directly, with and without older peers.
// Also tests the versions that clients see in a cluster with etcd.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "auth/error.hpp"
#include "etcdserver/access/access.hpp"
#include "etcdserver/access/key_access.hpp"
#include "etcdserver/encoding/json.hpp"
#include "etcdserver/peers/mixed_cluster.hpp"
#include "etcdserver/peers/proposals.hpp"
#include "etcdserver/services/auth_service.hpp"
#include "etcdserver/testing/call_probe_test.hpp"
#include "etcdserver/testing/users_test.hpp"
#include "etcdserver/tokens/passwords.hpp"
#include "server/testing/fake_peer_test.hpp"

namespace etcdserver::test {
namespace {

class AuthCalls : public testing::Test {
 protected:
  AuthCalls() { flags.auth.usesCommonName = true; }

  // Returns the result of the call that `probe` describes, and replaces the probe.
  template <class Request>
  std::string run(const char* method, const Request& request) {
    last = std::exchange(probe, newCallProbe());
    const grpc::Request asked{
        .method = method, .message = pb::marshal(request), .credentials = caller};
    methods.at(method)(probedCall(last, asked, age));
    return last->result();
  }

  // Creates root, and the user ann, who may read and write the keys that start with k.
  void enable() {
    for (const char* name : {"root", "ann"}) {
      run(kUserAdd, pb::AuthUserAddRequest{name, "secret"});
      run(kRoleAdd, pb::AuthRoleAddRequest{name});
      run(kUserGrantRole, pb::AuthUserGrantRoleRequest{name, name});
    }
    permit({pb::PermissionType::ReadWrite, "k", "l"});
    ASSERT_EQ(run(kAuthEnable, pb::AuthEnableRequest()), "ok");
  }
  std::string permit(const pb::Permission& permission) {
    return run(kRoleGrantPermission,
               pb::AuthRoleGrantPermissionRequest{"ann", permission});
  }

  void addPeer(const std::string& version) {
    addReportingLearner(member, peer.emplace(version));
  }

  std::string nameOf(const grpc::Credentials& credentials) const {
    const auto user = userOf(service, *service.backend.authStore(), credentials);
    return user ? user->username : user.error().message();
  }

  const grpc::Credentials ann{.commonName = "ann"};
  grpc::Credentials caller{.isMember = true};
  csp::Duration age = {};
  std::optional<server::test::FakePeer> peer;
  raftdaemon::Flags flags = withCheapHashes();
  SoloMember solo{{.flags = {.limits = {.isEtcdMember = true}}}};
  server::Server& member = solo.server;
  const Service service{flags, member, solo.store};
  CallProbePtr probe = newCallProbe();
  CallProbePtr last;
  AuthService authService{service};
  const std::map<std::string, grpc::Handle> methods = authService.methods();
};

TEST_F(AuthCalls, InvalidRequestsAreRejectedBeforeTheyAreProposed) {
  const pb::CompactionRequest mistyped{1};  // its first field is a number
  for (const char* method : {kAuthenticate, kUserAdd, kUserChangePassword, kRoleAdd}) {
    EXPECT_EQ(run(method, mistyped), statusOf(base::Errc::WrongWireType).message)
        << method;
  }
  const pb::AuthRoleAddRequest role{"role"};
  flags.maxRequestBytes = pb::marshal(role).size() - 1;
  EXPECT_EQ(run(kRoleAdd, role), "etcdserver: request is too large");
  ++flags.maxRequestBytes;
  EXPECT_EQ(run(kRoleAdd, role), "ok");
}

TEST_F(AuthCalls, AFullQueueRejectsCallsUntilItHasRoomAgain) {
  const grpc::Handle& status = methods.at(kAuthStatus);  // it has one worker
  for (int round = 0; round < 2; ++round) {
    const auto gate = csp::Channel<csp::Unit>::make(0, "gate");
    const CallProbePtr blocker = newCallProbe();
    blocker->isOver = [gate] { return !gate.recv(); };
    status(probedCall(blocker, {}));
    ASSERT_TRUE(eventually([&] { return gate.waitingReceivers() == 1; }));
    std::vector<CallProbePtr> calls;
    for (std::size_t i = 0; i <= kMaxWaitingAuthCalls; ++i) {
      calls.push_back(newCallProbe());
      calls.back()->isOver = [] { return true; };
      status(probedCall(calls.back(), {}));
    }
    gate.close();
    EXPECT_EQ(calls[kMaxWaitingAuthCalls - 1]->result(), "dropped");
    EXPECT_EQ(calls[kMaxWaitingAuthCalls]->result(), "etcdserver: too many requests");
  }
}

TEST_F(AuthCalls, TimeInTheQueueDoesNotCountAgainstTheTimeout) {
  enable();
  age = 1min;
  EXPECT_EQ(run(kRoleAdd, pb::AuthRoleAddRequest{"role"}), "ok");
  EXPECT_EQ(run(kAuthenticate, pb::AuthenticateRequest{"ann", "secret"}), "ok");
  caller = ann;
  EXPECT_EQ(run(kUserAdd, pb::AuthUserAddRequest{"bob", "secret"}), kDenied);
}

TEST_F(AuthCalls, AStoppedMemberDoesNotDecideFromItsOwnState) {
  enable();
  member.stop();
  const std::string stopped = "etcdserver: server stopped";
  EXPECT_EQ(run(kAuthStatus, pb::AuthStatusRequest()), stopped);
  EXPECT_EQ(run(kAuthenticate, pb::AuthenticateRequest{"ann", "wrong"}), stopped);
  caller = ann;
  EXPECT_EQ(run(kUserAdd, pb::AuthUserAddRequest{"bob", "secret"}), stopped);
}

// The timeout restarts before the password is checked, and again before the proposal.
TEST_F(AuthCalls, ALoginFailsIfThePasswordChangesWhileItIsChecked) {
  enable();
  const CallProbePtr login = newCallProbe();
  login->onRestart = [this, restarts = 0]() mutable {
    if (++restarts != 2) return;
    run(kUserChangePassword, pb::AuthUserChangePasswordRequest{"ann", "another"});
  };
  methods.at(kAuthenticate)(probedCall(
      login, {kAuthenticate, pb::marshal(pb::AuthenticateRequest{"ann", "secret"})}));
  EXPECT_EQ(login->result(), statusOf(auth::Errc::AuthFailed).message);
}

TEST_F(AuthCalls, APasswordMayComeAsAHashOrWithOptions) {
  enable();
  const pb::AuthUserChangePasswordRequest change{
      .name = "ann", .hashedPassword = toBase64(*hashPassword("another", 4))};
  EXPECT_EQ(run(kUserChangePassword, change), "ok");
  EXPECT_EQ(run(kAuthenticate, pb::AuthenticateRequest{"ann", "another"}), "ok");
  const pb::UserAddOptions withPassword{.noPassword = false};
  EXPECT_EQ(run(kUserAdd, pb::AuthUserAddRequest{"bob", "secret", withPassword}), "ok");
  EXPECT_EQ(run(kAuthenticate, pb::AuthenticateRequest{"bob", "secret"}), "ok");
  EXPECT_EQ(nameOf({.token = last->next<pb::AuthenticateResponse>().token}), "bob");
}

TEST_F(AuthCalls, ATokenTakesPrecedenceOverACertificate) {
  const grpc::Credentials both{.token = "invalid.1", .commonName = "ann"};
  EXPECT_EQ(nameOf(ann), "ann") << "this member may not yet know that auth is on";
  EXPECT_EQ(nameOf(both), "");
  EXPECT_EQ(*checkRead(service, ann, pb::RangeRequest{"a"}), 0U);
  enable();
  EXPECT_EQ(nameOf(both), kBadToken);
  EXPECT_EQ(nameOf({}), "");
  const std::uint64_t revision = service.backend.authStore()->revision();
  EXPECT_EQ(*checkRead(service, {}, pb::TxnRequest()), revision);
  EXPECT_EQ(headerFor(service, ann)->authRevision, revision);
  EXPECT_EQ(headerFor(service, {})->authRevision, 0U);
  flags.auth.usesCommonName = false;
  EXPECT_EQ(nameOf(ann), "");
}

TEST_F(AuthCalls, AWatcherWithAnEmptyKeyStartsAtTheLowestKey) {
  enable();
  const std::vector<pb::WatchRequest> requests = {
      {pb::WatchCancelRequest()}, {pb::WatchCreateRequest{.rangeEnd = "b"}}};
  using Reasons = std::vector<std::string>;
  EXPECT_EQ(
      watchRejections(service, {}, requests),
      (Reasons{"", base::text("rpc error: code = InvalidArgument desc = ", kNoUser)}));
  permit({pb::PermissionType::Read, std::string(1, '\0'), "b"});
  EXPECT_EQ(watchRejections(service, ann, requests), (Reasons{"", ""}));
}

TEST_F(AuthCalls, NoEntryIsProposedBesideTheFirstRelease) {
  addPeer("3.6.0+raftetcd");
  EXPECT_TRUE(run(kRoleList, pb::AuthRoleListRequest())
                  .starts_with("a member may be too old to manage users and roles"));
  EXPECT_EQ(run(kAuthStatus, pb::AuthStatusRequest()), "ok");
}

// INV-JOIN_ETCD-4
TEST_F(AuthCalls, RequestsThatEtcd34AppliesDifferentlyAreRejectedOrAdapted) {
  const pb::AuthUserChangePasswordRequest onlyHash{.name = "ann",
                                                   .hashedPassword = "aA=="};
  const pb::AuthRoleGrantPermissionRequest reversed{"ann",
                                                    {{.key = "b", .rangeEnd = "a"}}};
  const auto rejection = [&](const pb::AuthRequest& request) {
    return rejectionForEtcd(service, request).value_or(Status()).message;
  };
  enable();
  EXPECT_EQ(rejection(onlyHash) + rejection(reversed), "");

  addPeer("3.4.23");
  EXPECT_EQ(rejection(reversed), statusOf(auth::Errc::InvalidAuthMgmt).message);
  EXPECT_EQ(rejection(pb::AuthRoleGrantPermissionRequest{"ann"}),
            statusOf(auth::Errc::PermissionNotGiven).message);
  EXPECT_EQ(permit({.key = "a", .rangeEnd = "b"}), "ok");
  EXPECT_TRUE(run(kUserChangePassword, onlyHash).starts_with("etcd 3.4 cannot apply"));
  EXPECT_EQ(rejection(pb::AuthUserChangePasswordRequest{"ann"}), "");

  // etcd 3.4 needs the plain password, and the index of the login itself in a token.
  EXPECT_EQ(run(kUserChangePassword, pb::AuthUserChangePasswordRequest{"ann", "plain"}),
            "ok");
  EXPECT_EQ(run(kAuthenticate, pb::AuthenticateRequest{"ann", "plain"}), "ok");
  const std::string token = last->next<pb::AuthenticateResponse>().token;
  const raft::Storage& log = member.log();
  const auto entries = log.entries(log.firstIndex(), log.lastIndex() + 1, UINT64_MAX);
  const auto indexOfEntryWith = [&](const std::string& text) {
    const auto found = std::ranges::find_if(*entries, [&](const raftpb::Entry& entry) {
      return entry.data.view().find(text) != std::string_view::npos;
    });
    return found == entries->end() ? 0 : found->index;
  };
  EXPECT_NE(indexOfEntryWith("plain"), 0U);
  const std::string letters = token.substr(0, token.find('.'));
  EXPECT_EQ(token, base::text(letters, ".", indexOfEntryWith(letters)));
}

TEST(ClientVersion, OfTheServerStaysAboveThatOfAnOlderCluster) {
  SoloMember solo({.flags = {.limits = {.isEtcdMember = true}}});
  ASSERT_TRUE(eventually([&] { return solo.server.versions().isRecorded(); }));
  ASSERT_FALSE(solo.server.propose({}, server::versionEntry(server::kOldestEtcd, 1)));
  solo.write(putOf("a", "applied after the version"));
  EXPECT_EQ(clientVersions(solo.server).cluster, "3.4.0");
  EXPECT_EQ(clientVersions(solo.server).server, "3.6.0");
}

TEST(AuthHooks, APlainPasswordThatBcryptCannotTakeMatchesNothing) {
  const auth::HashPassword hash = passwordHooks(4).hashPassword;
  EXPECT_TRUE(matchesPassword(hash("secret"), "secret"));
  const std::string tooLong(73, 'x');
  EXPECT_FALSE(matchesPassword(hash(tooLong), tooLong));
}

TEST(AccessRoutes, ARuleCoversItsPathAndThePathsBelowIt) {
  EXPECT_EQ(findRouteRule("/members")->path, "/members");
  EXPECT_EQ(findRouteRule("/members/1/promote")->path, "/members");
  EXPECT_EQ(findRouteRule("/membership"), nullptr);
  EXPECT_EQ(findMethodRule("/etcdserverpb.KV/Nosuch"), nullptr);
}

TEST(AccessRoutes, ARejectionSaysWhoseTokenTheRouteNeeds) {
  Secured etcds;
  const auto get = [&](const char* path, const std::string& token) {
    return RawHttp(etcds, base::text("GET ", path, " HTTP/1.1"), "",
                   "Host: x\r\nAuthorization: " + token + "\r\n")
        .readUntil();
  };
  const std::string anonymous = get("/members", "");
  EXPECT_TRUE(anonymous.starts_with("HTTP/1.1 401 "));
  EXPECT_EQ(countOf("\r\nWWW-Authenticate: Bearer\r\n", anonymous), 1U);
  EXPECT_EQ(countOf("; send the token of a user in the", anonymous), 1U);
  const std::string denied = get("/status", etcds.logIn("guest"));
  EXPECT_EQ(countOf("WWW-Authenticate", denied), 0U);
  EXPECT_EQ(countOf("; send the token of a user with the role root in the", denied), 1U);
}

}  // namespace
}  // namespace etcdserver::test
