// Tests the cluster ID of a lone founder, which keeps two histories at one URL apart.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "raftembed/locked_disk_test.hpp"
#include "raftembed/replicas_test.hpp"
#include "raftembed/startup.hpp"

namespace raftembed::test {
namespace {

constexpr const char* kSegment = "0000000000000000-0000000000000000.wal";

using Files = std::map<std::string, std::string>;

// A restart never reads a temporary file, so its contents would only multiply the cases.
Files filesOf(fs::MemoryDisk& disk) {
  Files files;
  const auto names = disk.names();
  for (const std::string& name : *names) {
    const fs::FilePtr file = *disk.open(name);
    files[name] = name.ends_with(".tmp") ? "" : *file->read(0, *file->size());
  }
  return files;
}

class LoneFounder : public Replicas {
 protected:
  // Returns the cluster ID that replica 0 reports to its peers.
  std::string servedId() const {
    const auto response = rafthttp::newClient(url(0), {})->Get("/members");
    return response ? response->get_header_value("X-Etcd-Cluster-ID") : "no response";
  }
  std::filesystem::path file(const std::string& name) const {
    return std::filesystem::path(options(0).directory) / name;
  }

  // Grows a cluster to three voters, closes them, and deletes the founder's directory.
  void growAndWipe() {
    common_.electionTimeout = kStableElectionTimeout;
    found(1);
    ASSERT_EQ(replica(0).submit("old").error, "");
    for (const std::size_t i : {1U, 2U}) {
      ASSERT_TRUE(eventually([&] { return replica(0).addLearner(url(i)).isApplied(); }));
      ASSERT_EQ(open(i), "");
      ASSERT_TRUE(eventually([&] { return replica(0).promote(url(i)).isApplied(); }));
    }
    for (const std::size_t i : {1U, 2U}) catchUp(i);
    for (const std::size_t i : {2U, 1U, 0U}) close(i);
    std::filesystem::remove_all(options(0).directory);
  }

  void replaceDirectory(const Files& disk) {
    close(0);
    std::filesystem::remove_all(options(0).directory);
    std::filesystem::create_directory(options(0).directory);
    for (const auto& [name, bytes] : disk) std::ofstream(file(name)) << bytes;
  }

  // Runs replica 0 on `disk` until it leads, and returns its cluster ID.
  std::string idAfterRestart(const Files& disk) {
    replaceDirectory(disk);
    found(1);
    return servedId();
  }
};

TEST_F(LoneFounder, WipedFounderAndItsFormerClusterRejectEachOtherAndKeepRunning) {
  ASSERT_NO_FATAL_FAILURE(growAndWipe());
  const auto rejections = std::make_shared<std::atomic<int>>(0);
  const auto mismatches = std::make_shared<std::atomic<int>>(0);
  common_.log = [=](const std::string& line) {
    if (line.starts_with("warning: rejected replica ")) ++*rejections;
    if (line.ends_with("cluster ID mismatch")) ++*mismatches;
  };
  found(1);
  ASSERT_EQ(replica(0).submit("new").error, "");
  for (const std::size_t i : {1U, 2U}) ASSERT_EQ(open(i), "");
  ASSERT_TRUE(eventually([&] { return *rejections >= 2 && *mismatches >= 2; }));
  catchUp(1);
  EXPECT_EQ(replica(1).submit("er").error, "");
  EXPECT_TRUE(eventually([&] { return replica(1).remove(url(0)).isApplied(); }));
  for (const std::size_t i : {0U, 1U, 2U}) {
    catchUp(i);
    EXPECT_EQ(journal(i).text(), i == 0 ? "new" : "older");
  }
  EXPECT_EQ(*rejections, 2) << "each foreign replica is logged once";
}

TEST_F(LoneFounder, WithJoinsAWipedFounderOpensOnlyAfterItHasBeenAddedAgain) {
  ASSERT_NO_FATAL_FAILURE(growAndWipe());
  Options joining = options(0);
  joining.joins = true;
  joining.peers = {url(1), url(2)};
  Options impatient = joining;
  impatient.openTimeout = milliseconds(1);
  EXPECT_THAT(open(0, impatient), HasSubstr("too few peers"));
  for (const std::size_t i : {1U, 2U}) ASSERT_EQ(open(i), "");
  catchUp(1);
  EXPECT_THAT(open(0, joining), HasSubstr("has been a replica before"));
  ASSERT_TRUE(eventually([&] { return replica(1).remove(url(0)).isApplied(); }));
  ASSERT_TRUE(eventually([&] { return replica(1).addLearner(url(0)).isApplied(); }));
  catchUp(2);
  ASSERT_EQ(open(0, joining), "");
  catchUp(0);
  EXPECT_EQ(journal(0).text(), "old");
}

TEST_F(LoneFounder, LogWithoutAnIdentityCannotJoinTheFormerCluster) {
  ASSERT_NO_FATAL_FAILURE(growAndWipe());
  found(1);
  ASSERT_EQ(replica(0).submit("new").error, "");
  close(0);
  ASSERT_TRUE(std::filesystem::remove(file("identity")));
  ASSERT_EQ(open(1), "");
  Options joining = options(0);
  joining.joins = true;
  joining.peers = {url(1)};
  ASSERT_THAT(open(0, joining), HasSubstr("has the log of another cluster"));

  found(1);
  EXPECT_EQ(journal(0).text(), "new");
  close(0);
  ASSERT_TRUE(std::filesystem::remove(file("identity")));
  std::ofstream(file("raftembed.cluster-id")) << "damage";
  EXPECT_THAT(open(0, joining), HasSubstr("raftembed.cluster-id is damaged"));
}

TEST_F(LoneFounder, IdOfAStartThatLeftNoLogIsReplacedInAnotherCluster) {
  replaceDirectory({{"raftembed.owner", ""}, {"raftembed.cluster-id", "123"}});
  found(2);
  const std::string id = servedId();
  close(0);
  ASSERT_TRUE(std::filesystem::remove(file("identity")));
  Options other = options(0);
  other.peers = {url(0), url(2)};
  ASSERT_THAT(open(0, other), HasSubstr("has the log of another cluster"));
  Options joining = options(0);
  joining.joins = true;
  ASSERT_EQ(open(0, joining), "");
  EXPECT_EQ(servedId(), id);
}

TEST_F(LoneFounder, TheIdLastsExactlyAsLongAsTheLog) {
  found(1);
  const std::string first = servedId();
  std::string identity;
  std::getline(std::ifstream(file("identity")), identity);
  EXPECT_TRUE(identity.ends_with(" " + first)) << "release 25c5b3bd reads only this file";

  ASSERT_TRUE(std::filesystem::remove(file("identity")));
  found(1);
  EXPECT_EQ(servedId(), first);

  std::ofstream(file("raftembed.cluster-id")) << "damage";
  found(1);
  EXPECT_EQ(servedId(), first);
  ASSERT_TRUE(std::filesystem::remove(file("identity")));
  EXPECT_THAT(open(0), HasSubstr("raftembed.cluster-id"));

  EXPECT_NE(idAfterRestart({{"raftembed.owner", ""}, {"raftembed.cluster-id", first}}),
            first);
}

TEST_F(LoneFounder, EveryPowerCutOfTheFirstStartLeavesItsRandomIdOrNoLog) {
  fs::MemoryDisk disk;
  std::set<Files> cuts;
  disk.afterEachChange([&] {
    disk.powerCuts([&](fs::MemoryDisk& after) { cuts.insert(filesOf(after)); });
  });
  std::string served;
  {
    common_.electionTimeout = std::chrono::hours(1);  // an election would write more
    Journal state;
    Adapter adapter(state, nullptr);
    Running running;
    running.directory = std::make_unique<LockedDisk>(disk);
    ASSERT_EQ(start(options(0), adapter, {}, running), "");
    served = servedId();
  }
  disk.powerCuts([](fs::MemoryDisk& after) { EXPECT_TRUE(after.open(kSegment)); });

  common_.electionTimeout = milliseconds(50);
  std::set<std::string> ids = {served};
  for (const Files& cut : cuts) {
    const std::string id = idAfterRestart(cut);
    ASSERT_TRUE(cut.contains(kSegment) ? id == served : ids.insert(id).second) << id;
  }
  EXPECT_GT(ids.size(), 1U);
}

// Release 25c5b3bd wrote these files, and applied the command "kept".
TEST_F(LoneFounder, DirectoryOfAnEarlierReleaseKeepsItsId) {
  const std::string hex =
      "040000000000008408041000000000002500000000000083080110f5c6c0960a1a1b6d656d626572"
      "2031333034303935373939323639363739383631380000000e00000000000082080510f097b68b0c"
      "1a040800100000008000000000000000080210b4cbe089041a76080110011801226e189abbefebb4"
      "c6b2fdb40122617b226964223a31333034303935373939323639363739383631382c226e616d6522"
      "3a22687474703a2f2f3132372e302e302e313a3233383030222c227065657255524c73223a5b2268"
      "7474703a2f2f3132372e302e302e313a3233383030225d7d100000000000000008031090bbeca103"
      "1a060801100018011900000000000087080310cc9b91b10e1a0f0802109abbefebb4c6b2fdb40118"
      "01000000000000001000000000000000080210fcd381c70e1a060800100218022e00000000000082"
      "080210e4c5f7de061a24080010021803221c656d6265642e31205f6cb8b477bdd313000000000000"
      "00016b65707400001900000000000087080310add6ce970a1a0f0802109abbefebb4c6b2fdb40118"
      "02";
  std::string log(4U << 20U, '\0');
  for (std::size_t i = 0; i < hex.size(); i += 2) {
    log[i / 2] = static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
  }
  Options old = options(0);
  old.listenUrl = std::exchange(old.url, "http://127.0.0.1:23800");
  old.peers = {old.url};
  replaceDirectory(
      {{kSegment, log},
       {"identity", "b4faca334d7bdd9a dc9f6798d544787b"},
       {"raftembed.owner", "raftembed 1 cluster=default url=" + old.url + "\n"}});
  for (const char* round : {"with its identity", "without its identity"}) {
    ASSERT_EQ(open(0, old), "") << round;
    catchUp(0);
    EXPECT_EQ(journal(0).text(), "kept") << round;
    EXPECT_EQ(servedId(), "dc9f6798d544787b") << round;
    ASSERT_TRUE(std::filesystem::remove(file("identity")));
  }
}

}  // namespace
}  // namespace raftembed::test
