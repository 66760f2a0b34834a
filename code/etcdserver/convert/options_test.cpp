// Tests the command line of the conversion.
#include "etcdserver/convert/options.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace etcdserver::convert {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

TEST(ConvertOptions, AcceptsGosSpellingsOfAFlag) {
  Options options;
  ASSERT_FALSE(
      parseOptions({"to-etcd", "old", "-data-dir", "new", "--wal-dir=a=b"}, options));
  EXPECT_EQ(options.direction, Direction::ToEtcd);
  EXPECT_EQ(options.source, "old");
  EXPECT_EQ(options.dataDir, "new");
  EXPECT_EQ(options.walDir, "a=b");
}

TEST(ConvertOptions, RejectsIncompleteCommands) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{}, "expected from-etcd or to-etcd"},
      {{"sideways", "old"}, "expected from-etcd or to-etcd"},
      {{"from-etcd"}, "expected a data directory"},
      {{"from-etcd", "--data-dir", "new"}, "expected a data directory"},
      {{"from-etcd", "old"}, "needs --data-dir"},
      {{"from-etcd", "old", "new"}, "does not accept new"},
      {{"from-etcd", "old", "--data-dir"}, "--data-dir needs a value"},
      {{"from-etcd", "old", "--wal-dir", "--data-dir=new"}, "--wal-dir needs a value"},
      {{"to-etcd", "old", "--data-dir=new", "--name=a"}, "does not accept --name"}};
  for (const auto& [words, cause] : cases) {
    Options options;
    EXPECT_THAT(parseOptions(words, options).value_or(Problem()).cause, HasSubstr(cause));
  }
}

TEST(ConvertOptions, EachCommandHasItsOwnHelp) {
  EXPECT_EQ(helpFor({}), "");
  EXPECT_EQ(helpFor({"to-etcd", "old"}), "");
  EXPECT_THAT(helpFor({"-h"}), StartsWith("Usage: raftetcd convert COMMAND"));
  EXPECT_THAT(helpFor({"to-etcd", "--help"}), StartsWith("Usage: raftetcd convert to-"));
  EXPECT_THAT(helpFor({"from-etcd", "old", "-help"}),
              StartsWith("Usage: raftetcd convert from-"));
}

}  // namespace
}  // namespace etcdserver::convert
