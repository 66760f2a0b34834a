// EtcdReleases: the last known release of each etcd, kept in a file so that a member
// still knows the release if it restarts while that etcd is down.
//
//   {"etcds":[[9372538179322589801,3,5,21]],"format":1}     the ID, then the release
//
// The file is not replicated state, so no hash covers it, and older programs ignore it. A
// removed etcd stays listed, because a restart may replay entries from its time.
//
// Tested by server/version/etcd_releases_test.cpp.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "csp/thread_safety.hpp"
#include "fs/directory.hpp"
#include "raft/logger.hpp"
#include "server/membership/peer_version.hpp"

namespace server {

/// The name of the file. It exists only if the member has learned of an etcd.
inline constexpr const char* kEtcdReleasesFile = "etcd-releases";

/// The releases of the etcds. Only the thread that uses the directory may call load() and
/// save(); any thread may call the other functions.
class EtcdReleases {
 public:
  using ById = std::map<raft::NodeId, Release>;  ///< Releases by the member's ID.

  /// Parses a result of encode(). Returns nothing if `text` has another format.
  static std::optional<ById> decode(std::string_view text);

  std::string encode() const;  ///< Returns the contents for the file.
  ById all() const;            ///< Returns all known releases.

  /// Records that the member `id` runs `version`. A member that is no etcd is forgotten.
  void set(raft::NodeId id, const PeerVersion& version);

  /// Reads the file. A damaged file only causes a warning, because the peers can report
  /// their releases again.
  void load(fs::Directory& directory, const raft::Logger& logger);

  /// Makes the changes durable, if there are any. After a failure it logs a warning, and
  /// tries again only after the next set().
  void save(fs::Directory& directory, const raft::Logger& logger);

 private:
  mutable csp::AnnotatedMutex lock_;
  ById releases_ RAFT_GUARDED_BY(lock_);
  bool wasSet_ RAFT_GUARDED_BY(lock_) = false;  // since the last save()
  ById saved_;                                  // only load() and save() use it
};

}  // namespace server
