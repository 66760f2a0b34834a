// Process: a full server member, without threads, clock or network.
//
// It consists of the same server::Driver and server::Member as a server::Server. A server
// runs them on threads, whereas here each takes one step per event, so that a seed
// determines the whole run.
//
// Tested by sim/process_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kv/store.hpp"
#include "raft/rawnode.hpp"
#include "server/driver/driver.hpp"
#include "server/membership/cluster.hpp"
#include "server/storage/member.hpp"
#include "server/storage/state.hpp"
#include "sim/disk.hpp"
#if STAGE >= DATABASE_FILE
#include "sim/store.hpp"
#endif

namespace sim {

/// What the simulator keeps in place of a server's threads, and for its own checks.
struct Scheduling {
  bool isApplierAwake = false;  ///< The apply thread has been woken.
  bool isDriverAwake = false;   ///< The Ready thread will call Driver::maintain.
  std::vector<std::function<void()>> atNextTick = {};  ///< Timeouts of fast reads.

  /// When each peer sent the newest heartbeat response that this member has received.
  std::map<raft::NodeId, std::uint64_t> heartbeatAckedAt = {};
  std::uint64_t membershipChanges = 0;  ///< The number applied since the start.
};

#if STAGE >= DATABASE_FILE
/// A client's write that is in flight.
struct ClientWrite {
  std::function<bool()> isDone;  ///< Returns whether this member has applied the write.
  std::size_t request = 0;       ///< The number that Clients::ask returned.
};

/// The volatile state of a process. Its store is either raftkv's or etcd's.
struct Memory : Scheduling {
  explicit Memory(bool hasFile) : store(hasFile), state(cluster, store.application()) {}

  /// Returns the last entry that the store has applied.
  raft::Index applied() const { return driver->applier().progress().applied; }

  server::Cluster cluster{2};  ///< Two learners can outnumber the voters that answer.
  Store store;
  server::State state;
  std::optional<server::Member> member = {};
  std::unique_ptr<server::Driver> driver = {};
  std::vector<ClientWrite> writes = {};
  unsigned sinceQuestion = 0;  ///< Ticks since the last ReadIndex request.
  unsigned sinceRemoval = 0;   ///< Ticks since the member was removed.
  bool wasMember = false;  ///< The node has been in the configuration since it started.
};

#else
/// A client's write that is in flight.
struct ClientWrite {
  csp::Channel<csp::Unit> applied;  ///< Receives a value when the write is applied.
  std::size_t request = 0;          ///< The number that Clients::ask returned.
};

/// Wraps a kv::Store to save its state in a file, as a store that is too large for a
/// string would.
class StoreInAFile final : public server::Application {
 public:
  explicit StoreInAFile(kv::Store& store) : store_(store) {}

  void apply(const raftpb::Entry& entry) override { store_.apply(entry); }
  std::string save() const override { return {}; }
  void restore(std::string_view state) override { store_.restore(state); }
  snap::WriteState saveFile() const override;
  server::Error restoreFile(const fs::File& state) override;
  std::string_view fileIn(std::string_view state) const override { return state; }
  std::optional<std::uint64_t> stateHash() const override { return store_.stateHash(); }

 private:
  kv::Store& store_;
};

/// The volatile state of a process.
struct Memory : Scheduling {
  explicit Memory(bool hasFile)
      : state(cluster, hasFile ? static_cast<server::Application&>(inAFile) : store) {}

  /// Returns the last entry that the store has applied.
  raft::Index applied() const { return driver->applier().progress().applied; }

  server::Cluster cluster{2};  ///< Two learners can outnumber the voters that answer.
  kv::Store store;
  StoreInAFile inAFile{store};
  server::State state;
  std::optional<server::Member> member = {};
  std::unique_ptr<server::Driver> driver = {};
  std::vector<ClientWrite> writes = {};
  unsigned sinceQuestion = 0;  ///< Ticks since the last ReadIndex request.
  unsigned sinceRemoval = 0;   ///< Ticks since the member was removed.
  bool wasMember = false;  ///< The node has been in the configuration since it started.
};

#endif
/// A simulated machine: a disk, and a member that may be running or stopped.
class Process final : public snap::Aside {
 public:
  /// `hasFile` selects a store that saves its snapshots in separate files. All members of
  /// a cluster must use the same value.
  Process(raft::NodeId id, server::Limits limits, bool hasFile);

  /// Returns a stopped member with the same ID and settings, for a trial start.
  std::unique_ptr<Process> withEmptyDisk() const {
    return std::make_unique<Process>(id_, limits_, hasFile_);
  }

  /// Writes the initial snapshot, as if the cluster had already run up to `index`.
  void begin(const std::vector<raft::NodeId>& voters, raft::Index index);

  /// Recovers and opens the directory as server::Server::start does. The request IDs of
  /// reads depend on `now`.
  server::Error start(std::chrono::milliseconds now);
  void stop();  ///< Stops the member and discards its volatile state.
  /// Returns whether the member is running.
  bool isUp() const { return memory_ != nullptr; }
  /// Returns the volatile state. The member must be running.
  Memory& memory() const { return *memory_; }
  /// Returns the log as it is stored on disk, even while the member is stopped.
  const raft::Storage* log() const { return log_.get(); }

  /// Writes the pending background snapshot. Returns false if there is none.
  bool writeAside();
  std::shared_ptr<void> begin(std::function<void()> work) override;

  Disk disk;                         ///< The disk, which survives restarts.
  server::Driver::Hooks hooks = {};  ///< The driver of each start gets a copy.

 private:
  raft::NodeId id_;
  server::Limits limits_;
  bool hasFile_;
  std::function<void()> work_;
  std::unique_ptr<Memory> memory_;
  std::shared_ptr<const raft::Storage> log_;
};

/// Returns the name and peer URL of the simulated member `id`.
server::MemberInfo infoOf(raft::NodeId id);

}  // namespace sim
