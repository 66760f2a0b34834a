// The example of the chapter three-processes: node 1 leads, client A writes blue at node
// 3, and client B uses the same key at node 2. Each member has raftkv's routes, store and
// server, with their threads. The story supplies the disks, the network and the clock.
// Links: server/server server/membership/identity.cpp rafthttp/http
#include <gtest/gtest.h>

#include <memory>
#include <mutex>

#include "fs/memory_disk.hpp"
#include "kv/api.hpp"
#include "raftnet/http_exchange.hpp"
#include "rafttest/linearizable.hpp"
#include "server/recovery/backup.hpp"
#include "story.hpp"
#include "threads.hpp"

// The linker sends each call of steady_clock::now here, so time passes only in `pass`.
// The clock starts far ahead of the kernel's, so a thread that waits for a timer sleeps.
static std::atomic<csp::TimePoint> storyTime{csp::TimePoint(std::chrono::years(100))};
csp::TimePoint storyNow() asm("__wrap__ZNSt6chrono3_V212steady_clock3nowEv");
csp::TimePoint storyNow() {
  return storyTime;
}

namespace story {
namespace {

using namespace std::chrono_literals;
using raft::NodeId;
using raftpb::Message;
using rafttest::Operation;
using enum raftpb::MessageType;
using Call = raftnet::Exchange;

struct Node {
  fs::MemoryDisk disk;
  kv::Store store;
  std::unique_ptr<server::Server> server;
  raftnet::HttpServer::Handle handle;
  raftnet::HttpLoop loop;  // never started, so a response stays in its Call
};

class Example : public testing::Test {
 protected:
  // Elects node 1, and fills the log, so that the next write becomes entry 12.
  void SetUp() override {
    for (const NodeId id : {1, 2, 3}) start(id);
    EXPECT_FALSE(server(1).campaign({}));
    settle();
    pass(500ms);  // each server retries the read that it made at its start
    const kv::Request white{.changes = {{"color", "white"}}};
    for (Index index = lastIndex(1); index < 10; ++index) {
      EXPECT_FALSE(server(1).propose({}, white.encode()));
    }
    settle();
    put("A", 1, "white");
  }

  void TearDown() override {
    for (const auto& [id, node] : nodes_) {
      if (node.server) node.server->stop();
    }
  }

  // The members have no peer URLs, so their transports open no connections.
  void start(NodeId id) {
    Node& node = nodes_[id];
    const server::Options options{.peer = {.id = id},
                                  .members = {{.id = 1}, {.id = 2}, {.id = 3}},
                                  .limits = {.segmentSize = 8192},
                                  .hasElectionTimer = false};
    node.server = *server::Server::start(node.disk, options, node.store);
    story::settle();
    // The hooks are const, so they may be replaced as a whole, but not assigned to.
    auto* const place = const_cast<server::Driver::Hooks*>(&node.server->driver_->hooks_);
    server::Driver::Hooks hooks = *place;
    hooks.send = [this](const Message& m) {
      const std::lock_guard lock(networkLock_);
      network_.push_back(m);
    };
    std::destroy_at(place);
    std::construct_at(place, std::move(hooks));
    node.handle = kv::newApi(text("n", id), *node.server, node.store);
  }

  // Delivers one message at a time, until every thread is blocked.
  void settle() {
    for (story::settle(); !network_.empty();) {
      std::ranges::stable_sort(network_, {}, &Message::from);
      for (const Message& m : std::exchange(network_, {})) {
        if (isDelayed_(m)) {
          delayed_.push_back(m);
        } else {
          deliver(m);
        }
      }
    }
  }

  void deliver(const Message& m) {
    if (!server(m.to).isStopping_) EXPECT_FALSE(server(m.to).process({}, m));
    story::settle();
  }

  void deliverDelayed(raftpb::MessageType type) {
    for (const Message& m : std::exchange(delayed_, {})) {
      if (m.type == type) {
        deliver(m);
      } else {
        delayed_.push_back(m);
      }
    }
    settle();
  }

  void pass(csp::Duration duration) {
    storyTime = storyTime.load() + duration;
    csp::Timer({}, [] {});  // wakes the timer thread
    settle();
  }

  // Passes a request to a member's routes, as the I/O thread does.
  const Call& send(NodeId id, raftnet::HttpRequest request) {
    Node& node = nodes_[id];
    Call& call = neverDestroyed<Call>(Call{.request = request, .loop = &node.loop});
    node.handle(raftnet::startCall(call));
    settle();
    return call;
  }

  const Call& write(NodeId id, const std::string& value) {
    return send(id, {.method = "PUT", .path = "/kv/color", .body = value});
  }

  // Returns the value that a read has found, or else the response's status.
  static std::string resultOf(const Call& call) {
    if (!call.response) return "waits";
    const int status = call.response->status;
    return status == 200 ? call.response->body : text(status);
  }

  // Adds an operation to the history, and returns its position there.
  std::size_t begin(const std::string& client, Operation operation) {
    operation.call = ++time_;
    clients_.push_back(client);
    history_.push_back(operation);
    return history_.size() - 1;
  }

  // Records the response to a write, unless its outcome is unknown.
  std::string end(std::size_t operation, const Call& call) {
    if (resultOf(call) == "204") history_[operation].end = ++time_;
    return resultOf(call);
  }

  std::string put(const std::string& client, NodeId id, const std::string& value) {
    const std::size_t operation = begin(client, {.isWrite = true, .value = value});
    return end(operation, write(id, value));
  }

  struct Read {
    std::size_t operation;
    const Call& call;
  };

  // Starts a linearizable read at node 2.
  Read read(const std::string& client) {
    return {begin(client, {}), send(2, {.method = "GET", .path = "/kv/color"})};
  }

  // Records and reports the response to a read.
  std::string end(const Read& read) {
    history_[read.operation].value = resultOf(read.call);
    history_[read.operation].end = ++time_;
    report(clients_[read.operation], " reads ", resultOf(read.call));
    return resultOf(read.call);
  }

  server::Server& server(NodeId id) { return *nodes_[id].server; }
  std::string valueAt(NodeId id) { return *nodes_[id].store.get("color"); }
  Index lastIndex(NodeId id) { return server(id).log().lastIndex(); }
  Index commit(NodeId id) { return server(id).status().hardState.commit; }
  Index applied(NodeId id) { return server(id).status().applied; }

  void report(const auto&... parts) {
    if (!isQuiet_) say(parts...);
  }

  void delayAcknowledgements() {
    isDelayed_ = [](const Message& m) { return m.type == MsgAppResp; };
  }

  void deliverAcknowledgements() {
    isDelayed_ = [](const Message&) { return false; };
    deliverDelayed(MsgAppResp);
  }

  // Delays the messages for node 2, and counts its ReadIndex requests.
  void slowDownNode2() {
    isDelayed_ = [this](const Message& m) {
      if (m.type == MsgReadIndex) ++requests_;
      return m.to == 2;
    };
  }

  // Delivers the leader's response to node 2, and returns its read index.
  Index deliverReadIndex() {
    const auto found = std::ranges::find(delayed_, MsgReadIndexResp, &Message::type);
    const Index index = found == delayed_.end() ? 0 : found->index;
    deliverDelayed(MsgReadIndexResp);
    return index;
  }

  // B's read overlaps A's write, and C and D begin to read after that write.
  void playReaders() {
    slowDownNode2();
    const std::size_t a = begin("A", {.isWrite = true, .value = "blue"});
    report("A sends its write, which is slow to reach node 3");
    const Read b = read("B");
    report("B begins to read; ReadIndex requests so far: ", requests_);
    report("A writes blue: ", end(a, write(3, "blue")));
    const Read c = read("C"), d = read("D");
    report("C and D begin to read; ReadIndex requests so far: ", requests_);
    EXPECT_EQ(requests_, 1);
    report("the first response arrives, with read index ", deliverReadIndex());
    EXPECT_EQ(end(b), "white");
    EXPECT_EQ(resultOf(c.call), "waits");
    report("the second response arrives, with read index ", deliverReadIndex(),
           ", and then entry 12");
    EXPECT_EQ(resultOf(c.call), "waits");
    deliverDelayed(MsgApp);
    EXPECT_EQ(end(c), "blue");
    EXPECT_EQ(end(d), "blue");
    EXPECT_EQ(requests_, 2);
  }

  // Node 1 sends A's write to node 2 alone, and crashes.
  const Call& writeAndCrash() {
    isDelayed_ = [](const Message& m) {
      return m.to == 1 ? m.type != MsgProp : m.to == 3;
    };
    const Call& call = write(3, "blue");
    server(1).stop();
    isDelayed_ = [](const Message&) { return false; };
    EXPECT_EQ(lastIndex(2), 12U);
    EXPECT_EQ(lastIndex(3), 11U);
    return call;
  }

  void electNode2() {
    EXPECT_FALSE(server(3).node_->forgetLeader({}));  // as after an election timeout
    EXPECT_FALSE(server(2).campaign({}));
    settle();
    report("node ", server(3).status().softState.lead,
           " is elected, and commits the entries up to ", commit(2));
  }

  // Plays the opening scene and B's requests, and returns B's last result.
  std::string playTimeout(bool retries) {
    const std::size_t a = begin("A", {.isWrite = true, .value = "blue"});
    const Call& call = writeAndCrash();
    pass(7s);
    report("A writes blue: ", end(a, call));
    EXPECT_EQ(resultOf(call), "503");
    electNode2();
    EXPECT_EQ(end(read("B")), "blue");
    report("B writes red: ", put("B", 2, "red"));
    if (retries) {  // for A's program, this is still the same operation
      report("A's library repeats the write: ", end(a, write(3, "blue")));
    }
    return end(read("B"));
  }

  void printHistory() {
    for (std::size_t i = 0; i < history_.size(); ++i) {
      const Operation& each = history_[i];
      say(clients_[i], each.isWrite ? " writes " : " reads ", *each.value, ", from time ",
          each.call, " to ", each.end);
    }
  }

  bool isLinearizable() {
    const bool hasOrder = !rafttest::findContradiction(history_);
    say("checker: ", hasOrder ? "an order exists" : "no order exists");
    return hasOrder;
  }

  // With an attempt, a queue may keep a request that its destructor would wait for.
  std::map<NodeId, Node>& nodes_ = neverDestroyed<std::map<NodeId, Node>>();
  std::mutex networkLock_;
  std::vector<Message> network_, delayed_;
  std::function<bool(const Message&)> isDelayed_ = [](const Message&) { return false; };
  std::uint64_t time_ = 0;  // of the history
  std::vector<Operation> history_;
  std::vector<std::string> clients_;  // of the operations in history_
  int requests_ = 0;
  bool isQuiet_ = false;
};

TEST_F(Example, Write) {
  delayAcknowledgements();
  const Call& call = write(3, "blue");
  const auto sayState = [&](const char* entryIs) {
    say("entry ", lastIndex(3), " is ", entryIs, ": the stores hold ", valueAt(1), ", ",
        valueAt(2), ", ", valueAt(3), ", and A ", call.response ? "gets " : "",
        resultOf(call));
  };
  sayState("appended");
  EXPECT_EQ(valueAt(3), "white");
  EXPECT_EQ(resultOf(call), "waits");
  deliverAcknowledgements();
  sayState("committed");
  EXPECT_EQ(commit(3), 12U);
  for (const NodeId id : {1, 2, 3}) EXPECT_EQ(valueAt(id), "blue");
  EXPECT_EQ(resultOf(call), "204");
}

TEST_F(Example, Crowd) {
  delayAcknowledgements();
  std::vector<const Call*> calls = {&write(3, "blue")};
  while (calls.size() < 10) {
    calls.push_back(&send(3, {.method = "PUT", .path = text("/kv/key", calls.size())}));
  }
  deliverAcknowledgements();
  const auto entries = server(3).log().entries(12, lastIndex(3) + 1, 4096);
  for (const raftpb::Entry& entry : *entries) {
    const std::size_t size = kv::Request::decode(entry.data)->changes.size();
    say("entry ", entry.index, ": ", size, size == 1 ? " write" : " writes");
  }
  EXPECT_EQ(applied(3), 16U) << "the waiting writes must share one entry";
  EXPECT_EQ(nodes_[3].store.size().keys, 10U);
  for (const Call* call : calls) EXPECT_EQ(resultOf(*call), "204");
}

TEST_F(Example, Lagging) {
  slowDownNode2();
  say("A writes blue: ", put("A", 3, "blue"));
  say("node 2 has applied entry ", applied(2), ", and its store holds ", valueAt(2));
  EXPECT_EQ(valueAt(2), "white");
  const Read b = read("B");
  const Index index = deliverReadIndex();
  say("B begins to read, gets read index ", index, ", and ", resultOf(b.call));
  EXPECT_EQ(resultOf(b.call), "waits");
  say("entry 12 reaches node 2");
  deliverDelayed(MsgApp);
  EXPECT_EQ(end(b), "blue");
}

TEST_F(Example, Readers) {
  playReaders();
}

TEST_F(Example, Timeout) {
  const Call& call = writeAndCrash();
  say("node 1 sends entry ", lastIndex(2), " to node 2, and crashes");
  pass(7s - 1ms);
  EXPECT_EQ(resultOf(call), "waits");
  pass(1ms);
  say("7 s pass without a new leader, and A ", call.response ? "gets " : "still ",
      resultOf(call));
  ASSERT_EQ(resultOf(call), "503") << "a write must end at its deadline";
  electNode2();
  say("node 3's store holds ", valueAt(3));
  EXPECT_EQ(valueAt(3), "blue");
}

// The mistake is the client's, so this run expects the harm.
TEST_F(Example, Retry) {  // shows harm
  EXPECT_EQ(playTimeout(true), "blue");
}

TEST_F(Example, NoRetry) {
  EXPECT_EQ(playTimeout(false), "red");
}

TEST_F(Example, CheckReaders) {
  isQuiet_ = true;
  playReaders();
  EXPECT_TRUE(isLinearizable()) << "B's read may take effect before A's write";
}

TEST_F(Example, CheckRetry) {
  isQuiet_ = true;
  playTimeout(true);
  printHistory();
  EXPECT_FALSE(isLinearizable()) << "one write cannot take effect twice";
}

TEST_F(Example, NoLeader) {
  for (const NodeId id : {1, 2}) server(id).stop();
  EXPECT_FALSE(server(3).node_->forgetLeader({}));
  for (int client = 0; client < 10; ++client) write(3, "blue");
  const int workers = server(3).metrics().proposalsPending;
  say("10 writes arrive, and ", workers, " workers wait for a leader");
  EXPECT_EQ(workers, 4);
  const Call& status = send(3, {.method = "GET", .path = "/status"});
  say("GET /status: ", status.response ? "served at once" : "no worker is free");
  ASSERT_TRUE(status.response) << "waiting writes must not block other requests";
  EXPECT_EQ(status.response->status, 200);
}

TEST_F(Example, LastDisk) {
  isDelayed_ = [](const Message& m) { return m.to == 2 || m.commit == 12; };
  const std::string status = put("A", 1, "blue");
  say("A writes blue at node 1: ", status);
  EXPECT_EQ(status, "204");
  say("node 3's log ends at entry ", lastIndex(3), "; its commit index is ", commit(3));
  say("node 3's store, at entry ", applied(3), ": ", valueAt(3));
  EXPECT_EQ(valueAt(3), "white");
  nodes_[3].server.reset();
  kv::Store restored;
  const auto state = server::readMember(nodes_[3].disk, restored);
  ASSERT_TRUE(state) << state.error().message();
  say("restored up to entry ", state->metadata.index, ": ", *restored.get("color"));
  EXPECT_EQ(restored.get("color"), "blue");
}

using Diagrams = Example;

TEST_F(Diagrams, History) {
  isQuiet_ = true;
  playReaders();
  std::vector<Lane> lanes;
  for (std::size_t i = 0; i < history_.size(); ++i) {
    const Operation& each = history_[i];
    const std::string label = "client " + clients_[i];
    if (lanes.empty() || lanes.back().label != label) lanes.push_back({.label = label});
    lanes.back().bars.push_back({.from = each.call,
                                 .to = each.end,
                                 .text = (each.isWrite ? "put " : "get ") + *each.value});
  }
  EXPECT_EQ(std::pair(history_[1].call, history_[1].end), std::pair(3UL, 5UL));
  EXPECT_EQ(std::pair(history_[2].call, history_[2].end), std::pair(4UL, 8UL));
  drawLanes("history", lanes, {}, "time", {1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
}

}  // namespace
}  // namespace story
