// A member's process, for tests that run it in a child process.
#pragma once

#include <chrono>
#include <string>
#include <tuple>

#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/process.hpp"
#include "raftdaemon/scripted_peer_test.hpp"

namespace raftdaemon::test {

// The process of the member "one", with the directory "d" and the sockets "one" and
// "api".
struct MemberProcess {
  explicit MemberProcess(const std::string& flags = "")
      : line(
            "--name one --data-dir d --listen-peer-urls unix:one --listen-client-urls "
            "unix:api --heartbeat-interval 2 --election-timeout 10 " +
            flags),
        process(line.argc(), line.argv(), {.limits = {.segmentSize = 65'536}}) {}

  server::Server& start() { return process.start(application); }
  void run() {
    process.run([](raftnet::HttpCall call) { call.answer({.body = "api"}); });
  }

  EmptyApplication application;
  CommandLine line;
  Process process;
};

inline void pauseBriefly() {
  std::ignore = csp::after(std::chrono::milliseconds(1)).recv();
}

inline void waitUntilPublished(const server::Server& member) {
  while (member.members().empty() || member.members()[0].clientUrls.empty()) {
    pauseBriefly();
  }
}

}  // namespace raftdaemon::test
