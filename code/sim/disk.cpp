// Tested by sim/process_test.cpp.
#include "sim/disk.hpp"

#include <system_error>
#include <utility>

#include "base/check.hpp"

namespace sim {

// A file whose writes fail when the disk is full.
class Disk::Handle final : public fs::File {
 public:
  Handle(fs::FilePtr file, Disk& disk, const std::string& name)
      : file_(std::move(file)), disk_(disk), isLog_(name.find(".snap") == name.npos) {}

  fs::Result<std::uint64_t> size() const override { return file_->size(); }
  fs::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return file_->read(at, most);
  }
  fs::Error write(std::uint64_t at, std::string_view bytes) override {
    if (const fs::Error full = disk_.findRoom()) return full;
    return file_->write(at, bytes);
  }
  fs::Error resize(std::uint64_t size) override {
    if (const fs::Error full = disk_.findRoom()) return full;
    return file_->resize(size);
  }
  fs::Error sync() override {
    if (isLog_) disk_.record();  // a snapshot file matters only after its rename
    return file_->sync();
  }

 private:
  fs::FilePtr file_;
  Disk& disk_;
  bool isLog_;
};

fs::Error Disk::findRoom() {
  if (!fits_ || (*fits_)-- > 0) return {};
  fits_.reset();
  return std::make_error_code(std::errc::no_space_on_device);
}

void Disk::cutPower(std::uint32_t changes, std::uint64_t chance) {
  random_ = base::Random(chance);
  disk_->afterEachChange([this, changes]() mutable {
    if (isOff() || changes-- > 0) return;
    record();
    left_ = std::make_unique<fs::MemoryDisk>(disk_->powerCut(random_));
  });
}

void Disk::restart() {
  record();
  if (!isOff()) left_ = std::make_unique<fs::MemoryDisk>(disk_->powerCut(random_));
  disk_ = std::move(left_);
  fits_.reset();
}

bool Disk::restoreCopy() {
  if (!copy_) return false;
  disk_ = copied(*copy_);
  return true;
}

// Makes a deep copy, because copying a MemoryDisk by value would share its files.
Disk::DiskPtr Disk::copied(fs::Directory& from) {
  return std::make_unique<fs::MemoryDisk>(
      server::oracle::diskWith(server::oracle::filesOf(from)));
}

void Disk::replaceFiles(const server::oracle::Files& files) {
  disk_ = std::make_unique<fs::MemoryDisk>(server::oracle::diskWith(files));
}

// Just before an fsync, the power cuts include all that were possible since the last one.
void Disk::record() {
  if (history_ && !isOff()) history_->record(*disk_);
}

const DiskHistory& Disk::history() {
  RAFT_CHECK(history_, "the disk is recording");
  record();
  return *history_;
}

fs::Error Disk::sync() {
  record();
  return disk_->sync();
}

fs::Result<fs::FilePtr> Disk::open(const std::string& name) {
  auto file = disk_->open(name);
  if (!file) return file.error();
  return fs::FilePtr(std::make_unique<Handle>(*std::move(file), *this, name));
}

fs::Result<fs::FilePtr> Disk::create(const std::string& name) {
  if (const fs::Error full = findRoom()) return full;
  auto file = disk_->create(name);
  if (!file) return file.error();
  return fs::FilePtr(std::make_unique<Handle>(*std::move(file), *this, name));
}

}  // namespace sim
