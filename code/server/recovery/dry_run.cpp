// The files and directory operations of a dry run, which never change the disk. Tested by
// server/recovery/recovery_test.cpp.
#include "server/recovery/dry_run.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>

namespace server {
namespace {

// The first `size` bytes of a file, which may be null if `size` is 0.
class DryRunFile final : public fs::File {
 public:
  DryRunFile(fs::FilePtr file, std::uint64_t size)
      : file_(std::move(file)), size_(size) {}

  base::Result<std::uint64_t> size() const override { return size_; }
  base::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    if (at >= size_) return std::string();
    return file_->read(at, std::min<std::uint64_t>(most, size_ - at));
  }
  base::Error write(std::uint64_t, std::string_view) override { return {}; }
  base::Error resize(std::uint64_t) override { return {}; }
  base::Error sync() override { return {}; }

 private:
  fs::FilePtr file_;
  std::uint64_t size_;
};

}  // namespace

base::Result<std::vector<std::string>> DryRunDirectory::names() const {
  return directory_.names();
}

base::Result<fs::FilePtr> DryRunDirectory::open(const std::string& name) {
  auto file = directory_.open(name);
  if (!file) return file.error();
  const auto size = (*file)->size();
  if (!size) return size.error();
  const std::uint64_t visible = name == shortened_ ? bytes_ : *size;
  return fs::FilePtr(std::make_unique<DryRunFile>(*std::move(file), visible));
}

base::Result<fs::FilePtr> DryRunDirectory::create(const std::string& /*name*/) {
  return fs::FilePtr(std::make_unique<DryRunFile>(nullptr, 0));
}

base::Error DryRunDirectory::rename(const std::string& from, const std::string& /*to*/) {
  renamed.push_back(from);
  return {};
}

base::Error DryRunDirectory::remove(const std::string& name) {
  removed.push_back(name);
  return {};
}

}  // namespace server
