// The story of the chapter on MVCC: six writes to two keys, reads at earlier revisions,
// a compaction and a hash.
#include <gtest/gtest.h>

#include "base/crc32c.hpp"
#include "mvcc/store.hpp"
#include "story.hpp"

namespace story {
namespace {

using mvcc::KeyValue, mvcc::Store;

const Line kLast{.name = "last",
                 .file = "code/mvcc/key_index.cpp",
                 .text = "last = *std::prev(after)",
                 .show =
                     "last.revision.main = {last.revision.main}, "
                     "last.isTombstone = {last.isTombstone}"};
const Line kRecord{.name = "record",
                   .file = "code/mvcc/store.cpp",
                   .text = "changes.add({.revision = next})",
                   .show =
                       "createRevision = {kv.createRevision}, "
                       "modRevision = {kv.modRevision}, version = {kv.version}"};
const Line kKept{.name = "kept",
                 .file = "code/mvcc/key_index.cpp",
                 .text = "--kept",
                 .show =
                     "last.revision.main = {last.revision.main}, "
                     "kept = begin + {kept - changes_.cbegin()}"};

constexpr Index kFirst = 2, kEnd = 8;
const mvcc::KeyRange kColour{"colour"};
const Cell kRemoved{.text = "removed", .look = "absent"};

Row emptyRow(const std::string& label) {
  return {.label = label, .from = kFirst, .cells = std::vector<Cell>(kEnd - kFirst)};
}

Cell& cellAt(Row& row, Index revision) {
  return row.cells.at(revision - kFirst);
}

Row indexRow(const Store& store, const std::string& key) {
  Row row = emptyRow("key index: " + key);
  for (const auto& [revision, isTombstone] : store.index_.at(key).changes_) {
    cellAt(row, revision.main).text = text(revision.main, isTombstone ? " ×" : "");
  }
  return row;
}

/// Draws the records of `store`, and with dashes those that only `earlier` has.
Row bucketRow(const Store& store, const Store& earlier, const std::string& label) {
  Row row = emptyRow(label);
  for (const auto& [at, kv] : earlier.bucket_) {
    cellAt(row, at.revision.main) = {.text = at.isTombstone ? "×" : text(kv.value.view()),
                                     .look = store.bucket_.contains(at) ? "" : "absent"};
  }
  return row;
}

std::vector<Row> rowsOf(const Store& store, const Store& earlier) {
  return {indexRow(store, "colour"),
          bucketRow(store, earlier, "bucket")
              .with({fact("currentRev_", store.currentRev()),
                     fact("compactRev_", store.compactRev())}),
          indexRow(store, "size")};
}

std::vector<Row> rowsOf(const Store& store) {
  return rowsOf(store, store);
}

/// Returns the arrows from the key index to the records that a read of both keys finds.
std::vector<Mark> lookups(const Store& store, std::int64_t atRev) {
  const auto found = store.range({"a", "z"}, atRev);
  std::vector<Mark> arrows;
  for (const KeyValue& kv : *found) {
    arrows.push_back({.from = kv.modRevision,
                      .to = kv.modRevision,
                      .look = "focus",
                      .rows = {kv.key == "colour" ? 1 : 3, 2}});
  }
  return arrows;
}

void write(Story& story, Store& store) {
  store.put("colour", "blue");
  store.put("size", "small");
  story.startFrom(rowsOf(store));
  EXPECT_EQ(store.put("colour", "red"), 4);
  EXPECT_EQ(values(kRecord, "red"), "createRevision = 2, modRevision = 4, version = 2");
  story.draw("put", rowsOf(store));

  store.put("size", "large");
  story.startFrom(rowsOf(store));
  EXPECT_EQ(store.deleteRange(kColour), 1);
  story.draw("delete", rowsOf(store));
  EXPECT_EQ(store.put("size", "huge"), 7);
}

void read(Story& story, const Store& store) {
  EXPECT_EQ(store.range(kColour, 5)->at(0).value, "red");
  values(kLast, "colour at revision 5");
  EXPECT_TRUE(store.range(kColour, 6)->empty());
  values(kLast, "colour at revision 6");
  EXPECT_TRUE(store.range(kColour, 1)->empty());
  EXPECT_EQ(store.range({"size"}, 5)->at(0).value, "large");
  EXPECT_EQ(store.range(kColour, 8).error(), mvcc::Errc::FutureRev);
  story.startFrom(rowsOf(store));
  story.draw("read", rowsOf(store),
             {.guides = {{.from = kFirst, .to = 5, .text = "at or before revision 5"}},
              .arrows = lookups(store, 5)});
}

/// Compacts copies of the store at the tombstone's revision and after it.
void branch(Story& story, const Store& store) {
  std::vector<Row> rows;
  for (const auto& [atRev, remaining] : {std::pair{6, 3}, {7, 1}}) {
    Store copy = store;
    EXPECT_FALSE(copy.compact(atRev));
    values(kKept, text("colour, compaction at ", atRev), 1);
    EXPECT_EQ(copy.size(), remaining);
    EXPECT_EQ(copy.index_.contains("colour"), atRev == 6);
    rows.push_back(bucketRow(copy, store, text("bucket, if compacted at ", atRev)));
    rows.back().above = {pointer("compactRev_", copy.compactRev())};
  }
  story.draw("tombstone", rows, {.legend = {kRemoved}});
}

void hash(Story& story, const Store& store, const Store& earlier) {
  auto rows = rowsOf(store, earlier);
  std::uint32_t expected = base::crc32c(0, "key");
  for (const auto& [at, kv] : store.bucket_) {
    if (at.revision.main != 5 && at.revision.main != 6) continue;
    expected = base::crc32c(base::crc32c(expected, at.encode()), kv.encode());
    cellAt(rows[1], at.revision.main).look = "filled";
  }
  EXPECT_EQ(*store.hashByRev(6), expected);
  story.startFrom(rows);
  story.draw("hash", rows,
             {.guides = {{.at = 6.5, .text = "hash up to revision 6"}},
              .legend = {kRemoved, {.text = "hashed", .look = "filled"}}});
}

TEST(Story, Mvcc) {
  Story story(kFirst, kEnd - 1, "revision");
  Store store;
  write(story, store);
  read(story, store);

  const Store earlier = store;
  EXPECT_FALSE(store.compact(5));
  values(kKept, "colour, compaction at 5", 1);
  EXPECT_EQ(store.size(), 4);
  EXPECT_EQ(*store.range({"a", "z"}, 5), *earlier.range({"a", "z"}, 5));
  EXPECT_EQ(store.range(kColour, 3).error(), mvcc::Errc::Compacted);
  EXPECT_EQ(store.range(kColour, 4).error(), mvcc::Errc::Compacted);
  story.draw("compact", rowsOf(store, earlier),
             {.guides = {{.from = 5, .to = 5, .text = "compaction at 5"}},
              .legend = {kRemoved}});
  branch(story, earlier);
  hash(story, store, earlier);
}

}  // namespace
}  // namespace story
