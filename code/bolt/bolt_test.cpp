// Tests that write bbolt files and read them back, intact or corrupted.
#include <gtest/gtest.h>

#include <cstdint>
#include <map>

#include "base/random.hpp"
#include "base/text.hpp"
#include "bolt/memory_file.hpp"
#include "bolt/reader.hpp"
#include "bolt/writer.hpp"

namespace bolt {
namespace {

using Pairs = std::map<std::string, std::string>;
using Buckets = std::map<std::string, Pairs>;

MemoryFile written(const Buckets& buckets) {
  MemoryFile file;
  Writer writer(file);
  for (const auto& [name, pairs] : buckets) {
    for (const auto& [key, value] : pairs) writer.add(key, value);
    writer.endBucket(name);
  }
  EXPECT_FALSE(writer.finish());
  return file;
}

Result<Buckets> contentOf(const MemoryFile& file) {
  Buckets found;
  const Error error = readAll(file, [&](auto bucket, auto key, auto value) {
    found[std::string(bucket)][std::string(key)] = value;
    return Error();
  });
  if (error) return error;
  return found;
}

Pairs numbered(std::size_t count, std::size_t keySize, std::size_t valueSize) {
  Pairs pairs;
  for (std::size_t i = 0; i < count; ++i) {
    pairs[base::text(1'000'000 + i, std::string(keySize, 'k'))].assign(valueSize, 'v');
  }
  return pairs;
}

template <class T>
void change(MemoryFile& file, std::size_t at, const std::function<void(T&)>& how) {
  T value = *structAt<T>(file.bytes, at);
  how(value);
  EXPECT_FALSE(file.write(at, bytesOf(value)));
}

std::vector<Page> pagesOf(const MemoryFile& file) {
  std::vector<Page> pages;
  for (std::size_t at = 0; at < file.bytes.size();) {
    pages.push_back(*structAt<Page>(file.bytes, at));
    at += (pages.back().overflow + 1) * kPageSize;
  }
  return pages;
}

TEST(Bolt, SmallBucketsAreInlinedInTheRootPage) {
  const Buckets buckets = {{"colours", {{"sky", "blue"}}}, {"sizes", {{"ant", ""}}}};
  const MemoryFile file = written(buckets);
  EXPECT_EQ(file.bytes.size(), 4 * kPageSize) << "two metas, the freelist, the root";
  EXPECT_EQ(*contentOf(file), buckets);
  EXPECT_EQ(*contentOf(written({{"empty", {}}})), Buckets());
}

TEST(Bolt, NoPageIsReadTwice) {
  struct CountingFile final : fs::File {
    Result<std::uint64_t> size() const override { return inner.size(); }
    Result<std::string> read(std::uint64_t at, std::size_t most) const override {
      bytesRead += most;
      return inner.read(at, most);
    }
    Error write(std::uint64_t, std::string_view) override { return {}; }
    Error resize(std::uint64_t) override { return {}; }
    Error sync() override { return {}; }

    MemoryFile inner;
    mutable std::size_t bytesRead = 0;
  } file;
  file.inner = written({{"large", numbered(20, 1, 2 * kPageSize)}});
  EXPECT_FALSE(readAll(file, [](auto, auto, auto) { return Error(); }));
  EXPECT_LE(file.bytesRead, file.inner.bytes.size());
}

// INV-DATABASE_FILE-1
TEST(Bolt, TreesOfAnyHeightAreReadBack) {
  base::Random dice(1);
  for (int round = 0; round < 20; ++round) {
    const Buckets buckets = {
        {"long keys", numbered(1 + dice.below(100), dice.below(3000), 1)},
        {"long values", numbered(3, 0, dice.below(20'000))},
        {"many", numbered(1 + dice.below(600), 0, dice.below(99))}};
    ASSERT_EQ(*contentOf(written(buckets)), buckets);
  }
}

TEST(Bolt, NoBranchHasOnlyOneChild) {
  for (std::size_t leaves = 2; leaves < 30; ++leaves) {
    for (const Page& page : pagesOf(written({{"b", numbered(leaves, 1000, 3000)}}))) {
      if (page.kind != Kind::Branch) continue;
      ASSERT_GE(page.count, 2) << leaves << " leaves";
    }
  }
}

// INV-DATABASE_FILE-1
TEST(Bolt, NewerMetaPageIsUsedOnlyIfItIsIntact) {
  MemoryFile file = written({{"b", {{"k", "v"}}}});
  EXPECT_EQ(readMeta(file)->txid, 1U);
  change<Meta>(file, sizeof(Page), [](Meta& meta) {
    meta.txid = 2;
    meta.checksum = checksumOf(meta);
  });
  EXPECT_EQ(readMeta(file)->txid, 2U);
  change<Meta>(file, sizeof(Page), [](Meta& meta) { meta.root.root = 9; });  // torn
  EXPECT_EQ(readMeta(file)->txid, 1U)
      << "a meta page with a wrong checksum must be ignored in favor of the older page";
  EXPECT_TRUE(contentOf(file));
  file.bytes[kPageSize + sizeof(Page) + 20] ^= 1;
  EXPECT_EQ(contentOf(file).error().message(), "invalid database");
}

TEST(Bolt, TruncatedOrEmptyFileIsRejected) {
  MemoryFile file = written({{"b", numbered(100, 0, 100)}});
  file.bytes.pop_back();
  EXPECT_EQ(contentOf(file).error(), Errc::Damaged);
  EXPECT_EQ(contentOf(MemoryFile()).error(), Errc::Invalid);
}

TEST(Bolt, CorruptPagesAndChildPointersAreRejected) {
  // Pages 3 and 4 are leaves, and page 5 is their parent branch.
  const MemoryFile whole = written({{"b", numbered(2, 0, 3000)}});
  constexpr std::size_t kFirstChild = 5 * kPageSize + sizeof(Page);
  const std::vector<std::function<void(MemoryFile&)>> harms = {
      [](auto& f) { change<Page>(f, 3 * kPageSize, [](Page& p) { p.id = 0; }); },
      [](auto& f) { change<Page>(f, 3 * kPageSize, [](Page& p) { p.count = 999; }); },
      [](auto& f) { change<Page>(f, 3 * kPageSize, [](Page& p) { p.overflow = ~0U; }); },
      [](auto& f) { change<Leaf>(f, 3 * kPageSize + 16, [](Leaf& l) { l.pos = ~0U; }); },
      [](auto& f) { change<Branch>(f, kFirstChild, [](Branch& b) { b.page = 5; }); },
      [](auto& f) { change<Branch>(f, kFirstChild, [](Branch& b) { b.page = 4; }); },
      [](auto& f) { change<Branch>(f, kFirstChild, [](Branch& b) { b.page = 1; }); },
      [](auto& f) { change<Branch>(f, kFirstChild, [](Branch& b) { b.page = 99; }); }};
  for (std::size_t i = 0; i < harms.size(); ++i) {
    MemoryFile file = whole;
    harms[i](file);
    EXPECT_EQ(contentOf(file).error(), Errc::Damaged) << "corruption " << i;
  }
}

TEST(Naive, FlippedBitInAValueGoesUndetected) {
  MemoryFile file = written({{"accounts", {{"ada", "100"}}}});
  file.bytes[file.bytes.find("ada100") + 3] ^= 8;
  EXPECT_EQ(contentOf(file)->at("accounts").at("ada"), "900");
}

#if STAGE >= PLANTED_BUGS
// The search for the second meta page, whose offset is unknown if the first is invalid.

void writeMetaAt(MemoryFile& file, std::uint32_t offset, Meta meta) {
  meta.checksum = checksumOf(meta);
  ASSERT_FALSE(file.write(offset + sizeof(Page), bytesOf(meta)));
}

// A value in the database can contain such bytes, for example a stored backup.
TEST(BoltMetaSearch, IgnoresAValidMetaAtAnOffsetOtherThanItsPageSize) {
  MemoryFile file;
  writeMetaAt(file, 2048, {.pageSize = 4096, .txid = 9});
  EXPECT_EQ(readMeta(file).error(), Errc::Invalid);
  writeMetaAt(file, 4096, {.pageSize = 4096, .txid = 1});
  EXPECT_EQ(readMeta(file)->txid, 1U);
}

TEST(BoltMetaSearch, LooksOnlyAtTheSecondPageOnceThePageSizeIsKnown) {
  MemoryFile file;
  writeMetaAt(file, 0, {.pageSize = 4096, .txid = 1});
  writeMetaAt(file, 2048, {.pageSize = 2048, .txid = 9});
  writeMetaAt(file, 8192, {.pageSize = 8192, .txid = 9});
  EXPECT_EQ(readMeta(file)->txid, 1U);
}

TEST(BoltMetaSearch, KeepsAnIntactFirstMetaUnlessTheSecondIsNewer) {
  MemoryFile file;
  writeMetaAt(file, 0, {.pageSize = 4096, .pages = 4, .txid = 5});
  EXPECT_EQ(readMeta(file)->pages, 4U) << "the second meta page is missing";
  writeMetaAt(file, 4096, {.pageSize = 4096, .pages = 8, .txid = 5});
  EXPECT_EQ(readMeta(file)->pages, 4U);
  writeMetaAt(file, 4096, {.pageSize = 4096, .pages = 8, .txid = 6});
  EXPECT_EQ(readMeta(file)->pages, 8U);
}
#endif

}  // namespace
}  // namespace bolt
