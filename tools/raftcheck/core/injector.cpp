#include "raftcheck/core/injector.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.hpp"

namespace raftcheck::core {

Injector::Injector(World& world, std::uint64_t seed)
    : world_(world),
      dice_(seed),
      keys_(dice_.pick({1, 2, 3, 5, 8})),
      firstValue_(dice_.pick({0, 1, 1, 1, 1, 1, 1, 2'000'000'000})) {}

bool Injector::deliver(int message) {
  if (world_.message(message).wasDelivered && !world_.schedule().hasCopies) return false;
  return inject(world_.deliveryOf(message));
}

bool Injector::restart(int node) {
  return inject({.kind = Event::Kind::Restart, .node = node, .origin = world_.nextId()});
}

int Injector::request(int node, const Request& request) {
  const int origin = world_.nextId();
  const auto call = static_cast<int>(world_.clients().calls().size());
  const bool wasSent = inject(
      {.kind = Event::Kind::Request, .node = node, .origin = origin, .request = request});
  return wasSent ? call : -1;
}

bool Injector::repeat(int node, int call) {
  if (call < 0 || call >= std::ssize(world_.clients().calls())) return false;
  return inject({.kind = Event::Kind::Request,
                 .node = node,
                 .origin = world_.clients().call(call).origin,
                 .request = world_.clients().call(call).request});
}

Request Injector::newWrite(std::int64_t key) {
  const std::int64_t value = firstValue_ + std::ssize(world_.clients().calls());
  values_[key].push_back(value);
  return {.type = Request::Type::Write, .key = key, .value = value};
}

Request Injector::newCas(std::int64_t key, std::size_t age) {
  const std::vector<std::int64_t>& values = values_[key];
  const std::int64_t from = age < values.size() ? values[values.size() - 1 - age] : 0;
  return {
      .type = Request::Type::Cas, .key = key, .value = newWrite(key).value, .from = from};
}

Request Injector::newRequest() {
  const std::int64_t key = anyKey();
  const int kind = dice_.below(100);
  if (kind < 30) return {.key = key};
  if (kind < 80) return newWrite(key);
  return newCas(key, kind < 94 ? 0 : 1);
}

bool Injector::hasResult(int call) const {
  return call >= 0 && world_.clients().call(call).result != Call::Result::None;
}

bool Injector::wasRefused(int call) const {
  if (call < 0) return true;
  return world_.clients().call(call).refusals >= world_.clients().call(call).copies;
}

bool Injector::chanceFor(const std::string& label, std::initializer_list<int> percents) {
  const auto [found, isNew] = percents_.try_emplace(label);
  if (isNew) found->second = dice_.pick(percents);
  return dice_.chance(found->second);
}

bool Injector::inject(Event event) {
  event.id = world_.nextId();
  event.time = world_.now();
  event.losesReplies = replyLossPercent_ > 0 && dice_.chance(replyLossPercent_);
  CrashChooser chooser;
  if (crashesLeft_ > 0 || crashesEveryKind_) {
    chooser = [&](const std::vector<Output>& outputs) {
      return crashesEveryKind_ ? chooseCrashByKind(event, outputs)
                               : chooseCrash(event, outputs);
    };
  }
  wasElection_ = wasCampaign_ = wasBroadcast_ = false;
  if (!world_.execute(event, chooser)) return false;
  if (!world_.isUp(event.node)) --crashesLeft_;
  observe(event.kind, event.node);
  afterEvent(event.kind, event.node);
  return true;
}

// A crash does the most harm after a message whose data is not yet durable, and between
// two syncs that should have been one.
int Injector::chooseCrash(const Event& event, const std::vector<Output>& outputs) {
  using Kind = Output::Kind;
  int points = 0;
  int exposed = 0;  // The last point after which a store of this node is not durable.
  bool isDirty = world_.hasUnsynced(event.node);
  bool stores = false;
  std::string_view firstType;
  for (const Output& output : outputs) {
    if (output.kind == Kind::Store) {
      if (!isDirty) exposed = points;
      isDirty = stores = true;
    } else if (output.kind == Kind::Sync) {
      ++points;
      isDirty = false;
    } else if (output.kind == Kind::Message || output.kind == Kind::Reply) {
      ++points;
      if (isDirty) exposed = points;
      if (firstType.empty()) firstType = output.type;
    }
  }
  if (points == 0) return -1;
  const std::string label =
      base::text(static_cast<int>(event.kind), event.type, ">", firstType);
  if (exposed > 0 && chanceFor("exposed " + label, {0, 30, 90, 90})) {
    return dice_.chance(75) ? exposed : dice_.between(1, exposed);
  }
  if (stores ? chanceFor("stores " + label, {0, 0, 10, 60})
             : chanceFor(label, {0, 0, 0, 8})) {
    return dice_.chance(50) ? points : dice_.between(1, points);
  }
  return -1;
}

// Two steps are of one kind if they have the same types of input and output, and store
// the same keys apart from digits.
int Injector::chooseCrashByKind(const Event& event, const std::vector<Output>& outputs) {
  using Kind = Output::Kind;
  constexpr int kMaxCrashesOfOneKind = 2;
  constexpr std::uint64_t kMaxCrashes = 30;
  int points = 0;
  int unfinished = 0;  // A crash after up to this many points loses a store.
  std::vector<int> syncs;
  bool isDirty = world_.hasUnsynced(event.node);
  std::set<std::string> parts;
  for (const Output& output : outputs) {
    if (output.kind == Kind::InitOk || output.kind == Kind::Done) continue;
    if (output.kind != Kind::Store) ++points;
    if (output.kind == Kind::Sync && isDirty) syncs.push_back(points);
    isDirty = output.kind == Kind::Store || (isDirty && output.kind != Kind::Sync);
    if (isDirty) unfinished = points;
    std::string part = output.kind == Kind::Reply ? "reply" : output.type + output.key;
    std::erase_if(part, [](char letter) { return letter >= '0' && letter <= '9'; });
    parts.insert(std::move(part));
  }
  if (points == 0 || world_.statistics().crashes >= kMaxCrashes) return -1;
  std::string label = base::text(event.type, unfinished > 0 ? "!" : ">");
  for (const std::string& part : parts) label += part;
  int& crashes = crashesByKind_[label];
  if (crashes == kMaxCrashesOfOneKind) return -1;
  // A leader or candidate that crashes often leaves little else to test.
  const bool isAnswer = event.kind == Event::Kind::Deliver && event.node != leader_;
  const bool isChosen = unfinished > 0 ? chanceFor(label, {0, 30, 100})
                        : isAnswer     ? chanceFor(label, {0, 0, 0, 10, 50})
                                   : !syncs.empty() && chanceFor(label, {0, 0, 0, 10});
  if (!isChosen) return -1;
  ++crashes;
  if (unfinished == 0) return dice_.chance(75) ? points : dice_.between(1, points);
  std::erase_if(syncs, [&](int point) { return point > unfinished; });
  if (!syncs.empty() && dice_.chance(70)) return dice_.elementOf(syncs);
  return dice_.chance(70) ? unfinished : dice_.between(1, unfinished);
}

void Injector::observe(Event::Kind kind, int node) {
  const Effects& effects = world_.effects();
  const std::vector<std::string>& leaderTypes = world_.plan().leaderTypes;
  NodeSet receivers = only(node);
  bool sentAsLeader = false;
  for (int i = effects.firstMessage; i < effects.endMessage; ++i) {
    receivers |= only(world_.message(i).to);
    if (std::ranges::count(leaderTypes, world_.message(i).type) > 0) sentAsLeader = true;
  }
  wasBroadcast_ = effects.messages() > 0 && receivers == everyone();
  const bool isTimer = kind == Event::Kind::Tick || kind == Event::Kind::Timeout;
  bool isLeader = leads(node);
  if (kind == Event::Kind::Restart) {
    isLeader = false;
  } else if (!leaderTypes.empty()) {
    if (sentAsLeader || wasBroadcast_) isLeader = sentAsLeader;
  } else if (world_.reports().isCurrent(node)) {
    isLeader = world_.reports().last(node).role == State::Role::Leader;
  } else if (wasBroadcast_ && kind != Event::Kind::Request) {
    // A winner broadcasts when a vote arrives; with PreVote, for the second time.
    int& count = broadcasts_[static_cast<std::size_t>(node)];
    count = isTimer ? 0 : count + 1;
    isLeader = count > (world_.plan().hasPreVote ? 1 : 0);
  }
  wasElection_ = isLeader && !leads(node);
  wasCampaign_ = wasBroadcast_ && !isLeader;
  leading_ = isLeader ? leading_ | only(node) : leading_ & ~only(node);
  if (wasElection_ && node != leader_) formerLeader_ = std::exchange(leader_, node);
}

}  // namespace raftcheck::core
