// ResponseMemory: the memory that all responses of a member share, from the moment their
// records are copied until their last byte is sent.
//
// Invariants:
// - The responses together reserve at most kMaxResponseBytes, apart from small responses
//   and one oversized list.
// - Only the first list of a response can be the oversized list. A client can therefore
//   read any single range, but cannot multiply the store by repeating a range.
//
// etcd has no such limit. Tested by backend/response_memory_test.cpp.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "apply/response_budget.hpp"
#include "csp/machine.hpp"

namespace backend {

/// The limit for all responses together, as estimated by apply::responseCost.
inline constexpr std::size_t kMaxResponseBytes = 256U << 20U;

/// A response up to this cost is always granted, so large responses cannot block it.
inline constexpr std::size_t kSmallResponseBytes = 16U << 10U;

/// The totals of all Reservations of one member. Only Reservation accesses them.
class ResponseMemory {
  friend class Reservation;

  csp::Mutex lock_;  // guards the other fields
  std::size_t reservedBytes_ = 0;
  bool hasOversizedList_ = false;
};

/// One response's share of the ResponseMemory. The destructor releases the share.
class Reservation final : public apply::ResponseBudget {
 public:
  explicit Reservation(std::shared_ptr<ResponseMemory> memory)
      : memory_(std::move(memory)) {}
  Reservation(const Reservation&) = delete;
  ~Reservation() override;

  /// After a failed reservation, returns whether the response would also be too large if
  /// no other response existed.
  bool isTooLarge() const;

  /// After a failed reservation, releases the share and returns whether the memory that
  /// was missing is now available.
  bool releaseAndPoll();

  /// Keeps only the memory that the encoded response needs.
  void markEncoded() override;

 private:
  bool tryReserve(std::size_t bytes) override;
  bool acquireLocked();
  void releaseLocked();

  const std::shared_ptr<ResponseMemory> memory_;
  std::size_t firstBytes_ = 0;   // requested for the first list that is not empty
  std::size_t laterBytes_ = 0;   // requested for all later lists
  std::size_t pooledBytes_ = 0;  // this response's part of reservedBytes_
  bool isOversized_ = false;     // the first list is the oversized list
};

}  // namespace backend
