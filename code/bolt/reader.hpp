// Reads all keys of a database file in order, bucket by bucket.
//
// The reader keeps one page per tree level in memory, however large the file is. It
// validates every page number and offset, because a corrupt page may point to itself as a
// child, or to a key outside the page.
//
// Tested by bolt/bolt_test.cpp and backend/database_fuzz.cpp.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "bolt/error.hpp"
#include "bolt/page.hpp"
#include "fs/directory.hpp"

namespace bolt {

using base::Result;

/// A callback that receives one key and its value. The views are valid only during the
/// call. Returning an error stops the traversal.
using Visit = std::function<Error(std::string_view bucket, std::string_view key,
                                  std::string_view value)>;

/// Returns the newer of the valid meta pages, or Errc::Invalid if neither is valid.
Result<Meta> readMeta(const fs::File& file);

/// Calls `visit` for every key in the file. After an error, some keys may be unvisited.
Error readAll(const fs::File& file, const Visit& visit);

}  // namespace bolt
