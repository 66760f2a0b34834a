// Builds the new directory under a temporary name, and renames it when it is complete.
// Tested by etcdserver/convert/new_directory_test.cpp.
#include "etcdserver/convert/new_directory.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "base/text.hpp"
#include "fs/posix.hpp"

namespace etcdserver::convert {
namespace {

using base::Error;
using base::text;
using Path = std::filesystem::path;

// Returns an absolute path without symbolic links, dots or a trailing slash.
Path resolved(const std::string& name) {
  std::error_code error;
  const Path whole = std::filesystem::absolute(name, error);
  Path path = std::filesystem::weakly_canonical(whole, error);
  if (error) path = whole.lexically_normal();  // check() reports the error
  return path.has_filename() ? path : path.parent_path();
}

bool isWithin(const Path& inner, const Path& outer) {
  return std::ranges::mismatch(outer, inner).in1 == outer.end();
}

bool isMountPoint(const Path& path) {
  struct stat own = {};
  struct stat parent = {};
  return ::stat(path.c_str(), &own) == 0 &&
         ::stat(path.parent_path().c_str(), &parent) == 0 && own.st_dev != parent.st_dev;
}

Error syncParentOf(const Path& path) {
  const auto parent = fs::openDirectory(path.parent_path());
  return parent ? (*parent)->sync() : parent.error();
}

// Creates one directory that only its owner can use, and makes its name durable.
Error createPrivate(const Path& path) {
  if (::mkdir(path.c_str(), S_IRWXU) != 0) return {errno, std::generic_category()};
  return syncParentOf(path);
}

Error createMissing(const Path& path) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) return {};
  const Error error = createMissing(path.parent_path());
  return error ? error : createPrivate(path);
}

}  // namespace

NewDirectory::NewDirectory(const std::string& flag, const std::string& path)
    : label_(text(flag, " ", path)),
      target_(resolved(path)),
      temporary_(target_.string() + ".converting") {}

NewDirectory::~NewDirectory() {
  std::error_code ignored;
  if (ownsTemporary_) std::filesystem::remove_all(temporary_, ignored);
}

MaybeProblem NewDirectory::check(const std::vector<std::string>& others) const {
  for (const std::string& other : others) {
    const bool isInside = isWithin(target_, resolved(other));
    if (!isInside && !isWithin(resolved(other), target_)) continue;
    return Problem{text(label_, isInside ? " is inside " : " contains ", other),
                   "give a new directory beside it"};
  }
  if (isMountPoint(target_)) {
    return Problem{text(label_, " is a mount point, which cannot be replaced atomically"),
                   "give a new directory inside it"};
  }
  const auto directory = fs::openDirectory(target_);
  const auto names = directory ? (*directory)->names() : directory.error();
  if (names && !names->empty()) {
    return Problem{text(label_, " is not empty: it contains ", names->front()),
                   "give a new directory"};
  }
  if (!names && names.error() != std::errc::no_such_file_or_directory) {
    return Problem{text(label_, ": ", names.error().message()),
                   "give a directory that this user can create and write to"};
  }
  std::error_code ignored;
  if (std::filesystem::exists(std::filesystem::symlink_status(temporary_, ignored))) {
    return Problem{
        text(temporary_.string(), " exists, so another conversion has not finished"),
        "if that conversion is no longer running, move this incomplete directory aside"};
  }
  return std::nullopt;
}

// mkdir fails if the temporary directory exists, so two conversions never share one.
base::Result<std::unique_ptr<fs::Directory>> NewDirectory::open(
    const std::string& relative) {
  if (!ownsTemporary_) {
    if (const Error error = createMissing(temporary_.parent_path())) return error;
    const Error error = createPrivate(temporary_);
    ownsTemporary_ = error != std::errc::file_exists;
    if (error) return error;
  }
  if (const Error error = createMissing(temporary_ / relative)) return error;
  return fs::openDirectory(temporary_ / relative);
}

// rename replaces an empty directory, and fails if the target has received files since
// check().
Error NewDirectory::publish() {
  std::error_code error;
  std::filesystem::rename(temporary_, target_, error);
  if (error) return error;
  ownsTemporary_ = false;
  return syncParentOf(target_);
}

}  // namespace etcdserver::convert
