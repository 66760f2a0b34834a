// Tests that a write is withdrawn if its client leaves before the event loop takes it,
// and that it fails at once if Raft drops it.
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <cstdint>
#include <deque>
#include <string>
#include <thread>
#include <vector>

#include "etcdserver/rpc/inner_call.hpp"
#include "etcdserver/rpc/responses.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "etcdserver/testing/recorded_call_test.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/concurrency.hpp"

namespace etcdserver {
namespace {

using namespace test;

// Services on member 1 of a cluster, which the test calls directly.
struct WritingMember {
  explicit WritingMember(NodeId members = 3, const raftdaemon::Flags& given = {})
      : flags(given), etcds(members, given) {}
  ~WritingMember() {
    etcds.isHeldUp = raft::kNone;
    server.stop();
  }

  // The call arrives in the future, so that a slow machine cannot make it time out.
  template <class Request>
  RecordingPtr ask(const char* method, const Request& request,
                   RecordingPtr client = recordingOf()) {
    client->request = {
        .method = method, .message = pb::marshal(request), .came = arrival};
    v3.take(recordedCall(client));
    return client;
  }
  RecordingPtr put(const char* key, std::size_t bytes = 1,
                   RecordingPtr client = recordingOf()) {
    const pb::PutRequest request{.key = key, .value = std::string(bytes, 'x')};
    return ask(kPut, request, std::move(client));
  }
  bool hasPending(std::uint64_t count) {
    return eventually([&] { return server.metrics().proposalsPending == count; });
  }

  // Elects member 1, and returns the number of requests that enter its log.
  std::ptrdiff_t electAndCountRequests() {
    const raft::Index first = server.log().lastIndex() + 1;
    etcds.elect(1);
    EXPECT_TRUE(hasPending(0));
    etcds.put(1, "last", "");
    const auto entries = server.log().entries(first, server.log().lastIndex() + 1, ~0ULL);
    const auto hasData = [](const raftpb::Entry& each) { return !each.data.empty(); };
    return std::ranges::count_if(*entries, hasData) - 1;
  }

  csp::TimePoint arrival = csp::fromNow(1min);
  const raftdaemon::Flags flags;
  Etcds etcds;
  server::Server& server = etcds.server(1);
  V3Server v3{{flags, server, etcds.store(1), &etcds.primary(1)}};
};

constexpr std::size_t kForAWorker = WritePipeline::kMaxRequestBytes;

// The election follows at once, so the proposer has no time to notice the departure.
TEST(DepartedClient, NoKindOfWriteIsProposedAfterTheOutage) {
  WritingMember member;
  const auto expectWithdrawn = [&](const char* method, const auto& request) {
    member.etcds.depose();
    const RecordingPtr client = member.ask(method, request);
    EXPECT_TRUE(member.hasPending(1)) << method;
    client->hasLeft = true;
    EXPECT_EQ(member.electAndCountRequests(), 0) << method;
    EXPECT_EQ(client->result(), "context canceled") << method;
  };
  expectWithdrawn(kPut, putOf("a", "1"));
  expectWithdrawn(kPut, pb::PutRequest{"a", std::string(kForAWorker, 'x')});
  expectWithdrawn(kTxn, txnOf({}, {{putOf("a", "1")}, {pb::RangeRequest{"a", "z"}}}));
  expectWithdrawn(kDeleteRange, pb::DeleteRangeRequest{"last"});
  expectWithdrawn(kCompact, pb::CompactionRequest{2});
  expectWithdrawn(kLeaseGrant, pb::LeaseGrantRequest{600});
  expectWithdrawn(kLeaseRevoke, pb::LeaseRevokeRequest{9});
  expectWithdrawn(kLock, pb::LockRequest{"printer"});
  expectWithdrawn(kCampaign, pb::CampaignRequest{"chair", 9});
  expectWithdrawn(kRoleAdd, pb::AuthRoleAddRequest{"reader"});
  expectWithdrawn(kAuthEnable, pb::AuthEnableRequest());
  EXPECT_EQ(member.server.metrics().proposalsFailed.load(), 11U);
}

TEST(DepartedClient, AMembershipChangeIsNotProposedAfterTheOutage) {
  WritingMember member;
  member.etcds.depose();
  const RecordingPtr client = recordingOf();
  client->onIsOver = [its = client.get(), checks = 0]() mutable {
    its->hasLeft = ++checks > 1;  // it leaves after a worker has taken the call
  };
  member.ask(kMemberUpdate, pb::MemberRequest{3, {"http://127.0.0.1:3"}}, client);
  EXPECT_EQ(member.electAndCountRequests(), 0);
  EXPECT_EQ(client->result(), "context canceled");
}

TEST(DepartedClient, AJsonClientLosesItsWriteWithinTheFirstSecond) {
  WritingMember member;
  member.etcds.depose();
  const RawHttp client(member.etcds, "POST /v3/kv/put HTTP/1.1", R"({"key":"YQ=="})");
  EXPECT_TRUE(member.hasPending(1));
  ::shutdown(client.socket.get(), SHUT_WR);
  EXPECT_EQ(member.electAndCountRequests(), 0);
}

TEST(DepartedClient, StaysDepartedIfItsCallGetsANewTimeoutAfterTheOutage) {
  WritingMember member;
  member.etcds.depose();
  const RecordingPtr client = recordingOf();
  member.etcds.elect(1);
  RecordedCall call(client);
  for (const bool hasLeft : {true, false}) {
    client->hasLeft = hasLeft;
    restartTimeoutIfLed({member.flags, member.server, member.etcds.store(1)}, call);
    EXPECT_EQ(client->timeoutRestarts.load(), hasLeft ? 0 : 1);
  }
}

// Starts an outage, and occupies the proposer thread or all four workers. The next writes
// of this size form one batch when the returned clients have left.
std::vector<RecordingPtr> blockProposers(WritingMember& member, std::size_t bytes) {
  member.etcds.depose();
  std::vector<RecordingPtr> blockers;
  for (unsigned i = 1; i <= (bytes == 1 ? 1 : 4); ++i) {
    blockers.push_back(member.put("blocker", bytes));
    EXPECT_TRUE(member.hasPending(i));
  }
  return blockers;
}

void release(const std::vector<RecordingPtr>& blockers) {
  for (const RecordingPtr& each : blockers) each->hasLeft = true;
  for (const RecordingPtr& each : blockers) EXPECT_EQ(each->result(), "context canceled");
}

TEST(DepartedClient, IsFreedDuringTheOutageAlthoughOtherClientsKeepWaiting) {
  for (const std::size_t bytes : {std::size_t{1}, kForAWorker}) {
    WritingMember member;
    std::vector<RecordingPtr> patient = blockProposers(member, bytes);
    patient.push_back(member.put("patient", bytes));
    const RecordingPtr queued = member.put("queued", bytes);
    queued->hasLeft = true;
    EXPECT_EQ(queued->result(), "dropped");
    EXPECT_EQ(member.electAndCountRequests(), std::ssize(patient));
    for (const RecordingPtr& each : patient) EXPECT_EQ(each->result(), "ok");
  }
}

TEST(DepartedClient, ItsReadIsFreedDuringTheOutage) {
  WritingMember member;
  member.etcds.depose();
  const pb::RangeRequest wholeBatch{std::string(raftnet::kMaxBatchBytes, 'k')};
  for (int i = 0; i < 5; ++i) member.ask(kRange, wholeBatch);  // there are four workers
  const RecordingPtr queued = member.ask(kRange, pb::RangeRequest{"a"});
  queued->hasLeft = true;
  EXPECT_EQ(queued->result(), "dropped");
  member.server.stop();
}

TEST(DepartedClient, ItsCallIsFreedFromTheQueueOfItsMethod) {
  WritingMember member;
  member.etcds.depose();
  const auto leaveBehindOthers = [&](const char* method, const auto& request) {
    for (int i = 0; i < 5; ++i) member.ask(method, request);  // at most four workers
    const RecordingPtr queued = member.ask(method, request);
    queued->hasLeft = true;
    return queued->result();
  };
  EXPECT_EQ(leaveBehindOthers(kLeaseTimeToLive, pb::LeaseTimeToLiveRequest{5}),
            "dropped");
  EXPECT_EQ(leaveBehindOthers(kMemberList, pb::MemberListRequest{true}), "dropped");
  EXPECT_EQ(leaveBehindOthers(kMemberRemove, pb::MemberRequest{9}), "dropped");
}

TEST(DepartedClient, ItsReadinessProbeIsFreedDuringTheOutage) {
  WritingMember member;
  member.etcds.depose();
  Probes probes({member.flags, member.server, member.etcds.store(1)});
  csp::Atomic<int> queued = 0;
  const auto http = *raftnet::HttpServer::open("http://127.0.0.1:0", [&](auto call) {
    call.request().came = member.arrival;
    call.request().timeToRead = 1h;  // a hang-up counts at once
    probes.take(std::move(call));
    ++queued;
  });
  // Each request fills a batch, so the worker has one and the third has to wait.
  const std::string request = base::text(
      "GET /readyz HTTP/1.1\r\nHost: h\r\nContent-Length: ", raftnet::kMaxBatchBytes,
      "\r\n\r\n", std::string(raftnet::kMaxBatchBytes, 'x'));
  std::deque<grpc::test::ByHand> clients;
  for (int i = 1; i <= 3; ++i) {
    EXPECT_TRUE(clients.emplace_back(base::text("http://127.0.0.1:", http->port()))
                    .send(request));
    EXPECT_TRUE(eventually([&] { return queued == i; }));
  }
  ::shutdown(clients.back().socket.get(), SHUT_WR);
  std::string status(12, ' ');
  ::recv(clients.back().socket.get(), status.data(), status.size(), MSG_WAITALL);
  EXPECT_EQ(status, "HTTP/1.1 503");
  member.server.stop();
}

TEST(DepartedClient, TheRestOfItsBatchIsAppliedOnce) {
  for (const std::size_t bytes : {std::size_t{1}, kForAWorker}) {
    WritingMember member;
    const auto blockers = blockProposers(member, bytes);
    const std::vector batch = {member.put("a", bytes), member.put("b", bytes),
                               member.put("c", bytes), member.put("d", bytes)};
    release(blockers);
    EXPECT_TRUE(member.hasPending(4));
    batch[0]->hasLeft = batch[3]->hasLeft = true;
    EXPECT_EQ(member.electAndCountRequests(), 2);
    EXPECT_EQ(batch[1]->response<pb::PutResponse>().header.revision, 2);
    EXPECT_EQ(batch[2]->response<pb::PutResponse>().header.revision, 3);
  }
}

TEST(DepartedClient, TheMembersOwnWriteInItsBatchIsApplied) {
  WritingMember member;
  const auto blockers = blockProposers(member, kForAWorker);
  member.v3.take(std::make_unique<InnerCall>(
      nullptr, kPut, pb::marshal(putOf("own", "1")), [](auto) { return false; }));
  member.arrival = csp::Clock::now();  // only calls of about the same age share a batch
  const RecordingPtr departing = member.put("departing", kForAWorker);
  release(blockers);
  EXPECT_TRUE(member.hasPending(2));
  departing->hasLeft = true;
  EXPECT_EQ(member.electAndCountRequests(), 1);
  EXPECT_EQ(member.etcds.get(1), "last= own=1 ");
}

// The loop stalls for three times kMaxOfferTime after it has checked the last client.
TEST(DepartedClient, ABatchThatTheLoopHasTakenIsNotOfferedAgain) {
  for (const std::size_t bytes : {std::size_t{1}, kForAWorker}) {
    WritingMember member;
    const auto blockers = blockProposers(member, bytes);
    const RecordingPtr first = member.put("a", bytes);
    const RecordingPtr departing = member.put("b", bytes);
    const RecordingPtr last = recordingOf();
    csp::Atomic<bool> isArmed = false;
    csp::Atomic<std::thread::id> proposer;
    last->onIsOver = [&] {
      if (!isArmed) return proposer.store(std::this_thread::get_id());
      if (proposer == std::this_thread::get_id() || departing->hasLeft.exchange(true)) {
        return;
      }
      csp::after(300ms).recv();
    };
    member.put("c", bytes, last);
    release(blockers);
    EXPECT_TRUE(member.hasPending(3));
    proposer = std::thread::id();
    EXPECT_TRUE(eventually([&] { return proposer != std::thread::id(); }));
    isArmed = true;
    EXPECT_EQ(member.electAndCountRequests(), 3);
    EXPECT_TRUE(departing->hasLeft) << "the loop must have stalled";
    EXPECT_EQ(first->result(), "ok");
    EXPECT_EQ(last->result(), "ok");
  }
}

// The first write cannot commit, and fills the leader's limit on uncommitted entries.
TEST(DroppedProposal, FailsAtOnceWithEtcdsStatus) {
  raftdaemon::Flags flags;
  flags.limits.maxUncommittedBytes = 1000;
  WritingMember member(1, flags);
  member.etcds.isHeldUp = 1;
  const RecordingPtr first = member.put("first", 1000);
  EXPECT_TRUE(member.hasPending(1));  // the proposer thread offers it before the next put
  const Status dropped{Code::Unknown, "raft proposal dropped"};
  EXPECT_EQ(member.put("small")->status(), dropped);
  EXPECT_EQ(member.put("large", kForAWorker)->status(), dropped);
  EXPECT_EQ(member.ask(kRoleAdd, pb::AuthRoleAddRequest{"reader"})->status(), dropped);
  member.etcds.isHeldUp = raft::kNone;
  EXPECT_EQ(first->result(), "ok");
  EXPECT_EQ(member.etcds.store(1).view().currentRev(), 2);
}

}  // namespace
}  // namespace etcdserver
