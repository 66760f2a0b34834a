// Tests that the target of a conversion appears completely or not at all.
#include "etcdserver/convert/new_directory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "fs/folder_test.hpp"

namespace etcdserver::convert {
namespace {

using std::filesystem::exists;
using testing::HasSubstr;

class ConvertNewDirectory : public testing::Test {
 protected:
  std::string at(const std::string& name) const { return folder_.path() + "/" + name; }

  std::string objectionTo(const std::string& target) const {
    return NewDirectory("--data-dir", at(target))
        .check({at("source")})
        .value_or(Problem())
        .cause;
  }

 private:
  fs::TestFolder folder_;
};

TEST_F(ConvertNewDirectory, AppearsOnlyWhenItIsPublished) {
  NewDirectory target("--data-dir", at("parent/new/"));
  const auto inner = target.open("member/snap");
  ASSERT_TRUE(inner);
  ASSERT_TRUE((*inner)->create("db"));
  EXPECT_FALSE(exists(at("parent/new")));
  ASSERT_FALSE(target.publish());
  EXPECT_TRUE(exists(at("parent/new/member/snap/db")));
  EXPECT_FALSE(exists(at("parent/new.converting")));
  for (const char* name : {"parent/new", "parent/new/member", "parent/new/member/snap"}) {
    EXPECT_EQ(std::filesystem::status(at(name)).permissions(),
              std::filesystem::perms::owner_all);
  }
}

TEST_F(ConvertNewDirectory, IsDeletedUnlessItIsPublished) {
  ASSERT_TRUE(NewDirectory("--data-dir", at("new")).open("member"));
  EXPECT_TRUE(std::filesystem::is_empty(at("")));
}

TEST_F(ConvertNewDirectory, ReplacesAnEmptyDirectoryButNotOneThatHasReceivedAFile) {
  std::filesystem::create_directory(at("new"));
  EXPECT_EQ(objectionTo("new"), "");
  NewDirectory target("--data-dir", at("new"));
  ASSERT_TRUE(target.open());
  std::ofstream(at("new/file")) << "late";
  EXPECT_TRUE(target.publish());
  ASSERT_TRUE(std::filesystem::remove(at("new/file")));
  EXPECT_FALSE(target.publish());
}

TEST_F(ConvertNewDirectory, LeavesTheFilesOfAnotherConversionAlone) {
  std::filesystem::create_directory(at("new.converting"));
  EXPECT_THAT(objectionTo("new"), HasSubstr("another conversion has not finished"));
  EXPECT_EQ(NewDirectory("--data-dir", at("new")).open().error(), std::errc::file_exists);
  EXPECT_TRUE(exists(at("new.converting")));
}

TEST_F(ConvertNewDirectory, RejectsTargetsThatOverlapTheSourceOrAreInUse) {
  std::filesystem::create_directories(at("source"));
  std::filesystem::create_directories(at("full/file"));
  std::filesystem::create_directory_symlink(at("source"), at("link"));
  std::ofstream(at("file")) << "text";
  EXPECT_THAT(objectionTo("source"), HasSubstr("is inside"));
  EXPECT_THAT(objectionTo("full/../source/new"), HasSubstr("is inside"));
  EXPECT_THAT(objectionTo("link/new"), HasSubstr("is inside"));
  EXPECT_THAT(objectionTo(""), HasSubstr("contains"));
  EXPECT_THAT(objectionTo("full"), HasSubstr("is not empty: it contains "));
  EXPECT_THAT(objectionTo("file"), HasSubstr("Not a directory"));
  EXPECT_EQ(objectionTo("source2"), "");
}

}  // namespace
}  // namespace etcdserver::convert
