// Reader: all keys of a database file, bucket by bucket, in their order.
//
// It has one page of each level in memory, however large the file is. And it believes no
// number: a page may name itself as its child, or a key that lies outside it.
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

/// Gets a key and its value, which are gone when it returns. An Error ends the reading.
using Visit = std::function<Error(std::string_view bucket, std::string_view key,
                                  std::string_view value)>;

/// The newer one of the metas that are whole.
Result<Meta> readMeta(const fs::File& file);

/// Shows everything that is in the file. After an Error, what was shown is not all.
Error readAll(const fs::File& file, const Visit& visit);

}  // namespace bolt
