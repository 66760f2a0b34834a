// Stopping the HTTP server while clients connect, and its limits.
#include "raftnet/http_server.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "csp/channel.hpp"

namespace raftnet {
namespace {

int connectTo(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  EXPECT_EQ(::connect(socket, reinterpret_cast<sockaddr*>(&address), sizeof(address)), 0);
  return socket;
}

void write(int socket, std::string_view bytes) {
  EXPECT_EQ(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL), std::ssize(bytes));
}

// The handler blocks the server's thread, so that many malformed requests are waiting
// when the server is stopped.
TEST(HttpServer, StopsWhileItRejectsMalformedRequests) {
  for (int round = 0; round < 20; ++round) {
    const auto entered = csp::Channel<csp::Unit>::make(1, "entered");
    const auto resume = csp::Channel<csp::Unit>::make(1, "resume");
    auto server = *HttpServer::open("http://127.0.0.1:0", [&](HttpCall call) {
      call.answer({});
      entered.send({});
      resume.recv();
    });
    std::vector<int> sockets = {connectTo(server->port())};
    write(sockets.front(), "GET / HTTP/1.0\r\n\r\n");
    entered.recv();
    while (sockets.size() < 100) {
      sockets.push_back(connectTo(server->port()));
      write(sockets.back(), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    }
    resume.send({});
    server.reset();
    char first = 0;
    EXPECT_EQ(::recv(sockets.front(), &first, 1, 0), 1) << "the response was sent";
    for (const int socket : sockets) ::close(socket);
  }
}

// Sends a POST request with a body of `bytes` bytes, and returns the socket.
int post(int port, const std::string& path, std::size_t bytes) {
  const int socket = connectTo(port);
  write(socket, "POST " + path + " HTTP/1.0\r\nContent-Length: " + std::to_string(bytes) +
                    "\r\n\r\n" + std::string(bytes, 'x'));
  return socket;
}

// Reads the whole response, closes the socket, and returns the status code.
std::string statusOn(int socket) {
  std::string response(1024, ' ');
  EXPECT_GT(::recv(socket, response.data(), response.size(), MSG_WAITALL), 0);
  ::close(socket);
  return response.substr(response.find(' ') + 1, 3);
}

TEST(HttpServer, RejectsLargeBodiesWhileItBuffersTooManyBytes) {
  constexpr std::size_t kMiB = 1U << 20U;
  const auto entered = csp::Channel<csp::Unit>::make(1, "entered");
  std::vector<HttpCall> held;
  const auto server = *HttpServer::open("http://127.0.0.1:0", [&](HttpCall call) {
    if (call.request().path != "/hold") return call.answer({});
    held.push_back(std::move(call));
    entered.send({});
  });
  for (int round = 0; round < 2; ++round) {
    std::vector<int> sockets;
    while (sockets.size() < 255) {
      sockets.push_back(post(server->port(), "/hold", kMiB));
      entered.recv();
    }
    EXPECT_EQ(statusOn(post(server->port(), "/", kMiB + 1)), "429");
    sockets.push_back(post(server->port(), "/hold", kMiB));
    entered.recv();
    EXPECT_EQ(statusOn(post(server->port(), "/", 16 * 1024 + 1)), "429");
    EXPECT_EQ(statusOn(post(server->port(), "/", 16 * 1024)), "200");
    held.clear();
    for (const int socket : sockets) EXPECT_EQ(statusOn(socket), "503");
  }
}

}  // namespace
}  // namespace raftnet
