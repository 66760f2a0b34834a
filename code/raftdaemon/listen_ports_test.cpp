// Which listen URLs are valid, which of them use TLS, and what a failed bind advises.
#include <gtest/gtest.h>

#include <cerrno>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/listeners.hpp"
#include "rafthttp/certificates_test.hpp"
#include "server/membership/identity.hpp"

namespace raftdaemon::test {
namespace {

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

}  // namespace
}  // namespace raftdaemon::test
