// Tests how the state files of snapshots are received, opened and deleted.
#include "server/storage/state_files.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "base/crc32c.hpp"
#include "fs/memory_disk.hpp"
#include "raft/memory_storage.hpp"
#include "server/witness.hpp"
#if STAGE >= PLANTED_BUGS
#include "fs/flaky_disk_test.hpp"
#include "fs/replace.hpp"
#endif

namespace server {
namespace {

using rafthttp::Errc;

constexpr std::size_t kPage = 4096;

// Returns a file of `pages` pages that starts with a bbolt header.
std::string databaseOf(unsigned char pages) {
  std::string bytes(kPage * pages, 'x');
  bytes.replace(0, 64, 64, '\0');
  bytes.replace(16, 4, "\xed\xda\x0c\xed");
  bytes[25] = kPage >> 8U;
  bytes[56] = static_cast<char>(pages);
  return bytes;
}

raftpb::Message snapshotAt(raft::Index index, raft::Term term = 2) {
  const raftpb::Snapshot snapshot{
      .data = "members",
      .metadata = {.confState = {.voters = {1, 2}}, .index = index, .term = term}};
  return {.type = raftpb::MessageType::MsgSnap,
          .term = term,
          .snapshot = std::make_shared<const raftpb::Snapshot>(snapshot)};
}

// A disk on which resizing a file fails while `isFull` is set.
class Cramped final : public fs::Directory {
 public:
  Result<std::vector<std::string>> names() const override { return disk.names(); }
  Result<fs::FilePtr> open(const std::string& name) override { return disk.open(name); }
  Result<fs::FilePtr> create(const std::string& name) override {
    auto file = disk.create(name);
    if (!file) return file;
    return fs::FilePtr(std::make_unique<CrampedFile>(*std::move(file), isFull));
  }
  Error rename(const std::string& from, const std::string& to) override {
    return disk.rename(from, to);
  }
  Error remove(const std::string& name) override { return disk.remove(name); }
  Error sync() override { return disk.sync(); }

  fs::MemoryDisk disk;
  bool isFull = false;

 private:
  class CrampedFile final : public fs::File {
   public:
    CrampedFile(fs::FilePtr file, const bool& isFull)
        : file_(std::move(file)), isFull_(isFull) {}

    Result<std::uint64_t> size() const override { return file_->size(); }
    Result<std::string> read(std::uint64_t at, std::size_t most) const override {
      return file_->read(at, most);
    }
    Error write(std::uint64_t at, std::string_view bytes) override {
      return file_->write(at, bytes);
    }
    Error resize(std::uint64_t to) override {
      return isFull_ ? make_error_code(std::errc::no_space_on_device) : file_->resize(to);
    }
    Error sync() override { return file_->sync(); }

   private:
    fs::FilePtr file_;
    const bool& isFull_;
  };
};

// A member in term 2 that has committed ten entries.
class LeadersDatabase : public testing::Test {
 protected:
  LeadersDatabase() { log_->setHardState({.term = 2, .commit = 10}); }

  Error arrive(raft::Index index, const std::string& state) {
    auto arriving = files_.receive(snapshotAt(index));
    if (!arriving) return arriving.error();
    for (std::size_t at = 0; at < state.size(); at += 1000) {
      const Error error = (*arriving)->add(std::string_view(state).substr(at, 1000));
      if (error) return error;
    }
    return (*arriving)->finish();
  }
  std::string stateAt(raft::Index index) {
    const auto file = files_.open(snapshotAt(index).snapshot->metadata);
    return *file ? *(*file)->read(0, 1U << 20U) : "";
  }

  Cramped disk_;
  std::vector<std::string> lines_;
  std::shared_ptr<raft::MemoryStorage> log_ = std::make_shared<raft::MemoryStorage>();
  StateFiles files_{disk_, log_, [this](raft::Level, const std::string& line) {
                      lines_.push_back(line);
                    }};
};

TEST(DatabaseSize, IsReadFromTheFirstPage) {
  EXPECT_EQ(databaseSize(databaseOf(9)), 9 * kPage);
  EXPECT_EQ(databaseSize(databaseOf(9).substr(0, 63)), std::nullopt);
  EXPECT_EQ(databaseSize(std::string(100, 'x')), std::nullopt)
      << "the data is not a bbolt file";
}

TEST_F(LeadersDatabase, IsKeptIfItArrivesWhole) {
  ASSERT_FALSE(arrive(20, databaseOf(3)));
  EXPECT_EQ(stateAt(20), databaseOf(3));
  ASSERT_FALSE(arrive(21, "a state of other words"));
  EXPECT_EQ(stateAt(21), "a state of other words");
  {
    const auto cut = *files_.receive(snapshotAt(22));
    ASSERT_FALSE(cut->add(databaseOf(3).substr(0, 5000)));
  }
  EXPECT_EQ(disk_.names()->size(), 2U);
}

TEST_F(LeadersDatabase, HasAKnownChecksumOnlyIfTheFileHoldsWhatArrived) {
  const auto checksumAt = [&](raft::Index index) {
    return files_.checksumOf(snapshotAt(index).snapshot->metadata);
  };
  ASSERT_FALSE(arrive(20, databaseOf(3)));
  ASSERT_FALSE(arrive(20, databaseOf(4)));  // the first file stays
  EXPECT_EQ(checksumAt(20), base::crc32c(0, databaseOf(3)));
  EXPECT_EQ(checksumAt(21), std::nullopt);
  ASSERT_FALSE(arrive(21, databaseOf(3).substr(0, 5000)));
  EXPECT_EQ(checksumAt(21), std::nullopt) << "the file ends with reserved zeros";
}

// A full disk rejects the first chunk and logs one message. A later retry succeeds.
TEST_F(LeadersDatabase, IsRejectedAtTheFirstChunkIfTheDiskIsFull) {
  disk_.isFull = true;
  for (int i = 0; i < 2; ++i) {
    const auto arriving = *files_.receive(snapshotAt(20));
    EXPECT_EQ(arriving->add(databaseOf(9).substr(0, 100)), std::errc::no_space_on_device);
  }
  ASSERT_EQ(lines_.size(), 1U);
  EXPECT_NE(lines_.front().find("and 128 MiB for the log"), std::string::npos);
  EXPECT_TRUE(disk_.names()->empty());
  disk_.isFull = false;
  EXPECT_FALSE(arrive(20, databaseOf(9)));
}

// The data is still readable after the failed fsync, but a power cut would lose it.
TEST_F(LeadersDatabase, IsDiscardedIfItsFsyncFails) {
  for (const raft::Index index : {20U, 21U}) {
    const std::vector<std::string> namesBefore = *disk_.names();
    disk_.disk.failNextSync();
    EXPECT_EQ(arrive(index, "first"), std::errc::io_error);
    EXPECT_EQ(*disk_.names(), namesBefore);
    ASSERT_FALSE(arrive(index, "second")) << "the leader's retry";
    EXPECT_EQ(stateAt(index), "second");
  }
}

TEST_F(LeadersDatabase, IsRejectedDuringAnotherTransfer) {
  const auto first = files_.receive(snapshotAt(20));
  ASSERT_TRUE(first);
  EXPECT_EQ(files_.receive(snapshotAt(21)).error(), std::errc::device_or_resource_busy);
}

// The file of a snapshot that Raft ignores would never be removed.
TEST_F(LeadersDatabase, IsRefusedIfRaftWouldIgnoreIt) {
  EXPECT_EQ(files_.receive(snapshotAt(10)).error(), std::errc::operation_canceled);
  EXPECT_EQ(files_.receive(snapshotAt(20, 1)).error(), std::errc::operation_canceled);
  const auto late = *files_.receive(snapshotAt(20));
  log_->setHardState({.term = 3, .commit = 10});
  EXPECT_EQ(late->finish(), std::errc::operation_canceled);
}

TEST_F(LeadersDatabase, IsRejectedEarlyWithoutMembership) {
  raftpb::Message m = snapshotAt(20);
  m.snapshot = std::make_shared<const raftpb::Snapshot>();
  EXPECT_EQ(files_.receive(m).error(), make_error_code(Errc::IncompatibleVersion));
}

// The first file may be in use, and the snapshot contains its checksum.
TEST_F(LeadersDatabase, DoesNotOverwriteAnExistingFile) {
  ASSERT_FALSE(arrive(20, "first"));
  ASSERT_FALSE(arrive(20, "second"));
  EXPECT_EQ(stateAt(20), "first");
}

TEST_F(LeadersDatabase, IsNotSentOnAfterItWasDamagedOnDisk) {
  const raftpb::Snapshot snapshot = *snapshotAt(20).snapshot;
  ASSERT_FALSE(arrive(20, databaseOf(3)));
  ASSERT_FALSE(snap::Snapshotter(disk_).saveSnap(snapshot));
  const std::vector<std::string> names = *disk_.names();
  ASSERT_FALSE((*files_.open(snapshot.metadata))->write(kPage, "y"));
  EXPECT_EQ(files_.open(snapshot.metadata).error(), snap::Errc::CrcMismatch);
  ASSERT_EQ(lines_.size(), 1U);
  EXPECT_NE(lines_.front().find("at entry 20"), std::string::npos);
  EXPECT_EQ(*disk_.names(), names);
}

// INV-SEAT-1
TEST(Witness, KeepsTheLeadersDatabaseThroughAPowerCut) {
  Limits limits = Witness::limits();
  limits.segmentSize = 4096;
  fs::MemoryDisk disk;
  Witness witness;
  raft::Index promised = 0;
  const auto expectAll = [&](fs::MemoryDisk& after) {
    Witness nothing;
    const auto again = Member::open(after, 2, nothing, limits);
    ASSERT_TRUE(again) << "the witness must restart after any power cut: "
                       << again.error().message();
    const auto snapshot = again->config().storage->snapshot();
    EXPECT_GE(snapshot->metadata.index, promised);
    if (snapshot->metadata.index == 0) return;
    const auto state = snap::openState(after, snapshot->metadata);
    ASSERT_TRUE(state && *state)
        << "the database of an acknowledged snapshot must survive a power cut";
    EXPECT_EQ(*(*state)->read(0, kPage * 3), databaseOf(2))
        << "the database must be durable before its snapshot is acknowledged";
  };
  Member member = *Member::open(disk, 2, witness, limits);
  StateFiles files(disk, member.config().storage, {});
  for (const raft::Index index : {20U, 40U}) {
    const raftpb::Message m = snapshotAt(index);
    {
      const auto arriving = *files.receive(m);
      ASSERT_FALSE(arriving->add(databaseOf(2)));
      ASSERT_FALSE(arriving->finish());
    }
    disk.powerCuts(expectAll);
    raft::Ready rd{.hardState = raftpb::HardState{.term = 2, .commit = index}};
    rd.snapshot = m.snapshot;
    ASSERT_FALSE(member.write(rd));
    promised = index;
    disk.powerCuts(expectAll);
  }
}

#if STAGE >= PLANTED_BUGS
class ReceivedFiles : public testing::Test {
 protected:
  static raftpb::Message messageAt(raft::Index index) {
    const raftpb::Snapshot snapshot{"members", {.index = index, .term = 1}};
    return {.term = 1, .snapshot = std::make_shared<raftpb::Snapshot>(snapshot)};
  }

  // Returns the first 64 bytes of a bbolt file with three pages of 100 bytes.
  static std::string header() {
    std::string bytes(64, '\0');
    bytes.replace(16, 4, "\xed\xda\x0c\xed");
    bytes[24] = 100;
    bytes[56] = 3;
    return bytes;
  }

  void store(StateFiles& files, raft::Index index) {
    const auto arriving = *files.receive(messageAt(index));
    EXPECT_FALSE(arriving->add("state") || arriving->finish());
  }

  const std::shared_ptr<raft::MemoryStorage> log_ =
      std::make_shared<raft::MemoryStorage>();
  fs::MemoryDisk disk_;
};

TEST_F(ReceivedFiles, DatabaseSizeNeedsExactly64Bytes) {
  EXPECT_EQ(databaseSize(header()).value_or(0), 300U);
}

TEST_F(ReceivedFiles, InterruptedTransferAndStatesBeforeTheSnapshotAreRemoved) {
  ASSERT_FALSE(fs::replaceFile(disk_, "arriving.db", "interrupted"));
  StateFiles files(disk_, log_, {});
  EXPECT_EQ(*disk_.names(), std::vector<std::string>());
  store(files, 10);
  store(files, 20);
  ASSERT_FALSE(log_->applySnapshot(*messageAt(20).snapshot));
  store(files, 30);
  EXPECT_FALSE(*files.open(messageAt(10).snapshot->metadata));
  EXPECT_TRUE(*files.open(messageAt(20).snapshot->metadata));
}

TEST_F(ReceivedFiles, FinishedTransferReleasesItsFileAndLeavesTheNextTransferAlone) {
  StateFiles files(disk_, log_, {});
  auto first = *files.receive(messageAt(10));
  ASSERT_FALSE(first->finish());
  EXPECT_FALSE(files.open(messageAt(10).snapshot->metadata).error());
  const auto second = *files.receive(messageAt(20));
  first.reset();
  EXPECT_FALSE(second->finish());
}

TEST_F(ReceivedFiles, FailedCreateOrRenameIsReportedAndLeavesNoFile) {
  for (const std::size_t call : {0U, 3U}) {  // the calls between them are sync and names
    fs::FlakyDisk disk(call);
    StateFiles files(disk, log_, {});
    files.makesItsOwn();
    disk.arm();
    {
      const auto arriving = files.receive(messageAt(10));
      EXPECT_EQ(arriving ? (*arriving)->finish() : arriving.error(), std::errc::io_error);
    }
    EXPECT_EQ(*disk.names(), std::vector<std::string>());
  }
}
#endif

}  // namespace
}  // namespace server
