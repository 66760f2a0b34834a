// Writer: a whole database file, from its front to its end.
//
// bbolt changes a file: it splits pages, frees them and finds them again. We only ever
// write a new one, of keys that come in their order. So we fill a leaf, write it, and
// note its first key; when a bucket ends, those keys fill branches in the same way, until
// one page is left. The metas come last, when it is known where the root is.
//
// Tested by bolt/bolt_test.cpp; that bbolt agrees, the check `api` sees.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "bolt/error.hpp"
#include "bolt/page.hpp"
#include "fs/directory.hpp"

namespace bolt {

inline constexpr std::uint32_t kPageSize = 4096;  ///< of the files that we write

/// Writes to an empty file, which outlives it. An Error is told by finish().
class Writer {
 public:
  explicit Writer(fs::File& file) : file_(file) {}

  /// A key of the bucket at hand: not empty, and greater than those before.
  void add(std::string key, std::string value);

  /// What was added since the last call is a bucket, and has this name.
  void endBucket(const std::string& name);

  Error error() const { return error_; }  ///< so far; then more is of no use

  /// Makes it a database. It does not sync.
  Error finish();

 private:
  // Of a leaf, or of a branch.
  struct Element {
    std::string key = {};
    std::string value = {};
    PageId page = 0;
    bool isBucket = false;
  };
  using Elements = std::vector<Element>;

  static std::size_t sizeOf(const Element& element);
  static std::string pageOf(PageId id, Kind kind, const Elements& elements);
  void put(Element element);
  Element write(Kind kind, const Elements& elements);
  Elements branchesOver(const Elements& children);
  PageId endTree();
  void flush();

  static constexpr PageId kFirst = 3;  // behind two metas, and an empty freelist

  fs::File& file_;
  Error error_;
  Elements leaf_;                             // that is being filled
  std::size_t leafSize_ = sizeof(Page);       // in bytes
  Elements leaves_;                           // of this bucket, which are written
  std::map<std::string, std::string> roots_;  // of the buckets that have ended
  std::string unwritten_;                     // pages, up to the next
  PageId next_ = kFirst;
};

}  // namespace bolt
