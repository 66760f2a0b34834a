// The story of the chapter on watches: three clients watch one key during four writes.
// Ada reads at once, Bob reads late, and Cy reads only after a compaction.
#include <gtest/gtest.h>

#include "story.hpp"
#include "watch/watchable_store.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;
using Revisions = std::vector<std::int64_t>;
using watch::StreamId;

const Line kBehind{
    .name = "behind",
    .file = "code/watch/watchable_store.cpp",
    .text = "if (each->minRev <= kv.currentRev()) fallBehind",
    .show = "isOneMore = {isOneMore}, next = {next}, each->minRev = {each->minRev}"};
const Line kCompacted{
    .name = "compacted",
    .file = "code/watch/watchable_store.cpp",
    .text = "if (each->minRev < kv.compactRev())",
    .show = "each->minRev = {each->minRev}, kv.compactRev() = {kv.compactRev()}",
    .before = true};
const Line kAdvance{.name = "advance",
                    .file = "code/watch/watchable_store.cpp",
                    .text = "each->minRev = std::max(each->minRev, next)",
                    .show =
                        "next = {next}, each->minRev = {each->minRev}, kv.currentRev() = "
                        "{kv.currentRev()}"};

constexpr StreamId kAda = 1, kBob = 2, kCy = 3;
constexpr std::int64_t kFirst = 2, kLast = 6;

/// One member, and the revisions that it has sent to each client.
struct Member {
  Member() {
    for (const StreamId id : {kAda, kBob, kCy}) {
      watchable.open(id, {.room = 150});
      watchable.ask(kv, id, {pb::WatchCreateRequest{"color"}});
      send(id);
    }
  }

  void put(const char* value) {
    kv.put("color", value);
    watchable.notify(kv);
  }

  watch::Responses send(StreamId id) {
    const watch::Responses responses = watchable.take(kv, id);
    for (const pb::WatchResponse& response : responses) {
      for (const pb::Event& event : response.events)
        sent[id].push_back(event.kv.modRevision);
    }
    return responses;
  }

  auto& stream(StreamId id) { return watchable.streams_.at(id); }
  std::int64_t minRev(StreamId id) { return stream(id).watchers.at(0).minRev; }

  mvcc::Store kv;
  watch::WatchableStore watchable;
  std::map<StreamId, Revisions> sent;
};

Row historyRow(const mvcc::Store& kv) {
  Row row{.label = "history", .from = kFirst};
  row.cells.resize(kv.currentRev() + 1 - kFirst, {.look = "absent"});
  for (const auto& [at, record] : kv.bucket()) {
    row.cells.at(at.revision.main - kFirst) = {.text = text(record.value.view())};
  }
  if (kv.compactRev() > 0) row.above = {pointer("compactRev", kv.compactRev())};
  return row;
}

Row watcherRow(Member& member, StreamId id, const std::string& name) {
  const auto& stream = member.stream(id);
  Row row{.label = name, .from = kFirst};
  row.cells.resize(member.sent[id].size(), {.text = "sent"});
  for (const auto& item : stream.outbox.items_) {
    row.cells.insert(row.cells.end(), item.response.events.size(),
                     {.text = "outbox", .look = "filled"});
  }
  row.below = {pointer("minRev", member.minRev(id))};
  return row.with(
      {fact("watcher", member.watchable.isBehind(id) ? "unsynced" : "synced")});
}

std::vector<Row> rowsOf(Member& member) {
  return {historyRow(member.kv), watcherRow(member, kAda, "Ada"),
          watcherRow(member, kBob, "Bob"), watcherRow(member, kCy, "Cy")};
}

void write(Story& story, Member& member) {
  EXPECT_EQ(member.minRev(kBob), 2);
  story.startFrom(rowsOf(member));
  member.put("blue");
  EXPECT_EQ(member.minRev(kBob), 3);
  story.draw("tell", rowsOf(member));
  member.send(kAda);
  member.put("red");
  member.send(kAda);
  EXPECT_FALSE(member.stream(kBob).outbox.hasRoom());

  story.startFrom(rowsOf(member));
  member.put("pink");
  values(kBehind, "Bob", 1);
  story.draw("behind", rowsOf(member));
  member.send(kAda);
  member.put("gold");
  member.send(kAda);
  EXPECT_EQ(member.sent[kAda], (Revisions{2, 3, 4, 5}));
  EXPECT_EQ(member.minRev(kBob), 4);
  EXPECT_EQ(member.watchable.census().unsynced, 2);
}

void catchUp(Story& story, Member& member) {
  story.startFrom(rowsOf(member));
  member.send(kBob);
  values(kAdvance, "Bob's first slice");
  EXPECT_EQ(member.sent[kBob], (Revisions{2, 3}));
  EXPECT_EQ(member.minRev(kBob), 4);
  story.draw("slice", rowsOf(member));

  // The diagram shows the middle of takeSlice, before the outbox is emptied.
  EXPECT_FALSE(member.watchable.catchUp(member.kv, member.stream(kBob)));
  values(kCompacted, "Bob");
  values(kAdvance, "Bob's second slice");
  story.draw("catch-up", rowsOf(member),
             {.guides = {{.from = 4, .to = 5, .text = "read for Bob", .rows = {1, 1}}}});
  member.send(kBob);
  EXPECT_EQ(member.sent[kBob], member.sent[kAda]);
  EXPECT_EQ(member.minRev(kBob), 6);
  EXPECT_FALSE(member.watchable.isBehind(kBob));
}

void cancel(Story& story, Member& member) {
  story.startFrom(rowsOf(member));
  EXPECT_FALSE(member.kv.compact(5));
  story.draw("compacted", rowsOf(member),
             {.legend = {{.text = "compacted", .look = "absent"}}});
  EXPECT_FALSE(member.stream(kCy).outbox.hasRoom());
  const pb::WatchResponse last = member.send(kCy).back();
  values(kCompacted, "Cy, in step 7");
  EXPECT_EQ(member.sent[kCy], (Revisions{2, 3}));
  EXPECT_TRUE(last.canceled);
  EXPECT_EQ(last.compactRevision, 5);
}

TEST(Story, Watch) {
  Story story(kFirst, kLast, "revision");
  Member member;
  write(story, member);
  catchUp(story, member);
  cancel(story, member);
}

}  // namespace
}  // namespace story
