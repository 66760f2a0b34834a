// What a Member sends, saves and compacts for Readies that are built by hand.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "fs/flaky_disk_test.hpp"
#include "raft/confchange/entry.hpp"
#include "server/testing/driver_test.hpp"

namespace server::test::member_readies {
namespace {

using raft::Ready;
using raftpb::Message;

const raftpb::ConfState kVoters = {.voters = {1, 2}};
const raft::SoftState kLeading = {1, raft::StateType::StateLeader};

Message acknowledgement(raft::Index index, bool reject = false) {
  return {.type = MessageType::MsgAppResp, .index = index, .reject = reject};
}

raft::SnapshotPtr snapshotAt(raft::Index index, const char* data = "") {
  return std::make_shared<const raftpb::Snapshot>(
      raftpb::Snapshot{data, {kVoters, index, 1}});
}

Ready committing(raft::Index index) {
  const raftpb::Entries entries = {{.term = 1, .index = index, .data = "a"}};
  return {.hardState = raft::HardState{.term = 1, .commit = index},
          .entries = entries,
          .committedEntries = entries};
}

class MemberReadies : public testing::Test {
 protected:
  void open(Limits limits = {}) {
    member_.reset();
    disk_ = fs::MemoryDisk();
    limits.segmentSize = 1024;
    member_.emplace(*Member::open(disk_, 1, app_, limits));
  }

  // Processes `rd`, and returns the messages that were sent.
  std::string carry(const Ready& rd, Error expected = {}) {
    std::string sent;
    const auto send = [&](const Message& m) {
      sent += base::text(name(m.type), ":", m.index);
      sent += m.snapshot ? base::text(":", m.snapshot->data.view(), " ") : " ";
    };
    EXPECT_EQ(member_->carryOut(rd, send, [](const auto&) { return kVoters; }), expected);
    return sent;
  }

  const raft::Storage& log() { return *member_->config().storage; }

  Ready sendingTheSnapshot() {
    const auto snapshot = std::make_shared<const raftpb::Snapshot>(*log().snapshot());
    return {.messages = {{.type = MessageType::MsgSnap, .snapshot = snapshot}}};
  }

  ManualAside aside_;
  CountedText app_;
  fs::MemoryDisk disk_;
  std::optional<Member> member_;
};

TEST_F(MemberReadies, FollowerOmitsOnlyTheAcknowledgementOfANewCommitIndex) {
  const raft::HardState state{.term = 1, .commit = 1};
  const Message known = acknowledgement(1);
  const std::vector<std::pair<Ready, const char*>> cases = {
      {{.hardState = state, .messages = {known}}, ""},
      {{.messages = {known}}, "MsgAppResp:1 "},
      {{.hardState = state, .messages = {acknowledgement(2)}}, "MsgAppResp:2 "},
      {{.hardState = state, .messages = {acknowledgement(1, true)}}, "MsgAppResp:1 "},
      {{.hardState = state, .messages = {{.type = MessageType::MsgVoteResp}, known}},
       "MsgVoteResp:0 MsgAppResp:1 "},
      {{.softState = raft::SoftState{2}, .hardState = state, .messages = {known}},
       "MsgAppResp:1 "},
      {{.hardState = state, .entries = {{.term = 1, .index = 1}}, .messages = {known}},
       "MsgAppResp:1 "},
      {{.hardState = state, .snapshot = snapshotAt(1), .messages = {known}},
       "MsgAppResp:1 "},
  };
  for (std::size_t i = 0; i < cases.size(); ++i) {
    open();
    EXPECT_EQ(carry(cases[i].first), cases[i].second) << i;
  }
}

TEST_F(MemberReadies, SendsOnlyTheLastAcknowledgementOfAReady) {
  open();
  const Message heartbeat{.type = MessageType::MsgHeartbeatResp};
  EXPECT_EQ(
      carry({.messages = {acknowledgement(1), heartbeat, acknowledgement(2), heartbeat}}),
      "MsgHeartbeatResp:0 MsgAppResp:2 MsgHeartbeatResp:0 ");
}

TEST_F(MemberReadies, OnlyALeaderSendsBeforeItsWrite) {
  const Error failure = std::make_error_code(std::errc::io_error);
  Ready rd = committing(1);
  rd.messages = {{.type = MessageType::MsgApp}};
  for (const bool stepsDown : {false, true}) {
    open();
    EXPECT_EQ(carry({.softState = kLeading, .messages = rd.messages}), "MsgApp:0 ");
    if (stepsDown) rd.softState = raft::SoftState{2};
    disk_.failNextSync();
    EXPECT_EQ(carry(rd, failure), stepsDown ? "" : "MsgApp:0 ");
    EXPECT_EQ(app_.text, "");
  }
}

TEST_F(MemberReadies, TakesASnapshotAtTheCountAndKeepsTheCatchUpEntries) {
  open({.snapshotCount = 2, .catchUpEntries = 3});
  std::string history;
  for (raft::Index index = 1; index <= 6; ++index) {
    carry(committing(index));
    history += base::text(log().snapshot()->metadata.index, "/", log().firstIndex(), " ");
  }
  EXPECT_EQ(history, "0/1 2/1 2/1 4/2 4/2 6/4 ");
}

TEST_F(MemberReadies, MembershipChangeNeedsASnapshotOnlyIfTheLogIsCompacted) {
  for (const raft::Index kept : {0U, 10U}) {
    open({.snapshotCount = 3, .catchUpEntries = kept});
    for (raft::Index index = 1; index <= 3; ++index) carry(committing(index));
    Ready rd = committing(4);
    rd.entries[0] = raft::confchange::entryOf(raftpb::ConfChange{.nodeId = 2});
    rd.entries[0].term = 1;
    rd.entries[0].index = 4;
    rd.committedEntries = rd.entries;
    carry(rd);
    EXPECT_EQ(log().snapshot()->metadata.index, kept == 0 ? 4U : 3U);
  }
}

TEST_F(MemberReadies, ApplicationMayRaiseTheCountAfterASnapshot) {
  struct Growing final : Application {
    void apply(const raftpb::Entry&) override {}
    std::string save() const override { return {}; }
    void restore(std::string_view) override {}
    raft::Index snapshotCount() const override { return 4; }
  } growing;
  member_.emplace(
      *Member::open(disk_, 1, growing, {.snapshotCount = 1, .segmentSize = 1024}));
  for (raft::Index index = 1; index <= 5; ++index) {
    carry(committing(index));
    EXPECT_EQ(log().snapshot()->metadata.index, index < 5 ? 1U : 5U);
  }
}

TEST_F(MemberReadies, SavedSnapshotCompactsFromTheFirstEntryOn) {
  open();
  for (raft::Index index = 1; index <= 3; ++index) {
    ASSERT_FALSE(member_->write(committing(index)));
    EXPECT_FALSE(member_->saveSnapshot(*snapshotAt(index), nullptr, index > 1 ? 1 : 0));
    EXPECT_EQ(log().firstIndex(), index > 1 ? 2U : 1U);
  }
}

TEST_F(MemberReadies, AppendsTheStateFileToASnapshotUnlessTheTransportReadsIt) {
  app_.usesFile = true;
  const Ready received{.hardState = raft::HardState{.term = 1, .commit = 5},
                       .snapshot = snapshotAt(5, "state")};
  const std::vector<std::pair<Limits, const char*>> cases = {
      {{}, "MsgSnap:0:state "},
      {{.makesSnapshots = false}, "MsgSnap:0: "},
      {{.streamsFiles = true}, "MsgSnap:0: "}};
  for (const auto& [limits, expected] : cases) {
    open(limits);
    carry(received);
    EXPECT_EQ(app_.text, "state");
    EXPECT_EQ(carry(sendingTheSnapshot()), expected);
    EXPECT_EQ(carry({}), "");
  }
}

TEST_F(MemberReadies, SnapshotWaitsForItsOpenFileUntilALeadersSnapshotReplacesIt) {
  app_.usesFile = true;
  open({.snapshotCount = 1});
  carry(committing(1));
  for (const bool isReplaced : {false, true}) {
    {
      const auto reader = snap::openState(disk_, log().snapshot()->metadata);
      EXPECT_EQ(carry(sendingTheSnapshot()), "");
    }
    const Ready newer{.hardState = raft::HardState{.term = 1, .commit = 5},
                      .snapshot = snapshotAt(5, "newer")};
    EXPECT_EQ(carry(isReplaced ? newer : Ready()), isReplaced ? "" : "MsgSnap:0:a ");
  }
}

TEST_F(MemberReadies, SnapshotWaitsForABackgroundWriteOnlyIfThatWritesItsFile) {
  for (const bool usesFile : {false, true}) {
    app_.text.clear();
    app_.usesFile = usesFile;
    open({.snapshotCount = 1, .savesAside = true, .aside = &aside_});
    carry(committing(1));
    EXPECT_TRUE(member_->isSavingSnapshot());
    EXPECT_EQ(carry(sendingTheSnapshot()), usesFile ? "" : "MsgSnap:0:a ");
    aside_.finish();
    EXPECT_EQ(carry({}), usesFile ? "MsgSnap:0:a " : "");
    EXPECT_FALSE(member_->isSavingSnapshot());
  }
}

TEST(MemberOnAFlakyDisk, ReportsEveryFailedCallForAStateFile) {
  const auto send = [](const Message&) {};
  const auto members = [](const raftpb::ConfChangeV2&) { return kVoters; };
  // Unlike CountedText, this application does not read the file, so it cannot fail.
  struct WithFile final : Application {
    void apply(const raftpb::Entry&) override {}
    std::string save() const override { return {}; }
    void restore(std::string_view) override {}
    std::string_view fileIn(std::string_view state) const override { return state; }
    Error restoreFile(const fs::File&) override { return {}; }
    snap::WriteState saveFile() const override {
      return [](fs::File& file) { return file.write(0, "own"); };
    }
  } app;
  const Limits limits{.snapshotCount = 1, .segmentSize = 1024};
  const std::vector<Ready> readies = {
      {.hardState = raft::HardState{1, 0, 5}, .snapshot = snapshotAt(5, "state")},
      committing(6),
      {.messages = {{.type = MessageType::MsgSnap, .snapshot = snapshotAt(6)}}}};
  fs::withEachCallFailing([&](fs::FlakyDisk& disk) {
    Error error;
    {
      Member member = *Member::open(disk, 1, app, limits);
      disk.arm();
      for (const Ready& rd : readies) {
        if (!error) error = member.carryOut(rd, send, members);
      }
    }
    fs::expectReported(disk, error ? error : Member::open(disk, 1, app, limits).error());
  });
}

}  // namespace
}  // namespace server::test::member_readies
