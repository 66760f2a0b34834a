// The nodes' applications. They process Readies, synchronously or on storage threads, and
// a crash loses everything that is not on disk. Tested by sim/sim_test.cpp.
#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "raft/confchange/entry.hpp"
#include "raftpb/describe.hpp"
#include "rafttest/interaction_env.hpp"
#include "sim/cluster.hpp"

namespace sim {

using base::text;
using raft::StateType;
using raftpb::Message;
using raftpb::MessageType;

#if STAGE >= RESTART
namespace {

// Returns whether only a part of `write` has reached the disk.
bool isHalf(const raft::MemoryStorage& disk, const Write& write) {
  if (write.entries.empty()) return false;
  const auto has = [&disk](const raftpb::Entry& entry) {
    return disk.term(entry.index) == entry.term;
  };
  const bool isKnown = disk.initialState().hardState.commit >= write.state.commit;
  return has(write.entries.front()) && !(has(write.entries.back()) && isKnown);
}

}  // namespace

#endif
// Processes a whole Ready, or passes it to the storage threads if writes are
// asynchronous.
void Cluster::ready(NodeId id) {
  Node& own = node(id);
  raft::Ready rd = own.raw->ready();
  answerReads(rd.readStates);
  if (rd.snapshot && !rd.entries.empty()) sights_.saw(Sight::SnapshotAndEntries);
  if (own.config.asyncStorageWrites) return handOut(id, rd);
  write(id, rd.hardState.value_or(raft::HardState()), rd.entries, rd.snapshot);
  apply(id, rd.committedEntries);
  for (Message& m : rd.messages) post(id, std::move(m), 0);
  own.raw->advance(rd);
}

void Cluster::handOut(NodeId id, raft::Ready& rd) {
  Node& own = node(id);
  for (const Message& m : rd.messages) {
    if (m.type != MessageType::MsgStorageAppend) continue;
    ++own.handedOut;
    if (rd.mustSync && rd.hardState) own.stateWrite = own.handedOut;
  }
  for (Message& m : rd.messages) {
    if (m.type == MessageType::MsgStorageAppend) {
      own.appendWork.push_back(std::move(m));
    } else if (m.type == MessageType::MsgStorageApply) {
      own.applyWork.push_back(std::move(m));
    } else {
      post(id, std::move(m), own.stateWrite);
    }
  }
}

void Cluster::write(NodeId id, const raft::HardState& hardState,
                    const raftpb::Entries& entries, const raft::SnapshotPtr& snapshot) {
  Node& own = node(id);
  if (hardState != raft::HardState()) own.disk->setHardState(hardState);
  Index from = own.disk->lastIndex() + 1;
  const bool isNew = snapshot && !own.disk->applySnapshot(*snapshot);
  if (isNew) sights_.saw(Sight::SnapshotTaken);
  if (snapshot) from = snapshot->metadata.index + 1;
  if (!entries.empty()) {
    if (entries.front().index < from) sights_.saw(Sight::DiskReplaced);
    from = std::min(from, entries.front().index);
    own.disk->append(entries);
  }
  if (snapshot || !entries.empty()) judge_.wrote(witnesses_[id - 1], from);
#if STAGE >= RESTART
  own.files.save({hardState, entries, isNew ? snapshot : nullptr});
#endif
}
#if STAGE >= RESTART

// Returns the write that a crashing node was about to make.
Write Cluster::begun(const Node& own) {
  if (own.config.asyncStorageWrites) {
    if (own.appendWork.empty()) return {};
    const Message& m = own.appendWork.front();
    return {{.term = m.term, .vote = m.vote, .commit = m.commit}, m.entries, m.snapshot};
  }
  if (!own.raw->hasReady()) return {};
  const raft::Ready rd = own.raw->readyWithoutAccept();
  return {rd.hardState.value_or(raft::HardState()), rd.entries, rd.snapshot};
}

// Cuts the power during the next write. The node restarts with what a member would
// recover: its last snapshot, and possibly entries without their hard state.
void Cluster::losePower(NodeId id, std::uint64_t chance) {
  Node& own = node(id);
  if (scribe_ != nullptr)
    scribe_->end(text("The power fails while node ", id, " writes."));
  const Write next = begun(own);
  const std::string wrong = own.files.powerCut(*own.disk, next, chance);
  if (!wrong.empty()) judge_.complain(text("DK: node ", id, " ", wrong));
  if (isHalf(*own.disk, next)) sights_.saw(Sight::WriteTorn);
  judge_.wrote(witnesses_[id - 1], 0);
}
#endif

// After a crash, Raft delivers some entries again. Those already applied are skipped.
void Cluster::apply(NodeId id, const raftpb::Entries& entries) {
  if (entries.empty()) return;
  Node& own = node(id);
  std::optional<raftpb::ConfState> members;
  const Index had = own.disk->snapshot()->metadata.index;
  Index next = had;
  for (const raftpb::Entry& entry : entries) {
    if (entry.index <= had) continue;
    if (entry.index != ++next) {
      judge_.complain(
          text("AC: node ", id, " applies ", entry.index, " instead of ", next));
      return;
    }
    judge_.applied(witnesses_[id - 1], entry);
    const auto change = raft::confchange::changeIn(entry);
    if (!change) continue;
    const raft::tracker::Config before = own.raw->members();
    const bool led = leads(id);
    members = own.raw->applyConfChange(*change);
    judge_.joined(witnesses_[id - 1], entry.index);
    noticeMembers(id, before, led);
  }
  if (entries.back().index <= had) return;
  const auto made = own.disk->createSnapshot(entries.back().index, members, {});
  RAFT_CHECK(made, "entries are applied in their order");
}

void Cluster::noticeMembers(NodeId id, const raft::tracker::Config& before, bool led) {
  const raft::tracker::Config& now = raw(id).members();
  const bool isJoint = now.voters.isJoint();
  if (!before.voters.isJoint() && isJoint) sights_.saw(Sight::JointEntered);
  if (before.voters.isJoint() && !isJoint) sights_.saw(Sight::JointLeft);
  if (!now.learners.empty()) sights_.saw(Sight::LearnerMade);
  if (!now.voters.contains(id) && led) sights_.saw(Sight::LeaderRemoved);
  const bool isFewer = now.voters.ids().size() < before.voters.ids().size();
  if (isFewer) sights_.saw(Sight::MemberRemoved);
}

void Cluster::answerReads(const std::vector<raft::ReadState>& readStates) {
  for (const raft::ReadState& state : readStates) {
    std::size_t number = 0;
    for (const char digit : state.requestCtx.view()) {
      number = 10 * number + static_cast<std::size_t>(digit - '0');
    }
    sights_.saw(Sight::ReadConfirmed);
    lastRead_ = number;
    judge_.read(reads_.at(number), state.index);
  }
}

// No older entry is applied while a snapshot is being written. Raft already uses the
// snapshot's configuration, and an old change would be applied on top of it (etcd#11510).
bool Cluster::work(NodeId id, std::deque<Message> Node::*queue) {
  Node& own = node(id);
  const bool isOvertaken = queue == &Node::applyWork && own.raw->isRestoring();
  if ((own.*queue).empty() || isOvertaken) return false;
  Message m = std::move((own.*queue).front());
  (own.*queue).pop_front();
  if (m.type == MessageType::MsgStorageAppend) {
    say("process-append-thread ", id);
    if (m.term != 0 && m.term < own.raw->term()) sights_.saw(Sight::AppendOfOldTerm);
    write(id, {.term = m.term, .vote = m.vote, .commit = m.commit}, m.entries,
          m.snapshot);
    ++own.written;
  } else {
    say("process-apply-thread ", id);
    apply(id, m.entries);
  }
  for (Message& response : m.responses) post(id, std::move(response), 0);
  look(id);
  return true;
}

// A crash loses everything that is not on disk: the node's memory, the queues of its
// threads, and its messages that wait for an unwritten term.
bool Cluster::crash(NodeId id, [[maybe_unused]] std::uint64_t chance) {
  Node& own = node(id);
  for (NodeId to = 1; to <= size(); ++to) {
    std::deque<Letter>& inbox = node(to).inbox;
    for (std::size_t place = inbox.size(); place-- > 0;) {
      const Letter& each = inbox[place];
      const bool unwritten = each.sender == id && each.waitsFor > own.written;
      if (isInside(each.message) || !unwritten) continue;
      say("deliver-msgs drop=(", to, ") nth=", place + 1);
      inbox.erase(inbox.begin() + static_cast<std::ptrdiff_t>(place));
    }
  }
#if STAGE >= RESTART
  if (chance != 0) losePower(id, chance);
#endif
  say("crash ", id);
  noticeCrash(id);
  if (!own.appendWork.empty()) sights_.saw(Sight::WriteLost);
  if (!own.applyWork.empty()) sights_.saw(Sight::WorkLost);
  own.appendWork.clear();
  own.applyWork.clear();
  own.snapshots.clear();
  own.written = own.handedOut;
  own.raw.reset();
  look(id);
  return true;
}

void Cluster::noticeCrash(NodeId id) {
  switch (raw(id).status().softState.raftState) {
    case StateType::StateLeader:
      return sights_.saw(Sight::LeaderCrashed);
    case StateType::StateFollower:
      return sights_.saw(Sight::FollowerCrashed);
    default:
      sights_.saw(Sight::CandidateCrashed);
  }
}

bool Cluster::restart(NodeId id, [[maybe_unused]] std::uint64_t how) {
  if (isUp(id)) return false;
#if STAGE >= THREE_PROCESSES
  if (node(id).process) return restartProcess(id, how);
#endif
  say("restart ", id);
  Node& own = node(id);
  own.config.applied = rafttest::InteractionEnv::appliedOnDisk(*own.disk);
  std::erase_if(own.inbox, [](const Letter& each) { return isInside(each.message); });
  judge_.restarted(witnesses_[id - 1]);
  start(id);
  sights_.saw(Sight::Restarted);
  return true;
}

bool Cluster::change(NodeId id, const Change& change) {
  raftpb::ConfChangeV2 proposed{
      .transition = static_cast<raftpb::ConfChangeTransition>(change.transition)};
  for (const std::size_t n : {0U, 1U}) {
    if (change.node[n] == 0 || change.node[n] > size()) continue;
    proposed.changes.push_back(
        {static_cast<raftpb::ConfChangeType>(change.type[n]), change.node[n]});
  }
  if (scribe_ != nullptr) {
    constexpr std::array<std::string_view, 3> words = {"auto", "implicit", "explicit"};
    const std::string list = describeConfChanges(proposed.changes);
    say("propose-conf-change ", id, " transition=", words.at(change.transition),
        list.empty() ? "" : "\n", list);
  }
  if (node(id).raw->proposeConfChange(proposed)) sights_.saw(Sight::ProposalRefused);
  look(id);
  return true;
}

bool Cluster::compact(NodeId id, std::uint64_t keep) {
  Node& own = node(id);
  const Index applied = own.raw->status().applied;
  if (applied < own.disk->firstIndex() + keep) return false;
  const Index to = applied - keep;
  for (const auto& [follower, progress] : own.raw->progress()) {
    if (follower != id && progress.next() <= to) sights_.saw(Sight::FarBehind);
  }
  say("compact ", id, " ", to);
  std::ignore = own.disk->compact(to);
#if STAGE >= RESTART
  const auto snapshot = std::make_shared<raftpb::Snapshot>(*own.disk->snapshot());
  if (snapshot->metadata.index <= own.disk->initialState().hardState.commit) {
    own.files.save({.snapshot = snapshot});  // supersedes the start of the log
  }
#endif
  sights_.saw(Sight::Compacted);
  return true;
}

}  // namespace sim
