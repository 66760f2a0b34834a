#include "raft/door.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <string>

#include "raft/every_type_test.hpp"
#include "raft/message_kinds.hpp"
#include "raft/rawnode_test.hpp"

namespace {

using namespace raft;
using base::Errc;
using base::Error;
using raft::test::Application;
using raft::test::disk;
using raftpb::Message;
using enum raftpb::MessageType;

TEST(Door, LocalMessageTypesAreRejected) {
  const NodeId senders[] = {kNone, 1, 2, kLocalAppendThread, kLocalApplyThread};
  for (const raftpb::MessageType type : test::everyType()) {
    if (!isLocalMsg(type)) continue;
    for (const NodeId from : senders) {
      const Message m{.type = type, .to = 1, .from = from, .term = 1};
      EXPECT_EQ(mayEnter(m, 1), Errc::StepLocalMsg) << name(m.type) << " from " << from;
    }
  }
}

// Returns a valid message of the given type.
Message harmless(raftpb::MessageType type) {
  Message m{.type = type, .to = 1, .from = 2, .term = isForAnyTerm(type) ? 0U : 1U};
  if (type == MsgProp) m.entries = {{.data = "a"}};
  return m;
}

// etcd#17081: a proxy delivered messages to the wrong node.
TEST(Door, MessageForAnotherNodeIsRejected) {
  for (const raftpb::MessageType type : test::everyType()) {
    if (isLocalMsg(type)) continue;
    Message m = harmless(type);
    EXPECT_EQ(mayEnter(m, 1), Error()) << name(m.type);
    m.to = 3;
    EXPECT_EQ(mayEnter(m, 1), Errc::StepMisdelivered) << name(m.type);
  }
}

TEST(Door, OnlyTermIndependentTypesMayHaveTermZero) {
  for (const raftpb::MessageType type : test::everyType()) {
    if (isLocalMsg(type)) continue;
    Message m = harmless(type);
    m.term = 1 - m.term;
#if STAGE >= TRANSFER
    const bool enters = type == MsgTransferLeader;  // valid with or without a term
#else
    const bool enters = false;
#endif
    EXPECT_EQ(mayEnter(m, 1), enters ? Error() : Errc::StepMalformed) << name(m.type);
  }
}

// Without validation, each of these messages aborts the node, as it does in etcd.
TEST(Door, MalformedMessagesAreRejected) {
  Application app({.id = 1}, disk({1, 2, 3}));
  EXPECT_EQ(app.node->step({.type = MsgProp, .to = 1, .from = 2}), Errc::StepMalformed)
      << "a proposal without entries";
  EXPECT_EQ(app.node->step({.type = MsgHeartbeat, .to = 1, .from = 1, .term = 1}),
            Errc::StepMalformed)
      << "a heartbeat from the node itself";
#if STAGE >= MEMBERSHIP
  const raftpb::Entry garbage{.type = raftpb::EntryType::EntryConfChange, .data = "\x12"};
  EXPECT_EQ(app.node->step({.type = MsgProp, .to = 1, .from = 2, .entries = {garbage}}),
            Errc::StepMalformed)
      << "a membership change that cannot be decoded";
#endif
}

#if STAGE >= SNAPSHOT
// Restoring most of these snapshots would abort the node, in some cases at every start.
TEST(Door, SnapshotNeedsAValidTermAndConfiguration) {
  const auto enters = [](Term term, raftpb::ConfState members) {
    Message m{.type = MsgSnap, .to = 1, .from = 2, .term = 5};
    auto snapshot = std::make_shared<raftpb::Snapshot>();
    snapshot->metadata = {.confState = std::move(members), .index = 7, .term = term};
    m.snapshot = std::move(snapshot);
    return mayEnter(m, 1) == Error();
  };
  EXPECT_TRUE(enters(5, {.voters = {1, 2}}));
  EXPECT_FALSE(enters(6, {.voters = {1, 2}}))
      << "the snapshot's term exceeds the message's term";
  EXPECT_FALSE(enters(5, {.learners = {1}})) << "the configuration has no voter";
  EXPECT_FALSE(enters(5, {.voters = {1, 2}, .learners = {1}}))
      << "node 1 is both a voter and a learner";
}
#endif

TEST(Door, AppendedEntriesMustBeConsecutive) {
  struct Case {
    const char* name;
    raftpb::Entries entries;  // after entry 4 of term 2, from the leader of term 5
    bool enter;
  };
  const auto at = [](Term term, Index index) {
    return raftpb::Entry{.term = term, .index = index};
  };
  const Case cases[] = {
      {"none", {}, true},
      {"the next", {at(2, 5)}, true},
      {"terms rise", {at(2, 5), at(3, 6), at(5, 7)}, true},
      {"a hole at the beginning", {at(2, 6)}, false},
      {"a hole in the middle", {at(2, 5), at(2, 7)}, false},
      {"one twice", {at(2, 5), at(2, 5)}, false},
      {"backwards", {at(2, 5), at(2, 4)}, false},
      {"index 0", {at(2, 0)}, false},
      {"a term falls", {at(3, 5), at(2, 6)}, false},
      {"below the entry before", {at(1, 5)}, false},
      {"above the leader's", {at(6, 5)}, false},
      {"the largest index", {at(2, std::numeric_limits<Index>::max())}, false},
  };
  for (const Case& c : cases) {
    const Message m{.type = MsgApp,
                    .to = 1,
                    .from = 2,
                    .term = 5,
                    .logTerm = 2,
                    .index = 4,
                    .entries = c.entries};
    EXPECT_EQ(mayEnter(m, 1), c.enter ? Error() : Errc::StepMalformed) << c.name;
  }
  const Message ahead{.type = MsgApp, .to = 1, .from = 2, .term = 5, .logTerm = 6};
  EXPECT_EQ(mayEnter(ahead, 1), Errc::StepMalformed)
      << "logTerm exceeds the message's term";
}

// A message type from a later version is accepted, and only its term has an effect.
TEST(Door, UnknownTypesOnlyUpdateTheTerm) {
  for (const int number : {24, 25, 256, -1}) {
    Application app({.id = 1}, disk({1, 2, 3}));
    const auto type = static_cast<raftpb::MessageType>(number);
    EXPECT_EQ(app.node->step({.type = type, .to = 1, .from = 2, .term = 1}), Error());
    EXPECT_EQ(app.node->term(), 1u) << "the node still adopts the message's term";
    EXPECT_TRUE(app.turn().messages.empty());
  }
}

TEST(Door, RejectedMessageLeavesTheNodeUnchanged) {
  Application app({.id = 1}, disk({1, 2, 3}));
  const Message refused[] = {
      {.type = MsgHup, .to = 1, .from = kLocalAppendThread},
      {.type = MsgStorageAppendResp, .to = 1, .from = kLocalAppendThread, .term = 9},
      {.type = MsgVote, .to = 2, .from = 3, .term = 9},
      {.type = MsgHeartbeat, .to = 1, .from = 2},
      {.type = MsgApp,
       .to = 1,
       .from = 2,
       .term = 9,
       .entries = {{.term = 9, .index = 2}}},
  };
  for (const Message& m : refused) {
    EXPECT_TRUE(app.node->step(m)) << name(m.type);
    EXPECT_EQ(app.node->term(), 0u) << name(m.type);
    EXPECT_EQ(app.node->lead(), kNone) << name(m.type);
    EXPECT_FALSE(app.node->hasReady()) << name(m.type);
  }
}

// If accepted, a heartbeat of term 0 would turn a candidate into a follower of term 0.
TEST(Door, NoMessageLowersTheTerm) {
  Application app({.id = 1}, disk({1, 2, 3}));
  std::ignore = app.node->campaign();
  app.settle();
  for (const raftpb::MessageType heard : {MsgHeartbeat, MsgApp, MsgSnap, MsgVote}) {
    EXPECT_EQ(app.node->step({.type = heard, .to = 1, .from = 2}), Errc::StepMalformed);
    EXPECT_EQ(app.node->term(), 1u);
  }
}

}  // namespace
