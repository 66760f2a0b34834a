// Tested by etcdserver/convert/conversion_test.cpp.
#include "etcdserver/convert/replay.hpp"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <string_view>
#include <utility>

#include "backend/backend.hpp"
#include "backend/etcd_buckets.hpp"
#include "base/check.hpp"
#include "base/text.hpp"
#include "etcdserver/auth_service.hpp"
#include "etcdserver/convert/entry_checks.hpp"
#include "raft/confchange/entry.hpp"
#include "raftdaemon/auth_flags.hpp"
#include "server/etcd_snapshot.hpp"
#include "server/state.hpp"

namespace etcdserver::convert {
namespace {

using base::text;

// The state machine of a member, without its Raft node.
class Replayer {
 public:
  explicit Replayer(const Source& source)
      : source_(source), at_(source.snapshot.metadata) {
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

  // The Backend skips the entries that its database already includes. The membership is
  // that of the old snapshot, so it needs all of them.
  void applyCommitted() {
    for (const raftpb::Entry& entry : source_.entries) {
      if (entry.index > source_.hardState.commit) return;
      if (const auto change = raft::confchange::changeIn(entry)) {
        if (!applyChange(*change, entry.index)) return;
      } else if (!entry.data.empty()) {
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

  // Fills in the snapshot and its description.
  void capture(Direction direction, Replayed& result) {
    result.members = cluster_.members();
    result.clusterVersion = cluster_.version();
    result.contents = describeContents();
    at_.confState = {};
    for (const server::MemberInfo& member : result.members) {
      auto& ids = member.isLearner ? at_.confState.learners : at_.confState.voters;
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
      if (!isAllowed) single.nodeId = raft::kNone;  // the Cluster skips it
    }
    cluster_.apply(change);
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

  const Source& source_;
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
    if (auto problem = checkForEtcd(entry, path)) return problem;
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
  replayer.applyCommitted();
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
  return checkClusterForEtcd(source.path, result);
}

}  // namespace etcdserver::convert
