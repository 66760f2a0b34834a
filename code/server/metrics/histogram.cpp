// Sorts durations into buckets, and prints the buckets in the Prometheus text format.
// Tested by server/metrics/metrics_test.cpp.
#include "server/metrics/histogram.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>

#include "base/text.hpp"

namespace server {

std::string formatSeconds(std::chrono::duration<double> time) {
  std::array<char, 48> text{};
  const auto end = std::to_chars(text.data(), text.data() + text.size(), time.count(),
                                 std::chars_format::fixed)
                       .ptr;
  return {text.data(), end};
}

bool Histogram::isEmpty() const {
  return std::ranges::all_of(counts_, [](const auto& count) { return count == 0; });
}

void Histogram::add(csp::Duration took) {
  std::size_t bucket = 0;
  for (auto bound = first_; bucket < buckets_ && took > bound; bound *= 2) ++bucket;
  counts_[bucket].fetch_add(1, std::memory_order_relaxed);
  const auto nanoseconds = std::chrono::nanoseconds(took).count();
  nanoseconds_.fetch_add(static_cast<std::uint64_t>(nanoseconds),
                         std::memory_order_relaxed);
}

std::string Histogram::text(const std::string& name, const std::string& labels) const {
  const std::string before = labels.empty() ? "" : labels + ",";
  const std::string all = labels.empty() ? "" : "{" + labels + "}";
  std::string out;
  std::uint64_t count = 0;
  auto bound = first_;
  for (std::size_t i = 0; i <= buckets_; ++i, bound *= 2) {
    count += counts_[i].load(std::memory_order_relaxed);
    out += base::text(name, "_bucket{", before, "le=\"",
                      i == buckets_ ? "+Inf" : formatSeconds(bound), "\"} ", count, "\n");
  }
  const std::chrono::nanoseconds sum(nanoseconds_.load(std::memory_order_relaxed));
  return out + base::text(name, "_sum", all, " ", formatSeconds(sum), "\n", name,
                          "_count", all, " ", count, "\n");
}

}  // namespace server
