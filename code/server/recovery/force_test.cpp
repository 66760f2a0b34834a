// Forces a new cluster on the disk of one member, and starts that member again.
#include "server/recovery/force.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "fs/replace.hpp"
#include "raft/confchange/entry.hpp"
#include "server/oracle/disk_fault.hpp"
#include "server/recovery/no_application.hpp"
#include "server/recovery/recovery.hpp"
#include "server/testing/driver_test.hpp"
#include "server/testing/servers_test.hpp"

namespace server::test {
namespace {

// Appends `entry` to the log of the stopped member `id`.
void appendToLog(fs::Directory& disk, NodeId id, raftpb::Entry entry) {
  NoApplication none;
  Member member = *Member::open(disk, id, none, {.segmentSize = 1024});
  const auto log = member.config().storage;
  entry.term = log->initialState().hardState.term;
  entry.index = log->lastIndex() + 1;
  ASSERT_FALSE(member.write({.entries = {entry}}));
}

class ForcedDrivers : public Drivers {
 protected:
  using Type = raftpb::ConfChangeType;

  // Stops all members first.
  Result<bool> force(NodeId id, const std::string& name = "") {
    up_.clear();
    isLost_ = nullptr;
    logged_.clear();
    const auto logger = [this](raft::Level, const std::string& line) {
      logged_ += line + "\n";
    };
    const Options options{.peer = {.id = id, .logger = logger},
                          .name = name,
                          .limits = limits_,
                          .maxLearners = 2};
    return forceNewCluster(disks_[id], options, newestFormat_);
  }

  // Starts `id` alone, and expects it to have `text` and to commit another entry.
  void expectAlone(NodeId id, const std::string& text) {
    up_.clear();
    ASSERT_FALSE(recover(disks_[id], id, limits_.segmentSize, {}));
    restart(id);
    settle();
    EXPECT_EQ(at(id).member->members(), raftpb::ConfState{.voters = {id}});
    EXPECT_EQ(at(id).cluster.members().size(), 1U);
    elect(id);
    put("+", id);
    EXPECT_EQ(at(id).app.text, text + "+");
  }

  // The followers store the next entries, but never learn that they are committed.
  void loseTheCommitIndex() {
    isLost_ = [](const raftpb::Message& m) {
      return m.type == MessageType::MsgApp && m.entries.empty();
    };
  }

  // Forces a new cluster, and returns all files that a power cut meanwhile can leave.
  std::set<oracle::Files> forceWithPowerCuts(NodeId id, const oracle::Files& files) {
    std::set<oracle::Files> cuts;
    up_.clear();
    fs::MemoryDisk& disk = disks_[id] = oracle::diskWith(files);
    disk.afterEachChange([&] {
      disk.powerCuts([&](fs::MemoryDisk& after) { cuts.insert(oracle::filesOf(after)); });
    });
    EXPECT_EQ(force(id), Result(true));
    disk.afterEachChange([] {});
    return cuts;
  }

  std::string logged_;
};

TEST_F(ForcedDrivers, KeepAnAcknowledgedWriteBeyondTheStoredCommitIndex) {
  start(3, 1);
  loseTheCommitIndex();
  put("bread");
  ASSERT_EQ(at(1).app.text, "bread");
  ASSERT_EQ(at(2).app.text, "");
  ASSERT_EQ(force(2), Result(true));
  EXPECT_EQ(logged_,
            "forcing a new cluster from the log up to entry 12; the stored commit index "
            "is 11\nremoving member 1\nremoving member 3\nremoving member 4\n");
  expectAlone(2, "bread");
  EXPECT_EQ(at(2).cluster.removed(), (std::set<NodeId>{1, 3, 4}));
  EXPECT_GT(*log(2).term(13), *log(2).term(12));
}

TEST_F(ForcedDrivers, PromoteASurvivingLearner) {
  start(1, 2);
  put("bread");
  ASSERT_EQ(force(3), Result(true));
  EXPECT_TRUE(logged_.ends_with("to voter\nremoving member 1\nremoving member 2\n"));
  expectAlone(3, "bread");
  EXPECT_FALSE(at(3).cluster.members().front().isLearner);
}

TEST_F(ForcedDrivers, TakeAccountOfAPendingOrRejectedChange) {
  const raftpb::ConfChange changes[] = {
      {.type = Type::ConfChangeAddNode, .nodeId = 9},
      {.type = Type::ConfChangeAddLearnerNode, .nodeId = 9},
      {.type = Type::ConfChangeRemoveNode, .nodeId = 1},
      {.type = Type::ConfChangeAddLearnerNode, .nodeId = 2}};  // rejected: it is a voter
  for (const raftpb::ConfChange& pending : changes) {
    up_.clear();
    disks_.clear();
    start();
    put("bread");
    isLost_ = [](const raftpb::Message& m) { return m.to == 1; };
    change(pending.type, pending.nodeId);
    ASSERT_EQ(force(2), Result(true));
    EXPECT_EQ(logged_.find("promoting"), std::string::npos);
    expectAlone(2, "bread");
  }
}

TEST_F(ForcedDrivers, LeaveAJointConfigurationFromTheLogOrFromASnapshot) {
  for (const raft::Index snapshotCount : {100U, 1U}) {
    up_.clear();
    disks_.clear();
    limits_.snapshotCount = snapshotCount;
    start();
    ASSERT_FALSE(at(1).node->proposeConfChange(raftpb::ConfChangeV2{
        .transition = raftpb::ConfChangeTransition::ConfChangeTransitionJointExplicit,
        .changes = {{Type::ConfChangeRemoveNode, 3}, {Type::ConfChangeAddNode, 4}}}));
    settle();
    put("bread");
    ASSERT_FALSE(at(2).member->members().votersOutgoing.empty());
    EXPECT_EQ(force(3).error(), rafthttp::Errc::MemberNotFound);
    ASSERT_EQ(force(2), Result(true));
    expectAlone(2, "bread");
  }
}

TEST_F(ForcedDrivers, KeepAStateFileAndTakeANewName) {
  usesFiles_ = true;
  limits_.snapshotCount = 3;
  start();
  for (const char* letter : {"a", "b", "c", "d"}) put(letter);
  ASSERT_GT(snapshotIndex(2), kFirstSnapshot);
  up_.clear();
  appendToLog(disks_[2], 2,
              raft::confchange::entryOf(raftpb::ConfChange{
                  .type = Type::ConfChangeUpdateNode,
                  .nodeId = 2,
                  .context = toJson(MemberInfo{2, "old", {"http://two"}})}));
  ASSERT_EQ(force(2, "new"), Result(true));
  expectAlone(2, "abcd");
  EXPECT_EQ(at(2).cluster.members().front(), (MemberInfo{2, "new", {"http://two"}}));
}

TEST_F(ForcedDrivers, RemoveTheMembersThatWereAddedSinceTheLastTime) {
  start();
  ASSERT_EQ(force(1), Result(true));
  expectAlone(1, "");
  ASSERT_EQ(force(1), Result(true));
  EXPECT_EQ(logged_.find("removing"), std::string::npos);
  expectAlone(1, "+");
  change(Type::ConfChangeAddNode, 4);
  ASSERT_EQ(force(1), Result(true));
  EXPECT_TRUE(logged_.ends_with("\nremoving member 4\n"));
  expectAlone(1, "++");
}

TEST_F(ForcedDrivers, LeaveADirectoryUnchangedThatCannotBeForced) {
  newestFormat_ = 1;
  start();
  loseTheCommitIndex();
  change(Type::ConfChangeRemoveNode, 3);
  up_.clear();
  const auto errorOf = [this](NodeId id) {
    const oracle::Files before = oracle::filesOf(disks_[id]);
    const Error error = force(id).error();
    EXPECT_EQ(oracle::filesOf(disks_[id]), before);
    return error;
  };
  EXPECT_EQ(errorOf(3), rafthttp::Errc::MemberNotFound);
  ASSERT_FALSE(fs::replaceFile(disks_[2], kLostEntriesFile, "evidence"));
  EXPECT_EQ(errorOf(2), lostEntriesError());
  NoApplication none;
  ASSERT_FALSE(Member::open(disks_[1], 1, none, limits_)->saveFormat(2));
  EXPECT_TRUE(rafthttp::isNewerFormat(errorOf(1)));
  EXPECT_EQ(force(4), Result(false));
}

TEST_F(ForcedDrivers, ReportAFailedFsync) {
  start();
  disks_[2].failNextSync();
  EXPECT_EQ(force(2).error(), std::errc::io_error);
}

// The length of the write moves the new entries across a sector and across a segment.
TEST_F(ForcedDrivers, CompleteAfterEveryPowerCutAndAfterASecondOne) {
  std::size_t cuts = 0;
  for (std::size_t bytes = 1; bytes < limits_.segmentSize; bytes += 40) {
    const std::string written(bytes, 'x');
    up_.clear();
    disks_.clear();
    start(3, 1);
    loseTheCommitIndex();
    put(written);
    up_.clear();
    std::set<oracle::Files> all;
    for (const auto& first : forceWithPowerCuts(4, oracle::filesOf(disks_[4]))) {
      all.merge(forceWithPowerCuts(4, first));
    }
    for (const oracle::Files& files : all) {
      up_.clear();
      disks_[4] = oracle::diskWith(files);
      ASSERT_EQ(force(4), Result(true)) << bytes;
      // Once the call has returned, a power cut changes nothing.
      std::set<oracle::Files> last;
      disks_[4].powerCuts([&](auto& after) { last.insert(oracle::filesOf(after)); });
      for (const oracle::Files& forced : last) {
        up_.clear();
        disks_[4] = oracle::diskWith(forced);
        expectAlone(4, written);
      }
    }
    cuts += all.size();
  }
  EXPECT_GT(cuts, 100U);
}

TEST_F(ForcedDrivers, CountOnlyCommittedAndAllowedRemovalsAtTheStart) {
  start(2, 1);
  change(Type::ConfChangeRemoveNode, 2);
  change(Type::ConfChangeRemoveNode, 1);  // rejected: it is the last voter
  up_.clear();
  const raftpb::ConfChange pending{.type = Type::ConfChangeRemoveNode, .nodeId = 3};
  appendToLog(disks_[1], 1, raft::confchange::entryOf(pending));
  restart(1);
  EXPECT_EQ(removedAfter(log(1), at(1).cluster.save(), 2), std::set<NodeId>{2});
}

class ForcedServers : public Servers {
 protected:
  ForcedServers() : Servers(1000) {}

  void force(NodeId id) {
    kill(id);
    const Options options{.peer = {.id = id}, .limits = {.segmentSize = 8192}};
    ASSERT_EQ(forceNewCluster(disks_[id], options, 0), Result(true));
  }
};

TEST_F(ForcedServers, RejectAnOldMemberAndLetANewOneReplayTheLog) {
  add(1, "bread");
  up_.clear();
  force(1);
  start(1);
  elect(1);
  add(1, "tea");
  start(2);
  EXPECT_EQ(server(2).ended().recv(), Error(rafthttp::Errc::MemberRemoved));
  kill(2);
  join(4);
  EXPECT_EQ(lines(4), "bread tea ");
  EXPECT_EQ(server(4).members().size(), 2U);
}

// The old members could send their own entries, or declare this member removed.
TEST_F(ForcedServers, NeverConnectToARemovedMemberWhileApplyingTheLog) {
  up_.clear();
  for (int i = 0; i < 3; ++i) {  // so that applying the log takes several Readies
    appendToLog(disks_[1], 1, {.data = std::string(700'000, 'x')});
  }
  force(1);
  csp::Atomic<int> streams = 0;
  auto old = rafthttp::newServer({});
  old->set_pre_routing_handler([&](const httplib::Request& request, httplib::Response&) {
    if (request.path.starts_with("/raft/stream")) ++streams;
    return httplib::Server::HandlerResponse::Handled;
  });
  const auto listener = rafthttp::Listener::open(urls_[2], std::move(old));
  ASSERT_TRUE(listener) << listener.error().message();
  start(1);
  EXPECT_TRUE(server(1).isIdRemoved(2));
  elect(1);
  add(1, "tea");
  EXPECT_EQ(streams.load(), 0);
}

}  // namespace
}  // namespace server::test
