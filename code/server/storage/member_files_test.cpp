// Tests an application that keeps its state in a file: alone, with power cuts, and sent
// to others.
#include <gtest/gtest.h>

#include <deque>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "fs/memory_disk.hpp"
#include "server/examples/alone.hpp"
#include "server/membership/cluster.hpp"
#include "server/storage/state.hpp"

namespace server {
namespace {

using fs::MemoryDisk;
using raft::Index;
using raftpb::Message;

// Keeps all notes in a file, one per line. Notes are immutable, so a copy of the list is
// a consistent snapshot.
class BigNotes final : public Application {
 public:
  void apply(const raftpb::Entry& entry) override { notes_.push_back(entry.data); }
  std::string save() const override { return {}; }
  void restore(std::string_view) override { notes_.clear(); }

  snap::WriteState saveFile() const override {
    return [notes = notes_](fs::File& file) -> Error {
      std::uint64_t at = 0;
      std::string lines;
      for (const base::Bytes& note : notes) {
        lines += std::string(note.view()) + "\n";
        if (lines.size() < kPiece) continue;
        if (const Error error = file.write(at, lines)) return error;
        at += std::exchange(lines, {}).size();
      }
      return file.write(at, lines);
    };
  }
  Error restoreFile(const fs::File& state) override {
    std::string line;
    for (std::uint64_t at = 0;; at += kPiece) {
      const Result<std::string> piece = state.read(at, kPiece);
      if (!piece) return piece.error();
      if (piece->empty()) return {};
      for (const char c : *piece) {
        if (c != '\n') {
          line.push_back(c);
        } else {
          notes_.push_back(std::exchange(line, {}));
        }
      }
    }
  }
  std::string_view fileIn(std::string_view state) const override { return state; }

  std::string text() const {
    std::string all;
    for (const base::Bytes& note : notes_) all += std::string(note.view()) + "\n";
    return all;
  }

 private:
  static constexpr std::size_t kPiece = 1000;  // bytes per read or write

  std::vector<base::Bytes> notes_;
};

std::string lineOf(Index i) {
  return std::to_string(i) + std::string(i % 3 * 300, '.');
}

std::string linesTo(Index last) {
  std::string lines;
  for (Index i = 1; i <= last; ++i) lines += lineOf(i) + "\n";
  return lines;
}

std::uint64_t largest(MemoryDisk& disk, const std::string& end) {
  std::uint64_t size = 0;
  for (const std::string& name : *disk.names()) {
    if (name.ends_with(end)) size = std::max(size, *(*disk.open(name))->size());
  }
  return size;
}

// Runs a background write only when the test calls write().
class Later final : public snap::Aside {
 public:
  std::shared_ptr<void> begin(std::function<void()> work) override {
    work_ = std::move(work);
    return {this, [](Later* self) { self->work_ = nullptr; }};
  }
  void write() {
    if (work_) std::exchange(work_, nullptr)();
  }

 private:
  std::function<void()> work_;
};

constexpr Limits kFew = {.snapshotCount = 5, .catchUpEntries = 2, .segmentSize = 2048};

struct AtWork {
  explicit AtWork(MemoryDisk& disk, Limits limits = kFew)
      : alone(*Member::open(disk, 1, notes, limits)) {
    EXPECT_FALSE(alone.start());
  }
  void add(const std::string& note) { EXPECT_FALSE(alone.add(note)); }

  BigNotes notes;
  Alone alone;
};

TEST(StateInAFile, SurvivesRepeatedRestarts) {
  MemoryDisk disk;
  for (Index i = 1; i <= 40; ++i) {
    AtWork member(disk);
    EXPECT_EQ(member.notes.text(), linesTo(i - 1));
    member.add(lineOf(i));
  }
  EXPECT_LT(largest(disk, ".snap"), 100U) << "the state is not stored in the .snap file";
  EXPECT_GT(largest(disk, ".snap.db"), 5'000U);
  EXPECT_LT(disk.names()->size(), 12U) << "old files must be removed";
}

// The file holds the state at the snapshot's index, even if it is written after later
// entries were applied.
TEST(StateInAFile, SurvivesPowerCutsDuringBackgroundWrites) {
  Later later;
  Limits limits = kFew;
  limits.savesAside = true;
  limits.aside = &later;
  MemoryDisk disk;
  std::string applied;
  std::size_t cuts = 0;
  disk.afterEachChange([&] {
    if (testing::Test::HasFailure()) return;
    cuts += disk.powerCuts([&](MemoryDisk& after) {
      AtWork again(after);
      const std::string found = again.notes.text();
      EXPECT_TRUE(found.starts_with(applied)) << "an applied note was lost";
      EXPECT_TRUE(linesTo(11).starts_with(found))
          << "the state has a note that was never added";
    });
  });
  AtWork member(disk, limits);
  for (Index i = 1; i <= 11; ++i) {
    member.add(lineOf(i));
    applied = member.notes.text();
    if (i % 3 == 0) later.write();
  }
  EXPECT_EQ(applied, linesTo(11));
  EXPECT_GT(cuts, 400U);
}

TEST(StateInAFile, StopsTheMemberIfItCanNotBeRead) {
  MemoryDisk disk;
  {
    AtWork member(disk);
    for (Index i = 1; i <= 7; ++i) member.add(lineOf(i));
  }
  class Other final : public Application {  // does not support state files
    void apply(const raftpb::Entry&) override {}
    std::string save() const override { return {}; }
    void restore(std::string_view) override {}
  } other;
  EXPECT_EQ(Member::open(disk, 1, other, kFew).error(), std::errc::not_supported);
}

// A member with its node. In a snapshot, the membership precedes the file.
struct One {
  One(raft::NodeId id, Limits limits) : member(*Member::open(disk, id, state, limits)) {
    raft::Config config = member.config();
    config.electionTick = 10;
    node.emplace(config);
  }

  MemoryDisk disk;
  Cluster cluster;
  BigNotes notes;
  State state{cluster, notes};
  Member member;
  std::optional<raft::RawNode> node;
};

class TwoMembers : public testing::Test {
 protected:
  TwoMembers() {
    limits_.savesAside = true;
    limits_.aside = &later_;
    first_.emplace(1, limits_);
    second_.emplace(2, kFew);
    first_->node->bootstrap({{.id = 1}});
    work();
    EXPECT_FALSE(first_->node->campaign());
    work();
  }

  // Processes Readies and delivers messages until none is left.
  void work() {
    for (bool any = true; any;) {
      any = false;
      if (writesAtOnce_) later_.write();
      for (One* one : {&*first_, &*second_}) {
        std::deque<Message> sent;
        EXPECT_FALSE(carryOut(*one->node, one->member,
                              [&](const Message& m) { sent.push_back(m); }));
        for (const Message& m : sent) {
          any = true;
          One& to = m.to == 1 ? *first_ : *second_;
          std::ignore = to.node->step(m);
          if (m.type != raftpb::MessageType::MsgSnap) continue;
          ++snapshots_;
          one->node->reportSnapshot(m.to, raft::SnapshotStatus::SnapshotFinish);
        }
      }
    }
  }

  void add(Index from, Index to) {
    for (Index i = from; i <= to; ++i) {
      EXPECT_FALSE(first_->node->propose(lineOf(i)));
      work();
      first_->node->tick();
      work();
    }
  }

  Later later_;
  Limits limits_ = kFew;
  std::optional<One> first_, second_;
  bool writesAtOnce_ = true;  // if false, the test triggers the snapshot writes
  int snapshots_ = 0;         // the number of MsgSnap messages sent
};

TEST_F(TwoMembers, SendTheFileWhenItIsWritten) {
  add(1, 12);
  writesAtOnce_ = false;
  ASSERT_FALSE(first_->node->proposeConfChange(raftpb::ConfChange{
      .type = raftpb::ConfChangeType::ConfChangeAddNode, .nodeId = 2}));
  work();
  EXPECT_EQ(snapshots_, 0) << "the snapshot that lists the new member is not written yet";
  add(13, 13);
  EXPECT_EQ(snapshots_, 0);
  later_.write();
  add(14, 16);
  EXPECT_EQ(snapshots_, 1);
  EXPECT_EQ(second_->notes.text(), linesTo(16));
  EXPECT_LT(second_->member.config().storage->snapshot()->data.size(), 200U)
      << "the snapshot in memory does not contain the state file";

  MemoryDisk& disk = second_->disk;
  EXPECT_LT(largest(disk, ".snap"), 200U);
  second_->node.reset();
  Cluster cluster;
  BigNotes again;
  State state(cluster, again);
  disk.powerCuts([&](MemoryDisk& after) { ASSERT_TRUE(Member::open(after, 2, state)); });
  EXPECT_TRUE(linesTo(16).starts_with(again.text()));
  EXPECT_GT(again.text().size(), 1000U);
}

}  // namespace
}  // namespace server
