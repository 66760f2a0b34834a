#include <chrono>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "node/locked_storage.hpp"
#include "node/start.hpp"

using namespace std::chrono_literals;

// Drives `member` until it has applied `command`, and then stops it.
void run(node::Node& member, node::LockedStorage& storage, const std::string& command) {
  std::thread client([&] {  // propose() blocks while there is no leader
    if (member.propose(csp::background(), command)) std::abort();
  });

  auto timer = csp::after(10ms);
  const auto onTick = [&](auto) {
    member.tick();
    timer = csp::after(10ms);
  };
  bool applied = false;
  const auto onReady = [&](std::optional<raft::ReadyPtr> received) {
    const raft::Ready& rd = **received;
    storage.save(rd);  // your disk: write first, and sync if rd.mustSync
    // Your network: send rd.messages now. A cluster of one has none.
    for (const raftpb::Entry& entry : rd.committedEntries) {
      if (const auto change = raft::confchange::changeIn(entry)) {
        member.applyConfChange(*change);
      } else if (!entry.data.empty()) {
        std::cout << "applied " << entry.data.view() << " at " << entry.index << '\n';
        applied = entry.data.view() == command;
      }
    }
    member.advance();
  };
  const auto ready = member.ready();
  while (!applied) csp::select(csp::recv(timer, onTick), csp::recv(ready, onReady));

  client.join();
  member.stop();
}

int main() {
  const auto storage = std::make_shared<node::LockedStorage>(raft::MemoryStorage());
  const raft::Config config{.id = 1, .storage = storage};
  run(*node::startNode(config, {raft::Peer{.id = 1}}), *storage, "hello");
  run(*node::restartNode(config), *storage, "again");
}
