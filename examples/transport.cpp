// The example of the chapter transport: member 1 leads in term 3, and sends the entries 9
// and 10 to members 2 and 3. Each member has a real Transport. Its peers have no URLs, so
// no socket is ever opened, and the story is the network: it empties the pipelines'
// queues, and carries the bytes of a stream.
// Links: rafthttp/http
#include "rafthttp/transport.hpp"

#include "cluster.hpp"
#include "csp/timer.hpp"
#include "node/node.hpp"
#include "threads.hpp"

namespace story {
namespace {

using base::Error;

// What a server gives to its transport.
struct Server : rafthttp::Raft {
  Error process(const csp::Context&, Message m) override { return step(m); }
  void reportUnreachable(NodeId id) override {
    ++unreachable;
    std::ignore = step({.type = MsgUnreachable, .from = id});
  }
  void reportSnapshot(NodeId id, raft::SnapshotStatus status) override {
    const bool hasFailed = status == raft::SnapshotStatus::SnapshotFailure;
    std::ignore = step({.type = MsgSnapStatus, .from = id, .reject = hasFailed});
  }
  bool isIdRemoved(NodeId) override { return false; }
  void reportRemoved() override {}

  std::function<Error(const Message&)> step;
  std::atomic<int> unreachable = 0;
};

// The receiving end of one connection of the msgappv2 stream from member 1 to member 2.
struct Connection {
  std::optional<Message> arrive(std::string_view piece) {
    in.add(piece);
    return decoder.decode(in);
  }

  rafthttp::MsgAppV2Codec decoder{1, 2};
  rafthttp::Incoming in;
  std::string sent;  // the bytes that the leader has written and that have not arrived
  std::size_t lost = 0;  // if not 0, the next write fails so many bytes before its end
};

class Example : public testing::Test {
 protected:
  // Elects member 1, whose empty entry has the index 8.
  void SetUp() override {
    // Occupies the timer thread, so that no redial or link heartbeat disturbs a run.
    csp::Timer(csp::Clock::now(), [resume = resumeTimers_] { resume.recv(); });
    for (const NodeId id : {1, 2, 3}) {
      cluster_.add({.id = id}, {1, 2, 3}, std::vector<raft::Term>(7, 2), {.term = 2});
      startTransport(id);
    }
    cluster_.local(1, MsgHup);
    cluster_.settle();
    settle();
  }

  // Messages go straight to the algorithm, which like etcd's library ignores `to`.
  void startTransport(NodeId id) {
    Server& server = *(servers_[id] = &neverDestroyed<Server>());
    server.step = [this, id](const Message& m) { return cluster_[id].step(m); };
    transports_[id] =
        &neverDestroyed<rafthttp::Transport>(rafthttp::Config{.id = id}, server);
    for (const NodeId peer : {1, 2, 3}) {
      if (peer == id) continue;
      transport(id).addPeer(peer, {});
      transport(id).find(peer)->pipeline_.stop();  // its threads post nothing
    }
  }

  // Runs the timers that are due within `duration`, and then occupies their thread again.
  // Timers run in the order of their times, so the machine's load changes nothing.
  void runTimersFor(csp::Duration duration) {
    const auto done = csp::Channel<int>::make();
    csp::Timer(csp::fromNow(duration), [done, resume = resumeTimers_] {
      done.send(0);
      resume.recv();
    });
    resumeTimers_.send(0);
    done.recv();
    settle();
  }

  rafthttp::Transport& transport(NodeId id) { return *transports_.at(id); }
  csp::Channel<Message> pipeline(NodeId from, NodeId to) {
    return transport(from).find(to)->pipeline_.messages();
  }

  // Saves a member's state, and returns its messages.
  std::vector<Message> output(NodeId id) { return cluster_.nodes.at(id).write(); }

  void send(NodeId id) {
    for (const Message& m : output(id)) {
      transport(id).send(m);
      if (connection_) settle();
    }
  }

  // Delivers the messages in a pipeline's queue, and sends the receiver's responses.
  void post(NodeId from, NodeId to) {
    for (const auto queue = pipeline(from, to); queue.size() > 0;) {
      EXPECT_FALSE(transport(to).process(*queue.recv()));
    }
    send(to);
  }
  void roundTrip(NodeId follower) {
    post(1, follower);
    post(follower, 1);
  }

  void beat() { cluster_.step({.type = MsgBeat, .to = 1, .from = 1}); }

  void fillQueueOf3() {
    for (const auto queue = pipeline(1, 3); queue.size() < 64;) {
      queue.send({.type = MsgHeartbeat, .to = 3, .from = 1, .term = 3});
    }
  }

  // Member 2 dials, and a thread of the leader serves the request.
  void openStream() {
    Connection& connection = *(connection_ = &neverDestroyed<Connection>());
    Thread("stream", [&connection, peer = transport(1).find(2)] {
      peer->attachOutgoingConn(
          rafthttp::StreamType::MsgAppV2, [&connection](std::string_view bytes) {
            connection.sent += bytes.substr(0, bytes.size() - connection.lost);
            return connection.lost == 0;
          });
    });
  }

  // Delivers the stream's bytes one at a time, and returns the name of their form.
  std::string carryStream() {
    const std::string bytes = std::exchange(connection_->sent, {});
    for (const char& byte : bytes) {
      const auto m = connection_->arrive({&byte, 1});
      if (m) EXPECT_FALSE(transport(2).process(*m));
    }
    send(2);
    return bytes.empty() ? "nothing" : bytes[0] == 1 ? "short form" : "full form";
  }

  Message proposeFor2(const std::string& data) {
    cluster_.network.clear();
    cluster_.propose(1, data);
    cluster_.write(1);
    return cluster_.take(1, 2);
  }

  Message heartbeatFor2() {
    cluster_.network.clear();
    cluster_.local(1, MsgBeat);
    return cluster_.take(1, 2);
  }

  void commitWithout3() {
    for (const char* data : {"tea", "jam"}) {
      cluster_.deliver(proposeFor2(data));
      cluster_.settle({3});
    }
  }

  // Member 3 receives member 2's heartbeat, which must not change its commit index.
  void misdeliver() {
    const Index before = commit(3);
    const Message m = heartbeatFor2();
    say("member 3's log ends at ", idAt(3, lastIndex(3)));
    say("member 3 receives a heartbeat with to = ", m.to, " and commit = ", m.commit);
    if (const Error error = transport(3).process(m)) say("dropped: ", error.message());
    for (const NodeId id : {1, 3}) {
      say("member ", id, " has committed up to ", idAt(id, commit(id)));
    }
    EXPECT_EQ(commit(3), before);
  }

  // Makes member 1 a candidate with a real Node, whose `step` can block.
  node::Node& campaign() {
    const auto disk = raft::test::disk({1, 2, 3}, {}, {.term = 3});
    node::Node& node = *node::startNode({.id = 1, .storage = disk}).release();
    Thread("Ready loop", [&node, disk] {
      while (const auto rd = node.ready().recv()) {
        disk->append((*rd)->entries);
        node.advance();
      }
    });
    servers_[1]->step = [&node](const Message& m) { return node.step({}, m); };
    EXPECT_FALSE(node.campaign({}));
    say("member 1 is a candidate in term ", node.status().hardState.term);
    return node;
  }

  void expectLeader(node::Node& node) {
    const bool isLeader = node.status().softState.lead == 1;
    say("member 1 is ", isLeader ? "the leader" : "still a candidate");
    EXPECT_TRUE(isLeader);
  }

  Index lastIndex(NodeId id) { return cluster_[id].raftLog().lastIndex(); }
  Index commit(NodeId id) { return cluster_[id].raftLog().committed(); }
  std::string idAt(NodeId id, Index index) {
    return entryId(index, *cluster_[id].raftLog().term(index));
  }
  std::string_view stateOf3() {
    return name(cluster_[1].tracker().progress.at(3).state());
  }

  const Message proposal_{
      .type = MsgProp, .to = 1, .from = 2, .entries = {{.data = "x"}}};
  const Message vote_{.type = MsgVoteResp, .to = 1, .from = 2, .term = 4};
  const csp::Channel<int> resumeTimers_ = csp::Channel<int>::make();
  Cluster<> cluster_;
  std::map<NodeId, Server*> servers_;
  std::map<NodeId, rafthttp::Transport*> transports_;
  Connection* connection_ = nullptr;
};

// Runs for twelve seconds, while nothing leaves the queue for member 3.
TEST_F(Example, WaitForSpace) {
  const auto queue = pipeline(1, 3);
  bool isWaiting = false;
  int dropped = 0;
  cluster_[2].setRandomizedElectionTimeout(15);
  say(" 0.0 s: member 3 stops responding");
  for (int tick = 1; tick <= 120 && cluster_[2].lead() == 1; ++tick) {
    const auto now = text(tick < 100 ? " " : "", tick / 10, ".", tick % 10, " s: ");
    cluster_[2].tick();
    if (cluster_[2].lead() != 1) say(now, "member 2 starts an election");
    if (isWaiting) continue;
    cluster_[1].tick();
    const std::size_t before = queue.size();
    isWaiting = Thread("leader", [this] { send(1); }).isBlocked();
    if (isWaiting) {
      say(now, "its queue holds ", queue.size(), " heartbeats; the leader waits");
    } else if (queue.size() == before && ++dropped == 1) {
      say(now, "its queue is full; send drops a heartbeat");
    }
    roundTrip(2);
  }
  ASSERT_EQ(cluster_[2].lead(), 1U);
  say("12.0 s: ", dropped, " dropped; member 2 still follows member 1");
}

TEST_F(Example, Drop) {
  fillQueueOf3();
  for (const char* data : {"tea", "jam"}) {
    cluster_.propose(1, data);
    send(1);
    roundTrip(2);
  }
  say("member 3 misses entries 9 and 10; its state is ", stateOf3());
  const bool isProbed = stateOf3() == "StateProbe";
  raft::MemoryStorage& disk = *cluster_.nodes.at(1).storage;
  ASSERT_TRUE(disk.createSnapshot(10, std::nullopt, "tea jam"));
  ASSERT_FALSE(disk.compact(10));
  say("the leader compacts its log up to entry 10");

  int snapshots = 0;
  for (int round = 0; round < 100; ++round) {
    post(1, 3);
    for (const auto queue = pipeline(3, 1); queue.size() > 0;) {
      EXPECT_FALSE(transport(1).process(*queue.recv()));
    }
    beat();
    for (const Message& m : output(1)) {
      if (m.type == MsgSnap && ++snapshots == 1) fillQueueOf3();
      if (m.type == MsgSnap) {
        say("the leader sends a snapshot; the queue ",
            snapshots == 1 ? "is full" : "has space");
      }
      transport(1).send(m);
    }
    roundTrip(2);
  }
  say("after 100 heartbeats, member 3's log ends at ", lastIndex(3), "; its state is ",
      stateOf3());
  EXPECT_EQ(lastIndex(3), 10U);
  EXPECT_TRUE(isProbed) << "a dropped entry must make the leader probe member 3";
}

TEST_F(Example, Pieces) {
  const Message m = proposeFor2("tea");
  std::string bytes;
  rafthttp::MsgAppV2Codec(1, 2).encode(m, bytes);
  for (const std::size_t first : {bytes.size(), std::size_t{20}}) {
    Connection connection;
    auto decoded = connection.arrive(bytes.substr(0, first));
    if (!decoded) decoded = connection.arrive(bytes.substr(first));
    say(first == bytes.size() ? "in one piece:  " : "in two pieces: ",
        decoded == m ? "entry 9 arrives" : "no message arrives");
    EXPECT_EQ(decoded, m) << "the pieces must not matter";
  }
}

TEST_F(Example, HugeLength) {
  rafthttp::Incoming in;
  std::string length;
  rafthttp::putNumber(length, std::uint64_t{1} << 63U);
  in.add(length);
  say("a frame announces 2^63 bytes");
  for (int i = 0; i < 100 && !in.frame() && !in.error(); ++i) {
    in.add(std::string(1U << 20U, 'x'));
  }
  say("the buffer holds ", in.rest().size() >> 20U, " MiB; ",
      in.error() ? in.error().message() : "frame waits for more");
  EXPECT_EQ(in.error(), rafthttp::Errc::ExceedSizeLimit);
  EXPECT_EQ(in.rest().size(), length.size());
}

TEST_F(Example, SkippedEntry) {
  rafthttp::MsgAppV2Codec encoder(1, 2);
  Connection connection;
  const auto carry = [&](const Message& m) {
    std::string bytes;
    encoder.encode(m, bytes);
    const Message decoded = connection.arrive(bytes).value_or(Message());
    say("entry ", m.entries.at(0).index, " is sent with index ", m.index,
        ", and decoded with index ", decoded.index);
    EXPECT_EQ(decoded, m);
  };
  carry({.type = MsgApp,
         .to = 2,
         .from = 1,
         .term = 3,
         .logTerm = 2,
         .index = 7,
         .entries = {{.term = 3, .index = 8}}});
  say("entry ", proposeFor2("tea").entries.at(0).index, " is dropped");
  carry(proposeFor2("jam"));
}

TEST_F(Example, BrokenStream) {
  std::vector<std::string> forms;
  const auto carry = [&](Index entry) {
    const std::string form = forms.emplace_back(carryStream());
    say("entry ", entry, ", ", form, connection_->lost ? ", cut off" : ", complete",
        ": member 2's log ends at ", lastIndex(2));
  };
  openStream();
  cluster_.propose(1, "tea");
  send(1);
  carry(9);
  post(2, 1);
  carryStream();  // the new commit index
  post(2, 1);

  connection_->lost = 5;
  cluster_.propose(1, "jam");
  send(1);
  carry(10);
  EXPECT_EQ(lastIndex(2), 9U);
  ASSERT_EQ(servers_[1]->unreachable, 1);
  say("the leader gets reportUnreachable, and member 2 reconnects");

  openStream();
  beat();
  send(1);
  roundTrip(2);
  say("member 2 responds to a heartbeat");
  carry(10);
  post(2, 1);
  say("the leader commits entry ", commit(1));
  EXPECT_EQ(commit(1), 10U);
  EXPECT_EQ(forms, (std::vector<std::string>{"full form", "short form", "full form"}));
}

// Lasts as long as the reader's timeout.
TEST_F(Example, IdleStream) {
  openStream();
  say("the connection is healthy, and no client writes");
  runTimersFor(rafthttp::kConnTimeout);
  const auto m = connection_->arrive(connection_->sent);
  const bool isAlive = m && rafthttp::isLinkHeartbeat(*m);
  say("within the reader's timeout of ", rafthttp::kConnTimeout.count(), " s, ",
      isAlive ? "a link heartbeat arrives" : "nothing arrives");
  EXPECT_TRUE(isAlive) << "an idle connection must not look like a dead connection";
}

// The crash of the opening.
TEST_F(Example, CheckReceiver) {
  commitWithout3();
  misdeliver();
}

// Member 3 has other entries 8 to 10, from the leader of term 2.
TEST_F(Example, WrongMember) {
  commitWithout3();
  cluster_.nodes.erase(3);
  cluster_.add({.id = 3}, {1, 2, 3}, std::vector<raft::Term>(10, 2),
               {.term = 2, .commit = 7});
  misdeliver();
}

TEST_F(Example, ProposalFirst) {
  node::Node& node = campaign();
  const Thread reader("reader", [this] {
    for (const Message& m : {proposal_, vote_}) {
      say("the reader passes a ", name(m.type), " to process");
      EXPECT_FALSE(transport(1).process(m));
    }
  });
  if (reader.isBlocked()) say("the reader is blocked");
  expectLeader(node);
}

TEST_F(Example, ProposalQueue) {
  node::Node& node = campaign();
  const auto propose = [this](int count) {
    return Thread("reader",
                  [=, this] {
                    int dropped = 0;
                    for (int i = 0; i < count; ++i)
                      dropped += !!transport(1).process(proposal_);
                    return dropped;
                  })
        .result();
  };
  ASSERT_EQ(propose(1), 0);  // the transport's thread takes it, and waits
  const auto dropped = propose(4999);
  ASSERT_EQ(dropped, 4999 - 4096);
  say("5000 proposals arrive before the vote, and ", *dropped, " are dropped");
  EXPECT_FALSE(transport(1).process(vote_));
  expectLeader(node);
}

using Opening = Example;

TEST_F(Opening, Crash) {
  commitWithout3();
  std::vector<Row> rows;
  for (const NodeId id : {1, 2, 3}) {
    rows.push_back(entriesRow(text("member ", id), cluster_[id].raftLog().allEntries()));
    rows.back().cells.erase(rows.back().cells.begin(), rows.back().cells.begin() + 6);
    rows.back().from = 7;
    rows.back().commit = commit(id);
  }
  const Message m = heartbeatFor2();
  EXPECT_EQ(m.commit, 10U);
  EXPECT_EQ(lastIndex(3), 8U);
  rows.back().cells.resize(4, {.look = "absent"});
  rows.back().below = {{.at = m.commit, .text = "told to commit", .look = "bad"}};
  Story(7, 10).draw("crash", rows);
}

}  // namespace
}  // namespace story
