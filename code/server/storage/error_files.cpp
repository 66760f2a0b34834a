// Tested by server/storage/error_files_test.cpp.
#include "server/storage/error_files.hpp"

#include <algorithm>
#include <list>
#include <map>
#include <utility>

#include "csp/thread_safety.hpp"

namespace server {

using base::Error;
using base::Result;

struct ErrorFiles::Records {
  csp::AnnotatedMutex lock;
  std::map<Error, std::string> paths RAFT_GUARDED_BY(lock);
  // The current path of each open file. The log writes to a file after renaming it.
  std::list<std::string> openPaths RAFT_GUARDED_BY(lock);

  // `path` may be an element of `openPaths`, so it is read under the lock.
  Error record(Error error, const std::string& path) {
    if (!error) return error;
    const csp::MutexLock locked(lock);
    paths[error] = path;
    return error;
  }

  template <class T>
  Result<T> record(Result<T> result, const std::string& path) {
    if (!result) return record(result.error(), path);
    return result;
  }
};

namespace {

using RecordsPtr = std::shared_ptr<ErrorFiles::Records>;

class RecordingFile final : public fs::File {
 public:
  RecordingFile(fs::FilePtr inner, std::string path, RecordsPtr records)
      : inner_(std::move(inner)), records_(std::move(records)) {
    const csp::MutexLock locked(records_->lock);
    path_ = records_->openPaths.insert(records_->openPaths.end(), std::move(path));
  }
  ~RecordingFile() override {
    const csp::MutexLock locked(records_->lock);
    records_->openPaths.erase(path_);
  }

  Result<std::uint64_t> size() const override {
    return records_->record(inner_->size(), *path_);
  }
  Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return records_->record(inner_->read(at, most), *path_);
  }
  Error write(std::uint64_t at, std::string_view bytes) override {
    return records_->record(inner_->write(at, bytes), *path_);
  }
  Error resize(std::uint64_t size) override {
    return records_->record(inner_->resize(size), *path_);
  }
  Error sync() override { return records_->record(inner_->sync(), *path_); }
  References references() const override { return inner_->references(); }

 private:
  const fs::FilePtr inner_;
  const RecordsPtr records_;
  std::list<std::string>::iterator path_;
};

class RecordingDirectory final : public fs::Directory {
 public:
  RecordingDirectory(std::unique_ptr<fs::Directory> inner, std::string path,
                     RecordsPtr records)
      : inner_(std::move(inner)), path_(std::move(path)), records_(std::move(records)) {}

  Result<std::vector<std::string>> names() const override {
    return records_->record(inner_->names(), path_);
  }
  Result<fs::FilePtr> open(const std::string& name) override {
    Result<fs::FilePtr> file = inner_->open(name);
    if (file.error() == std::errc::no_such_file_or_directory) return file;
    return recording(std::move(file), name);
  }
  Result<fs::FilePtr> create(const std::string& name) override {
    return recording(inner_->create(name), name);
  }
  Error rename(const std::string& from, const std::string& to) override {
    if (const Error error = inner_->rename(from, to)) {
      return records_->record(error, pathOf(from));
    }
    const csp::MutexLock locked(records_->lock);
    std::ranges::replace(records_->openPaths, pathOf(from), pathOf(to));
    return {};
  }
  Error remove(const std::string& name) override {
    const Error error = inner_->remove(name);
    if (error == std::errc::no_such_file_or_directory) return error;
    return records_->record(error, pathOf(name));
  }
  Error sync() override { return records_->record(inner_->sync(), path_); }

 private:
  std::string pathOf(const std::string& name) const {
    return path_.ends_with('/') ? path_ + name : path_ + '/' + name;
  }

  Result<fs::FilePtr> recording(Result<fs::FilePtr> file, const std::string& name) {
    if (!file) return records_->record(file.error(), pathOf(name));
    return fs::FilePtr(
        std::make_unique<RecordingFile>(*std::move(file), pathOf(name), records_));
  }

  const std::unique_ptr<fs::Directory> inner_;
  const std::string path_;
  const RecordsPtr records_;
};

}  // namespace

ErrorFiles::ErrorFiles() : records_(std::make_shared<Records>()) {}

std::unique_ptr<fs::Directory> ErrorFiles::watch(std::unique_ptr<fs::Directory> inner,
                                                 std::string path) const {
  return std::make_unique<RecordingDirectory>(std::move(inner), std::move(path),
                                              records_);
}

Error ErrorFiles::record(Error error, const std::string& path) const {
  return records_->record(error, path);
}

std::optional<std::string> ErrorFiles::pathOf(Error error) const {
  const csp::MutexLock locked(records_->lock);
  const auto found = records_->paths.find(error);
  return found == records_->paths.end() ? std::nullopt : std::optional(found->second);
}

std::string ErrorFiles::describe(Error error) const {
  const std::optional<std::string> path = pathOf(error);
  return path ? error.message() + " (" + *path + ")" : error.message();
}

}  // namespace server
