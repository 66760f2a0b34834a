// Directory and File: the interfaces through which a program uses a disk.
//
// A write is visible to readers at once, but it is not durable until it is synced. Each
// call guarantees the following after a power cut:
//
//   write, resize     nothing: some sectors may have reached the disk and others not
//   File::sync        the file's contents and length are durable
//   Directory::sync   the directory's entries (which files exist, by name) are durable
//
// Nothing else is guaranteed, not even the order of writes. posix.hpp implements the
// interfaces with system calls; memory_disk.hpp implements them in memory and simulates
// power cuts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace fs {

using base::Error;
using base::Result;

/// An open file. The file is locked for exclusive use until this object is destroyed.
class File {
 public:
  virtual ~File() = default;

  /// Returns the file's size in bytes.
  virtual Result<std::uint64_t> size() const = 0;

  /// Reads up to `most` bytes at offset `at`. Returns fewer bytes at the end of the file.
  virtual Result<std::string> read(std::uint64_t at, std::size_t most) const = 0;

  /// Writes all of `bytes` at offset `at`, extending the file if necessary. After an
  /// error, some of the bytes may have been written.
  virtual Error write(std::uint64_t at, std::string_view bytes) = 0;

  /// Truncates the file to `size` bytes, or extends it with zeros and allocates the disk
  /// space for them.
  virtual Error resize(std::uint64_t size) = 0;

  /// Makes all earlier writes durable (fsync). Treat an error as permanent: the data may
  /// already be lost, and a second sync would not detect the loss.
  virtual Error sync() = 0;
#if STAGE >= SERVER

  /// What keeps the contents of a file on the disk.
  enum class References : std::uint8_t {
    Name,               ///< The file has a name in some directory.
    MaybeOtherHandles,  ///< The file is deleted, but another process may have it open.
    OnlyThisHandle,     ///< The file is deleted, and closing this handle frees it.
  };

  /// Returns what refers to the file. A file that cannot tell returns References::Name.
  virtual References references() const { return References::Name; }
#endif
};

using FilePtr = std::unique_ptr<File>;  ///< Owns an open file and its lock.

/// A directory that contains files but no subdirectories.
class Directory {
 public:
  virtual ~Directory() = default;

  /// Returns the names of all files in sorted order.
  virtual Result<std::vector<std::string>> names() const = 0;

  /// Opens an existing file. Returns std::errc::no_such_file_or_directory if there is no
  /// such file, and std::errc::device_or_resource_busy if the file is already open.
  virtual Result<FilePtr> open(const std::string& name) = 0;

  /// Creates and opens an empty file. Returns std::errc::file_exists if the name is
  /// taken.
  virtual Result<FilePtr> create(const std::string& name) = 0;

  /// Renames a file, atomically replacing any existing file named `to`.
  virtual Error rename(const std::string& from, const std::string& to) = 0;

  /// Deletes a file. Returns std::errc::no_such_file_or_directory if it does not exist.
  virtual Error remove(const std::string& name) = 0;

  /// Makes all earlier creations, renames and removals of files durable.
  virtual Error sync() = 0;
};

}  // namespace fs
