// Split a response into fragments: one write deletes five keys. Each event has 65 bytes.
#include <gtest/gtest.h>

#include "watch/watched_test.hpp"

namespace {

std::string fragmentsOf(std::size_t bytes) {
  watch::test::Watched store({.fragment = bytes});
  for (const char* key : {"a", "b", "c", "d", "e"}) store.put(key, "");
  store.watch({.key = "a", .rangeEnd = "z", .fragment = true});
  store.erase({"a", "z"});
  return store.read();
}

// INV-WATCH-1
TEST(Fragments, HaveAsManyEventsAsFit) {
  EXPECT_EQ(fragmentsOf(194), "0: -a@7 -b@7 ...; 0: -c@7 -d@7 ...; 0: -e@7; ")
      << "a response above the limit must be split into fragments of two events";
  EXPECT_EQ(fragmentsOf(1000), "0: -a@7 -b@7 -c@7 -d@7 -e@7; ")
      << "a response that fits is not a fragment";
  EXPECT_EQ(fragmentsOf(193),
            "0: -a@7 ...; 0: -b@7 ...; 0: -c@7 ...; 0: -d@7 ...; 0: -e@7; ")
      << "every fragment counts kOfNumbers, so two events need 194 bytes";
}

TEST(Fragments, HaveOneEventAtLeast) {
  EXPECT_EQ(fragmentsOf(1),
            "0: -a@7 ...; 0: -b@7 ...; 0: -c@7 ...; 0: -d@7 ...; 0: -e@7; ")
      << "each fragment must have one event, even if the event exceeds the limit";
}

TEST(Fragments, KeepTheOtherFields) {
  watch::test::Watched store({.fragment = 1});
  for (const char* key : {"a", "b"}) store.put(key, "");
  store.watch({.key = "a", .rangeEnd = "z", .watchId = 9, .fragment = true});
  store.erase({"a", "z"});
  for (const auto& fragment : store.watchable.take(store.kv, 1)) {
    EXPECT_EQ(fragment.watchId, 9) << "every fragment must keep the watch ID";
    EXPECT_EQ(fragment.header.revision, 4) << "every fragment must keep the header";
  }
}

}  // namespace
