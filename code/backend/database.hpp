// Database: the contents of etcd's database file at one point in time.
//
// Only the bucket `key` is large: it has a record for each change. The other buckets have
// a few rows, which this file treats as bytes. schema.hpp describes their meaning.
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

/// The keys and values of a small bucket.
using Rows = std::map<std::string, std::string>;

/// All buckets of a database. A copy shares nearly all records: see mvcc::Bucket.
struct Database {
  mvcc::Bucket keys = {};
  std::map<std::string, Rows> buckets = {};  ///< All buckets except `key`, by name.
};

/// Writes `database` to an empty file, using one or two megabytes of additional memory.
Error save(const Database& database, fs::File& file);

/// Reads a database file. Empty buckets are omitted from the result.
Result<Database> load(const fs::File& file);

}  // namespace backend
