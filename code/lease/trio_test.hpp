// Trio: three members on one thread, each with a store and a lessor, for tests that span
// several terms. One member can be stuck: it does no work, and its messages are queued.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>

#include "apply/apply.hpp"
#include "lease/lessor.hpp"
#include "raft/memory_storage.hpp"
#include "raft/propose_in_term.hpp"

namespace lease {

/// A cluster of the members 1, 2 and 3, initially without a leader.
class Trio {
 public:
  /// The state of one member.
  struct Member {
    std::shared_ptr<raft::MemoryStorage> log = std::make_shared<raft::MemoryStorage>();
    std::optional<raft::RawNode> node = {};
    std::deque<raftpb::Message> inbox = {};
    apply::State state = {};
    Lessor lessor = {};
  };

  Trio() {
    for (const raft::NodeId id : {1U, 2U, 3U}) {
      Member& its = members[id];
      std::ignore = its.log->applySnapshot(
          {.metadata = {.confState = {.voters = {1, 2, 3}}, .index = 1, .term = 1}});
      its.node.emplace(raft::Config{.id = id, .storage = its.log, .applied = 1});
    }
  }

  /// Makes member `id` win an election, and promotes its lessor at time `now`.
  void elect(raft::NodeId id, Millis now) {
    Member& its = members.at(id);
    std::ignore = its.node->campaign();
    work();
    its.lessor.promote(its.state.leases, its.node->term(), now);
  }

  /// Proposes `requests` at member `id`, in `term` only; 0 allows any term.
  void propose(raft::NodeId id, const std::vector<pb::Request>& requests,
               raft::Term term = 0) {
    const raftpb::Message m{.type = raftpb::MessageType::MsgProp,
                            .from = id,
                            .term = term,
                            .entries = entriesOf(requests, 0)};
    std::ignore = raft::proposeInTerm(*members.at(id).node, m);
    work();
  }

  /// Runs one round of the lessor of member `id`, and returns its decisions.
  std::vector<pb::Request> decide(raft::NodeId id, const Round& round) {
    return members.at(id).lessor.decide(members.at(id).state.leases, round);
  }

  /// Runs all members except the stuck member until no work is left.
  void work() {
    for (bool isBusy = true; std::exchange(isBusy, false);) {
      for (auto& [id, its] : members) isBusy |= id != stuck && workAt(its);
    }
  }

  std::map<raft::NodeId, Member> members;  ///< The members by ID.
  raft::NodeId stuck = raft::kNone;        ///< The ID of the stuck member, if any.

 private:
  bool workAt(Member& its) {
    for (const auto& m : std::exchange(its.inbox, {})) std::ignore = its.node->step(m);
    if (!its.node->hasReady()) return false;
    const raft::Ready rd = its.node->ready();
    if (!rd.entries.empty()) its.log->append(rd.entries);
    for (const raftpb::Message& m : rd.messages) members.at(m.to).inbox.push_back(m);
    for (const raftpb::Entry& entry : rd.committedEntries) {
      its.lessor.note(apply::applyEntry(its.state, entry)->request);
    }
    its.node->advance(rd);
    return true;
  }
};

}  // namespace lease
