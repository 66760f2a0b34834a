// The story of the chapter on MVCC: six writes to two keys, Ada's reads at revision 5,
// Bob's watch from revision 6, compactions and hashes.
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
const mvcc::KeyRange kColour{"colour"}, kAll{"a", "z"};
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
  const auto found = store.range(kAll, atRev);
  std::vector<Mark> arrows;
  for (const KeyValue& kv : *found) {
    arrows.push_back({.from = kv.modRevision,
                      .to = kv.modRevision,
                      .look = "focus",
                      .rows = {kv.key == "colour" ? 1 : 3, 2}});
  }
  return arrows;
}

/// Returns a store that has applied the example's writes up to `revision`.
Store storeAt(std::int64_t revision) {
  Store store;
  store.put("colour", "blue");
  store.put("size", "small");
  store.put("colour", "red");
  store.put("size", "large");
  if (revision >= 6) store.deleteRange(kColour);
  if (revision >= 7) store.put("size", "huge");
  return store;
}

/// Returns the result of a read as text.
std::string list(const Store& store, std::int64_t atRev) {
  const auto found = store.range(kAll, atRev);
  if (!found) return found.error().message();
  std::string words;
  for (const KeyValue& kv : *found) {
    words += text(words.empty() ? "" : " ", kv.key, "=", kv.value.view());
  }
  return words;
}

std::string records(const Store& store) {
  std::string words;
  for (const auto& [at, kv] : store.bucket_) {
    words +=
        text(words.empty() ? "" : ", ", at.isTombstone ? "tombstone" : kv.value.view(),
             " at ", at.revision.main);
  }
  return words;
}

/// Draws each value of `key` as a bar over the revisions at which a read returns it. The
/// bar is dashed if `store` no longer has the record.
Row barsRow(const std::string& key, const Store& store) {
  const Store whole = storeAt(7);
  Row row{.label = key, .from = kFirst, .isEvent = true};
  for (Index revision = kFirst; revision < kEnd; ++revision) {
    const auto at = whole.index_.at(key).get(revision);
    if (!at) {
      row.cells.emplace_back();
    } else if (at->revision.main < revision) {
      ++row.cells.back().span;
    } else {
      row.cells.push_back({.text = text(whole.bucket_.at(*at).value.view()),
                           .look = store.bucket_.contains(*at) ? "" : "absent"});
    }
  }
  return row;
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
  EXPECT_EQ(*store.range(kAll, 5), *earlier.range(kAll, 5));
  EXPECT_EQ(store.range(kColour, 3).error(), mvcc::Errc::Compacted);
  EXPECT_EQ(store.range(kColour, 4).error(), mvcc::Errc::Compacted);
  story.draw("compact", rowsOf(store, earlier),
             {.guides = {{.from = 5, .to = 5, .text = "compaction at 5"}},
              .legend = {kRemoved}});
  branch(story, earlier);
  hash(story, store, earlier);
}

TEST(Story, TwoPages) {
  EXPECT_EQ(storeAt(5).range(kColour)->at(0).value, "red");
  const Store store = storeAt(7);
  EXPECT_EQ(store.range({"size"})->at(0).value, "huge");
  for (int revision = 1; revision <= 7; ++revision) {
    EXPECT_NE(list(store, revision), "colour=red size=huge");
  }
  Row colour = barsRow("colour", store), size = barsRow("size", store);
  colour.cells[1].look = size.cells.back().look = "focus";
  colour.above = {{.at = 5, .text = "Ada's page 1"}};
  size.below = {{.at = 7, .text = "Ada's page 2"}};
  Story(kFirst, kEnd - 1, "revision").draw("pages", {colour, size});
}

TEST(Example, Deletion) {
  Store store = storeAt(5);
  const std::string before = list(store, 5);
  say("Ada reads at 5: ", before);
  store.deleteRange(kColour);
  say("colour is deleted at ", store.currentRev());
  say("Ada reads at 6: ", list(store, 6));
  say("Ada reads at 5: ", list(store, 5));
  EXPECT_EQ(list(store, 5), before) << "A deletion must not change an earlier revision.";
  EXPECT_EQ(list(store, 6), "size=large")
      << "The deletion must take effect at revision 6.";
  EXPECT_EQ(records(store), "blue at 2, small at 3, red at 4, large at 5, tombstone at 6")
      << "The bucket must keep its records, and gain a tombstone.";
}

TEST(Example, Compaction) {
  Store store = storeAt(7);
  const std::string before = list(store, 5);
  EXPECT_FALSE(store.compact(5));
  say("kept: ", records(store));
  say("Ada reads at 5: ", list(store, 5));
  EXPECT_EQ(list(store, 5), before) << "A compaction at 5 must not change a read at 5.";
  EXPECT_EQ(records(store), "red at 4, large at 5, tombstone at 6, huge at 7")
      << "Exactly the records that were replaced by revision 5 must go.";
  if (list(store, 5) == before) return;
  Story(kFirst, kEnd - 1, "revision")
      .draw(
          "bars", {barsRow("colour", store), barsRow("size", store)},
          {.guides = {{.from = 5, .to = 5, .text = "Ada's read"}}, .legend = {kRemoved}});
}

// The store has no watches yet, so Bob takes his events directly from the bucket.
TEST(Example, Watch) {
  Store store = storeAt(7);
  std::map<std::string, std::string> cache;
  const auto listed = *store.range(kAll, 5);
  for (const KeyValue& kv : listed) cache[kv.key] = kv.value.view();
  EXPECT_FALSE(store.compact(6));
  say("kept: ", records(store));
  for (const auto& [at, kv] : store.bucket_) {
    if (at.revision.main < 6) continue;
    say("event ", at.revision.main, at.isTombstone ? ": delete " : ": put ", kv.key);
    cache[kv.key] = kv.value.view();
    if (at.isTombstone) cache.erase(kv.key);
  }
  std::string cached;
  for (const auto& [key, value] : cache) cached += text(" ", key, "=", value);
  say("Bob's cache:", cached);
  say("the store:   ", list(store, 0));
  EXPECT_EQ(cached, " " + list(store, 0))
      << "Bob must learn of the deletion at revision 6.";
  EXPECT_EQ(records(store), "large at 5, tombstone at 6, huge at 7")
      << "A compaction at 6 must keep the values at 6, and every change from 6 on.";
}

TEST(Example, Hashes) {
  Store done = storeAt(7), slow = done;
  EXPECT_FALSE(done.compact(5));
  slow.compactRev_ = 5;  // like an etcd member that has yet to remove the records
  Store corrupt = done;
  corrupt.bucket_.at({{5}}).value = "largd";
  const auto report = [&](const char* member, const Store& store) {
    const std::uint32_t hash = *store.hashByRev(6);
    say(member, store.size(), " records, hash ", hash,
        hash == *done.hashByRev(6) ? "" : ", differs");
  };
  report("member 1: ", done);
  report("member 2: ", slow);
  report("member 3: ", corrupt);
  EXPECT_EQ(*slow.hashByRev(6), *done.hashByRev(6));
  EXPECT_NE(*corrupt.hashByRev(6), *done.hashByRev(6));
}

TEST(Example, WholeStory) {
  Store store = storeAt(5);
  const std::int64_t listRev = store.currentRev();
  say("page 1: ", store.range({"colour"}, listRev)->at(0).value.view());

  store.deleteRange({"colour"});
  store.put("size", "huge");
  (void)store.compact(5);
  say("page 2: ", store.range({"size"}, listRev)->at(0).value.view());
  EXPECT_EQ(list(store, listRev), "colour=red size=large");

  (void)store.compact(6);
  say("page 2 again: ", store.range({"size"}, listRev).error().message());
  say("new list: ", list(store, store.currentRev()));
  EXPECT_EQ(store.range(kAll, listRev).error(), mvcc::Errc::Compacted);
  EXPECT_EQ(list(store, 7), "size=huge");
}

TEST(Repair, GivesEachDeletedKeyATombstoneInOneRevision) {
  Store store = storeAt(5);
  EXPECT_EQ(store.deleteRange(kAll), 2) << "The result is the number of deleted keys.";
  ASSERT_EQ(store.currentRev(), 6) << "Both deletions must share revision 6.";
  EXPECT_EQ(store.size(), 6) << "Each tombstone needs a sub revision of its own.";
  EXPECT_EQ(list(store, 6), "") << "A read at revision 6 must find neither key.";
  EXPECT_EQ(store.deleteRange(kAll), 0) << "A deleted key must not be deleted again.";
  EXPECT_EQ(store.currentRev(), 6) << "Deleting nothing must still take no revision.";
}

TEST(Repair, RemovesOnlyWhatNoReadNeeds) {
  Store store = storeAt(7);
  EXPECT_FALSE(store.compact(2));
  ASSERT_EQ(store.size(), 6)
      << "A compaction at 2 must keep every record, even of a newer key.";
  EXPECT_FALSE(store.compact(7));
  EXPECT_EQ(records(store), "huge at 7")
      << "A key that was deleted before the compaction revision must lose all its "
         "records.";
  EXPECT_FALSE(store.index_.contains("colour"))
      << "The removed changes must also leave the key index.";
}

TEST(Repair, KeepsEveryTombstoneOfTheCompactionRevision) {
  Store store = storeAt(5);
  store.deleteRange(kAll);
  EXPECT_FALSE(store.compact(6));
  EXPECT_EQ(records(store), "tombstone at 6, tombstone at 6")
      << "A compaction at 6 must keep every tombstone at 6, whatever its sub revision.";
}

}  // namespace
}  // namespace story
