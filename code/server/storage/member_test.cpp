// Tests a single-member cluster, with every possible power cut after each disk operation.
#include "server/storage/member.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "fs/memory_disk.hpp"
#include "raft/confchange/entry.hpp"
#include "server/examples/alone.hpp"
#include "server/examples/notes.hpp"
#if STAGE >= PLANTED_BUGS
#include "fs/flaky_disk_test.hpp"
#include "server/testing/driver_test.hpp"
#endif

namespace server {
namespace {

using fs::MemoryDisk;
using raft::Index;

constexpr Limits kSmall = {.snapshotCount = 5, .catchUpEntries = 2, .segmentSize = 2048};

// A started single-member cluster whose notes the test can inspect.
struct Running {
  explicit Running(MemoryDisk& disk) : alone(*Member::open(disk, 1, notes, kSmall)) {
    EXPECT_FALSE(alone.start());
  }
  void add(const std::string& note) { EXPECT_FALSE(alone.add(note)); }

  Notes notes;
  Alone alone;
};

// Returns a note that spans one or several disk sectors.
std::string note(Index i) {
  return std::to_string(i) + std::string(i % 3 * 300, '.');
}

std::string notesTo(Index last) {
  std::string lines;
  for (Index i = 1; i <= last; ++i) lines += note(i) + "\n";
  return lines;
}

// INV-RESTART-1
TEST(Member, HasEachNoteOnceHoweverOftenItStarts) {
  MemoryDisk disk;
  for (Index i = 1; i <= 40; ++i) {
    Running member(disk);
    EXPECT_EQ(member.notes.save(), notesTo(i - 1))
        << "a restart must apply every committed entry exactly once";
    member.add(note(i));
  }
  EXPECT_LT(disk.names()->size(), 10U) << "old files must be removed";
}

// INV-RESTART-1
TEST(PowerCut, LosesNoAppliedNote) {
  MemoryDisk disk;
  std::string applied;
  std::size_t cuts = 0;
  disk.afterEachChange([&] {
    if (testing::Test::HasFailure()) return;
    cuts += disk.powerCuts([&](MemoryDisk& after) {
      Running again(after);
      const std::string found = again.notes.save();
      EXPECT_TRUE(found.starts_with(applied)) << "an applied note was lost";
      EXPECT_TRUE(notesTo(11).starts_with(found))
          << "the state has a note that was never added";
      again.add("and on");
      EXPECT_EQ(again.notes.save(), found + "and on\n");
    });
  });
  Running member(disk);
  for (Index i = 1; i <= 11; ++i) {
    member.add(note(i));
    applied = member.notes.save();
  }
  EXPECT_EQ(applied, notesTo(11));
  EXPECT_GT(cuts, 400U);
}

// The address length shifts the hard state's offset. When the hard state starts in its
// own sector, a power cut can keep the entry without it.
TEST(PowerCut, DuringTheFirstStartAllowsANewBootstrap) {
  for (std::size_t address = 0; address < 512; address += 8) {
    MemoryDisk disk;
    Notes notes;
    Member member = *Member::open(disk, 1, notes, kSmall);
    raft::RawNode node(member.config());
    node.bootstrap({{.id = 1, .context = std::string(address, 'a')}});
    disk.afterEachChange([&] {
      disk.powerCuts([](MemoryDisk& after) {
        Running again(after);
        again.add("a");
        EXPECT_EQ(again.notes.save(), "a\n")
            << "a member whose first start was interrupted must bootstrap again";
      });
    });
    ASSERT_FALSE(carryOut(node, member, [](const raftpb::Message&) {}));
  }
}

// Returns the entry at index `id`, which adds member `id`.
raftpb::Entry adding(raft::NodeId id, std::size_t address = 0) {
  raftpb::Entry entry = raft::confchange::entryOf(
      raftpb::ConfChange{.nodeId = id, .context = std::string(address, 'a')});
  entry.term = 1;
  entry.index = id;
  return entry;
}

// Two membership changes arrive with a commit index that covers the first. A member that
// kept both but lost the commit index could be elected by the outdated voters.
TEST(PowerCut, LeavesAllButTheLastConfChangeCommitted) {
  std::size_t both = 0;
  for (std::size_t address = 0; address < 256; address += 4) {
    MemoryDisk disk;
    Notes notes;
    Member member = *Member::open(disk, 3, notes, kSmall);
    ASSERT_FALSE(member.write(
        {.hardState = raftpb::HardState{.term = 1, .commit = 3},
         .entries = {adding(1, address), adding(2, address), adding(3, address)}}));
    disk.afterEachChange([&] {
      disk.powerCuts([&](MemoryDisk& after) {
        Notes again;
        const Member found = *Member::open(after, 3, again, kSmall);
        const auto log = found.config().storage;
        if (log->lastIndex() < 5) return;
        EXPECT_GE(log->initialState().hardState.commit, 4U)
            << "a restart must treat all but the last membership change as committed";
        ++both;
      });
    });
    ASSERT_FALSE(member.write({.hardState = raftpb::HardState{.term = 1, .commit = 4},
                               .entries = {adding(4, address), adding(5, address)}}));
  }
  EXPECT_GT(both, 0U);
}

// A founder that starts late gets the founding changes from the leader. If only the first
// of them were committed, member 1 would be the only voter and would elect itself.
TEST(PowerCut, DuringTheFirstAppendCommitsAllFoundersOrNone) {
  std::size_t torn = 0;
  for (std::size_t address = 0; address < 512; address += 16) {
    MemoryDisk disk;
    Notes notes;
    Member member = *Member::open(disk, 1, notes, kSmall);
    ASSERT_FALSE(member.write({.hardState = raftpb::HardState{.term = 2}}));
    disk.afterEachChange([&] {
      disk.powerCuts([&](MemoryDisk& after) {
        Notes again;
        const Member found = *Member::open(after, 1, again, kSmall);
        const auto log = found.config().storage;
        const Index commit = log->initialState().hardState.commit;
        EXPECT_TRUE(commit == 0 || commit == 3) << "the commit index is " << commit;
        if (log->lastIndex() == 2) ++torn;
      });
    });
    ASSERT_FALSE(member.write(
        {.hardState = raftpb::HardState{.term = 2, .commit = 3},
         .entries = {adding(1, address), adding(2, address), adding(3, address)}}));
  }
  EXPECT_GT(torn, 0U);
}

// After a torn write of later changes, the member applies them and takes snapshots. The
// snapshots are valid only if the commit index on disk covers them.
TEST(PowerCut, KeepsSnapshotsTakenAfterATornWrite) {
  constexpr Limits kEachEntry = {.snapshotCount = 1, .segmentSize = 512};
  MemoryDisk disk;
  {
    auto torn = *snap::DiskStorage::create(disk, "member 3", kEachEntry.segmentSize);
    ASSERT_FALSE(torn.save({.term = 1, .commit = 1}, {adding(1)}));
    for (Index i = 2; i <= 40; ++i) ASSERT_FALSE(torn.save({}, {adding(i)}));
  }
  Notes notes;
  {
    Member member = *Member::open(disk, 3, notes, kEachEntry);
    raft::Config config = member.config();
    config.maxSizePerMsg = 0;  // one entry per Ready, and a snapshot after each
    raft::RawNode node(config);
    ASSERT_FALSE(carryOut(node, member, [](const raftpb::Message&) {}));
  }
  const auto again = Member::open(disk, 3, notes, kEachEntry);
  ASSERT_TRUE(again)
      << "a member must restart from the snapshots that it took after a torn write: "
      << again.error().message();
  EXPECT_EQ(again->config().storage->snapshot()->metadata.index, 39U);
}

// INV-RESTART-3
TEST(Member, RefusesTheDirectoryOfAnother) {
  MemoryDisk disk;
  Notes notes;
  ASSERT_TRUE(Member::open(disk, 1, notes));
  EXPECT_EQ(Member::open(disk, 2, notes).error(), wal::Errc::MetadataConflict);
}

// The member receives its removal and a later change together, and must stay removed.
TEST(Member, StaysRemovedWhenTheOthersChangeAgain) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 3, notes);
  raft::Ready rd{.hardState = raftpb::HardState{.term = 1, .commit = 4}};
  for (const raft::NodeId id : {1U, 2U, 3U, 4U}) rd.entries.push_back(adding(id));
  rd.committedEntries = rd.entries;
  std::vector<raftpb::ConfState> later = {
      {.voters = {1}}, {.voters = {1, 3}}, {.voters = {1}}, {.voters = {1, 4}}};
  ASSERT_FALSE(member.write(rd));
  ASSERT_FALSE(
      member.apply(rd, [next = later.begin()](const auto&) mutable { return *next++; }));
  EXPECT_TRUE(member.isRemoved());
}

// Otherwise a removed learner would wait for its promotion forever.
TEST(Member, DetectsItsRemovalAsALearner) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 3, notes);
  for (const bool learns : {true, false}) {
    const raft::Ready rd{.committedEntries = {adding(learns ? 1 : 2)}};
    ASSERT_FALSE(member.apply(rd, [&](const auto&) -> raftpb::ConfState {
      if (learns) return {.voters = {1}, .learners = {3}};
      return {.voters = {1}};
    }));
    EXPECT_EQ(member.isRemoved(), !learns);
  }
}

// The power failed after the entry was written, but before its hard state was.
TEST(Member, HasNoVoteInATermInferredFromAnEntry) {
  MemoryDisk disk;
  {
    auto torn = *snap::DiskStorage::create(disk, "member 3");
    ASSERT_FALSE(torn.save({.term = 1, .vote = 1, .commit = 1}, {adding(1)}));
    raftpb::Entry next = adding(2);
    next.term = 2;
    ASSERT_FALSE(torn.save({}, {next}));
  }
  Notes notes;
  const Member member = *Member::open(disk, 3, notes);
  EXPECT_EQ(member.config().storage->initialState().hardState,
            (raftpb::HardState{.term = 2, .commit = 1}));
}

// A joint change has two steps, and the outgoing member votes until the second.
TEST(Member, IsRemovedWhenAJointChangeIsOver) {
  const raftpb::ConfState leaving = {.voters = {1, 2}, .votersOutgoing = {1, 2, 3}};
  for (const raftpb::ConfState& before :
       {raftpb::ConfState{.voters = {1, 2, 3}},
        raftpb::ConfState{.voters = {1, 2}, .learners = {3}}}) {
    MemoryDisk disk;
    Notes notes;
    Member member = *Member::open(disk, 3, notes);
    const auto apply = [&](Index index, const raftpb::ConfState& members) {
      const raft::Ready rd{.committedEntries = {adding(index)}};
      EXPECT_FALSE(member.apply(rd, [&](const auto&) { return members; }));
      return member.isRemoved();
    };
    EXPECT_FALSE(apply(1, before));
    EXPECT_FALSE(apply(2, leaving));
    EXPECT_TRUE(apply(3, {.voters = {1, 2}}));
  }
}

TEST(Member, KeepsAFewEntriesInMemory) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 1, notes, kSmall);
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  const auto work = [&] {
    ASSERT_FALSE(carryOut(node, member, [](const raftpb::Message&) {}));
  };
  work();
  ASSERT_FALSE(node.campaign());
  for (int i = 0; i < 40; ++i) {
    work();
    ASSERT_FALSE(node.propose("a"));
  }
  work();
  const auto log = member.config().storage;
  EXPECT_LE(log->lastIndex() - log->firstIndex(),
            kSmall.snapshotCount + kSmall.catchUpEntries);
}

TEST(Member, StopsWhenItsDiskFails) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 1, notes);
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  disk.failNextSync();
  EXPECT_EQ(carryOut(node, member, [](const raftpb::Message&) {}), std::errc::io_error);
  EXPECT_EQ(member.write({}), std::errc::io_error)
      << "every write after a disk failure must fail";
}

#if STAGE >= PLANTED_BUGS
// What a Member sends, saves and compacts for Readies that are built by hand.

using raft::Ready;
using raftpb::Message;
using raftpb::MessageType;
using test::CountedText;
using test::ManualAside;

const raftpb::ConfState kTwoVoters = {.voters = {1, 2}};
const raft::SoftState kLeading = {1, raft::StateType::StateLeader};

Message appendResponse(raft::Index index, bool reject = false) {
  return {.type = MessageType::MsgAppResp, .index = index, .reject = reject};
}

raft::SnapshotPtr snapshotOfTwoAt(raft::Index index, const char* data = "") {
  return std::make_shared<const raftpb::Snapshot>(
      raftpb::Snapshot{data, {kTwoVoters, index, 1}});
}

Ready readyCommitting(raft::Index index) {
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
    EXPECT_EQ(member_->carryOut(rd, send, [](const auto&) { return kTwoVoters; }),
              expected);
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
  const Message known = appendResponse(1);
  const std::vector<std::pair<Ready, const char*>> cases = {
      {{.hardState = state, .messages = {known}}, ""},
      {{.messages = {known}}, "MsgAppResp:1 "},
      {{.hardState = state, .messages = {appendResponse(2)}}, "MsgAppResp:2 "},
      {{.hardState = state, .messages = {appendResponse(1, true)}}, "MsgAppResp:1 "},
      {{.hardState = state, .messages = {{.type = MessageType::MsgVoteResp}, known}},
       "MsgVoteResp:0 MsgAppResp:1 "},
      {{.softState = raft::SoftState{2}, .hardState = state, .messages = {known}},
       "MsgAppResp:1 "},
      {{.hardState = state, .entries = {{.term = 1, .index = 1}}, .messages = {known}},
       "MsgAppResp:1 "},
      {{.hardState = state, .snapshot = snapshotOfTwoAt(1), .messages = {known}},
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
      carry({.messages = {appendResponse(1), heartbeat, appendResponse(2), heartbeat}}),
      "MsgHeartbeatResp:0 MsgAppResp:2 MsgHeartbeatResp:0 ");
}

TEST_F(MemberReadies, OnlyALeaderSendsBeforeItsWrite) {
  const Error failure = std::make_error_code(std::errc::io_error);
  Ready rd = readyCommitting(1);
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
    carry(readyCommitting(index));
    history += base::text(log().snapshot()->metadata.index, "/", log().firstIndex(), " ");
  }
  EXPECT_EQ(history, "0/1 2/1 2/1 4/2 4/2 6/4 ");
}

TEST_F(MemberReadies, MembershipChangeNeedsASnapshotOnlyIfTheLogIsCompacted) {
  for (const raft::Index kept : {0U, 10U}) {
    open({.snapshotCount = 3, .catchUpEntries = kept});
    for (raft::Index index = 1; index <= 3; ++index) carry(readyCommitting(index));
    Ready rd = readyCommitting(4);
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
    carry(readyCommitting(index));
    EXPECT_EQ(log().snapshot()->metadata.index, index < 5 ? 1U : 5U);
  }
}

TEST_F(MemberReadies, SavedSnapshotCompactsFromTheFirstEntryOn) {
  open();
  for (raft::Index index = 1; index <= 3; ++index) {
    ASSERT_FALSE(member_->write(readyCommitting(index)));
    EXPECT_FALSE(
        member_->saveSnapshot(*snapshotOfTwoAt(index), nullptr, index > 1 ? 1 : 0));
    EXPECT_EQ(log().firstIndex(), index > 1 ? 2U : 1U);
  }
}

TEST_F(MemberReadies, AppendsTheStateFileToASnapshotUnlessTheTransportReadsIt) {
  app_.usesFile = true;
  const Ready received{.hardState = raft::HardState{.term = 1, .commit = 5},
                       .snapshot = snapshotOfTwoAt(5, "state")};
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
  carry(readyCommitting(1));
  for (const bool isReplaced : {false, true}) {
    {
      const auto reader = snap::openState(disk_, log().snapshot()->metadata);
      EXPECT_EQ(carry(sendingTheSnapshot()), "");
    }
    const Ready newer{.hardState = raft::HardState{.term = 1, .commit = 5},
                      .snapshot = snapshotOfTwoAt(5, "newer")};
    EXPECT_EQ(carry(isReplaced ? newer : Ready()), isReplaced ? "" : "MsgSnap:0:a ");
  }
}

TEST_F(MemberReadies, SnapshotWaitsForABackgroundWriteOnlyIfThatWritesItsFile) {
  for (const bool usesFile : {false, true}) {
    app_.text.clear();
    app_.usesFile = usesFile;
    open({.snapshotCount = 1, .savesAside = true, .aside = &aside_});
    carry(readyCommitting(1));
    EXPECT_TRUE(member_->isSavingSnapshot());
    EXPECT_EQ(carry(sendingTheSnapshot()), usesFile ? "" : "MsgSnap:0:a ");
    aside_.finish();
    EXPECT_EQ(carry({}), usesFile ? "MsgSnap:0:a " : "");
    EXPECT_FALSE(member_->isSavingSnapshot());
  }
}

TEST(MemberOnAFlakyDisk, ReportsEveryFailedCallForAStateFile) {
  const auto send = [](const Message&) {};
  const auto members = [](const raftpb::ConfChangeV2&) { return kTwoVoters; };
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
      {.hardState = raft::HardState{1, 0, 5}, .snapshot = snapshotOfTwoAt(5, "state")},
      readyCommitting(6),
      {.messages = {{.type = MessageType::MsgSnap, .snapshot = snapshotOfTwoAt(6)}}}};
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
#endif

}  // namespace
}  // namespace server
