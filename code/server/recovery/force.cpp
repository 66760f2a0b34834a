// Computes and writes the entries that leave one member. Tested by
// server/recovery/force_test.cpp.
#include "server/recovery/force.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raft/confchange/entry.hpp"
#include "rafthttp/error.hpp"
#include "server/recovery/lost_entries.hpp"
#include "server/recovery/no_application.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/formats.hpp"
#include "server/storage/state.hpp"
#if STAGE >= JOIN_ETCD
#include "server/version/etcd_rules.hpp"
#endif

namespace server {
namespace {

using base::text;
using raftpb::ConfChangeType;

// The entries to append to a member's log. Each change is applied as the next start will
// apply it, because the Cluster rejects some changes, including some in the log.
class ForcedEntries {
 public:
  ForcedEntries(const Member& member, Cluster& cluster, State& state)
      : id_(member.config().id),
        node_(member.config()),
        config_(member.members()),
        cluster_(cluster),
        state_(state) {
    const auto log = member.config().storage;
    replayMembers(*log, cluster, [this](const auto& change) { apply(change); });
  }

  // Returns false if the member cannot become a voter. The promotion comes before the
  // removals, because a configuration must always have a voter.
  bool leaveOnlySelf(const std::string& name) {
#if STAGE >= JOIN_ETCD
    // A start that has learned the etcd's release could reject this member's promotion,
    // and the removals would then leave no voter.
    if (wasUndecided_ || cluster_.undecidedLearners().contains(id_)) return false;
#endif
    if (!config_.votersOutgoing.empty()) {
      append(raft::confchange::entryOf(raftpb::ConfChangeV2()));
      logLines.emplace_back("leaving the joint configuration");
    }
    const std::vector<MemberInfo> members = cluster_.members();
    const auto found = std::ranges::find(members, id_, &MemberInfo::id);
    if (found == members.end()) return false;
    MemberInfo self = *found;
    if (std::exchange(self.isLearner, false)) {
      change(ConfChangeType::ConfChangeAddNode, self);
      logLines.emplace_back("promoting this member from learner to voter");
    }
    if (std::ranges::count(config_.voters, id_) == 0) return false;
    for (const MemberInfo& other : members) {
      if (other.id != id_) remove(other);
    }
    if (!name.empty() && std::exchange(self.name, name) != name) {
      change(ConfChangeType::ConfChangeUpdateNode, self);
    }
    return true;
  }

  // The entries have no term and no index. The first is empty, as for any new leader, so
  // that the hard state is fsynced even if no member changes.
  raftpb::Entries entries = {raftpb::Entry()};
  std::vector<std::string> logLines;

 private:
  void remove(const MemberInfo& other) {
    change(ConfChangeType::ConfChangeRemoveNode, other);
    std::string line = text("removing member ", raft::hex(other.id));
    if (!other.name.empty()) line += text(" (", other.name, ")");
    if (!other.peerUrls.empty()) line += text(" at ", other.peerUrls.front());
    logLines.push_back(std::move(line));
  }

  // An etcd that joins later can replay a ConfChange, but no ConfChangeV2.
  void change(ConfChangeType type, const MemberInfo& member) {
    append(raft::confchange::entryOf(raftpb::ConfChange{
        .type = type, .nodeId = member.id, .context = cluster_.contextOf(type, member)}));
  }

  void append(raftpb::Entry entry) {
    apply(*raft::confchange::changeIn(entry));
    entries.push_back(std::move(entry));
  }

  void apply(const raftpb::ConfChangeV2& change) {
#if STAGE >= JOIN_ETCD
    state_.decideLearners();
    if (cluster_.undecidedLearners().contains(id_)) wasUndecided_ = true;
#endif
    config_ = state_.applyConfChange(
        change, [this](const auto& allowed) { return node_.applyConfChange(allowed); });
  }

  const raft::NodeId id_;
  raft::RawNode node_;
  raftpb::ConfState config_;
  Cluster& cluster_;
  State& state_;
#if STAGE >= JOIN_ETCD
  bool wasUndecided_ = false;
#endif
};

}  // namespace

Result<bool> forceNewCluster(fs::Directory& directory, const Options& options,
                             unsigned newestFormat) {
  const raft::NodeId id = options.peer.id;
  const raft::Logger& logger = options.peer.logger;
  if (recordedLoss(directory)) return lostEntriesError();
  const Error failure = recover(directory, id, options.limits.segmentSize, logger);
  if (failure) return failure;
  NoApplication none;
  Cluster cluster(options.maxLearners);
  State state(cluster, none);
  Result<Member> member = Member::open(directory, id, state, options.limits);
  if (!member) return member.error();
  if (member->isNew()) return false;
  if (const Error error = Formats(newestFormat).open(*member)) return error;

#if STAGE >= JOIN_ETCD
  // The next start applies the log with the stored releases too. No peer is asked.
  EtcdRules rules(options.peer, cluster, [] { return std::vector<MemberInfo>(); });
  rules.releases().load(directory, logger);
  state.askEtcds = [&rules](EtcdFix fix) { return rules.ask(fix); };
  state.knowsEtcds = [&rules] { return rules.areKnown(); };
#endif
  ForcedEntries forced(*member, cluster, state);
  if (!forced.leaveOnlySelf(options.name)) {
    return make_error_code(rafthttp::Errc::MemberNotFound);
  }
  const auto log = member->config().storage;
  const raftpb::HardState stored = log->initialState().hardState;
  raft::Index last = log->lastIndex();
  logger(raft::Level::Warning,
         text("forcing a new cluster from the log up to entry ", last,
              "; the stored commit index is ", stored.commit));
  for (const std::string& line : forced.logLines) logger(raft::Level::Warning, line);

  // The leader of the stored term may have written other entries at these indexes.
  const raft::Term term = stored.term + 1;
  for (raftpb::Entry& entry : forced.entries) {
    entry.term = term;
    entry.index = ++last;
  }
  const raft::Ready rd{.hardState = raftpb::HardState{.term = term, .commit = last},
                       .entries = std::move(forced.entries)};
  if (const Error error = member->write(rd)) return error;
  return true;
}

}  // namespace server
