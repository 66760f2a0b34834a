// KeyHeads: four bytes of each key of a tree node, stored side by side.
//
//   keys    /pods/db-0   /pods/web-1   /pods/web-2
//   prefix  /pods/
//   heads   db-0         web-          web-
//
// A key's bytes are on the heap, so each comparison of a binary search is likely to miss
// the processor's cache. A search of the heads reads only the node, and usually leaves
// one key to compare.
//
// Invariant: every key starts with the prefix. A key's head is its next four bytes,
// padded with zeros, so a smaller key never has a larger head.
//
// Tested by mvcc/tree_index_test.cpp.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace mvcc {

/// Narrows the search in a sorted list of at most `kMaxKeys` keys. The owner of the list
/// reports each change, and passes a function `keyAt` that returns the key at a position.
template <std::size_t kMaxKeys>
class KeyHeads {
 public:
  /// Replaces all heads with the heads of a list of `count` keys.
  template <class KeyAt>
  void assign(std::ptrdiff_t count, const KeyAt& keyAt) {
    count_ = count;
    if (count == 0) return;
    const std::string_view first = keyAt(0);
    prefix_ =
        std::string(first.begin(), std::ranges::mismatch(first, keyAt(count - 1)).in1);
    for (std::ptrdiff_t i = 0; i < count; ++i) heads_.begin()[i] = headOf(keyAt(i));
  }

  /// Records that the list has a new key at `position`.
  template <class KeyAt>
  void insert(std::ptrdiff_t position, const KeyAt& keyAt) {
    const std::string_view key = keyAt(position);
    if (count_ == 0 || !key.starts_with(prefix_)) return assign(count_ + 1, keyAt);
    std::shift_right(heads_.begin() + position, heads_.begin() + ++count_, 1);
    heads_.begin()[position] = headOf(key);
  }

  /// Records that the key at `position` has been erased.
  void erase(std::ptrdiff_t position) {
    std::shift_left(heads_.begin() + position, heads_.begin() + count_--, 1);
  }

  /// Returns the range of positions whose keys must still be compared with `key`. The
  /// keys before the range are less than `key`, and the keys after it are greater.
  std::pair<std::ptrdiff_t, std::ptrdiff_t> candidates(std::string_view key) const {
    if (!key.starts_with(prefix_)) {
      const std::ptrdiff_t position = key < prefix_ ? 0 : count_;
      return {position, position};
    }
    const std::uint32_t head = headOf(key);
    std::uint32_t less = 0;  // counting needs no branches, unlike a binary search
    std::uint32_t notGreater = 0;
    for (auto each = heads_.begin(); each != heads_.begin() + count_; ++each) {
      less += *each < head ? 1 : 0;
      notGreater += *each <= head ? 1 : 0;
    }
    return {less, notGreater};
  }

 private:
  std::uint32_t headOf(std::string_view key) const {
    std::uint32_t head = 0;
    for (std::size_t i = prefix_.size(); i < prefix_.size() + sizeof(head); ++i) {
      head = head << 8U | (i < key.size() ? static_cast<unsigned char>(key[i]) : 0U);
    }
    return head;
  }

  std::string prefix_;
  std::ptrdiff_t count_ = 0;
  std::array<std::uint32_t, kMaxKeys> heads_ = {};
};

}  // namespace mvcc
