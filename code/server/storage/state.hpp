// State: the replicated state, which consists of the membership and the application's
// state. A snapshot holds both.
//
// Tested by server/server_test.cpp.
#pragma once

#include <string>
#include <string_view>

#if STAGE >= JOIN_ETCD
#include "csp/machine.hpp"
#endif
#include "server/membership/cluster.hpp"
#include "server/storage/application.hpp"
#include "server/storage/member.hpp"

namespace server {

/// Returns the format number of a result of State::save().
unsigned formatOfState(std::string_view state);

/// An Application that adds the membership to another application's snapshots. `cluster`
/// and `application` must outlive it.
class State final : public Application {
 public:
  State(Cluster& cluster, Application& application)
      : cluster_(cluster), application_(application) {}

  void apply(const raftpb::Entry& entry) override;
  std::string save() const override;
  void restore(std::string_view state) override;
  snap::WriteState saveFile() const override { return application_.saveFile(); }
  Error restoreFile(const fs::File& state) override {
    return application_.restoreFile(state);
  }
  std::string_view fileIn(std::string_view state) const override;
  std::optional<std::uint64_t> stateHash() const override {
    return application_.stateHash();
  }
  unsigned newestFormat() const override { return application_.newestFormat(); }
  std::optional<std::uint64_t> stateBytes() const override {
    return application_.stateBytes();
  }
#if STAGE >= DATABASE_FILE
  raft::Index snapshotCount() const override { return application_.snapshotCount(); }
#endif
#if STAGE >= JOIN_ETCD
  snap::WriteState saveFileWith(const Buckets& rows) const override {
    return application_.saveFileWith(rows);
  }
#endif

  /// Like save(), but with an earlier result of Cluster::save(), because the Driver
  /// changes the members before the application has reached the same entry.
  std::string saveWith(std::string_view members) const;

  void restoreMembers(std::string_view state);      ///< Restores only the Cluster.
  void restoreApplication(std::string_view state);  ///< Restores everything else.

  /// Cancels the parts of a committed change that the Cluster rejects, and applies the
  /// rest to Raft and to the Cluster. Returns Raft's new configuration.
  raftpb::ConfState applyConfChange(raftpb::ConfChangeV2 change,
                                    const Member::ApplyConfChange& ofRaft);
#if STAGE >= JOIN_ETCD

  /// If it is set, entries are applied as the cluster's etcds apply them. Set it before
  /// the first entry.
  AskEtcds askEtcds;

  /// The index of the entry that apply() was last given. Only its thread may use it.
  raft::Index applyingIndex = 0;

  /// Returns false while askEtcds would return its default. It must not wait.
  std::function<bool()> knowsEtcds = [] { return true; };

  /// Completes the updates of Cluster::undecidedLearners() if knowsEtcds() has become
  /// true, and returns whether there were any.
  bool decideLearners();

  /// Becomes true after an entry that must not be replayed. The Driver resets it.
  csp::Atomic<bool> needsSnapshot = false;
#endif

 private:
#if STAGE >= JOIN_ETCD
  void followLearnerUpdate(raft::NodeId id);

#endif
  Cluster& cluster_;
  Application& application_;
  unsigned format_ = 1;  // the newest applied format, which the next snapshot uses
};

}  // namespace server
