// The story of the chapter on compaction: a long read on a view overlaps with a put and
// with the three slices of a compaction.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>

#include "apply/requests_test.hpp"
#include "backend/backend.hpp"
#include "csp/select.hpp"
#include "mvcc/store.hpp"
#include "story.hpp"
#ifndef __wasm__
#include "threads.hpp"
#endif

namespace story {
namespace {

using apply::pb::CompactionRequest, apply::test::putOf;
using backend::Backend, mvcc::Store;

const Line kShared{
    .name = "shared",
    .file = "code/mvcc/tree_index.cpp",
    .text = "const bool isShared",
    .show =
        "use_count() = {std::shared_ptr<Node>(node).use_count()}, isShared = {isShared}"};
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
void fill(const std::function<void(const std::string&, const char*)>& put) {
  const auto key = [](int n) {
    return text(std::string(1, static_cast<char>('a' + n / 48)), 1000 + n);
  };
  put("t", "old");
  for (int n = 1; n < 1200; ++n) put(key(n), "v");
  for (int n = 0; n < 1298; ++n) put(key(n % 500 * 2 + 1), "v");
}

Store filledStore() {
  Store store;
  store.deferRemoval(true);
  fill([&](const std::string& key, const char* value) { store.put(key, value); });
  EXPECT_EQ(store.currentRev(), 2499);
  return store;
}

/// Applies a request as the next entry of the member's log.
void applyNext(Backend& member, apply::pb::Request request) {
  static raftpb::Index index = 0;
  member.apply(apply::test::entryOf(++index, std::move(request)));
}

void fillMember(Backend& member) {
  fill([&](const std::string& key, const char* value) {
    applyNext(member, putOf(key, value));
  });
  EXPECT_EQ(member.view().currentRev(), 2499);
}

void removeRecords(Story& story, Chunks& chunks, Store& store, const Store& view) {
  EXPECT_TRUE(store.compactSlice());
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
  EXPECT_EQ(values(kRebuilt, "slice 2"), "first = 2, end = 7");
  before.above = {{.from = 3, .to = 6, .text = "contain obsolete records"}};
  before.below = {{.from = 2, .to = 6, .text = "rebuilt"}};
  const Row after = chunks.row("store, after slice 2", store);
  story.draw("erase", {before, after}, kLegend);
  EXPECT_EQ(after.cells[2].text, "M 237");

  EXPECT_FALSE(store.compactSlice());
  EXPECT_EQ(store.finishedCompactRev(), 2500);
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

/// Draws what has become of the records that `before` has at revisions 2 to 9.
Row oldestRecords(const std::string& label, const Store& store, const Store& before) {
  Row row{.label = label, .from = 2, .isEvent = true};
  for (std::int64_t revision = 2; revision <= 9; ++revision) {
    const std::string& key = before.bucket().at({{revision}}).key;
    const bool isStored =
        (*store.bucket().lowerBound({{revision}})).first.revision.main == revision;
    const auto found = store.range({key}, std::max(revision, store.compactRev()));
    const bool isReadable = found->at(0).modRevision == revision;
    row.cells.push_back({.text = isStored ? key : "",
                         .look = !isStored    ? "absent"
                                 : isReadable ? "filled"
                                              : "waiting"});
  }
  return row;
}

TEST(Story, TwoParts) {
  Store store = filledStore();
  store.put("t", "new");
  const Store before = store;
  EXPECT_FALSE(store.compact(2500));
  const Row logical = oldestRecords("logical part", store, before);
  EXPECT_TRUE(store.compactSlice());
  const Row physical = oldestRecords("slice 1", store, before);
  for (std::size_t revision = 2; revision <= 9; ++revision) {
    const bool stays = revision > 2 && revision % 2 == 0;
    EXPECT_EQ(logical.cells[revision - 2].look, stays ? "filled" : "waiting");
    EXPECT_EQ(physical.cells[revision - 2].look, stays ? "filled" : "absent");
  }
  Story(2, 9, "revision")
      .draw("parts", {oldestRecords("before", before, before), logical, physical},
            {.legend = {{.text = "readable", .look = "filled"},
                        {.text = "obsolete", .look = "waiting"},
                        {.text = "removed", .look = "absent"}}});
}

/// Describes what a read of all keys finds.
std::string read(const Store& store) {
  const auto t = *store.range({"t"});
  return text(store.range(kAll)->size(), " keys, t ",
              t.empty() ? "is missing" : text("= ", t.front().value.view()));
}

constexpr int kMaxSlices = 6;

#ifndef __wasm__
/// Interrupts a read at the moment when it has found its keys, and has yet to copy them.
struct Interruption : apply::ResponseBudget {
  bool tryReserve(std::size_t /*bytes*/) override {
    if (action) std::exchange(action, {})();
    return true;
  }

  std::function<void()> action;
};

TEST(Example, LongRead) {
  Backend& member = neverDestroyed<Backend>();
  fillMember(member);
  std::optional<Thread<void>> w;
  Interruption midway;
  midway.action = [&] {
    w.emplace("W", [&member] { applyNext(member, putOf("t", "new")); });
    say("W's put, in the middle of R's read: ", w->isBlocked() ? "blocked" : "applied");
    EXPECT_FALSE(w->isBlocked());
  };
  const apply::Outcome outcome =
      member.query(apply::pb::RangeRequest{.key = "a", .rangeEnd = "z"}, &midway);
  const auto& kvs = std::get<apply::pb::RangeResponse>(outcome.response).kvs;
  const auto t = std::ranges::find(kvs, "t", &mvcc::KeyValue::key);
  ASSERT_TRUE(w && t != kvs.end());
  say("R's response: ", kvs.size(), " keys, t = ", t->value.view());
  EXPECT_EQ(t->value, "old");
  EXPECT_FALSE(w->isBlocked());
  EXPECT_EQ(read(member.view()), "1200 keys, t = new");
}
#endif

TEST(Example, SharedIndex) {
  Store store = filledStore();
  const Store view = store;
  store.put("t", "new");
  say("R, after W's put:        ", read(view));
  EXPECT_FALSE(store.compact(2500));
  store.compactSlice();
  say("R, after the compaction: ", read(view));
  EXPECT_EQ(read(view), "1200 keys, t = old");
}

TEST(Example, Slices) {
  Store store = filledStore();
  store.put("t", "new");
  EXPECT_FALSE(store.compact(2500));
  bool hasMore = true;
  for (int slice = 1; hasMore && slice <= kMaxSlices; ++slice) {
    hasMore = store.compactSlice();
    say("slice ", slice, ": ", store.size(), " records, ",
        hasMore ? "unfinished" : "finished");
  }
  EXPECT_FALSE(hasMore);
  EXPECT_FALSE(store.isCompacting());
  EXPECT_EQ(store.size(), 1200);
}

TEST(Example, SecondCompaction) {
  Store store = filledStore();
  store.put("t", "new");
  EXPECT_FALSE(store.compact(2500));
  bool hasMore = true;
  for (int slice = 1; hasMore && slice <= kMaxSlices; ++slice) {
    hasMore = store.compactSlice();
    say("slice ", slice, ": ", store.size(), " records, ",
        hasMore ? "unfinished" : "finished");
    if (slice > 1) continue;
    EXPECT_EQ(store.range({"a1002"})->at(0).modRevision, 4);
    EXPECT_EQ(store.put("a1002", "new"), 2501);
    EXPECT_FALSE(store.compact(2501));
    say("W's put at 2501, and a compaction at 2501");
  }
  EXPECT_EQ(store.range({"a1002"})->at(0).value, "new");
  EXPECT_EQ(store.range({"a1002"}, 2500).error(), mvcc::Errc::Compacted);
  EXPECT_FALSE(store.isCompacting());
  const bool isLeft = (*store.bucket().lowerBound({{4}})).first.revision.main == 4;
  say("the record of revision 4 is ", isLeft ? "still there" : "gone");
  EXPECT_FALSE(isLeft) << "The second compaction must remove the record of revision 4.";
  EXPECT_FALSE(hasMore);
  EXPECT_EQ(store.size(), 1200);
}

TEST(Example, Order) {  // shows harm
  Store store = filledStore();
  store.deleteRange({"t"});
  EXPECT_EQ(store.put("a1002", "new"), 2501);
  for (const bool isTombstone : {true, false}) {
    mvcc::Bucket saved = store.bucket();
    saved.erase({{.revision = {isTombstone ? 2500 : 2}, .isTombstone = isTombstone}});
    const Store restarted(saved, 2501);
    const auto t = *restarted.range({"t"});
    say(isTombstone ? "tombstone" : "put", " removed first; after a restart, t ",
        t.empty() ? "is deleted" : text("= ", t.front().value.view()));
    EXPECT_EQ(t.empty(), !isTombstone);
  }
}

TEST(Example, WholeStory) {
  Backend member;
  fillMember(member);
  member.deferCompactions(1000);

  const Store view = member.view();  // R begins to read
  applyNext(member, putOf("t", "new"));
  applyNext(member, CompactionRequest{.revision = 2500});
  say("a new read at 2499: ", member.view().range({"t"}, 2499).error().message());

  for (int slice = 1; slice <= 3; ++slice) {
    member.compactSlice();
    applyNext(member, putOf("t", "newer"));
    say("slice ", slice, ", then a put by W: ", member.view().size(), " records");
  }
  say("the store: ", read(member.view()));
  say("R's view:  ", read(view));
  EXPECT_FALSE(member.view().isCompacting());
  EXPECT_EQ(member.view().size(), 1203);
  EXPECT_EQ(read(view), "1200 keys, t = old");
  EXPECT_TRUE(csp::select(csp::recv(member.compactionPending, [] { return true; }),
                          csp::otherwise([] { return false; })));
}

}  // namespace
}  // namespace story
