// Replica: replicates your state machine across several processes.
//
//   submit(command) ──> Raft ──> StateMachine::apply on every replica ──> Reply
//
// A Replica owns a data directory, a port and a server::Server. This is the module's only
// public header, and it includes only standard headers.
//
// etcd: the package embed. Tested by raftembed/replica_test.cpp and
// `./book test --only installed`.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raftembed {

/// The state that a cluster replicates. It must be empty when it is passed to
/// Replica::open, because the replica rebuilds it from the last snapshot and the log.
///
/// The replica calls apply(), snapshot() and restore() one at a time, while your own
/// threads may be reading the state. These three functions must not wait for the replica,
/// which rejects their blocking calls. If one of them or a SnapshotWriter fails or
/// throws, the replica stops.
class StateMachine {
 public:
  /// Writes a snapshot to the stream, and returns whether it has succeeded. The stream
  /// cannot seek or tell its position, and neither can the stream of restore().
  using SnapshotWriter = std::function<bool(std::ostream& out)>;

  virtual ~StateMachine() = default;

  /// Applies a committed command, and returns the result for its submitter. The new state
  /// may depend only on the current state and on `command`. An invalid command is
  /// committed like any other, so return an error as its result instead of throwing.
  virtual std::string apply(std::string_view command) = 0;

  /// Returns a function that writes the current state. That function runs on another
  /// thread while later commands are applied, so it must own the data that it writes.
  virtual SnapshotWriter snapshot() = 0;

  /// Replaces the state with a snapshot, and returns whether it has succeeded.
  virtual bool restore(std::istream& in) = 0;

  /// Reports, on the callback thread, that this replica has become or has ceased to be
  /// the leader. The first call may precede the return of Replica::open. A call can be
  /// late and a short leadership can go unreported, so do not use it as a lock. The state
  /// may still lack committed commands; call Replica::readBarrier before you rely on it.
  virtual void onLeadership(bool /*isLeader*/) {}

  /// Reports, once and on the callback thread, why the replica has stopped by itself.
  virtual void onFatalError(const std::string& /*message*/) {}
};

/// PEM files for mutual TLS between the replicas. Set all three, or none.
struct Tls {
  std::string certFile = {};       ///< This replica's certificate, valid for its host.
  std::string keyFile = {};        ///< The certificate's private key.
  std::string trustedCaFile = {};  ///< The CA that has signed all replicas' certificates.

  /// The common names that a connecting peer may have. An empty list allows all names.
  std::vector<std::string> allowedNames = {};
};

/// The configuration of a Replica.
struct Options {
  std::string directory = {};  ///< This replica's data directory, created if necessary.

  /// The URL at which the peers reach this replica: http://HOST:PORT, or https:// with
  /// `tls`. The URL identifies the replica, so it cannot change.
  std::string url = {};

  /// The URLs of the founding replicas, including `url`; all founders need the same list.
  /// With `joins`, the URLs of some running replicas.
  std::vector<std::string> peers = {};

  /// Whether an empty directory joins a running cluster instead of founding a cluster.
  /// Call Replica::addLearner on a running replica first. Also set it on the founders
  /// once the cluster has several replicas, so that lost disks cannot found another one.
  bool joins = false;

  /// The cluster's name, which is recorded in the directory and cannot change. Founders
  /// with different names do not form a cluster. The name of a replica that joins is not
  /// compared with that of its peers.
  std::string cluster = "default";

  std::string listenUrl = {};  ///< The address to listen on, if it differs from `url`.
  Tls tls = {};  ///< Without TLS, any host that reaches the port is trusted.

  std::chrono::milliseconds heartbeatInterval{100};  ///< The time between heartbeats.
  std::chrono::milliseconds electionTimeout{1000};   ///< At least five heartbeats.
  std::chrono::milliseconds requestTimeout{7000};    ///< The time limit of each request.
  /// The time for which the first Replica::open on a directory waits for the peers.
  std::chrono::milliseconds openTimeout{60'000};

  std::uint64_t snapshotCount = 10'000;  ///< The most log entries between two snapshots.
  /// The number of commands that may wait for their replies. Further ones are rejected.
  std::size_t maxPendingCommands = 4096;

  /// Receives log lines on the callback thread. Lines are dropped if it falls behind.
  std::function<void(const std::string& line)> log = {};
};

/// A larger command is rejected.
inline constexpr std::size_t kMaxCommandBytes = std::size_t{4} << 20U;
/// A command is rejected if the commands that wait for replies would exceed this size.
inline constexpr std::size_t kMaxPendingBytes = std::size_t{64} << 20U;

/// What has become of a request.
enum class Outcome : std::uint8_t {
  Applied,   ///< It is committed, and this replica has applied it.
  Rejected,  ///< It has had no effect and never will, so a retry is safe.
  Unknown,   ///< It may have been applied, or may be later. A retry may apply it twice.
};

/// The reply to a request.
struct Reply {
  Outcome outcome = Outcome::Unknown;
  std::string result = {};  ///< For an applied command: the result of apply().
  std::string error = {};   ///< Unless the request was applied: the reason, in one line.

  /// Returns whether the request was applied.
  bool isApplied() const { return outcome == Outcome::Applied; }
};

/// One replica's view of its cluster, which may be out of date.
struct Status {
  std::string leader = {};                 ///< The leader's URL; empty if none is known.
  std::vector<std::string> voters = {};    ///< The URLs of the voting replicas, sorted.
  std::vector<std::string> learners = {};  ///< The URLs of the other replicas, sorted.
  std::uint64_t term = 0;                  ///< The current Raft term.
  std::uint64_t committed = 0;             ///< The index of the last committed entry.
  std::uint64_t applied = 0;               ///< The index of the last applied entry.
  std::string stopReason = {};             ///< Empty while the replica runs.
};

/// One running member of a cluster. Any thread may call it.
///
/// Callbacks run one at a time on the replica's callback thread, so a slow callback
/// delays only other callbacks. A callback may call the replica, but must not destroy it
/// and must not throw.
class Replica {
 public:
  /// The result of open().
  struct Opened {
    std::unique_ptr<Replica> replica = {};  ///< Null after an error.
    std::string error = {};                 ///< What has failed and what to do about it.
  };

  /// Founds, joins or restarts a replica. `stateMachine` must outlive the replica. With
  /// an empty directory, waits until enough peers confirm that this replica is new. A
  /// founder without other peers starts a new cluster at once; see Options::joins. The
  /// log is applied in the background, so call readBarrier() before you read the state.
  static Opened open(Options options, StateMachine& stateMachine);

  /// Calls stop(), waits for the calls and callbacks in flight, and releases the
  /// directory and the port.
  ~Replica();
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;

  /// Replicates `command`, and waits until this replica has applied it. A follower
  /// forwards the command to the leader. The replica never retries a command.
  [[nodiscard]] Reply submit(std::string command);

  /// Like submit(), but returns nothing at once and later calls `callback` exactly once.
  /// If the command cannot even be queued, returns the rejection instead and never calls
  /// `callback`.
  [[nodiscard]] std::optional<Reply> submit(std::string command,
                                            std::function<void(Reply)> callback);

  /// Waits until this replica has applied every command that any replica had applied
  /// before the call. If the reply is Applied, a read of the state is linearizable.
  [[nodiscard]] Reply readBarrier();

  /// Adds a replica that does not vote yet. Open it afterwards with Options::joins. A
  /// cluster has at most one learner.
  [[nodiscard]] Reply addLearner(const std::string& url);

  /// Makes a learner that has caught up a voter. Call it on the leader.
  [[nodiscard]] Reply promote(const std::string& url);

  /// Removes a replica, which then stops with a fatal error. To remove one of only two
  /// voters, make the other voter the leader and call it there.
  [[nodiscard]] Reply remove(const std::string& url);

  /// Makes another voter the leader. Call it on the leader.
  [[nodiscard]] Reply transferLeadership(const std::string& url);

  Status status() const;  ///< Returns this replica's view, without asking the peers.

  /// Ends all requests in flight and rejects later ones. A leader then hands over its
  /// leadership in the background. The state machine is in use until the destructor ends.
  void stop();

 private:
  class Impl;

  explicit Replica(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace raftembed
