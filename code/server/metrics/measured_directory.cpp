// Wraps each file of a directory to time its fsyncs and count its written bytes. Tested
// by server/metrics/metrics_test.cpp.
#include "server/metrics/measured_directory.hpp"

#include <utility>

#include "snap/snapshotter.hpp"

namespace server {
namespace {

class MeasuredFile final : public fs::File {
 public:
  MeasuredFile(fs::FilePtr file, Histogram& syncs, Metrics::Count* written)
      : file_(std::move(file)), syncs_(syncs), written_(written) {}

  fs::Result<std::uint64_t> size() const override { return file_->size(); }
  fs::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return file_->read(at, most);
  }
  fs::Error write(std::uint64_t at, std::string_view bytes) override {
    if (written_ != nullptr) {
      written_->fetch_add(bytes.size(), std::memory_order_relaxed);
    }
    return file_->write(at, bytes);
  }
  fs::Error resize(std::uint64_t size) override { return file_->resize(size); }
  fs::Error sync() override {
    const auto begin = csp::Clock::now();
    const fs::Error error = file_->sync();
    syncs_.add(csp::Clock::now() - begin);
    return error;
  }

 private:
  const fs::FilePtr file_;
  Histogram& syncs_;
  Metrics::Count* const written_;
};

}  // namespace

// Every file but a snapshot counts as log, because new segments have temporary names.
fs::Result<fs::FilePtr> MeasuredDirectory::measured(const std::string& name,
                                                    fs::Result<fs::FilePtr> file) {
  if (!file) return file;
  const bool isSnapshot = name.find(snap::kEnd) != std::string::npos;
  return fs::FilePtr(new MeasuredFile(
      *std::move(file), isSnapshot ? metrics_.snapshotSync : metrics_.walSync,
      isSnapshot ? nullptr : &metrics_.walBytes));
}

}  // namespace server
