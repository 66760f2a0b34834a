// A temporary directory on the real file system, for one test.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>

#include "base/check.hpp"

namespace fs {

/// Creates a directory with a unique name, so that concurrent test runs do not collide.
/// The destructor deletes the directory and its contents.
class TestFolder {
 public:
  TestFolder() : path_(testing::TempDir() + "raft-XXXXXX") {
    RAFT_CHECK(mkdtemp(path_.data()) != nullptr, "there is room for a folder");
  }
  ~TestFolder() { std::filesystem::remove_all(path_); }
  TestFolder(const TestFolder&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

}  // namespace fs
