// The other programs recognize the log entries that raftkv writes.
#include <gtest/gtest.h>

#include <string>
#include <tuple>

#include "fs/memory_disk.hpp"
#include "kv/store.hpp"
#include "raftdaemon/owner.hpp"
#include "rafthttp/format.hpp"
#include "server/membership/attributes.hpp"
#include "snap/disk_storage.hpp"

namespace kv {
namespace {

using raftdaemon::Owner;

TEST(Owner, DirectoryWithoutOwnerFileIsIdentifiedByItsLog) {
  const std::string put = Request{.id = 8, .changes = {{"key", "value"}}}.encode(1);
  const std::string mixed =
      Request{.id = 8, .changes = {{"a"}, {"b", ""}, {"c"}}}.encode(1);
  const std::string etcdPut = "\x22\x0c\x0a\x03key\x12\x05value";
  const std::string witnessName =
      server::attributesOf({.id = 3, .name = "w"}, 9, "3.6.0");
  const std::tuple<std::string, std::string, Owner> cases[] = {
      {"member 1", put, Owner::RaftkvOrWitness},
      {"member 1", mixed, Owner::RaftkvOrWitness},
      {"member 1", put.substr(0, put.size() - 1), Owner::RaftetcdOrWitness},
      {"member 1", etcdPut, Owner::RaftetcdOrWitness},
      {"member 1", witnessName, Owner::Unknown},
      {rafthttp::markOf(2) + "member 1", put, Owner::Raftkv},
      {"\x08\x01\x10\x02", etcdPut, Owner::Etcd}};
  for (const auto& [metadata, data, owner] : cases) {
    fs::MemoryDisk disk;
    ASSERT_FALSE(snap::DiskStorage::create(disk, metadata, 4096)
                     ->save({.term = 1}, {{.term = 1, .index = 1, .data = data}}));
    EXPECT_EQ(raftdaemon::findOwner(disk)->owner, owner);
  }
}

}  // namespace
}  // namespace kv
