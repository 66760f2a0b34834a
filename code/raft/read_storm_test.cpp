// A randomized test of ReadIndex: each result must be at least the highest index that any
// node had committed when the read was requested.
//
// The test drops, duplicates and delays messages, replaces leaders and crashes nodes.
// Clients sometimes retry with the same context, which is how etcd's server came to
// return stale values (etcd#20418).
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "raft/cluster_test.hpp"

namespace raft::test {
namespace {

class ReadStorm {
 public:
  explicit ReadStorm(std::uint64_t seed) : random_(seed), seed_(seed) {
    for (NodeId id = 1; id <= kNodes; ++id) {
      nodes_.push_back(std::make_unique<Machine>(Config{.id = id}, disk({1, 2, 3})));
    }
  }

  void rage(int steps) {
    for (int i = 0; i < steps && !testing::Test::HasFatalFailure(); ++i) {
      act();
      for (NodeId id = 1; id <= kNodes; ++id) check(id);
    }
  }

  int answers = 0;

 private:
  static constexpr std::uint32_t kNodes = 3;

  Raft& raft(NodeId id) { return nodes_[id - 1]->raft; }
  void tell(NodeId id, Message m) { std::ignore = raft(id).step(std::move(m)); }
  void write(NodeId id) {
    for (Message& m : nodes_[id - 1]->write()) network_.push_back(std::move(m));
  }

  // Performs one random action. The thresholds are cumulative percentages.
  void act() {
    const std::uint32_t what = random_.below(100);
    const NodeId who = 1 + random_.below(kNodes);
    if (what < 60) {
      deliver();
    } else if (what < 82) {
      write(who);
    } else if (what < 87) {
      Message m{.type = MessageType::MsgProp, .from = who};
      m.entries.push_back({.data = "x"});
      tell(who, std::move(m));
    } else if (what < 96) {
      ask(who);
    } else if (what < 98) {
      tell(who, {.type = MessageType::MsgBeat, .from = who});
    } else if (what < 99 || random_.below(4) > 0) {
      tell(who, {.type = MessageType::MsgHup, .from = who});
    } else {
      nodes_[who - 1]->restart({.id = who});
    }
  }

  // Delivers, drops or duplicates one message. Messages to or from the partitioned node
  // are delayed until the partition changes.
  void deliver() {
    if (random_.below(200) == 0) {
      cutOff_ = random_.below(kNodes + 1);  // 0 means no partition
      for (Message& m : std::exchange(late_, {})) network_.push_back(std::move(m));
    }
    if (network_.empty()) return;
    const Message m = network_.front();
    network_.pop_front();
    const bool waits = m.to == cutOff_ || m.from == cutOff_;
    if (waits || random_.below(8) == 0) late_.push_back(m);
    if (waits || random_.below(12) == 0) return;
    tell(m.to, m);
    if (random_.below(4) > 0) write(m.to);
  }

  void ask(NodeId who) {
    if (random_.below(3) > 0) ++question_;
    const std::string context = std::to_string(question_);
    askedAt_.try_emplace(context, known_);
    Message m{.type = MessageType::MsgReadIndex};
    m.entries.push_back({.data = context});
    tell(who, std::move(m));
  }

  void check(NodeId id) {
    known_ = std::max(known_, raft(id).raftLog().committed());
    for (const ReadState& read : std::exchange(raft(id).readStates(), {})) {
      ++answers;
      ASSERT_GE(read.index, askedAt_.at(std::string(read.requestCtx.view())))
          << "seed " << seed_ << ": node " << id << " would read an old value";
    }
  }

  base::Random random_;
  std::uint64_t seed_;
  std::vector<std::unique_ptr<Machine>> nodes_;
  std::deque<Message> network_;
  std::deque<Message> late_;
  NodeId cutOff_ = kNone;
  Index known_ = 0;                       // the highest commit index of any node
  int question_ = 0;                      // the most recent context
  std::map<std::string, Index> askedAt_;  // `known_` at each context's first use
};

// INV-READ_INDEX-1
// INV-READ_INDEX-2
TEST(ReadStorm, NoReadIndexIsStale) {
  int answers = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    ReadStorm storm(seed);
    storm.rage(2000);
    if (HasFatalFailure()) return;
    answers += storm.answers;
  }
  EXPECT_GT(answers, 400) << "the runs must complete enough reads to be meaningful";
}

}  // namespace
}  // namespace raft::test
