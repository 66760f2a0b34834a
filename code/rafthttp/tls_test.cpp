#include "rafthttp/tls.hpp"

#include <gtest/gtest.h>

#include "rafthttp/caller.hpp"
#include "rafthttp/certificates_test.hpp"
#include "rafthttp/members_test.hpp"

namespace rafthttp {
namespace {

Config withTls(raft::NodeId id, TlsInfo tls) {
  return {.id = id, .clusterId = 7, .tls = std::move(tls)};
}

const std::string kHere = "IP:127.0.0.1";

class Tls : public testing::Test {
 protected:
  // Returns the HTTP status that a client with these files gets, or 0 for no response.
  int statusFor(const TlsInfo& files) const {
    const auto answer = newClient(one.url(), files)->Get("/version");
    return answer ? answer->status : 0;
  }

  const Authority ours{"ours"};
  TestMember one{withTls(1, ours.sign("one", kHere)), "https://127.0.0.1:0"};
};

TEST_F(Tls, DeliversMessagesToAPeer) {
  TestMember two(withTls(2, ours.sign("two", kHere)), "https://127.0.0.1:0");
  connect(one, two);
  const Message m{
      .type = raftpb::MessageType::MsgHeartbeat, .to = 2, .from = 1, .term = 1};
  one.transport.send(m);
  EXPECT_EQ(two.heard.next(), m);
}

TEST_F(Tls, RejectsClientsWithoutAValidPeerCertificate) {
  EXPECT_EQ(statusFor(ours.sign("two", kHere)), 200);

  const Authority others("others");
  TlsInfo strange = others.sign("two", kHere);
  strange.trustedCaFile = ours.sign("x", kHere).trustedCaFile;
  EXPECT_EQ(statusFor(strange), 0) << "signed by an untrusted CA";

  httplib::Client without(one.url());
  without.enable_server_certificate_verification(false);
  EXPECT_FALSE(without.Get("/version")) << "no certificate";
  EXPECT_FALSE(newClient("http" + one.url().substr(5), {})->Get("/version")) << "no TLS";

  EXPECT_EQ(statusFor(ours.sign("two", "IP:10.0.0.2")), 401)
      << "the certificate is for another address";
}

// A dual-stack socket reports an IPv4 client's address in the form ::ffff:a.b.c.d.
TEST_F(Tls, AcceptsAnIPv4PeerOnADualStackPort) {
  const TestMember both(withTls(3, ours.sign("three", kHere)), "https://[::]:0");
  const auto answer = newClient(both.url(), ours.sign("two", kHere))->Get("/version");
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, 200);
}

// The list of names is checked in addition to the address, not instead of it.
TEST_F(Tls, RequiresAnAllowedNameAndAMatchingAddress) {
  TlsInfo files = ours.sign("two", kHere);
  files.allowedCn = {"member", "other member"};
  const TestMember two(withTls(2, files), "https://127.0.0.1:0");
  const auto statusOf = [&](const std::string& name, const std::string& address,
                            const std::string& second = {}) {
    const TlsInfo its =
        ours.issue("caller", {.name = name, .address = address, .second = second});
    const auto answer = newClient(two.url(), its)->Get("/version");
    return answer ? answer->status : 0;
  };
  EXPECT_EQ(statusOf("member", kHere), 200);
  EXPECT_EQ(statusOf("other member", kHere), 200);
  EXPECT_EQ(statusOf("member", ""), 200) << "the certificate lists no address";
  EXPECT_EQ(statusOf("member", "IP:10.0.0.3"), 401)
      << "the certificate is for another address";
  EXPECT_EQ(statusOf("client", kHere), 0) << "not in the list";
  EXPECT_EQ(statusOf(std::string("member\0.evil", 12), kHere), 0) << "a longer name";
  EXPECT_EQ(statusOf("client", kHere, "member"), 200) << "as in Go, the last one counts";
  EXPECT_EQ(statusOf("member", kHere, "client"), 0);
}

// On every machine, the forward or the reverse lookup matches these names.
TEST_F(Tls, AcceptsAPeerWhoseNameResolvesToItsAddress) {
  const auto statusOf = [&](const std::string& address) {
    return statusFor(ours.sign("two", address));
  };
  EXPECT_EQ(statusOf("DNS:localhost"), 200);
  EXPECT_EQ(statusOf("DNS:LocalHost"), 200) << "the forward lookup matches";
  EXPECT_EQ(statusOf("IP:10.0.0.2,DNS:10.0.0.3,DNS:localhost"), 200)
      << "only the last name matches";
  EXPECT_EQ(statusOf("DNS:10.0.0.2"), 401);
  EXPECT_EQ(statusOf("DNS:*.localhost"), 401);
  EXPECT_EQ(statusOf(""), 401) << "the certificate has no name or address";
  // The name is "localhost", a zero byte, and ".org".
  EXPECT_EQ(statusOf("DER:3010820E6C6F63616C686F7374002E6F7267"), 401);
}

TEST(Certificate, MatchesAnExactHostOrAWildcardDomain) {
  EXPECT_TRUE(means("m1.example.org", "m1.example.org"));
  EXPECT_FALSE(means("m1.example.org", "m2.example.org"));
  EXPECT_FALSE(means("example.org", "m1.example.org"));
  EXPECT_TRUE(means("*.example.org", "m1.example.org"));
  EXPECT_TRUE(means("*.example.org", "m1.rack2.example.org")) << "as in etcd";
  EXPECT_FALSE(means("*.example.org", "example.org"));
  EXPECT_FALSE(means("*.example.org", "m1.badexample.org"));
}

// The second address is 127.0.0.1 mapped to IPv6, and it contains letters.
TEST_F(Tls, ConnectsToAnIPv6Address) {
  if (!Listener::open("http://[::1]:0", newServer({}))) GTEST_SKIP() << "no IPv6 here";
  const TlsInfo files = ours.sign("six", "IP:::1,IP:::ffff:7f00:1,IP:127.0.0.1");
  const TestMember six(withTls(6, files), "https://[::]:0");
  for (const std::string host : {"[::1]", "[::ffff:7f00:1]"}) {
    const std::string url =
        "https://" + host + ':' + std::to_string(six.listener->port());
    const auto answer = newClient(url, files)->Get("/version");
    ASSERT_TRUE(answer) << host;
    EXPECT_EQ(answer->status, 200) << host;
  }
}

// Renewing a certificate must not require a restart.
TEST_F(Tls, PresentsARenewedCertificateWithoutARestart) {
  for (const bool isEdwards : {false, true}) {
    ours.issue(
        "one",
        {.name = "one", .address = kHere, .seconds = -10, .isEdwards = !isEdwards});
    EXPECT_EQ(statusFor(ours.sign("two", kHere)), 0) << "it has expired";
    ours.issue("one", {.name = "one", .address = kHere, .isEdwards = isEdwards});
    EXPECT_EQ(statusFor(ours.sign("two", kHere)), 200);
  }
}

// While a member starts, another handler responds to every request with 503.
TEST_F(Tls, PresentsItsCertificateWithAnyHandler) {
  const TlsInfo files = ours.sign("three", kHere);
  auto server = newServer(files);
  server->set_pre_routing_handler([](const httplib::Request&, httplib::Response& answer) {
    answer.status = 503;
    return httplib::Server::HandlerResponse::Handled;
  });
  const auto listener = *Listener::open("https://127.0.0.1:0", std::move(server));
  const std::string url = "https://127.0.0.1:" + std::to_string(listener->port());
  const auto answer = newClient(url, files)->Get("/version");
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, 503);
}

TEST_F(Tls, RejectsAServerFromAnUntrustedCa) {
  const Authority others("others");
  TlsInfo files = ours.sign("two", kHere);
  files.trustedCaFile = others.sign("x", kHere).trustedCaFile;
  EXPECT_EQ(statusFor(files), 0)
      << "the server's certificate is signed by an untrusted CA";
}

// A member retries ten times a second, but must log each reason only once.
class Refused : public Tls {
 protected:
  // Returns how often the log gives `reason` for member 1 being unreachable, counted
  // after a retry. An additional last URL counts the rounds of the two streams.
  static int timesSaid(const std::string& reason, const TlsInfo& files,
                       std::vector<std::string> urls) {
    std::atomic<int> rounds = 0;
    auto server = newServer({});
    server->set_logger([&](const auto&, const auto&) { ++rounds; });
    const auto last = *Listener::open("http://127.0.0.1:0", std::move(server));
    urls.push_back("http://127.0.0.1:" + std::to_string(last->port()));
    std::atomic<int> said = 0;
    Config config = withTls(2, files);
    config.logger = [&](raft::Level, const std::string& line) {
      if (line.starts_with("peer 1 became inactive") && line.ends_with(reason)) ++said;
    };
    Heard heard;
    Transport two(config, heard);
    two.addPeer(1, urls);
    EXPECT_TRUE(eventually([&] { return said > 0; })) << reason;
    EXPECT_TRUE(eventually([&] { return rounds > 2; }));
    return said;
  }
};

TEST_F(Refused, LogsEachCertificateErrorOnce) {
  one.transport.addPeer(2, {"http://127.0.0.1:1"});
  const auto good = ours.sign("two", kHere);
  const auto late = ours.issue("late", {.name = "two", .address = kHere, .seconds = -10});
  EXPECT_EQ(timesSaid(" alert certificate expired", late, {one.url()}), 1);
  EXPECT_EQ(timesSaid("the peer rejected this member's certificate: its address or "
                      "common name is not allowed",
                      ours.sign("far", "IP:10.0.0.2"), {one.url()}),
            1);
  ours.issue("one", {.name = "one", .address = "IP:10.0.0.2"});
  EXPECT_EQ(timesSaid("IP address mismatch", good, {one.url()}), 1);
  ours.issue("one", {.name = "one", .address = kHere, .seconds = -10});
  const std::vector<std::string> both = {one.url(), "http://127.0.0.1:1"};
  EXPECT_EQ(timesSaid("certificate has expired", good, both), 1);
  EXPECT_EQ(timesSaid("no connection to the peer", good, both), 1)
      << "the second URL fails for a different reason";
}

// The client, and with it the TLS context, is kept between the calls.
TEST_F(Tls, CallerKeepsItsClientAndPresentsARenewedCertificate) {
  const Config config =
      withTls(2, ours.issue("two", {.name = "two", .address = kHere, .seconds = -10}));
  Caller caller(config, 1, {one.url()});
  int slot = 0;
  const auto get = [&](httplib::Client& client, const httplib::Headers&) {
    SSL_CTX_set_app_data(client.ssl_context(), &slot);
    return client.Get("/version");
  };
  EXPECT_TRUE(caller.call(get));
  ours.sign("two", kHere);
  EXPECT_FALSE(caller.call([&](httplib::Client& client, const httplib::Headers& headers) {
    EXPECT_EQ(SSL_CTX_get_app_data(client.ssl_context()), &slot);
    return get(client, headers);
  }));
}

TEST_F(Tls, SkipsTheAddressCheckOnRequest) {
  TlsInfo files = ours.sign("two", kHere);
  files.skipsAddressCheck = true;
  const TestMember two(withTls(2, files), "https://127.0.0.1:0");
  const auto far = ours.sign("far", "IP:10.0.0.2");
  EXPECT_FALSE(errorOf(newClient(two.url(), far)->Get("/version")));
}

TEST_F(Tls, PresentsTheSeparateCertificateOnOutgoingConnections) {
  const TlsInfo good = ours.sign("good", kHere);
  TlsInfo files = ours.sign("far", "IP:10.0.0.2");
  files.clientCertFile = good.certFile;
  files.clientKeyFile = good.keyFile;
  EXPECT_EQ(statusFor(files), 200);
}

TEST_F(Tls, ClientAppliesItsSettingsToTheServerAndReportsTheReason) {
  std::string reported;
  TlsInfo files = ours.sign("two", kHere);
  files.onFailure = [&](const std::string& remote, const std::string& reason) {
    reported = "https://" + remote + ' ' + reason;
  };
  files.allowedCn = {"two"};
  EXPECT_EQ(statusFor(files), 0);
  EXPECT_TRUE(reported.starts_with(one.url() + " server certificate auth")) << reported;
  files.allowedCn.clear();
  files.crlFile = ours.revoke({one.transport.config().tls});
  EXPECT_EQ(statusFor(files), 0);
  EXPECT_NE(reported.find("certificate revoked"), std::string::npos) << reported;
  ours.revoke({});
  EXPECT_EQ(statusFor(files), 200);
  files.minVersion = "TLS1.1";
  EXPECT_EQ(statusFor(files), 0) << "an invalid setting must not select the defaults";
}

TEST_F(Tls, ServerIsInvalidWithMissingOrMismatchedFiles) {
  EXPECT_FALSE(newServer({.certFile = "no.crt", .keyFile = "no.key"})->is_valid());
  TlsInfo mixed = ours.sign("two", kHere);
  mixed.keyFile = ours.sign("three", kHere).keyFile;
  EXPECT_FALSE(newServer(mixed)->is_valid()) << "the key belongs to another certificate";
}

}  // namespace
}  // namespace rafthttp
