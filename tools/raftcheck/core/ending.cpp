// The endings of a run, and the rules on progress.
//
// Here the tester keeps the protocol's promise to a majority: its messages arrive within
// 5 ms, its ticks are punctual, and nothing crashes while it waits. The only exception is
// a flood, which exchanges.hpp thins out. Tested by rules_test.cpp.
#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raftcheck/core/exchanges.hpp"
#include "raftcheck/core/generators.hpp"
#include "raftcheck/core/timeline.hpp"

namespace raftcheck::core {
namespace {

using base::text;

// The other phases do not use this key, so unanswered writes hide none of their mistakes.
constexpr std::int64_t kProgressKey = 99;
constexpr int kStableTimeouts = 5;
constexpr int kLongLogWrites = 1'000;
constexpr int kLongLogKeys = 8;
constexpr std::size_t kMaxLongLogClients = 16;
constexpr std::size_t kMaxDurableBytes = 8'192;
constexpr std::size_t kMaxMessagesInFlight = 50'000;
constexpr int kMaxEndingMessages = 1'000'000;

// Compares the entries that neither node has compacted.
bool hasSameLog(const State& one, const State& other) {
  const auto shared = std::min(std::ssize(one.log), std::ssize(other.log));
  return one.lastIndex() == other.lastIndex() &&
         std::equal(one.log.end() - shared, one.log.end(), other.log.end() - shared);
}

class Calm : public Timeline {
 public:
  Calm(World& world, NodeSet minority, int timeouts)
      : Timeline(world, ~world.schedule().seed), timeouts_(timeouts) {
    cutOff(minority);
  }

  void run() {
    const std::optional<Milestone> until = world_.plan().options.until;
    if (until == Milestone::Store) return requireStore();
    if (until == Milestone::Elections) return requireStableLeader();
    if (until == Milestone::Replication) return requireEqualLogs();
    require([this] { return newWrite(kProgressKey); });
    if (!until) return;
    require([] { return Request{.key = kProgressKey}; });
    require([this] { return newCas(kProgressKey); });
  }

  void runLongLog() {
    // Requests that wait for the first leader would add clients to the nodes' state.
    runFor(4 * pace_);
    for (int i = 0; i < kLongLogWrites; ++i) {
      if (i == 1) abandonWrite();
      // The keys are written one after another, so most of them end up only in snapshots.
      // Ten digits make even the most compact log exceed the bound.
      require([this, i] {
        return Request{.type = Request::Type::Write,
                       .key = i * kLongLogKeys / kLongLogWrites,
                       .value = 1'000'000'000 + std::ssize(world_.clients().calls())};
      });
    }
    if (!runFor(10 * pace_, [this] { return oversizedNode() < 0; }) && hasFewClients()) {
      const int node = oversizedNode();
      world_.fail({Rule::BoundedStorage,
                   text("After ", kLongLogWrites, " writes to ", kLongLogKeys, " keys, n",
                        node, "'s records take ", world_.durableBytes(node),
                        " bytes; the bound is ", kMaxDurableBytes, "."),
                   node});
    }
    // The new majority needs every node that fell behind.
    const NodeSet behind = paused();
    const NodeSet resting = dice_.someOf(everyone() & ~behind, world_.size() / 2);
    cutOff(resting);
    hint_ = " The node that fell behind needs a snapshot.";
    require([this] { return newWrite(kProgressKey); });
    if (!world_.plan().tested.persistence) return;
    // The snapshots that nodes took and the one that a node received are tested apart,
    // because either kind would repair the loss of the other.
    restartAndReadBack(behind);
    cutOff(resting);
    require([this] { return newWrite(kProgressKey); });
    restartAndReadBack(dice_.someOf(everyone() & ~behind & ~resting, world_.size() / 2));
  }

 private:
  void afterEvent(Event::Kind kind, int node) override {
    exchanges_.observe(kind, node);
    Timeline::afterEvent(kind, node);
  }

  void route(int message) override {
    if (!exchanges_.admit(message)) return;
    if (exchanges_.isTooLong()) return deliverAfter(kMaxCalmLatency, message);
    Timeline::route(message);
  }

  // The client of this write never gets its result, but a read shows that it took effect.
  void abandonWrite() {
    if (!world_.schedule().hasCopies) return;
    loseReplies(100);
    abandoned_ = request(server_, newWrite(0));
    runFor(2 * pace_);
    loseReplies(0);
    require([] { return Request{.key = 0}; });
  }

  void restartAndReadBack(NodeSet minority) {
    cutOff(minority);
    for (const int node : majority_) restart(node);
    hint_ = " Nodes had restarted after compacting their logs.";
    // A leader without a no-op may need a write of its own term before it can read.
    require([this] { return newCas(kProgressKey); });
    repeat(server_, abandoned_);
    for (int key = kLongLogKeys - 1; key >= 0; --key)
      require([key] { return Request{.key = key}; });
  }

  void cutOff(NodeSet minority) {
    partition(minority);
    pause(minority);
    majority_ = membersOf(everyone() & ~minority);
  }

  // Calls `attempt` more and more slowly until `isDone`. Returns false if time runs out.
  bool keepTrying(const std::function<void()>& attempt,
                  const std::function<bool()>& isDone) {
    const Millis start = elapsed();
    const int firstMessage = world_.messageCount();
    exchanges_.beginWait();
    const auto isFlooded = [&] {
      return exchanges_.isEndless() || pending() > kMaxMessagesInFlight ||
             world_.messageCount() - firstMessage > kMaxEndingMessages;
    };
    const Millis timeout = std::max(world_.plan().timeout, pace_);
    while (elapsed() - start < timeouts_ * timeout) {
      attempt();
      const Millis gap = std::clamp((elapsed() - start) / 16, pace_ / 2, 2 * timeout);
      if (!runFor(gap, [&] { return isDone() || isFlooded(); })) continue;
      if (!isDone() && exchanges_.isEndless()) {
        world_.fail(exchanges_.failure());
      } else if (!isDone() && isFlooded()) {
        world_.fail({Rule::Progress,
                     "The nodes flooded the network instead of making progress; look for "
                     "replies that cause more and more replies."});
      }
      return true;
    }
    return false;
  }

  // Sends new requests to each member until one of them gets a result.
  void require(const std::function<Request()>& make) {
    std::vector<std::pair<int, int>> sent;  // Calls, and the nodes that received them.
    std::uint64_t results = world_.statistics().results;
    bool isAnswered = false;
    Millis patience = 0;
    const auto isDone = [&] {
      const std::uint64_t before = std::exchange(results, world_.statistics().results);
      if (before == results) return isAnswered;
      for (const auto& [call, node] : sent) {
        if (!hasResult(call)) continue;
        isAnswered = true;
        server_ = node;
      }
      return isAnswered;
    };
    const auto attempt = [&] {
      if (sent.empty() && server_ >= 0 && !contains(paused(), server_)) {
        sent.emplace_back(request(server_, make()), server_);
        patience = elapsed() + 5 * pace_;
      }
      // Requests to the other members would add clients while the leader is merely slow.
      if (elapsed() < patience && !wasRefused(sent.front().first)) return;
      for (const int node : majority_) {
        if (!isDone()) sent.emplace_back(request(node, make()), node);
      }
    };
    if (keepTrying(attempt, isDone)) return;
    const auto refused = std::ranges::count_if(
        sent, [&](const auto& one) { return wasRefused(one.first); });
    const std::string_view type = typeOf(make());
    const bool isStore = world_.plan().options.until == Milestone::Store;
    fail(isStore ? Rule::Answers : Rule::Progress,
         text("none of ", sent.size(), " new `", type, "` requests got a result (",
              refused, " got error 11)"));
  }

  void requireStore() {
    for (int i = 0; i < 20; ++i) {
      if (server_ >= 0) server_ = dice_.oneOf(everyone());
      const Request next = newRequest();
      require([&] { return next; });
    }
  }

  // Returns the leader if all other members of the majority follow it, and otherwise -1.
  int agreedLeader() const {
    int found = -1;
    for (const int node : majority_) {
      const State& state = world_.reports().last(node);
      if (state.term != world_.reports().last(majority_[0]).term) return -1;
      if (state.role == State::Role::Candidate) return -1;
      if (state.role == State::Role::Leader) found = node;
    }
    return found;
  }

  // A node that has compacted its log may stop reporting, so its last report may be old.
  bool lacksReports() const {
    return std::ranges::any_of(
        majority_, [&](int node) { return !world_.reports().isCurrent(node); });
  }

  void requireStableLeader() {
    std::optional<std::int64_t> term;
    Millis since = 0;
    const auto isDone = [&] {
      const int node = agreedLeader();
      std::optional<std::int64_t> current;
      if (node >= 0) current = world_.reports().last(node).term;
      if (std::exchange(term, current) != current) since = elapsed();
      return term && elapsed() - since >= kStableTimeouts * pace_;
    };
    if (keepTrying([] {}, isDone)) return;
    if (world_.plan().declared.snapshots && lacksReports()) return;
    fail(Rule::StableLeader, text("no leader kept the others as its followers for ",
                                  kStableTimeouts, " election timeouts"));
  }

  // Clients stop once the leader's log has grown, so that slow followers can catch up.
  void requireEqualLogs() {
    std::optional<State> before;
    const std::uint64_t results = world_.statistics().results;
    const auto hasGrown = [&] {
      const int node = agreedLeader();
      if (node < 0 || !before) return false;
      const State& state = world_.reports().last(node);
      return state.term == before->term && state.lastIndex() > before->lastIndex();
    };
    const auto attempt = [&] {
      if (hasGrown() && !lacksReports()) return;
      const int node = agreedLeader();
      if (node >= 0 && !hasGrown()) before = world_.reports().last(node);
      for (const int member : majority_) request(member, newWrite(kProgressKey));
    };
    const auto isDone = [&] {
      if (lacksReports() && world_.statistics().results > results) return true;
      return hasGrown() && std::ranges::all_of(majority_, [&](int node) {
               return hasSameLog(world_.reports().last(node),
                                 world_.reports().last(agreedLeader()));
             });
    };
    if (keepTrying(attempt, isDone)) return;
    fail(Rule::LogsConverge,
         agreedLeader() < 0 ? "they did not agree on a leader"
         : hasGrown()       ? "the followers' logs did not become equal to the leader's"
                            : "the leader did not append new writes to its log");
  }

  // A node with `exactly-once` must keep a record for each client that it has served.
  bool hasFewClients() const {
    std::set<int> clients;
    for (const Call& call : world_.clients().calls()) {
      if (call.refusals == 0) clients.insert(call.client);
    }
    return clients.size() <= kMaxLongLogClients;
  }

  int oversizedNode() const {
    for (const int node : majority_) {
      if (world_.durableBytes(node) > kMaxDurableBytes) return node;
    }
    return -1;
  }

  void fail(Rule rule, std::string_view what) {
    std::string names;
    for (const int node : majority_) names += text(names.empty() ? "n" : ", n", node);
    const std::string duration =
        rule == Rule::Answers
            ? text(timeouts_ * world_.plan().timeout / 1000, " virtual seconds")
            : text(timeouts_, " election timeouts");
    world_.fail({rule, text("For ", duration, ", ", names, " ran without faults, but ",
                            what, ".", hint_)});
  }

  const Millis pace_ = world_.plan().pace;
  const int timeouts_;
  std::vector<int> majority_;
  int server_ = -1;  // The node whose request was answered last.
  int abandoned_ = -1;
  std::string_view hint_;  // Ends the message of a failure.
  Exchanges exchanges_{world_, timeouts_};
};

}  // namespace

void runEnding(World& world, Ending ending, NodeSet minority, int timeouts) {
  if (ending == Ending::None || world.failure() || world.now() > kMaxEventTime / 2)
    return;
  for (int node = 0; node < world.size(); ++node) {
    if (world.isUp(node)) continue;
    const int id = world.nextId();
    world.execute({.kind = Event::Kind::Restart, .id = id, .node = node, .origin = id});
  }
  world.beginEnding(ending, minority);
  Calm calm(world, minority, timeouts);
  if (ending == Ending::LongLog && world.plan().tested.snapshots)
    return calm.runLongLog();
  calm.run();
}

}  // namespace raftcheck::core
