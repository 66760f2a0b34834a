// The story of the chapter on compaction: a long read on a view overlaps with a put and
// with the three slices of a compaction.
#include <gtest/gtest.h>

#include <memory>

#include "mvcc/store.hpp"
#include "story.hpp"

namespace story {
namespace {

using mvcc::Store;

const Line kShared{
    .name = "shared",
    .file = "code/mvcc/tree_index.cpp",
    .text = "const bool isShared",
    .show =
        "use_count() = {std::shared_ptr<Node>(node).use_count()}, isShared = {isShared}"};
const Line kSlice{.name = "slice",
                  .file = "code/mvcc/compaction.cpp",
                  .text = "bucket_.erase(",
                  .show =
                      "obsolete.size() = {obsolete.size()}, finishedCompactRev_ = "
                      "{finishedCompactRev_}",
                  .before = true};
const Line kRebuilt{.name = "rebuilt",
                    .file = "code/mvcc/bucket.cpp",
                    .text = "const std::size_t end =",
                    .show = "first = {first}, end = {end}"};

const mvcc::KeyRange kAll{"a", "z"};
const Extras kLegend{.legend = {{.text = "sealed chunk of R's view", .look = "filled"}}};

/// Draws chunks, and gives each sealed chunk a letter when it first appears.
class Chunks {
 public:
  explicit Chunks(const Store& view) : inView_(view.bucket_.sealed_.size()) {
    row("", view);
  }

  Row row(const std::string& label, const Store& store) {
    Row drawn{.label = label, .from = 0, .isEvent = true};
    for (const auto& [last, records] : store.bucket_.sealed_) {
      const std::size_t n = numbers_.try_emplace(records, numbers_.size()).first->second;
      const std::string letter(1, static_cast<char>('A' + n));
      drawn.cells.push_back({.text = text(letter, " ", records->size()),
                             .look = n < inView_ ? "filled" : "focus"});
    }
    drawn.cells.push_back({.text = text(store.bucket_.newest_.size())});
    return drawn.with({fact("records", store.size())});
  }

 private:
  std::size_t inView_;
  std::map<std::shared_ptr<const void>, std::size_t> numbers_;
};

/// Puts `t` and 1,199 other keys, and then overwrites 500 of the others in turn.
Store filledStore() {
  const auto key = [](int n) {
    return text(std::string(1, static_cast<char>('a' + n / 48)), 1000 + n);
  };
  Store store;
  store.deferRemoval(true);
  EXPECT_EQ(store.put("t", "old"), 2);
  for (int n = 1; n < 1200; ++n) store.put(key(n), "v");
  for (int n = 0; n < 1298; ++n) store.put(key(n % 500 * 2 + 1), "v");
  EXPECT_EQ(store.currentRev(), 2499);
  return store;
}

void removeRecords(Story& story, Chunks& chunks, Store& store, const Store& view) {
  EXPECT_TRUE(store.compactSlice());
  values(kSlice, "slice 1");
  EXPECT_EQ(store.size(), 2499 - 501);
  EXPECT_EQ(store.pass_->next.revision.main, 1002);
  EXPECT_EQ(store.index_.find("t")->second.changes_.size(), 1);
  Row old = chunks.row("R's view", view);
  old.below = {{.from = 0,
                .to = view.bucket_.lowerBound(store.pass_->next).chunk,
                .text = "replaced in the store"}};
  Row before = chunks.row("store, after slice 1", store);
  story.draw("slice", {old, before}, kLegend);
  EXPECT_EQ(before.cells[2].text, "L 11");
  const Store restarted(store.bucket(), store.compactRev());
  EXPECT_EQ(restarted.size(), 1200);

  EXPECT_TRUE(store.compactSlice());
  values(kSlice, "slice 2");
  EXPECT_EQ(values(kRebuilt, "slice 2"), "first = 2, end = 7");
  before.above = {{.from = 3, .to = 6, .text = "contain obsolete records"}};
  before.below = {{.from = 2, .to = 6, .text = "rebuilt"}};
  const Row after = chunks.row("store, after slice 2", store);
  story.draw("erase", {before, after}, kLegend);
  EXPECT_EQ(after.cells[2].text, "M 237");

  EXPECT_FALSE(store.compactSlice());
  EXPECT_EQ(values(kSlice, "slice 3"), "obsolete.size() = 0, finishedCompactRev_ = 2500");
  EXPECT_EQ(store.size(), 1200);
  EXPECT_EQ(*restarted.range(kAll), *store.range(kAll));
}

TEST(Story, Compaction) {
  Story story(0, 9, "chunk");
  Store store = filledStore();
  EXPECT_EQ(values(kShared, "root, before R's view", 1),
            "use_count() = 2, isShared = false");
  const Store view = store;
  Chunks chunks(view);
  EXPECT_EQ(view.bucket_.sealed_.size(), 9);
  EXPECT_EQ(view.bucket_.newest_.size(), 194);

  EXPECT_EQ(store.put("t", "new"), 2500);
  EXPECT_EQ(values(kShared, "root, W's put", 1), "use_count() = 3, isShared = true");
  EXPECT_EQ(values(kShared, "leaf, W's put"), "use_count() = 3, isShared = true");
  Row written = chunks.row("store", store);
  written.cells.back().look = "focus";
  written.below = {{.from = 0, .to = 8, .text = "sealed_"}, {.at = 9, .text = "newest_"}};
  story.draw("view", {chunks.row("R's view", view), written}, kLegend);

  EXPECT_FALSE(store.compact(2500));
  EXPECT_EQ(store.size(), 2499);
  EXPECT_EQ(store.range(kAll, 2499).error(), mvcc::Errc::Compacted);
  removeRecords(story, chunks, store, view);
  EXPECT_EQ(view.range(kAll, 2499)->size(), 1200);
  EXPECT_EQ(view.range({"t"}, 2499)->at(0).value, "old");
}

}  // namespace
}  // namespace story
