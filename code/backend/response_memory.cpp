// Tested by backend/response_memory_test.cpp.
#include "backend/response_memory.hpp"

#include "base/check.hpp"

namespace backend {
namespace {

// JSON is the larger encoding, and takes at most a third of apply::responseCost.
constexpr std::size_t kCostPerEncodedByte = 3;

}  // namespace

Reservation::~Reservation() {
  setWaiting(false);
  if (pooledBytes_ == 0 && !isOversized_) return;
  const csp::MutexLock lock(memory_->lock_);
  releaseLocked();
}

bool Reservation::isTooLarge() const {
  const bool isFirstOversized = firstBytes_ > kMaxResponseBytes;
  return laterBytes_ + (isFirstOversized ? 0 : firstBytes_) > kMaxResponseBytes;
}

bool Reservation::tryReserve(std::size_t bytes) {
  (firstBytes_ == 0 ? firstBytes_ : laterBytes_) += bytes;
  if (requestedBytes() <= kSmallResponseBytes) return true;
  if (isTooLarge() || requestedBytes() > maxBytes_) return false;
  if (isDeferred_) return true;
  const csp::MutexLock lock(memory_->lock_);
  return acquireLocked();
}

bool Reservation::tryAcquire() {
  if (requestedBytes() <= kSmallResponseBytes) return true;
  const csp::MutexLock lock(memory_->lock_);
  setWaiting(!acquireLocked());
  return !isWaiting_;
}

void Reservation::setWaiting(bool isWaiting) {
  if (std::exchange(isWaiting_, isWaiting) == isWaiting) return;
  if (isWaiting) {
    ++memory_->waiters_;
  } else {
    --memory_->waiters_;
  }
}

// Grows the share to all that was requested. A failure leaves the share unchanged.
bool Reservation::acquireLocked() {
  const std::size_t others = memory_->reservedBytes_ - pooledBytes_;
  const bool isMedium = requestedBytes() <= kMaxMediumResponseBytes;
  const std::size_t maxBytes = kMaxResponseBytes + (isMedium ? kMediumReserveBytes : 0);
  const auto fits = [&](std::size_t bytes) {
    return bytes == 0 || others + bytes <= maxBytes;
  };
  if (!isOversized_ && !fits(requestedBytes())) {
    if (isMedium || memory_->hasOversizedList_ || !fits(laterBytes_)) return false;
    memory_->hasOversizedList_ = isOversized_ = true;
  }
  const std::size_t needed = laterBytes_ + (isOversized_ ? 0 : firstBytes_);
  if (!fits(needed)) return false;
  memory_->reservedBytes_ = others + needed;
  pooledBytes_ = needed;
  return true;
}

void Reservation::releaseLocked() {
  RAFT_CHECK(memory_->reservedBytes_ >= pooledBytes_, "the total includes every share");
  memory_->reservedBytes_ -= std::exchange(pooledBytes_, 0);
  if (std::exchange(isOversized_, false)) memory_->hasOversizedList_ = false;
}

bool Reservation::releaseAndPoll() {
  const csp::MutexLock lock(memory_->lock_);
  setWaiting(!acquireLocked());
  releaseLocked();
  return !isWaiting_;
}

// If the oversized list now fits into the total, another response may become oversized.
void Reservation::markEncoded() {
  if (pooledBytes_ == 0 && !isOversized_) return;
  firstBytes_ /= kCostPerEncodedByte;
  laterBytes_ /= kCostPerEncodedByte;
  const csp::MutexLock lock(memory_->lock_);
  const std::size_t others = memory_->reservedBytes_ - pooledBytes_;
  if (isOversized_ && others + requestedBytes() <= kMaxResponseBytes) {
    memory_->hasOversizedList_ = isOversized_ = false;
  }
  pooledBytes_ = isOversized_ ? laterBytes_ : requestedBytes();
  memory_->reservedBytes_ = others + pooledBytes_;
}

}  // namespace backend
