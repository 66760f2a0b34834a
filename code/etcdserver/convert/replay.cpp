// Applies the committed entries of a stopped member to its stored state. Tested by
// etcdserver/convert/conversion_test.cpp.
#include "etcdserver/convert/replay.hpp"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include "apply/etcd_limits.hpp"
#include "apply/old_rules.hpp"
#include "backend/backend.hpp"
#include "backend/etcd_buckets.hpp"
#include "base/check.hpp"
#include "base/text.hpp"
#include "etcdserver/convert/entry_checks.hpp"
#include "etcdserver/peers/proposals.hpp"
#include "etcdserver/services/auth_service.hpp"
#include "raft/confchange/entry.hpp"
#include "raft/status.hpp"
#include "raftdaemon/auth_flags.hpp"
#include "server/storage/state.hpp"
#include "server/version/etcd_snapshot.hpp"
#include "server/version/etcd_urls.hpp"

namespace etcdserver::convert {
namespace {

using base::text;

// The state machine of a member, without its Raft node.
class Replayer {
 public:
  explicit Replayer(Source& source) : source_(source), at_(source.snapshot.metadata) {
    backend_.setAuthHooks(passwordHooks(raftdaemon::AuthFlags().bcryptCost));
  }

  MaybeProblem restore() {
    if (at_.index != 0) {
      constexpr std::size_t kLengthBytes = 8;
      const std::string_view data = source_.snapshot.data.view();
      const std::string_view store = data.substr(std::min(kLengthBytes, data.size()));
      if (const base::Error error = server::checkStoreV2(store)) {
        return unsupported(text("the snapshot in ", source_.path), error);
      }
      state_.restore(data);
    }
    if (!source_.database) return std::nullopt;
    const base::Error error = state_.restoreFile(*source_.database);
    if (error) return unreadable(source_.databasePath, error);
    return std::nullopt;
  }

  // Only newer releases of etcd promote a learner whose URLs were updated, and the member
  // list looks the same either way. A snapshot's configuration shows the outcome.
  MaybeProblem checkPromotions() const {
    using enum raftpb::ConfChangeType;
    const auto& stored = at_.confState.learners;
    std::set<raft::NodeId> learners(stored.begin(), stored.end());
    std::set<raft::NodeId> updated = cluster_.undecidedLearners();
    for (const server::MemberInfo& member : cluster_.members()) {
      if (!member.isLearner && learners.contains(member.id)) updated.insert(member.id);
    }
    for (const raftpb::Entry& entry : source_.entries) {
      const auto change = raft::confchange::changeIn(entry);
      if (!change) continue;
      for (const auto& [type, id] : change->changes) {
        if (type == ConfChangeAddLearnerNode) learners.insert(id);
        if (learners.contains(id) && server::updatesOnlyUrls(*change)) updated.insert(id);
        if (type != ConfChangeAddNode) continue;
        learners.erase(id);
        if (!updated.contains(id)) continue;
        return Problem{text(source_.path, " does not show whether the updated learner ",
                            raft::hex(id), " was promoted"),
                       "start the member once with --snapshot-count 1, write a few keys, "
                       "and convert it again"};
      }
    }
    return std::nullopt;
  }

  // The Backend skips the entries that its database already includes. The membership is
  // that of the old snapshot, so it needs all of them.
  void applyCommitted(Direction direction) {
    for (const raftpb::Entry& entry : source_.entries) {
      if (entry.index > source_.hardState.commit) {
        if (direction == Direction::FromEtcd || !commitsAlone(entry)) return;
        source_.hardState.commit = entry.index;
      }
      if (const auto change = raft::confchange::changeIn(entry)) {
        if (!applyChange(*change, entry.index)) return;
      } else if (!entry.data.empty()) {
        if (direction == Direction::FromEtcd && dependsOnRelease(entry)) return;
        cluster_.applyEntry(server::clusterEntryIn(entry.data.view()));
        state_.apply(entry);
      }
      at_.index = entry.index;
      at_.term = entry.term;
    }
  }

  bool isDowngrading() const {
    return source_.isDowngrading || cluster_.downgradeTarget() != rafthttp::Version();
  }

  std::shared_ptr<const auth::Store> authStore() const { return backend_.authStore(); }

  // Fills in the snapshot and its description.
  void capture(Direction direction, Replayed& result) {
    result.members = cluster_.members();
    result.clusterVersion = cluster_.version();
    result.contents = describeContents();
    // An older etcd can list a learner as a voter: see State::followLearnerUpdate.
    const auto learners = std::exchange(at_.confState, {}).learners;
    for (const server::MemberInfo& member : result.members) {
      const bool isLearner =
          member.isLearner || std::ranges::count(learners, member.id) > 0;
      auto& ids = isLearner ? at_.confState.learners : at_.confState.voters;
      ids.push_back(member.id);
    }
    result.storeV2 = server::storeV2Of(cluster_);
    result.snapshot = {.data = state_.saveWith(result.storeV2), .metadata = at_};
    backend::Database database = backend_.database();
    backend::addBuckets(database, server::bucketsOf(cluster_, at_));
    // By default etcd keeps a checkpoint when it renews the lease, and its next leader
    // then ends the lease too early. Without the checkpoint, a lease can only last
    // longer.
    if (direction == Direction::ToEtcd) backend::clearCheckpoints(database);
    result.saveDb = [database = std::move(database)](fs::File& file) {
      return backend::save(database, file);
    };
  }

 private:
  // A member saves its commit index only with the next entry, so the last entry of an
  // idle cluster seems uncommitted. The only voter commits its own entry by storing it.
  bool commitsAlone(const raftpb::Entry& entry) const {
    const raft::NodeId self = source_.identity.id;
    const auto isVoterIfSelf = [self](const server::MemberInfo& member) {
      return member.isLearner == (member.id != self);
    };
    const auto members = cluster_.members();
    return entry.term == source_.hardState.term && source_.hardState.vote == self &&
           !members.empty() && std::ranges::all_of(members, isVoterIfSelf);
  }

  // The directory does not record etcd's release. If etcd has not applied such an entry
  // yet, the converted member applies it, and asks its peers for their release.
  bool dependsOnRelease(const raftpb::Entry& entry) {
    const auto outline = apply::outlineOf(entry.data.view());
    return entry.index > source_.consistentIndex &&
           backend_.read([&](auto& state) { return apply::oldRuleFor(state, outline); });
  }

  // etcd accepts a second learner or not depending on --max-learners, which the directory
  // does not record. If etcd has applied the change, its database shows the outcome.
  // Otherwise this function returns false, and the converted member decides by its flag.
  bool applyChange(raftpb::ConfChangeV2 change, raft::Index index) {
    server::Cluster byDefault;
    byDefault.restore(cluster_.save());
    for (raftpb::ConfChangeSingle& single : change.changes) {
      const std::string_view context = change.context.view();
      bool isAllowed = cluster_.allows(single, context);
      if (isAllowed && !byDefault.allows(single, context)) {
        if (index > source_.consistentIndex) return false;
        isAllowed = source_.addedIds.contains(single.nodeId);
      }
      if (single.type == raftpb::ConfChangeType::ConfChangeAddNode) {
        std::erase(at_.confState.learners, single.nodeId);
      }
      if (!isAllowed) single.nodeId = raft::kNone;  // the Cluster skips it
    }
    cluster_.apply(change);
    if (cluster_.omitsLearnerFlag(change)) {
      const raft::NodeId id = change.changes.front().nodeId;
      // etcd 3.5.1 to 3.5.19 does not write a member's update to its database.
      const bool isStored =
          index <= source_.consistentIndex && cluster_.version() > server::kEtcd35;
      cluster_.setUndecided(id, !isStored || !source_.learnerIds.contains(id));
    }
    return true;
  }

  std::string describeContents() {
    return backend_.read([](const apply::State& state) {
      const std::string zero(1, '\0');  // as a range's start and end, it means every key
      return text(state.kv.rangeKeys({zero, zero}, 0, 1)->count, " keys at revision ",
                  state.kv.currentRev(), ", ", state.leases.size(), " leases, ",
                  state.auth->userNames().size(), " users, ", state.alarms.size(),
                  " alarms");
    });
  }

  Source& source_;
  raftpb::SnapshotMetadata at_;  // the last applied entry
  server::Cluster cluster_{std::numeric_limits<int>::max()};
  backend::Backend backend_;
  server::State state_{cluster_, backend_};
};

// A recorded cluster version shows that no member runs the first release of raftetcd. The
// snapshot hides the committed entries from etcd, so only the later ones need a check.
MaybeProblem checkClusterForEtcd(const std::string& path, const Replayed& result) {
  if (result.clusterVersion == rafthttp::Version()) {
    return Problem{text(path,
                        " has no cluster version, so a member may still run a "
                        "release of raftetcd that cannot work with etcd"),
                   "run this release on every member for a few seconds, with all members "
                   "up, and convert the member again"};
  }
  for (const raftpb::Entry& entry : result.entries) {
    if (entry.index <= result.snapshot.metadata.index) continue;
    if (auto problem = checkForEtcd(entry, result.clusterVersion, path)) return problem;
  }
  return std::nullopt;
}

// Only etcd 3.7 requires UTF-8, and it cannot open a cluster below version 3.6.
MaybeProblem checkDataForEtcd(const std::string& path, const Replayed& result,
                              const auth::Store& store) {
  const auto name = findUnusableName(store);
  if (name && result.clusterVersion >= server::kOwnVersion) {
    return Problem{text(path, ": ", name->problem),
                   text("start the member with raftetcd, ", name->remedy,
                        ", wait five seconds, and convert the member again")};
  }
  for (const server::MemberInfo& member : result.members) {
    if (server::etcdParsesUrls(member.peerUrls, {result.clusterVersion})) continue;
    return Problem{
        text(path, ": etcd cannot parse a peer URL of member ", raft::hex(member.id)),
        "start the member with raftetcd, change the URL with `etcdctl member update`, "
        "write any key, and convert the member again"};
  }
  return std::nullopt;
}

}  // namespace

MaybeProblem replay(Source& source, Direction direction, Replayed& result) {
  for (const raftpb::Entry& entry : source.entries) {
    if (auto problem = checkForRaftetcd(entry, source.path)) return problem;
  }
  Replayer replayer(source);
  if (auto problem = replayer.restore()) return problem;
  if (auto problem = replayer.checkPromotions()) return problem;
  replayer.applyCommitted(direction);
  replayer.capture(direction, result);
  const raft::Index index = result.snapshot.metadata.index;
  RAFT_CHECK(source.consistentIndex <= index && index <= source.hardState.commit,
             "the new snapshot includes all applied entries, and only committed ones");
  result.identity = source.identity;
  result.hardState = source.hardState;
  result.entries = std::move(source.entries);

  if (std::ranges::count(result.members, source.identity.id, &server::MemberInfo::id) ==
      0) {
    return Problem{text("the member in ", source.path,
                        " is not in its own member list, because it was "
                        "removed or has only just joined"),
                   "if it was removed, add a new member instead; otherwise start it, and "
                   "let it catch up before you convert it"};
  }
  if (replayer.isDowngrading()) {
    return Problem{text("the cluster of ", source.path, " is being downgraded"),
                   "finish the downgrade, or run `etcdctl downgrade cancel`"};
  }
  if (direction == Direction::FromEtcd) return std::nullopt;
  if (auto problem = checkClusterForEtcd(source.path, result)) return problem;
  return checkDataForEtcd(source.path, result, *replayer.authStore());
}

}  // namespace etcdserver::convert
