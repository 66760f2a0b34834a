#include "rafthttp/peer.hpp"

#include <gtest/gtest.h>

#include "rafthttp/members_test.hpp"

namespace rafthttp {
namespace {

using raft::SnapshotStatus;
using raftpb::MessageType;

const std::string kNobody = "http://127.0.0.1:1";  // no process listens on this port

Message to2(MessageType type) {
  Message m{.type = type, .to = 2, .from = 1, .term = 3};
  if (type == MessageType::MsgSnap) m.snapshot = std::make_shared<raftpb::Snapshot>();
  return m;
}

// A peer that accepts requests and never responds.
class Silent {
 public:
  Silent() {
    auto server = newServer({});
    const auto wait = [this](const httplib::Request& request, httplib::Response&) {
      if (request.method == "POST") ++posts;
      (void)over_.recv();
    };
    server->Get(".*", wait).Post(".*", wait);
    listener_ = *Listener::open("http://127.0.0.1:0", std::move(server));
  }
  ~Silent() { over_.close(); }
  std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_->port());
  }

  std::atomic<int> posts = 0;

 private:
  const csp::Channel<csp::Unit> over_ = csp::Channel<csp::Unit>::make();
  std::unique_ptr<Listener> listener_;
};

class PeerOfOne : public testing::Test {
 protected:
  std::unique_ptr<Peer> peerAt(const std::string& url) {
    return std::make_unique<Peer>(config, heard, 2, std::vector{url},
                                  [](const Message&) {});
  }

  const Config config{.id = 1, .clusterId = 7};
  Heard heard;
};

// Raft sends a member no entries while it waits for the report of a snapshot.
TEST_F(PeerOfOne, ReportsEveryQueuedSnapshotWhenDestroyed) {
  const Silent there;
  auto pipeline = std::make_unique<Pipeline>(config, heard, 2, std::vector{there.url()});
  for (int i = 0; i < 60; ++i) pipeline->messages().send(to2(MessageType::MsgSnap));
  ASSERT_TRUE(eventually([&] { return there.posts == 4; }));
  pipeline.reset();
  EXPECT_EQ(heard.snapshots.size(), 60U);
  while (heard.snapshots.size() > 0) {
    EXPECT_EQ(heard.nextReport(), SnapshotStatus::SnapshotFailure);
  }
}

// The peer never responds, and a snapshot request has practically no timeout.
TEST_F(PeerOfOne, StopsPromptlyInAnyPhaseOfARequest) {
  const Silent there;
  for (int i = 0; i < 100; ++i) {
    const Pipeline pipeline(config, heard, 2, {there.url()});
    pipeline.messages().send(to2(MessageType::MsgSnap));
    const auto moment = csp::fromNow(std::chrono::microseconds(4 * i));
    while (csp::Clock::now() < moment) csp::yield();
  }
  EXPECT_EQ(heard.snapshots.size(), 100U);
}

TEST_F(PeerOfOne, ReportsASnapshotThatFindsTheQueueFull) {
  const Silent there;
  const auto peer = peerAt(there.url());
  // Occupy all four connections first: an idle one would free a place in the queue.
  for (int i = 0; i < 4; ++i) peer->send(to2(MessageType::MsgSnap));
  ASSERT_TRUE(eventually([&] { return there.posts == 4; }));
  while (heard.unreachable == 0) peer->send(to2(MessageType::MsgHeartbeat));
  EXPECT_EQ(heard.snapshots.size(), 0U);
  peer->send(to2(MessageType::MsgSnap));
  EXPECT_EQ(heard.snapshots.size(), 1U);
  EXPECT_EQ(heard.unreachable, 2);
}

// INV-TRANSPORT-4
TEST_F(PeerOfOne, RoutesEachMessageByItsType) {
  const auto peer = peerAt(kNobody);
  struct Stream {
    StreamType type;
    std::string bytes = {};
  };
  std::array streams = {Stream{StreamType::MsgAppV2}, Stream{StreamType::Message}};
  std::vector<csp::Thread> connections;
  for (Stream& stream : streams) {
    EXPECT_FALSE(peer->hasStreams());
    connections.emplace_back([&] {
      peer->attachOutgoingConn(stream.type, [&](std::string_view bytes) {
        stream.bytes += bytes;
        return false;  // the connection breaks after the first write
      });
    });
  }
  ASSERT_TRUE(eventually([&] { return peer->hasStreams(); }));
  peer->send(to2(MessageType::MsgSnap));  // only the pipeline reports snapshots
  EXPECT_EQ(heard.nextReport(), SnapshotStatus::SnapshotFailure);
  peer->send(to2(MessageType::MsgApp));
  peer->send(to2(MessageType::MsgVote));
  for (csp::Thread& connection : connections) connection.join();
  for (const Stream& stream : streams) {
    Incoming in;
    in.add(stream.bytes);
    const auto m = newCodec(stream.type, 1, 2)->decode(in);
    ASSERT_TRUE(m);
    EXPECT_EQ(m->type, stream.type == StreamType::Message ? MessageType::MsgVote
                                                          : MessageType::MsgApp);
  }
}

TEST_F(PeerOfOne, HasStreamsWhenThePeerListensToBoth) {
  using enum StreamType;
  for (const auto& order : {std::pair(Message, MsgAppV2), std::pair(MsgAppV2, Message)}) {
    const auto peer = peerAt(kNobody);
    std::atomic<int> writes = 0;
    const auto connect = [&](StreamType type) {
      return csp::Thread([&, type] {
        peer->attachOutgoingConn(type, [&](std::string_view) { return ++writes > 0; });
      });
    };
    csp::Thread first = connect(order.first);
    EXPECT_TRUE(eventually([&] {
      peer->send(to2(MessageType::MsgApp));  // either stream carries it, once attached
      return writes > 0;
    }));
    EXPECT_FALSE(peer->hasStreams());
    csp::Thread second = connect(order.second);
    EXPECT_TRUE(eventually([&] { return peer->hasStreams(); }));
    peer->stop();
    first.join();
    second.join();
  }
}

// The decoder of a new connection does not have the state of the old decoder.
TEST_F(PeerOfOne, SendsTheFullFormOnANewConnection) {
  const auto peer = peerAt(kNobody);
  Message append = to2(MessageType::MsgApp);
  append.logTerm = append.term;
  for (raft::Index index = 5; index < 8; ++index) {
    const auto said = csp::Channel<std::string>::make(1);
    csp::Thread connection([&] {
      peer->attachOutgoingConn(StreamType::MsgAppV2, [&](std::string_view bytes) {
        said.send(std::string(bytes));
        return false;
      });
    });
    // Until the stream is attached, the message uses the pipeline.
    append.index = index;
    append.entries = {{.term = append.term, .index = index + 1}};
    while (said.size() == 0) {
      peer->send(append);
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    connection.join();
    Incoming in;
    in.add(*said.recv());
    EXPECT_EQ(MsgAppV2Codec(1, 2).decode(in), append);
  }
}

// A peer that does not know this member yet must not be flooded with retries.
TEST_F(PeerOfOne, WaitsBetweenConnectionAttempts) {
  std::atomic<int> called = 0;
  auto server = newServer({});
  server->Get(".*", [&](const httplib::Request&, httplib::Response& response) {
    ++called;
    response.status = 404;
  });
  const auto listener = *Listener::open("http://127.0.0.1:0", std::move(server));
  const auto began = csp::Clock::now();
  const auto peer = peerAt("http://127.0.0.1:" + std::to_string(listener->port()));
  EXPECT_TRUE(eventually([&] { return called >= 6; })) << "three times for each stream";
  const int calls = called;
  const auto tenths = (csp::Clock::now() - began) / std::chrono::milliseconds(100);
  EXPECT_LE(calls, 2 * (tenths + 1));
}

// After this report, a leader probes the follower's log again.
TEST_F(PeerOfOne, ReportsEachClosedConnectionEvenIfNothingWasSent) {
  const auto peer = peerAt(kNobody);
  const auto connect = [&] {
    return csp::Thread([&] {
      peer->attachOutgoingConn(StreamType::Message,
                               [](std::string_view) { return true; });
    });
  };
  std::vector<csp::Thread> connections;
  for (int ended = 0; ended < 3; ++ended) {  // each connection replaces the last
    EXPECT_TRUE(eventually([&] { return heard.unreachable == std::max(0, ended - 1); }));
    connections.push_back(connect());
  }
  EXPECT_TRUE(eventually([&] { return heard.unreachable == 2; }));
  peer->stop();
  for (csp::Thread& connection : connections) connection.join();
  EXPECT_EQ(heard.unreachable, 2) << "stopping a peer must not report it as unreachable";
}

TEST(PeerStatus, LogsEachChangeAndEachReasonOnce) {
  std::vector<std::string> log;
  const raft::Logger logger(
      [&](raft::Level, const std::string& line) { log.push_back(line); });
  PeerStatus status(logger, 2);
  const std::string active = "peer 2 became active";
  const std::string away = "peer 2 became inactive: no connection to the peer";
  const std::string stranger = "peer 2 became inactive: cluster ID mismatch";
  for (int time = 0; time < 2; ++time) {
    log.clear();
    status.activate();
    status.activate();
    EXPECT_TRUE(status.isActive());
    for (int i = 0; i < 2; ++i) {  // a peer with two addresses is tried at both
      status.deactivate(Errc::Unreachable);
      status.deactivate(Errc::ClusterIdMismatch);
    }
    EXPECT_FALSE(status.isActive());
    EXPECT_EQ(log, (std::vector{active, away, stranger}));
  }
}

// A peer that has just started knows no members, so every start would log a warning.
TEST(PeerStatus, DelaysTheWarningForAPeerThatHasJustStarted) {
  std::vector<std::string> log;
  const raft::Logger logger(
      [&](raft::Level, const std::string& line) { log.push_back(line); });
  PeerStatus status(logger, 2);
  for (int i = 0; i < 20; ++i) status.deactivate(Errc::MemberNotFound);
  status.deactivate(base::Errc::Canceled);
  status.activate();
  EXPECT_EQ(log, std::vector<std::string>{"peer 2 became active"});
  for (int i = 0; i < 50; ++i) status.deactivate(Errc::MemberNotFound);
  ASSERT_EQ(log.size(), 2U);
  EXPECT_EQ(log.back(), "peer 2 became inactive: member not found");
}

// Starts a server that responds to every request with `name`.
std::unique_ptr<Listener> listenAs(const std::string& name, int port = 0) {
  auto server = newServer({});
  server->Get("/", [name](const httplib::Request&, httplib::Response& response) {
    response.set_content(name, "text/plain");
  });
  return *Listener::open("http://127.0.0.1:" + std::to_string(port), std::move(server));
}

TEST(Caller, KeepsAUrlUntilItFailsAndThenRotates) {
  auto first = listenAs("first");
  auto second = listenAs("second");
  const int port = first->port();
  const auto urlOf = [](const auto& listener) {
    return "http://127.0.0.1:" + std::to_string(listener->port());
  };
  const Config config{.id = 1};
  Caller caller(config, 2, {urlOf(first), urlOf(second)});
  std::string who;
  const auto call = [&] {
    who = "nobody";
    std::ignore = caller.call([&](httplib::Client& client, const auto& headers) {
      auto answer = client.Get("/", headers);
      if (answer) who = answer->body;
      return answer;
    });
    return who;
  };
  EXPECT_EQ(call(), "first");
  EXPECT_EQ(call(), "first");
  first.reset();
  EXPECT_EQ(call(), "nobody");
  EXPECT_EQ(call(), "second");
  EXPECT_EQ(call(), "second");
  first = listenAs("first", port);
  second.reset();
  EXPECT_EQ(call(), "nobody");
  EXPECT_EQ(call(), "first");
  caller.stop();
  EXPECT_EQ(call(), "nobody");
}

}  // namespace
}  // namespace rafthttp
