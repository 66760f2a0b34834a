// Letters, and the calls that write them. Tested by grpc/server_test.cpp.
#include "grpc/mailbox.hpp"

#include <sys/eventfd.h>

#include <mutex>
#include <utility>

#include "grpc/framing.hpp"

namespace grpc {
namespace {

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
  }

  // What was written can't be postponed. Unavailable says that it may have been done.
  void answer(std::string_view message) override {
    if (account().answers <= account().totals->limits.lost) {
      return post(framed(message), Status());
    }
    end({Code::Unavailable, "the connection has too many unread responses"});
  }

  bool send(std::string_view message) override {
    constexpr std::chrono::milliseconds kLookAgain{2};
    while (account().isBehind() && !isOver()) (void)csp::after(kLookAgain).recv();
    post(framed(message), std::nullopt);
    return !isOver();
  }

  bool postpone() override {
    if (!account().isBehind()) return false;
    post({}, std::nullopt, true);
    return true;
  }

#if STAGE >= LEASE
  std::optional<std::string> receive() override { return exchange_->duplex.take(); }
  bool hasSaidAll() const override { return exchange_->duplex.hasSaidAll(); }
  bool hasRoom() override { return exchange_->duplex.hasRoom(); }
  void wakeWith(const std::function<void()>& wake) override {
    exchange_->duplex.wakeWith(wake);
  }
  void push(std::string_view message) override {
    exchange_->duplex.pushed(kPrefix + message.size());
    post(framed(message), std::nullopt);
  }

#endif
 private:
  Account& account() const { return *exchange_->charge.account(); }

  void post(std::string bytes, std::optional<Status> status, bool isPostponed = false) {
    if (hasEnded_ || isOver()) return;
    hasEnded_ = status || isPostponed;
    Charge charge(exchange_->charge.account(), &Account::answers, bytes.size());
    mailbox_->post(
        {exchange_, std::move(bytes), std::move(charge), std::move(status), isPostponed});
  }

  const std::shared_ptr<Exchange> exchange_;
  const std::shared_ptr<Mailbox> mailbox_;
  bool hasEnded_ = false;
};

}  // namespace

Mailbox::Mailbox() : bell_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {}

void Mailbox::post(Letter letter) {
  std::unique_lock lock(lock_);
  letters_.push_back(std::move(letter));
  const bool isFirst = letters_.size() == 1;
  lock.unlock();
  if (isFirst) ring();
}

void Mailbox::ring() {
  ::eventfd_write(bell(), 1);
}

// The bell is silenced first: a letter that comes in between is taken, or rings again.
std::vector<Letter> Mailbox::take() {
  eventfd_t rings = 0;
  ::eventfd_read(bell(), &rings);
  const std::lock_guard lock(lock_);
  return std::exchange(letters_, {});
}

CallPtr callOf(std::shared_ptr<Exchange> exchange, std::shared_ptr<Mailbox> mailbox) {
  return std::make_unique<StreamCall>(std::move(exchange), std::move(mailbox));
}

}  // namespace grpc
