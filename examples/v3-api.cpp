// The example of the chapter v3-api: Ada and Bob put and get the key "owner" at three
// members. One thread plays the turns of all the members' threads, including the workers
// that serve the requests, so a run can pause any of them and delay any message.
#include <gtest/gtest.h>

#include "backend/backend.hpp"
#include "etcdserver/rpc/checks.hpp"
#include "etcdserver/rpc/rpctypes.hpp"
#include "etcdserverpb/codec.hpp"
#include "fs/memory_disk.hpp"
#include "server/driver/driver.hpp"
#include "story.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;
using base::Error;
using base::Result;
using etcdserver::Way;
using raft::NodeId;
using raftpb::Message;

constexpr int kMaxTxnOps = 128;

struct Process {
  fs::MemoryDisk disk;
  server::Cluster cluster{2};
  backend::Backend store;
  server::State state{cluster, store};
  std::optional<server::Member> member;
  std::unique_ptr<server::Driver> driver;
  std::optional<raft::RawNode> node;
  bool isApplying = true;
  bool isDiskHung = false;

  std::string owner() const {
    const apply::Outcome outcome = store.query(pb::RangeRequest{.key = "owner"});
    const auto& found = std::get<pb::RangeResponse>(outcome.response).kvs;
    if (found.empty()) return "no owner";
    return text(found[0].value.view(), " (revision ", found[0].modRevision, ")");
  }
};

pb::Request put(const char* name) {
  return pb::PutRequest{.key = "owner", .value = name};
}

// The mod revision of a missing key is 0.
pb::Request putIfUnowned(const char* name) {
  return pb::TxnRequest{
      .compare = {{.target = pb::CompareTarget::Mod, .key = "owner", .modRevision = 0}},
      .success = {{pb::PutRequest{.key = "owner", .value = name}}}};
}

pb::Request putOrReadOwner(const char* name) {
  return pb::TxnRequest{
      .compare = {{.target = pb::CompareTarget::Mod, .key = "owner", .modRevision = 0}},
      .success = {{pb::PutRequest{.key = "owner", .value = name}}},
      .failure = {{pb::RangeRequest{.key = "owner"}}}};
}

pb::Request putOtherKey() {
  return pb::PutRequest{.key = "colour", .value = "blue"};
}

// Describes what a client finds in the response to a write.
std::string describe(const apply::Outcome& outcome) {
  const auto* txn = std::get_if<pb::TxnResponse>(&outcome.response);
  if (txn == nullptr) return "OK";
  if (txn->succeeded) return "OK, compare succeeded";
  if (txn->responses.empty()) return "OK, compare failed";
  const auto& range = std::get<pb::RangeResponse>(txn->responses.front().response);
  return text("OK, compare failed, owner is ", range.kvs.at(0).value.view());
}

class Example : public testing::Test {
 protected:
  // Member 1 wins term 2, and its empty entry has index 9.
  void SetUp() override {
    Process first;
    raftpb::Snapshot snapshot{.metadata = {.index = 8, .term = 1}};
    for (const NodeId id : {1, 2, 3}) {
      first.cluster.apply({.changes = {{raftpb::ConfChangeType::ConfChangeAddNode, id}}});
      snapshot.metadata.confState.voters.push_back(id);
    }
    snapshot.data = first.state.save();
    limits_.readsAside = true;
    for (const NodeId id : {1, 2, 3}) start(id, snapshot);
    EXPECT_FALSE(up_[1].node->campaign());
    settle();
  }

  void start(NodeId id, const raftpb::Snapshot& snapshot) {
    Process& own = up_[id];
    EXPECT_FALSE(snap::DiskStorage::create(own.disk, text("member ", id), 4096)
                     ->save({.term = 1, .commit = 8}, {}, snapshot));
    own.member.emplace(*server::Member::open(own.disk, id, own.state, limits_));
    const server::Driver::Hooks hooks{
        .send = [this](const Message& m) { network_.push_back(m); },
        .readIndex =
            [&own](const base::Bytes& context) { own.node->readIndex(context); }};
    own.driver =
        *server::Driver::open(*own.member, own.cluster, own.state, limits_, hooks, {});
    raft::Config config = own.member->config();
    config.checkQuorum = config.preVote = true;  // as in Server
    own.node.emplace(config);
  }

  void deliver(Message m) {
    Process& to = up_[m.to];
    if (!to.driver->intercept(m)) std::ignore = to.node->step(std::move(m));
  }

  // Runs until only the paused threads have work left.
  void settle() {
    for (bool isBusy = true; std::exchange(isBusy, false);) {
      for (auto& [id, own] : up_) {
        while (!own.isDiskHung && own.node->hasReady()) {
          const raft::Ready rd = own.node->ready();
          EXPECT_FALSE(own.driver->process(rd));
          own.node->advance(rd);
        }
        while (own.isApplying && *own.driver->applier().runNext()) isBusy = true;
      }
      for (Message& m : std::exchange(network_, {})) {
        isBusy = true;
        if (isDelayed_(m)) {
          delayed_.push_back(std::move(m));
        } else {
          deliver(std::move(m));
        }
      }
    }
  }

  Index applied(NodeId id) { return up_[id].driver->applier().progress().applied; }

  // A tick stands for 100 ms.
  void tick(std::initializer_list<NodeId> members) {
    for (const NodeId id : members) {
      up_[id].node->raft_.setRandomizedElectionTimeout(id == 2 ? 12 : 18);
      up_[id].node->tick();
    }
    settle();
  }

  Result<apply::Outcome> serveWrite(Process& member, const pb::Request& request) {
    if (const Error error = etcdserver::check(request, kMaxTxnOps)) return error;
    const pb::RequestHeader header{.id = ++lastId_};
    const pb::InternalRaftRequest entry{.header = header, .request = request};
    const csp::Channel<apply::Outcome> channel = member.store.applied.add(header.id);
    if (const Error error = member.node->propose(pb::marshal(entry))) return error;
    if (!waitFor(channel)) return base::Errc::DeadlineExceeded;
    return *channel.recv();
  }

  // Runs the members, and times out if they have no work left and the channel is empty.
  // Keeps the channel, so that a run can report an outcome that arrives later.
  bool waitFor(const csp::Channel<apply::Outcome>& channel) {
    outcomes_[lastId_] = channel;
    settle();
    if (whileWaiting_) std::exchange(whileWaiting_, nullptr)();
    return channel.size() > 0;
  }

  // Proposes a request without waiting for its outcome. Returns the request ID.
  std::uint64_t propose(NodeId id, const pb::Request& request) {
    const pb::InternalRaftRequest entry{.header = pb::RequestHeader{.id = ++lastId_},
                                        .request = request};
    outcomes_[lastId_] = up_[id].store.applied.add(lastId_);
    EXPECT_FALSE(up_[id].node->propose(pb::marshal(entry)));
    settle();
    return lastId_;
  }

  // Returns whether the member that proposed the request has applied it.
  bool hasOutcome(std::uint64_t request) { return outcomes_.at(request).size() > 0; }

  // Returns the response, which is a timeout if the request has no outcome.
  std::string responseTo(std::uint64_t request) {
    if (hasOutcome(request)) return describe(*outcomes_.at(request).recv());
    return etcdserver::statusOf(base::Errc::DeadlineExceeded).message;
  }

  std::string write(const std::string& what, NodeId id, const pb::Request& request) {
    EXPECT_EQ(etcdserver::wayOf(request), Way::ByTheLog);
    const Result<apply::Outcome> outcome = serveWrite(up_[id], request);
    const std::string response =
        outcome ? describe(*outcome) : etcdserver::statusOf(outcome.error()).message;
    say(what, " at member ", id, ": ", response);
    return response;
  }

  // Serves a Range without options, and says the result whenever there is one.
  void get(const std::string& who, NodeId id) {
    Process& own = up_[id];
    const auto respond = [this, who, id, &own] {
      results_[who] = own.owner();
      say(who, "'s get at member ", id, ": ", results_[who]);
    };
    if (etcdserver::wayOf(pb::RangeRequest{.key = "owner"}) == Way::Serializable) {
      return respond();
    }
    if (!usesConfirmer_ || !own.driver->tryFastRead(respond)) {
      own.driver->addRead(respond);
      own.driver->startReads();
    }
    settle();
    if (!results_.contains(who)) say(who, "'s get at member ", id, " waits");
  }

  // Member 3 forwards Ada's first copy, request 1, over a slow connection.
  void writeAndTimeOut(const pb::Request& request) {
    isDelayed_ = [](const Message& m) { return m.type == raftpb::MessageType::MsgProp; };
    write("Ada's write", 3, request);
    EXPECT_FALSE(hasOutcome(1));
  }

  void deliverFirstCopy() {
    deliver(delayed_.at(0));
    settle();
    EXPECT_TRUE(hasOutcome(1));
    say("Ada's first copy reaches the leader, and is applied: ", responseTo(1));
  }

  // Returns the owner at the end.
  std::string retryAfterARead(const pb::Request& request) {
    writeAndTimeOut(request);
    get("Ada", 1);
    write("Ada's retry", 1, request);
    write("Bob's put", 1, put("Bob"));
    get("Bob", 1);
    deliverFirstCopy();
    get("Bob", 1);
    return results_["Bob"];
  }

  // Ada's first copy takes the key before her retry and Bob's attempt.
  void retryTooLate(pb::Request (*requestOf)(const char*), const char* response) {
    writeAndTimeOut(requestOf("Ada"));
    deliverFirstCopy();
    EXPECT_EQ(write("Ada's retry", 1, requestOf("Ada")), response);
    EXPECT_EQ(write("Bob's write", 1, requestOf("Bob")), response);
    EXPECT_EQ(up_[1].owner(), "Ada (revision 2)");
  }

  // Member 1 proposes a put of another key, and `events` happen while its driver is
  // writing that Ready to the disk.
  void duringFsync(std::function<void()> events) {
    Process& leader = up_[1];
    leader.isDiskHung = true;
    propose(1, putOtherKey());
    const raft::Ready rd = leader.node->ready();
    leader.disk.afterEachChange([&] {
      if (events) std::exchange(events, nullptr)();
    });
    EXPECT_FALSE(leader.driver->process(rd));
    leader.disk.afterEachChange([] {});
    EXPECT_FALSE(events);
    leader.node->advance(rd);
    leader.isDiskHung = false;
  }

  // Returns whether Bob's get is served before the fsync ends.
  bool getDuringFsync() {
    write("Ada's put", 1, put("Ada"));
    duringFsync([&] {
      say("member 1 begins the fsync of entry 11");
      get("Bob", 1);
    });
    const bool isServed = results_.contains("Bob");
    say("the fsync ends");
    settle();
    EXPECT_EQ(results_["Bob"], "Ada (revision 2)");
    return isServed;
  }

  // Bob reads at every tick, for at most a minute. Returns the leader at the end.
  NodeId hangDisk(bool suspendsReads) {
    up_[1].isDiskHung = true;
    const std::uint64_t request = propose(1, put("Ada"));
    say("member 1's fsync of Ada's put hangs");
    int ticks = 0;
    int reads = 0;
    for (; ticks < 600 && up_[3].driver->lead() != 2; ++ticks) {
      if (suspendsReads && ticks == 10) {
        up_[1].driver->suspendFastReads();
        say("after 1 s: member 1 closes its confirmer");
      }
      up_[1].driver->tryFastRead([&reads] { ++reads; });
      tick({2, 3});
    }
    const NodeId leader = up_[3].driver->lead();
    say("after ", ticks / 10, ".", ticks % 10, " s: ", reads, " gets served, and member ",
        leader, " leads");
    EXPECT_FALSE(hasOutcome(request));
    write("a new put", 3, put("Ada"));
    return leader;
  }

  server::Limits limits_;
  std::map<NodeId, Process> up_;
  std::vector<Message> network_, delayed_;
  std::function<bool(const Message&)> isDelayed_ = [](const Message&) { return false; };
  std::map<std::string, std::string> results_;  // of each client's last get
  std::map<std::uint64_t, csp::Channel<apply::Outcome>> outcomes_;  // by request ID
  std::function<void()> whileWaiting_;  // happens during the next write
  std::uint64_t lastId_ = 0;
  bool usesConfirmer_ = true;
};

TEST_F(Example, FirstPut) {
  for (auto& [id, own] : up_) own.isApplying = false;
  whileWaiting_ = [this] {
    say("member 1 proposes Ada's put, and entry ", up_[1].driver->commit_,
        " is committed");
    for (const NodeId id : {3, 2, 1}) {
      up_[id].isApplying = true;
      settle();
      EXPECT_EQ(up_[id].owner(), "Ada (revision 2)");
      EXPECT_EQ(hasOutcome(lastId_), id == 1);
      say("member ", id, " applies entry ", applied(id), ": the owner is ",
          up_[id].owner(), "; her channel ",
          hasOutcome(lastId_) ? "gets the outcome" : "is empty");
    }
  };
  EXPECT_EQ(write("Ada's put", 1, put("Ada")), "OK");
}

TEST_F(Example, SlowToApply) {
  up_[1].isApplying = false;
  EXPECT_EQ(write("Ada's put", 1, put("Ada")), "etcdserver: request timed out");
  EXPECT_EQ(applied(1), 9U);
  EXPECT_EQ(up_[2].owner(), "Ada (revision 2)");
  say("member 2 has applied entry ", applied(2), ": the owner is ", up_[2].owner());
}

TEST_F(Example, DeleteAndPut) {
  write("Ada's put", 1, put("Ada"));
  write("Bob's transaction", 1,
        pb::TxnRequest{.success = {{pb::DeleteRangeRequest{.key = "owner"}},
                                   {pb::PutRequest{.key = "owner", .value = "Bob"}}}});
  EXPECT_EQ(up_[1].driver->log().lastIndex(), 10U);
  EXPECT_EQ(up_[1].owner(), "Ada (revision 2)");
  say("the log still ends at entry ", up_[1].driver->log().lastIndex());
}

TEST_F(Example, LaggingMember) {
  up_[3].isApplying = false;
  write("Ada's put", 1, put("Ada"));
  say("applied: entry ", applied(1), " at member 1, entry ", applied(3), " at member 3");
  get("Bob", 3);
  say("member 3 applies entry 10");
  up_[3].isApplying = true;
  settle();
  EXPECT_EQ(applied(3), 10U);
  EXPECT_EQ(results_["Bob"], "Ada (revision 2)") << "a get must see an acknowledged put";
}

TEST_F(Example, ReadAndRetry) {  // shows harm
  EXPECT_EQ(retryAfterARead(put("Ada")), "Ada (revision 4)");
}

TEST_F(Example, GuardedRetry) {
  EXPECT_EQ(retryAfterARead(putIfUnowned("Ada")), "Bob (revision 3)");
}

TEST_F(Example, FirstCopyWins) {
  retryTooLate(putIfUnowned, "OK, compare failed");
}

TEST_F(Example, RetryThatReads) {
  retryTooLate(putOrReadOwner, "OK, compare failed, owner is Ada");
}

TEST_F(Example, SlowDiskWithoutConfirmer) {  // shows harm
  usesConfirmer_ = false;
  EXPECT_FALSE(getDuringFsync());
}

TEST_F(Example, SlowDisk) {
  EXPECT_TRUE(getDuringFsync()) << "a get must not wait for the leader's disk";
}

TEST_F(Example, CommitAndFsync) {
  isDelayed_ = [](const Message& m) { return m.type == raftpb::MessageType::MsgAppResp; };
  const std::uint64_t request = propose(3, put("Ada"));
  isDelayed_ = [](const Message&) { return false; };
  for (Message& m : std::exchange(delayed_, {})) deliver(std::move(m));
  up_[1].isApplying = false;
  duringFsync([&] {
    settle();
    const server::Driver& leader = *up_[1].driver;
    EXPECT_EQ(leader.commit_, 10U);
    say("member 1 sends the commit index 10, and begins the fsync of entry 11");
    EXPECT_TRUE(hasOutcome(request));
    say("Ada's put at member 3: ", responseTo(request));
    say("member 1 has applied entry ", applied(1), ", and its confirmer has the index ",
        leader.confirmer_.commit_);
    get("Bob", 1);
    say("member 1 applies entry 10");
    up_[1].isApplying = true;
    settle();
    EXPECT_EQ(applied(1), 10U);
    EXPECT_EQ(results_["Bob"], "Ada (revision 2)")
        << "a get must see an acknowledged put";
  });
}

TEST_F(Example, LateAcknowledgement) {
  isDelayed_ = [](const Message& m) { return m.to == 1; };
  get("Carol", 1);
  const Message acknowledgement = delayed_.at(0);
  isDelayed_ = [](const Message& m) { return m.to == 1 || m.from == 1; };
  for (int i = 0; i < 12; ++i) tick({2, 3});
  say("member 1 is partitioned, and member ", up_[3].driver->lead(), " becomes leader");
  write("Ada's put", 2, put("Ada"));
  get("Bob", 1);
  say("member 1 receives the acknowledgement of Carol's heartbeat");
  deliver(acknowledgement);
  settle();
  EXPECT_TRUE(results_.contains("Carol"));
  EXPECT_FALSE(results_.contains("Bob")) << "a get must not miss an acknowledged put";
}

TEST_F(Example, HungDisk) {  // shows harm
  EXPECT_EQ(hangDisk(false), 1U);
}

TEST_F(Example, HungDiskWithDeadline) {
  EXPECT_EQ(hangDisk(true), 2U);
}

}  // namespace
}  // namespace story
