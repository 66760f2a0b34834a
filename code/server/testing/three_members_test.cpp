// Tests three members, their disks, and a network that drops messages to stopped members.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "base/loop_limit_test.hpp"
#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"

namespace server {
namespace {

using raft::NodeId;
using raftpb::Message;

constexpr Limits kShortLogs = {
    .snapshotCount = 10, .catchUpEntries = 3, .segmentSize = 2048};

class ThreeMembers : public testing::Test {
 protected:
  struct Running {
    explicit Running(fs::MemoryDisk& disk, NodeId id)
        : member(*Member::open(disk, id, notes, kShortLogs)), node(member.config()) {
      if (member.isNew() && id <= 3) node.bootstrap({{.id = 1}, {.id = 2}, {.id = 3}});
    }
    Notes notes;
    Member member;
    raft::RawNode node;
  };

  ThreeMembers() {
    for (const NodeId id : {1U, 2U, 3U}) start(id);
    settle();
    EXPECT_FALSE(node(1).campaign());
    settle();
  }
  void start(NodeId id) { up_[id] = std::make_unique<Running>(disks_[id], id); }
  void crash(NodeId id) { up_.erase(id); }
  fs::MemoryDisk& disk(NodeId id) { return disks_[id]; }
  raft::RawNode& node(NodeId id) { return up_.at(id)->node; }
  Member& member(NodeId id) { return up_.at(id)->member; }
  std::string notes(NodeId id) { return up_.at(id)->notes.save(); }

  void add(const std::string& note) {
    EXPECT_FALSE(node(1).propose(note));
    settle();
  }
  // Processes Readies and delivers messages until no member has a Ready.
  void settle() {
    std::vector<Message> waiting;
    base::LoopLimit limit("the members must not exchange messages forever");
    do {
      ++limit;
      for (const Message& m : std::exchange(waiting, {})) {
        if (up_.contains(m.to)) std::ignore = node(m.to).step(m);
      }
      for (const auto& [id, running] : up_) {
        EXPECT_FALSE(carryOut(running->node, running->member,
                              [&](const Message& m) { waiting.push_back(m); }));
      }
    } while (!waiting.empty());
  }
  void beat() {
    node(1).tick();
    settle();
  }

 private:
  std::map<NodeId, fs::MemoryDisk> disks_;
  std::map<NodeId, std::unique_ptr<Running>> up_;
};

#if STAGE >= SERVER
TEST_F(ThreeMembers, AcknowledgeAnEntryOnceUnlessThatIsLost) {
  std::vector<Message> said;
  const auto work = [&](NodeId id) {
    said.clear();
    EXPECT_FALSE(
        carryOut(node(id), member(id), [&](const Message& m) { said.push_back(m); }));
  };
  const auto tell = [&](std::vector<Message> messages, NodeId id) {
    for (const Message& m : messages) {
      if (m.to == id) std::ignore = node(id).step(m);
    }
    work(id);
  };
  EXPECT_FALSE(node(1).propose("milk"));
  work(1);
  const std::vector<Message> appends = said;
  tell(appends, 3);
  EXPECT_EQ(said.size(), 1U);  // this acknowledgement is lost
  tell(appends, 2);
  tell(said, 1);
  tell(said, 3);
  EXPECT_EQ(notes(3), notes(1));
  EXPECT_EQ(said.size(), 0U);

  crash(2);
  beat();
  add("eggs");
  EXPECT_EQ(notes(3), "milk\neggs\n");
}

#endif
// INV-RESTART-1
TEST_F(ThreeMembers, AgreeAfterAllHaveCrashed) {
  add("a");
  add("b");
  for (const NodeId id : {1U, 2U, 3U}) crash(id);
  for (const NodeId id : {1U, 2U, 3U}) start(id);
  settle();
  EXPECT_FALSE(node(1).campaign());
  settle();
  add("c");
  for (const NodeId id : {1U, 2U, 3U}) EXPECT_EQ(notes(id), "a\nb\nc\n");
}

// INV-RESTART-1
TEST_F(ThreeMembers, LaggingMemberReceivesASnapshot) {
  crash(3);
  std::string all;
  for (int i = 0; i < 30; ++i) {
    add(std::to_string(i));
    all += std::to_string(i) + "\n";
  }
  start(3);
  EXPECT_EQ(notes(3), "");
  for (int i = 0; i < 3; ++i) beat();
  EXPECT_EQ(notes(3), all);
  crash(3);
  start(3);
  EXPECT_TRUE(!notes(3).empty() && all.starts_with(notes(3)))
      << "its own disk has the leader's snapshot";
}

// The last snapshot does not list the new member, which would therefore reject it.
TEST_F(ThreeMembers, AddAMemberAfterLogCompaction) {
  using enum raftpb::ConfChangeType;
  for (const auto type : {ConfChangeAddLearnerNode, ConfChangeAddNode}) {
    const NodeId next = type == ConfChangeAddNode ? 5 : 4;
    for (int i = 0; i < 12; ++i) add("x");
    start(next);
    EXPECT_FALSE(
        node(1).proposeConfChange(raftpb::ConfChange{.type = type, .nodeId = next}));
    settle();
    for (int i = 0; i < 3; ++i) beat();
    add("y");
    EXPECT_EQ(notes(next), notes(1));
  }
}

// A leader of a later term sends an entry, and the power fails while it is written: the
// entry may be there without the term.
TEST_F(ThreeMembers, TermIsNotBelowTheLastEntrysAfterAPowerCut) {
  for (std::size_t size = 0; size < 512; size += 8) {
    crash(2);
    start(2);
    const raft::Index last = node(2).status().hardState.commit;
    const raft::Term term = node(2).term() + 1;
    disk(2).afterEachChange([&] {
      disk(2).powerCuts([](fs::MemoryDisk& after) {
        Running again(after, 2);
        const auto log = again.member.config().storage;
        EXPECT_GE(again.node.term(), *log->term(log->lastIndex()))
            << "a restarted node's term must not be below the term of its last entry";
      });
    });
    const auto entry =
        raftpb::Entry{.term = term, .index = last + 1, .data = std::string(size, 'x')};
    std::ignore = node(2).step({.type = raftpb::MessageType::MsgApp,
                                .to = 2,
                                .from = 3,
                                .term = term,
                                .logTerm = 1,
                                .index = last,
                                .entries = {entry}});
    settle();
    disk(2).afterEachChange([] {});
  }
}

// INV-RESTART-2
TEST_F(ThreeMembers, RestoreTheMembershipAfterARestart) {
  EXPECT_FALSE(node(1).proposeConfChange(raftpb::ConfChange{
      .type = raftpb::ConfChangeType::ConfChangeRemoveNode, .nodeId = 3}));
  settle();
  for (int i = 0; i < 25; ++i) add("x");  // a snapshot, and entries after it
  for (const NodeId id : {1U, 2U}) {
    crash(id);
    start(id);
  }
  settle();
  for (const NodeId id : {1U, 2U}) {
    EXPECT_EQ(node(id).members().voters.ids(), (std::vector<NodeId>{1, 2}))
        << "a snapshot must restore the current voters on node " << id;
    EXPECT_FALSE(member(id).isRemoved());
  }
}

TEST_F(ThreeMembers, RunningMemberLearnsOfItsRemoval) {
  EXPECT_FALSE(node(1).proposeConfChange(raftpb::ConfChange{
      .type = raftpb::ConfChangeType::ConfChangeRemoveNode, .nodeId = 3}));
  settle();
  beat();
  EXPECT_TRUE(member(3).isRemoved());
}

}  // namespace
}  // namespace server
