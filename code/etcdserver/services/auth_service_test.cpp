// Tests scenarios with authentication on: logins, tokens, leases, restarts and the log.
#include "etcdserver/services/auth_service.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "etcdserver/access/access.hpp"
#include "etcdserver/encoding/json.hpp"
#include "etcdserver/testing/users_test.hpp"
#include "etcdserverpb/concurrency.hpp"
#include "server/offer.hpp"
#if STAGE >= PLANTED_BUGS
#include "auth/error.hpp"
#include "etcdserver/access/key_access.hpp"
#include "etcdserver/peers/mixed_cluster.hpp"
#include "etcdserver/peers/proposals.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserver/tokens/passwords.hpp"
#include "server/testing/fake_peer_test.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

pb::AuthUserChangePasswordRequest newPassword(const char* user, const std::string& text) {
  return {.name = user, .password = text};
}

bool hasKey(Etcds& etcds, const char* key) {
  const apply::Outcome outcome = etcds.store(1).query(pb::RangeRequest{.key = key});
  return std::get<pb::RangeResponse>(outcome.response).count > 0;
}

TEST(Logins, NeedTheExactPassword) {
  Secured etcds;
  const auto logIn = [&](const char* name, const std::string& password) {
    return etcds.status(1, kAuthenticate, pb::AuthenticateRequest{name, password});
  };
  const Status failed{Code::InvalidArgument,
                      "etcdserver: authentication failed, invalid user ID or password"};
  EXPECT_EQ(logIn("guest", passwordOf("guest")), Status());
  EXPECT_EQ(logIn("guest", passwordOf("root")), failed);
  EXPECT_EQ(logIn("guest", passwordOf("guest") + '\0'), failed);
  EXPECT_EQ(logIn("absent", ""), failed);
  etcds.manage(kUserAdd, pb::AuthUserAddRequest{.name = "cn", .options = {{true}}});
  EXPECT_THAT(logIn("cn", "").message, testing::HasSubstr("for no password user"));
  for (const std::string& password : {std::string(73, 'x'), std::string("a\0b", 3)}) {
    EXPECT_EQ(
        etcds.as(etcds.root, kUserChangePassword, newPassword("guest", password)).code,
        Code::InvalidArgument);
  }
}

// INV-AUTH-4
TEST(Logins, EndWithANewPasswordADeletionOrDisabling) {
  Secured etcds;
  const std::string reader = etcds.logIn("reader");
  const std::string both = etcds.logIn("both");
  etcds.manage(kUserChangePassword, newPassword("reader", passwordOf("reader")));
  EXPECT_EQ(etcds.read(reader), kBadToken);
  EXPECT_EQ(etcds.read(both), "");

  etcds.manage(kUserDelete, pb::AuthUserDeleteRequest{"both"});
  etcds.manage(kUserAdd,
               pb::AuthUserAddRequest{.name = "both", .password = passwordOf("both")});
  EXPECT_EQ(etcds.read(both), kBadToken);

  const std::string before = etcds.root;
  etcds.manage(kAuthDisable, pb::AuthDisableRequest());
  EXPECT_EQ(etcds.read(both), "");
  etcds.enable();
  EXPECT_EQ(etcds.read(before), kBadToken);
}

// INV-AUTH-4
TEST(Logins, AreNotRevivedByARestartButUsersSurviveIt) {
  for (const raft::Index snapshotCount : {5U, 10'000U}) {
    Secured etcds(1, withCheapHashes({.limits = {.snapshotCount = snapshotCount}}));
    const std::string before = etcds.logIn("reader");
    const std::uint64_t revision = etcds.store(1).authStore()->revision();
    etcds.stop(1);
    etcds.start(1);
    etcds.leader();
    EXPECT_EQ(etcds.read(etcds.logIn("reader")), "");
    EXPECT_EQ(etcds.read(etcds.logIn("writer")), kDenied);
    EXPECT_EQ(etcds.read(before), kBadToken);
    EXPECT_THAT(RawHttp(etcds, "GET /metrics HTTP/1.1", "").readUntil(),
                testing::HasSubstr(base::text("_auth_revision ", revision, "\n")));
  }
}

TEST(Logins, CountAtAMemberWhoseUncommittedEntriesWereOverwritten) {
  Secured etcds(3);
  const NodeId old = etcds.leader();
  const NodeId others[] = {old % 3 + 1, (old + 1) % 3 + 1};
  const raft::Index tailEnd = etcds.server(old).log().lastIndex() + 100;
  for (const NodeId id : others) etcds.kill(id);
  ASSERT_FALSE(etcds.server(old).proposeAll({}, raftpb::Entries(100)));
  ASSERT_TRUE(eventually([&] { return etcds.server(old).log().lastIndex() >= tailEnd; }));
  etcds.kill(old);
  for (const NodeId id : others) etcds.start(id);
  etcds.elect();
  for (const NodeId id : others) etcds.kill(id);

  etcds.start(old);  // alone, so that it still has its uncommitted entries
  for (const NodeId id : others) etcds.start(id);
  etcds.elect();
  ASSERT_TRUE(eventually([&] { return etcds.server(old).log().lastIndex() < tailEnd; }));
  EXPECT_EQ(etcds.read(etcds.logIn("reader", old), old), "");
}

TEST(Logins, AreAwaitedByAMemberThatIsBehind) {
  Secured etcds(3);
  const NodeId lead = etcds.leader();
  const NodeId behind = lead % 3 + 1;
  EXPECT_EQ(etcds.read(etcds.root, behind), "");
  etcds.isHeldUp = behind;
  EXPECT_EQ(etcds.as(etcds.root, kPut, pb::PutRequest{.key = "k"}, lead), Status());
  const std::string token = etcds.logIn("reader", lead);
  Talk<pb::RangeResponse> read(etcds.client(behind), kRange,
                               pb::RangeRequest{.key = "k", .serializable = true},
                               Secured::headersWith(token));
  for (int i = 0; i < 50; ++i) (void)csp::after(1ms).recv();
  EXPECT_TRUE(read.isOpen());
  etcds.isHeldUp = raft::kNone;
  EXPECT_EQ(read.next().count, 1);
  EXPECT_EQ(etcds.read("AAAAAAAAAAAAAAAA.99999", behind), kBadToken);
}

// INV-AUTH-4
TEST(Logins, WithJwtAreOutdatedByAnyChangeOfPermissions) {
  const fs::TestFolder folder;
  raftdaemon::Flags flags = withCheapHashes();
  flags.auth.token = {.kind = raftdaemon::TokenKind::Jwt,
                      .signMethod = "HS256",
                      .privateKeyFile = std::string(folder.path()) + "/secret"};
  std::ofstream(flags.auth.token.privateKeyFile) << "a secret";
  Secured etcds(1, flags);
  const std::string token = etcds.logIn("both");
  EXPECT_EQ(etcds.read(token), "");
  EXPECT_EQ(etcds.read(token + "x"), kBadToken);
  etcds.permit("guest", {.key = "a"});
  const std::string outdated = "etcdserver: revision of auth store is old";
  EXPECT_EQ(etcds.read(token), outdated);
  EXPECT_EQ(etcds.as(token, kPut, pb::PutRequest{.key = "k"}).message, outdated);
  EXPECT_EQ(etcds.read(etcds.logIn("both")), "");
}

// A call that keeps its worker busy until `gate` is closed.
struct GatedCall final : grpc::Call {
  GatedCall(csp::Channel<csp::Unit> itsGate, csp::Atomic<std::size_t>& itsRejected)
      : gate(std::move(itsGate)), rejected(itsRejected) {}

  const grpc::Request& request() const override { return empty; }
  void answer(std::string_view) override {}
  void end(Status status) override {
    rejected += status.code == Code::ResourceExhausted ? 1 : 0;
  }
  bool send(std::string_view) override { return false; }
  bool isOver() const override { return !gate.recv(); }
  bool hasHungUp() const override { return false; }  // the timer thread must not block
  bool postpone() override { return false; }

  const grpc::Request empty = {};
  const csp::Channel<csp::Unit> gate;
  csp::Atomic<std::size_t>& rejected;
};

TEST(Logins, HaveABoundedQueueOfTheirOwn) {
  Etcds etcds(1);
  const raftdaemon::Flags flags;
  csp::Atomic<std::size_t> rejected = 0;
  AuthService service({flags, etcds.server(1), etcds.store(1)});
  const auto methods = service.methods();
  const auto gate = csp::Channel<csp::Unit>::make(0, "gate");
  for (std::size_t i = 0; i < kMaxWaitingAuthCalls + 10; ++i) {
    methods.at(kAuthenticate)(std::make_unique<GatedCall>(gate, rejected));
  }
  const std::size_t logins = rejected;
  EXPECT_THAT(logins, testing::AllOf(testing::Ge(6U), testing::Le(10U)));  // 4 workers
  std::this_thread::sleep_for(2 * server::kMaxOfferTime);  // a sweep sees the full queue
  methods.at(kUserChangePassword)(std::make_unique<GatedCall>(gate, rejected));
  EXPECT_EQ(rejected.load(), logins);
  gate.close();
}

TEST(Permissions, OfAReadEndWithAChangeDuringTheRead) {
  Secured etcds;
  const raftdaemon::Flags flags;
  const Service service{flags, etcds.server(1), etcds.store(1)};
  const auto revision = checkRead(service, {.isMember = true}, pb::RangeRequest{"k"});
  EXPECT_FALSE(recheckRead(service, *revision));
  etcds.permit("guest", {.key = "a"});
  EXPECT_EQ(recheckRead(service, *revision), auth::Errc::AuthOldRevision);
  EXPECT_EQ(recheckRead(service, 0), auth::Errc::AuthOldRevision);  // it began while off
}

TEST(Permissions, OfWatchersAreAnsweredInTheOrderOfTheRequests) {
  Secured etcds;
  const auto create = [](const char* key) {
    return pb::WatchRequest{pb::WatchCreateRequest{.key = key}};
  };
  Talk<pb::WatchResponse> stream(etcds.client(1), kWatch, create("k1"),
                                 Secured::headersWith(etcds.logIn("reader")));
  stream.say(create("a"));
  stream.say(create("k2"));
  EXPECT_EQ(stream.next().watchId, 0);
  const pb::WatchResponse rejected = stream.next();
  EXPECT_TRUE(rejected.created && rejected.canceled && rejected.watchId == -1);
  EXPECT_EQ(rejected.cancelReason,
            base::text("rpc error: code = PermissionDenied desc = ", kDenied));
  EXPECT_EQ(stream.next().watchId, 1);

  etcds.manage(kUserDelete, pb::AuthUserDeleteRequest{"reader"});
  stream.say(create("k3"));
  EXPECT_EQ(stream.next().cancelReason,
            base::text("rpc error: code = Unauthenticated desc = ", kBadToken));
}

TEST(Permissions, OfALockMustCoverItsQueue) {
  Secured etcds;
  etcds.manage(kLeaseGrant, pb::LeaseGrantRequest{600, 1});
  etcds.permit("guest", {pb::PermissionType::ReadWrite, "q/1"});
  EXPECT_EQ(etcds.as(etcds.logIn("guest"), kLock, pb::LockRequest{"q", 1}).message,
            kDenied);
  EXPECT_TRUE(eventually([&] { return !hasKey(etcds, "q/1"); }));
}

TEST(Permissions, OfAWaitingLockAreCheckedAgainWhenItsPredecessorLeaves) {
  Secured etcds;
  for (const int id : {1, 2}) etcds.manage(kLeaseGrant, pb::LeaseGrantRequest{600, id});
  etcds.manage(kLock, pb::LockRequest{"k", 1});
  Talk<pb::LockResponse> waiter(etcds.client(1), kLock, pb::LockRequest{"k", 2},
                                Secured::headersWith(etcds.logIn("both")));
  ASSERT_TRUE(eventually([&] {
    return RawHttp(etcds, "GET /metrics HTTP/1.1", "")
               .readUntil()
               .find("mvcc_watcher_total 1\n") != std::string::npos;
  }));
  etcds.manage(kUserRevokeRole, pb::AuthUserRevokeRoleRequest{"both", "both"});
  etcds.manage(kUnlock, pb::UnlockRequest{"k/1"});
  EXPECT_EQ(waiter.end().message, kDenied);
  EXPECT_TRUE(eventually([&] { return !hasKey(etcds, "k/2"); }));
}

TEST(Permissions, OfAnObserverAreCheckedAgainWhenTheLeaderChanges) {
  Secured etcds;
  etcds.manage(kPut, putOf("k/1", "first"));
  etcds.manage(kPut, putOf("k/2", "second"));
  Talk<pb::LeaderResponse> observer(etcds.client(1), kObserve, pb::LeaderRequest{"k"},
                                    Secured::headersWith(etcds.logIn("reader")));
  EXPECT_EQ(std::string_view(observer.next().kv.value), "first");
  etcds.manage(kUserRevokeRole, pb::AuthUserRevokeRoleRequest{"reader", "reader"});
  etcds.manage(kPut, putOf("k/1", "proclaimed"));
  EXPECT_EQ(std::string_view(observer.next().kv.value), "proclaimed");  // as in etcd
  etcds.manage(kDeleteRange, pb::DeleteRangeRequest{"k/1"});
  ASSERT_TRUE(eventually([&] { return !observer.isOpen(); }));
  ASSERT_FALSE(observer.hasHeard());
  EXPECT_EQ(observer.end().message, kDenied);
}

// Hashing rejects this password, so the error shows which step came first.
TEST(Permissions, AreCheckedBeforeANewPasswordIsHashed) {
  Secured etcds;
  const std::string tooLong(73, 'x');
  const std::pair<std::string, const char*> clients[] = {
      {"", kNoUser}, {"unknown.1", kBadToken}, {etcds.logIn("both"), kDenied}};
  for (const auto& [token, error] : clients) {
    const pb::AuthUserAddRequest add{.name = "new", .password = tooLong};
    EXPECT_EQ(etcds.as(token, kUserAdd, add).message, error);
    EXPECT_EQ(etcds.as(token, kUserChangePassword, newPassword("both", tooLong)).message,
              error);
  }
}

TEST(Permissions, DoNotStopLeaseExpiryOrAutoCompaction) {
  Secured etcds(1, withCheapHashes({.autoCompactionMillis = 50}));
  etcds.advanceLeaseClock(0s);
  etcds.manage(kLeaseGrant, pb::LeaseGrantRequest{600, 1});
  etcds.manage(kPut, pb::PutRequest{.key = "a", .lease = 1});
  EXPECT_TRUE(eventually([&] {
    etcds.advanceLeaseClock(10s);
    return !hasKey(etcds, "a");
  }));
  EXPECT_TRUE(eventually([&] { return etcds.store(1).summary().compactRev == 3; }));
}

TEST(Secrets, NeverAppearInTheMembersLog) {
  csp::AnnotatedMutex lock;
  std::string lines;
  Secured etcds(3);
  etcds.logger = [&](raft::Level, const std::string& line) {  // of every level
    const csp::MutexLock locked(lock);
    lines += line + '\n';
  };
  for (NodeId id = 1; id <= 3; ++id) etcds.kill(id);
  for (NodeId id = 1; id <= 3; ++id) etcds.start(id);
  etcds.elect();
  etcds.root = etcds.logIn("root");
  etcds.manage(kUserChangePassword, newPassword("guest", "secret of the future"));
  etcds.status(1, kAuthenticate, pb::AuthenticateRequest{"guest", passwordOf("guest")});
  etcds.status(1, kAuthenticate, pb::AuthenticateRequest{passwordOf("guest"), "guest"});
  EXPECT_EQ(etcds.read("secret of a token.1"), kBadToken);
  const std::string events = RawHttp(etcds, "GET /events HTTP/1.1", "",
                                     "Authorization: " + etcds.root + "\r\nHost: x\r\n")
                                 .readUntil();
  EXPECT_THAT(events, testing::StartsWith("HTTP/1.1 200"));
  const std::string hash = *etcds.store(1).authStore()->passwordHash("guest");
  const csp::MutexLock locked(lock);
  EXPECT_THAT(lines, testing::HasSubstr("wrong password for the user guest"));
  for (const std::string& secret :
       {std::string("secret of"), etcds.root.substr(0, 16), hash, toBase64(hash)}) {
    EXPECT_EQ(countOf(secret, lines + events), 0U) << secret;
  }
}

TEST(Secrets, NoPlainPasswordReachesTheRaftLog) {
  Secured etcds;
  etcds.manage(kUserChangePassword, newPassword("guest", "secret of the future"));
  etcds.manage(kUserAdd,
               pb::AuthUserAddRequest{
                   .name = "cn", .password = "secret of cn", .options = {{true}}});
  const raft::Storage& log = etcds.server(1).log();
  const auto entries = log.entries(log.firstIndex(), log.lastIndex() + 1, UINT64_MAX);
  std::string all;
  for (const raftpb::Entry& entry : *entries) all += std::string_view(entry.data);
  EXPECT_GT(countOf("guest", all), 0U);
  EXPECT_EQ(countOf("secret of", all), 0U);
}

#if STAGE >= PLANTED_BUGS
// Calls the Auth service and the access checks directly, with and without older peers.
// Also tests the versions that clients see in a cluster with etcd.

class AuthCalls : public testing::Test {
 protected:
  AuthCalls() { flags.auth.usesCommonName = true; }

  // Returns the result of the call that `next` describes, and replaces `next`.
  template <class Request>
  std::string run(const char* method, const Request& request) {
    last = std::exchange(next, recordingOf());
    const grpc::Request asked{
        .method = method, .message = pb::marshal(request), .credentials = caller};
    methods.at(method)(recordedCall(last, asked, age));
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
  RecordingPtr next = recordingOf();
  RecordingPtr last;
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

TEST_F(AuthCalls, AFullQueueRejectsCallsUntilItsClientsLeave) {
  const grpc::Handle& status = methods.at(kAuthStatus);  // it has one worker
  for (int round = 0; round < 2; ++round) {
    const auto gate = csp::Channel<csp::Unit>::make(0, "gate");
    const RecordingPtr blocker = recordingOf();
    blocker->hasLeft = true;
    blocker->onIsOver = [gate] { (void)gate.recv(); };
    status(recordedCall(blocker, {}));
    ASSERT_TRUE(eventually([&] { return gate.waitingReceivers() == 1; }));
    std::vector<RecordingPtr> calls;
    for (std::size_t i = 0; i <= kMaxWaitingAuthCalls; ++i) {
      calls.push_back(recordingOf());
      status(recordedCall(calls.back(), {}));
    }
    EXPECT_EQ(calls.back()->result(), "etcdserver: too many requests");
    for (const RecordingPtr& each : calls) each->hasLeft = true;
    for (std::size_t i = 1; i < kMaxWaitingAuthCalls && !HasFailure(); ++i) {
      EXPECT_EQ(calls[i]->result(), "dropped") << "while the worker is still busy";
    }
    gate.close();
    EXPECT_EQ(calls.front()->result(), "dropped");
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
  const RecordingPtr login = recordingOf();
  login->onRestartTimeout = [this, restarts = 0]() mutable {
    if (++restarts != 2) return;
    run(kUserChangePassword, pb::AuthUserChangePasswordRequest{"ann", "another"});
  };
  methods.at(kAuthenticate)(recordedCall(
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
  EXPECT_EQ(nameOf({.token = last->response<pb::AuthenticateResponse>().token}), "bob");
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
  const std::string token = last->response<pb::AuthenticateResponse>().token;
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

TEST(AccessRoutes, ARejectionNamesTheRequiredToken) {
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
#endif

}  // namespace
}  // namespace etcdserver
