#include "raftcheck/core/noise.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace raftcheck::core {
namespace {

// Returns the messages that may still arrive at a node, with the newest first.
std::vector<int> deliverableTo(const World& world, int node, NodeSet senders, int end) {
  std::vector<int> found;
  for (int i = end - 1; i >= 0; --i) {
    const Message& message = world.message(i);
    if (message.to != node || !contains(senders, message.from)) continue;
    if (!message.wasDelivered || world.schedule().hasCopies) found.push_back(i);
  }
  return found;
}

class Noise {
 public:
  explicit Noise(Script& script) : script_(script), dice_(script.dice()) {}

  void operator()() {
    const int leader = script_.leader();
    const bool isNewLeader = std::exchange(leader_, leader) != leader;
    if (readsEagerly_) readLastWrite(isNewLeader);
    if (isNewLeader && dice_.chance(3 * oldMessagePercent_))
      deliverOldMessages(script_, leader, 3);
    if (dice_.chance(oldMessagePercent_))
      deliverOldMessages(script_, dice_.oneOf(script_.everyone()), 2);
    if (dice_.chance(restartPercent_))
      script_.restart(dice_.oneOf(script_.others(only(leader))));
    if (dice_.chance(retryPercent_)) retryOldRequest(script_, leader);
  }

 private:
  // A new leader may not have applied the last write, and other nodes may not have it.
  void readLastWrite(bool isNewLeader) {
    Call last;
    for (const Call& call : script_.world().clients().calls()) {
      const bool isWrite = call.request.type != Request::Type::Read;
      if (isWrite && call.result == Call::Result::Ok && call.end >= last.end) last = call;
    }
    if (isNewLeader && last.end > 0) script_.request(leader_, {.key = last.request.key});
    if (std::exchange(lastWriteStep_, last.end) == last.end) return;
    for (const int node : membersOf(script_.others(only(leader_)))) {
      if (!dice_.chance(script_.leads(node) ? 25 : 5)) continue;
      readAtStaleNode(script_, node, last.request.key, script_.everyone(),
                      script_.campaignOf(leader_).firstMessage);
    }
  }

  Script& script_;
  Dice& dice_;
  const bool readsEagerly_ = dice_.chance(40);
  const int oldMessagePercent_ = dice_.pick({0, 0, 10, 30});
  const int restartPercent_ = dice_.pick({0, 0, 0, 15});
  const int retryPercent_ = dice_.pick({0, 0, 10});
  int leader_ = -1;
  std::uint64_t lastWriteStep_ = 0;
};

}  // namespace

void deliverOldMessages(Script& script, int node, int count) {
  const World& world = script.world();
  Dice& dice = script.dice();
  for (; count > 0; --count) {
    std::map<std::string_view, std::vector<int>> byType;
    for (const int i :
         deliverableTo(world, node, script.everyone(), world.messageCount()))
      byType[world.message(i).type].push_back(i);
    if (byType.empty()) return;
    const std::vector<int>& messages =
        std::next(byType.begin(), dice.below(std::ssize(byType)))->second;
    const int any = dice.elementOf(messages);
    script.deliver(dice.pick({messages.front(), messages.back(), any, any, any}));
  }
}

void retryOldRequest(Script& script, int node) {
  const Clients& clients = script.world().clients();
  const bool wantsLast = script.dice().chance(75);
  std::vector<int> candidates;
  std::set<std::int64_t> changedLater;
  for (int i = static_cast<int>(clients.calls().size()) - 1; i >= 0; --i) {
    const Call& call = clients.call(i);
    if (call.request.type == Request::Type::Read || call.request.key >= kChainKey)
      continue;
    const bool isLast = clients.find(call.client, call.msgId + 1) < 0;
    // A second execution shows only if it undoes a later change.
    if (changedLater.contains(call.request.key) && (isLast || !wantsLast) &&
        !script.wasRefused(i)) {
      candidates.push_back(i);
    }
    if (call.result == Call::Result::Ok) changedLater.insert(call.request.key);
  }
  if (!candidates.empty()) script.repeat(node, script.dice().elementOf(candidates));
}

void readAtStaleNode(Script& script, int node, std::int64_t key, NodeSet senders,
                     int endMessage) {
  const World& world = script.world();
  Dice& dice = script.dice();
  const int read = script.request(node, {.key = key});
  if (script.wasRefused(read)) return;
  for (int call = read - 1, left = dice.pick({0, 1, 3}); call >= 0 && left > 0; --call) {
    if (world.clients().call(call).request.type != Request::Type::Read) continue;
    script.repeat(node, call);
    --left;
  }
  std::vector<int> late = deliverableTo(world, node, senders, endMessage);
  late.resize(std::min(late.size(), static_cast<std::size_t>(2 * world.size())));
  if (dice.chance(50)) std::ranges::reverse(late);
  for (const int message : late) script.deliver(message);
  // The late messages may have renewed a lease.
  script.request(node, {.key = key});
}

void addNoise(Script& script) {
  if (script.dice().chance(50)) script.crashInEveryKindOfStep();
  script.afterEachMove(Noise(script));
}

}  // namespace raftcheck::core
