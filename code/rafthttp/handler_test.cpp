#include "rafthttp/handler.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <list>

#include "rafthttp/crew.hpp"
#include "rafthttp/members_test.hpp"
#include "raftpb/codec.hpp"

namespace rafthttp {
namespace {

using raftpb::MessageType;

class Handler : public testing::Test {
 protected:
  httplib::Result post(const std::string& path, const std::string& body) {
    return newClient(member.url(), {})->Post(path, headers, body, "application/protobuf");
  }
  httplib::Result get(const std::string& path) {
    return newClient(member.url(), {})->Get(path, headers);
  }

  const Config peer{.id = 2, .clusterId = 7};
  httplib::Headers headers = headersOf(peer, 1);
  TestMember member{{.id = 1, .clusterId = 7}};
};

const std::string kHeartbeat = raftpb::marshal(
    Message{.type = MessageType::MsgHeartbeat, .to = 1, .from = 2, .term = 1});

TEST_F(Handler, DeliversAPostedMessage) {
  EXPECT_EQ(post("/raft", kHeartbeat)->status, 204);
  EXPECT_EQ(member.heard.next()->from, 2U);
}

// etcd#17081. INV-TRANSPORT-3
TEST_F(Handler, RejectsAMessageForAnotherMember) {
  for (const raft::NodeId to : {3U, 0U}) {
    const Message m{.type = MessageType::MsgHeartbeat, .to = to, .from = 2, .term = 1};
    EXPECT_EQ(post("/raft", raftpb::marshal(m))->status, 400)
        << "a message for another member must be rejected";
  }
  EXPECT_EQ(member.heard.messages.size(), 0U);
}

TEST_F(Handler, RejectsLocalAndMalformedMessages) {
  const auto refusal = [&](const Message& m) {
    return post("/raft", raftpb::marshal(m))->body;
  };
  EXPECT_EQ(refusal({.type = MessageType::MsgHup, .to = 1, .from = 2}),
            "raft: cannot step raft local message\n");
  // This member's storage thread uses such a message to report that an entry is durable.
  EXPECT_EQ(refusal({.type = MessageType::MsgAppResp, .to = 1, .from = 1, .term = 1}),
            "raft: cannot step raft local message\n");
  EXPECT_EQ(member.heard.messages.size(), 0U);
  EXPECT_EQ(post("/raft", "\xff")->status, 400);
  EXPECT_EQ(post("/raft/snapshot", kHeartbeat)->status, 400);
}

// INV-TRANSPORT-3
TEST_F(Handler, RefusesOtherClustersAndVersions) {
  headers = headersOf({.id = 2, .clusterId = 8}, 1);
  EXPECT_EQ(post("/raft", kHeartbeat)->body, "cluster ID mismatch\n");
  headers = headersOf({.id = 2, .clusterId = 7, .version = "2.0.0"}, 1);
  EXPECT_EQ(post("/raft", kHeartbeat)->body, "incompatible version\n");
  headers.clear();
  EXPECT_EQ(get("/raft/stream/message/2")->status, 412);
}

TEST_F(Handler, RejectsAMessageFromARemovedMember) {
  member.heard.removed = 2;
  const auto answer = post("/raft", kHeartbeat);
  EXPECT_EQ(answer->status, 403);
  EXPECT_EQ(errorOf(answer), Errc::MemberRemoved);
  EXPECT_EQ(member.heard.messages.size(), 0U);
}

// Covers the responses of this transport and of etcd's.
TEST(Answer, MapsStatusAndBodyToAnError) {
  const auto error = [](int status, const std::string& body) {
    auto response = std::make_unique<httplib::Response>();
    response->status = status;
    response->body = body;
    return errorOf({std::move(response), httplib::Error::Success});
  };
  EXPECT_FALSE(error(200, ""));
  EXPECT_FALSE(error(204, ""));
  EXPECT_EQ(error(410, ""), Errc::MemberRemoved);
  EXPECT_EQ(error(403, "the member has been permanently removed from the cluster\n"),
            Errc::MemberRemoved);
  EXPECT_EQ(error(403, "Forbidden"), Errc::UnexpectedStatus);
  EXPECT_EQ(error(404, ""), Errc::MemberNotFound);
  EXPECT_EQ(error(412, "cluster ID mismatch\n"), Errc::ClusterIdMismatch);
  EXPECT_EQ(error(412, "incompatible version\n"), Errc::IncompatibleVersion);
  EXPECT_EQ(error(412, "to field mismatch\n"), Errc::UnexpectedStatus);
  EXPECT_EQ(error(500, ""), Errc::UnexpectedStatus);
}

TEST_F(Handler, OpensStreamsForPeersOnly) {
  EXPECT_EQ(get("/raft/stream/message/x")->status, 404);
  EXPECT_EQ(get("/raft/stream/message/2")->body, "error sender not found\n");
  member.transport.addPeer(2, {"http://127.0.0.1:1"});
  headers = headersOf(peer, 3);
  EXPECT_EQ(get("/raft/stream/message/2")->body, "to field mismatch\n");
  member.heard.removed = 2;
  EXPECT_EQ(get("/raft/stream/msgapp/2")->status, 410);
}

TEST_F(Handler, SendsALinkHeartbeatOnAnIdleStream) {
  member.transport.addPeer(2, {"http://127.0.0.1:1"});
  std::string heard;
  newClient(member.url(), {})
      ->Get("/raft/stream/msgapp/2", headers, [&](const char* data, std::size_t size) {
        heard.append(data, size);
        return false;
      });
  EXPECT_EQ(heard, std::string(1, '\0')) << "it must precede the client's timeout";
}

TEST_F(Handler, RejectsAnOversizedBody) {
  const auto answer = newClient(member.url(), {})
                          ->Post(
                              "/raft", headers, std::size_t{1} << 62U,
                              [](std::size_t, std::size_t, httplib::DataSink& sink) {
                                static const std::string much(1U << 20U, 'x');
                                return sink.write(much.data(), much.size());
                              },
                              "application/protobuf");
  EXPECT_FALSE(answer && answer->status == 204);
  EXPECT_EQ(post("/raft", kHeartbeat)->status, 204);
}

// Opens a connection and stays silent.
class Stranger {
 public:
  explicit Stranger(int port) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in there{};
    there.sin_family = AF_INET;
    there.sin_port = htons(static_cast<std::uint16_t>(port));
    there.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT_EQ(::connect(socket_, reinterpret_cast<sockaddr*>(&there), sizeof(there)), 0);
  }
  ~Stranger() { ::close(socket_); }
  Stranger(const Stranger&) = delete;

  void beginRequest() const { EXPECT_EQ(::send(socket_, "G", 1, 0), 1); }

 private:
  const int socket_;
};

TEST_F(Handler, RespondsWhileAHundredConnectionsAreSilent) {
  auto server = newServer({});
  server->set_read_timeout(std::chrono::hours(24));  // no connection frees its thread
  handle(*server, member.transport);
  member.listener = *Listener::open("http://127.0.0.1:0", std::move(server));
  std::list<Stranger> strangers;
  for (int i = 0; i < 100; ++i) {
    strangers.emplace_back(member.listener->port()).beginRequest();
  }
  EXPECT_TRUE(get("/raft/probing"));
}

TEST_F(Handler, ServesProbingAndVersion) {
  EXPECT_TRUE(get("/raft/probing")->body.starts_with(R"({"OK":true,"Now":"20)"));
  EXPECT_EQ(get("/version")->body, R"({"etcdserver":"3.6.0","etcdcluster":"3.6.0"})");
  const TestMember older({.id = 3, .version = "3.5.21"});
  EXPECT_EQ(newClient(older.url(), {})->Get("/version")->body,
            R"({"etcdserver":"3.5.21","etcdcluster":"3.5.0"})");
}

TEST(Version, ChangesWhileAMemberRuns) {
  std::atomic<const char*> version = "3.4.0";
  const Config config{.id = 3, .versionNow = [&] { return std::string(version); }};
  const TestMember member(config);
  const auto said = [&] { return newClient(member.url(), {})->Get("/version")->body; };
  EXPECT_EQ(said(), R"({"etcdserver":"3.4.0","etcdcluster":"3.4.0"})");
  version = "3.5.0";
  EXPECT_EQ(said(), R"({"etcdserver":"3.5.0","etcdcluster":"3.5.0"})");
  EXPECT_EQ(headersOf(config, 1).find("X-Server-Version")->second, "3.5.0");
}

// Thread creation fails for a while, and nothing signals when it can succeed again.
TEST(ConnectionThreads, RetriesWhenThreadCreationFails) {
  // Each attempt copies the task a few times, so many copies prove that one has failed.
  struct CopyCounter {
    explicit CopyCounter(std::atomic<int>& counter) : count(counter) {}
    CopyCounter(const CopyCounter& other) : count(other.count) { ++count; }
    std::atomic<int>& count;
  };
  std::atomic<int> copies = 0;
  ConnectionThreads threads(1);
  const auto room = csp::Channel<csp::Unit>::make(0, "room");
  const auto served = csp::Channel<csp::Unit>::make(1, "served");
  csp::Thread port([&] {
    room.recv();
    threads.enqueue([served, counter = CopyCounter(copies)] { served.send({}); });
  });
  // `eventually` needs the timer thread, which cannot start while thread creation fails.
  (void)csp::after(std::chrono::milliseconds(1)).recv();
  pthread_attr_t usual;
  pthread_getattr_default_np(&usual);
  pthread_attr_t huge = usual;
  pthread_attr_setstacksize(&huge, std::size_t{1} << 50U);
  pthread_setattr_default_np(&huge);
  room.send({});
  EXPECT_TRUE(eventually([&] { return copies >= 8; }));
  EXPECT_EQ(served.size(), 0U);
  pthread_setattr_default_np(&usual);
  ASSERT_TRUE(eventually([&] { return served.size() > 0; }));
  port.join();
  threads.shutdown();
}

TEST(ConnectionThreads, UsesAtMostAThirdOfTheOpenFileLimit) {
  rlimit usual{};
  getrlimit(RLIMIT_NOFILE, &usual);
  const rlimit few{.rlim_cur = 90, .rlim_max = usual.rlim_max};
  setrlimit(RLIMIT_NOFILE, &few);
  ConnectionThreads threads(1000);
  setrlimit(RLIMIT_NOFILE, &usual);
  const auto served = csp::Channel<csp::Unit>::make(100, "served");
  const auto over = csp::Channel<csp::Unit>::make(0, "over");
  csp::Thread port([&] {
    for (int i = 0; i < 31; ++i) {
      threads.enqueue([served, over] {
        served.send({});
        over.recv();
      });
    }
  });
  EXPECT_TRUE(eventually([&] { return served.size() == 30; }));
  // The pause only gives a 31st thread time to appear; no delay can fail the test.
  std::this_thread::sleep_for(std::chrono::milliseconds(20));
  EXPECT_EQ(served.size(), 30U);
  over.close();
  port.join();
  threads.shutdown();
}

TEST(Address, ParsesIPv6AndRejectsOverlongUrls) {
  EXPECT_EQ(addressOf("http://[fd00::a]:2380")->host, "fd00::a");
  EXPECT_FALSE(addressOf("http://" + std::string(1'000'000, 'a') + ":1"));
}

TEST(Listener, ReportsAUsedPortOrAnInvalidUrl) {
  const TestMember member({.id = 1});
  EXPECT_EQ(Listener::open(member.url(), newServer({})).error(),
            std::errc::address_in_use)
      << "two listeners must not share a port";
  for (const char* url : {"", "127.0.0.1:2380", "http://a", "ftp://a:1", "http://a:99999",
                          "http://a:1/path", "http://user@a:1"}) {
    EXPECT_EQ(Listener::open(url, newServer({})).error(), std::errc::invalid_argument)
        << url;
  }
}

// After some accept() errors, the library closes its port but keeps open connections.
TEST(Listener, ReportsWhenItStopsAcceptingConnections) {
  struct Server final : httplib::Server {
    int socket() const { return svr_sock_; }
  };
  auto server = std::make_unique<Server>();
  const Server& itself = *server;
  const auto listener = *Listener::open("http://127.0.0.1:0", std::move(server));
  const Stranger connected(listener->port());
  EXPECT_EQ(listener->ended().size(), 0U);
  ::shutdown(itself.socket(), SHUT_RDWR);
  ASSERT_TRUE(eventually([&] { return listener->ended().size() > 0; }));
  EXPECT_EQ(listener->ended().recv(),
            Error(std::make_error_code(std::errc::invalid_argument)));
}

}  // namespace
}  // namespace rafthttp
