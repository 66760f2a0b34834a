// The story of the chapter on locks: Ada holds the lock "printer", and Bob and Cyd wait.
// The lock service needs a whole server, so the runs play its rules, and some wrong ones,
// against the real store and its watchers.
#include <gtest/gtest.h>

#include <algorithm>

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
      wait(*each);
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

  /// Reads the queue, and either watches the predecessor or ends the request.
  void wait(Request& request) {
    std::string predecessor;
    bool exists = false;
    for (const mvcc::KeyValue& each : keys()) {
      if (each.createRevision < request.rev) predecessor = each.key;
      exists |= each.createRevision == request.rev;
    }
    if (!predecessor.empty()) {
      tell(request.name, " watches ", predecessor);
      if (watchable.streams_.contains(request.lease)) watchable.close(request.lease);
      watchable.open(request.lease);
      watchable.ask(state.kv, request.lease,
                    {pb::WatchCreateRequest{.key = predecessor,
                                            .startRevision = state.kv.currentRev() + 1,
                                            .filters = {pb::FilterType::NoPut}}});
    } else if (exists || rule != Rule::OwnKeyIsOldest) {
      grant(request);
    } else {
      tell(request.name, " fails: session is expired");
    }
  }

  /// Lets a waiter act if its watcher has an event.
  void wake(Request& request) {
    for (const auto& response : watchable.take(state.kv, request.lease)) {
      if (response.events.empty()) continue;
      return rule == Rule::PredecessorDeleted ? grant(request) : wait(request);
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
  watch::WatchableStore watchable;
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

}  // namespace
}  // namespace story
