// The check of the client ports during start-up.
#include "raftdaemon/listeners.hpp"

#include <gtest/gtest.h>
#include <pthread.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "raftnet/sockets.hpp"
#if STAGE >= PLANTED_BUGS
#include "raftdaemon/child_process_test.hpp"
#include "rafthttp/certificates_test.hpp"
#include "server/membership/identity.hpp"
#endif

namespace raftdaemon {
namespace {

// Each test process has its own loopback address, so no other test can take the port.
std::string unusedUrl() {
  const int pid = getpid();
  const std::string host =
      base::text("http://127.3.", pid / 250 % 250, ".", pid % 250 + 1, ":");
  return base::text(
      host, (*raftnet::HttpServer::open(host + "0", [](raftnet::HttpCall) {}))->port());
}

// From now on, creating a thread fails, because its stack exceeds the address space.
void forbidThreads() {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, std::size_t{1} << 60U);
  pthread_setattr_default_np(&attributes);
  pthread_attr_destroy(&attributes);
}

// Without a thread, nothing can read the request of a client that connects meanwhile.
TEST(ClientPortsDeathTest, TheCheckStartsNoServerAndReleasesThePort) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const std::string url = unusedUrl();
  const auto checkWithoutThreads = [&] {
    forbidThreads();
    if (raftnet::HttpServer::open(url, [](raftnet::HttpCall) {}))
      std::_Exit(2);  // threads are not forbidden
    checkClientPorts({.listenClientUrl = url});
    std::_Exit(raftnet::listenAt(url) ? 0 : 3);
  };
  EXPECT_EXIT(checkWithoutThreads(), testing::ExitedWithCode(0), "");
}

TEST(ClientPortsDeathTest, AnAddressThatIsInUseIsReported) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const std::string url = unusedUrl();
  const auto checkWhileInUse = [&] {
    if (raftnet::listenAt(url)) checkClientPorts({.listenClientUrl = url});
  };
  EXPECT_EXIT(checkWhileInUse(), testing::ExitedWithCode(1),
              "--listen-client-urls .*already in use");
}

TEST(ListenUrls, EachAddressIsBoundOnce) {
  const auto addressesOf = [](const char* list) {
    std::string all;
    for (const ListenAddress& address : listenAddresses("", list)) {
      all += address.url + (address.allowsBoth ? "+plain " : " ");
    }
    return all;
  };
  EXPECT_EQ(addressesOf("http://a:1,http://a:2,http://a:1"), "http://a:1 http://a:2 ");
  EXPECT_EQ(addressesOf("http://a:1,https://a:1"), "https://a:1+plain ");
  EXPECT_EQ(addressesOf("unix:/a,unix:///a"), "unix:/a ");
  EXPECT_EQ(addressesOf("unix://a:1,http://a:1"), "unix://a:1 http://a:1 ");
  EXPECT_EQ(addressesOf("http://[::1]:1,http://0.0.0.0:1"), "http://0.0.0.0:1 ");
  EXPECT_EQ(addressesOf("http://localhost:1,http://127.0.0.1:1,http://[::1]:1"),
            "http://localhost:1 http://[::1]:1 ");
}

TEST(ListenUrls, TheDefaultClusterHasEveryPeerUrlOnce) {
  Flags flags{.name = "m", .advertisePeerUrl = "http://a:1, http://b:1,http://a:1"};
  normalizeUrls(flags);
  EXPECT_EQ(clusterOfOne(flags), "m=http://a:1,m=http://b:1");
}

#if STAGE >= API
TEST(ListenUrls, MetricsAndHttpUrlsNeedTheirOwnAddressesAndACertificateForTls) {
  const auto reasonFor = [](const Flags& flags) {
    return findUrlProblem(flags).value_or(UrlProblem()).reason;
  };
  EXPECT_EQ(reasonFor({.listenMetricsUrl = "http://localhost:2381"}), "");
  EXPECT_TRUE(reasonFor({.listenClientHttpUrl = "http://localhost:2379"})
                  .starts_with("http://localhost:2379 is also in --listen-client-urls"));
  EXPECT_TRUE(reasonFor({.listenMetricsUrl = "https://localhost:2381"})
                  .starts_with("client TLS key/cert"));
}

#endif

#if STAGE >= PLANTED_BUGS
using namespace test;

// Which listen URLs are valid, which of them use TLS, and what a failed bind advises.

Flags flagsListeningAt(const char* peers, const char* clients, const char* metrics = "") {
  Flags flags;
  flags.data = versionSuffixOf(Program::Etcd);
  flags.listenPeerUrl = peers;
  flags.listenClientUrl = clients;
  flags.listenMetricsUrl = metrics;
  return flags;
}

std::string urlProblemOf(const Flags& flags) {
  const auto problem = findUrlProblem(flags);
  return problem ? problem->flag + ": " + problem->reason : "";
}

TEST(UrlProblems, OnlyRaftetcdsClientPortsServeTlsAndPlainTextTogether) {
  const char* const cases[][4] = {
      {"unix:p", "unixs:c,unix:c", "", ""},
      {"unix:p,unixs:p", "unix:c", "", "--listen-peer-urls: * use two ports"},
      {"unix:p", "unix:c", "unix:m,unixs:m", "--listen-metrics-urls: * use two ports"},
      {"unix:a", "unixs:a", "",
       "--listen-client-urls: unixs:a is also in --listen-peer*"},
      {"http://a:0", "http://a:0", "", ""},
      {"unix://a:0", "unix://a:0", "", "--listen-client-urls: * is also in *"}};
  for (const auto& [peers, clients, metrics, problem] : cases) {
    Flags flags = flagsListeningAt(peers, clients, metrics);
    flags.clientTls = {"own.crt", "own.key"};
    expectLike(urlProblemOf(flags), problem);
  }
  Flags raftkv = flagsListeningAt("unix:p", "unixs:c,unix:c");
  raftkv.data = versionSuffixOf(Program::Kv);
  expectLike(urlProblemOf(raftkv), "--listen-client-urls: * use two ports");
}

TEST(UrlProblems, ATlsUrlNeedsBothFilesUnlessTheyAreGenerated) {
  Flags flags = flagsListeningAt("unixs:p", "unixs:c");
  flags.autoTls = true;
  expectLike(urlProblemOf(flags), "");
  flags.clientTls.certFile = "own.crt";
  expectLike(urlProblemOf(flags), "--listen-client-urls: an https:// URL needs *");
}

TEST(UrlProblems, AnIPv6AddressIsBoundUnlessTheWildcardHasItsPort) {
  EXPECT_EQ(listenAddresses("", "http://[::1]:1,http://0.0.0.0:2").size(), 2U);
}

TEST(UrlProblems, PeerTlsFollowsTheAdvertisedUrlsOnlyIfAllOfThemUseTls) {
  const auto follows = [](const char* listen, const char* advertised) {
    Flags flags = flagsListeningAt(listen, "");
    flags.advertisePeerUrl = advertised;
    return takesPeerTlsFromAdvertisedUrls(flags);
  };
  EXPECT_TRUE(follows("unix:p", "unixs:a,unixs:b"));
  EXPECT_FALSE(follows("unix:p", "unixs:a,unix:b"));
  EXPECT_FALSE(follows("unix:p", ""));
  EXPECT_FALSE(follows("unix:p,unixs:q", "unixs:a"));
}

TEST(ListenPorts, PlainUrlsGetAWarningOnlyIfTheirSideHasACertificate) {
  Flags flags =
      flagsListeningAt("unixs:p,unix:q", "unixs:a,unix:b,unix:c,unixs:c", "unix:m");
  const auto warnings = [&flags] {
    std::string urls;
    warnAboutPlainUrls(flags, [&urls](raft::Level, const std::string& line) {
      urls += line.substr(0, line.find(" accepts connections without TLS")) + "\n";
    });
    return urls;
  };
  EXPECT_EQ(warnings(), "");
  flags.tls.certFile = flags.clientTls.certFile = "own.crt";
  EXPECT_EQ(warnings(),
            "--listen-peer-urls unix:q\n--listen-client-urls unix:b\n"
            "--listen-client-urls unixs:c\n");
}

TEST(ListenPorts, EachCauseOfAFailedBindHasItsRemedy) {
  const struct {
    const char* url;
    int why;
    const char* remedy;
  } cases[] = {{"http://a:1", EINVAL, "use the form http://HOST:PORT"},
               {"http://a:1", EADDRNOTAVAIL, "use an address that belongs to this *"},
               {"http://a:1", EACCES, "use port 1024 or higher"},
               {"http://a:1", EAGAIN, "raise the limit on open files *"},
               {"http://a:1", EADDRINUSE, "stop the process that uses the port, *"},
               {"unix:a", EEXIST, "the file is not a socket; *"},
               {"unix:a", EADDRINUSE, "stop the process that uses the socket, *"},
               {"unix:a", ENOENT, "choose a path in a directory that exists"}};
  for (const auto& each : cases) {
    const base::Error why(each.why, std::generic_category());
    expectLike(outcomeOf([&] { failToListen(std::string(each.url), why); }),
               base::text("exit 1: --listen-client-urls ", each.url, ": ", why.message(),
                          " — ", each.remedy, "\n"));
  }
}

TEST(ListenPorts, TheCheckOfTheClientPortsLeavesNoSocketFile) {
  const WorkingFolder folder;
  checkClientPorts(flagsListeningAt("unix:p", "unix:a,unix:b", "unix:m"));
  EXPECT_EQ(filesIn("."), "");
}

TEST(ListenPorts, ClientPortsAreNotOpenedWithAnUnusableCertificate) {
  Flags flags = flagsListeningAt("unix:p", "unixs:c");
  flags.clientTls = {"missing.crt", "missing.key"};
  expectLike(outcomeOf([&] { listenToClients(flags, {}); }),
             "exit 1: --cert-file missing.crt cannot be loaded *");
}

// Returns the status and the term of the response from the peer port `url`.
std::string probe(const std::string& url, const rafthttp::TlsInfo& tls = {}) {
  const auto response = rafthttp::newClient(url, tls)->Get("/members");
  if (!response) return "no response";
  return base::text(response->status, " ",
                    response->has_header(server::kTermHeader)
                        ? response->get_header_value(server::kTermHeader)
                        : "no term");
}

TEST(ListenPorts, AStartingMemberRespondsWith503AndItsTermUntilItReleasesThePorts) {
  const WorkingFolder folder;
  const Flags flags = flagsListeningAt("unix:p,unix:q", "");
  std::optional<StartupListener> starting(std::in_place, flags);
  EXPECT_EQ(probe("unix:p"), "503 no term");
  starting->say("0");
  EXPECT_EQ(probe("unix:q"), "503 0");
  starting.reset();
  const auto listener = listenToPeers(flags, unavailableServer(flags, "7"));
  EXPECT_EQ(probe("unix:p"), "503 7");
  EXPECT_EQ(probe("unix:q"), "no response");
}

TEST(ListenPorts, EachPeerPortUsesTlsIfItsUrlDoes) {
  const WorkingFolder folder;
  const rafthttp::Authority authority("ca");
  Flags flags = flagsListeningAt("unixs:secure,unix:plain", "");
  flags.tls = authority.sign("one", "DNS:secure");
  const rafthttp::TlsInfo client = authority.sign("two", "DNS:elsewhere");
  std::optional<PeerPorts> ports(std::in_place, flags, newPeerServers(flags));
  EXPECT_EQ(probe("unixs:secure", client), "404 no term");
  EXPECT_EQ(probe("unix:plain"), "404 no term");
  const auto ended = ports->ended();
  ports.reset();
  EXPECT_EQ(ended.size(), 2U);
}
#endif

}  // namespace
}  // namespace raftdaemon
