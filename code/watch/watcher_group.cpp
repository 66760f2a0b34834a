// Tested by watch/watcher_group_test.cpp.
#include "watch/watcher_group.hpp"

#include <algorithm>

namespace watch {
namespace {

// Returns the prefix that all keys of a range share. It is empty for an unbounded range.
std::string beginningOf(const mvcc::KeyRange& keys) {
  const auto& [key, end] = keys;
  if (end.empty()) return key;
  if (end == std::string(1, '\0')) return {};
  return {key.begin(), std::ranges::mismatch(key, end).in1};
}

}  // namespace

void WatcherGroup::add(Watcher* watcher) {
  const std::string beginning = beginningOf(watcher->keys);
  filed_[beginning].insert(watcher);
  ++lengths_[beginning.size()];
}

bool WatcherGroup::erase(Watcher* watcher) {
  const auto file = filed_.find(beginningOf(watcher->keys));
  if (file == filed_.end() || file->second.erase(watcher) == 0) return false;
  if (--lengths_[file->first.size()] == 0) lengths_.erase(file->first.size());
  if (file->second.empty()) filed_.erase(file);
  return true;
}

std::vector<Watcher*> WatcherGroup::of(std::string_view key) const {
  std::vector<Watcher*> found;
  for (const auto& [length, count] : lengths_) {
    if (length > key.size()) break;
    const auto file = filed_.find(key.substr(0, length));
    if (file == filed_.end()) continue;
    for (Watcher* each : file->second) {
      if (each->keys.has(key)) found.push_back(each);
    }
  }
  return found;
}

std::vector<Watcher*> WatcherGroup::all() const {
  std::vector<Watcher*> found;
  for (const auto& [beginning, some] : filed_) {
    found.insert(found.end(), some.begin(), some.end());
  }
  return found;
}

}  // namespace watch
