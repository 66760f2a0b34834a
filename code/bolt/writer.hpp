// Writer: writes a complete database file in one pass.
//
// bbolt updates a file in place, so it must split, free and reuse pages. Writer only
// creates new files from sorted keys. It fills a leaf, writes the leaf and records its
// first key. At the end of a bucket, those keys fill branch pages in the same way, level
// by level, until one page remains. The meta pages are written last, when the root page
// is known.
//
// Tested by bolt/bolt_test.cpp. The check `api` verifies that bbolt accepts the files.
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

/// The page size in bytes of the files that Writer creates.
inline constexpr std::uint32_t kPageSize = 4096;

/// Writes a database to an empty file, which must outlive the Writer. finish() reports
/// write errors.
class Writer {
 public:
  explicit Writer(fs::File& file) : file_(file) {}

  /// Adds a key to the current bucket. The key must be non-empty and greater than the
  /// bucket's earlier keys.
  void add(std::string key, std::string value);

  /// Ends the current bucket, which holds the keys added since the last call, and names
  /// it.
  void endBucket(const std::string& name);

  /// Returns the first write error so far. After an error, adding more keys is pointless.
  Error error() const { return error_; }

  /// Writes the root and the meta pages, which completes the database. Does not sync.
  Error finish();

 private:
  // An element of a leaf page or of a branch page.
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

  static constexpr PageId kFirst = 3;  // after two meta pages and an empty freelist

  fs::File& file_;
  Error error_;
  Elements leaf_;                             // the leaf being filled
  std::size_t leafSize_ = sizeof(Page);       // in bytes
  Elements leaves_;                           // this bucket's written leaves
  std::map<std::string, std::string> roots_;  // each finished bucket's value, by name
  std::string unwritten_;                     // buffered pages before `next_`
  PageId next_ = kFirst;
};

}  // namespace bolt
