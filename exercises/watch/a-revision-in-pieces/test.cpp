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

TEST(Fragments, CountTheSizeOfEachEvent) {
  EXPECT_EQ(split({100, 100, 100}), "100 100 100 ; ") << "300 bytes fit exactly";
  EXPECT_EQ(split({150, 151}), "150 ... 151 ; ") << "301 bytes do not fit";
  EXPECT_EQ(split({200, 200}), "200 ... 200 ; ") << "an event's prevKv counts too";
  EXPECT_EQ(split({70, 250, 80, 90, 130}), "70 ... 250 ... 80 90 130 ; ")
      << "each fragment takes, in order, the events that fit into 300 bytes";
}

TEST(Fragments, HoldAnOversizedEventAlone) {
  EXPECT_EQ(split({500}), "500 ; ") << "a single event is never split or dropped";
  EXPECT_EQ(split({70, 500, 80, 90, 500}), "70 ... 500 ... 80 90 ... 500 ; ")
      << "an event above the limit shares its fragment with no other event";
}

// INV-WATCH-1
TEST(Fragments, LeaveEarlierResponsesUnchanged) {
  EXPECT_EQ(split({70}, 2), "70 ; 70 ; ") << "each watcher must get its own response";
  EXPECT_EQ(split({250, 70}, 2), "250 ... 70 ; 250 ... 70 ; ")
      << "cut must not change the responses that are already in `out`";
}

}  // namespace
