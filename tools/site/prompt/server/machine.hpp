// A simulated machine, on which one member runs, and the way to JavaScript.
#pragma once

#include <httplib.h>

#include "fibers.hpp"
#include "fs/memory_disk.hpp"

namespace etcdserver {
class Ports;
}

namespace page {

inline constexpr std::uint64_t kSegmentBytes = 256U << 10U;  ///< The disk is in memory.

struct Machine;

/// One run of raftetcd. It is never freed, because connections may still refer to it.
struct Process : fiber::Process {
  Machine& machine;
  httplib::Server* peerPort = nullptr;      ///< Null while the port is closed.
  etcdserver::Ports* clientPort = nullptr;  ///< Null while the port is closed.
  std::list<fs::FilePtr> openFiles = {};
  bool hasSigterm = false;
};

/// What outlasts a run of raftetcd.
struct Machine {
  std::string name;  ///< The name of the member, and the host in its URLs.
  fs::MemoryDisk disk = {};
  bool isCut = false;          ///< Whether its peer traffic is held back.
  Process* process = nullptr;  ///< Null while the member is down.
};

inline std::map<std::string, Machine> machines;  ///< By name.

/// Returns the process of the calling fiber.
inline Process& self() {
  return static_cast<Process&>(fiber::process());
}

/// Runs raftetcd's main() on `machine`.
void startProcess(Machine& machine, std::vector<std::string> arguments);

/// Ends `process` at once, and closes its files and connections.
void endProcess(Process& process, int status);

/// Wakes all connections. Call it after a cut, a heal or the end of a process.
void networkChanged();

/// Returns the member's role, its counters and the end of its log.
nlohmann::json look(const etcdserver::Ports& port);

/// Returns the entries from the index `first` on that a restart would find on `disk`.
nlohmann::json lookAtDisk(const fs::MemoryDisk& disk, std::uint64_t first);

/// Sends `event` to js/cluster.js, and lets the members run on.
void tellQuietly(const nlohmann::json& event);

/// Sends `event` to js/cluster.js, and makes the scheduler return to it.
void tell(const nlohmann::json& event);

}  // namespace page
