// The example of the chapter grpc: Ada reads her responses, and Bob does not. The server,
// its connections and their sessions are real, but have no sockets. One thread plays the
// clients, the I/O thread and the workers, and the story sets the time.
// Links: grpc/drain.cpp
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <deque>

#include "grpc/served_test.hpp"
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

using namespace std::chrono_literals;
using grpc::test::ByHand;

constexpr std::size_t kMiB = 1U << 20U;
constexpr int kNoSocket = -1;
constexpr const char* kPut = "/etcdserverpb.KV/Put";
constexpr const char* kRange = "/etcdserverpb.KV/Range";
constexpr const char* kWatch = "/long";  // the tests' method for a call that stays open
constexpr std::string_view kPutMessage = "\x0a\x01k\x12\x01v";

std::size_t inMiB(std::size_t bytes) {
  return (bytes + kMiB / 2) / kMiB;
}

// Stands for the budget of the next chapter, but only counts.
std::size_t reservedBytes = 0;
std::shared_ptr<void> reserve(std::size_t bytes) {
  reservedBytes += bytes;
  return {&reservedBytes, [bytes](void*) { reservedBytes -= bytes; }};
}

void reserveAndAnswer(grpc::CallPtr call) {
  call->holdUntilSent(reserve(60 * kMiB));
  call->answer(std::string(60 * kMiB, 'x'));
}

void postponeOrAnswer(grpc::CallPtr call) {
  if (call->postpone()) return;  // true while the connection has a backlog
  reserveAndAnswer(std::move(call));
}

struct Client {
  std::shared_ptr<grpc::Account> account;
  std::uint32_t lastStream = UINT32_MAX;  // the first stream is 1
};

class Example : public testing::Test {
 protected:
  Client connect() {
    const std::uint64_t name = ++server_.last_;
    Client client{std::shared_ptr<grpc::Account>(new grpc::Account{totals_, name})};
    server_.connections_.try_emplace(name, kNoSocket, nullptr, client.account,
                                     server_.mailbox_, server_.handlers_);
    connectionOf(client).moved_ = now_;
    send(client, ByHand::preface());
    return client;
  }

  // Ada's connection has a large window, but each of her streams has the default.
  Client connectAda() {
    const Client ada = connect();
    send(ada, ByHand::window(0, 1U << 30U));
    return ada;
  }

  bool isOpen(const Client& client) const {
    return server_.connections_.contains(client.account->connection);
  }
  grpc::Connection& connectionOf(const Client& client) {
    return server_.connections_.at(client.account->connection);
  }
  grpc::Session& sessionOf(const Client& client) {
    return *connectionOf(client).session_;
  }

  void send(const Client& client, std::string_view frames) {
    EXPECT_TRUE(connectionOf(client).take(frames)) << "the frames are valid";
    flush(client);
  }

  // Delivers the responses, and discards the bytes that the client's window admits.
  void flush(const Client& client) {
    for (bool isBusy = true; isBusy;) {
      server_.deliver();
      std::string output;
      sessionOf(client).give(output);
      isBusy = !output.empty() || !server_.mailbox_->letters_.empty();
    }
  }

  // Sends the requests together, and returns the number of calls that start.
  int request(Client& client, const char* method, int calls = 1) {
    const std::string_view message = method == kPut ? kPutMessage : "";
    std::string frames;
    for (int i = 0; i < calls; ++i) {
      frames += ByHand::call(client.lastStream += 2, method, message);
    }
    const int before = started_;
    send(client, frames);
    return started_ - before;
  }

  // Responds at once, with 1 MiB to a Range.
  static void respond(grpc::CallPtr call) {
    call->answer(std::string(call->request().method == kRange ? kMiB : 30, 'x'));
  }
  void keepCalls() {
    handle_ = [this](grpc::CallPtr call) { kept_.push_back(std::move(call)); };
  }

  std::size_t unreadMiB() const {
    std::size_t bytes = 0;
    for (const auto& [name, connection] : server_.connections_) {
      bytes += connection.account_->answers;
    }
    return inMiB(bytes);
  }

  void serveAda(Client ada) {
    const bool isServed = request(ada, kPut) == 1 && sessionOf(ada).streams_.empty();
    say("Ada's Put ", isServed ? "starts, and gets its response" : "waits");
    EXPECT_TRUE(isServed) << "other clients must not delay Ada";
  }

  // Ada opens 1,000 watches, and returns whether her Put then starts.
  bool putStartsAfterWatches() {
    keepCalls();
    Client ada = connectAda();
    const int watches = request(ada, kWatch, 1000);
    EXPECT_EQ(watches, 1000) << "all watches must start";
    const bool hasPut = request(ada, kPut) == 1;
    say(watches, " watches are open, and Ada's Put ", hasPut ? "starts" : "waits");
    return hasPut;
  }

  // Plays the I/O thread until epoll would put it to sleep.
  void runIoThread(const Client& client) {
    grpc::Mailbox& mailbox = *server_.mailbox_;
    for (pollfd bell{mailbox.bell(), POLLIN}; ::poll(&bell, 1, 0) == 1;) {
      say("I/O thread: wakes up, and calls take");
      for (grpc::Letter& letter : mailbox.take()) {
        say("I/O thread: sends the response of stream ", letter.exchange->stream);
        connectionOf(client).deliver(std::move(letter));
      }
    }
    say("I/O thread: sleeps; responses in the queue: ", mailbox.letters_.size());
  }

  csp::TimePoint now_ = csp::Clock::now();
  int started_ = 0;
  grpc::Handle handle_ = respond;
  const std::shared_ptr<grpc::Totals> totals_ = grpc::test::totalsOf({});
  grpc::Server server_{kNoSocket,
                       nullptr,
                       {.call =
                            [this](grpc::CallPtr call) {
                              ++started_;
                              handle_(std::move(call));
                            }},
                       totals_};
  std::deque<grpc::CallPtr> kept_;
};

TEST_F(Example, OnePut) {
  keepCalls();
  const Client ada = connectAda();
  const std::string bytes = grpc::framed(kPutMessage);
  send(ada, ByHand::headers(1, kPut));
  send(ada, ByHand::frame(ByHand::Data, 0, 1, bytes.substr(0, 8)));
  say("8 bytes arrive: ", kept_.empty() ? "no call starts" : "a call starts");
  ASSERT_TRUE(kept_.empty()) << "an incomplete message must not start a call";
  send(ada, ByHand::frame(ByHand::Data, 1, 1, bytes.substr(8)));
  ASSERT_EQ(kept_.size(), 1U) << "the complete message must start a call";
  const grpc::Request& request = kept_.front()->request();
  say("3 bytes arrive: ", request.method, " starts, with a message of ",
      request.message.size(), " bytes");
  EXPECT_EQ(request.message, kPutMessage) << "the handler gets no prefix";
}

TEST_F(Example, ThreeResponses) {
  keepCalls();
  Client ada = connectAda();
  ASSERT_EQ(request(ada, kPut, 3), 3) << "Ada's three calls must start";
  const auto post = [&](std::size_t stream) {
    say("worker:     posts the response of stream ", stream);
    respond(std::move(kept_[stream / 2]));
  };
  post(3);
  beforeClearingBell = [&] { post(1); };
  runIoThread(ada);
  post(5);
  runIoThread(ada);
  EXPECT_TRUE(server_.mailbox_->letters_.empty()) << "every response must be sent";
}

TEST_F(Example, BobStopsReading) {
  Client bob = connect();
  const int started = request(bob, kRange, 300);
  say("Bob's 300 calls: ", started, " start, ", 300 - started, " wait");
  say("unread responses: ", unreadMiB(), " MiB");
  serveAda(connectAda());
  EXPECT_EQ(started, 4) << "Bob's calls must wait once more than 4 MiB are unread";
}

TEST_F(Example, SlowWorkers) {
  keepCalls();
  Client bob = connect();
  const int atOnce = request(bob, kRange, 20'000);
  say("before the first response: ", atOnce, " calls have started");
  const std::string response(16U << 10U, 'x');
  while (!kept_.empty()) {
    kept_.front()->answer(response);
    kept_.pop_front();
    flush(bob);
  }
  say("after the last response:   ", started_, " calls have started, ", 20'000 - started_,
      " wait");
  say("unread responses: ", unreadMiB(), " MiB");
  EXPECT_EQ(atOnce, 1000) << "at most 1,000 short calls may be in progress";
  EXPECT_EQ(unreadMiB(), 20U) << "Bob may hold 4 MiB and 1,000 further responses";
}

TEST_F(Example, HundredBobs) {
  std::map<int, int, std::greater<>> clientsByCalls;
  for (int i = 0; i < 100; ++i) {
    Client bob = connect();
    ++clientsByCalls[request(bob, kRange, 10)];
  }
  for (const auto& [calls, clients] : clientsByCalls) {
    say(clients, " connections hold ", calls, " MiB each");
  }
  say("unread responses: ", unreadMiB(), " MiB");
  serveAda(connectAda());
  EXPECT_EQ(clientsByCalls[4], 64) << "64 connections of 4 MiB fill the server";
  EXPECT_EQ(clientsByCalls[1], 36) << "a full server allows one unread response";
}

TEST_F(Example, StalledClients) {
  const Client ada = connectAda();
  std::vector<Client> bobs;
  for (int i = 0; i < 100; ++i) request(bobs.emplace_back(connect()), kRange, 10);
  const std::string ping = ByHand::frame(ByHand::Ping, 0, 0, "12345678");
  std::map<int, std::size_t> bobsBySecond;
  for (int tenths = 0; tenths <= 600; ++tenths, now_ += 100ms) {
    server_.sweep(now_);
    std::erase_if(bobs, [this](const Client& bob) { return !isOpen(bob); });
    if (tenths == 40 || tenths == 50 || tenths == 600) {
      say("after ", tenths / 10, " s: ", bobs.size(), " Bobs are connected, with ",
          unreadMiB(), " MiB unread");
      bobsBySecond[tenths / 10] = bobs.size();
      EXPECT_EQ(totals_->isFull(), tenths < 50) << "the server is full for 5 seconds";
    }
    for (const Client& bob : bobs) send(bob, tenths % 10 == 0 ? ping : "");
  }
  EXPECT_EQ(bobsBySecond[4], 100U) << "no connection is stalled before 5 seconds";
  EXPECT_EQ(bobsBySecond[5], 90U) << "closing ten large connections is enough";
  EXPECT_EQ(bobsBySecond[60], 0U) << "pings must not keep a connection open";
  ASSERT_TRUE(isOpen(ada)) << "a client with nothing to read may stay silent";
  serveAda(ada);
}

TEST_F(Example, UnfinishedRequests) {
  const Client bob = connect();
  const std::string bytes = grpc::framed(std::string(kMiB, 'x')).substr(0, kMiB);
  constexpr std::size_t kFrameBytes = 16U << 10U;
  for (std::uint32_t stream = 1; stream < 2 * 400; stream += 2) {
    send(bob, ByHand::headers(stream, kPut));
    for (std::size_t at = 0; at < kMiB && sessionOf(bob).find(stream);
         at += kFrameBytes) {
      send(bob, ByHand::frame(ByHand::Data, 0, stream, bytes.substr(at, kFrameBytes)));
    }
  }
  const auto& streams = sessionOf(bob).streams_;
  std::size_t buffered = 0;
  for (const auto& [id, stream] : streams) {
    buffered += stream.exchange->request.message.size();
  }
  say("Bob's 400 requests: ", streams.size(), " are buffered, ", 400 - streams.size(),
      " are rejected");
  say("buffered requests: ", inMiB(buffered), " MiB");
  serveAda(connectAda());
  EXPECT_LE(buffered, totals_->limits.all) << "requests must not exceed 256 MiB";
}

TEST_F(Example, RapidReset) {
  keepCalls();
  const Client bob = connect();
  bool isAccepted = true;
  for (std::uint32_t stream = 1; isAccepted && stream < 2 * 10'000; stream += 2) {
    send(bob, ByHand::call(stream, kRange, ""));
    isAccepted = connectionOf(bob).take(
        ByHand::frame(ByHand::Reset, 0, stream, {"\0\0\0\x08", 4}));
  }
  say("with one open stream at a time, Bob starts ", started_, " calls");
  say("his connection ", isAccepted ? "stays open" : "is closed");
  EXPECT_FALSE(isAccepted) << "too many resets must close the connection";
  EXPECT_EQ(started_, 5001) << "5,000 resets in a second are allowed";
}

TEST_F(Example, LargeRange) {
  Client ada = connectAda();
  handle_ = reserveAndAnswer;
  request(ada, kRange);
  handle_ = respond;
  say("Ada is still reading: answers = ", inMiB(ada.account->answers),
      " MiB, reserved = ", inMiB(ada.account->reserved), " MiB");
  const bool hasPut = request(ada, kPut) == 1;
  say("her Put ", hasPut ? "starts" : "waits");
  EXPECT_TRUE(hasPut) << "a large response must not delay small calls";
}

TEST_F(Example, FiveReservations) {  // shows harm
  handle_ = reserveAndAnswer;
  Client bob = connect();
  const int started = request(bob, kRange, 5);
  say("Bob's 5 calls: ", started, " start, and reserve ", inMiB(reservedBytes), " MiB");
  EXPECT_EQ(inMiB(reservedBytes), 300U) << "isBehind ignores reserved responses";
}

TEST_F(Example, PostponedRanges) {
  handle_ = postponeOrAnswer;
  Client bob = connect();
  const auto& postponed = sessionOf(bob).postponed_;
  request(bob, kRange, 5);
  say("Bob's 5 calls: ", postponed.size(), " are postponed, ", inMiB(reservedBytes),
      " MiB are reserved");
  ASSERT_EQ(postponed.size(), 4U) << "only one large response may be unread";
  EXPECT_EQ(started_, 5) << "a postponed call must not start during the backlog";
  send(bob, ByHand::window(0, 64 * kMiB) + ByHand::window(1, 64 * kMiB));
  say("Bob reads one: ", postponed.size(), " are postponed, ", inMiB(reservedBytes),
      " MiB are reserved");
  EXPECT_EQ(postponed.size(), 3U) << "a postponed call must start when Bob has read";
  EXPECT_EQ(inMiB(reservedBytes), 60U) << "a sent response must free its reservation";
}

TEST_F(Example, WatchesAsShortCalls) {  // shows harm
  totals_->kindOf = [](std::string_view) { return grpc::CallKind::Short; };
  EXPECT_FALSE(putStartsAfterWatches()) << "1,000 short calls are in progress";
}

TEST_F(Example, LongLivedWatches) {
  EXPECT_TRUE(putStartsAfterWatches()) << "watches must not delay short calls";
}

}  // namespace
}  // namespace story
