#include <iostream>
#include <memory>

#include "raft/memory_storage.hpp"
#include "raft/rawnode.hpp"

int main() {
  const auto storage = std::make_shared<raft::MemoryStorage>();
  storage->setConfState({.voters = {1}});
  raft::RawNode node({.id = 1, .storage = storage});

  for (bool proposed = false;;) {
    node.tick();  // your clock: every 100 ms, say
    if (node.lead() == node.id() && !proposed) proposed = !node.propose("hello");

    while (node.hasReady()) {
      const raft::Ready rd = node.ready();
      storage->append(rd.entries);  // your disk: write first, and sync if rd.mustSync
      if (rd.hardState) storage->setHardState(*rd.hardState);
      // Your network: send rd.messages now. A cluster of one has none.
      for (const raftpb::Entry& entry : rd.committedEntries) {
        if (entry.data.empty()) continue;  // every leader begins with an empty one
        std::cout << "applied " << entry.data.view() << " at " << entry.index << '\n';
        return 0;
      }
      node.advance(rd);
    }
  }
}
