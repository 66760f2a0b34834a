// Cluster: the current members with their addresses, and the IDs of removed members.
//
// Raft knows only member IDs. All other attributes are stored as JSON in the context of
// the membership change, so all members learn them at the same log index.
//
// A removed ID is never reused. A process that still uses it may have stale votes and
// entries, so its peers reject it as removed.
//
// etcd: RaftCluster and Member in server/etcdserver/api/membership, which define the JSON
// format. Tested by server/membership/cluster_test.cpp.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "csp/thread_safety.hpp"
#include "raft/bootstrap.hpp"
#include "raft/storage.hpp"
#include "raftpb/conf_change.hpp"
#if STAGE >= AUTH
#include "server/membership/cluster_entries.hpp"
#endif

namespace server {

/// The replicated attributes of one member.
struct MemberInfo {
  raft::NodeId id = raft::kNone;
  std::string name = {};
  std::vector<std::string> peerUrls = {};    ///< The URLs at which peers reach it.
  std::vector<std::string> clientUrls = {};  ///< Empty if the member never started.
  bool isLearner = false;
  bool isPromoted = false;  ///< It was promoted from learner, so it has run.

  bool operator==(const MemberInfo&) const = default;
};

std::string toJson(const MemberInfo& member);  ///< Encodes one member as a JSON object.
/// Encodes members as a JSON array.
std::string toJson(const std::vector<MemberInfo>& members);

/// Parses a JSON array of members. Returns an error if `json` is not an array.
base::Result<std::vector<MemberInfo>> membersIn(std::string_view json);

/// The membership at one log index. Any thread may call it.
class Cluster {
 public:
  /// `maxLearners` limits the number of learners. A change that adds a learner carries
  /// the proposer's limit, and all members enforce that limit. Changes from real etcd
  /// members carry none, so in a mixed cluster `maxLearners` must equal etcd's setting.
  explicit Cluster(int maxLearners = 1) : maxLearners_(maxLearners) {}

  std::vector<MemberInfo> members() const;  ///< Returns the members, sorted by ID.
  bool isIdRemoved(raft::NodeId id) const;  ///< Returns whether `id` was removed.

  std::set<raft::NodeId> removed() const;  ///< Returns the IDs of all removed members.

  /// Returns whether the membership already reflects the given change.
  bool has(raftpb::ConfChangeType type, const MemberInfo& member) const;

  /// Returns the context for a membership change: the member in etcd's JSON format, plus
  /// the learner limit if the change adds a learner.
  std::string contextOf(raftpb::ConfChangeType type, const MemberInfo& member) const;

  /// Returns whether `change` is valid for the current membership. A change can become
  /// invalid before it is applied, and all members then reject it at the same log index.
  bool allows(const raftpb::ConfChangeSingle& change, std::string_view context) const;

  /// Applies a committed change that allows() has accepted.
  void apply(const raftpb::ConfChangeV2& change);

#if STAGE >= AUTH
  void applyEntry(const ClusterEntry& entry);  ///< Applies a committed cluster entry.

  /// Returns the cluster version, or 0.0 if none has been recorded.
  rafthttp::Version version() const;

  /// Restores what cluster entries have recorded. Call it with the argument of restore().
  void restoreRecords(std::string_view state);

#endif
#if STAGE >= JOIN_ETCD
  /// Returns the version to which etcd is being downgraded, or 0.0.
  rafthttp::Version downgradeTarget() const;

  /// Returns the members whose attributes raftetcd has published in a cluster entry.
  std::set<raft::NodeId> raftetcds() const;

  /// Sets whether contextOf() allows at most one learner. etcd ignores the limit in a
  /// change and enforces its own, which is 1 unless its operator has raised it.
  void limitProposalsToOneLearner(bool isLimited);

  /// Returns whether `change` is an etcd's update of a learner, which says nothing but
  /// the new peer URLs.
  bool omitsLearnerFlag(const raftpb::ConfChangeV2& change) const;

  /// Lists the member `id`, which must exist, as a voter. Raft is not affected.
  void clearLearnerFlag(raft::NodeId id);

  /// Returns the learners that an etcd of an unknown release has updated, and may
  /// therefore list as voters.
  std::set<raft::NodeId> undecidedLearners() const;

  /// Adds `id` to undecidedLearners(), or removes it.
  void setUndecided(raft::NodeId id, bool isUndecided);

#endif
  std::string save() const;              ///< Serializes the membership for a snapshot.
  void restore(std::string_view state);  ///< Restores a result of save().

 private:
#if STAGE >= JOIN_ETCD
  int defaultMaxLearners() const RAFT_REQUIRES(lock_);

#endif
  const int maxLearners_;
  mutable csp::AnnotatedMutex lock_;
  std::map<raft::NodeId, MemberInfo> members_ RAFT_GUARDED_BY(lock_);
  std::set<raft::NodeId> removed_ RAFT_GUARDED_BY(lock_);
#if STAGE >= AUTH
  rafthttp::Version version_ RAFT_GUARDED_BY(lock_);
#endif
#if STAGE >= JOIN_ETCD
  rafthttp::Version downgradeTarget_ RAFT_GUARDED_BY(lock_);
  std::set<raft::NodeId> raftetcds_ RAFT_GUARDED_BY(lock_);
  std::set<raft::NodeId> undecided_ RAFT_GUARDED_BY(lock_);
  bool proposesOneLearner_ RAFT_GUARDED_BY(lock_) = false;
#endif
};

#if STAGE >= JOIN_ETCD
/// Returns whether `change` is an update that says nothing but a member's peer URLs.
bool updatesOnlyUrls(const raftpb::ConfChangeV2& change);

#endif
/// Calls `use` for each membership change in `log`, up to and including index `last`.
void forEachChange(const raft::Storage& log, raft::Index last,
                   const std::function<void(const raftpb::ConfChangeV2&)>& use);

/// Calls `apply` for each membership change in `log`, committed or not. Any other entry
/// that describes the cluster is applied to `cluster`, in log order.
void replayMembers(const raft::Storage& log, Cluster& cluster,
                   const std::function<void(const raftpb::ConfChangeV2&)>& apply);

/// Returns the IDs that are removed after all committed changes in `log`, except for the
/// changes that a Cluster rejects. `snapshot` is as for membersAfter.
std::set<raft::NodeId> removedAfter(const raft::Storage& log, std::string_view snapshot,
                                    int maxLearners);

/// Returns the members after all committed changes in `log`. `snapshot` is the result of
/// Cluster::save() at the log's snapshot.
std::vector<MemberInfo> membersAfter(const raft::Storage& log, std::string_view snapshot);

}  // namespace server
