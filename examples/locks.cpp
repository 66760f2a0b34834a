// The story of the chapter on locks: Ada holds the lock "printer", and Bob and Cyd wait.
// The lock service needs a whole server, so the runs play its rules, and some wrong ones,
// against the real store and its watchers.
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

#include "apply/apply.hpp"
#include "story.hpp"
#include "watch/watchable_store.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;

/// What a waiter requires before it takes the lock.
enum class Rule { PredecessorDeleted, NoOlderKey, OwnKeyIsOldest };

/// One Lock request. The lease also names its watch stream.
struct Request {
  const char* name;
  std::int64_t lease;
  std::int64_t rev = 0, putAt = 0;
  bool holds = false;

  std::string key() const { return text("printer/", lease); }
};

/// A store in which Ada has joined the queue at revision 12, Bob at 15 and Cyd at 16.
struct Queue {
  explicit Queue(Rule rule = Rule::OwnKeyIsOldest) : rule(rule) {
    advanceTo(11);
    join(ada);
    ada.holds = true;
    advanceTo(14);
    for (Request* each : {&bob, &cyd}) {
      join(*each);
      watch(*each, *readPredecessor(*each));
    }
    isTelling = true;
  }

  void tell(const auto&... parts) const {
    if (isTelling) say("revision ", state.kv.currentRev(), ": ", parts...);
  }

  void write(const pb::Request& request) {
    EXPECT_FALSE(apply::applyRequest(state, request).refusal);
    watchable.notify(state.kv);
  }

  void advanceTo(std::int64_t revision) {
    while (state.kv.currentRev() < revision) write(pb::PutRequest{"other", ""});
  }

  /// Returns the queue's keys, oldest first.
  std::vector<mvcc::KeyValue> keys() const {
    std::vector<mvcc::KeyValue> all = *state.kv.range({"printer/", "printer0"});
    std::ranges::sort(all, {}, &mvcc::KeyValue::createRevision);
    return all;
  }

  void join(Request& request) {
    if (!state.leases.contains(request.lease)) {
      write(pb::LeaseGrantRequest{60, request.lease});
    }
    write(pb::PutRequest{request.key(), "", request.lease});
    const mvcc::KeyValue own = state.kv.range({request.key()})->front();
    request.rev = own.createRevision;
    request.putAt = own.modRevision;
  }

  void grant(Request& request) {
    request.holds = true;
    int holders = 0;
    for (const Request* each : {&ada, &bob, &cyd}) holders += each->holds;
    tell(request.name, " gets the lock", holders > 1 ? ": TWO HOLDERS" : "");
  }

  /// Returns the newest key that is older than the waiter's position, if there is one.
  std::optional<std::string> readPredecessor(const Request& waiter) const {
    std::optional<std::string> predecessor;
    for (const mvcc::KeyValue& each : keys()) {
      if (each.createRevision < waiter.rev) predecessor = each.key;
    }
    return predecessor;
  }

  bool ownKeyExists(const Request& request) const {
    return std::ranges::count(keys(), request.rev, &mvcc::KeyValue::createRevision) > 0;
  }

  void watch(const Request& waiter, const std::string& key) {
    tell(waiter.name, " watches ", key);
    if (watchable.streams_.contains(waiter.lease)) watchable.close(waiter.lease);
    watchable.open(waiter.lease);
    watchable.ask(state.kv, waiter.lease,
                  {pb::WatchCreateRequest{.key = key,
                                          .startRevision = state.kv.currentRev() + 1,
                                          .filters = {pb::FilterType::NoPut}}});
  }

  void fail(const Request& waiter, const char* reason) const {
    tell(waiter.name, " fails: ", reason);
  }

  void secondRule(Request& waiter) {
    if (const auto older = readPredecessor(waiter)) return watch(waiter, *older);
    grant(waiter);
  }

  void thirdRule(Request& waiter) {
    if (const auto older = readPredecessor(waiter)) return watch(waiter, *older);
    if (!ownKeyExists(waiter)) return fail(waiter, "session is expired");
    grant(waiter);
  }

  /// Lets a waiter act if its watcher has an event.
  void wake(Request& waiter) {
    for (const auto& response : watchable.take(state.kv, waiter.lease)) {
      if (response.events.empty()) continue;
      if (rule == Rule::PredecessorDeleted) return grant(waiter);
      return rule == Rule::NoOlderKey ? secondRule(waiter) : thirdRule(waiter);
    }
  }

  void expire(const Request& request) {
    write(pb::LeaseRevokeRequest{request.lease});
    tell(request.name, "'s lease expires");
  }

  void unlock(Request& request) {
    write(pb::DeleteRangeRequest{request.key()});
    request.holds = false;
    tell(request.name, " unlocks");
  }

  /// Draws each key at its create revision.
  Row row(const std::string& label) const {
    Row row{.label = label, .from = 12};
    row.cells.resize(5);
    for (const Request* each : {&ada, &bob, &cyd}) {
      const bool exists = !state.kv.range({each->key()})->empty();
      row.cells.at(each->rev - 12) = {.text = each->name, .look = exists ? "" : "absent"};
      if (!each->holds) continue;
      row.below.push_back(
          {.at = each->rev, .text = "holds", .look = exists ? "" : "bad"});
    }
    return row;
  }

  Rule rule;
  apply::State state;
  ::watch::WatchableStore watchable;
  Request ada{"Ada", 7}, bob{"Bob", 3}, cyd{"Cyd", 9};
  bool isTelling = false;
};

/// Bob's lease expires during his wait, and then Ada unlocks.
void expireThenUnlock(Queue& queue, std::vector<Row>& rows) {
  rows.push_back(queue.row("at 16"));
  queue.expire(queue.bob);
  queue.wake(queue.cyd);
  rows.push_back(queue.row("at 17"));
  queue.unlock(queue.ada);
  queue.wake(queue.bob);
  queue.wake(queue.cyd);
  rows.push_back(queue.row("at 18"));
}

/// Bob's retry gets the lock, and then the cleanup of his first request is applied.
void retryThenCleanUp(Queue& queue, bool isConditional) {
  const Request first = queue.bob;
  queue.advanceTo(19);
  queue.join(queue.bob);
  queue.tell("Bob's retry puts printer/3, created at ", queue.bob.rev);
  queue.advanceTo(21);
  queue.unlock(queue.ada);
  queue.wake(queue.bob);
  pb::TxnRequest leave{{}, {{pb::DeleteRangeRequest{first.key()}}}, {}};
  const pb::Compare isOurs{
      .target = pb::CompareTarget::Mod, .key = first.key(), .modRevision = first.putAt};
  if (isConditional) leave = {{isOurs}, {{pb::DeleteRangeRequest{first.key()}}}, {}};
  queue.write(leave);
  queue.tell("the first request's cleanup ",
             queue.keys().size() == 2 ? "spares" : "deletes", " printer/3");
  queue.wake(queue.cyd);
}

/// The resource that the lock protects, which is outside etcd and holds one document.
struct StorageService {
  bool fencedWrite(std::int64_t token, const std::string& newDocument) {
    if (token < highestToken) return false;  // a newer holder has written
    highestToken = token;
    document = newDocument;
    return true;
  }

  std::string document;
  std::int64_t highestToken = 0;
};

/// Ada pauses between the check of her key and her second write, and loses her lease.
/// Returns the document that the storage service holds in the end.
std::string pauseThenWrite(bool isFenced) {
  Queue queue;
  StorageService storage;
  const auto send = [&](const Request& client, const std::string& document) {
    if (!isFenced) storage.document = document;
    const bool isAccepted = !isFenced || storage.fencedWrite(client.rev, document);
    queue.tell(client.name, " writes \"", document, "\"",
               isFenced ? text(" with token ", client.rev) : "",
               isAccepted ? "" : ": rejected");
  };
  send(queue.ada, "draft");
  EXPECT_TRUE(queue.ownKeyExists(queue.ada));
  queue.tell("Ada checks her key, finds it, and pauses");
  queue.expire(queue.ada);
  queue.ada.holds = false;
  queue.wake(queue.bob);
  EXPECT_TRUE(queue.bob.holds && !queue.ownKeyExists(queue.ada));
  send(queue.bob, "invoice");
  queue.tell("Ada resumes");
  send(queue.ada, "letter");
  say("Bob holds the lock, and the document is \"", storage.document, "\"",
      storage.document == "invoice" ? "" : ": HIS WRITE IS LOST");
  return storage.document;
}

TEST(Story, Locks) {
  Queue queue(Rule::NoOlderKey);
  queue.isTelling = false;
  std::vector<Row> rows;
  expireThenUnlock(queue, rows);
  Story(12, 16, "create revision")
      .draw("two-holders", rows, {.legend = {{.text = "deleted key", .look = "absent"}}});
}

TEST(Example, TrustTheDeletion) {  // shows harm
  Queue queue(Rule::PredecessorDeleted);
  queue.expire(queue.bob);
  queue.wake(queue.cyd);
  EXPECT_TRUE(queue.ada.holds && queue.cyd.holds);
}

TEST(Example, NoOlderKey) {  // shows harm
  Queue queue(Rule::NoOlderKey);
  std::vector<Row> rows;
  expireThenUnlock(queue, rows);
  EXPECT_TRUE(queue.bob.holds && queue.cyd.holds);
}

TEST(Example, OwnKeyToo) {
  Queue queue;
  std::vector<Row> rows;
  expireThenUnlock(queue, rows);
  EXPECT_TRUE(!queue.bob.holds && queue.cyd.holds);
}

TEST(Example, AlwaysDelete) {  // shows harm
  Queue queue;
  retryThenCleanUp(queue, false);
  EXPECT_TRUE(queue.bob.holds && queue.cyd.holds);
}

TEST(Example, DeleteIfUnchanged) {
  Queue queue;
  retryThenCleanUp(queue, true);
  EXPECT_TRUE(queue.bob.holds && !queue.cyd.holds);
}

TEST(Example, CheckThenWrite) {  // shows harm
  EXPECT_EQ(pauseThenWrite(false), "letter");
}

TEST(Example, FencedWrite) {
  EXPECT_EQ(pauseThenWrite(true), "invoice");
}

}  // namespace
}  // namespace story
