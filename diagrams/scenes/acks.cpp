// Five voters acknowledge at different indexes, and the commit index follows the middle.
// The leader counts with the real MajorityConfig; the messages are played by hand.
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "raft/memory_storage.hpp"
#include "raft/quorum/majority.hpp"
#include "strips.hpp"

namespace {

using base::text;
using raft::Index;
using raft::NodeId;

const raft::quorum::MajorityConfig kVoters = {1, 2, 3, 4, 5};
constexpr NodeId kLeader = 1;

std::string roleOf(NodeId id) {
  return id == kLeader ? "leader" : "follower";
}

std::vector<scenes::Strip> lanes() {
  std::vector<scenes::Strip> all;
  for (const NodeId id : kVoters)
    all.push_back({text(id), text("node ", id), roleOf(id)});
  return all;
}

// The voters' disks, with entries of term 1, and the leader's match indexes.
class Scene {
 public:
  explicit Scene(const std::vector<Index>& lastIndexes) {
    for (const NodeId id : kVoters) {
      disks_[id] = std::make_shared<raft::MemoryStorage>();
      fill(id, lastIndexes[id - 1]);
      play_.watch(text(id), [this, id] {
        return scenes::card(id == down_ ? "down" : roleOf(id), 1, logOf(id), *disks_[id]);
      });
    }
    acked_[kLeader] = disks_[kLeader]->lastIndex();
  }

  void draw(NodeId voter) { play_.log(text(voter), logOf(voter)); }

  void holds(NodeId voter, Index last) {
    fill(voter, last);
    draw(voter);
  }

  void falls(NodeId voter) {
    down_ = voter;
    play_.crash(text(voter));
  }

  // A follower acknowledges, and the leader looks at the middle again.
  void acks(NodeId follower, Index index) {
    play_.send(text(follower), text(kLeader), text("MsgAppResp ", index));
    acked_[follower] = index;
    const Index committed = kVoters.committedIndex([&](NodeId id) { return acked_[id]; });
    play_.note("", "sorted match indexes: " + row());
    if (committed == committed_) return;
    committed_ = committed;
    draw(kLeader);
  }

  void print() const { play_.print(); }

 private:
  void fill(NodeId voter, Index last) {
    for (Index i = disks_[voter]->lastIndex() + 1; i <= last; ++i) {
      disks_[voter]->append({raftpb::Entry{.term = 1, .index = i}});
    }
  }

  raft::RaftLog logOf(NodeId voter) {
    raft::RaftLog log(disks_[voter], [](raft::Level, const std::string&) {});
    if (voter == kLeader) log.commitTo(committed_);
    return log;
  }

  // The acknowledgements, highest first, the middle one in brackets.
  std::string row() {
    std::vector<Index> match;
    for (const NodeId id : kVoters) match.push_back(acked_[id]);
    std::sort(match.begin(), match.end(), std::greater<>());
    std::string out;
    for (std::size_t i = 0; i < match.size(); ++i) {
      out += i == 0 ? "" : " ";
      out += i == match.size() / 2 ? text("[", match[i], "]") : text(match[i]);
    }
    return out;
  }

  std::map<NodeId, Index> acked_;
  Index committed_ = 0;
  std::map<NodeId, std::shared_ptr<raft::MemoryStorage>> disks_;
  NodeId down_ = 0;
  scenes::Strips play_{"Five voters: the commit index is the median match index",
                       lanes()};
};

}  // namespace

int main() {
  Scene scene({6, 4, 2, 6, 0});
  for (const NodeId id : {1U, 2U, 3U, 4U}) scene.draw(id);
  scene.falls(5);
  scene.acks(2, 4);
  scene.acks(3, 2);
  scene.acks(4, 6);
  scene.holds(3, 6);
  scene.acks(3, 6);
  scene.holds(2, 6);
  scene.acks(2, 6);
  scene.print();
}
