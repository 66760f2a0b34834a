// Tests the handshake and the frames of WebSocket, without the gateway.
#include "etcdserver/gateway/websocket.hpp"

#include <gmock/gmock.h>
#include <sys/socket.h>

#include <array>

#include "base/text.hpp"
#include "grpc/served_test.hpp"

namespace etcdserver::test {
namespace {

// A WebSocket at one end of a socket pair, and the test at the other end.
class WebSocketFrames : public testing::Test {
 protected:
  static std::array<grpc::Descriptor, 2> newPair() {
    std::array<int, 2> ends{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()), 0);
    return {grpc::Descriptor(ends[0]), grpc::Descriptor(ends[1])};
  }
  // Sends a short frame whose mask is zero.
  void send(char first, const std::string& payload) {
    client_.out +=
        std::string{first, static_cast<char>(0x80U | payload.size()), 0, 0, 0, 0};
    client_.out += payload;
    ASSERT_TRUE(client_.flush());
  }
  // Returns what has arrived, followed by "<end>" if the server has shut down its side.
  std::string received() {
    std::string all;
    while (const auto bytes = client_.read()) {
      if (bytes->empty()) return all;
      all += *bytes;
    }
    return all + "<end>";
  }

  const std::array<grpc::Descriptor, 2> ends_ = newPair();
  grpc::Socket client_{::dup(ends_[0].get())};
  WebSocket server_{ends_[1].get(), "handshake"};
};

TEST_F(WebSocketFrames, AreSentAtOnceAndEndWithACloseFrame) {
  EXPECT_EQ(received(), "handshake");
  server_.write("hi");
  EXPECT_EQ(received(), "\x81\x02hi");
  EXPECT_TRUE(server_.flush());
  EXPECT_FALSE(server_.isOver());
  server_.close();
  EXPECT_EQ(received(), "\x88\x02\x03\xe8<end>");
}

TEST_F(WebSocketFrames, OnlyMessagesWithContentBecomeLines) {
  EXPECT_EQ(server_.read(), "");
  send('\x81', "one");
  send('\x81', "");
  send('\x89', "ping");
  send('\x82', "two");
  EXPECT_EQ(server_.read(), "one\ntwo\n");
  EXPECT_EQ(received(), "handshake\x8a\x04ping");
  EXPECT_EQ(server_.read(), "");
  EXPECT_FALSE(server_.isOver());
}

TEST_F(WebSocketFrames, AreNotReadWhileOutputIsPending) {
  server_.write(std::string(4U << 20U, 'x'));
  EXPECT_FALSE(server_.flush());
  send('\x81', "one");
  EXPECT_EQ(server_.read(), "");
  EXPECT_FALSE(server_.isOver());
  while (!server_.flush()) ASSERT_FALSE(received().empty());
  EXPECT_EQ(server_.read(), "one\n");
}

TEST_F(WebSocketFrames, ACloseFrameOfTheClientEndsTheConnection) {
  send('\x88', "\x03\xe8");
  EXPECT_EQ(server_.read(), "");
  EXPECT_TRUE(server_.isOver());
  server_.write("too late");
  EXPECT_EQ(received(), "handshake\x88\x02\x03\xe8");
}

TEST_F(WebSocketFrames, AHangUpIsNoticedWithoutARead) {
  client_.endWriting();
  EXPECT_TRUE(server_.isOver());
}

TEST_F(WebSocketFrames, AFailedWriteEndsTheConnection) {
  ASSERT_EQ(::shutdown(client_.fd(), SHUT_RD), 0);
  EXPECT_FALSE(server_.isOver());
  server_.write("unwanted");
  EXPECT_TRUE(server_.isOver());
}

// The key and its digest are the example of RFC 6455.
TEST(WebSocketUpgrade, NeedsAGetWithAllFourHeadersAndEchoesTheBearerSubprotocol) {
  const auto server = *raftnet::HttpServer::open("http://127.0.0.1:0", [](auto call) {
    const bool asks = asksForWebSocket(call);
    call.answer({.body = asks ? webSocketHandshake(call).value_or("invalid") : "plain"});
  });
  const auto responseTo = [&](const char* method, const std::string& headers) {
    const grpc::test::ByHand client(base::text("http://127.0.0.1:", server->port()));
    client.send(base::text(method, " / HTTP/1.0\r\n", headers, "\r\n"));
    const std::string response = client.readUntil();
    return response.substr(response.find("\r\n\r\n") + 4);
  };
  const std::string upgrade = "Upgrade: WEBSOCKET\r\n";
  const std::string connection = "Connection: close, Upgrade\r\n";
  const std::string version = "Sec-WebSocket-Version: 13\r\n";
  const std::string key = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";
  const std::string all = upgrade + connection + version + key;
  const std::string accepted =
      "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
      "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n";
  EXPECT_EQ(responseTo("GET", all), accepted + "\r\n");
  EXPECT_EQ(responseTo("GET", all + "Sec-WebSocket-Protocol: Bearer, secret\r\n"),
            accepted + "Sec-WebSocket-Protocol: Bearer\r\n\r\n");
  EXPECT_EQ(responseTo("POST", all), "plain");
  EXPECT_EQ(responseTo("GET", connection + version + key), "plain");
  EXPECT_EQ(responseTo("GET", upgrade + version + key), "plain");
  EXPECT_EQ(responseTo("GET", upgrade + connection + key), "invalid");
  EXPECT_EQ(responseTo("GET", upgrade + connection + version), "invalid");
}

}  // namespace
}  // namespace etcdserver::test
