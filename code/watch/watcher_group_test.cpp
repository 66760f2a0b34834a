// Tests the search for the watchers of a key.
#include "watch/watcher_group.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace watch {
namespace {

// INV-WATCH-1
TEST(WatcherGroup, FindsAsManyWatchersAsALinearScan) {
  using namespace std::string_literals;
  const std::vector<std::string> keys = {"\0"s, "\0a"s, "a", "a/",   "a/b",     "a/c",
                                         "a0",  "ab",   "b", "\xff", "\xff\xff"};
  std::vector<Watcher> watchers;
  for (const std::string& key : keys) {
    watchers.push_back({.id = std::ssize(watchers), .keys = {key}});
    for (const std::string& end : keys) {
      watchers.push_back({.id = std::ssize(watchers), .keys = {key, end}});
    }
  }
  WatcherGroup group;
  for (Watcher& each : watchers) group.add(&each);
  for (auto first = watchers.begin(); first != watchers.end(); ++first) {
    for (const std::string& key : keys) {
      const auto has = [&](const Watcher& each) { return each.keys.has(key); };
      ASSERT_EQ(std::ssize(group.of(key)), std::count_if(first, watchers.end(), has));
    }
    ASSERT_TRUE(group.erase(&*first));
    ASSERT_FALSE(group.erase(&*first));
  }
  EXPECT_TRUE(group.isEmpty());
}

}  // namespace
}  // namespace watch
