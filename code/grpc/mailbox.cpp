// The response queue, and the calls that post to it. Tested by grpc/server_test.cpp.
#include "grpc/mailbox.hpp"

#include <sys/eventfd.h>

#include <algorithm>
#include <utility>

#include "grpc/framing.hpp"
#include "raftnet/deferred_wakeups.hpp"

namespace grpc {
namespace {

// Call::send waits while its stream has more unsent bytes than this.
constexpr std::size_t kMaxSendAheadBytes = 1U << 20U;

// A connection with a backlog gets responses of the size of one request until it has this
// many reserved responses, so that reading one key does not wait for a large range.
constexpr std::size_t kMaxReservedMessages = 8;

class StreamCall final : public Call {
 public:
  StreamCall(std::shared_ptr<Exchange> exchange, std::shared_ptr<Mailbox> mailbox)
      : exchange_(std::move(exchange)), mailbox_(std::move(mailbox)) {
    ++account().totals->calls;
  }
  ~StreamCall() override {
    end({Code::Unavailable, "the server has stopped"});
    --account().totals->calls;
  }

  const Request& request() const override { return exchange_->request; }
  bool isOver() const override { return exchange_->isOver; }
  void end(Status status) override { post({}, std::move(status)); }
  void holdUntilSent(const std::shared_ptr<void>& resource) override {
    exchange_->held = resource;
    exchange_->isReserved = resource != nullptr;
  }

  // The response is never dropped, because the call may be a write that was applied.
  void answer(std::string_view message) override { post(encoded(message), Status()); }

  bool send(std::string_view message) override {
    constexpr std::chrono::milliseconds kPollInterval{2};
    const std::size_t maxUnsentBytes = std::min(limits().unread, kMaxSendAheadBytes);
    exchange_->blocksThread = true;
    while (exchange_->unsentBytes > maxUnsentBytes && !isOver()) {
      (void)csp::after(kPollInterval).recv();
    }
    post(encoded(message), std::nullopt);
    return !isOver();
  }

  bool postpone() override {
    if (!account().hasBacklog()) return false;
    post({}, std::nullopt, true);
    return true;
  }

  std::size_t maxResponseBytes() const override {
    if (!account().hasBacklog()) return SIZE_MAX;
    return account().reservedMessages < kMaxReservedMessages ? limits().message : 0;
  }

  void restartTimeout() override { exchange_->request.came = csp::Clock::now(); }

#if STAGE >= LEASE
  std::optional<std::string> receive() override {
    std::optional<std::string> message = exchange_->duplex.take();
    if (message && exchange_->stats) exchange_->stats->received.add(message->size());
    return message;
  }
  bool hasSaidAll() const override { return exchange_->duplex.hasSaidAll(); }

  // Responses to keep-alives are tiny, so other streams' unread bytes do not delay them.
  bool hasRoom() override {
    if (exchange_->kind == CallKind::KeepAlive && exchange_->unsentBytes == 0)
      return true;
    return exchange_->duplex.hasRoom();
  }
  void wakeWith(const std::function<void()>& wake) override {
    exchange_->duplex.wakeWith(wake);
  }
  void push(std::string_view message) override {
    std::string bytes = encoded(message);
    exchange_->duplex.pushed(bytes.size());
    post(std::move(bytes), std::nullopt);
  }

#endif
 private:
  Account& account() const { return *exchange_->charge.account(); }
  const Limits& limits() const { return account().totals->limits; }

  std::string encoded(std::string_view message) const {
    return exchange_->isHttp ? std::string(message) : framed(message);
  }

  void post(std::string bytes, std::optional<Status> status, bool isPostponed = false) {
    if (hasEnded_ || isOver()) return;
    hasEnded_ = status || isPostponed;
    Charge::Kind kind = status ? &Account::answers : &Account::streamed;
    if (exchange_->isReserved) kind = &Account::reserved;
    exchange_->unsentBytes += bytes.size();
    Charge charge(exchange_->charge.account(), kind, bytes.size());
    mailbox_->post(
        {exchange_, std::move(bytes), std::move(charge), std::move(status), isPostponed});
  }

  const std::shared_ptr<Exchange> exchange_;
  const std::shared_ptr<Mailbox> mailbox_;
  bool hasEnded_ = false;
};

}  // namespace

Mailbox::Mailbox()
    : bell_(std::make_shared<Descriptor>(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC))) {}

void Mailbox::post(Letter letter) {
  csp::MutexLock lock(lock_);
  letters_.push_back(std::move(letter));
  const bool isFirst = letters_.size() == 1;
  lock.unlock();
  if (isFirst) ring();
}

void Mailbox::ring() {
  // The mailbox may be destroyed before a deferred wake-up.
  raftnet::DeferredWakeups::wakeSoon([bell = bell_] { ::eventfd_write(bell->get(), 1); });
}

// The eventfd is cleared first, so a concurrent post is either taken or signals it again.
std::vector<Letter> Mailbox::take() {
  eventfd_t rings = 0;
  ::eventfd_read(bell(), &rings);
  const csp::MutexLock lock(lock_);
  return std::exchange(letters_, {});
}

CallPtr callOf(std::shared_ptr<Exchange> exchange, std::shared_ptr<Mailbox> mailbox) {
  return std::make_unique<StreamCall>(std::move(exchange), std::move(mailbox));
}

}  // namespace grpc
