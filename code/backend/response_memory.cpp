// Tested by backend/response_memory_test.cpp.
#include "backend/response_memory.hpp"

#include <mutex>

namespace backend {
namespace {

// JSON is the larger encoding, and takes at most a third of apply::responseCost.
constexpr std::size_t kCostPerEncodedByte = 3;

}  // namespace

Reservation::~Reservation() {
  if (pooledBytes_ == 0 && !isOversized_) return;
  const std::lock_guard lock(memory_->lock_);
  releaseLocked();
}

bool Reservation::isTooLarge() const {
  const bool isFirstOversized = firstBytes_ > kMaxResponseBytes;
  return laterBytes_ + (isFirstOversized ? 0 : firstBytes_) > kMaxResponseBytes;
}

bool Reservation::tryReserve(std::size_t bytes) {
  (firstBytes_ == 0 ? firstBytes_ : laterBytes_) += bytes;
  if (firstBytes_ + laterBytes_ <= kSmallResponseBytes) return true;
  const std::lock_guard lock(memory_->lock_);
  return !isTooLarge() && acquireLocked();
}

// Grows the share to all that was requested. A failure leaves the share unchanged.
bool Reservation::acquireLocked() {
  const std::size_t others = memory_->reservedBytes_ - pooledBytes_;
  const auto fits = [others](std::size_t bytes) {
    return bytes == 0 || others + bytes <= kMaxResponseBytes;
  };
  if (!isOversized_ && !fits(firstBytes_ + laterBytes_)) {
    if (memory_->hasOversizedList_ || !fits(laterBytes_)) return false;
    memory_->hasOversizedList_ = isOversized_ = true;
  }
  const std::size_t needed = laterBytes_ + (isOversized_ ? 0 : firstBytes_);
  if (!fits(needed)) return false;
  memory_->reservedBytes_ = others + needed;
  pooledBytes_ = needed;
  return true;
}

void Reservation::releaseLocked() {
  memory_->reservedBytes_ -= std::exchange(pooledBytes_, 0);
  if (std::exchange(isOversized_, false)) memory_->hasOversizedList_ = false;
}

bool Reservation::releaseAndPoll() {
  const std::lock_guard lock(memory_->lock_);
  const bool isAvailable = acquireLocked();
  releaseLocked();
  return isAvailable;
}

// The smaller share always fits, because it replaces the old share under the same lock.
void Reservation::markEncoded() {
  if (pooledBytes_ == 0 && !isOversized_) return;
  firstBytes_ /= kCostPerEncodedByte;
  laterBytes_ /= kCostPerEncodedByte;
  const std::lock_guard lock(memory_->lock_);
  releaseLocked();
  acquireLocked();
}

}  // namespace backend
