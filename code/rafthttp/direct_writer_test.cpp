#include "rafthttp/direct_writer.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>

#include "rafthttp/members_test.hpp"

namespace rafthttp {
namespace {

// The append with the entry `index`. The codec sends consecutive appends in its short
// form.
Message appendOf(raft::Index index, std::size_t bytes = 10) {
  const raftpb::Entry entry{.term = 1, .index = index, .data = std::string(bytes, 'x')};
  return {.type = raftpb::MessageType::MsgApp,
          .to = 2,
          .from = 1,
          .term = 1,
          .logTerm = 1,
          .index = index - 1,
          .entries = {entry}};
}

// A stream whose connection is a socket that no one reads.
class DirectWrites : public testing::Test {
 protected:
  DirectWrites() { EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0); }
  ~DirectWrites() override {
    isHeld = false;
    until.cancel();
    if (thread.joinable()) thread.join();
    for (const int end : ends) ::close(end);
  }

  void attach() {
    thread = csp::Thread([this] {
      MessageCodec codec;
      direct.writeTo([this](std::string_view bytes) { return write(bytes); }, codec,
                     ends[0]);
    });
    ASSERT_TRUE(eventually([&] { return writer.messages().waitingReceivers() == 1; }));
  }

  bool write(std::string_view bytes) {
    ++writes;
    if (isNonBlocking()) ++nonBlockingWrites;
    while (isHeld) csp::yield();
    if (failsOnce.exchange(false)) return false;
    const ssize_t sent = ::send(ends[0], bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (sent != std::ssize(bytes)) wouldHaveBlocked = true;
    return true;
  }

  bool isNonBlocking() const { return (::fcntl(ends[0], F_GETFL) & O_NONBLOCK) != 0; }

  // A link heartbeat can make the stream busy at any time.
  bool writesDirectly(const Message& m) {
    return eventually([&] { return direct.tryWrite(m); });
  }

  std::array<int, 2> ends{};
  std::atomic<int> writes = 0;
  std::atomic<int> nonBlockingWrites = 0;
  std::atomic<bool> isHeld = false;
  std::atomic<bool> failsOnce = false;
  std::atomic<bool> wouldHaveBlocked = false;
  const csp::Cancellable until = csp::withCancel({});
  StreamWriter writer{until.context};
  DirectWriter direct{writer};
  csp::Thread thread;
};

TEST_F(DirectWrites, NeedAConnectionAndASmallMessage) {
  EXPECT_FALSE(direct.tryWrite(appendOf(1)));
  attach();
  const int bufferBytes = 1 << 20;
  ::setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &bufferBytes, sizeof(bufferBytes));
  EXPECT_TRUE(writesDirectly(appendOf(1)));
  EXPECT_FALSE(direct.tryWrite(appendOf(2, DirectWriter::kMaxMessageBytes)));
}

TEST_F(DirectWrites, MakeTheSocketNonBlockingOnlyForThemselves) {
  attach();
  EXPECT_TRUE(writesDirectly(appendOf(1)));
  EXPECT_EQ(nonBlockingWrites, 1);
  EXPECT_FALSE(isNonBlocking());
}

TEST_F(DirectWrites, DoNotOvertakeAQueuedMessage) {
  attach();
  for (int round = 0; round < 20; ++round) {
    const int before = writes;
    isHeld = true;
    writer.messages().send(appendOf(1));
    csp::Thread release([&] {
      EXPECT_TRUE(eventually([&] { return writes > before; }));
      (void)csp::after(std::chrono::milliseconds(2)).recv();
      isHeld = false;
    });
    EXPECT_TRUE(writesDirectly(appendOf(2)));
    EXPECT_GE(writes, before + 2) << "the queued message was written first";
    release.join();
  }
}

TEST_F(DirectWrites, StopBeforeAWriteWouldBlock) {
  const int bufferBytes = 8192;
  ::setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &bufferBytes, sizeof(bufferBytes));
  attach();
  EXPECT_FALSE(direct.tryWrite(appendOf(1, 30'000)));
  EXPECT_TRUE(writesDirectly(appendOf(1, 1000)));
  for (int i = 0; i < 100; ++i) direct.tryWrite(appendOf(1, 1000));
  EXPECT_FALSE(wouldHaveBlocked);
}

// A part of the message may have been sent, so nothing more may follow it.
TEST_F(DirectWrites, EndTheConnectionAfterAFailureAndResumeOnTheNext) {
  for (int connection = 0; connection < 2; ++connection) {
    attach();
    EXPECT_TRUE(writesDirectly(appendOf(1)));
    const csp::Channel<Message> queue = writer.messages();
    failsOnce = true;
    EXPECT_FALSE(direct.tryWrite(appendOf(2)));
    EXPECT_FALSE(direct.tryWrite(appendOf(2)));
    queue.send(appendOf(2));
    EXPECT_TRUE(eventually([&] { return !writer.messages(); }));
    if (writer.messages()) return;
    thread.join();
    EXPECT_FALSE(direct.tryWrite(appendOf(3)));
  }
}

TEST(DirectAndQueuedWrites, ArriveInOrder) {
  TestMember one(member(1));
  TestMember two(member(2));
  connect(one, two);
  const auto nth = [](raft::Index i) { return appendOf(i, i % 5 == 0 ? 40'000 : 100); };
  for (raft::Index first = 1; first < 300; first += 7) {
    for (raft::Index i = first; i < first + 7; ++i) one.transport.send(nth(i));
    for (raft::Index i = first; i < first + 7; ++i) ASSERT_EQ(two.heard.next(), nth(i));
  }
}

TEST(DirectAndQueuedWrites, APeerWritesToAnIdleStreamBeforeSendReturns) {
  TestMember one(member(1));
  TestMember two(member(2));
  connect(one, two);
  const std::shared_ptr<Peer> peer = one.transport.find(2);
  EXPECT_TRUE(eventually([&] {
    for (int i = 0; i < 200; ++i) {
      const std::uint64_t before = peer->traffic().sentBytes;
      peer->send(heartbeat(1, 2));
      const bool isWritten = peer->traffic().sentBytes > before;
      if (!two.heard.next() || !isWritten) return false;
    }
    return true;
  }));
}

}  // namespace
}  // namespace rafthttp
