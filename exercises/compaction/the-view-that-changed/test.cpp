// The view that changed: tests of copies of a Store.
#include <gtest/gtest.h>

#include <string>

#include "mvcc/store.hpp"

namespace mvcc {
namespace {

constexpr std::size_t kNoLimit = SIZE_MAX;

// Takes a view of a store with `keys` keys, and then creates one more key in the store.
void expectUnchangedView(std::size_t keys) {
  const KeyRange all = {.key = "key", .end = "kez"};
  Store store;
  for (std::size_t i = 0; i < keys; ++i) store.put("key" + std::to_string(i), "old");
  const Store view = store;
  store.put("key5-new", "new");
  EXPECT_EQ(store.countIndexed(all, kNoLimit), keys + 1) << "the store has the new key";
  EXPECT_EQ(view.countIndexed(all, kNoLimit), keys)
      << "a view must not see a key that was created after the view was taken";
}

TEST(View, OfASmallIndexIgnoresLaterWrites) {
  expectUnchangedView(30);
}

TEST(View, OfALargeIndexIgnoresLaterWrites) {
  expectUnchangedView(1000);
  expectUnchangedView(5000);
}

TEST(View, IgnoresAWriteThatSplitsANode) {
  Store store;
  for (std::size_t keys = 0; keys < 200; ++keys) {
    const Store view = store;
    store.put("key" + std::to_string(keys), "new");
    ASSERT_EQ(view.countIndexed({.key = "key", .end = "kez"}, kNoLimit), keys)
        << "a view must keep exactly its keys, even if the write finds a full node";
  }
}

}  // namespace
}  // namespace mvcc
