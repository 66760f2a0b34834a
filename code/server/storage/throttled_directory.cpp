// Fsyncs large files while they are written, and frees deleted files on a thread. Tested
// by server/storage/throttled_directory_test.cpp.
#include "server/storage/throttled_directory.hpp"

#include <chrono>
#include <cstddef>
#include <deque>
#include <string>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "csp/thread_safety.hpp"
#include "snap/snapshotter.hpp"
#include "snap/state_file.hpp"

namespace server {
namespace {

// Frees the blocks of deleted files on its own thread. Any thread may call it.
class Reclaimer {
 public:
  Reclaimer(fs::Directory& directory, raft::Logger logger)
      : directory_(directory), logger_(std::move(logger)), thread_([this] { run(); }) {}

  ~Reclaimer() {
    {
      const csp::MutexLock lock(lock_);
      isStopping_ = true;
    }
    changed_.notify_all();
    thread_.join();
  }

  // Takes over an open file that has no name.
  void add(fs::FilePtr file) {
    const csp::MutexLock lock(lock_);
    files_.push_back(std::move(file));
    ++added_;
    changed_.notify_all();
  }

  // Calls `operation`. If the disk is full, frees all deleted files and calls it again.
  template <class Operation>
  fs::Error retryIfFull(Operation operation) {
    const fs::Error error = operation();
    if (error != std::errc::no_space_on_device) return error;
    freeAll();
    return operation();
  }

  fs::Error syncError() const {
    const csp::MutexLock lock(lock_);
    return syncError_;
  }

 private:
  static constexpr std::chrono::milliseconds kPause{10};  // between two steps
  static constexpr std::size_t kMaxPacedFiles = 64;  // a longer queue is freed at once

  void freeAll() {
    csp::MutexLock lock(lock_);
    const std::uint64_t awaited = awaited_ = added_;
    changed_.notify_all();
    while (freed_ < awaited) lock.wait(changed_);
  }

  void run() {
    csp::MutexLock lock(lock_);
    for (;;) {
      while (files_.empty() && !isStopping_) lock.wait(changed_);
      if (files_.empty()) return;
      fs::FilePtr file = std::move(files_.front());
      files_.pop_front();
      lock.unlock();
      if (const fs::Error error = shrink(*file)) {
        logger_(raft::Level::Warning, base::text("cannot free a deleted file in steps: ",
                                                 error.message(), "; check the disk"));
      }
      file.reset();  // frees whatever is left
      lock.lock();
      ++freed_;
      changed_.notify_all();
    }
  }

  fs::Error shrink(fs::File& file) {
    if (file.references() != fs::File::References::OnlyThisHandle) return {};
    const fs::Result<std::uint64_t> size = file.size();
    if (!size || *size <= kMaxFreedBytes) return size.error();
    // Without this fsync, a power cut could bring back the name of a shortened file.
    if (const fs::Error error = directory_.sync()) {
      const csp::MutexLock lock(lock_);
      return syncError_ = error;
    }
    for (std::uint64_t left = *size; left > kMaxFreedBytes && pause();) {
      left -= kMaxFreedBytes;
      if (const fs::Error error = file.resize(left)) return error;
    }
    return {};
  }

  // Returns false, without sleeping to the end, if the files must be freed at once.
  bool pause() {
    const auto end = csp::Clock::now() + kPause;
    csp::MutexLock lock(lock_);
    while (!isStopping_ && freed_ >= awaited_ && files_.size() <= kMaxPacedFiles) {
      if (!lock.waitUntil(changed_, end)) return true;
    }
    return false;
  }

  fs::Directory& directory_;
  const raft::Logger logger_;
  mutable csp::AnnotatedMutex lock_;
  csp::Condition changed_;
  std::deque<fs::FilePtr> files_ RAFT_GUARDED_BY(lock_);
  std::uint64_t added_ RAFT_GUARDED_BY(lock_) = 0;    // files since the start
  std::uint64_t freed_ RAFT_GUARDED_BY(lock_) = 0;    // likewise
  std::uint64_t awaited_ RAFT_GUARDED_BY(lock_) = 0;  // freeAll() waits for this many
  bool isStopping_ RAFT_GUARDED_BY(lock_) = false;
  fs::Error syncError_ RAFT_GUARDED_BY(lock_);  // Linux reports it to only one fsync
  csp::Thread thread_;                          // last, because it uses the other fields
};

class ThrottledFile final : public fs::File {
 public:
  ThrottledFile(fs::FilePtr file, bool syncsInSteps, Reclaimer& reclaimer)
      : file_(std::move(file)), syncsInSteps_(syncsInSteps), reclaimer_(reclaimer) {}

  ~ThrottledFile() override {
    if (file_->references() != References::Name) reclaimer_.add(std::move(file_));
  }

  fs::Result<std::uint64_t> size() const override { return file_->size(); }
  fs::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return file_->read(at, most);
  }

  fs::Error write(std::uint64_t at, std::string_view bytes) override {
    if (!syncsInSteps_) return writePiece(at, bytes);
    while (!bytes.empty()) {
      if (unsyncedBytes_ == kMaxUnsyncedBytes) {
        if (const fs::Error error = sync()) return error;
      }
      const std::string_view piece = bytes.substr(0, kMaxUnsyncedBytes - unsyncedBytes_);
      if (const fs::Error error = writePiece(at, piece)) return error;
      unsyncedBytes_ += piece.size();
      at += piece.size();
      bytes.remove_prefix(piece.size());
    }
    return {};
  }

  fs::Error resize(std::uint64_t size) override {
    return reclaimer_.retryIfFull([&] { return file_->resize(size); });
  }

  fs::Error sync() override {
    unsyncedBytes_ = 0;
    return file_->sync();
  }

 private:
  fs::Error writePiece(std::uint64_t at, std::string_view bytes) {
    return reclaimer_.retryIfFull([&] { return file_->write(at, bytes); });
  }

  fs::FilePtr file_;
  const bool syncsInSteps_;
  Reclaimer& reclaimer_;
  std::uint64_t unsyncedBytes_ = 0;
};

class ThrottledDirectory final : public fs::Directory {
 public:
  ThrottledDirectory(fs::Directory& inner, raft::Logger logger)
      : inner_(inner), reclaimer_(inner, std::move(logger)) {}

  fs::Result<std::vector<std::string>> names() const override { return inner_.names(); }

  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return throttled(name, inner_.open(name));
  }

  fs::Result<fs::FilePtr> create(const std::string& name) override {
    fs::Result<fs::FilePtr> file = fs::FilePtr();
    const fs::Error error = reclaimer_.retryIfFull([&] {
      file = inner_.create(name);
      return file.error();
    });
    if (error) return error;
    return throttled(name, std::move(file));
  }

  fs::Error rename(const std::string& from, const std::string& to) override {
    return inner_.rename(from, to);
  }

  // The handle's destructor passes the file on. If the file is open already, this open()
  // fails, and the destructor of the existing handle does that later.
  fs::Error remove(const std::string& name) override {
    const fs::Result<fs::FilePtr> keptOpen = open(name);
    return inner_.remove(name);
  }

  fs::Error sync() override {
    const fs::Error error = inner_.sync();
    return error ? error : reclaimer_.syncError();
  }

 private:
  // The log's own files are fsynced after each write anyway.
  fs::Result<fs::FilePtr> throttled(const std::string& name,
                                    fs::Result<fs::FilePtr> file) {
    if (!file) return file;
    const bool isLarge = name.contains(snap::kEnd) || name.ends_with(snap::kBeside);
    return fs::FilePtr(
        std::make_unique<ThrottledFile>(*std::move(file), isLarge, reclaimer_));
  }

  fs::Directory& inner_;
  Reclaimer reclaimer_;
};

}  // namespace

std::unique_ptr<fs::Directory> withThrottling(fs::Directory& directory,
                                              raft::Logger logger) {
  return std::make_unique<ThrottledDirectory>(directory, std::move(logger));
}

}  // namespace server
