// The example of the chapter grpc: Ada reads her responses, and Bob does not. The calls,
// the accounts and the mailbox are the server's. A story cannot link nghttp2, so `Client`
// stands in for a session, and one thread plays the I/O thread and the workers.
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <deque>

#include "grpc/mailbox.hpp"
#include "story.hpp"

namespace {
std::function<void()> beforeClearingBell;  // runs once
}

// Replaces the C library's function, so that a worker can act within Mailbox::take.
extern "C" int eventfd_read(int descriptor, eventfd_t* value) {
  if (const auto action = std::exchange(beforeClearingBell, {})) action();
  return ::read(descriptor, value, sizeof *value) < 0 ? -1 : 0;
}

namespace story {
namespace {

constexpr std::size_t kMiB = 1U << 20U;

struct Client {
  std::shared_ptr<grpc::Account> account;
  std::vector<grpc::Letter> unread = {};
};

class Example : public testing::Test {
 protected:
  Client& connect() {
    const std::shared_ptr<grpc::Account> account(
        new grpc::Account{totals_, clients_.size()});
    return clients_.emplace_back(Client{account});
  }

  grpc::CallPtr start(Client& client, std::int32_t stream) {
    grpc::Charge charge(client.account, &grpc::Account::requests, 0);
    return grpc::callOf(
        std::shared_ptr<grpc::Exchange>(new grpc::Exchange{stream, std::move(charge)}),
        mailbox_);
  }

  // Starts calls while the account allows, and responds at once. Returns their number.
  int request(Client& client, int calls, std::size_t responseBytes) {
    const std::string response(responseBytes, 'x');
    int started = 0;
    for (; started < calls && !client.account->isBehind(); ++started) {
      start(client, 2 * started + 1)->answer(response);
      for (auto& letter : mailbox_->take()) client.unread.push_back(std::move(letter));
    }
    return started;
  }

  void sayMemoryAndServeAda() {
    say("the server holds ", totals_->bytes / kMiB, " MiB");
    const bool hasStarted = request(connect(), 1, 30) == 1;
    say("Ada's Put ", hasStarted ? "starts, and gets its response" : "waits");
    EXPECT_TRUE(hasStarted) << "other clients' unread responses must not delay Ada";
  }

  // Plays the I/O thread until epoll would put it to sleep.
  void runIoThread() {
    for (pollfd bell{mailbox_->bell(), POLLIN}; ::poll(&bell, 1, 0) == 1;) {
      say("I/O thread: wakes up, and calls take");
      for (const grpc::Letter& letter : mailbox_->take()) {
        say("I/O thread: sends the response of stream ", letter.exchange->stream);
      }
    }
    say("I/O thread: sleeps; responses in the queue: ", mailbox_->letters_.size());
  }

  const std::shared_ptr<grpc::Totals> totals_{new grpc::Totals{.limits = {}}};
  const std::shared_ptr<grpc::Mailbox> mailbox_ = std::make_shared<grpc::Mailbox>();
  std::deque<Client> clients_;
};

TEST_F(Example, ThreeResponses) {
  Client& ada = connect();
  const auto respond = [&](std::int32_t stream) {
    say("worker:     posts the response of stream ", stream);
    start(ada, stream)->answer({});
  };
  respond(3);
  beforeClearingBell = [&] { respond(1); };
  runIoThread();
  respond(5);
  runIoThread();
  EXPECT_TRUE(mailbox_->letters_.empty()) << "every response must be sent";
}

TEST_F(Example, BobStopsReading) {
  const int started = request(connect(), 300, kMiB);
  say("Bob's 300 calls: ", started, " start, ", 300 - started, " wait");
  sayMemoryAndServeAda();
  EXPECT_EQ(started, 4);
}

TEST_F(Example, HundredBobs) {
  std::map<int, int, std::greater<>> clientsByCalls;
  for (int i = 0; i < 100; ++i) ++clientsByCalls[request(connect(), 50, kMiB)];
  for (const auto& [calls, clients] : clientsByCalls) {
    say(clients, " connections hold ", calls, " MiB each");
  }
  sayMemoryAndServeAda();
  EXPECT_EQ(clientsByCalls[4], 64);
  EXPECT_EQ(clientsByCalls[1], 36);
}

}  // namespace
}  // namespace story
