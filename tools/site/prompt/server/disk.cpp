// The data directory of a process: its machine's fs::MemoryDisk, with syncs that take
// time, so that a crash can come between a write and its sync.
#include <sys/stat.h>

#include "fs/posix.hpp"
#include "machine.hpp"

namespace fs {
namespace {

constexpr std::chrono::milliseconds kSyncTime{1};

// The process owns the disk's handle, so that page::endProcess can close it.
class OpenFile final : public File {
 public:
  explicit OpenFile(FilePtr file) : file_(all_.insert(all_.end(), std::move(file))) {}
  ~OpenFile() override { all_.erase(file_); }

  Result<std::uint64_t> size() const override { return (*file_)->size(); }
  Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return (*file_)->read(at, most);
  }
  Error write(std::uint64_t at, std::string_view bytes) override {
    return (*file_)->write(at, bytes);
  }
  Error resize(std::uint64_t size) override { return (*file_)->resize(size); }
  Error sync() override {
    fiber::pause(kSyncTime);
    return (*file_)->sync();
  }

 private:
  std::list<FilePtr>& all_ = page::self().openFiles;
  const std::list<FilePtr>::iterator file_;
};

class DataDirectory final : public Directory {
 public:
  Result<std::vector<std::string>> names() const override { return disk_.names(); }
  Result<FilePtr> open(const std::string& name) override { return own(disk_.open(name)); }
  Result<FilePtr> create(const std::string& name) override {
    return own(disk_.create(name));
  }
  Error rename(const std::string& from, const std::string& to) override {
    return disk_.rename(from, to);
  }
  Error remove(const std::string& name) override { return disk_.remove(name); }
  Error sync() override {
    fiber::pause(kSyncTime);
    return disk_.sync();
  }

 private:
  static Result<FilePtr> own(Result<FilePtr> file) {
    if (!file) return file;
    return FilePtr(std::make_unique<OpenFile>(*std::move(file)));
  }

  MemoryDisk& disk_ = page::self().machine.disk;
};

}  // namespace

// A machine has one directory, which always exists.
Result<std::unique_ptr<Directory>> openDirectory(const std::string& /*path*/) {
  return std::unique_ptr<Directory>(std::make_unique<DataDirectory>());
}

}  // namespace fs

extern "C" int __wrap_mkdir(const char* /*path*/, mode_t) {
  return 0;
}
