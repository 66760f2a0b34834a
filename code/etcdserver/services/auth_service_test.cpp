// Scenarios with authentication on: logins, tokens, leases, restarts and the log.
#include "etcdserver/services/auth_service.hpp"

#include <fstream>

#include "etcdserver/access/access.hpp"
#include "etcdserver/encoding/json.hpp"
#include "etcdserver/testing/users_test.hpp"
#include "etcdserverpb/concurrency.hpp"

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
  const auto hasNewTerm = [&](NodeId id) {
    return !etcds.server(id).linearizableReadNotify(
        raftnet::Deadline(csp::Clock::now()).ctx);
  };
  ASSERT_TRUE(eventually([&] { return std::ranges::all_of(others, hasNewTerm); }));
  for (const NodeId id : others) etcds.kill(id);

  etcds.start(old);  // alone, so that it still has its uncommitted entries
  for (const NodeId id : others) etcds.start(id);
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
  etcds.leader();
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

}  // namespace
}  // namespace etcdserver
