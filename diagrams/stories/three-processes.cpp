// The example of the chapter three-processes: node 1 leads, client A writes blue at node
// 3, and client B uses the same key at node 2. kv::Store needs libraries that a story
// lacks, so an application with one key takes its place.
#include "csp/channel.hpp"
#include "drivers.hpp"
#include "raftnet/batcher.hpp"
#include "threads.hpp"

namespace story {
namespace {

class Example : public Drivers<Colour> {
 protected:
  // Fills the log, so that the next write becomes entry 12.
  void SetUp() override {
    start();
    while (lastIndex(1) < 11) put(1, "white");
  }

  // Proposes a write as a worker does, and returns 204 if it is applied, or else 503.
  int put(NodeId id, const std::string& value) {
    propose(id, value);
    const bool isApplied = application(id).value == value;
    return isApplied ? 204 : 503;
  }

  void readAsB() {
    driver(2).addRead([this] { say("B reads ", application(2).value); });
    driver(2).startReads();
    settle();
  }

  // Plays the opening scene and B's requests, and returns the final value.
  std::string playTimeout(bool retries) {
    intercepts_ = [](const Message& m) {
      return m.to == 1 ? m.type != MsgProp : m.to == 3;
    };
    say("A writes blue: ", put(3, "blue"));
    EXPECT_EQ(lastIndex(2), 12U);
    up_.erase(1);
    intercepts_ = [](const Message&) { return false; };
    passTicks(50);
    say("node ", driver(3).lead(), " is elected, and commits the entries up to ",
        commit(2));
    readAsB();
    say("B writes red: ", put(2, "red"));
    if (retries) say("A's library repeats the write: ", put(3, "blue"));
    readAsB();
    return application(2).value;
  }
};

// The mistake is the client's, so this run expects the harm.
TEST_F(Example, Retry) {
  EXPECT_EQ(playTimeout(true), "blue");
}

TEST_F(Example, NoRetry) {
  EXPECT_EQ(playTimeout(false), "red");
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
  const int status = put(1, "blue");
  say("A writes blue at node 1: ", status);
  EXPECT_EQ(status, 204);
  say("node 3's log ends at entry ", lastIndex(3), "; its commit index is ", commit(3));
  const auto restoreUpTo = [this](Index last) {
    Colour restored;
    const auto entries = driver(3).log().entries(5, last + 1, 4096);
    for (const raftpb::Entry& entry : *entries) restored.apply(entry);
    say("restored up to entry ", last, ": ", restored.value);
    return restored.value;
  };
  EXPECT_EQ(restoreUpTo(commit(3)), "white");
  EXPECT_EQ(restoreUpTo(lastIndex(3)), "blue");
}

}  // namespace
}  // namespace story
