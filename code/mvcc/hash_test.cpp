// Tests that the store computes the same hash as etcd for the same history.
#include <gtest/gtest.h>

#include <sstream>

#include "mvcc/hashes_test.hpp"
#include "mvcc/store.hpp"

namespace mvcc {
namespace {

// INV-MVCC-4
TEST(Hash, MatchesTheHashesRecordedFromEtcd) {
  Store store;
  std::istringstream lines{std::string(kHistory)};
  std::string line;
  int compared = 0;
  while (std::getline(lines, line)) {
    std::istringstream words(line);
    std::string what;
    std::string first;
    std::string second;
    words >> what >> first >> second;
    if (what == "put") store.put(first, second);
    if (what == "del") store.deleteRange({.key = first, .end = second});
    if (what == "compact") {
      ASSERT_FALSE(store.compact(std::stoll(first))) << line;
    }
    if (what != "hashkv") continue;
    EXPECT_EQ(std::to_string(*store.hashByRev(std::stoll(first))), second)
        << "the hash must cover the same records as etcd's hash: " << line;
    ++compared;
  }
  EXPECT_GT(compared, 10);
}

// INV-MVCC-4
TEST(Hash, DoesNotDependOnWhenTheCompactionRan) {
  Store early;
  Store late;
  for (Store* store : {&early, &late}) {
    store->put("a", "1");
    store->put("b", "1");
    store->put("a", "2");
    if (store == &early) {
      ASSERT_FALSE(store->compact(4));
    }
    store->deleteRange({.key = "b"});
    store->put("c", "1");
  }
  EXPECT_NE(*early.hashByRev(), *late.hashByRev())
      << "the uncompacted store still has older revisions";
  ASSERT_FALSE(late.compact(4));
  EXPECT_EQ(*early.hashByRev(), *late.hashByRev());
}

TEST(Hash, RejectsCompactedAndFutureRevisions) {
  Store store;
  for (const char* value : {"1", "2", "3"}) store.put("a", value);
  ASSERT_FALSE(store.compact(3));
  EXPECT_EQ(store.hashByRev(2).error(), Errc::Compacted);
  EXPECT_EQ(store.hashByRev(5).error(), Errc::FutureRev);
  EXPECT_EQ(*store.hashByRev(0), *store.hashByRev(4));
}

}  // namespace
}  // namespace mvcc
