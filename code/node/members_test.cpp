// Tests membership changes through the Node interface, and what the application must do
// when a node first starts or restarts.
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "csp/wait_until.hpp"
#include "node/locked_storage.hpp"
#include "node/start.hpp"
#include "raft/confchange/entry.hpp"

namespace {

using base::Errc;
using base::Error;
using node::LockedStorage;
using raft::NodeId;
using raftpb::ConfChangeV2;
using raftpb::ConfState;
using raftpb::MessageType;
using enum raftpb::ConfChangeType;

const csp::Context kForever = csp::background();

csp::Context within(csp::Duration time) {
  return csp::withTimeout(kForever, time).context;
}

// Node 1 and its application, which is this thread.
class Members : public testing::Test {
 protected:
  void start(const std::vector<raft::Peer>& peers = {}) {
    const raft::Config config{.id = 1, .storage = storage};
    doors = {};
    node = peers.empty() ? node::restartNode(config, doors)
                         : node::startNode(config, peers, doors);
  }
  void crash() { node = nullptr; }

  // Writes, applies and advances until the event loop offers no further Ready.
  void settle() {
    while (offersWork()) turn(*node->ready().recv()->get());
  }
  bool offersWork() const {
    std::ignore = node->status();  // lets the loop finish its current iteration
    csp::waitUntil([this] { return doors.stop.waitingReceivers() == 1; });
    return doors.readyc.waitingSenders() > 0;
  }
  void turn(const raft::Ready& rd) {
    storage->save(rd);
    for (const raftpb::Entry& e : rd.committedEntries) {
      const auto change = raft::confchange::changeIn(e);
      if (change) members = node->applyConfChange(*change);
    }
    node->advance();
  }
  void lead() {
    std::ignore = node->campaign(kForever);
    settle();
    ASSERT_EQ(node->status().softState.lead, 1U);
  }
  void change(const ConfChangeV2& wanted) {
    EXPECT_EQ(node->proposeConfChange(kForever, wanted), Error());
    settle();
  }
  raftpb::Entry lastEntry() const {
    const raft::Index last = storage->lastIndex();
    return storage->entries(last, last + 1, raft::kNoLimit)->front();
  }
  void acknowledgedBy(NodeId id) {
    std::ignore = node->step(kForever, {.type = MessageType::MsgAppResp,
                                        .to = 1,
                                        .from = id,
                                        .term = node->status().hardState.term,
                                        .index = storage->lastIndex()});
    settle();
  }

  std::shared_ptr<LockedStorage> storage =
      std::make_shared<LockedStorage>(raft::MemoryStorage());
  node::Doors doors;
  std::unique_ptr<node::Node> node;
  ConfState members;  // the configuration after the last applied change
};

// The initial peers become log entries, so the application need not store them itself.
TEST_F(Members, ComeFromTheLogAtTheFirstStartAndAfterARestart) {
  start({{.id = 1}});
  settle();
  EXPECT_EQ(members, (ConfState{.voters = {1}}));
  lead();

  crash();
  start();
  members = {};
  settle();
  EXPECT_EQ(members, (ConfState{.voters = {1}}));
  lead();
}

// etcd: TestNodeProposeConfig, TestNodeProposeAddDuplicateNode,
// TestNodeProposeAddLearnerNode.
TEST_F(Members, AreWhatApplyConfChangeAnswers) {
  start({{.id = 1}});
  settle();
  lead();
  change({.changes = {{ConfChangeAddNode, 1}}});
  EXPECT_EQ(members, (ConfState{.voters = {1}}));
  change({.changes = {{ConfChangeAddLearnerNode, 2}}});
  EXPECT_EQ(members, (ConfState{.voters = {1}, .learners = {2}}));
  change({.changes = {{ConfChangeAddNode, 2}}});
  EXPECT_EQ(members, (ConfState{.voters = {1, 2}}));
}

// An etcd server stops if it finds a ConfChangeV2 entry in its log.
TEST_F(Members, AreChangedByEntriesOfTheKindThatWasProposed) {
  start({{.id = 1}});
  settle();
  lead();
  const raftpb::ConfChange older{.id = 7, .type = ConfChangeAddLearnerNode, .nodeId = 2};
  EXPECT_EQ(node->proposeConfChange(kForever, older), Error());
  settle();
  EXPECT_EQ(lastEntry().type, raftpb::EntryType::EntryConfChange);
  EXPECT_EQ(members, (ConfState{.voters = {1}, .learners = {2}}));

  EXPECT_EQ(node->proposeConfChange(kForever, {.changes = {{ConfChangeAddNode, 2}}}),
            Error());
  settle();
  EXPECT_EQ(lastEntry().type, raftpb::EntryType::EntryConfChangeV2);
  EXPECT_EQ(node->proposeConfChange(kForever, {}), Error())
      << "an empty ConfChangeV2 is accepted too";
}

TEST_F(Members, AreListedInTheStatus) {
  start({{.id = 1}});
  settle();
  lead();
  change({.changes = {{ConfChangeAddLearnerNode, 2}}});
  EXPECT_EQ(toString(node->status().config), "voters=(1) learners=(2)");
}

// A proposal to the removed node waits for another leader instead of being dropped.
TEST_F(Members, ANodeThatRemovedItselfTakesNoProposals) {
  start({{.id = 1}});
  settle();
  lead();
  change({.changes = {{ConfChangeAddNode, 2}}});
  change({.changes = {{ConfChangeRemoveNode, 1}}});
  acknowledgedBy(2);
  ASSERT_EQ(members, (ConfState{.voters = {2}}));
  EXPECT_EQ(node->propose(within(std::chrono::milliseconds(20)), "a"),
            Errc::DeadlineExceeded);

  const raft::Term next = node->status().hardState.term + 1;
  std::ignore = node->step(
      kForever, {.type = MessageType::MsgHeartbeat, .to = 1, .from = 2, .term = next});
  settle();
  EXPECT_EQ(node->propose(within(std::chrono::seconds(10)), "a"), Error())
      << "it forwards to the new leader";
}

// The leader never changes, so the addition itself must enable proposals again.
TEST_F(Members, ANodeThatIsAddedAgainTakesProposalsAgain) {
  storage = node::memoryOf({1, 2});
  start();
  raftpb::Message m{
      .type = MessageType::MsgApp, .to = 1, .from = 2, .term = 1, .commit = 2};
  for (const auto type : {ConfChangeRemoveNode, ConfChangeAddNode}) {
    m.entries.push_back(raft::confchange::entryOf(ConfChangeV2{.changes = {{type, 1}}}));
    m.entries.back().term = 1;
    m.entries.back().index = m.entries.size();
  }
  EXPECT_EQ(node->step(kForever, std::move(m)), Error());
  settle();
  ASSERT_EQ(members, (ConfState{.voters = {1, 2}}));
  EXPECT_EQ(node->propose(within(std::chrono::seconds(10)), "a"), Error());
}

// The node knows the leader, but has not yet applied the entry that adds the node.
TEST_F(Members, ANodeThatIsNoMemberYetTakesProposals) {
  start();
  raftpb::Message m{
      .type = MessageType::MsgApp, .to = 1, .from = 2, .term = 1, .commit = 1};
  m.entries.push_back(
      raft::confchange::entryOf(ConfChangeV2{.changes = {{ConfChangeAddNode, 2}}}));
  m.entries.back().term = m.entries.back().index = 1;
  EXPECT_EQ(node->step(kForever, std::move(m)), Error());
  settle();
  ASSERT_EQ(members, (ConfState{.voters = {2}}));
  EXPECT_EQ(node->propose(within(std::chrono::seconds(10)), "a"), Error());
}

// The application is applying entry 1 when a snapshot arrives in which node 4 has been
// removed again. Adding node 4 now would make it a voter forever (etcd#11510).
TEST_F(Members, OfASnapshotAreNotChangedByOlderEntries) {
  const raftpb::ConfState three{.voters = {1, 2, 3}};
  storage = node::memoryOf(three.voters);
  start();
  const auto fromLeader = [&](raftpb::Message m) {
    m.to = 1;
    m.from = 2;
    m.term = 1;
    EXPECT_EQ(node->step(kForever, std::move(m)), Error());
  };
  const ConfChangeV2 addFour{.changes = {{ConfChangeAddNode, 4}}};
  raftpb::Entry entry = raft::confchange::entryOf(addFour);
  entry.term = entry.index = 1;
  fromLeader({.type = MessageType::MsgApp, .entries = {entry}, .commit = 1});
  raft::ReadyPtr rd = *node->ready().recv();
  while (rd->committedEntries.empty()) {
    storage->save(*rd);
    node->advance();
    rd = *node->ready().recv();
  }
  fromLeader({.type = MessageType::MsgSnap,
              .snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
                  .metadata = {.confState = three, .index = 100, .term = 1}})});
  EXPECT_EQ(node->applyConfChange(addFour), ConfState());
  node->advance();
  rd = *node->ready().recv();
  ASSERT_TRUE(rd->snapshot);
  storage->save(*rd);
  node->advance();
  EXPECT_EQ(node->applyConfChange({.changes = {{ConfChangeAddNode, 3}}}), three);
}

TEST_F(Members, AreEmptyAfterAStop) {
  start({{.id = 1}});
  node->stop();
  EXPECT_EQ(node->applyConfChange({.changes = {{ConfChangeAddNode, 2}}}), ConfState());
}

#if STAGE >= PLANTED_BUGS
TEST_F(Members, ANodeThatStaysAMemberStillAcceptsProposals) {
  start({{.id = 1}});
  settle();
  lead();
  change({.changes = {{ConfChangeAddLearnerNode, 2}}});
  EXPECT_EQ(node->propose(within(std::chrono::seconds(5)), "a"), Error());
}
#endif

}  // namespace
