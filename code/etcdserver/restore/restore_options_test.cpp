// Tests the flags that `snapshot restore` shares with etcdutl.
#include "etcdserver/restore/restore_options.hpp"

#include <gmock/gmock.h>

#include <sstream>

namespace etcdserver {
namespace {

// Returns the options of a command line, and stores its remaining words in `rest`.
RestoreOptions restoreOptionsOf(const std::string& line, std::string* rest = nullptr) {
  std::istringstream in(line);
  std::vector<std::string> words;
  for (std::string word; in >> word;) words.push_back(word);
  std::vector<char*> arguments;
  arguments.reserve(words.size());
  for (std::string& word : words) arguments.push_back(word.data());
  RestoreOptions options = takeRestoreOptions(arguments);
  for (const char* word : arguments) {
    if (rest != nullptr) *rest += std::string(word) + ' ';
  }
  return options;
}

TEST(RestoreOptions, AreRemovedFromTheFlagsOfTheMember) {
  std::string rest;
  const RestoreOptions options = restoreOptionsOf(
      "db --bump-revision 1000 --name mark-compacted -mark-compacted --skip-hash-check=T",
      &rest);
  EXPECT_EQ(options.error, "");
  EXPECT_EQ(options.bumpRevision, 1000U);
  EXPECT_TRUE(options.markCompacted && options.skipHashCheck);
  EXPECT_EQ(rest, "db --name mark-compacted ");
  EXPECT_EQ(restoreOptionsOf("--mark-compacted --bump-revision=1_000").bumpRevision,
            1000U);
  EXPECT_EQ(restoreOptionsOf("--bump-revision=0 --mark-compacted=false").error, "");
}

TEST(RestoreOptions, BumpAndMarkNeedEachOther) {
  for (const char* line :
       {"--bump-revision 1", "--mark-compacted", "--bump-revision 0 --mark-compacted",
        "--bump-revision 1 --mark-compacted=false"}) {
    EXPECT_THAT(restoreOptionsOf(line).error, testing::HasSubstr("need each other"));
  }
}

TEST(RestoreOptions, RejectInvalidValues) {
  for (const std::string value :
       {"", "=", " -1", "=1e9", "=1k", "=18446744073709551616"}) {
    EXPECT_THAT(restoreOptionsOf("--mark-compacted --bump-revision" + value).error,
                testing::StartsWith("invalid --bump-revision"));
  }
  EXPECT_NE(restoreOptionsOf("--skip-hash-check=yes").error, "");
}

}  // namespace
}  // namespace etcdserver
