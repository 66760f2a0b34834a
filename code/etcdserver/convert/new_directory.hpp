// NewDirectory: creates a directory tree that is either complete or absent.
//
// The files are written into TARGET.converting, beside the target. When all of them are
// fsynced, one rename gives that directory the target's name. A marker file inside the
// target would not be enough, because etcd would ignore the marker.
//
// Tested by etcdserver/convert/new_directory_test.cpp.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "etcdserver/convert/problem.hpp"
#include "fs/directory.hpp"

namespace etcdserver::convert {

/// A directory that appears under its name only when publish() succeeds.
class NewDirectory {
 public:
  /// `flag` and `path` are the flag that names the target and its value. The constructor
  /// does not change the disk.
  NewDirectory(const std::string& flag, const std::string& path);
  NewDirectory(const NewDirectory&) = delete;
  NewDirectory& operator=(const NewDirectory&) = delete;

  /// Deletes the temporary directory if this object has created it and not published it.
  ~NewDirectory();

  /// Checks that the target is absent or empty, and that it is neither inside nor above
  /// one of the directories `others`. Changes nothing.
  MaybeProblem check(const std::vector<std::string>& others) const;

  /// Opens the subdirectory `relative` of the temporary directory, or the temporary
  /// directory itself if `relative` is empty. Creates missing directories with mode 0700.
  base::Result<std::unique_ptr<fs::Directory>> open(const std::string& relative = {});

  /// Renames the temporary directory to the target, and fsyncs the new name. The caller
  /// must have fsynced its files and their names.
  base::Error publish();

 private:
  const std::string label_;  // the flag and its value, for messages
  const std::filesystem::path target_;
  const std::filesystem::path temporary_;
  bool ownsTemporary_ = false;
};

}  // namespace etcdserver::convert
