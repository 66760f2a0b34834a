// Tested by grpc/duplex_test.cpp.
#include "grpc/duplex.hpp"

#include <utility>

#include "base/text.hpp"
#include "grpc/framing.hpp"

namespace grpc {
namespace {

constexpr std::size_t kOfAMessage = 96;  // memory overhead per message, in bytes

}  // namespace

std::optional<Status> Duplex::add(std::string_view bytes) {
  bytes_ += bytes;
  const csp::MutexLock lock(lock_);
  const bool hadNone = messages_.empty();
  std::optional<Status> refusal = cut();
  part_.emplace(account_, &Account::requests, bytes_.size());
  if (hadNone && !messages_.empty()) wake_();
  return refusal;
}

// An excessive length is rejected as soon as the prefix arrives. Memory is charged only
// as bytes arrive, because a five-byte prefix can announce two megabytes.
std::optional<Status> Duplex::cut() {
  const Limits& limits = account_->totals->limits;
  std::string_view rest = bytes_;
  while (const std::optional<Prefix> prefix = prefixOf(rest)) {
    const auto [isCompressed, length] = *prefix;
    if (isCompressed) {
      return Status{Code::Unimplemented, "grpc: compression is not supported"};
    }
    if (length > limits.message) {
      return Status{Code::ResourceExhausted,
                    base::text("grpc: received message larger than max (", length,
                               " vs. ", limits.message, ")")};
    }
    if (rest.size() < kPrefix + length) break;
    if (unheard_ > limits.unheard) {
      return Status{Code::ResourceExhausted, "etcdserver: too many requests"};
    }
    unheard_ += kOfAMessage + length;
    messages_.push_back({std::string(rest.substr(kPrefix, length)),
                         Charge(account_, &Account::requests, kOfAMessage + length)});
    rest.remove_prefix(kPrefix + length);
  }
  if (rest.size() < bytes_.size()) std::string(rest).swap(bytes_);
  return std::nullopt;
}

std::size_t Duplex::bufferedBytes() const {
  const csp::MutexLock lock(lock_);
  return unheard_ + bytes_.size();
}

void Duplex::close() {
  const csp::MutexLock lock(lock_);
  isClosed_ = true;
  wake_();
}

std::optional<std::string> Duplex::take() {
  const csp::MutexLock lock(lock_);
  if (messages_.empty()) return std::nullopt;
  std::string message = std::move(messages_.front().bytes);
  messages_.pop_front();
  RAFT_CHECK(unheard_ >= kOfAMessage + message.size(), "every message was counted");
  unheard_ -= kOfAMessage + message.size();
  return message;
}

bool Duplex::hasSaidAll() const {
  const csp::MutexLock lock(lock_);
  return isClosed_ && messages_.empty();
}

void Duplex::pushed(std::size_t bytes) {
  const csp::MutexLock lock(lock_);
  pushed_ += bytes;
}

void Duplex::sent(std::size_t bytes) {
  const csp::MutexLock lock(lock_);
  sent_ += bytes;
  if (fits() && std::exchange(wantsRoom_, false)) wake_();
}

bool Duplex::hasRoom() {
  const csp::MutexLock lock(lock_);
  wantsRoom_ = !fits();
  return !wantsRoom_;
}

// Each stream has its own limit, so that an unread stream does not block the others on
// its connection. When the connection has many unread bytes, only streams that have sent
// everything continue. Reserved responses do not count, however large they are.
bool Duplex::fits() const {
  const Totals& totals = *account_->totals;
  const std::size_t unread = account_->answers + account_->streamed;
  if (unread <= account_->maxUnreadBytes()) return pushed_ < sent_ + totals.limits.pushed;
  return pushed_ <= sent_ && !totals.isFull() && unread < totals.limits.lost;
}

void Duplex::wakeWith(const std::function<void()>& wake) {
  const csp::MutexLock lock(lock_);
  wake_ = wake;
}

}  // namespace grpc
