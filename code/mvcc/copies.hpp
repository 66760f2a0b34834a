// Copies: a naive store that copies all keys at each change. It is too expensive to use,
// but obviously correct, so it defines what a read at an earlier revision must return.
//
// Tested by mvcc/history_test.cpp, which compares the real store with it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace mvcc {

/// Holds a complete copy of all keys and values for each revision.
class Copies {
 public:
  using Values = std::map<std::string, std::string>;  ///< A map from keys to values.

  /// Sets the value of `key` in a new revision.
  void put(const std::string& key, const std::string& value) {
    Values next = past_.back();
    next[key] = value;
    past_.push_back(next);
  }

  /// Deletes the keys in [key, end), and adds a revision if any key was deleted.
  void deleteRange(const std::string& key, const std::string& end) {
    Values next = past_.back();
    next.erase(next.lower_bound(key), next.lower_bound(end));
    if (next != past_.back()) past_.push_back(next);
  }

  /// Returns the keys and values at `revision`.
  const Values& at(std::int64_t revision) const {
    return past_.at(static_cast<std::size_t>(revision));
  }

  /// Returns the latest revision.
  std::int64_t currentRev() const { return static_cast<std::int64_t>(past_.size()) - 1; }

  /// Returns the total number of key-value pairs in all revisions.
  std::size_t size() const {
    std::size_t pairs = 0;
    for (const Values& values : past_) pairs += values.size();
    return pairs;
  }

 private:
  std::vector<Values> past_{2};  // revision 1 is empty; revision 0 is never read
};

}  // namespace mvcc
