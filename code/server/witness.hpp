// Witness: a member that votes, stores and acknowledges entries, but does not run them.
//
// A cluster of two cannot survive the loss of one member, because one is not a majority.
// A third voter solves that, and it needs no running database. A witness keeps only a
// log: the last snapshot that a leader has sent it, and every entry since.
//
// A witness leads only while no other member can, because a leader has duties beyond
// Raft. An etcd leader renews leases, for example.
//
// Tested by server/witness_test.cpp and `./book test --only seat`.
#pragma once

#include "csp/thread_safety.hpp"
#include "server/followed_version.hpp"
#include "server/server.hpp"

namespace server {

/// An Application without state. It ignores every entry except its own proposal.
class Witness final : public Application {
 public:
  /// Returns the Limits of a witness, which takes no snapshots and keeps its whole log.
  static Limits limits() { return {.makesSnapshots = false}; }

  void apply(const raftpb::Entry& entry) override;
  std::string save() const override { return {}; }  // never called: see limits()
  void restore(std::string_view) override {}
  Error restoreFile(const fs::File&) override { return {}; }

  /// Runs until the server stops. Transfers leadership whenever another member could
  /// lead, and proposes the witness's name until that entry is applied. If `clientUrls`
  /// is empty, clients do not contact the witness.
  void work(Server& server, const std::string& name, const std::string& clientUrls);

  /// Returns the version that the witness reports to its peers.
  std::string version() const { return version_.said(); }

 private:
  std::string proposalOf(const Server& server, MemberInfo self);

  FollowedVersion version_;
  csp::AnnotatedMutex lock_;
  std::string proposal_
      RAFT_GUARDED_BY(lock_);  // publishes the name, in a format that all members read
  bool isKnown_ RAFT_GUARDED_BY(lock_) = false;  // proposal_ has been applied
};

/// If this member is a learner, logs the command that promotes it to a voter.
void logPromotionCommand(const Server& server);

/// Returns whether a voter other than the leader has all committed entries. Returns false
/// if `leader` is not the status of a leader.
bool isReplaceable(const raft::Status& leader);

}  // namespace server
