// A randomized test of membership changes under crashes, message loss and partitions. It
// checks that no two nodes apply different entries at the same index, and that no term
// has two leaders.
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>

#include "base/random.hpp"
#include "base/rounds_test.hpp"
#include "base/text.hpp"
#include "raft/rawnode_test.hpp"

namespace raft::test {
namespace {

using raftpb::ConfChangeType;

// Five machines, of which the first three are the initial members. Node 1 is never
// removed, so that there is always a voter.
class MembershipStorm {
 public:
  static constexpr std::uint32_t kSize = 5;

  MembershipStorm(std::uint64_t seed, const Config& usual) : random_(seed) {
    for (NodeId id = 1; id <= kSize; ++id) {
      Config config = usual;
      config.id = id;
      config.electionTick = 5;
      config.maxCommittedSizePerReady = 1;  // apply one entry per Ready
      config.seed = seed;
      machines_[id - 1].emplace(config, disk({1, 2, 3}));
    }
  }

  // Runs `steps` random steps. Returns a description of the violation, or "".
  std::string blow(int steps) {
    for (int i = 0; i < steps && wrong_.empty(); ++i) anything();
    return wrong_;
  }

 private:
  Application& machine(NodeId id) { return *machines_[id - 1]; }
  NodeId anybody() { return 1 + random_.below(kSize); }

  void anything() {
    const std::uint32_t what = random_.below(1000);
    const NodeId id = anybody();
    RawNode& node = *machine(id).node;
    if (what < 400) {
      work(id);
    } else if (what < 900) {
      deliver();
    } else if (what < 910) {
      std::ignore = node.propose(base::text(++proposals_));
    } else if (what < 950) {
      std::ignore = node.proposeConfChange(anyChange());
    } else if (what < 970) {
      std::ignore = node.campaign();
    } else if (what < 980) {
      node.tick();
    } else if (what < 983) {
      machine(id).restart();
    } else if (what < 990) {
      side_ = {anybody(), anybody()};
    } else if (what < 995) {
      side_.clear();
    }
    look(id);
  }

  raftpb::ConfChange anyChange() {
    constexpr std::array kTypes = {ConfChangeType::ConfChangeAddNode,
                                   ConfChangeType::ConfChangeRemoveNode,
                                   ConfChangeType::ConfChangeAddLearnerNode};
    return {.type = kTypes[random_.below(3)], .nodeId = 2 + random_.below(kSize - 1)};
  }

  // Processes one Ready of node `id`, if it has one.
  void work(NodeId id) {
    Application& app = machine(id);
    if (!app.node->hasReady()) return;
    const Ready rd = app.turn();
    for (const Message& m : rd.messages) network_.push_back(m);
    for (const Entry& e : rd.committedEntries) {
      if (applied_.emplace(e.index, e).first->second != e) {
        wrong_ = base::text("two entries at index ", e.index);
      }
    }
  }

  void deliver() {
    if (network_.empty()) return;
    const std::size_t place = random_.below(static_cast<std::uint32_t>(
        std::min<std::size_t>(network_.size(), 12)));  // limited reordering
    const Message m = network_[place];
    network_.erase(network_.begin() + static_cast<std::ptrdiff_t>(place));
    if (side_.contains(m.from) != side_.contains(m.to)) return;
    std::ignore = machine(m.to).node->step(m);
    look(m.to);
  }

  void look(NodeId id) {
    const Status status = machine(id).node->status();
    if (status.softState.raftState != StateType::StateLeader) return;
    const Term term = status.hardState.term;
    if (leaders_.emplace(term, id).first->second != id) {
      wrong_ = base::text("two leaders in term ", term);
    }
  }

  base::Random random_;
  std::array<std::optional<Application>, kSize> machines_;
  std::deque<Message> network_;
  std::set<NodeId> side_;  // one side of the network partition
  std::map<Index, Entry> applied_;
  std::map<Term, NodeId> leaders_;
  std::string wrong_;
  int proposals_ = 0;
};

std::string blow(std::uint64_t seed, const Config& usual = {}) {
  return MembershipStorm(seed, usual).blow(3000);
}

// INV-MEMBERSHIP-1
TEST(MembershipStorm, AppliedEntriesAndLeadersNeverConflict) {
  for (std::uint64_t seed = 1; seed <= base::rounds(150u); ++seed) {
    ASSERT_EQ(blow(seed), "") << "membership changes must preserve Raft's safety: seed "
                              << seed;
  }
}

// Shows why a change must wait for the previous one: without that rule, about one seed in
// a hundred produces two disjoint majorities.
TEST(MembershipStorm, OverlappingChangesViolateSafety) {
  std::uint64_t seed = 1;
  while (seed <= 1000 && blow(seed, {.disableConfChangeValidation = true}).empty()) {
    ++seed;
  }
  EXPECT_LE(seed, 1000U);
}

}  // namespace
}  // namespace raft::test
