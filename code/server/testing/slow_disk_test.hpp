// SlowDisk: a temporary directory in which chosen operations block or fail.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "csp/thread_safety.hpp"
#include "fs/folder_test.hpp"
#include "fs/posix.hpp"

namespace server::test {

// The operations are "read", "write", "sync", "grow", "syncDirectory" and "free". Blocks
// are freed when a file shrinks, and when it has lost both its name and its last handle.
// The disk is thread-safe. It skips the real fsyncs, so that tests do not wait for them.
class SlowDisk final : public fs::Directory {
 public:
  // Makes `operation` wait for unblock(), in all files whose names end with `nameEnd`.
  void block(std::string operation, std::string nameEnd = {}) {
    const csp::MutexLock lock(lock_);
    blocked_ = std::move(operation);
    blockedNameEnd_ = std::move(nameEnd);
    changed_.notify_all();
  }
  void unblock() { block({}); }
  bool isBlocking() const {
    const csp::MutexLock lock(lock_);
    return waiting_ > 0;
  }

  // Makes the next `operation` fail.
  void failOnce(std::string operation, std::errc why) {
    const csp::MutexLock lock(lock_);
    failing_ = std::move(operation);
    failure_ = std::make_error_code(why);
  }

  // Returns the operations so far, each followed by a space.
  std::string history() const {
    const csp::MutexLock lock(lock_);
    return history_;
  }

  std::string pathOf(const std::string& name) const {
    return folder_.path() + '/' + name;
  }

  fs::Result<std::vector<std::string>> names() const override { return real_->names(); }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return wrap(name, real_->open(name));
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    return wrap(name, real_->create(name));
  }
  fs::Error rename(const std::string& from, const std::string& to) override {
    return real_->rename(from, to);
  }
  fs::Error remove(const std::string& name) override {
    const auto lastHandle = open(name);  // fails if there is another one
    return real_->remove(name);
  }
  fs::Error sync() override { return perform("syncDirectory", {}); }

 private:
  class Handle final : public fs::File {
   public:
    Handle(SlowDisk& disk, std::string name, fs::FilePtr file)
        : disk_(disk), name_(std::move(name)), file_(std::move(file)) {}
    ~Handle() override {
      if (references() == References::OnlyThisHandle) (void)disk_.perform("free", name_);
    }

    fs::Result<std::uint64_t> size() const override { return file_->size(); }
    fs::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
      if (const fs::Error error = disk_.perform("read", name_)) return error;
      return file_->read(at, most);
    }
    fs::Error write(std::uint64_t at, std::string_view bytes) override {
      if (const fs::Error error = disk_.perform("write", name_)) return error;
      return file_->write(at, bytes);
    }
    fs::Error resize(std::uint64_t to) override {
      const bool shrinks = to < *file_->size();
      const fs::Error error = disk_.perform(shrinks ? "free" : "grow", name_);
      return error ? error : file_->resize(to);
    }
    fs::Error sync() override { return disk_.perform("sync", name_); }
    References references() const override { return file_->references(); }

   private:
    SlowDisk& disk_;
    const std::string name_;
    const fs::FilePtr file_;
  };

  fs::Result<fs::FilePtr> wrap(const std::string& name, fs::Result<fs::FilePtr> file) {
    if (!file) return file;
    return fs::FilePtr(std::make_unique<Handle>(*this, name, *std::move(file)));
  }

  fs::Error perform(const std::string& operation, const std::string& name) {
    csp::MutexLock lock(lock_);
    ++waiting_;
    while (operation == blocked_ && name.ends_with(blockedNameEnd_)) lock.wait(changed_);
    --waiting_;
    history_ += operation + ' ';
    return operation == failing_ ? std::exchange(failure_, {}) : fs::Error();
  }

  const fs::TestFolder folder_;
  const std::unique_ptr<fs::Directory> real_ = *fs::openDirectory(folder_.path());
  mutable csp::AnnotatedMutex lock_;
  csp::Condition changed_;
  std::string blocked_ RAFT_GUARDED_BY(lock_);
  std::string blockedNameEnd_ RAFT_GUARDED_BY(lock_);
  int waiting_ RAFT_GUARDED_BY(lock_) = 0;
  std::string failing_ RAFT_GUARDED_BY(lock_);
  fs::Error failure_ RAFT_GUARDED_BY(lock_);
  std::string history_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server::test
