// A data directory that the first raftkv wrote must remain readable.
#include "kv/first_directory_test.hpp"

#include <gtest/gtest.h>

#include <charconv>

#include "fs/memory_disk.hpp"
#include "kv/store.hpp"
#include "rafthttp/format.hpp"
#include "server/examples/alone.hpp"
#include "server/membership/identity.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/state.hpp"

namespace kv {
namespace {

constexpr raft::NodeId kId = 0x78c6521f9e66f7f;

std::string bytesOf(std::string_view hex) {
  std::string bytes;
  for (std::size_t at = 0; at < hex.size(); at += 2) {
    unsigned char byte = 0;
    std::from_chars(hex.data() + at, hex.data() + at + 2, byte, 16);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

class FirstDirectory : public testing::Test {
 protected:
  FirstDirectory() {
    for (const auto& [name, hex] : test::kFirstDirectory) {
      EXPECT_FALSE((*disk_.create(name))->write(0, bytesOf(hex)));
    }
  }
  // Opens the directory as a restarted member, checks the store, and then calls `then`.
  void open(const std::function<void(server::Alone&, const Store&)>& then) {
    server::Cluster cluster;
    Store store;
    server::State state(cluster, store);
    ASSERT_FALSE(server::recover(disk_, kId, server::Limits().segmentSize, {}));
    auto member = server::Member::open(disk_, kId, state, {.snapshotCount = 5});
    ASSERT_TRUE(member) << member.error().message();
    server::Alone alone(*std::move(member));
    ASSERT_FALSE(alone.start());
    EXPECT_EQ(cluster.members().front().name, "default");
    EXPECT_EQ(store.get("colour"), "red");
    EXPECT_EQ(store.get("key6"), "6");
    EXPECT_EQ(store.get("key3"), std::nullopt);
    EXPECT_EQ(store.get("empty"), "");
    EXPECT_EQ(store.get("last"), std::nullopt) << "the torn write was never acknowledged";
    then(alone, store);
  }

  fs::MemoryDisk disk_;
};

TEST_F(FirstDirectory, OpensWithAllItsData) {
  EXPECT_EQ(*server::loadIdentity(disk_),
            (server::Identity{.id = kId, .clusterId = 0x9c7d1ab7e21c2e2f}));
  open([](server::Alone&, const Store&) {});
}

// One log contains both formats, and later snapshots cover those entries.
TEST_F(FirstDirectory, AcceptsEntriesInANewFormat) {
  const auto put = [](server::Alone& alone, unsigned format, const std::string& key) {
    const Request request{.id = 1, .changes = {{key, std::to_string(format)}}};
    return alone.add(request.encode(format));
  };
  open([&](server::Alone& alone, const Store&) {
    for (const unsigned format : {1U, 2U, 1U, 2U}) {
      ASSERT_FALSE(put(alone, format, "newest"));
    }
  });
  for (int snapshots = 0; snapshots < 2; ++snapshots) {
    open([&](server::Alone& alone, const Store& store) {
      EXPECT_EQ(store.get("newest"), "2");
      for (int i = 0; i < 6; ++i) ASSERT_FALSE(put(alone, 2, "newest"));
    });
  }
}

}  // namespace
}  // namespace kv
