// A session without a socket or a thread, whose client and clock the test controls.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include "grpc/served_test.hpp"
#include "grpc/session.hpp"

namespace grpc::test {

// The client gives the connection a large window, but each stream only HTTP/2's default
// of 64 KiB. A larger response therefore stays unread until the test calls read().
class ScriptedSession {
 public:
  explicit ScriptedSession(const std::shared_ptr<Totals>& shared,
                           std::uint32_t extraWindowBytes = 1U << 30U)
      : account(new Account{.totals = shared, .connection = 1}) {
    EXPECT_TRUE(send(ByHand::preface() + ByHand::window(0, extraWindowBytes)));
    advance(0s);
  }

  // Returns false if the session closes the connection.
  bool send(const std::string& frames) {
    const bool staysOpen = session_.take(frames);
    return flush() && staysOpen;
  }
  bool flush() {
    for (Letter& letter : mailbox_->take()) session_.deliver(std::move(letter));
    for (std::size_t before = SIZE_MAX; before != output.size();) {
      std::string more;
      const bool staysOpen = session_.give(more);
      before = output.size();
      output += more;
      if (!staysOpen) return false;
    }
    return true;
  }
  void advance(csp::Duration time) {
    session_.expire(now_ += time);
    flush();
  }

  // Opens a stream without sending a message, and returns its ID.
  std::uint32_t open(const char* method) {
    EXPECT_TRUE(send(ByHand::headers(lastId += 2, method)));
    return lastId;
  }
  void say(std::uint32_t id, std::string_view bytes) {
    for (std::size_t at = 0; at < bytes.size(); at += 16'000) {
      EXPECT_TRUE(send(ByHand::frame(ByHand::Data, 0, id, bytes.substr(at, 16'000))));
    }
  }
  // Returns the new call, or null if the session rejects or delays it.
  CallPtr start(const char* method = "/short", std::size_t bytes = 0) {
    say(open(method), framed(std::string(bytes, 'q')));
    return next();
  }
  CallPtr next() {
    flush();
    if (calls_.empty()) return nullptr;
    CallPtr call = std::move(calls_.front());
    calls_.pop_front();
    return call;
  }
  void read(std::uint32_t id, std::uint32_t bytes = 1U << 28U) {
    EXPECT_TRUE(send(ByHand::window(id, bytes)));
  }
  bool cancel(std::uint32_t id) {
    return send(ByHand::frame(ByHand::Reset, 0, id, {"\0\0\0\x08", 4}));
  }

  const std::shared_ptr<Account> account;
  std::string output;
  std::uint32_t lastId = UINT32_MAX;  // the first stream is 1

 private:
  const std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
  std::deque<CallPtr> calls_;
  const Handle handle_ = [this](CallPtr call) { calls_.push_back(std::move(call)); };
  Session session_{account, mailbox_, handle_};
  csp::TimePoint now_ = csp::Clock::now();
};

}  // namespace grpc::test
