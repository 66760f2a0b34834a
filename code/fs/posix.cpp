// Directory and File, implemented with POSIX system calls.
//
// A signal can interrupt a call and a write can be short; in both cases this code
// retries. A failed sync is permanent, because Linux discards the pages that it could not
// write and the next sync would report success.
//
// Tested by fs/posix_test.cpp.
#include "fs/posix.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#if STAGE >= SERVER
#include <csignal>
#endif
#include <utility>

namespace fs {
namespace {

constexpr mode_t kPrivate = 0600;

Error lastError() {
  return {errno, std::generic_category()};
}

// Retries `call` for as long as a signal interrupts it (EINTR).
template <class Call>
auto uninterrupted(const Call& call) {
  for (;;) {
    const auto result = call();
    if (result >= 0 || errno != EINTR) return result;
  }
}

// Owns a file descriptor and closes it on destruction.
class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&&) = delete;
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }
  int operator*() const { return number_; }

 private:
  int number_;
};

class PosixFile final : public File {
 public:
  explicit PosixFile(Descriptor file) : file_(std::move(file)) {}

  Result<std::uint64_t> size() const override {
    struct stat found = {};
    if (::fstat(*file_, &found) != 0) return lastError();
    return static_cast<std::uint64_t>(found.st_size);
  }

  Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    const Result<std::uint64_t> end = size();
    if (!end) return end.error();
    std::string bytes(std::min<std::uint64_t>(most, *end - std::min(at, *end)), '\0');
    std::size_t done = 0;
    while (done < bytes.size()) {
      const ssize_t more = uninterrupted([&] {
        return ::pread(*file_, bytes.data() + done, bytes.size() - done,
                       offset(at + done));
      });
      if (more < 0) return lastError();
      if (more == 0) break;  // the file was truncated concurrently
      done += static_cast<std::size_t>(more);
    }
    bytes.resize(done);
    return bytes;
  }

  Error write(std::uint64_t at, std::string_view bytes) override {
    while (!bytes.empty()) {
      const ssize_t done = uninterrupted(
          [&] { return ::pwrite(*file_, bytes.data(), bytes.size(), offset(at)); });
      if (done < 0) return lastError();
      bytes.remove_prefix(static_cast<std::size_t>(done));
      at += static_cast<std::uint64_t>(done);
    }
    return {};
  }

  Error resize(std::uint64_t to) override {
    const Result<std::uint64_t> now = size();
    if (!now) return now.error();
    // Allocate the space now: with a sparse file, a full disk would be detected too late.
    if (to > *now) {
      int why = EINTR;
      while (why == EINTR) {
        why = ::posix_fallocate(*file_, offset(*now), offset(to - *now));
      }
      return {why, std::generic_category()};
    }
    return uninterrupted([&] { return ::ftruncate(*file_, offset(to)); }) == 0
               ? Error()
               : lastError();
  }

  Error sync() override {
    if (!failed_ && uninterrupted([&] { return ::fdatasync(*file_); }) != 0) {
      failed_ = lastError();
    }
    return failed_;
  }
#if STAGE >= SERVER

  // Linux grants a write lease only if the file has no other handle. While the lease
  // exists, opening the file sends its holder a signal, so a harmless one is chosen.
  References references() const override {
    struct stat found = {};
    if (::fstat(*file_, &found) != 0 || found.st_nlink > 0) return References::Name;
    const bool isAlone = ::fcntl(*file_, F_SETSIG, SIGURG) == 0 &&
                         ::fcntl(*file_, F_SETLEASE, F_WRLCK) == 0 &&
                         ::fcntl(*file_, F_SETLEASE, F_UNLCK) == 0;
    return isAlone ? References::OnlyThisHandle : References::MaybeOtherHandles;
  }
#endif

 private:
  static off_t offset(std::uint64_t at) { return static_cast<off_t>(at); }

  Descriptor file_;
  Error failed_;
};

class PosixDirectory final : public Directory {
 public:
  explicit PosixDirectory(Descriptor directory) : directory_(std::move(directory)) {}

  Result<std::vector<std::string>> names() const override {
    const int again = ::openat(*directory_, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (again < 0) return lastError();
    DIR* const list = ::fdopendir(again);  // closedir() also closes `again`
    if (list == nullptr) return lastError();
    std::vector<std::string> found;
    errno = 0;
    while (const dirent* entry = ::readdir(list)) {
      const std::string name = static_cast<const char*>(entry->d_name);
      if (name != "." && name != "..") found.push_back(name);
      errno = 0;
    }
    const Error error = lastError();  // errno is 0 at the end of the list
    ::closedir(list);
    if (error) return error;
    std::ranges::sort(found);
    return found;
  }

  Result<FilePtr> open(const std::string& name) override { return take(name, 0); }
  Result<FilePtr> create(const std::string& name) override {
    return take(name, O_CREAT | O_EXCL);
  }

  Error rename(const std::string& from, const std::string& to) override {
    return said(::renameat(*directory_, from.c_str(), *directory_, to.c_str()));
  }
  Error remove(const std::string& name) override {
    return said(::unlinkat(*directory_, name.c_str(), 0));
  }
  Error sync() override {
    return said(uninterrupted([&] { return ::fsync(*directory_); }));
  }

 private:
  static Error said(int result) { return result == 0 ? Error() : lastError(); }

  Result<FilePtr> take(const std::string& name, int how) {
    Descriptor file(
        ::openat(*directory_, name.c_str(), O_RDWR | O_CLOEXEC | how, kPrivate));
    if (*file < 0) return lastError();
    // Take an open file description lock, as etcd does. flock() would not conflict with
    // it.
    struct flock whole = {};
    whole.l_type = F_WRLCK;
    if (::fcntl(*file, F_OFD_SETLK, &whole) != 0) {
      if (errno != EAGAIN && errno != EACCES) return lastError();
      return std::make_error_code(std::errc::device_or_resource_busy);
    }
    return FilePtr(std::make_unique<PosixFile>(std::move(file)));
  }

  Descriptor directory_;
};

}  // namespace

Result<std::unique_ptr<Directory>> openDirectory(const std::string& path) {
  Descriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (*directory < 0) return lastError();
  return std::unique_ptr<Directory>(
      std::make_unique<PosixDirectory>(std::move(directory)));
}

}  // namespace fs
