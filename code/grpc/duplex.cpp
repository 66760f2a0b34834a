// Tested by grpc/duplex_test.cpp.
#include "grpc/duplex.hpp"

#include <mutex>
#include <utility>

#include "base/text.hpp"
#include "grpc/framing.hpp"

namespace grpc {
namespace {

constexpr std::size_t kOfAMessage = 96;  // bytes that an empty one takes

}  // namespace

std::optional<Status> Duplex::add(std::string_view bytes) {
  bytes_ += bytes;
  const std::lock_guard lock(lock_);
  const bool hadNone = messages_.empty();
  std::optional<Status> refusal = cut();
  part_.emplace(account_, &Account::requests, bytes_.size());
  if (hadNone && !messages_.empty()) wake_();
  return refusal;
}

// A length is refused when it is announced, and counted as it comes: to announce two
// megabytes costs a client five bytes.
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

void Duplex::close() {
  const std::lock_guard lock(lock_);
  isClosed_ = true;
  wake_();
}

std::optional<std::string> Duplex::take() {
  const std::lock_guard lock(lock_);
  if (messages_.empty()) return std::nullopt;
  std::string message = std::move(messages_.front().bytes);
  messages_.pop_front();
  unheard_ -= kOfAMessage + message.size();
  return message;
}

bool Duplex::hasSaidAll() const {
  const std::lock_guard lock(lock_);
  return isClosed_ && messages_.empty();
}

void Duplex::pushed(std::size_t bytes) {
  const std::lock_guard lock(lock_);
  pushed_ += bytes;
}

void Duplex::sent(std::size_t bytes) {
  const std::lock_guard lock(lock_);
  sent_ += bytes;
  if (fits() && std::exchange(wantsRoom_, false)) wake_();
}

bool Duplex::hasRoom() {
  const std::lock_guard lock(lock_);
  wantsRoom_ = !fits();
  return !wantsRoom_;
}

// Each stream has a limit of its own, so that one which is not read leaves room for the
// others of its connection. Large answers keep a connection behind for as long as its
// client asks for them, so a stream that has sent all it had need not wait for their end.
bool Duplex::fits() const {
  const Totals& totals = *account_->totals;
  if (!account_->isBehind()) return pushed_ < sent_ + totals.limits.pushed;
  return pushed_ <= sent_ && !totals.isFull() &&
         account_->answers < totals.limits.lost / 2;
}

void Duplex::wakeWith(const std::function<void()>& wake) {
  const std::lock_guard lock(lock_);
  wake_ = wake;
}

}  // namespace grpc
