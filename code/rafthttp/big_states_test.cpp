// Sending and receiving snapshots whose states are stored in files.
#include <gtest/gtest.h>

#include <utility>

#include "fs/memory_disk.hpp"
#include "rafthttp/arriving_snapshot.hpp"
#include "rafthttp/leaving_snapshot.hpp"
#include "rafthttp/members_test.hpp"
#include "rafthttp/merge.hpp"

namespace rafthttp {
namespace {

// A States that sends its one file, and records the state that it receives.
class OneFile final : public States {
 public:
  explicit OneFile(std::string_view state = {}) {
    if (state.empty()) return;
    EXPECT_FALSE((*disk_.create("state"))->write(0, state));
  }

  base::Result<std::unique_ptr<ArrivingState>> receive(const Message&) override {
    if (isFull) return std::make_error_code(std::errc::no_space_on_device);
    return std::unique_ptr<ArrivingState>(std::make_unique<Arriving>(*this));
  }
  base::Result<fs::FilePtr> open(const raftpb::SnapshotMetadata&) override {
    return disk_.open("state");
  }

  std::string arrived;
  bool isFull = false;

 private:
  class Arriving final : public ArrivingState {
   public:
    explicit Arriving(OneFile& file) : file_(file) {}
    Error add(std::string_view piece) override {
      state_ += piece;
      return {};
    }
    Error finish() override {
      file_.arrived = state_;
      return {};
    }

   private:
    OneFile& file_;
    std::string state_;
  };

  fs::MemoryDisk disk_;
};

class Keeper final : public Raft {
 public:
  explicit Keeper(States* states) : states_(states) {}

  Error process(const csp::Context&, Message) override { return {}; }
  bool isIdRemoved(raft::NodeId) override { return false; }
  void reportUnreachable(raft::NodeId) override {}
  void reportSnapshot(raft::NodeId, raft::SnapshotStatus) override {}
  void reportRemoved() override {}
  States* states() override { return states_; }

 private:
  States* states_;
};

Message snapshotOf(const Halves& halves) {
  const raftpb::Snapshot snapshot{.data = merge(halves),
                                  .metadata = {.index = 5, .term = 1}};
  return {.type = raftpb::MessageType::MsgSnap,
          .to = 1,
          .from = 2,
          .term = 1,
          .snapshot = std::make_shared<const raftpb::Snapshot>(snapshot)};
}

// Larger than one piece, so that the state is sent in several pieces.
const std::string kState = std::string(3U << 20U, 'a') + "the end";

base::Result<Message> pass(LeavingSnapshot& from, ArrivingSnapshot& to) {
  std::uint64_t at = 0;
  while (at < from.size()) {
    const std::string_view piece = from.from(at);
    if (piece.empty() || !to.add(piece)) break;
    at += piece.size();
  }
  return to.finish(at == from.size());
}

TEST(BigStates, ArriveIntactBetweenFilesAndMemory) {
  for (const bool isSentFromAFile : {false, true}) {
    for (const bool isKeptInAFile : {false, true}) {
      OneFile source(kState);
      OneFile target;
      Keeper raft(isKeptInAFile ? &target : nullptr);
      LeavingSnapshot leaving(
          snapshotOf({.members = "members", .state = isSentFromAFile ? "" : kState}),
          isSentFromAFile ? &source : nullptr);
      ArrivingSnapshot arriving(raft, kState.size());
      const auto m = pass(leaving, arriving);
      ASSERT_TRUE(m) << m.error().message();
      const Halves halves = split(m->snapshot->data.view());
      EXPECT_EQ(halves.members, "members");
      EXPECT_EQ(halves.state, isKeptInAFile ? "" : kState);
      EXPECT_EQ(target.arrived, isKeptInAFile ? kState : "");
    }
  }
}

TEST(BigStates, AreNotSentWhileTheFileIsOpenElsewhere) {
  OneFile source(kState);
  const auto reader = source.open({});
  LeavingSnapshot leaving(snapshotOf({.members = "members", .state = ""}), &source);
  EXPECT_GT(leaving.size(), 0U);
  EXPECT_EQ(leaving.from(0), "");
}

TEST(BigStates, HaveALimitInMemoryAndNoneInFiles) {
  OneFile target;
  for (States* const states :
       {static_cast<States*>(nullptr), static_cast<States*>(&target)}) {
    Keeper raft(states);
    LeavingSnapshot leaving(snapshotOf({.members = "members", .state = kState}), nullptr);
    ArrivingSnapshot arriving(raft, kState.size() - 1);
    const auto m = pass(leaving, arriving);
    EXPECT_EQ(m.error(), states == nullptr ? Error(Errc::ExceedSizeLimit) : Error());
  }
}

TEST(BigStates, AreDiscardedIfTruncated) {
  OneFile target;
  Keeper raft(&target);
  LeavingSnapshot leaving(snapshotOf({.members = "members", .state = kState}), nullptr);
  ArrivingSnapshot arriving(raft, kState.size());
  EXPECT_TRUE(arriving.add(leaving.from(0)));
  EXPECT_EQ(arriving.finish(false).error(), Errc::Unreachable);
  EXPECT_EQ(target.arrived, "");
}

// A member without disk space rejects the request after the message, before the state.
TEST(BigStates, AreRejectedBeforeTheStateIfTheDiskIsFull) {
  OneFile target;
  target.isFull = true;
  Keeper raft(&target);
  Transport transport(member(1), raft);
  auto server = newServer({});
  handle(*server, transport);
  const auto listener = *Listener::open("http://127.0.0.1:0", std::move(server));
  const std::string url = "http://127.0.0.1:" + std::to_string(listener->port());
  LeavingSnapshot leaving(snapshotOf({.members = "members", .state = ""}), nullptr);
  const auto answer =
      newClient(url, {})->Post("/raft/snapshot", headersOf(member(2), 1),
                               std::string(leaving.from(0)), "application/octet-stream");
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, 507);
  transport.stop();
}

}  // namespace
}  // namespace rafthttp
