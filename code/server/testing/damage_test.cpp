// Tests a restart after a failing disk has flipped one arbitrary bit.
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

#include "base/rounds_test.hpp"
#include "fs/memory_disk.hpp"
#include "server/examples/alone.hpp"
#include "server/examples/notes.hpp"
#include "wal/record.hpp"

namespace server {
namespace {

using Files = std::map<std::string, std::string>;

constexpr Limits kTiny = {.snapshotCount = 3, .catchUpEntries = 1, .segmentSize = 1024};

void write(fs::Directory& disk, const Files& files) {
  for (const auto& [name, bytes] : files) {
    ASSERT_FALSE((*disk.create(name))->write(0, bytes));
  }
}

Files read(fs::Directory& disk) {
  Files files;
  for (const std::string& name : *disk.names()) {
    files[name] = *(*disk.open(name))->read(0, 1U << 20U);
  }
  return files;
}

// Returns the offsets of the record types. They are the only unprotected bytes: in etcd's
// format no checksum covers them, and a hard state looks much like an entry.
std::set<std::size_t> typesIn(const std::string& log) {
  constexpr std::size_t kAfterLengthAndTag = 9;
  std::set<std::size_t> places;
  wal::Decoder decoder;
  decoder.open(log, true);
  std::size_t begin = 0;
  while (*decoder.decode()) {
    places.insert(begin + kAfterLengthAndTag);
    begin = decoder.lastOffset();
  }
  return places;
}

// Returns the notes after a start from `files`, or nothing if the member rejects them.
std::optional<std::string> notesIn(const Files& files) {
  fs::MemoryDisk disk;
  write(disk, files);
  Notes notes;
  auto member = Member::open(disk, 1, notes, kTiny);
  if (!member || Alone(*std::move(member)).start()) return std::nullopt;
  return notes.save();
}

// INV-RESTART-1
TEST(Damage, OfAnyBitIsNoticedOrHarmless) {
  fs::MemoryDisk disk;
  Notes notes;
  {
    Alone alone(*Member::open(disk, 1, notes, kTiny));
    ASSERT_FALSE(alone.start());
    for (const char* const note : {"a", "b", "c", "d", "e", "f", "g"}) {
      ASSERT_FALSE(alone.add(note));
    }
  }
  Files files = read(disk);
  ASSERT_EQ(notesIn(files), notes.save());
  // Short runs flip every 11th bit, so the position varies from byte to byte.
  const std::size_t stride = base::rounds(100) < 100 ? 11 : 1;
  std::size_t noticed = 0;
  for (auto& [name, bytes] : files) {
    const auto types = name.ends_with(".wal") ? typesIn(bytes) : std::set<std::size_t>();
    for (std::size_t bit = 0; bit < 8 * bytes.size(); bit += stride) {
      if (types.contains(bit / 8)) continue;
      const char before = bytes[bit / 8];
      bytes[bit / 8] = static_cast<char>(before ^ (1 << bit % 8));
      const auto found = notesIn(files);
      EXPECT_TRUE(!found || *found == notes.save()) << name << ", bit " << bit;
      noticed += !found;
      bytes[bit / 8] = before;
    }
  }
  EXPECT_GT(noticed, 3000 / stride);
}

}  // namespace
}  // namespace server
