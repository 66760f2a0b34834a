// Histogram: a distribution of durations, exported in the Prometheus text format.
//
// Each bucket's upper bound is twice that of the previous bucket. add() increments only
// one bucket and the sum, and text() computes the cumulative counts.
//
// Tested by server/metrics/metrics_test.cpp.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include "csp/timer.hpp"

namespace server {

/// Returns the shortest decimal that represents `time` in seconds, in any locale.
std::string formatSeconds(std::chrono::duration<double> time);

/// A latency histogram with exponential buckets. Any thread may call it.
class Histogram {
 public:
  /// `first` is the first bucket's upper bound. The defaults match most of etcd's
  /// histograms.
  explicit Histogram(std::chrono::microseconds first = std::chrono::milliseconds(1),
                     std::size_t buckets = 14)
      : first_(first), buckets_(buckets) {}

  void add(csp::Duration took);  ///< Records one duration.
  bool isEmpty() const;          ///< Returns whether no duration has been recorded.

  /// Returns the Prometheus sample lines, without the TYPE line. `labels` is empty or has
  /// the form `To="one"`.
  std::string text(const std::string& name, const std::string& labels = "") const;

 private:
  static constexpr std::size_t kMost = 16;

  const std::chrono::microseconds first_;
  const std::size_t buckets_;
  std::array<csp::Atomic<std::uint64_t>, kMost + 1> counts_ = {};  // the last is +Inf
  csp::Atomic<std::uint64_t> nanoseconds_ = 0;
};

}  // namespace server
