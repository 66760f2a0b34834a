// ResponseBudget: limits the memory of one response while the response is being built.
//
// Invariant: a budget decides only which records are copied into the response. It never
// affects the state or whether a write is rejected, so members may use different budgets
// for the same entry.
//
// etcd has no such limit. Tested by apply/response_budget_test.cpp.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "mvcc/key_value.hpp"

namespace apply {

/// Estimates the peak memory for one record of a response, whose key and value have
/// `payloadBytes` together. The estimate includes the copies that encoding makes.
constexpr std::size_t responseCost(std::size_t payloadBytes) {
  return 512 + 4 * payloadBytes;
}

/// The base class grants every reservation, and a subclass imposes a limit. Functions
/// that take a pointer to a budget treat null as unlimited. One thread uses it at a time.
class ResponseBudget {
 public:
  virtual ~ResponseBudget() = default;

  /// Reserves memory for one list of records. After one failure, all calls return false.
  bool reserve(std::size_t bytes) {
    isExhausted_ = isExhausted_ || !tryReserve(bytes);
    return !isExhausted_;
  }

  /// Makes all reservations fail, because no client will read the response.
  void exhaust() { isExhausted_ = true; }

  /// Returns whether records are being omitted. Such a response must not be sent.
  bool isExhausted() const { return isExhausted_; }

  /// Returns the sum of all reservations, or 0 if the budget does not count them.
  virtual std::size_t requestedBytes() const { return 0; }

  /// Returns whether the memory for encoding the response is available, and takes it if
  /// the reservations were only counted. The caller may try again after a failure.
  virtual bool tryAcquire() { return true; }

  /// Releases the memory that was needed only until the response was encoded.
  virtual void markEncoded() {}

 private:
  virtual bool tryReserve(std::size_t /*bytes*/) { return true; }

  bool isExhausted_ = false;
};

/// Returns copies of the records, or an empty list if they do not fit the budget.
std::vector<mvcc::KeyValue> copyWithin(ResponseBudget* budget,
                                       std::span<const mvcc::KeyValue* const> records,
                                       bool keysOnly = false);

}  // namespace apply
