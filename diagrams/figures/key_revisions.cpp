// Records what a read of two keys returns at every revision, and which records remain,
// after a compaction at every revision.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "mvcc/store.hpp"
#include "recording.hpp"

namespace {

using figures::Json;

// A put, or a deletion if the value is empty.
struct Change {
  std::string key;
  std::string value = {};
};

// The writes of examples/mvcc.cpp.
const std::vector<Change> kChanges = {{"colour", "blue"}, {"size", "small"},
                                      {"colour", "red"},  {"size", "large"},
                                      {"colour"},         {"size", "huge"}};
const mvcc::KeyRange kAllKeys{.key = "a", .end = "z"};

// A store after kChanges. Store does not list its records, so `index` gets the same
// changes, and KeyIndex::compact reports which records a compaction removes.
struct History {
  History() {
    for (const auto& [key, value] : kChanges) {
      if (value.empty()) {
        store.deleteRange({.key = key});
      } else {
        store.put(key, value);
      }
      index[key].add({.revision = {store.currentRev()}, .isTombstone = value.empty()});
      revisions.push_back(store.currentRev());
    }
  }

  mvcc::Store store;
  std::map<std::string, mvcc::KeyIndex> index;
  std::vector<std::int64_t> revisions;  // of kChanges
};

// `until` is the last revision at which a read returns the record.
std::vector<Json> recordsOf(const History& history) {
  std::vector<Json> records;
  for (std::size_t i = 0; i < kChanges.size(); ++i) {
    const auto& [key, value] = kChanges[i];
    const std::int64_t revision = history.revisions[i];
    std::int64_t until = revision;
    for (std::int64_t at = revision; at <= history.store.currentRev(); ++at) {
      const auto found = history.store.range({.key = key}, at);
      if (!found->empty() && found->front().modRevision == revision) until = at;
    }
    records.push_back(Json::object(
        {{"key", key}, {"value", value}, {"revision", revision}, {"until", until}}));
  }
  return records;
}

// Records are identified by their revisions. A `compactAt` of 0 means no compaction.
Json stateAt(int readAt, int compactAt) {
  History history;
  std::vector<std::int64_t> removed;
  if (compactAt > 0) {
    const base::Error error = history.store.compact(compactAt);
    for (auto& [key, changes] : history.index) {
      for (const auto& at : changes.compact(compactAt))
        removed.push_back(at.revision.main);
    }
    RAFT_CHECK(!error && history.store.size() + removed.size() == kChanges.size(),
               "the store removes as many records as the index");
  }
  std::ranges::sort(removed);
  const auto result = history.store.range(kAllKeys, readAt);
  std::vector<std::int64_t> found;
  if (result) {
    for (const mvcc::KeyValue& kv : *result) found.push_back(kv.modRevision);
  }
  return Json::object({{"removed", removed},
                       {"found", found},
                       {"error", result ? "" : result.error().message()}});
}

}  // namespace

int main() {
  const History history;
  const auto last = static_cast<int>(history.store.currentRev());
  std::vector<int> compactions = figures::fromTo(1, last);
  compactions.front() = 0;
  figures::record({{"read", figures::fromTo(1, last), 5}, {"compact", compactions, 5}},
                  Json::object({{"currentRev", last}, {"records", recordsOf(history)}}),
                  [](const figures::Position& at) { return stateAt(at[0], at[1]); });
}
