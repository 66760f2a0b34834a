// The example of the chapter three-processes: node 1 leads, client A writes blue at node
// 3, and client B uses the same key at node 2. kv/store.hpp brings the whole program into
// a story, so the members run the one-key application of drivers.hpp.
// Links: server/membership/identity.cpp
#include <mutex>

#include "csp/channel.hpp"
#include "drivers.hpp"
#include "raftnet/batcher.hpp"
#include "rafttest/linearizable.hpp"
#include "server/recovery/backup.hpp"
#include "threads.hpp"

namespace story {
namespace {

using rafttest::Operation;

class Example : public Drivers<Colour> {
 protected:
  // Fills the log, so that the next write becomes entry 12.
  void SetUp() override {
    start();
    while (lastIndex(1) < 10) propose(1, "white");
    put("A", 1, "white");
  }

  // Proposes a write as a worker does, and returns 204 if it is applied, or else 503.
  int send(NodeId node, const std::string& value) {
    propose(node, value);
    return valueAt(node) == value ? 204 : 503;
  }

  // Adds an operation to the history, and returns its position there.
  std::size_t begin(const std::string& client, Operation operation) {
    operation.call = ++time_;
    clients_.push_back(client);
    history_.push_back(operation);
    return history_.size() - 1;
  }

  int end(std::size_t write, int status) {
    if (status == 204) history_[write].end = ++time_;
    return status;
  }

  int put(const std::string& client, NodeId node, const std::string& value) {
    const std::size_t write = begin(client, {.isWrite = true, .value = value});
    return end(write, send(node, value));
  }

  // Starts a linearizable read at node 2.
  std::size_t read(const std::string& client) {
    const std::size_t read = begin(client, {});
    driver(2).addRead([=, this] {
      history_[read].value = valueAt(2);
      history_[read].end = ++time_;
      report(client, " reads ", valueAt(2));
    });
    driver(2).startReads();
    settle();
    return read;
  }

  std::string valueAt(NodeId node) { return application(node).value; }
  std::string resultOf(std::size_t read) {
    return history_[read].value.value_or("waits");
  }

  void report(const auto&... parts) {
    if (!isQuiet_) say(parts...);
  }

  // Delays the messages for node 2, and counts its ReadIndex requests.
  void slowDownNode2() {
    intercepts_ = [this](const Message& m) {
      if (m.type == MsgReadIndex) ++requests_;
      if (m.to == 2) delayed_.push_back(m);
      return m.to == 2;
    };
  }

  void deliverDelayed(raftpb::MessageType type) {
    for (const Message& m : std::exchange(delayed_, {})) {
      m.type == type ? deliver(m) : delayed_.push_back(m);
    }
    settle();
  }

  // B's read overlaps A's write, and C and D begin to read after that write.
  void playReaders() {
    slowDownNode2();
    const std::size_t write = begin("A", {.isWrite = true, .value = "blue"});
    report("A sends its write, which is slow to reach node 3");
    const std::size_t b = read("B");
    report("B begins to read; ReadIndex requests so far: ", requests_);
    report("A writes blue: ", end(write, send(3, "blue")));
    const std::size_t c = read("C"), d = read("D");
    report("C and D begin to read; ReadIndex requests so far: ", requests_);
    EXPECT_EQ(requests_, 1);
    report("the first response arrives, with read index 11");
    deliverDelayed(MsgReadIndexResp);
    EXPECT_EQ(resultOf(b), "white");
    EXPECT_EQ(resultOf(c), "waits");
    report("the second response arrives, with read index 12, and then entry 12");
    deliverDelayed(MsgReadIndexResp);
    EXPECT_EQ(resultOf(c), "waits");
    deliverDelayed(MsgApp);
    EXPECT_EQ(resultOf(c), "blue");
    EXPECT_EQ(resultOf(d), "blue");
    EXPECT_EQ(requests_, 2);
  }

  // Plays the opening scene and B's requests, and returns B's last result.
  std::string playTimeout(bool retries) {
    intercepts_ = [](const Message& m) {
      return m.to == 1 ? m.type != MsgProp : m.to == 3;
    };
    const std::size_t write = begin("A", {.isWrite = true, .value = "blue"});
    const int status = send(3, "blue");
    report("A writes blue: ", status);
    EXPECT_EQ(status, 503);
    EXPECT_EQ(lastIndex(2), 12U);
    up_.erase(1);
    intercepts_ = [](const Message&) { return false; };
    passTicks(50);
    report("node ", driver(3).lead(), " is elected, and commits the entries up to ",
           commit(2));
    EXPECT_EQ(resultOf(read("B")), "blue");
    report("B writes red: ", put("B", 2, "red"));
    if (retries) {  // for A's program, this is still the same operation
      report("A's library repeats the write: ", end(write, send(3, "blue")));
    }
    return resultOf(read("B"));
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

  std::uint64_t time_ = 0;
  std::vector<Operation> history_;
  std::vector<std::string> clients_;  // of the operations in history_
  std::vector<Message> delayed_;
  int requests_ = 0;
  bool isQuiet_ = false;
};

// The queue has the options of the writers' queue in kv/api.cpp. A batch is proposed as
// the number of its writes, and its worker waits until all ten writes have arrived.
TEST_F(Example, Crowd) {
  auto& turn = neverDestroyed<std::mutex>();  // the node is not thread-safe
  const auto allHaveArrived = csp::Channel<csp::Unit>::make();
  const auto serve = [=, this, &turn](const std::vector<std::string>& batch) {
    std::unique_lock lock(turn);
    EXPECT_FALSE(up_.at(3).node->propose(text(batch.size())));
    lock.unlock();
    std::ignore = allHaveArrived.recv();
  };
  auto& writes = neverDestroyed<raftnet::Batcher<std::string>>(
      std::make_shared<raftnet::WorkerPool>(),
      raftnet::BatchOptions{raftnet::WorkClass::Consensus, 4, raftnet::kMaxBatchBytes},
      serve);
  for (int client = 0; client < 10; ++client) {
    writes.add("PUT /kv/color");
    story::settle();
  }
  allHaveArrived.close();
  story::settle();
  settle();
  const auto entries = driver(3).log().entries(12, lastIndex(3) + 1, 4096);
  for (const raftpb::Entry& entry : *entries) {
    const std::string_view size = entry.data.view();
    say("entry ", entry.index, ": ", size, size == "1" ? " write" : " writes");
  }
  EXPECT_EQ(applied(3), 16U);
  EXPECT_EQ(valueAt(3), "6") << "the waiting writes must share one entry";
}

TEST_F(Example, Lagging) {
  slowDownNode2();
  say("A writes blue: ", put("A", 3, "blue"));
  say("node 2 has applied entry ", applied(2), ", and its store holds ", valueAt(2));
  EXPECT_EQ(valueAt(2), "white");
  const std::size_t b = read("B");
  deliverDelayed(MsgReadIndexResp);
  say("B begins to read, gets read index ", commit(1), ", and ", resultOf(b));
  EXPECT_EQ(resultOf(b), "waits");
  say("entry 12 reaches node 2");
  deliverDelayed(MsgApp);
  EXPECT_EQ(resultOf(b), "blue");
}

TEST_F(Example, Readers) {
  playReaders();
}

// The mistake is the client's, so this run expects the harm.
TEST_F(Example, Retry) {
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

// The queues have the options of those in kv/api.cpp and raftdaemon/admin_api.cpp.
TEST_F(Example, NoLeader) {
  using Queue = raftnet::Batcher<std::string>;
  using enum raftnet::WorkClass;
  const auto pool = std::make_shared<raftnet::WorkerPool>();
  const auto leaderIsElected = csp::Channel<csp::Unit>::make();
  auto& hasStatus = neverDestroyed<std::atomic<bool>>(false);
  auto& writes = neverDestroyed<Queue>(
      pool, raftnet::BatchOptions{Consensus, 4, raftnet::kMaxBatchBytes},
      [=](auto) { std::ignore = leaderIsElected.recv(); });
  auto& status = neverDestroyed<Queue>(pool, raftnet::BatchOptions{Short, 2},
                                       [&hasStatus](auto) { hasStatus = true; });
  for (int client = 0; client < 10; ++client) {
    writes.add("PUT /kv/color");
    story::settle();
  }
  say("10 writes arrive: ", writes.workers, " workers wait for a leader, and ",
      writes.jobs_.size(), " writes are queued");
  status.add("GET /status");
  story::settle();
  say("GET /status: ", hasStatus ? "served at once" : "no worker is free");
  EXPECT_TRUE(hasStatus) << "waiting writes must not block other requests";
}

TEST_F(Example, LastDisk) {
  partitioned_ = 2;
  intercepts_ = [](const Message& m) { return m.commit == 12; };
  const int status = put("A", 1, "blue");
  say("A writes blue at node 1: ", status);
  EXPECT_EQ(status, 204);
  say("node 3's log ends at entry ", lastIndex(3), "; its commit index is ", commit(3));
  say("node 3's store, at entry ", applied(3), ": ", valueAt(3));
  EXPECT_EQ(valueAt(3), "white");
  up_.clear();
  Colour restored;
  const auto state = server::readMember(disks_[3], restored);
  ASSERT_TRUE(state) << state.error().message();
  say("restored up to entry ", state->metadata.index, ": ", restored.value);
  EXPECT_EQ(restored.value, "blue");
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
