// Tests a disk that fills up at each operation in turn, in the middle of a write.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>

#include "fs/memory_disk.hpp"
#include "server/examples/alone.hpp"
#include "server/examples/notes.hpp"

namespace server {
namespace {

constexpr Limits kSmallFiles = {
    .snapshotCount = 5, .catchUpEntries = 2, .segmentSize = 2048};
constexpr int kEnough = 1'000'000;
constexpr std::uint64_t kSector = 512;

// The number of writes and file creations that still succeed.
struct Room {
  int left = kEnough;
  bool isFull() { return left == 0 || left-- == 0; }
};

class Filling final : public fs::File {
 public:
  Filling(fs::FilePtr file, Room& room) : file_(std::move(file)), room_(room) {}

  Result<std::uint64_t> size() const override { return file_->size(); }
  Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return file_->read(at, most);
  }
  Error write(std::uint64_t at, std::string_view bytes) override {
    if (!room_.isFull()) return file_->write(at, bytes);
    const std::uint64_t end = (at + bytes.size()) / kSector * kSector;
    if (end > at) std::ignore = file_->write(at, bytes.substr(0, end - at));
    return make_error_code(std::errc::no_space_on_device);
  }
  Error resize(std::uint64_t to) override {
    const bool isCut = to <= *file_->size();
    if (isCut || !room_.isFull()) return file_->resize(to);
    return make_error_code(std::errc::no_space_on_device);
  }
  Error sync() override { return file_->sync(); }

 private:
  fs::FilePtr file_;
  Room& room_;
};

class FullDisk final : public fs::Directory {
 public:
  FullDisk(fs::MemoryDisk& disk, Room& room) : disk_(disk), room_(room) {}

  Result<std::vector<std::string>> names() const override { return disk_.names(); }
  Result<fs::FilePtr> open(const std::string& name) override {
    return filling(disk_.open(name));
  }
  Result<fs::FilePtr> create(const std::string& name) override {
    if (room_.isFull()) return make_error_code(std::errc::no_space_on_device);
    return filling(disk_.create(name));
  }
  Error rename(const std::string& from, const std::string& to) override {
    return disk_.rename(from, to);
  }
  Error remove(const std::string& name) override { return disk_.remove(name); }
  Error sync() override { return disk_.sync(); }

 private:
  Result<fs::FilePtr> filling(Result<fs::FilePtr> file) {
    if (!file) return file;
    return fs::FilePtr(std::make_unique<Filling>(*std::move(file), room_));
  }

  fs::MemoryDisk& disk_;
  Room& room_;
};

// Adds up to thirty notes until the disk is full. Returns the acknowledged notes.
std::string fill(fs::Directory& disk) {
  Notes notes;
  auto member = Member::open(disk, 1, notes, kSmallFiles);
  if (!member) {
    EXPECT_EQ(member.error(), std::errc::no_space_on_device);
    return {};
  }
  Alone alone(*std::move(member));
  std::string acknowledged;
  Error error = alone.start();
  for (std::size_t i = 0; i < 30 && !error; ++i) {
    const std::string note = std::to_string(i) + std::string(i % 3 * 300, '.');
    error = alone.add(note);
    if (!error) acknowledged += note + "\n";
  }
  EXPECT_TRUE(!error || error == std::errc::no_space_on_device) << error.message();
  return acknowledged;
}

// etcd#3591, etcd#4220. INV-THREE_PROCESSES-1
TEST(FullDisk, LosesNoAcknowledgedWrite) {
  int changes = kEnough;
  for (int room = 0; room < changes && !testing::Test::HasFailure(); ++room) {
    fs::MemoryDisk disk;
    Room left = {.left = room};
    FullDisk full(disk, left);
    const std::string acknowledged = fill(full);
    if (left.left > 0) changes = room;  // the disk never filled up
    Notes notes;
    auto again = Member::open(disk, 1, notes, kSmallFiles);
    ASSERT_TRUE(again) << again.error().message() << " after " << room << " changes";
    ASSERT_FALSE(Alone(*std::move(again)).start());
    EXPECT_TRUE(notes.save().starts_with(acknowledged)) << "after " << room << " changes";
  }
  EXPECT_GT(changes, 50);
  EXPECT_LT(changes, kEnough);
}

}  // namespace
}  // namespace server
