// MeasuredDirectory: a transparent wrapper that records fsync latency and bytes written.
//
// The fsync latency is the first thing to check when a cluster is slow, because every
// acknowledged write waits for an fsync.
//
// Tested by server/metrics/metrics_test.cpp.
#pragma once

#include "fs/directory.hpp"
#include "server/metrics/metrics.hpp"

namespace server {

/// Forwards every call to `directory` and updates `metrics`. Both must outlive it.
class MeasuredDirectory final : public fs::Directory {
 public:
  MeasuredDirectory(fs::Directory& directory, Metrics& metrics)
      : directory_(directory), metrics_(metrics) {}

  fs::Result<std::vector<std::string>> names() const override {
    return directory_.names();
  }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return measured(name, directory_.open(name));
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    return measured(name, directory_.create(name));
  }
  fs::Error rename(const std::string& from, const std::string& to) override {
    return directory_.rename(from, to);
  }
  fs::Error remove(const std::string& name) override { return directory_.remove(name); }
  fs::Error sync() override { return directory_.sync(); }

 private:
  fs::Result<fs::FilePtr> measured(const std::string& name, fs::Result<fs::FilePtr> file);

  fs::Directory& directory_;
  Metrics& metrics_;
};

}  // namespace server
