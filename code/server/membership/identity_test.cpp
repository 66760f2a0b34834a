// Tests how the IDs of a member and its cluster are computed, stored and loaded.
#include "server/membership/identity.hpp"

#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"

namespace server {
namespace {

// With the default flags, the IDs equal those that etcd computes.
TEST(Identity, IsThatOfEtcd) {
  const auto members = initialCluster("default=http://localhost:2380", "etcd-cluster");
  ASSERT_TRUE(members);
  EXPECT_EQ(*identityOf("default", *members),
            (Identity{.id = 0x8e9e05c52164694d, .clusterId = 0xcdf818194e3a8c32}));
}

TEST(Identity, IsTheSameOnAllInitialMembers) {
  const auto here = initialCluster("a=http://a:1,b=http://b:1", "token");
  const auto there = initialCluster("b=http://b:1,a=http://a:1", "token");
  EXPECT_EQ(*here, *there);
  EXPECT_EQ(identityOf("a", *here)->clusterId, identityOf("b", *there)->clusterId);
  EXPECT_NE(identityOf("a", *here)->id, identityOf("b", *there)->id);
}

TEST(Identity, RepeatedNameIsOneMemberWithTwoUrls) {
  const auto members = initialCluster("a=http://a:1,a=http://a:2", "token");
  ASSERT_EQ(members->size(), 1U);
  EXPECT_EQ(members->front().peerUrls,
            (std::vector<std::string>{"http://a:1", "http://a:2"}));
}

TEST(Identity, NameOrUrlThatIsNotUtf8IsRejected) {
  for (const char* text : {"\37014.8=unixs::", "a=unix:\370", "a=http://\370:1"}) {
    EXPECT_EQ(initialCluster(text, "token").error(), std::errc::invalid_argument);
  }
  EXPECT_TRUE(initialCluster("\u8282\u70b9=unix:\u00e9", "token"));
}

TEST(Identity, DuplicatePeerUrlsAreFound) {
  const auto duplicate = [](const char* text) {
    return findDuplicateUrl(*initialCluster(text, "token"));
  };
  EXPECT_EQ(duplicate("a=http://a:1,b=http://b:1"), std::nullopt);
  EXPECT_EQ(duplicate("a=http://a:1,b=http://b:1,c=http://b:1"), "http://b:1");
  EXPECT_EQ(duplicate("a=http://a:1,b=http://b:1,b=http://a:1"), "http://a:1");
}

TEST(Identity, MalformedInitialClusterIsRejected) {
  for (const char* text :
       {"http://a:1", "=http://a:1", "a=", "a=a:1", "a=http://a:1,,"}) {
    EXPECT_EQ(initialCluster(text, "token").error(), std::errc::invalid_argument) << text;
  }
  EXPECT_EQ(identityOf("c", *initialCluster("a=http://a:1", "token")).error(),
            std::errc::invalid_argument);
}

// INV-SERVER-1
TEST(Identity, IsSavedDurablyAndValidatedOnLoad) {
  fs::MemoryDisk disk;
  EXPECT_EQ(loadIdentity(disk).error(), std::errc::no_such_file_or_directory);
  const Identity identity{.id = 0xabc, .clusterId = 0xffffffffffffffff};
  ASSERT_FALSE(saveIdentity(disk, identity));
  disk.powerCuts(
      [&](fs::MemoryDisk& after) { EXPECT_EQ(*loadIdentity(after), identity); });
  ASSERT_FALSE((*disk.open("identity"))->write(20, "\r\n"));
  EXPECT_EQ(*loadIdentity(disk), identity)
      << "a line ending that an editor has added is accepted";
  ASSERT_FALSE((*disk.open("identity"))->write(0, "?"));
  EXPECT_EQ(loadIdentity(disk).error(), std::errc::illegal_byte_sequence);
}

}  // namespace
}  // namespace server
