// The story of the chapter on the database file: three puts of one key, a save after the
// second put, and a crash after the third.
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "backend/backend.hpp"
#include "bolt/memory_file.hpp"
#include "bolt/reader.hpp"
#include "bolt/writer.hpp"
#include "fs/memory_disk.hpp"
#include "snap/state_file.hpp"
#include "story.hpp"

namespace story {
namespace {

using apply::test::entryOf, apply::test::putOf;
using backend::Backend, bolt::kPageSize, bolt::MemoryFile;

const std::vector<raftpb::Entry> kLog{entryOf(1, putOf("colour", "blue")),
                                      entryOf(2, putOf("colour", "red")),
                                      entryOf(3, putOf("colour", "green"))};

std::string describe(Backend& member) {
  return member.read([](const apply::State& state) {
    return text("colour = ", state.kv.range({"colour"})->at(0).value.view(),
                ", revision ", state.kv.currentRev(), ", index ", state.consistentIndex);
  });
}

/// Describes the state that a member loads from `file`, or the error.
std::string describe(const fs::File& file) {
  Backend member;
  const base::Error error = member.restoreFile(file);
  return error ? error.message() : describe(member);
}

/// Returns the state after the first `count` entries.
backend::Database databaseAfter(std::size_t count) {
  Backend member;
  for (std::size_t i = 0; i < count; ++i) member.apply(kLog[i]);
  return member.database();
}

MemoryFile fileOf(const backend::Database& database) {
  MemoryFile file;
  EXPECT_FALSE(backend::save(database, file));
  return file;
}

Row storeRow(const std::string& label, const backend::Database& database) {
  Row row{.label = label};
  for (const auto& [at, kv] : database.keys) row.cells.push_back({text(kv.value.view())});
  return row;
}

TEST(Story, LostPut) {
  Backend member;
  EXPECT_FALSE(
      member.restoreFile(fileOf({databaseAfter(2).keys, databaseAfter(3).buckets})));
  for (const raftpb::Entry& entry : kLog) member.apply(entry);
  Row after = storeRow("store after the restart", member.database());
  EXPECT_EQ(after.cells.size(), 2);
  after.cells.push_back({.text = "lost", .look = "bad"});
  Story(1, 3, "entry")
      .draw("lost", {storeRow("WAL", databaseAfter(3)),
                     storeRow("store before the crash", databaseAfter(3)), after});
}

// bbolt's commit of entry 3, made by hand because our writer never updates a file: a new
// root on page 4, and a new meta page 0 that points to it. The disk has stored the tree
// page or not, and the first `metaBytes` bytes of the new Meta.
MemoryFile committedFile(bool hasTree, std::size_t metaBytes) {
  const MemoryFile old = fileOf(databaseAfter(2));
  EXPECT_EQ(old.bytes.size(), 4 * kPageSize);
  std::string root = fileOf(databaseAfter(3)).bytes.substr(3 * kPageSize);
  root.replace(0, sizeof(bolt::PageId), bolt::bytesOf(bolt::PageId{4}));
  auto meta = *bolt::structAt<bolt::Meta>(old.bytes, sizeof(bolt::Page));
  meta.root.root = 4;
  meta.pages = 5;
  meta.txid = 2;
  meta.checksum = bolt::checksumOf(meta);

  MemoryFile file(old.bytes + std::string(kPageSize, '\0'));
  if (hasTree) (void)file.write(4 * kPageSize, root);
  (void)file.write(sizeof(bolt::Page), bolt::bytesOf(meta).substr(0, metaBytes));
  return file;
}

TEST(Example, Commit) {  // shows harm
  const char* const names[] = {
      "neither:   ", "tree page: ", "meta page: ", "both:      "};
  for (int written = 0; written < 4; ++written) {
    const MemoryFile file =
        committedFile(written & 1, written & 2 ? sizeof(bolt::Meta) : 0);
    say(names[written], describe(file));
    EXPECT_EQ(static_cast<bool>(Backend().restoreFile(file)), written == 2);
  }
}

TEST(Example, Save) {
  Backend member;
  member.apply(kLog[0]);
  member.apply(kLog[1]);
  const snap::WriteState write = member.saveFile();
  member.apply(kLog[2]);
  MemoryFile file;
  EXPECT_FALSE(write(file));
  say("before the crash: ", describe(member));
  say("the file:         ", describe(file));

  Backend restarted;
  EXPECT_FALSE(restarted.restoreFile(file));
  restarted.apply(kLog[2]);
  say("after the replay: ", describe(restarted));
  EXPECT_EQ(describe(restarted), describe(member));
}

TEST(Example, Pages) {
  const MemoryFile file = fileOf(databaseAfter(2));
  for (std::size_t at = 0; at < file.bytes.size(); at += kPageSize) {
    const auto page = *bolt::structAt<bolt::Page>(file.bytes, at);
    const auto meta = *bolt::structAt<bolt::Meta>(file.bytes, at + sizeof(bolt::Page));
    say("page ", page.id, ": ",
        page.kind == bolt::Kind::Meta
            ? text("meta page, the root is page ", meta.root.root)
        : page.kind == bolt::Kind::Leaf ? text("leaf with ", page.count, " rows")
                                        : "freelist");
  }
  EXPECT_EQ(file.bytes.size(), 4 * kPageSize);
  EXPECT_EQ(describe(file), "colour = red, revision 3, index 2");
}

// The records go straight into the writer, because applying 66,000 entries is slow
// without optimization.
TEST(Example, ManyRecords) {
  constexpr std::int64_t kRecords = 66'000;
  MemoryFile file;
  bolt::Writer writer(file);
  for (std::int64_t n = 0; n < kRecords; ++n) {
    writer.add(mvcc::BucketKey{.revision = {n + 2}}.encode(), "red");
  }
  writer.endBucket("key");
  EXPECT_FALSE(writer.finish());
  std::int64_t found = 0;
  const base::Error error = bolt::readAll(file, [&](auto, auto, auto) {
    ++found;
    return base::Error();
  });
  say("written:   ", kRecords, " rows");
  say("read back: ", found, " rows, ", error ? error.message() : "no error");
  EXPECT_EQ(found, kRecords);
}

TEST(Example, TornMeta) {
  const MemoryFile intact = committedFile(true, sizeof(bolt::Meta));
  const MemoryFile torn = committedFile(true, offsetof(bolt::Meta, checksum));
  say("new meta page intact: ", describe(intact));
  say("new meta page torn:   ", describe(torn));
  EXPECT_EQ(describe(intact), "colour = green, revision 4, index 3");
  EXPECT_EQ(describe(torn), "colour = red, revision 3, index 2");
}

void flipBit(fs::File& file) {
  const std::size_t at = file.read(0, 4 * kPageSize)->find("red");
  EXPECT_FALSE(file.write(at, "rad"));
}

TEST(Example, FlippedBit) {  // shows harm
  MemoryFile file = fileOf(databaseAfter(2));
  flipBit(file);
  say("loaded: ", describe(file));
  EXPECT_EQ(describe(file), "colour = rad, revision 3, index 2");
}

TEST(Example, Checksum) {
  fs::MemoryDisk disk;
  const auto write = [](fs::File& file) { return backend::save(databaseAfter(2), file); };
  EXPECT_FALSE(snap::saveState(disk, {.index = 2, .term = 1}, write));
  const std::string name = disk.names()->at(0);
  const std::string snapshot = name.substr(0, name.size() - snap::kBeside.size());
  std::string sum;
  EXPECT_FALSE(snap::addSumOfState(disk, snapshot, sum));
  const auto check = [&](std::string_view label) {
    const base::Error error = snap::checkState(disk, snapshot, sum);
    say(label, error ? error.message() : "the checksum matches");
    return error;
  };
  EXPECT_FALSE(check("before the flip: "));
  flipBit(**disk.open(name));
  EXPECT_EQ(check("after the flip:  "), snap::Errc::CrcMismatch);
}

TEST(Example, UnknownBucket) {
  const std::string usual = describe(fileOf(databaseAfter(2)));
  say("without the bucket: ", usual);
  EXPECT_EQ(usual, "colour = red, revision 3, index 2");

  backend::Database newer = databaseAfter(2);
  newer.buckets["future"]["row"] = "value";
  const MemoryFile file = fileOf(newer);
  Backend member;
  const base::Error error = member.restoreFile(file);
  say("with the bucket:    ", error ? error.message() : describe(member));
  if (!error) {
    const bool isKept =
        backend::load(fileOf(member.database()))->buckets.contains("future");
    say("in the member's next file, the bucket future is ", isKept ? "kept" : "missing");
  }
  EXPECT_EQ(error, bolt::Errc::Unknown);
}

TEST(Example, WholeStory) {
  MemoryFile file;
  {
    Backend member;
    member.apply(kLog[0]);
    member.apply(kLog[1]);
    const snap::WriteState write = member.saveFile();
    member.apply(kLog[2]);
    (void)write(file);
  }  // the crash

  Backend member;
  (void)member.restoreFile(file);
  say("loaded:  ", describe(member));
  for (const raftpb::Entry& entry : kLog) {
    member.apply(entry);
    say("entry ", entry.index, ": ", describe(member));
  }
  EXPECT_EQ(describe(member), "colour = green, revision 4, index 3");
}

}  // namespace
}  // namespace story
