// Runs a member as a process, from parsing its flags to its shutdown.
//
//   raftdaemon::Process process(argc, argv);
//   server::Server& server = process.start(application);
//   process.run(api);
//
// Every failure prints one line with a remedy and exits: see raftdaemon/fatal.hpp.
//
// Tested by `./book test --only cluster`.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "csp/channel.hpp"
#include "fs/directory.hpp"
#include "raftdaemon/flags.hpp"
#include "raftdaemon/listeners.hpp"
#include "raftdaemon/log_lines.hpp"
#include "raftnet/http_server.hpp"
#include "server/server.hpp"
#include "server/storage/data_directory.hpp"
#include "server/storage/error_files.hpp"

namespace raftdaemon {

using server::makeDirectory;

/// Create one Process at the start of main(), before any other thread, because threads
/// inherit the signal mask that its constructor sets. Only the main thread may use it.
class Process {
 public:
  /// Parses the flags on top of `defaults`, then opens and locks the data directory.
  Process(int argc, char** argv, Flags defaults = {});

  /// Starts the member and returns its server, which the Process owns. `application` must
  /// outlive the Process. Until the server starts, SIGTERM or SIGINT exits at once.
  server::Server& start(server::Application& application);

  /// Serves peers, and clients through `api`, until SIGTERM or SIGINT arrives. Exits with
  /// an error if the member stops by itself.
  void run(raftnet::HttpServer::Handle api);

  /// Returns a function that says whether the member has found its data deleted, in which
  /// case the program must reject writes: see raftdaemon/deleted_data.hpp. Call it after
  /// start(). Any thread may call the result while the Process exists.
  std::function<bool()> deletionCheck() const;

  const Flags flags;  ///< The parsed flags.

  /// run() calls this function after SIGTERM or SIGINT, while the member still runs, so
  /// that the program can let its clients' requests finish.
  std::function<void()> drain = [] {};
#if STAGE >= API

  /// If set, run() calls this function instead of opening the client ports itself, and
  /// destroys the result at shutdown.
  std::function<std::shared_ptr<void>(const raftnet::HttpServer::Handle& api)> listen =
      {};
#endif

  /// Returns the data directory, which this process has locked.
  fs::Directory& directory() const { return *directory_; }
#if STAGE >= LEASE
  /// Returns the server for each peer address, to add routes between start() and run().
  const PeerServers& peerServers() const { return peers_; }
  /// Returns the first of peerServers().
  httplib::Server& peers() const { return *peers_.front(); }
#endif

 private:
  const csp::RecvChannel<csp::Unit> signal_;
  const std::shared_ptr<LogLines> log_;
  const server::ErrorFiles errorFiles_;
  std::unique_ptr<fs::Directory> directory_;
  fs::FilePtr lock_;                                // locks the directory
  std::optional<StartupListener> startupListener_;  // from start() to run()
  PeerServers peers_;
  std::unique_ptr<server::Server> server_;
};

}  // namespace raftdaemon
