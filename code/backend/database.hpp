// Database: what is in etcd's database file, at one moment.
//
// One bucket is large: `key`, with a record for each revision. The others have a few
// rows. schema.hpp says what they mean; here they are bytes.
//
// Tested by backend/database_test.cpp.
#pragma once

#include <map>
#include <string>

#include "fs/directory.hpp"
#include "mvcc/bucket.hpp"

namespace backend {

using base::Error;
using base::Result;

using Rows = std::map<std::string, std::string>;  ///< of a small bucket

/// A copy shares nearly all records: see mvcc::Bucket.
struct Database {
  mvcc::Bucket keys = {};
  std::map<std::string, Rows> buckets = {};  ///< all others, by their names
};

/// Writes it to an empty file, and takes a megabyte or two of memory for that.
Error save(const Database& database, fs::File& file);

/// What a file holds. Its empty buckets are left out.
Result<Database> load(const fs::File& file);

}  // namespace backend
