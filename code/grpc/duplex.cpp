// Tested by grpc/duplex_test.cpp.
#include "grpc/duplex.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "grpc/framing.hpp"
#include "grpc/gzip.hpp"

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
    const std::size_t length = prefix->length;
    if (length > limits.message) {
      return Status{Code::ResourceExhausted,
                    base::text("grpc: received message larger than max (", length,
                               " vs. ", limits.message, ")")};
    }
    if (rest.size() < kPrefix + length) break;
    if (unheard_ > limits.unheard) {
      return Status{Code::ResourceExhausted, "etcdserver: too many requests"};
    }
    std::string message;
    if (auto error = decode(rest[0], rest.substr(kPrefix, length), message)) return error;
    const std::size_t bytes = kOfAMessage + message.size();
    unheard_ += bytes;
    messages_.push_back(
        {std::move(message), Charge(account_, &Account::requests, bytes)});
    rest.remove_prefix(kPrefix + length);
  }
  if (rest.size() < bytes_.size()) std::string(rest).swap(bytes_);
  return std::nullopt;
}

// The session has admitted the message by its compressed size. While the memory for
// requests is full, the stream's inflated messages must therefore stay small too.
std::optional<Status> Duplex::decode(char format, std::string_view payload,
                                     std::string& message) const {
  if (format == 0) {
    message = payload;
    return std::nullopt;
  }
  if (format != 1) {
    return Status{Code::Internal, base::text("grpc: received unexpected payload format ",
                                             +static_cast<unsigned char>(format))};
  }
  if (!acceptsGzip_) {
    return Status{Code::Internal,
                  "grpc: compressed flag set with identity or empty encoding"};
  }
  const Totals& totals = *account_->totals;
  const std::size_t maxBytes = totals.limits.message;
  const std::size_t maxSmallBytes =
      kMaxSmallRequestBytes - std::min(unheard_, kMaxSmallRequestBytes);
  if (totals.requestBytes <= totals.limits.all || maxBytes <= maxSmallBytes) {
    return inflateGzip(payload, maxBytes, message);
  }
  std::optional<Status> error = inflateGzip(payload, maxSmallBytes, message);
  if (error && error->code == Code::ResourceExhausted) {
    error->message = "etcdserver: too many requests";
  }
  return error;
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
