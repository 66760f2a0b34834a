// Application: the state machine that a cluster replicates.
//
// Raft makes all members apply the same entries in the same order. Their states are
// therefore equal if the application is deterministic: the next state may depend only on
// the current state and the entry, never on the clock, a random number or the host.
//
// Tested by server/storage/member_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "raftpb/message.hpp"
#if STAGE >= SERVER
#include "snap/state_file.hpp"
#endif

namespace server {

#if STAGE >= JOIN_ETCD
/// Rows of etcd's database file: keys and values, by the name of their bucket.
using Buckets = std::map<std::string, std::map<std::string, std::string>>;

/// The rules that older releases of etcd lack.
enum class EtcdFix : std::uint8_t {
  RangeInWrite,         ///< Every member checks the revision of a range in a transaction.
  NestedPutNeedsSpace,  ///< NOSPACE rejects a put in a nested transaction.
  PermissionRange,      ///< A permission with an empty or reversed range is rejected.
  NestedPermissions,    ///< A nested transaction needs permissions.
  TxnPutPermissions,    ///< So do prev_kv and the lease of a put in a transaction.
  PermissionChecks,     ///< Permissions are checked as raftetcd checks them.
  LongPassword,         ///< A password of more than 72 bytes is rejected.
  HashedPassword,       ///< An entry carries the hash of a password.
  RootRevokes,          ///< Root revokes a lease with any auth revision.
  UntypedAlarm,         ///< An alarm of the type NONE is ignored.
  Alarms,               ///< Any alarm type is stored, and each alarm works independently.
  LearnerUpdate,        ///< A learner whose URLs are updated is still listed as one.
  SocketPaths,          ///< A peer URL may name any Unix socket, not only HOST:PORT.
};

/// Returns whether an etcd in the cluster is known to lack a fix, or nothing if the
/// cluster has no etcd. The function may wait for responses from the peers.
using AskEtcds = std::function<std::optional<bool>(EtcdFix)>;

#endif
/// One member's state machine. It is kept in memory and rebuilt at each start.
class Application {
 public:
  virtual ~Application() = default;

  /// Applies a committed, non-empty entry. Entries arrive in log order, each once.
  virtual void apply(const raftpb::Entry& entry) = 0;

  /// Serializes the whole state, so that any member can restore it.
  virtual std::string save() const = 0;

  /// Replaces the current state with one that save() has returned.
  virtual void restore(std::string_view state) = 0;
#if STAGE >= SERVER

  /// Returns a function that writes the current state to a file, for a state that is too
  /// large for a string. save() then returns only the part that precedes the file, if
  /// any. This call must be fast, and the writing may be slow. Returns null if save()
  /// returns the whole state.
  virtual snap::WriteState saveFile() const { return nullptr; }

  /// Loads a file that saveFile() has produced. restore() has already been called with
  /// the matching result of save().
  virtual base::Error restoreFile(const fs::File& /*state*/) {
    return std::make_error_code(std::errc::not_supported);
  }

  /// Returns the suffix of a leader's snapshot data that belongs in the state file. The
  /// leader sends the result of save() followed by the file. A Server calls this function
  /// on the transport's threads, so it must not use the state. A Server calls the other
  /// functions from one thread at a time.
  virtual std::string_view fileIn(std::string_view /*state*/) const { return {}; }

  /// Returns a hash that is equal for equal states, however they were reached, or nothing
  /// if states are not compared. It is called after each batch, so it must be fast.
  virtual std::optional<std::uint64_t> stateHash() const { return std::nullopt; }

  /// Returns the newest entry format that the application reads (see
  /// rafthttp/format.hpp), or 0 if its entries have no format numbers.
  virtual unsigned newestFormat() const { return 0; }

  /// Returns the approximate size in bytes of a snapshot of the current state, in
  /// constant time. By default a Server assumes the size of the last result of save(), so
  /// override this function together with saveFile().
  virtual std::optional<std::uint64_t> stateBytes() const { return std::nullopt; }
#endif
#if STAGE >= DATABASE_FILE

  /// Returns the minimum number of entries that justifies another snapshot of this state.
  virtual raftpb::Index snapshotCount() const { return 0; }
#endif
#if STAGE >= JOIN_ETCD

  /// Like saveFile(). If the file is etcd's database, it also gets `rows`, which describe
  /// the cluster: see server/version/etcd_snapshot.hpp.
  virtual snap::WriteState saveFileWith(const Buckets& /*rows*/) const {
    return saveFile();
  }

  /// Like apply(), for a log that etcds may share. Returns true if a replay of the entry
  /// could have another effect or stop an etcd. The member then takes a snapshot.
  virtual bool applyAmongEtcds(const raftpb::Entry& entry, const AskEtcds& /*askEtcds*/) {
    apply(entry);
    return false;
  }
#endif
};

}  // namespace server
