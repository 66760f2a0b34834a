// Counters for the calls of each method, from which a server reports its metrics.
//
// A call looks up its method once, when its headers arrive. Every update after that is a
// relaxed atomic addition, without a lock or an allocation. Only registered methods are
// counted, so a client cannot create counters by inventing method names.
//
// Invariant: every call that is counted as started is later counted under exactly one
// status code. The difference between the two counts is the number of open calls.
//
// etcd: the interceptors of go-grpc-middleware, and server/etcdserver/api/v3rpc/codec.go.
// Tested by etcdserver/monitoring/metrics_test.cpp.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "base/check.hpp"
#include "csp/machine.hpp"
#include "grpc/slots.hpp"
#include "grpc/status.hpp"

namespace grpc {

/// The number of status codes that gRPC defines.
inline constexpr std::size_t kCodeCount = 17;

/// The upper bounds of the latency buckets, in milliseconds. They are the same as etcd's.
inline constexpr std::array kLatencyBoundsMillis = {5,   10,   25,   50,   100,   250,
                                                    500, 1000, 2500, 5000, 10'000};

/// A counter that any thread may increment or read. It orders no other memory access.
class Counter {
 public:
  /// Adds `amount` to the counter.
  void add(std::uint64_t amount = 1) {
    value_.fetch_add(amount, std::memory_order_relaxed);
  }
  /// Returns the current value.
  std::uint64_t get() const { return value_.load(std::memory_order_relaxed); }

 private:
  csp::Atomic<std::uint64_t> value_ = 0;
};

/// The number of messages in one direction, and their size without the gRPC prefix.
struct MessageStats {
  Counter messages;
  Counter bytes;

  /// Counts one message of `size` bytes.
  void add(std::size_t size) {
    messages.add();
    bytes.add(size);
  }
};

/// The counters of one method. Any thread may update or read them.
struct MethodStats {
  CallKind kind = CallKind::Short;  ///< Set when the method is registered.
  bool measuresLatency = false;     ///< Set when the method is registered.
  Counter started;
  std::array<Counter, kCodeCount> handled;  ///< Finished calls, indexed by status code.
  MessageStats received;
  MessageStats sent;
  /// Finished calls by latency. The last bucket has no upper bound.
  std::array<Counter, kLatencyBoundsMillis.size() + 1> latencies;
  Counter latencyNanoseconds;  ///< The sum of all latencies.
};

/// The counters of each method, by its path. The paths must outlive the table. Register
/// all methods before the server starts, because lookups take no lock.
using CallStats = std::unordered_map<std::string_view, MethodStats>;

/// Counts the start and the end of one call. Only one thread at a time may use it.
class CallMeter {
 public:
  CallMeter() = default;
  CallMeter(const CallMeter&) = delete;
  ~CallMeter() { RAFT_CHECK(!isRunning(), "every started call is counted as handled"); }

  /// Counts a call as started, and returns the counters of its method. If the method is
  /// not registered, it counts nothing and returns null.
  MethodStats* start(CallStats& all, std::string_view method) {
    RAFT_CHECK(!isRunning(), "a call starts once");
    const auto found = all.find(method);
    if (found == all.end()) return nullptr;
    stats_ = &found->second;
    stats_->started.add();
    if (stats_->measuresLatency) startedAt_ = csp::Clock::now();
    return stats_;
  }

  /// Returns whether the call has started and has not yet finished.
  bool isRunning() const { return stats_ != nullptr; }

  /// Counts the call as finished with `code`. It does nothing unless the call is running.
  void finish(Code code) {
    MethodStats* const stats = std::exchange(stats_, nullptr);
    if (stats == nullptr) return;
    const auto index = static_cast<std::size_t>(code);
    RAFT_CHECK(index < kCodeCount, "the server returns only codes that gRPC defines");
    stats->handled[index].add();
    if (!stats->measuresLatency) return;
    const std::chrono::nanoseconds took = csp::Clock::now() - startedAt_;
    const auto bucket = std::ranges::count_if(kLatencyBoundsMillis, [took](int bound) {
      return took > std::chrono::milliseconds(bound);
    });
    stats->latencies[static_cast<std::size_t>(bucket)].add();
    stats->latencyNanoseconds.add(static_cast<std::uint64_t>(took.count()));
  }

 private:
  MethodStats* stats_ = nullptr;
  csp::Clock::time_point startedAt_ = {};
};

}  // namespace grpc
