// Accounts: how much memory is taken for each connection, and for all of them.
//
// Asking is cheap and answering is not: twenty bytes can ask for a hundred megabytes, a
// thousand times, and nobody need ever read them. So every byte that waits is on an
// account, from the moment it is there until it is gone.
//
// Tested by grpc/floods_test.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "csp/machine.hpp"

namespace grpc {

/// What clients may cost. Sizes are bytes.
struct Limits {
  std::size_t message = 2U << 20U;   ///< of a request
  std::size_t headers = 16U << 10U;  ///< of a request
  std::uint32_t streams = 1000;      ///< of one connection at a time
  unsigned resets = 5000;            ///< of one connection in a second
  std::size_t calls = 20'000;        ///< that are being worked on
  std::size_t unread = 4U << 20U;    ///< of one connection; then its calls have to wait
  std::size_t lost = 64U << 20U;     ///< likewise; then answers that come are given up
  std::size_t all = 256U << 20U;     ///< of all; then whoever has most, and stalls, goes
  std::chrono::milliseconds stall{1000};       ///< so long without reading is stalling
  std::chrono::milliseconds patience{60'000};  ///< so long, and it goes in any case
#if STAGE >= LEASE
  std::size_t unheard = 16U << 20U;  ///< of one stream: what it has sent, and nobody took
  std::size_t pushed = 256U << 10U;  ///< of one stream: then it has no room
#endif
};

/// Of a server.
struct Totals {
  const Limits limits;
  csp::Atomic<std::size_t> bytes = 0;
  csp::Atomic<std::size_t> calls = 0;

  bool isFull() const { return bytes > limits.all; }  ///< nothing new is taken
};

/// Of a connection. Any thread may use it.
struct Account {
  const std::shared_ptr<Totals> totals;
  const std::uint64_t connection;  ///< its number, which no other one ever has
  csp::Atomic<std::size_t> requests = 0;
  csp::Atomic<std::size_t> answers = 0;

  /// Has its client enough to read?
  bool isBehind() const {
    return answers > (totals->isFull() ? 0 : totals->limits.unread);
  }
};

/// Bytes that are on an account as long as this is there.
class Charge {
 public:
  using Kind = csp::Atomic<std::size_t> Account::*;  ///< requests, or answers

  Charge(std::shared_ptr<Account> account, Kind kind, std::size_t bytes)
      : account_(std::move(account)), kind_(kind) {
    add(bytes);
  }
  Charge(Charge&& other) noexcept = default;
  ~Charge() {
    if (!account_) return;
    *account_.*kind_ -= bytes_;
    account_->totals->bytes -= bytes_;
  }

  /// So many more.
  void add(std::size_t bytes) {
    bytes_ += bytes;
    *account_.*kind_ += bytes;
    account_->totals->bytes += bytes;
  }

  const std::shared_ptr<Account>& account() const { return account_; }  ///< whose

 private:
  std::shared_ptr<Account> account_;
  Kind kind_;
  std::size_t bytes_ = 0;
};

}  // namespace grpc
