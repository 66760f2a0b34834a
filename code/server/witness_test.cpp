// Tests the witness, a member that stores the log but runs no application.
#include "server/witness.hpp"

#include <gtest/gtest.h>

#include "csp/wait_until.hpp"
#include "fs/memory_disk.hpp"
#include "raft/rawnode.hpp"
#include "rafthttp/listener.hpp"
#include "rafthttp/merge.hpp"

namespace server {
namespace {

// Returns the status of a leader with commit index 5 and its followers' match indexes.
raft::Status leaderOf(raft::Index second, raft::Index third) {
  raft::Status status{.id = 1, .hardState = {.term = 1, .vote = 1, .commit = 5}};
  const raft::Index matches[] = {5, second, third};
  for (raft::NodeId id = 1; id <= 3; ++id) {
    raft::tracker::Progress progress(1, raft::tracker::Inflights(1), false);
    progress.maybeUpdate(matches[id - 1]);
    status.progress.emplace(id, progress);
  }
  return status;
}

// INV-SEAT-3
TEST(Witness, IsReplaceableOnlyByAnUpToDateVoter) {
  EXPECT_TRUE(isReplaceable(leaderOf(5, 3)));
  EXPECT_FALSE(isReplaceable(leaderOf(4, 3)))
      << "a voter that lacks committed entries must not replace the witness as leader";
  EXPECT_FALSE(isReplaceable({.id = 1})) << "the witness is not the leader";
  raft::Status learns = leaderOf(4, 3);
  raft::tracker::Progress learner(1, raft::tracker::Inflights(1), true);
  learner.maybeUpdate(5);
  learns.progress.emplace(4, learner);
  EXPECT_FALSE(isReplaceable(learns)) << "a learner cannot be elected";
}

// INV-SEAT-1
TEST(Witness, KeepsEveryEntryAndTheLeadersSnapshot) {
  fs::MemoryDisk disk;
  Witness nothing;
  Limits limits = Witness::limits();
  limits.snapshotCount = 1;
  const raftpb::Snapshot sent{
      .data = rafthttp::merge({.members = "members", .state = "a database"}),
      .metadata = {.confState = {.voters = {1, 2}}, .index = 10, .term = 1}};
  {
    Member member = *Member::open(disk, 2, nothing, limits);
    raft::Ready rd{.hardState = raftpb::HardState{.term = 1, .commit = 10}};
    rd.snapshot = std::make_shared<const raftpb::Snapshot>(sent);
    ASSERT_FALSE(member.write(rd));
    const auto none = [](const raftpb::ConfChangeV2&) { return raftpb::ConfState(); };
    ASSERT_FALSE(member.apply(rd, none));
    for (raft::Index index = 11; index <= 50; ++index) {
      raft::Ready more{.hardState = raftpb::HardState{.term = 1, .commit = index}};
      more.entries.push_back({.term = 1, .index = index, .data = "x"});
      more.committedEntries = more.entries;
      ASSERT_FALSE(member.write(more));
      ASSERT_FALSE(member.apply(more, none));
    }
  }
  const Member member = *Member::open(disk, 2, nothing, limits);
  const auto storage = member.config().storage;
  EXPECT_EQ(storage->firstIndex(), 11U)
      << "a witness has no state to snapshot, so it must not compact its log";
  EXPECT_EQ(storage->lastIndex(), 50U);
  EXPECT_EQ(storage->snapshot()->data, sent.data);
}

// A suspended process accepts connections but never responds.
TEST(Witness, AppliesEntriesWhileAVersionRequestHangs) {
  const auto asked = csp::Channel<csp::Unit>::make(100, "asked");
  const auto answered = csp::Channel<csp::Unit>::make(0, "answered");
  auto other = rafthttp::newServer({});
  other->Get("/version", [&](const httplib::Request&, httplib::Response&) {
    asked.send({});
    answered.recv();
  });
  const auto listener = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(other));
  const std::string there = "http://127.0.0.1:" + std::to_string(listener->port());
  const std::string here = "http://127.0.0.1:1";

  fs::MemoryDisk disk;
  Witness witness;
  const auto server = *Server::start(
      disk,
      {.peer = {.id = 1, .urls = {here}},
       .members = {{.id = 1, .peerUrls = {here}}, {.id = 2, .peerUrls = {there}}}},
      witness);
  csp::Thread work([&] { witness.work(*server, "witness", here); });
  csp::waitUntil([&] { return asked.size() > 0; });
  csp::Atomic<bool> isApplied = false;
  csp::Thread loop([&] {
    witness.apply({.data = "x"});
    isApplied = true;
  });
  EXPECT_TRUE(csp::soon([&] { return isApplied.load(); }));
  answered.close();
  server->stop();
  for (csp::Thread* thread : {&work, &loop}) thread->join();
}

}  // namespace
}  // namespace server
