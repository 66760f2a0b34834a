// Remembers which file has caused an error, because an Error is only a number.
//
// etcd needs no equivalent, because Go's PathError carries the path. Tested by
// server/storage/error_files_test.cpp.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "fs/directory.hpp"

namespace server {

/// The path of the file that has most recently failed with each error. Copies share their
/// records. Any thread may call any function.
class ErrorFiles {
 public:
  ErrorFiles();

  /// Returns a directory that forwards to `inner`, whose path is `path`, and records its
  /// errors and those of its files. Callers also use open() and remove() to find out
  /// whether a file exists, so a file that those two miss is not recorded.
  std::unique_ptr<fs::Directory> watch(std::unique_ptr<fs::Directory> inner,
                                       std::string path) const;

  /// Records that the file at `path` has caused `error`, and returns `error`.
  fs::Error record(fs::Error error, const std::string& path) const;

  /// Returns the path for `error`, or nothing if no file operation has returned it.
  std::optional<std::string> pathOf(fs::Error error) const;

  /// Returns the message of `error`, followed by its path in parentheses if it has one.
  std::string describe(fs::Error error) const;

  struct Records;  ///< The state that the copies share.

 private:
  std::shared_ptr<Records> records_;
};

}  // namespace server
