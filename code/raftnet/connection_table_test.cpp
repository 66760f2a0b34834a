// Which connections a full HTTP server closes.
#include "raftnet/connection_table.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.hpp"
#include "base/text.hpp"
#include "csp/channel.hpp"
#include "csp/eventually_test.hpp"
#include "raftnet/file_limit_test.hpp"
#include "raftnet/http_server.hpp"
#include "raftnet/sockets.hpp"

namespace raftnet {
namespace {

using Sockets = std::vector<int>;

TEST(ConnectionTable, AConnectionIsIdleOnlyBetweenRequests) {
  constexpr std::chrono::milliseconds kTick{1};
  csp::TimePoint now = {};
  ConnectionTable table;
  table.add(7, now);
  EXPECT_EQ(table.idleAt(now + kMinSilentTime - kTick), Sockets{});
  EXPECT_EQ(table.idleAt(now + kMinSilentTime), Sockets{7});
  for (int request = 0; request < 2; ++request) {
    table.markBusy(7);
    now += std::chrono::hours(1);
    EXPECT_EQ(table.idleAt(now), Sockets{});
    EXPECT_EQ(table.all(), Sockets{7});
    table.markUsed(7, now);
    EXPECT_EQ(table.idleAt(now + kMinIdleTime - kTick), Sockets{});
    EXPECT_EQ(table.idleAt(now + kMinIdleTime), Sockets{7});
  }
  table.remove(7);
  table.markUsed(7, now);
  EXPECT_EQ(table.size(), 0U);
}

TEST(ConnectionTable, SilentClientsDoNotKeepARequestOutOfAFullServer) {
  const auto calls = csp::Channel<HttpCall>::make(10);
  const auto server = withFileLimit(3 * 20, [&] {
    return *HttpServer::open("http://127.0.0.1:0",
                             [&](HttpCall call) { calls.send(std::move(call)); });
  });
  const std::string url = base::text("http://127.0.0.1:", server->port());
  Sockets sockets;
  const auto request = [&] {
    const std::string_view get = "GET /health HTTP/1.0\r\n\r\n";
    sockets.push_back(*connectTo(url));
    ::send(sockets.back(), get.data(), get.size(), MSG_NOSIGNAL);
    RAFT_CHECK(csp::eventually([&] { return calls.size() > 0; }), "the request gets in");
    return *calls.recv();
  };
  HttpCall inProgress = request();
  for (int round = 0; round < 2; ++round) {
    for (int i = 0; i < 60; ++i) sockets.push_back(*connectTo(url));
    request();
  }
  inProgress.answer({});
  char first = 0;
  EXPECT_EQ(::recv(sockets.front(), &first, 1, 0), 1)
      << "the busy connection stayed open";
  for (const int socket : sockets) ::close(socket);
}

}  // namespace
}  // namespace raftnet
