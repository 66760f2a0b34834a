// Startup: locks a replica's directory, finds its identity, and starts its server.
//
// Besides the server's files, the directory contains `lock`, `identity` and
//
//   raftembed.owner     raftembed 1 cluster=NAME url=URL
//
// whose number is the directory's format. The owner file is written before the log, and
// the identity after it. An identity without a log therefore means that the log is lost.
//
// A lone founder cannot know whether it has run before, so each log that it creates gets
// a random cluster ID. Every replica writes its cluster ID to `raftembed.cluster-id`, in
// hexadecimal, after the owner file and before the log, so that a log without an identity
// cannot enter another cluster. The logs of release 25c5b3bd lack that file.
//
// raftdaemon/bootstrap.hpp makes the same decisions for the book's programs, from flags.
// Tested by raftembed/startup_test.cpp and raftembed/histories_test.cpp.
#pragma once

#include <memory>
#include <string>

#include "fs/directory.hpp"
#include "raftembed/adapter.hpp"
#include "raftembed/replica.hpp"
#include "rafthttp/listener.hpp"
#include "server/server.hpp"
#include "server/storage/error_files.hpp"

namespace raftembed {

/// A running server and the resources that it needs.
struct Running {
  /// Stops the server first, because the listener waits for the server's streams.
  ~Running() {
    if (server) server->stop();
  }

  server::ErrorFiles errorFiles;  ///< Records the errors of `directory`.
  std::unique_ptr<fs::Directory> directory;
  fs::FilePtr lock;  ///< Keeps other replicas out of the directory.
  std::unique_ptr<server::Server> server;
  std::unique_ptr<rafthttp::Listener> listener;
};

/// Fills `running` according to `options`, which checkOptions() has accepted. Returns
/// what has failed and its remedy, or "" on success. If `running` already has a
/// directory, uses it instead of Options::directory.
std::string start(const Options& options, Adapter& adapter, const raft::Logger& logger,
                  Running& running);

/// Returns a message with a remedy for an error that has stopped a server or has kept it
/// from starting.
std::string describeFailure(const Options& options, const Running& running,
                            base::Error error);

}  // namespace raftembed
