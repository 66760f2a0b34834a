// A leader's storage is compacted, and two followers ask for what is no longer there.
#include <memory>
#include <string>

#include "base/text.hpp"
#include "raft/log.hpp"
#include "raft/log_test.hpp"
#include "raft/memory_storage.hpp"
#include "strips.hpp"

using base::text;
using raft::entriesAt;
using raft::Index;
using raft::MemoryStorage;
using raft::RaftLog;
using raft::Result;
using raft::Term;

namespace {

constexpr Term kTerm = 3;

// A node, of which this chapter has only the storage and the log.
struct Replica {
  Replica(scenes::Strips& play, const std::string& id, const raftpb::Entries& entries,
          Index committed)
      : lane(id), storage(storageWith(entries)), log(storage, raft::silent()) {
    log.commitTo(committed);
    play.watch(lane, [this] {
      return scenes::card(lane == "leader" ? "leader" : "follower", kTerm, log, *storage);
    });
  }

  static std::shared_ptr<MemoryStorage> storageWith(const raftpb::Entries& entries) {
    auto filled = std::make_shared<MemoryStorage>();
    filled->append(entries);
    return filled;
  }

  std::string lane;
  std::shared_ptr<MemoryStorage> storage;
  RaftLog log;
};

// The leader has to send what comes after `match`: is the entry before it still known?
void serve(scenes::Strips& play, const RaftLog& log, Replica& follower) {
  const Index match = follower.log.lastIndex();
  play.send(follower.lane, "leader", text("I have up to ", match));
  const Result<Term> term = log.term(match);
  if (!term) {
    play.note("leader", text("term(", match, "): ", term.error().message()));
    play.send("leader", follower.lane, "MsgSnap 4/t2",
              [&] { follower.log.restore(*log.snapshot()); });
    return;
  }
  play.note("leader", text("term(", match, ") is ", *term));
  const raft::LogSlice rest{.term = kTerm,
                            .prev = {.term = *term, .index = match},
                            .entries = *log.entries(match + 1, raft::kNoLimit)};
  play.send("leader", follower.lane, text("MsgApp after ", match, "/t", *term, ": 5, 6"),
            [&] { (void)follower.log.maybeAppend(rest, log.committed()); });
}

}  // namespace

int main() {
  scenes::Strips play("A compaction, and two followers", {{"leader", "leader", "leader"},
                                                          {"close", "node 2", "follower"},
                                                          {"far", "node 3", "follower"}});
  Replica leader(play, "leader", entriesAt(1, {1, 1, 2, 2, 3, 3}), 4);
  Replica close(play, "close", entriesAt(1, {1, 1, 2, 2}), 4);
  Replica far(play, "far", entriesAt(1, {1, 1}), 2);
  const auto& storage = leader.storage;
  RaftLog& log = leader.log;
  log.acceptApplying(4, 0, true);
  log.appliedTo(4, 0);
  play.log("leader", log);

  (void)storage->createSnapshot(4, std::nullopt, "the state at 4");
  play.note("leader", "createSnapshot(4): the log is unchanged");
  play.log("leader", log);
  (void)storage->compact(4);
  play.note("leader", text("compact(4): firstIndex ", storage->firstIndex(),
                           ", term(4) is still ", *storage->term(4)));
  play.log("leader", log);

  serve(play, log, close);
  serve(play, log, far);
  play.print();
}
