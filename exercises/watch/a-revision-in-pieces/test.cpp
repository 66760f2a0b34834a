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

// Tests added in release 1.5.0.
namespace {

// Returns events of the given sizes in bytes. Those of 200 bytes have a previous value.
std::vector<etcdserverpb::Event> eventsOf(const std::vector<std::size_t>& sizes) {
  std::vector<etcdserverpb::Event> events;
  for (const std::size_t bytes : sizes) {
    etcdserverpb::Event& event = events.emplace_back();
    event.kv.value = std::string((bytes == 200 ? 100 : bytes) - 64, 'x');
    if (bytes == 200) event.prevKv = event.kv;
  }
  return events;
}

// Splits one response for each watcher, with room for 300 bytes of events in a fragment.
std::string split(const std::vector<std::size_t>& sizes, int watchers = 1) {
  watch::Outbox outbox({.fragment = 364});
  for (int id = 0; id < watchers; ++id) {
    outbox.add({.id = id, .wantsFragments = true}, 2, eventsOf(sizes));
  }
  std::string words;
  for (const auto& response : outbox.take()) {
    for (const auto& event : response.events) {
      words += std::to_string(watch::bytesOf({event})) + " ";
    }
    words += response.fragment ? "... " : "; ";
  }
  return words;
}

// INV-WATCH-1
TEST(Fragments, LeaveEarlierResponsesUnchanged) {
  EXPECT_EQ(split({70}, 2), "70 ; 70 ; ") << "each watcher must get its own response";
  EXPECT_EQ(split({250, 70}, 2), "250 ... 70 ; 250 ... 70 ; ")
      << "cut must not change the responses that are already in `out`";
}

// INV-WATCH-1
TEST(Fragments, FollowTheRulesForAnyFourEvents) {
  constexpr std::size_t kSizes[] = {0, 64, 100, 101, 200, 500};  // 0 is no event
  for (unsigned choice = 1; choice < 6 * 6 * 6 * 6; ++choice) {
    std::vector<std::size_t> sizes, sent;
    for (unsigned rest = choice; rest > 0; rest /= 6) sizes.push_back(kSizes[rest % 6]);
    if (std::erase(sizes, 0U) > 0) continue;
    SCOPED_TRACE("events of " + testing::PrintToString(sizes) +
                 " bytes, with room for 300 in a fragment, became " + split(sizes));
    watch::Outbox outbox({.fragment = 364});
    outbox.add({.id = 9, .wantsFragments = true}, 2, eventsOf(sizes));
    for (const auto& part : outbox.take()) {
      for (const auto& event : part.events) sent.push_back(watch::bytesOf({event}));
      const std::size_t bytes = watch::bytesOf(part.events);
      ASSERT_GT(bytes, 0U) << "a fragment must have an event";
      ASSERT_TRUE(bytes <= 300 || part.events.size() == 1) << "a fragment is too large";
      ASSERT_EQ(part.fragment, sent.size() < sizes.size())
          << "all fragments but the last must have `fragment` set";
      ASSERT_TRUE(!part.fragment || bytes + sizes[sent.size()] > 300)
          << "a fragment must take as many events as fit";
      ASSERT_TRUE(part.watchId == 9 && part.header.revision == 2)
          << "every fragment must keep the other fields";
    }
    ASSERT_EQ(sent, sizes) << "every event must be sent once, in order";
  }
}

}  // namespace
