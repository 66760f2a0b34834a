// Tests of asynchronous storage writes, with two simulated threads that the test steps.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/loop_limit_test.hpp"
#include "raft/rawnode_test.hpp"

namespace raft::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using enum raftpb::MessageType;

// A node, its storage, and the queues of its append and apply threads.
struct Threads {
  explicit Threads(Config config, std::shared_ptr<MemoryStorage> onDisk = disk({1}))
      : storage(std::move(onDisk)), node(withThreads(std::move(config), storage)) {}

  static Config withThreads(Config config, std::shared_ptr<MemoryStorage> storage) {
    config.storage = std::move(storage);
    config.asyncStorageWrites = true;
    return config;
  }

  // Takes a Ready, queues its storage work, and returns the messages to send at once.
  std::vector<Message> take() {
    std::vector<Message> now;
    for (Message& m : node.ready().messages) {
      auto& to = m.type == MsgStorageAppend  ? appends
                 : m.type == MsgStorageApply ? applies
                                             : now;
      to.push_back(std::move(m));
    }
    return now;
  }

  // Performs the first queued write and returns its responses without delivering them.
  std::vector<Message> write() {
    const Message work = next(appends);
    storage->append(work.entries);
    if (work.term != 0) storage->setHardState({work.term, work.vote, work.commit});
    return work.responses;
  }
  std::vector<Message> apply() {
    const Message work = next(applies);
    for (const Entry& e : work.entries) applied.push_back(e);
    return work.responses;
  }
  void tell(const std::vector<Message>& responses) {
    for (const Message& m : responses) {
      if (m.to != node.id()) continue;
      EXPECT_EQ(node.step(m), Error()) << name(m.type);
    }
  }
  void settle() {
    for (base::LoopLimit limit(kReadiesEnd);
         node.hasReady() || !appends.empty() || !applies.empty(); ++limit) {
      if (node.hasReady()) take();
      if (!appends.empty()) tell(write());
      if (!applies.empty()) tell(apply());
    }
  }

  static Message next(std::vector<Message>& queue) {
    Message first = std::move(queue.front());
    queue.erase(queue.begin());
    return first;
  }

  std::shared_ptr<MemoryStorage> storage;
  RawNode node;
  std::vector<Message> appends;
  std::vector<Message> applies;
  std::vector<Entry> applied;
};

// INV-ASYNC_STORAGE-1
TEST(Async, OwnVoteCountsOnlyAfterItsWrite) {
  Threads one({.id = 1});
  EXPECT_EQ(one.node.campaign(), Error());
  EXPECT_THAT(one.take(), IsEmpty());
  const Message own{.type = MsgVoteResp, .to = 1, .from = 1, .term = 1};
  EXPECT_THAT(one.appends, ElementsAre(Message{.type = MsgStorageAppend,
                                               .to = kLocalAppendThread,
                                               .from = 1,
                                               .term = 1,
                                               .vote = 1,
                                               .responses = {own}}));
  const std::vector<Message> earned = one.write();
  EXPECT_EQ(one.node.lead(), kNone)
      << "the vote is written, but the storage response is not delivered yet";
  one.tell(earned);
  EXPECT_EQ(one.node.lead(), 1u);
}

// INV-ASYNC_STORAGE-1
TEST(Async, FollowerAcknowledgesOnlyAfterItsWrite) {
  Threads one({.id = 1}, disk({1, 2, 3}));
  EXPECT_EQ(one.node.step(append(2, 1, {}, {entry(1, 1)})), Error());
  EXPECT_THAT(one.take(), IsEmpty()) << "no acknowledgement may precede the write";
  const std::vector<Message> earned = one.write();
  ASSERT_THAT(earned, SizeIs(2));
  EXPECT_EQ(earned[0],
            (Message{.type = MsgAppResp, .to = 2, .from = 1, .term = 1, .index = 1}));
  EXPECT_EQ(earned[1].type, MsgStorageAppendResp);
}

// The leader resends an entry while the follower is still writing it. The second response
// acknowledges the same entry, so it must wait for the same write.
// INV-ASYNC_STORAGE-1
TEST(Async, ResponseWithoutAWriteWaitsForEarlierWrites) {
  Threads one({.id = 1}, disk({1, 2, 3}));
  for (int time = 0; time < 2; ++time) {
    EXPECT_EQ(one.node.step(append(2, 1, {}, {entry(1, 1)})), Error());
    EXPECT_THAT(one.take(), IsEmpty());
  }
  ASSERT_THAT(one.appends, SizeIs(2));
  EXPECT_THAT(one.appends[1].entries, IsEmpty());
  EXPECT_EQ(one.appends[1].responses[0].type, MsgAppResp);
}

TEST(Async, TheNextReadyComesWhileTheDiskStillWrites) {
  Threads one({.id = 1});
  EXPECT_EQ(one.node.campaign(), Error());
  one.settle();
  for (const char* data : {"a", "b", "c"}) {
    EXPECT_EQ(one.node.propose(data), Error());
    EXPECT_TRUE(one.node.hasReady());
    one.take();
  }
  EXPECT_THAT(one.appends, SizeIs(3));
  EXPECT_THAT(one.applies, IsEmpty());
  one.settle();
  EXPECT_THAT(one.applied, SizeIs(4)) << "the count includes the leader's empty entry";
}

// INV-ASYNC_STORAGE-3
TEST(Async, OnlyLocallyDurableEntriesAreApplied) {
  Threads one({.id = 1}, disk({1, 2, 3}));
  EXPECT_EQ(one.node.step(append(2, 1, {}, {entry(1, 1)}, 1)), Error());
  one.take();
  EXPECT_EQ(one.node.status().hardState.commit, 1u)
      << "the entry is committed before the local write";
  EXPECT_THAT(one.applies, IsEmpty())
      << "an entry must not be applied before it is on the local disk";

  one.tell(one.write());
  one.take();
  ASSERT_THAT(one.applies, SizeIs(1));
  EXPECT_EQ(one.node.status().applied, 0u);
  one.tell(one.apply());
  EXPECT_EQ(one.node.status().applied, 1u);
}

// Entry 1 of term 1 is written, but the storage response is delayed. A leader of term 2
// replaces the entry, and a leader of term 3 restores it. When the response arrives, the
// disk holds the entry of term 2.
// INV-ASYNC_STORAGE-2
TEST(Async, StaleStorageResponseIsIgnored) {
  Threads one({.id = 1}, disk({1, 2, 3, 4, 5}));
  const auto takes = [&](Message m) {
    EXPECT_EQ(one.node.step(m), Error());
    one.take();
  };
  takes(append(2, 1, {}, {entry(1, 1)}));
  const std::vector<Message> late = one.write();
  takes(append(3, 2, {}, {entry(2, 1)}));
  one.tell(one.write());
  takes(append(4, 3, {}, {entry(1, 1)}));
  one.tell(late);
  ASSERT_EQ(*one.storage->term(1), 2u);

  // The leader probes for the entry. The node must accept, and respond after the write.
  takes(append(4, 3, {.term = 1, .index = 1}, {}));
  EXPECT_FALSE(one.appends.back().responses.front().reject)
      << "a storage response of an earlier term must not remove the unstable entry";
  one.settle();
  EXPECT_EQ(*one.storage->term(1), 1u);
}

// An ignored storage response must not leave entries in memory forever. The next response
// covers all earlier writes, even if its own write has no entries.
// INV-ASYNC_STORAGE-2
TEST(Async, StorageResponseCoversAllEarlierWrites) {
  Threads one({.id = 1}, disk({1, 2, 3}));
  std::ignore = one.node.step(append(2, 1, {}, {entry(1, 1)}));
  one.take();
  std::ignore = one.node.step({.type = MsgHeartbeat, .to = 1, .from = 3, .term = 2});
  one.take();
  ASSERT_THAT(one.appends, SizeIs(2));
  EXPECT_THAT(one.appends[1].entries, IsEmpty());

  one.tell(one.write());
  const std::vector<Message> second = one.write();
  EXPECT_THAT(second, ElementsAre(Message{.type = MsgStorageAppendResp,
                                          .to = 1,
                                          .from = kLocalAppendThread,
                                          .term = 2,
                                          .logTerm = 1,
                                          .index = 1}));
  one.tell(second);
  std::ignore = one.node.step(append(3, 2, {1, 1}, {}));
  one.take();
  EXPECT_THAT(one.appends[0].responses, SizeIs(1))
      << "no unstable entry is left that needs a storage response";
}

// etcd: TestCommitPaginationWithAsyncStorageWrites.
TEST(Async, ApplyingPausesAtTheLimitUntilTheThreadResponds) {
  Threads one({.id = 1, .maxCommittedSizePerReady = 2048});
  EXPECT_EQ(one.node.campaign(), Error());
  one.settle();
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(one.node.propose(std::string(1024, 'a')), Error());
    one.take();
    one.tell(one.write());
  }
  for (base::LoopLimit limit(kReadiesEnd); one.node.hasReady(); ++limit) {
    one.take();
    while (!one.appends.empty()) one.tell(one.write());
  }
  ASSERT_THAT(one.applies, SizeIs(2)) << "the third batch waits for the apply thread";

  one.tell(one.apply());
  one.take();
  EXPECT_THAT(one.applies, SizeIs(2));
  one.settle();
  EXPECT_THAT(one.applied, SizeIs(4));
}

// The only local messages that step() accepts are the two responses of the node's own
// storage threads, and only with asyncStorageWrites.
TEST(Async, OnlyResponsesOfOwnStorageThreadsAreAccepted) {
  const Message answer{
      .type = MsgStorageAppendResp, .to = 1, .from = kLocalAppendThread, .term = 1};
  Threads one({.id = 1});
  EXPECT_EQ(one.node.step(answer), Error());
  Application without({.id = 1});
  EXPECT_EQ(without.node->step(answer), base::Errc::StepLocalMsg);

  Message other = answer;
  other.to = 2;
  EXPECT_EQ(one.node.step(other), base::Errc::StepLocalMsg)
      << "the response is addressed to another node";
  other = answer;
  other.from = 2;
  EXPECT_EQ(one.node.step(other), base::Errc::StepLocalMsg)
      << "the sender is not a storage thread";
  other = answer;
  other.type = MsgHup;
  EXPECT_EQ(one.node.step(other), base::Errc::StepLocalMsg)
      << "MsgHup is not a storage response";
}

TEST(AsyncDeathTest, AdvanceAborts) {
  Threads one({.id = 1});
  EXPECT_DEATH(one.node.advance({}), "take advance's place");
}

#if STAGE >= PLANTED_BUGS
TEST(Async, AReadyWithNothingToWriteGivesTheAppendThreadNoWork) {
  Threads one({.id = 1}, disk({1, 2, 3}));
  const Message heartbeat{.type = MsgHeartbeat, .to = 1, .from = 2, .term = 1};
  one.tell({heartbeat});
  one.settle();
  one.tell({heartbeat});
  EXPECT_THAT(one.take(), SizeIs(1)) << "the response to the heartbeat";
  EXPECT_THAT(one.appends, IsEmpty());
}

TEST(Async, ANewTermAloneIsWritten) {
  Threads one({.id = 1}, disk({1, 2, 3}));
  one.tell({{.type = MsgHeartbeat, .to = 1, .from = 2, .term = 5}});
  one.take();
  ASSERT_THAT(one.appends, SizeIs(1));
  EXPECT_EQ(one.appends[0].term, 5U);
}
#endif

}  // namespace
}  // namespace raft::test
