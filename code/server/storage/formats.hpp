// Formats: decides when a member may write data that older programs cannot read.
//
// An older program would skip such an entry, and its state would diverge. The leader
// therefore asks all members which formats they read. When all of them read the newest
// format, it proposes an entry that contains only the format's mark. Before a member
// writes that entry, or any other data in a new format, it
//
//   1. records the format in its log, which older programs then refuse to open
//   2. rejects connections from older programs, and makes them reject its own
//
// and only then writes and sends. An old program thus never learns that such an entry is
// committed, even if it was started after all members had responded.
//
// etcd: monitorClusterVersions in server/etcdserver/server.go, and the cluster version.
// Tested by server/storage/formats_test.cpp and `./book test --only update`.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "rafthttp/config.hpp"
#include "server/membership/cluster.hpp"
#include "server/storage/member.hpp"

namespace server {

/// Tracks the format of one member's log. Any thread may call now().
class Formats {
 public:
  /// `newest` is the result of Application::newestFormat.
  explicit Formats(unsigned newest) : newest_(newest) {}

  unsigned now() const { return now_; }  ///< Returns the newest format in the log.
  /// Returns the newest format that this program reads.
  unsigned newest() const { return newest_; }
  /// Returns whether this program reads a newer format than the log uses.
  bool mayRise() const { return now_ < newest_; }

  /// Determines the format of a member that was just opened. Returns an Error if this
  /// program cannot read that format.
  Error open(Member& member);

  /// Records a new format in `rd`. Call it before any part of `rd` is written or sent.
  /// Returns true if older programs must now be disconnected, or an Error if this program
  /// cannot read the format.
  Result<bool> take(const raft::Ready& rd, Member& member);

 private:
  Result<bool> rise(unsigned format, Member& member);

  const unsigned newest_;
  std::atomic<unsigned> now_{1};
};

/// Returns the version that each other member reports, or "" if it does not respond.
std::vector<std::string> askVersions(const std::vector<MemberInfo>& members,
                                     const rafthttp::Config& config);

/// Returns whether all `versions` read `format`. An empty version reads none.
bool allRead(unsigned format, const std::vector<std::string>& versions);

/// Queries the other members and returns whether all of them read `format`. Returns false
/// if a member does not respond, because it could run an old program.
bool allRead(unsigned format, const std::vector<MemberInfo>& members,
             const rafthttp::Config& config);

/// Returns the newest format that another member uses, or 0 if none responds.
unsigned newestFormatOf(const std::vector<MemberInfo>& members,
                        const rafthttp::Config& config);

}  // namespace server
