// RequestIds: request IDs that are unique across members and restarts.
//
// An ID consists of two bytes of the member ID, five bytes of the start time in
// milliseconds, and a one-byte counter. The counter may overflow into the time, which is
// safe because no member sustains 256 requests per millisecond.
//
// etcd: Generator in pkg/idutil/id.go. Tested by server/driver/waits_test.cpp.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "raftpb/message.hpp"

namespace server {

/// Generates request IDs. Any thread may call it.
class RequestIds {
 public:
  explicit RequestIds(raftpb::NodeId member,
                      std::chrono::milliseconds now =
                          std::chrono::duration_cast<std::chrono::milliseconds>(
                              std::chrono::system_clock::now().time_since_epoch()))
      : next_(member << 48U | (static_cast<std::uint64_t>(now.count()) << 8U & kLow)) {}

  /// Returns a new ID, which is never 0.
  std::uint64_t next() { return next_.fetch_add(1) + 1; }

 private:
  static constexpr std::uint64_t kLow = (std::uint64_t{1} << 48U) - 1;

  std::atomic<std::uint64_t> next_;
};

}  // namespace server
