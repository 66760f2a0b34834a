// The example of the chapter transport: member 1 leads in term 3, and sends the entries 9
// and 10 to members 2 and 3. A story links no HTTP library, and so has no Peer and no
// Transport. It plays their rules itself, with the real codecs, channels and Raft nodes.
#include "cluster.hpp"
#include "csp/select.hpp"
#include "node/node.hpp"
#include "raft/door.hpp"
#include "rafthttp/codec.hpp"
#include "threads.hpp"

namespace story {
namespace {

// Both ends of one connection of the msgappv2 stream from member 1 to member 2.
struct Stream {
  std::string encode(const Message& m) {
    std::string bytes;
    encoder.encode(m, bytes);
    return bytes;
  }
  std::optional<Message> arrive(std::string_view piece) {
    in.add(piece);
    return decoder.decode(in);
  }

  rafthttp::MsgAppV2Codec encoder{1, 2}, decoder{1, 2};
  rafthttp::Incoming in;
};

class Example : public testing::Test {
 protected:
  // Elects member 1, whose empty entry has the index 8.
  void SetUp() override {
    for (const NodeId id : {1, 2, 3}) {
      cluster_.add({.id = id}, {1, 2, 3}, std::vector<raft::Term>(7, 2), {.term = 2});
    }
    cluster_.local(1, MsgHup);
    cluster_.settle();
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

  // Runs for twelve seconds, while nothing leaves a queue like that of member 3's
  // pipeline. The member's loop cannot continue while its thread is blocked in a send.
  void runWithSilentPeer(bool waits) {
    const auto queue = csp::Channel<Message>::make(64);
    std::optional<Thread<void>> blocked;
    int dropped = 0;
    cluster_[2].setRandomizedElectionTimeout(15);
    say(" 0.0 s: member 3 stops responding");
    for (int tick = 1; tick <= 120 && cluster_[2].lead() == 1; ++tick) {
      const std::string now =
          text(tick < 100 ? " " : "", tick / 10, ".", tick % 10, " s: ");
      cluster_[2].tick();
      if (cluster_[2].lead() != 1) say(now, "member 2 starts an election");
      if (blocked) continue;
      cluster_[1].tick();
      cluster_.write(1);
      const Message m = cluster_.take(1, 3);
      cluster_.settle({3});
      if (waits) {
        const Thread sender("sender", [=] { queue.send(m); });
        if (!sender.isBlocked()) continue;
        blocked = sender;
        say(now, "its queue holds ", queue.size(), " heartbeats; the leader waits");
      } else {
        csp::select(csp::send(queue, m, [] {}), csp::otherwise([&] {
                      if (++dropped == 1)
                        say(now, "its queue is full; send drops a heartbeat");
                    }));
      }
    }
    if (!waits)
      say("12.0 s: ", dropped, " dropped; member 2 follows member ", cluster_[2].lead());
  }

  void commitWithout3() {
    for (const char* data : {"tea", "jam"}) {
      cluster_.deliver(proposeFor2(data));
      cluster_.settle({3});
    }
  }

  // Steps the algorithm directly, without RawNode's own check, as etcd's library does.
  void misdeliver(bool checks) {
    commitWithout3();
    cluster_.nodes.erase(3);
    cluster_.add({.id = 3}, {1, 2, 3}, std::vector<raft::Term>(10, 2),
                 {.term = 2, .commit = 7});
    const Message m = heartbeatFor2();
    say("member 3 receives a heartbeat with to = ", m.to, " and commit = ", m.commit);
    if (const base::Error error = checks ? raft::mayEnter(m, 3) : base::Error()) {
      say("dropped: ", error.message());
    } else {
      EXPECT_FALSE(cluster_[3].step(m));
    }
    for (const NodeId id : {1, 3}) {
      say("member ", id, " has committed up to ",
          entryId(commit(id), *cluster_[id].raftLog().term(commit(id))));
    }
  }

  // Passes a proposal and then a vote to a candidate.
  bool isElected(bool queuesProposals) {
    const auto disk = raft::test::disk({1, 2, 3}, {}, {.term = 3});
    node::Node& node = *node::startNode({.id = 1, .storage = disk}).release();
    const Thread readyLoop("Ready loop", [&node, disk] {
      while (const auto rd = node.ready().recv()) {
        disk->append((*rd)->entries);
        node.advance();
      }
    });
    EXPECT_FALSE(node.campaign({}));
    say("member 1 is a candidate in term ", node.status().hardState.term);
    const auto proposals = csp::Channel<Message>::make(4096);
    const Thread proposer("proposer",
                          [=, &node] { return node.step({}, *proposals.recv()); });
    const Thread reader("reader", [=, &node] {
      for (const Message& m :
           {Message{.type = MsgProp, .to = 1, .from = 2, .entries = {{.data = "jam"}}},
            Message{.type = MsgVoteResp, .to = 1, .from = 2, .term = 4}}) {
        const bool isQueued = queuesProposals && m.type == MsgProp;
        say("the reader passes a ", name(m.type),
            isQueued ? " to the queue" : " to Raft");
        if (isQueued) {
          proposals.send(m);
        } else {
          std::ignore = node.step({}, m);
        }
      }
    });
    if (reader.isBlocked()) say("the reader is blocked");
    const bool isLeader = node.status().softState.lead == 1;
    say("member 1 is ", isLeader ? "the leader" : "still a candidate");
    return isLeader;
  }

  Index lastIndex(NodeId id) { return cluster_[id].raftLog().lastIndex(); }
  Index commit(NodeId id) { return cluster_[id].raftLog().committed(); }

  Cluster<> cluster_;
};

// The mistake is the sender's, so this run expects the harm.
TEST_F(Example, WaitForSpace) {
  runWithSilentPeer(true);
  EXPECT_EQ(cluster_[2].term(), 4U);
}

TEST_F(Example, Drop) {
  runWithSilentPeer(false);
  EXPECT_EQ(cluster_[2].lead(), 1U);
}

TEST_F(Example, Pieces) {
  const Message m = proposeFor2("tea");
  const std::string bytes = Stream().encode(m);
  for (const std::size_t first : {bytes.size(), std::size_t{20}}) {
    Stream stream;
    auto decoded = stream.arrive(bytes.substr(0, first));
    if (!decoded) decoded = stream.arrive(bytes.substr(first));
    say(first == bytes.size() ? "in one piece:  " : "in two pieces: ",
        decoded == m ? "entry 9 arrives" : "no message arrives");
    EXPECT_EQ(decoded, m) << "the pieces must not matter";
  }
}

// The mistake is the receiver's, so this run expects the harm.
TEST_F(Example, WrongMember) {
  misdeliver(false);
  EXPECT_EQ(commit(3), 10U);
}

TEST_F(Example, CheckReceiver) {
  misdeliver(true);
  EXPECT_EQ(commit(3), 7U);
}

// The mistake is the receiver's, so this run expects the harm.
TEST_F(Example, ProposalFirst) {
  EXPECT_FALSE(isElected(false));
}

TEST_F(Example, ProposalQueue) {
  EXPECT_TRUE(isElected(true));
}

TEST_F(Example, BrokenStream) {
  Stream stream;
  const auto carry = [&](const Message& m, std::size_t lost) {
    const std::string bytes = stream.encode(m);
    for (std::size_t at = 0; at + lost < bytes.size(); ++at) {
      const auto whole = stream.arrive(bytes.substr(at, 1));
      if (whole) cluster_.deliver(*whole);
    }
    say("entry ", m.entries.back().index, ", ", bytes[0] == 1 ? "short" : "full",
        " form, ", lost ? "cut off" : "complete", ": member 2's log ends at ",
        lastIndex(2));
  };
  carry(proposeFor2("tea"), 0);
  cluster_.deliver(2, 1);
  carry(proposeFor2("jam"), 5);
  stream = Stream();
  cluster_.step({.type = MsgUnreachable, .to = 1, .from = 2});
  say("the leader gets reportUnreachable, and member 2 reconnects");
  cluster_.deliver(heartbeatFor2());
  cluster_.deliver(2, 1);
  say("member 2 responds to a heartbeat");
  carry(cluster_.take(1, 2), 0);
  cluster_.deliver(2, 1);
  say("the leader commits entry ", commit(1));
  EXPECT_EQ(commit(1), 10U);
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
