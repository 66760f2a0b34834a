// What Replica::open accepts, and the errors that it returns.
#include "raftembed/startup.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <filesystem>
#include <fstream>

#include "raftembed/replicas_test.hpp"
#include "rafthttp/certificates_test.hpp"

namespace raftembed::test {
namespace {

TEST_F(Replicas, EachBadOptionIsNamedInOneLineBeforeAnythingIsCreated) {
  const std::vector<std::pair<std::string, void (*)(Options&)>> mistakes = {
      {"directory", [](Options& o) { o.directory = ""; }},
      {"cluster", [](Options& o) { o.cluster = "two words"; }},
      {"cluster", [](Options& o) { o.cluster = std::string(65, 'x'); }},
      {"url", [](Options& o) { o.url = "127.0.0.1:2380"; }},
      {"url", [](Options& o) { o.url = "http://127.0.0.1:0"; }},
      {"url", [](Options& o) { o.url = "http://a\n:1"; }},
      {"url", [](Options& o) { o.url = "http://a,b:1"; }},
      {"url", [](Options& o) { o.url = "https://127.0.0.1:1"; }},
      {"url",
       [](Options& o) {
         o.tls = {"cert", "key", "ca"};
       }},
      {"listenUrl", [](Options& o) { o.listenUrl = "2380"; }},
      {"peers", [](Options& o) { o.peers.emplace_back(); }},
      {"peers", [](Options& o) { o.peers.push_back(o.url); }},
      {"peers", [](Options& o) { o.peers.clear(); }},
      {"peers", [](Options& o) { o.joins = true; }},
      {"tls",
       [](Options& o) {
         o.tls = {"cert", "key"};
       }},
      {"tls", [](Options& o) { o.tls.allowedNames = {"peer"}; }},
      {"heartbeatInterval", [](Options& o) { o.heartbeatInterval = {}; }},
      {"electionTimeout", [](Options& o) { o.electionTimeout = milliseconds(49); }},
      {"requestTimeout", [](Options& o) { o.requestTimeout = milliseconds::max(); }},
      {"openTimeout", [](Options& o) { o.openTimeout = milliseconds(-1); }},
      {"snapshotCount", [](Options& o) { o.snapshotCount = 0; }},
      {"maxPendingCommands", [](Options& o) { o.maxPendingCommands = 0; }},
  };
  for (const auto& [field, spoil] : mistakes) {
    Options spoiled = options(0);
    spoil(spoiled);
    EXPECT_THAT(open(0, spoiled),
                testing::MatchesRegex("Options::" + field + "[^\n]+; [^\n]+"));
  }
  EXPECT_TRUE(std::filesystem::is_empty(folder_.path()));
}

TEST_F(Replicas, SlowRequestDuringTheStartDoesNotKeepThePortClosed) {
  founders_ = 2;
  auto first = std::async(std::launch::async, [this] { return open(0); });
  const auto slow = rafthttp::newClient(url(0), {});
  slow->set_keep_alive(true);
  ASSERT_TRUE(eventually([&] { return static_cast<bool>(slow->Get("/members")); }));
  const auto sendByte = [&] { return ::send(slow->socket(), "G", 1, MSG_NOSIGNAL); };
  ASSERT_EQ(sendByte(), 1);
  EXPECT_EQ(open(1), "");
  EXPECT_TRUE(eventually([&] {
    sendByte();
    const auto response = rafthttp::newClient(url(0), {})->Get("/members");
    return response && response->status == 200;
  }));
  slow->stop();
  EXPECT_EQ(first.get(), "");
}

TEST_F(Replicas, TheDirectoryAndThePortAreInUseUntilTheReplicaIsDestroyed) {
  found(1);
  EXPECT_THAT(open(1, options(0)), HasSubstr("/0 is in use"));
  Options samePort = options(0);
  samePort.directory += "b";
  EXPECT_THAT(open(1, samePort), HasSubstr("stop the process that uses the port"));
  close(0);
  EXPECT_EQ(open(1, samePort), "");
}

TEST_F(Replicas, AnotherProgramsDirectoryIsLeftUnchanged) {
  const std::filesystem::path directory = options(0).directory;
  std::filesystem::create_directory(directory);
  std::ofstream(directory / "raftkv.owner").close();
  EXPECT_THAT(open(0), HasSubstr("another program's files, such as raftkv.owner"));
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(directory), {}), 1);
  Options file = options(0);
  file.directory = directory / "raftkv.owner";
  EXPECT_THAT(open(0, file), HasSubstr("check the path"));
}

TEST_F(Replicas, TheOwnerFileTiesTheDirectoryToItsClusterUrlAndFormat) {
  found(1);
  const std::string owner = options(0).directory + "/raftembed.owner";
  std::string line;
  std::getline(std::ifstream(owner), line);
  EXPECT_EQ(line, "raftembed 1 cluster=default url=" + url(0));
  Options other = options(0);
  other.cluster = "other";
  EXPECT_THAT(open(0, other), HasSubstr("belongs to another replica (cluster=default"));
  other = options(1);
  other.directory = options(0).directory;
  EXPECT_THAT(open(0, other), HasSubstr("url=" + url(0) + "); use"));
  std::ofstream(owner) << "raftembed 2 cluster=default url=" << url(0) << "\n";
  EXPECT_THAT(open(0), HasSubstr("newer format"));
}

TEST_F(Replicas, ALostIdentityIsRecomputedButADamagedOrLostLogIsAnError) {
  found(1);
  ASSERT_TRUE(replica(0).submit("kept").isApplied());
  close(0);
  const std::filesystem::path directory = options(0).directory;
  ASSERT_TRUE(std::filesystem::remove(directory / "identity"));
  found(1);
  EXPECT_EQ(journal(0).text(), "kept");
  close(0);
  const auto log = directory / "0000000000000000-0000000000000000.wal";
  std::fstream(log).seekp(40) << "damage";
  EXPECT_THAT(open(0), HasSubstr(log.string() + " at offset"));
  ASSERT_TRUE(std::filesystem::remove(log));
  EXPECT_THAT(open(0), HasSubstr("has lost its log"));
}

TEST_F(Replicas, AReplicaThatHasLostItsDirectoryMustNotVoteAgain) {
  found(3);
  for (std::size_t i = 0; i < 2; ++i) {
    ASSERT_TRUE(eventually([&] {
      const auto members = rafthttp::newClient(url(i), {})->Get("/members");
      return std::ranges::none_of(*server::membersIn(members->body),
                                  [](const auto& one) { return one.clientUrls.empty(); });
    }));
  }
  close(2);
  std::filesystem::remove_all(options(2).directory);
  EXPECT_THAT(open(2), HasSubstr("has been a replica before"));
}

TEST_F(Replicas, AFounderNeedsAMajorityAndMayThenRetryWithOtherOptions) {
  founders_ = 3;
  common_.openTimeout = milliseconds(1);
  EXPECT_THAT(open(0), HasSubstr("start a majority"));
  common_.cluster = "alone";
  found(1);
}

TEST_F(Replicas, JoiningNeedsBothAddLearnerAndTheOption) {
  common_.openTimeout = milliseconds(1);
  found(1);
  EXPECT_THAT(open(1), HasSubstr("call addLearner first"));
  ASSERT_TRUE(replica(0).addLearner(url(1)).isApplied());
  founders_ = 2;
  EXPECT_THAT(open(1), HasSubstr("or set Options::joins"));
}

TEST_F(Replicas, WithTlsOnlyPeersWithAnAllowedCertificateAreServed) {
  const rafthttp::Authority authority("ca");
  const std::string addresses = "IP:127.0.0.1,IP:" + host();
  const rafthttp::TlsInfo files = authority.sign("peer", addresses);
  scheme_ = "https";
  common_.tls = {files.certFile, files.certFile, files.trustedCaFile, {"peer"}};
  EXPECT_THAT(open(0), HasSubstr("cannot load"));
  common_.tls.keyFile = files.keyFile;
  found(2);
  EXPECT_EQ(replica(1).submit("secret").result, "6");
  const auto isServed = [&](const rafthttp::TlsInfo& tls) {
    const auto response = rafthttp::newClient(url(0), tls)->Get("/members");
    return response && response->status == 200;
  };
  EXPECT_TRUE(isServed(files));
  EXPECT_FALSE(isServed(authority.sign("client", addresses)));
  EXPECT_FALSE(isServed({.trustedCaFile = files.trustedCaFile}));
  close(0);  // the certificates are about to be deleted
  close(1);
}

}  // namespace
}  // namespace raftembed::test
