// Tests Servers with real threads, whose disks never finish the work on a large file.
#include "server/testing/slow_disk_test.hpp"

#include "server/testing/servers_test.hpp"

namespace server::test {
namespace {

class SlowDisks : public Servers {
 protected:
  ~SlowDisks() override {
    for (auto& [id, disk] : slow_) disk.unblock();
    up_.clear();
  }

  // Replaces the cluster with a new one on the slow disks.
  void startCluster(raft::Index catchUpEntries) {
    up_.clear();
    prepare_ = [this, catchUpEntries](Options& options, Lines& lines) -> fs::Directory& {
      lines.usesFile = true;
      options.limits.savesAside = true;
      options.limits.catchUpEntries = catchUpEntries;
#if STAGE >= DATABASE_FILE
      options.limits.streamsFiles = true;
#endif
      return slow_[options.peer.id];
    };
    for (const NodeId id : {1U, 2U, 3U}) start(id, founders_);
    elect(1);
  }

  // Fills log segments and causes snapshots until `isDone` returns true.
  template <class Condition>
  bool proposeUntil(Condition isDone) {
    return eventually([&] {
      EXPECT_FALSE(server(leader()).propose({}, std::string(500, 'x')));
      return isDone();
    });
  }

  // A leader confirms a read with a round of heartbeats. These, and the acknowledgements
  // of entries, pass through the members' Ready threads.
  void expectHeartbeatsAndAppends() {
    const csp::Cancellable later = csp::withTimeout({}, std::chrono::seconds(30));
    ASSERT_FALSE(server(leader()).linearizableReadNotify(later.context));
    const raft::Index goal = server(leader()).status().hardState.commit + 3;
    EXPECT_TRUE(proposeUntil([&] {
      const raft::Status status = server(leader()).status();
      return status.progress.size() == 3 &&
             std::ranges::all_of(status.progress, [&](const auto& each) {
               return each.second.match() >= goal;
             });
    }));
  }

  void expectRaftToContinueDuring(const char* operation, const char* nameEnd) {
    startCluster(100'000);  // no member needs a leader's snapshot
    for (auto& [id, disk] : slow_) disk.block(operation, nameEnd);
    ASSERT_TRUE(proposeUntil([&] {
      return std::ranges::all_of(slow_,
                                 [](auto& its) { return its.second.isBlocking(); });
    }));
    expectHeartbeatsAndAppends();
  }

  std::map<NodeId, SlowDisk> slow_;
};

TEST_F(SlowDisks, DeletingAStateFileDelaysNoHeartbeat) {
  expectRaftToContinueDuring("free", ".snap.db");
}

TEST_F(SlowDisks, DeletingALogSegmentDelaysNoHeartbeat) {
  expectRaftToContinueDuring("free", ".wal");
}

TEST_F(SlowDisks, WritingAStateFileDelaysNoHeartbeat) {
  expectRaftToContinueDuring("write", ".snap.db");
}
#if STAGE >= DATABASE_FILE

TEST_F(SlowDisks, ReadingALeadersStateFileDelaysNoHeartbeat) {
  startCluster(5);
  const NodeId behind = follower();
  kill(behind);
  ASSERT_TRUE(proposeUntil([&] { return server(leader()).status().applied > 70; }));
  slow_[behind].block("read", ".snap.db");
  start(behind, founders_);
  ASSERT_TRUE(eventually([&] { return slow_[behind].isBlocking(); }));
  expectHeartbeatsAndAppends();
  slow_[behind].unblock();
  EXPECT_TRUE(eventually([&] { return lines(behind) == lines(leader()); }));
  kill(behind);
  start(behind);  // fails if the snapshot has a wrong checksum of its state file
}
#endif

}  // namespace
}  // namespace server::test
