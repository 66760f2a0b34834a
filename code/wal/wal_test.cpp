#include "wal/wal.hpp"

#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "raft/log_test.hpp"
#include "wal/files.hpp"

namespace wal {
namespace {

using fs::MemoryDisk;
using raft::entriesAt;
using raftpb::HardState;

constexpr std::uint64_t kSegment = 4096;  // bytes; small, to get several segments

const std::string kFirst = "0000000000000000-0000000000000000.wal";

Contents read(MemoryDisk& disk, const Snapshot& from = {}) {
  Contents contents;
  const Result<Wal> wal = Wal::open(disk, from, contents, kSegment);
  EXPECT_TRUE(wal) << wal.error().message();
  return contents;
}

// INV-WAL-1
TEST(Wal, ReadsBackWhatWasSaved) {
  MemoryDisk disk;
  {
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    ASSERT_FALSE(wal.save({.term = 1, .vote = 1}, entriesAt(1, {1, 1, 1})));
    ASSERT_FALSE(wal.save({.term = 1, .vote = 1, .commit = 2}, {}));
    ASSERT_FALSE(wal.save({}, entriesAt(4, {1})));
  }
  const Contents contents = read(disk);
  EXPECT_EQ(contents.metadata, "node 1");
  EXPECT_EQ(contents.state, (HardState{.term = 1, .vote = 1, .commit = 2}))
      << "replay must return the last saved hard state";
  EXPECT_EQ(contents.entries, entriesAt(1, {1, 1, 1, 1}))
      << "replay must return every saved entry";
}

// A node that loses its vote could vote twice in one term. INV-WAL-1
TEST(Wal, KeepsAVoteThatComesWithoutEntries) {
  MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSegment);
  for (const HardState vote :
       {HardState{.term = 1, .vote = 2}, HardState{.term = 2, .vote = 2},
        HardState{.term = 3}, HardState{.term = 3, .vote = 1}}) {
    ASSERT_FALSE(wal.save(vote, {}));
    disk.powerCuts([&](MemoryDisk& after) {
      EXPECT_EQ(read(after).state, vote)
          << "a new term or vote must be fsynced before save returns";
    });
  }
}

TEST(Wal, CommitOnlyChangeIsDurableOnlyAfterSync) {
  MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSegment);
  ASSERT_FALSE(wal.save({.term = 1, .vote = 1}, entriesAt(1, {1})));
  ASSERT_FALSE(wal.save({.term = 1, .vote = 1, .commit = 1}, {}));
  disk.powerCuts([](MemoryDisk& after) {
    EXPECT_EQ(read(after).state.commit, 0U)
        << "a change of only the commit index should not cost an fsync";
  });
  ASSERT_FALSE(wal.sync());
  disk.powerCuts([](MemoryDisk& after) { EXPECT_EQ(read(after).state.commit, 1U); });
}

TEST(Wal, RepeatedIndexReplacesTheLogSuffix) {
  MemoryDisk disk;
  {
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    ASSERT_FALSE(wal.save({.term = 1}, entriesAt(1, {1, 1, 1, 1})));
    ASSERT_FALSE(wal.save({.term = 2}, entriesAt(2, {2, 2})));
  }
  EXPECT_EQ(read(disk).entries, entriesAt(1, {1, 2, 2}))
      << "replacing entries 2 and 3 also discards entry 4";
}

TEST(Wal, AppendsAcrossReopensAndSegments) {
  MemoryDisk disk;
  ASSERT_TRUE(Wal::create(disk, "node 1", kSegment));
  raftpb::Entries all;
  for (raft::Index i = 1; i <= 300; ++i) {
    Contents contents;
    Wal wal = *Wal::open(disk, {}, contents, kSegment);
    ASSERT_EQ(contents.entries, all);
    const raftpb::Entries next = entriesAt(i, {i});
    ASSERT_FALSE(wal.save({.term = i}, next));
    all.push_back(next.front());
  }
  EXPECT_GT(disk.names()->size(), 4U);
  EXPECT_EQ(read(disk).entries, all);
}

TEST(Wal, EmptySaveStartsNoSegment) {
  fs::MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSegment);
  raftpb::Entries large = entriesAt(1, {1});
  large.front().data = std::string(2 * kSegment, 'x');
  ASSERT_FALSE(wal.save({}, large));
  const std::size_t files = disk.names()->size();
  EXPECT_FALSE(wal.save({}, {}));
  EXPECT_EQ(disk.names()->size(), files);
  EXPECT_FALSE(wal.save({}, entriesAt(2, {1})));
  EXPECT_EQ(disk.names()->size(), files + 1);
}

TEST(Wal, ReplaysFromTheRequestedSnapshot) {
  MemoryDisk disk;
  const Snapshot at = {.index = 200, .term = 1, .confState = {{.voters = {1}}}};
  {
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    for (raft::Index i = 1; i <= 200; ++i) ASSERT_FALSE(wal.save({}, entriesAt(i, {1})));
    ASSERT_FALSE(wal.saveSnapshot(at));
    ASSERT_FALSE(wal.save({}, entriesAt(201, {1, 1})));
  }
  EXPECT_EQ(read(disk, at).entries, entriesAt(201, {1, 1}))
      << "replay must return exactly the entries after the snapshot";
  Contents contents;
  EXPECT_EQ(Wal::open(disk, {.index = 200, .term = 2}, contents).error(),
            Errc::SnapshotMismatch);
  EXPECT_EQ(Wal::open(disk, {.index = 100, .term = 1}, contents).error(),
            Errc::SnapshotNotFound);
  ASSERT_FALSE(disk.remove(kFirst));
  EXPECT_EQ(read(disk, at).entries, entriesAt(201, {1, 1}))
      << "segments before the snapshot are not needed";
  EXPECT_EQ(Wal::open(disk, {}, contents).error(), Errc::FileNotFound);
}

TEST(Wal, CannotBeOpenedOrCreatedTwice) {
  MemoryDisk disk;
  const Wal wal = *Wal::create(disk, "node 1", kSegment);
  Contents contents;
  EXPECT_EQ(Wal::open(disk, {}, contents).error(), std::errc::device_or_resource_busy);
  EXPECT_EQ(Wal::create(disk, "node 2").error(), std::errc::file_exists);
}

// INV-WAL-1
TEST(Wal, RejectsAllWritesAfterAFailedSync) {
  MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSegment);
  ASSERT_FALSE(wal.save({}, entriesAt(1, {1})));
  disk.failNextSync();
  EXPECT_EQ(wal.save({}, entriesAt(2, {1})), std::errc::io_error)
      << "save must fsync new entries, and report a failed fsync";
  EXPECT_EQ(wal.save({}, entriesAt(3, {1})), std::errc::io_error)
      << "after a failed fsync, the WAL must reject every later write";
  EXPECT_EQ(wal.save({}, {}), std::errc::io_error);
}

// A disk that can run out of space, either for writes or for preallocating a file.
class FullDisk final : public fs::Directory {
 public:
  Result<std::vector<std::string>> names() const override { return disk_.names(); }
  Result<fs::FilePtr> open(const std::string& name) override { return disk_.open(name); }
  Result<fs::FilePtr> create(const std::string& name) override {
    return fs::FilePtr(std::make_unique<Handle>(*disk_.create(name), *this));
  }
  Error rename(const std::string& from, const std::string& to) override {
    return disk_.rename(from, to);
  }
  Error remove(const std::string& name) override { return disk_.remove(name); }
  Error sync() override { return disk_.sync(); }

  bool isFull = false;
  bool hasRoomForFiles = true;

 private:
  class Handle final : public fs::File {
   public:
    Handle(fs::FilePtr file, const FullDisk& disk)
        : file_(std::move(file)), disk_(disk) {}
    Result<std::uint64_t> size() const override { return file_->size(); }
    Result<std::string> read(std::uint64_t at, std::size_t most) const override {
      return file_->read(at, most);
    }
    Error write(std::uint64_t at, std::string_view bytes) override {
      if (disk_.isFull) return std::make_error_code(std::errc::no_space_on_device);
      return file_->write(at, bytes);
    }
    Error resize(std::uint64_t size) override {
      const bool isLonger = size > *file_->size();
      if (isLonger && !disk_.hasRoomForFiles) {
        return std::make_error_code(std::errc::no_space_on_device);
      }
      return file_->resize(size);
    }
    Error sync() override { return file_->sync(); }

   private:
    const fs::FilePtr file_;
    const FullDisk& disk_;
  };

  MemoryDisk disk_;
};

TEST(Wal, ReportsAFullDisk) {
  FullDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSegment);
  disk.isFull = true;
  EXPECT_EQ(wal.save({}, entriesAt(1, {1})), std::errc::no_space_on_device);
  disk.isFull = false;
  EXPECT_EQ(wal.save({}, entriesAt(2, {1})), std::errc::no_space_on_device);
}

// Otherwise later records would go into the temporary file, which recovery never reads.
TEST(Wal, RejectsAllWritesAfterFailingToStartASegment) {
  FullDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSegment);
  disk.hasRoomForFiles = false;
  Index index = 0;
  Error error;
  while (!error && ++index < 1000) error = wal.save({}, entriesAt(index, {1}));
  EXPECT_EQ(error, std::errc::no_space_on_device);
  disk.hasRoomForFiles = true;
  EXPECT_EQ(wal.save({}, entriesAt(index + 1, {1})), std::errc::no_space_on_device);
}

TEST(Wal, RejectsConflictingMetadata) {
  MemoryDisk disk;
  ASSERT_TRUE(Wal::create(disk, "node 1", kSegment));
  {
    const fs::FilePtr file = *disk.open(kFirst);
    Decoder decoder;
    decoder.open(*file->read(0, kSegment), true);
    while (*decoder.decode()) continue;
    Encoder encoder(decoder.lastCrc());
    encoder.encode(RecordType::MetadataType, "node 2");
    ASSERT_FALSE(file->write(decoder.lastOffset(), encoder.take()));
  }
  Contents contents;
  EXPECT_EQ(Wal::open(disk, {}, contents).error(), Errc::MetadataConflict);
}

// etcd#22442. INV-WAL-1
TEST(Wal, OverwriteAtTheSnapshotIndexDropsLaterEntries) {
  MemoryDisk disk;
  {
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    ASSERT_FALSE(wal.save({.term = 1}, entriesAt(1, {1, 1, 1, 1})));
    ASSERT_FALSE(wal.save({.term = 2}, entriesAt(2, {2})));
    ASSERT_FALSE(wal.saveSnapshot({.index = 2, .term = 2}));
  }
  EXPECT_EQ(read(disk, {.index = 2, .term = 2}).entries, raftpb::Entries());
}

TEST(Wal, LeadersSnapshotDiscardsTheOldEntries) {
  MemoryDisk disk;
  {
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    ASSERT_FALSE(wal.save({.term = 1}, entriesAt(1, {1, 1, 1, 1})));
    ASSERT_FALSE(wal.saveSnapshot({.index = 2, .term = 3}));
  }
  const Contents contents = read(disk, {.index = 2, .term = 3});
  EXPECT_EQ(contents.entries, raftpb::Entries())
      << "the snapshot discards the entries of the old leader";
  EXPECT_EQ(contents.state.commit, 2U)
      << "a snapshot implies that its entries are committed";
}

// Recovery finds a segment by the index in its name. After a leader's snapshot, elections
// can fill a segment with hard states before the node receives another entry.
TEST(Wal, SegmentNameFollowsTheLeadersSnapshotAfterReopen) {
  MemoryDisk disk;
  const Snapshot leaders = {.index = 100, .term = 2};
  {
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    ASSERT_FALSE(wal.save({.term = 1}, entriesAt(1, {1, 1, 1, 1})));
    ASSERT_FALSE(wal.saveSnapshot(leaders));
  }
  {
    Contents contents;
    Wal wal = *Wal::open(disk, leaders, contents, kSegment);
    for (raft::Term term = 3; term < 200; ++term) {
      ASSERT_FALSE(wal.save({.term = term, .commit = 100}, {}));
    }
  }
  EXPECT_EQ(disk.names()->at(1), "0000000000000001-0000000000000065.wal");
  EXPECT_EQ(read(disk, leaders).state.commit, 100U);
}

// A local snapshot covers only applied entries, so it can be behind the last entry.
TEST(Wal, OlderSnapshotDoesNotLowerTheNextSegmentsIndex) {
  MemoryDisk disk;
  Wal wal = *Wal::create(disk, "node 1", kSegment);
  ASSERT_FALSE(wal.save({.term = 1}, entriesAt(1, {1, 1, 1, 1})));
  ASSERT_FALSE(wal.saveSnapshot({.index = 2, .term = 1}));
  for (raft::Term term = 2; term < 200; ++term)
    ASSERT_FALSE(wal.save({.term = term}, {}));
  EXPECT_EQ(disk.names()->at(1), nameOf({.number = 1, .index = 5}));
}

// Once the earlier segments are removed, no other record holds the node's vote.
TEST(Wal, BeginsEachFileWithTheLastHardState) {
  const HardState vote = {.term = 3, .vote = 2, .commit = 1};
  for (const bool isOpenedAnew : {false, true}) {
    MemoryDisk disk;
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    ASSERT_FALSE(wal.save({.term = 3, .vote = 2}, entriesAt(1, {1})));
    ASSERT_FALSE(wal.save(vote, {}));
    if (isOpenedAnew) {
      ASSERT_FALSE(wal.sync());
      Contents unused;
      { const Wal gone = std::move(wal); }
      wal = *Wal::open(disk, {}, unused, kSegment);
    }
    Index last = 1;
    while (disk.names()->size() < 2 && last < 1000) {
      ASSERT_FALSE(wal.save({}, entriesAt(++last, {1})));
    }
    ASSERT_FALSE(wal.save({}, entriesAt(++last, {1})));
    ASSERT_FALSE(wal.saveSnapshot({.index = last, .term = 1}));
    { const Wal gone = std::move(wal); }
    ASSERT_FALSE(disk.remove(kFirst));
    const HardState found = read(disk, {.index = last, .term = 1}).state;
    EXPECT_EQ(found, (HardState{.term = 3, .vote = 2, .commit = last}))
        << "each segment must begin with the hard state, or removing old segments loses "
           "the vote";
  }
}

TEST(Wal, OpensWhenALaterSegmentStartsAtALowerIndex) {
  MemoryDisk disk;
  const Snapshot at = {.index = 95, .term = 2};
  {
    Wal wal = *Wal::create(disk, "node 1", kSegment);
    for (Index i = 1; i <= 300; ++i) ASSERT_FALSE(wal.save({}, entriesAt(i, {1})));
    raftpb::Entries large = entriesAt(91, {2});
    large.front().data = std::string(2 * kSegment, 'x');
    ASSERT_FALSE(wal.save({}, large));
    ASSERT_FALSE(wal.save({}, entriesAt(92, {2})));  // last entry of the segment
    ASSERT_FALSE(wal.save({}, entriesAt(93, {2, 2, 2, 3})));
    ASSERT_FALSE(wal.saveSnapshot(at));
  }
  const std::vector<std::string> names = *disk.names();
  for (std::size_t i = 0; i + 1 < names.size(); ++i) ASSERT_FALSE(disk.remove(names[i]));
  EXPECT_EQ(read(disk, at).entries, entriesAt(96, {3}));
}

TEST(Wal, SyncsTheNameOfAFileThatAnotherProcessMade) {
  MemoryDisk disk;
  ASSERT_TRUE(Wal::create(disk, "node 1", kSegment));
  ASSERT_FALSE(disk.rename(kFirst, "0.tmp"));
  ASSERT_FALSE(disk.sync());
  ASSERT_FALSE(disk.rename("0.tmp", kFirst));  // the process dies before syncing
  Contents contents;
  Wal wal = *Wal::open(disk, {}, contents, kSegment);
  ASSERT_FALSE(wal.save({}, entriesAt(1, {1})));
  disk.powerCuts([](MemoryDisk& after) {
    EXPECT_EQ(read(after).entries, entriesAt(1, {1}))
        << "opening a WAL must fsync its directory, or a power cut can lose a segment";
  });
}

#if STAGE >= PLANTED_BUGS
TEST(Wal, RepairLeavesAnIntactLogAlone) {
  MemoryDisk disk;
  ASSERT_FALSE(
      Wal::create(disk, "node 1", kSegment)->save({.term = 1}, entriesAt(1, {1})));
  disk.afterEachChange([] { ADD_FAILURE() << "the disk was changed"; });
  EXPECT_FALSE(repair(disk));
}
#endif

}  // namespace
}  // namespace wal
