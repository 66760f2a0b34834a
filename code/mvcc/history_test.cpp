// Runs random histories and compares the store with the naive model, Copies, at every
// revision that is still readable.
#include <gtest/gtest.h>

#include <tuple>

#include "base/random.hpp"
#include "mvcc/copies.hpp"
#include "mvcc/store.hpp"

namespace mvcc {
namespace {

const KeyRange kEverything{.key = "", .end = std::string(1, '\0')};

Copies::Values valuesOf(const std::vector<KeyValue>& kvs) {
  Copies::Values values;
  for (const KeyValue& kv : kvs) values[kv.key] = std::string(kv.value);
  return values;
}

void compareAll(const Store& store, const Copies& copies) {
  ASSERT_EQ(store.currentRev(), copies.currentRev());
  for (std::int64_t at = 1; at <= copies.currentRev(); ++at) {
    const auto found = store.range(kEverything, at);
    if (at < store.compactRev()) {
      ASSERT_EQ(found.error(), Errc::Compacted) << "at revision " << at;
    } else {
      ASSERT_TRUE(found) << "at revision " << at;
      ASSERT_EQ(valuesOf(*found), copies.at(at)) << "at revision " << at;
    }
  }
}

// INV-MVCC-1, INV-MVCC-2
TEST(History, MatchesTheNaiveModelAtEveryRevision) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::Random random(seed);
    const auto key = [&] {
      return std::string(1, static_cast<char>('a' + random.below(6)));
    };
    Store store;
    Copies copies;
    for (int step = 0; step < 60; ++step) {
      const std::uint32_t what = random.below(10);
      if (what < 6) {
        const std::string at = key();
        const std::string value = std::to_string(step);
        store.put(at, value);
        copies.put(at, value);
      } else if (what < 9) {
        std::string from = key();
        std::string to = key();
        if (to <= from) to = from + "a";
        store.deleteRange({.key = from, .end = to});
        copies.deleteRange(from, to);
      } else {
        const auto all = static_cast<std::uint32_t>(store.currentRev());
        std::ignore = store.compact(1 + random.below(all));  // may be compacted already
      }
    }
    ASSERT_NO_FATAL_FAILURE(compareAll(store, copies));
  }
}

}  // namespace
}  // namespace mvcc
