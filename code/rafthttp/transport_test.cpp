#include "rafthttp/transport.hpp"

#include <gtest/gtest.h>

#include "rafthttp/members_test.hpp"

namespace rafthttp {
namespace {

using raftpb::MessageType;

Message snapshotMessage(std::string state) {
  return {.type = MessageType::MsgSnap,
          .to = 2,
          .from = 1,
          .term = 3,
          .snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
              .data = std::move(state),
              .metadata = {.confState = {.voters = {1, 2}}, .index = 90, .term = 2}})};
}

// INV-TRANSPORT-2
TEST(Transport, KeepsTheOrderOfAStream) {
  TestMember one(member(1));
  TestMember two(member(2));
  connect(one, two);
  for (raft::Index i = 0; i < 2000; ++i) one.transport.send(heartbeat(1, 2, i));
  for (raft::Index i = 0; i < 2000; ++i) {
    const auto m = two.heard.next();
    ASSERT_TRUE(m);
    ASSERT_EQ(*m, heartbeat(1, 2, i));
  }
}

TEST(Transport, DeliversALeadersAppends) {
  TestMember one(member(1));
  TestMember two(member(2));
  connect(one, two);
  for (raft::Index i = 1; i < 100; ++i) {
    const Message m{.type = MessageType::MsgApp,
                    .to = 2,
                    .from = 1,
                    .term = 1,
                    .logTerm = 1,
                    .index = i,
                    .entries = {{.term = 1, .index = i + 1, .data = "tea"}},
                    .commit = i};
    one.transport.send(m);
    ASSERT_EQ(two.heard.next(), m);
  }
}

// INV-TRANSPORT-2
TEST(Transport, DeliversASnapshotWithItsStateAndReportsSuccess) {
  TestMember one(member(1));
  TestMember two(member(2));
  one.transport.addPeer(2, {two.url()});
  for (int i = 0; i < 5; ++i) {  // one more than the pipeline's connections
    const Message m = snapshotMessage(std::string(1'000'000, static_cast<char>('a' + i)));
    one.transport.send(m);
    EXPECT_EQ(two.heard.next(), m);
    EXPECT_EQ(one.heard.nextReport(), raft::SnapshotStatus::SnapshotFinish);
  }
}

TEST(Transport, LogsAndCountsASnapshotOnBothSides) {
  const auto lines = csp::Channel<std::string>::make(10, "lines");
  const auto logging = [&](raft::NodeId id) {
    Config config = member(id);
    config.logger = [&](raft::Level, const std::string& line) {
      if (line.find("snapshot") != std::string::npos) lines.send(line);
    };
    return config;
  };
  TestMember one(logging(1));
  TestMember two(logging(2));
  connect(one, two);
  one.transport.send(snapshotMessage(std::string(1'000'000, 'a')));
  ASSERT_TRUE(two.heard.next());
  ASSERT_EQ(one.heard.nextReport(), raft::SnapshotStatus::SnapshotFinish);
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_EQ(lines.recv(), "received the snapshot at entry 90 from peer 1");
  EXPECT_EQ(lines.recv(), "sent the snapshot at entry 90 to peer 2");
  EXPECT_EQ(one.transport.find(2)->traffic().sentBytes / 10'000, 100U);
  EXPECT_EQ(two.transport.find(1)->traffic().receivedBytes / 10'000, 100U);

  two.close();
  for (int attempt = 0; attempt < 2; ++attempt) {
    one.transport.send(snapshotMessage("state"));
    ASSERT_EQ(one.heard.nextReport(), raft::SnapshotStatus::SnapshotFailure);
  }
  ASSERT_EQ(lines.size(), 1U) << "a repeated failure is logged once";
  EXPECT_TRUE(
      lines.recv()->starts_with("cannot send the snapshot at entry 90 to peer 2"));
}

// A peer whose streams stay open but carry no data, like a machine that has lost power.
class Dead {
 public:
  Dead() {
    auto server = newServer({});
    server->Get("/raft/stream/.*", [this](const httplib::Request&, auto& response) {
      ++called;
      response.set_chunked_content_provider("", [this](std::size_t, httplib::DataSink&) {
        (void)over_.recv();
        return false;
      });
    });
    listener_ = *Listener::open("http://127.0.0.1:0", std::move(server));
  }
  ~Dead() { over_.close(); }
  std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_->port());
  }

  std::atomic<int> called = 0;

 private:
  const csp::Channel<csp::Unit> over_ = csp::Channel<csp::Unit>::make();
  std::unique_ptr<Listener> listener_;
};

// All streams are idle. Member 2 is writing a large snapshot to disk, and responds only
// when it has finished.
TEST(Transport, DistinguishesAnIdlePeerFromADeadOne) {
  TestMember one(member(1));
  std::atomic<bool> hasArrived = false;
  Config config = member(2);
  config.logger = [&](raft::Level, const std::string& line) {
    if (line.starts_with("received the snapshot")) hasArrived = true;
  };
  TestMember two(config);
  connect(one, two);
  two.heard.isWriting = true;
  one.transport.send(snapshotMessage("state"));
  EXPECT_TRUE(eventually([&] { return hasArrived.load(); }));

  // When the newest connections time out, the others have outlasted the timeout too.
  const Dead three;
  one.transport.addPeer(3, {three.url()});
  EXPECT_TRUE(eventually([&] { return three.called >= 4; }))
      << "both streams to the dead peer must be reopened";
  EXPECT_EQ(one.heard.unreachable + two.heard.unreachable, 0);
  EXPECT_EQ(one.heard.snapshots.size(), 0U);
  two.heard.isWriting = false;
  EXPECT_EQ(one.heard.nextReport(), raft::SnapshotStatus::SnapshotFinish);
  EXPECT_EQ(two.heard.messages.size(), 1U) << "only the snapshot was delivered";
}

TEST(Transport, ReportsAnUnreachablePeerToRaft) {
  TestMember one(member(1));
  one.transport.addPeer(2, {"http://127.0.0.1:1"});  // no process listens here
  one.transport.send(heartbeat(1, 2));
  one.transport.send(snapshotMessage("state"));
  EXPECT_EQ(one.heard.nextReport(), raft::SnapshotStatus::SnapshotFailure);
  EXPECT_TRUE(eventually([&] { return one.heard.unreachable >= 2; }));
}

TEST(Transport, TriesTheNextAddressOfAPeer) {
  TestMember one(member(1));
  TestMember two(member(2));
  one.transport.addPeer(2, {"unix://two", "http://127.0.0.1:1", two.url()});
  EXPECT_TRUE(eventually([&] {
    one.transport.send(heartbeat(1, 2));
    return two.heard.messages.size() > 0;
  }));
}

// Messages that do not fit in the queue are dropped. INV-TRANSPORT-4
TEST(Transport, NeverWaitsForAPeer) {
  TestMember one(member(1));
  one.transport.addPeer(2, {"http://127.0.0.1:1"});
  for (int i = 0; i < 20'000; ++i) one.transport.send(heartbeat(1, 2));
  EXPECT_GT(one.heard.unreachable, 18'000);
}

TEST(Transport, ReconnectsToARestartedPeer) {
  TestMember one(member(1));
  auto two = std::make_unique<TestMember>(member(2));
  connect(one, *two);
  const std::string url = two->url();
  for (int time = 0; time < 2; ++time) {
    one.heard.unreachable = 0;
    two.reset();
    EXPECT_TRUE(eventually([&] {
      one.transport.send(heartbeat(1, 2));
      return !one.transport.find(2)->isActive() && one.heard.unreachable > 0;
    }));

    two = std::make_unique<TestMember>(member(2), url);
    two->transport.addPeer(1, {one.url()});
    EXPECT_TRUE(eventually([&] {
      one.transport.send(heartbeat(1, 2));
      return one.transport.find(2)->isActive() && two->heard.messages.size() > 0;
    }));
  }
}

// INV-TRANSPORT-4
TEST(Transport, BlockedProposalDoesNotDelayOtherMessages) {
  TestMember one(member(1));
  TestMember two(member(2));
  connect(one, two);
  two.heard.leaderless = true;
  one.transport.send(
      {.type = MessageType::MsgProp, .to = 2, .from = 1, .entries = {{.data = "tea"}}});
  const Message vote{.type = MessageType::MsgVote, .to = 2, .from = 1, .term = 4};
  one.transport.send(vote);
  ASSERT_TRUE(
      eventually([&] { return two.heard.messages.size() > 0; }, std::chrono::seconds(10)))
      << "a proposal that waits for a leader must not block a vote request";
  EXPECT_EQ(two.heard.next(), vote);
}

TEST(Transport, DeliversSuccessiveProposals) {
  TestMember one(member(1));
  for (const char* words : {"tea", "coffee", "milk"}) {
    const Message proposal{
        .type = MessageType::MsgProp, .to = 1, .from = 2, .entries = {{.data = words}}};
    EXPECT_FALSE(one.transport.process(proposal));
    EXPECT_EQ(one.heard.next(), proposal);
  }
}

TEST(Transport, DropsAProposalIfTheQueueIsFull) {
  TestMember one(member(1));
  one.heard.leaderless = true;
  const Message proposal{
      .type = MessageType::MsgProp, .to = 1, .from = 2, .entries = {{.data = "tea"}}};
  Error refused;
  for (int i = 0; i < 5000 && !refused; ++i) refused = one.transport.process(proposal);
  EXPECT_EQ(refused, base::Errc::ProposalDropped);
}

// INV-TRANSPORT-3
TEST(Transport, DeliversNothingToAnotherCluster) {
  std::atomic<bool> isSaid = false;
  Config config = member(1);
  config.logger = [&](raft::Level, const std::string& line) {
    if (line == "peer 2 became inactive: cluster ID mismatch") isSaid = true;
  };
  TestMember one(config);
  TestMember stranger(member(2, 8));
  one.transport.addPeer(2, {stranger.url()});
  one.transport.send(heartbeat(1, 2));
  EXPECT_TRUE(eventually([&] { return isSaid.load(); }));
  EXPECT_EQ(stranger.heard.messages.size(), 0U);
}

}  // namespace
}  // namespace rafthttp
