// The story of the chapter on watches: three clients watch one key during four writes.
// Ada reads at once, Bob reads late, and Cy reads only after a compaction.
#include <gtest/gtest.h>

#include "story.hpp"
#include "watch/events.hpp"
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
  member.put("blue");
  EXPECT_EQ(member.minRev(kBob), 3);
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

/// Draws what the clients have after the four writes, without the watchers' state.
void puzzle(Story& story, Member& member) {
  std::vector<Row> rows = rowsOf(member);
  rows[0].label = "color";
  for (Row& row : rows) {
    row.below.clear();
    row.note.clear();
    for (Cell& cell : row.cells) {
      if (cell.text == "outbox") cell.text = "queued";
    }
    row.cells.resize(4, {.text = "?", .look = "absent"});
  }
  story.startFrom({});
  story.draw("puzzle", rows);
}

void catchUp(Story& story, Member& member) {
  member.send(kBob);
  values(kAdvance, "Bob's first slice");
  EXPECT_EQ(member.sent[kBob], (Revisions{2, 3}));
  EXPECT_EQ(member.minRev(kBob), 4);
  story.startFrom(rowsOf(member));

  // The diagram shows the middle of takeSlice, before the outbox is emptied.
  EXPECT_FALSE(member.watchable.catchUp(member.kv, member.stream(kBob)));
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
  EXPECT_EQ(member.sent[kCy], (Revisions{2, 3}));
  EXPECT_TRUE(last.canceled);
  EXPECT_EQ(last.compactRevision, 5);
}

TEST(Story, Watch) {
  Story story(kFirst, kLast, "revision");
  Member member;
  write(story, member);
  puzzle(story, member);
  catchUp(story, member);
  cancel(story, member);
}

/// A client that keeps a cache of the keys that it watches.
struct Client {
  const char* name;
  StreamId id;
  std::string received = {};
  std::map<std::string, std::string> cache = {};
  std::int64_t resumeAt = 0;
  bool isCancelled = false;
};

/// A member whose three clients watch `keys`. Only Ada reads after every write.
struct Watched {
  explicit Watched(pb::WatchCreateRequest keys = {"color"}) : request(std::move(keys)) {
    for (Client* each : {&ada, &bob, &cy}) connect(*each);
  }

  void connect(Client& client) {
    request.startRevision = client.resumeAt;
    watchable.open(client.id, {.room = 150});
    watchable.ask(kv, client.id, {request});
    if (client.resumeAt == 0) read(client);
  }

  void reconnect(Client& client) {
    watchable.close(client.id);
    client.received += text(" [resumes at ", client.resumeAt, "]");
    connect(client);
  }

  /// Reads until the member has no more to send. Returns the number of slices.
  int read(Client& client) {
    int slices = 0;
    do {
      for (const auto& response : watchable.take(kv, client.id))
        receive(client, response);
    } while (++slices < 100 && watchable.isBehind(client.id));
    return slices;
  }

  static void receive(Client& client, const pb::WatchResponse& response) {
    if (response.canceled) {
      client.received +=
          text(" [cancelled: compacted at ", response.compactRevision, "]");
      client.isCancelled = true;
    } else if (response.events.empty() && !response.created) {
      client.received += text(" [progress ", response.header.revision, "]");
      client.resumeAt = response.header.revision + 1;
    }
    for (const pb::Event& event : response.events) {
      client.received += text(" ", event.kv.modRevision);
      client.cache[event.kv.key] = event.kv.value.view();
      if (event.type == pb::EventType::Delete) client.cache.erase(event.kv.key);
      client.resumeAt = event.kv.modRevision + 1;
    }
  }

  void write(const std::function<void()>& change) {
    kv.together(change);
    watchable.notify(kv);
    read(ada);
  }
  void put(const char* key, const char* value) {
    write([&] { kv.put(key, value); });
  }
  void putFourColors() {
    for (const char* each : {"blue", "red", "pink", "gold"}) put("color", each);
  }
  void putOtherKeyUpTo(std::int64_t revision) {
    while (kv.currentRev() < revision) put("size", "big");
  }

  /// Lets the client read, and compares its cache with the store.
  void report(Client& client) {
    read(client);
    if (client.received.empty()) client.received = " nothing";
    if (client.isCancelled) return say(client.name, " receives", client.received);
    std::map<std::string, std::string> truth;
    const auto stored = kv.range({request.key, request.rangeEnd});
    for (const auto& each : *stored) truth[each.key] = each.value.view();
    std::string cache = client.cache.empty() ? " empty" : "";
    for (const auto& [key, value] : client.cache) cache += text(" ", key, "=", value);
    say(client.name, " receives", client.received, "; cache:", cache,
        client.cache == truth ? "" : "  WRONG");
    EXPECT_EQ(client.cache, truth)
        << client.name
        << "'s cache must equal the store, unless the watch was cancelled.";
  }

  pb::WatchCreateRequest request;
  mvcc::Store kv;
  watch::WatchableStore watchable;
  Client ada{"Ada", kAda}, bob{"Bob", kBob}, cy{"Cy", kCy};
};

TEST(Example, FourColors) {
  Watched run;
  run.putFourColors();
  for (Client* each : {&run.ada, &run.bob}) {
    run.report(*each);
    EXPECT_EQ(each->received, " 2 3 4 5")
        << each->name << " must receive every revision once, in order.";
  }
}

TEST(Example, TwoKeys) {
  Watched run({.key = "a", .rangeEnd = "z"});
  run.put("color", "blue");
  run.write([&] {
    run.kv.put("color", "red");
    run.kv.put("size", "big");
  });
  for (Client* each : {&run.ada, &run.bob}) {
    run.report(*each);
    EXPECT_EQ(each->received, " 2 3 3")
        << each->name << " must receive every event once.";
  }
}

TEST(Example, Fragments) {
  mvcc::Store kv;
  watch::WatchableStore watchable;
  kv.put("color", "blue");
  watchable.notify(kv);
  watchable.open(kAda, {.fragment = 150});
  watchable.ask(kv, kAda,
                {pb::WatchCreateRequest{.key = "a", .rangeEnd = "z", .fragment = true}});
  watchable.take(kv, kAda);
  kv.together([&] {
    kv.put("color", "red");
    kv.put("size", "big");
  });
  watchable.notify(kv);
  std::vector<bool> flags;
  for (const pb::WatchResponse& response : watchable.take(kv, kAda)) {
    std::string events;
    for (const pb::Event& event : response.events)
      events += text(" ", event.kv.key, "=", event.kv.value.view());
    say("Ada receives revision ", response.header.revision, ":", events,
        "; fragment: ", response.fragment ? "true" : "false");
    flags.push_back(response.fragment);
  }
  EXPECT_EQ(flags, (std::vector{true, false}))
      << "Two events need two messages, and only the first must be flagged.";
}

TEST(Example, Deletion) {
  Watched run;
  run.put("color", "blue");
  run.put("color", "red");
  run.write([&] { run.kv.deleteRange({"color"}); });
  run.put("size", "big");
  run.report(run.ada);
  run.report(run.bob);
  EXPECT_FALSE(run.kv.compact(5));
  run.report(run.cy);
  EXPECT_TRUE(run.cy.isCancelled)
      << "Cy's next revision is gone, so her watch must end with an error.";
  EXPECT_EQ(run.bob.received, " 2 3 4")
      << "Bob reads in time, and must receive every event.";
}

TEST(Example, ListAndWatch) {
  Watched run;
  run.putFourColors();
  run.watchable.close(kCy);
  run.cy.cache["color"] = run.kv.range({"color"})->front().value.view();
  run.cy.resumeAt = run.kv.currentRev() + 1;
  say("Cy lists color=", run.cy.cache["color"], " at revision ", run.kv.currentRev());
  run.put("color", "grey");
  say("Cy watches from ", run.cy.resumeAt, ", with the store at ", run.kv.currentRev());
  run.connect(run.cy);
  run.report(run.cy);
  EXPECT_EQ(run.cy.received, " 6")
      << "Cy must receive the write between her list and her watch.";
}

TEST(Example, LongAbsence) {
  Watched run;
  run.putFourColors();
  run.watchable.close(kCy);
  run.putOtherKeyUpTo(5005);
  run.cy.resumeAt = 6;
  run.connect(run.cy);
  const int calls = run.read(run.cy);
  say("Cy resumes at 6, with the store at ", run.kv.currentRev());
  say("calls of catchUp: ", calls, "; records read per call: ", 5000 / calls);
  EXPECT_EQ(calls, 5);
  EXPECT_EQ(run.cy.received, "") << "No event from revision 6 on concerns Cy.";
  EXPECT_FALSE(run.watchable.isBehind(kCy)) << "Cy must be synced in the end.";
}

TEST(Example, QuietKey) {
  Watched run;
  run.putFourColors();
  run.read(run.bob);
  run.putOtherKeyUpTo(900);
  run.watchable.ask(run.kv, kBob, {pb::WatchProgressRequest{}});
  run.read(run.bob);
  EXPECT_FALSE(run.kv.compact(500));
  for (Client* each : {&run.ada, &run.bob}) {
    each->received.erase(0, std::string(" 2 3 4").size());
    run.reconnect(*each);
    run.report(*each);
  }
  EXPECT_TRUE(run.ada.isCancelled);
  EXPECT_FALSE(run.bob.isCancelled);
}

struct Repair : testing::Test, Member {
  Repair() {
    for (const char* each : {"blue", "red", "pink", "gold"}) put(each);
  }
};

TEST_F(Repair, StopsAtAFullOutboxAndResumesThere) {
  for (const char* each : {"grey", "teal", "navy"}) put(each);
  for (const StreamId id : {kAda, kBob, kCy}) {
    ASSERT_EQ(minRev(id), 4)
        << "Two events fill an outbox, so every watcher must wait at revision 4.";
    for (int slice = 0; slice < 9; ++slice) {
      const auto before = sent[id].size();
      send(id);
      EXPECT_LE(sent[id].size(), before + 3) << "A full outbox must take no more events.";
    }
    EXPECT_EQ(sent[id], (Revisions{2, 3, 4, 5, 6, 7, 8}))
        << "Every slow client must receive every revision once, in order.";
  }
  put("blue");
  EXPECT_FALSE(watchable.isBehind(kBob))
      << "A watcher that has caught up must be synced.";
  EXPECT_EQ(minRev(kBob), 10) << "Queuing an event must move minRev past its revision.";
}

TEST_F(Repair, CancelsOnlyAWatcherWhoseNextRevisionIsGone) {
  watchable.ask(kv, kCy, {pb::WatchCreateRequest{.key = "color", .startRevision = 5}});
  EXPECT_FALSE(kv.compact(5));
  Revisions cancellations;
  for (int slice = 0; slice < 4; ++slice) {
    for (const auto& response : send(kCy)) {
      if (response.canceled) cancellations.push_back(response.compactRevision);
    }
  }
  EXPECT_EQ(sent[kCy], (Revisions{2, 3, 5}))
      << "The compaction at 5 keeps revision 5, so a watcher at 5 must continue.";
  EXPECT_EQ(cancellations, Revisions{5})
      << "The watcher at 4 must be cancelled once, with the compaction revision.";
}

}  // namespace
}  // namespace story
