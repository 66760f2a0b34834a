// Snapshot files, and what happens after the state machine or the disk has failed.
#include "raftembed/adapter.hpp"

#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"
#include "raftembed/replicas_test.hpp"

namespace raftembed::test {
namespace {

// A file whose reads and writes fail beyond its first 100,000 bytes.
class FailingFile final : public fs::File {
 public:
  explicit FailingFile(fs::File& file) : file_(file) {}
  base::Result<std::uint64_t> size() const override { return file_.size(); }
  base::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    if (at > kGoodBytes) return std::make_error_code(std::errc::io_error);
    return file_.read(at, most);
  }
  base::Error write(std::uint64_t at, std::string_view bytes) override {
    if (at > kGoodBytes) return std::make_error_code(std::errc::no_space_on_device);
    return file_.write(at, bytes);
  }
  base::Error resize(std::uint64_t size) override { return file_.resize(size); }
  base::Error sync() override { return file_.sync(); }

 private:
  static constexpr std::uint64_t kGoodBytes = 100'000;
  fs::File& file_;
};

class AdaptedJournal : public testing::Test {
 protected:
  void apply(const std::string& command) {
    adapter_.apply({.data = encode({1, 1, command})});
  }

  fs::MemoryDisk disk_;
  const fs::FilePtr file_ = *disk_.create("state");
  Journal journal_;
  Adapter adapter_{journal_, [](const Entry&, const std::string&) {}};
};

TEST_F(AdaptedJournal, WritesTheStoredBytesOfFormatOneAsOfTheCapture) {
  apply("abc");
  const snap::WriteState write = adapter_.saveFile();
  apply("later");
  ASSERT_FALSE(write(*file_));
  EXPECT_EQ(*file_->read(0, 100), "raftembed snapshot 1\nabc");
  EXPECT_EQ(adapter_.stateBytes(), 24U);
}

TEST_F(AdaptedJournal, ReadsTheStoredBytesOfFormatOneButNoOtherFormat) {
  ASSERT_FALSE(file_->write(0, "raftembed snapshot 1\nabc"));
  ASSERT_FALSE(adapter_.restoreFile(*file_));
  ASSERT_FALSE(file_->write(0, "raftembed snapshot 2\nxyz"));
  EXPECT_TRUE(adapter_.restoreFile(*file_));
  EXPECT_THAT(adapter_.failure(), HasSubstr("unknown format"));
  EXPECT_EQ(journal_.text(), "abc");
}

TEST_F(AdaptedJournal, StreamsAStateOfManyBuffers) {
  std::string state;
  for (int i = 0; i < 300'000; ++i) state += static_cast<char>(255 - i % 251);
  apply(state);
  ASSERT_FALSE(adapter_.saveFile()(*file_));
  apply("later");
  ASSERT_FALSE(adapter_.restoreFile(*file_));
  EXPECT_TRUE(journal_.text() == state);
}

TEST_F(AdaptedJournal, ReportsADiskErrorThatTheStateMachineCannotSee) {
  apply(std::string(300'000, 'x'));
  FailingFile failing(*file_);
  EXPECT_EQ(adapter_.saveFile()(failing), std::errc::no_space_on_device);
  ASSERT_FALSE(adapter_.saveFile()(*file_));
  EXPECT_EQ(adapter_.restoreFile(failing), std::errc::io_error);
  EXPECT_EQ(adapter_.failure(), "");
}

TEST_F(AdaptedJournal, NeitherAppliesNorSavesAfterAnEntryOfAnotherFormat) {
  adapter_.apply({.index = 7, .data = "embed.2 and more than sixteen bytes"});
  apply("skipped");
  EXPECT_EQ(journal_.text(), "");
  EXPECT_TRUE(adapter_.saveFile()(*file_));
  EXPECT_THAT(adapter_.failure(), HasSubstr("log entry 7 has an unknown format"));
}

TEST_F(AdaptedJournal, RejectsAnotherProgramsSnapshot) {
  adapter_.restore("the keys of raftkv");
  EXPECT_THAT(adapter_.failure(), HasSubstr("unknown format"));
}

}  // namespace
}  // namespace raftembed::test
