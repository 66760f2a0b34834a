// Tests the bytes that Chunks writes, and its state while the client does not read.
#include "etcdserver/gateway/chunks.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>

#include "csp/machine.hpp"

namespace etcdserver {
namespace {

class ChunkedResponse : public testing::Test {
 protected:
  ChunkedResponse() {
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends_.data()), 0);
    const int bytes = 8192;
    ::setsockopt(server(), SOL_SOCKET, SO_SNDBUF, &bytes, sizeof(bytes));
  }
  ~ChunkedResponse() override {
    for (const int each : ends_) ::close(each);
  }

  int server() const { return ends_[0]; }
  int client() const { return ends_[1]; }

  // Returns the bytes that have arrived, followed by "<end>" at the end of the stream.
  std::string received(int flags = MSG_DONTWAIT) const {
    std::string all;
    std::array<char, 4096> part{};
    ssize_t size = 0;
    while ((size = ::recv(client(), part.data(), part.size(), flags)) > 0) {
      all.append(part.data(), static_cast<std::size_t>(size));
    }
    return size == 0 ? all + "<end>" : all;
  }

  const std::string large = std::string(200'000, 'x');

 private:
  std::array<int, 2> ends_ = {-1, -1};
};

TEST_F(ChunkedResponse, SendsTheHeadersOnceAndEachLineAsAChunk) {
  Chunks chunks(server(), {{"Vary", "Origin"}});
  EXPECT_FALSE(chunks.hasBegun());
  chunks.write("first");
  EXPECT_TRUE(chunks.hasBegun());
  EXPECT_EQ(received(),
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nVary: Origin\r\n"
            "Content-Type: application/json\r\nConnection: close\r\n\r\n5\r\nfirst\r\n");
  chunks.write("the second one");
  chunks.end();
  EXPECT_EQ(received(), "e\r\nthe second one\r\n0\r\n\r\n<end>");
}

TEST_F(ChunkedResponse, HasNoChunksForHttp10) {
  Chunks chunks(server(), {}, false);
  chunks.write("first");
  chunks.end();
  EXPECT_EQ(received(),
            "HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n"
            "Connection: close\r\n\r\nfirst<end>");
}

TEST_F(ChunkedResponse, IsFlushedOnlyWhenTheClientHasReadEnough) {
  Chunks chunks(server());
  EXPECT_TRUE(chunks.flush());
  chunks.write(large);
  EXPECT_FALSE(chunks.flush());
  EXPECT_FALSE(chunks.isOver());
  std::string all;
  csp::Thread reader([&] { all = received(0); });
  EXPECT_TRUE(chunks.drain());
  EXPECT_TRUE(chunks.flush());
  chunks.end();
  reader.join();
  EXPECT_TRUE(all.ends_with("\r\n" + large + "\r\n0\r\n\r\n<end>"));
}

TEST_F(ChunkedResponse, ItsEndingFitsEvenIfTheSocketIsFull) {
  Chunks chunks(server());
  chunks.write("first");
  while (::send(server(), large.data(), 100, MSG_DONTWAIT) > 0) continue;
  chunks.end();
  EXPECT_TRUE(received().ends_with("x0\r\n\r\n<end>"));
}

TEST_F(ChunkedResponse, IsOverWhenTheClientClosesItsSendingSide) {
  Chunks chunks(server());
  chunks.write(large);
  ::shutdown(client(), SHUT_WR);
  EXPECT_TRUE(chunks.isOver());
  EXPECT_FALSE(chunks.drain());
}

TEST_F(ChunkedResponse, IsOverIfItHasNoSocket) {
  EXPECT_TRUE(Chunks(-1).isOver());
}

}  // namespace
}  // namespace etcdserver
