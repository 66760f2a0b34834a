// LockedDisk: lets several threads share a MemoryDisk.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "fs/memory_disk.hpp"

namespace raftembed::test {

/// Makes every call of `disk` and of its files under one lock.
class LockedDisk final : public fs::Directory {
 public:
  explicit LockedDisk(fs::MemoryDisk& disk) : disk_(disk) {}

  fs::Result<std::vector<std::string>> names() const override { return disk()->names(); }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return wrap(disk()->open(name));
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    return wrap(disk()->create(name));
  }
  fs::Error rename(const std::string& from, const std::string& to) override {
    return disk()->rename(from, to);
  }
  fs::Error remove(const std::string& name) override { return disk()->remove(name); }
  fs::Error sync() override { return disk()->sync(); }

 private:
  // Holds the lock until the end of the expression that uses it.
  template <class T>
  struct Locked {
    std::unique_lock<std::mutex> lock;
    T& object;
    T* operator->() const { return &object; }
  };

  class Handle final : public fs::File {
   public:
    Handle(fs::FilePtr opened, std::mutex& lock)
        : file_(std::move(opened)), lock_(lock) {}
    ~Handle() override {
      const std::lock_guard lock(lock_);
      file_.reset();
    }

    fs::Result<std::uint64_t> size() const override { return file()->size(); }
    fs::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
      return file()->read(at, most);
    }
    fs::Error write(std::uint64_t at, std::string_view bytes) override {
      return file()->write(at, bytes);
    }
    fs::Error resize(std::uint64_t to) override { return file()->resize(to); }
    fs::Error sync() override { return file()->sync(); }

   private:
    Locked<fs::File> file() const { return {std::unique_lock(lock_), *file_}; }

    fs::FilePtr file_;
    std::mutex& lock_;
  };

  Locked<fs::MemoryDisk> disk() const { return {std::unique_lock(lock_), disk_}; }
  fs::Result<fs::FilePtr> wrap(fs::Result<fs::FilePtr> file) {
    if (!file) return file;
    return fs::FilePtr(std::make_unique<Handle>(*std::move(file), lock_));
  }

  fs::MemoryDisk& disk_;
  mutable std::mutex lock_;
};

}  // namespace raftembed::test
