#include <iostream>
#include <memory>
#include <string>

#include "raft/memory_storage.hpp"
#include "raft/rawnode.hpp"

// Runs a node on `storage` until the node has applied `command`.
void run(const std::shared_ptr<raft::MemoryStorage>& storage, const std::string& command) {
  raft::RawNode node({.id = 1, .storage = storage});

  for (bool proposed = false, applied = false; !applied;) {
    node.tick();  // your clock: every 100 ms, say
    if (node.lead() == node.id() && !proposed) proposed = !node.propose(command);

    while (node.hasReady()) {
      const raft::Ready rd = node.ready();
      storage->append(rd.entries);  // your disk: write first, and sync if rd.mustSync
      if (rd.hardState) storage->setHardState(*rd.hardState);
      // Your network: send rd.messages now. A cluster of one has none.
      for (const raftpb::Entry& entry : rd.committedEntries) {
        if (entry.data.empty()) continue;  // every leader begins with an empty one
        std::cout << "applied " << entry.data.view() << " at " << entry.index << '\n';
        applied = entry.data.view() == command;
      }
      node.advance(rd);
    }
  }
}

int main() {
  const auto storage = std::make_shared<raft::MemoryStorage>();
  storage->setConfState({.voters = {1}});
  run(storage, "hello");  // first start: the storage has only the list of voters
  run(storage, "again");  // restart: it also has the log, the term and the vote
}
