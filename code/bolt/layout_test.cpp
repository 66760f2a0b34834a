// The layout of written files, which bbolt relies on although our reader does not, and
// files that fail once.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/text.hpp"
#include "bolt/memory_file.hpp"
#include "bolt/reader.hpp"
#include "bolt/writer.hpp"
#include "fs/flaky_disk_test.hpp"

namespace bolt {
namespace {

constexpr std::size_t kKeyBytes = 4;
// The size of a value that fills a leaf of one element to its last byte.
constexpr std::size_t kFullLeaf = kPageSize - sizeof(Page) - kElement - kKeyBytes;

// Writes one bucket, with a value of each size.
Error writeValues(fs::File& file, const std::vector<std::size_t>& sizes) {
  Writer writer(file);
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    writer.add(base::text(1000 + i), std::string(sizes[i], 'v'));
  }
  writer.endBucket("b");
  return writer.finish();
}

MemoryFile fileWithValues(const std::vector<std::size_t>& sizes) {
  MemoryFile file;
  EXPECT_FALSE(writeValues(file, sizes));
  return file;
}

Page headerOf(const MemoryFile& file, PageId id) {
  return *structAt<Page>(file.bytes, id * kPageSize);
}

Error countKeys(const fs::File& file, std::size_t& keys) {
  keys = 0;
  return readAll(file, [&](auto, auto, auto) {
    ++keys;
    return Error();
  });
}

// Counts the owners of each page of a tree, as `bbolt check` does. Returns the first key.
std::string claimPages(const MemoryFile& file, PageId id, std::vector<int>& owners) {
  const Page page = headerOf(file, id);
  for (PageId each = id; each <= id + page.overflow; ++each) ++owners.at(each);
  std::string firstKey;
  for (std::size_t i = 0; i < page.count; ++i) {
    const std::size_t at = id * kPageSize + sizeof(Page) + i * kElement;
    std::string key;
    if (page.kind == Kind::Branch) {
      const Branch branch = *structAt<Branch>(file.bytes, at);
      key = file.bytes.substr(at + branch.pos, branch.keySize);
      EXPECT_EQ(claimPages(file, branch.page, owners), key)
          << "bbolt needs the child's first key in the branch";
    } else {
      const Leaf leaf = *structAt<Leaf>(file.bytes, at);
      key = file.bytes.substr(at + leaf.pos, leaf.keySize);
      const auto bucket = structAt<Bucket>(file.bytes, at + leaf.pos + leaf.keySize);
      if (leaf.isBucket != 0 && bucket->root != 0) claimPages(file, bucket->root, owners);
    }
    if (i == 0) firstKey = key;
  }
  return firstKey;
}

// INV-DATABASE_FILE-1
TEST(BoltLayout, EveryPageHasExactlyOneOwner) {
  std::vector<std::vector<std::size_t>> cases = {{}, std::vector(500, kFullLeaf)};
  for (const std::size_t full : {kFullLeaf, kFullLeaf + kPageSize}) {
    for (const std::size_t size : {full - 1, full, full + 1})
      cases.push_back({size, size});
  }
  for (const auto& sizes : cases) {
    const MemoryFile file = fileWithValues(sizes);
    const Meta meta = *readMeta(file);
    ASSERT_EQ(file.bytes.size(), meta.pages * kPageSize);
    std::vector<int> owners(meta.pages);
    for (const PageId fixed : {PageId{0}, PageId{1}, meta.freelist}) ++owners.at(fixed);
    claimPages(file, meta.root.root, owners);
    EXPECT_EQ(owners, std::vector(meta.pages, 1));
    EXPECT_EQ(headerOf(file, meta.freelist).kind, Kind::Freelist);
    EXPECT_EQ(headerOf(file, 1).kind, Kind::Meta);
    EXPECT_EQ(headerOf(file, 1).id, 1U);
  }
}

TEST(BoltLayout, EveryLeafIsFilledToItsLastByteAndNoFurther) {
  const std::size_t half = (kFullLeaf - kElement - kKeyBytes) / 2;
  const MemoryFile file = fileWithValues({half, half, half, half, half, half + 1});
  for (const PageId id : {3U, 4U, 5U, 6U}) {
    EXPECT_EQ(headerOf(file, id).count, id < 5 ? 2 : 1) << id;
    EXPECT_EQ(headerOf(file, id).overflow, 0U) << id;
  }
}

TEST(BoltLayout, EveryBranchButTheLastIsFull) {
  constexpr std::size_t kChildren = (kPageSize - sizeof(Page)) / (kElement + kKeyBytes);
  constexpr std::size_t kLeaves = 2 * kChildren + 2;
  const MemoryFile file = fileWithValues(std::vector(kLeaves, kFullLeaf));
  EXPECT_EQ(headerOf(file, 3 + kLeaves).count, kChildren);
  EXPECT_EQ(headerOf(file, 4 + kLeaves).count, kChildren);
  EXPECT_EQ(headerOf(file, 5 + kLeaves).count, 2);
}

TEST(BoltLayout, BucketIsInlineUpToAQuarterOfAPage) {
  const std::size_t quarter = kFullLeaf - kPageSize / 4 * 3;
  EXPECT_EQ(readMeta(fileWithValues({quarter}))->pages, 4U);
  EXPECT_EQ(readMeta(fileWithValues({quarter + 1}))->pages, 5U);
}

TEST(BoltLayout, LargeBucketWithASmallLastLeafIsNotInlineButTheNextBucketIs) {
  MemoryFile file;
  Writer writer(file);
  writer.add("1000", std::string(kFullLeaf, 'v'));
  writer.add("1001", "");
  writer.endBucket("a");
  writer.add("1000", std::string(kFullLeaf, 'v'));
  writer.endBucket("b");
  writer.add("1000", "");
  writer.endBucket("c");
  ASSERT_FALSE(writer.finish());
  std::size_t keys = 0;
  EXPECT_FALSE(countKeys(file, keys));
  EXPECT_EQ(keys, 4U);
  EXPECT_EQ(readMeta(file)->pages, 3U + 3U + 1U + 1U) << "fixed pages, a, b and the root";
}

TEST(BoltLayout, WriterBuffersAboutOneMebibyte) {
  MemoryFile file;
  Writer writer(file);
  for (std::size_t added = 1; added <= 600; ++added) {
    writer.add(base::text(1000 + added), std::string(kFullLeaf, 'v'));
    ASSERT_GE(file.bytes.size() + (1U << 20U), added * kPageSize);
  }
}

// INV-DATABASE_FILE-1
TEST(BoltFaults, FailedWriteIsReportedEvenIfLaterWritesSucceed) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    const fs::FilePtr file = *disk.create("db");
    disk.arm();
    const Error error = writeValues(*file, {1U << 20U, 1U << 20U, 1});
    fs::expectReported(disk, error);
    EXPECT_EQ(readMeta(*file).error(), error ? Errc::Invalid : Error());
  });
}

TEST(BoltFaults, FailedReadIsNotMistakenForCorruption) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    const fs::FilePtr file = *disk.create("db");
    ASSERT_FALSE(writeValues(*file, {kFullLeaf, kFullLeaf + 1}));
    disk.arm();
    std::size_t keys = 0;
    fs::expectReported(disk, countKeys(*file, keys));
  });
}

TEST(BoltFaults, ErrorOfTheVisitorStopsTheReading) {
  const Error stop = base::Errc::Canceled;
  int visits = 0;
  const auto visit = [&](auto, auto, auto) { return ++visits == 1 ? stop : Error(); };
  EXPECT_EQ(readAll(fileWithValues({1, 1, kFullLeaf}), visit), stop);
  EXPECT_EQ(visits, 1);
}

TEST(BoltFaults, DuplicateKeyNestedBucketAndOverlongValueAreRejected) {
  const MemoryFile intact = fileWithValues({kFullLeaf, kFullLeaf});
  const std::size_t secondLeaf = 4 * kPageSize + sizeof(Page);
  const Leaf leaf = *structAt<Leaf>(intact.bytes, secondLeaf);
  const auto errorWith = [&](std::size_t at, std::string_view bytes) {
    MemoryFile file = intact;
    EXPECT_FALSE(file.write(at, bytes));
    std::size_t keys = 0;
    return countKeys(file, keys);
  };
  EXPECT_EQ(errorWith(secondLeaf + leaf.pos, "1000"), Errc::Damaged);
  EXPECT_EQ(errorWith(secondLeaf, bytesOf(Leaf{1, leaf.pos, 4, 16})), Errc::Unknown);
  const Leaf overlong{0, leaf.pos, leaf.keySize, leaf.valueSize + 1};
  EXPECT_EQ(errorWith(secondLeaf, bytesOf(overlong)), Errc::Damaged);
}

TEST(BoltFaults, MetaOfAnotherFormatIsRejectedDespiteItsChecksum) {
  const Meta intact = *readMeta(fileWithValues({}));
  const auto isAccepted = [&](std::uint32_t Meta::*field, std::uint32_t value) {
    Meta meta = intact;
    meta.*field = value;
    meta.checksum = checksumOf(meta);
    MemoryFile file;
    EXPECT_FALSE(file.write(sizeof(Page), bytesOf(meta)));
    return static_cast<bool>(readMeta(file));
  };
  EXPECT_FALSE(isAccepted(&Meta::magic, 1));
  EXPECT_FALSE(isAccepted(&Meta::version, 3));
  EXPECT_FALSE(isAccepted(&Meta::pageSize, 512));
  EXPECT_TRUE(isAccepted(&Meta::pageSize, 1024));
  EXPECT_TRUE(isAccepted(&Meta::pageSize, 65'536));
  EXPECT_FALSE(isAccepted(&Meta::pageSize, 131'072));
}

TEST(BoltFaults, SecondMetaIsFoundWithoutTheFirstForEveryPageSize) {
  for (const std::uint32_t pageSize : {1024U, 16'384U, 65'536U}) {
    Meta meta{.pageSize = pageSize};
    meta.checksum = checksumOf(meta);
    MemoryFile file;
    ASSERT_FALSE(file.write(pageSize + sizeof(Page), bytesOf(meta)));
    EXPECT_TRUE(readMeta(file)) << pageSize;
  }
}

#if STAGE >= PLANTED_BUGS
TEST(BoltFaults, PageWithMoreElementsThanBytesIsRejected) {
  MemoryFile file = fileWithValues({});  // an inline bucket, which ends with its header
  const std::size_t element = readMeta(file)->root.root * kPageSize + sizeof(Page);
  const Leaf leaf = *structAt<Leaf>(file.bytes, element);
  const std::size_t header = element + leaf.pos + leaf.keySize + sizeof(Bucket);
  std::size_t keys = 0;
  ASSERT_FALSE(countKeys(file, keys));
  ASSERT_FALSE(file.write(header, bytesOf(Page{.count = 1})));
  EXPECT_EQ(countKeys(file, keys), Errc::Damaged);
  EXPECT_EQ(keys, 0U);
}
#endif

}  // namespace
}  // namespace bolt
