// Tests that long-lived calls, silent connections and slow calls leave capacity for short
// calls.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <cstring>
#include <list>

#include "etcdserver/testing/members_test.hpp"
#if STAGE >= WATCH
#include "etcdserverpb/concurrency.hpp"
#endif
#include "etcdserverpb/maintenance.hpp"
#include "rafthttp/http.hpp"
#include "raftnet/file_limit_test.hpp"

namespace etcdserver {
namespace {

using namespace test;
using grpc::test::ByHand;

std::string urlOf(Etcds& etcds) {
  return base::text("http://127.0.0.1:", etcds.port(1));
}

int healthOf(Etcds& etcds, const char* path = "/health") {
  httplib::Client curl("127.0.0.1", etcds.port(1));
  curl.set_read_timeout(20);
  const auto response = curl.Get(path);
  return response ? response->status : 0;
}

// The member accepts 20 connections.
std::unique_ptr<Etcds> newSmallMember() {
  return raftnet::withFileLimit(80, [] { return std::make_unique<Etcds>(1); });
}

TEST(Capacity, ABackupAndAPutStartBesideBackupsThatAreNotRead) {
  Etcds etcds(1);
  for (const char* key : {"a", "b", "c", "d"}) {
    etcds.put(1, key, std::string(1'000'000, 'x'));
  }
  const ByHand client(urlOf(etcds));
  client.send(ByHand::preface() + ByHand::window(0, 1U << 30U));
  for (const std::uint32_t stream : {1U, 3U, 5U, 7U, 9U}) {
    client.send(ByHand::call(stream, kSnapshot));
    const std::string data = ByHand::frame(ByHand::Data, 0, stream, "").substr(3);
    ASSERT_NE(client.readUntil(data).find(data), std::string::npos) << stream;
  }
  client.send(ByHand::call(11, kPut, pb::marshal(putOf("e", "1"))));
  const pb::RangeRequest read{.key = "e"};
  EXPECT_TRUE(eventually(
      [&] { return etcds.ask<pb::RangeResponse>(1, kRange, read).count == 1; }));
}

TEST(Capacity, LocalCallsAreServedWhileOthersWaitForALeader) {
  Etcds etcds(3);
  etcds.kill(2);
  etcds.kill(3);
  etcds.depose();
  const auto client = etcds.client(1);
  int ended = 0;
  const std::string linearizable = pb::marshal(pb::MemberListRequest{true});
  for (int i = 0; i < 10; ++i) {
    const auto count = [&](const grpc::Reply&) { ++ended; };
    client->ask(kPut, pb::marshal(putOf("a", "1")), count);
    client->ask(kRange, pb::marshal(pb::RangeRequest{.key = "a"}), count);
    client->ask(kMemberList, linearizable, count);
    const pb::RangeRequest local{.key = "a", .serializable = true};
    EXPECT_EQ(client->call(kRange, pb::marshal(local)).status, Status());
    EXPECT_EQ(client->call(kMemberList, "").status, Status());
    EXPECT_EQ(client->call(kStatus, "").status, Status());
  }
  EXPECT_EQ(healthOf(etcds, "/health?serializable=true"), 200);
  EXPECT_EQ(healthOf(etcds), 503);
  client->call(kStatus, "");
  EXPECT_LT(ended, 30) << "the local calls did not wait for all the timeouts";
}

TEST(Capacity, SilentConnectionsOfEitherProtocolDoNotKeepHealthChecksOut) {
  const auto etcds = newSmallMember();
  for (const std::string& greeting :
       {std::string(), ByHand::preface(), std::string("GET")}) {
    std::list<ByHand> silent;
    for (int i = 0; i < 30; ++i) silent.emplace_back(urlOf(*etcds)).send(greeting);
    EXPECT_EQ(healthOf(*etcds), 200) << greeting;
  }
}
#if STAGE >= WATCH

TEST(Capacity, ThousandsOfWatchersAndLockWaitersDoNotBlockAnUnlock) {
  Etcds etcds(1);
  const auto client = etcds.client(1);
  const std::string lock = pb::marshal(pb::CampaignRequest{.name = "lock"});
  const auto held =
      pb::unmarshal<pb::LockResponse>(client->call(kLock, lock).messages.at(0));
  int created = 0;
  const std::string watch =
      pb::marshal(pb::WatchRequest{pb::WatchCreateRequest{"quiet"}});
  for (int i = 0; i < 1100; ++i) {
    client->begin(
        kWatch, watch, [&](auto) { ++created; }, [](const grpc::Reply&) {});
  }
  ASSERT_TRUE(eventually([&] { return client->work(10) && created == 1100; }));
  int granted = 0;
  for (int i = 0; i < 1100; ++i) {
    client->ask(kLock, lock,
                [&](const grpc::Reply& r) { granted += r.status == Status(); });
  }
  bool isUnlocked = false;
  client->ask(kUnlock, pb::marshal(pb::UnlockRequest{held->key}),
              [&](const grpc::Reply& r) { isUnlocked = r.status == Status(); });
  EXPECT_TRUE(eventually([&] { return client->work(10) && isUnlocked && granted > 0; }));
}

std::string jsonPost(const char* path, std::string_view body) {
  return base::text("POST ", path,
                    " HTTP/1.1\r\nHost: a\r\nContent-Length: ", body.size(), "\r\n\r\n",
                    body);
}

std::string jsonWatchOfA() {
  return jsonPost("/v3/watch", R"({"create_request":{"key":"YQ=="}})");
}

// Starts 5,000 watchers and a put, and returns whether each watcher gets the event. It
// runs in a forked child, so it must not allocate memory.
bool watchersSeeAPut(int port, std::string_view watch, std::string_view put) {
  const auto open = [port](std::string_view request) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<std::uint16_t>(port));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
    const timeval timeout{.tv_sec = 60, .tv_usec = 0};
    ::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    if (::connect(socket, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0) {
      ::send(socket, request.data(), request.size(), MSG_NOSIGNAL);
    }
    return socket;
  };
  const auto receives = [](int socket, std::string_view text) {
    std::array<char, 2048> bytes{};
    for (std::size_t size = 0; !std::strstr(bytes.data(), text.data());) {
      const ssize_t more = ::recv(socket, &bytes[size], bytes.size() - 1 - size, 0);
      if (more <= 0 || std::strstr(bytes.data(), " 429 ")) return false;
      size += static_cast<std::size_t>(more);
    }
    return true;
  };
  std::array<int, 5000> watchers{};
  for (int& each : watchers) each = open(watch);
  const auto allReceive = [&](std::string_view text) {
    return std::ranges::all_of(watchers, [&](int each) { return receives(each, text); });
  };
  return allReceive("created") && receives(open(put), " 200 ") && allReceive("events");
}

// The clients run in another process, so that the member has all the files for itself.
TEST(Capacity, TwentyThousandFilesSufficeForFiveThousandJsonWatchers) {
  constexpr rlim_t kFiles = 20'000;
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  if (limit.rlim_max < kFiles) GTEST_SKIP() << "`ulimit -Hn` is below " << kFiles;
  const std::string watch = jsonWatchOfA();
  const std::string put = jsonPost("/v3/kv/put", R"({"key":"YQ=="})");
  const int status = raftnet::withFileLimit(kFiles, [&] {
    Etcds etcds(1);
    const int port = etcds.port(1);
    const pid_t child = ::fork();
    if (child == 0) ::_exit(watchersSeeAPut(port, watch, put) ? 0 : 1);
    int its = -1;
    ::waitpid(child, &its, 0);
    return its;
  });
  EXPECT_EQ(status, 0);
}

TEST(Capacity, JsonWatchersLeaveConnectionsForShortCallsAndFreeTheirSlots) {
  const auto etcds = newSmallMember();
  const std::string post = jsonWatchOfA();
  std::list<ByHand> watchers;
  const auto addWatcher = [&] {
    watchers.emplace_back(urlOf(*etcds)).send(post);
    if (watchers.back().readUntil("}").starts_with("HTTP/1.1 200")) return true;
    watchers.pop_back();
    return false;
  };
  for (int i = 0; i < 16; ++i) ASSERT_TRUE(addWatcher());
  EXPECT_FALSE(addWatcher());
  const grpc::Client::Headers soon = {{"grpc-timeout", "20S"}};
  EXPECT_EQ(etcds->client(1)->call(kWatch, "", soon).status.code,
            Code::ResourceExhausted);
  EXPECT_EQ(healthOf(*etcds), 200);
  etcds->put(1, "b", "1");
  watchers.pop_front();
  EXPECT_TRUE(eventually(addWatcher));
}
#endif

}  // namespace
}  // namespace etcdserver
