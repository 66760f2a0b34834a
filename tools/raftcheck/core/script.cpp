#include "raftcheck/core/script.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace raftcheck::core {

void Script::afterEvent(Event::Kind kind, int node) {
  const auto index = static_cast<std::size_t>(node);
  const Effects effects = world_.effects();
  for (int i = effects.firstMessage; i < effects.endMessage; ++i) pending_.push_back(i);
  if (wasCampaign()) campaigns_[index] = effects;
  if (wasElection()) {
    voteRequests_ = {};
    for (int i = campaigns_[index].firstMessage; i < campaigns_[index].endMessage; ++i) {
      voteRequests_[static_cast<std::size_t>(world_.message(i).to)] = i;
    }
  }
  // Some nodes leave their syncs and messages to a tick that they request at once.
  const std::optional<Millis> wake = world_.wake(node);
  const bool isNew = std::exchange(wakes_[index], wake) != wake;
  const bool isTimer = kind == Event::Kind::Tick || kind == Event::Kind::Timeout;
  if (isTimer) eager_ &= ~only(node);
  if (!isTimer && isNew && wake && *wake <= world_.now() + 2) eager_ |= only(node);
  if (!world_.isUp(node)) restart(node);
}

void Script::wakeEagerNodes() {
  for (const int node : membersOf(std::exchange(eager_, 0))) {
    if (world_.wake(node) <= world_.now() + 2) tick(node);
  }
}

void Script::exchange(NodeSet group, int limit, const std::function<bool()>& isDone) {
  world_.advance(world_.now() + 1);
  while (limit > 0 && !world_.failure()) {
    if (pending_.empty()) {
      wakeEagerNodes();
      if (pending_.empty() || (isDone && isDone())) break;
    }
    if (dice_.chance(disorderPercent_)) {
      std::swap(pending_.front(),
                *(pending_.begin() + dice_.below(std::ssize(pending_))));
    }
    const int index = pending_.front();
    pending_.pop_front();
    const NodeSet ends =
        only(world_.message(index).from) | only(world_.message(index).to);
    if ((ends & ~group) != 0 || contains(muted_, world_.message(index).from) ||
        dice_.chance(disorderPercent_ / 2)) {
      held_.push_back(index);
      continue;
    }
    if (world_.schedule().hasCopies && dice_.chance(disorderPercent_))
      held_.push_back(index);
    --limit;
    if (deliver(index) && isDone && isDone()) break;
  }
  afterMove_();
}

void Script::pass(NodeSet from, NodeSet to) {
  wakeEagerNodes();
  for (const int index : std::exchange(pending_, {})) {
    const Message& message = world_.message(index);
    if (!contains(from, message.from) || !contains(to, message.to)) {
      pending_.push_back(index);
      continue;
    }
    deliver(index);
    if (world_.schedule().hasCopies) held_.push_back(index);
  }
  wakeEagerNodes();
  afterMove_();
}

int Script::deliverAny() {
  wakeEagerNodes();
  if (pending_.empty()) return -1;
  const auto chosen = pending_.begin() + dice_.below(std::ssize(pending_));
  const int index = *chosen;
  if (!world_.schedule().hasCopies || !dice_.chance(15)) pending_.erase(chosen);
  deliver(index);
  return world_.message(index).to;
}

void Script::hold() {
  held_.insert(held_.end(), pending_.begin(), pending_.end());
  pending_.clear();
}

void Script::lose(NodeSet from, NodeSet to) {
  const auto isLost = [&](int index) {
    return contains(from, world_.message(index).from) &&
           contains(to, world_.message(index).to);
  };
  std::erase_if(pending_, isLost);
  std::erase_if(held_, isLost);
}

void Script::release(NodeSet from, NodeSet to, int percent) {
  constexpr std::size_t kMaxReleased = 12;
  std::vector<int> chosen;
  for (std::size_t i = held_.size(); i-- > 0 && chosen.size() < kMaxReleased;) {
    const Message& message = world_.message(held_[i]);
    if (!contains(from, message.from) || !contains(to, message.to)) continue;
    if (!dice_.chance(percent)) continue;
    chosen.push_back(held_[i]);
    held_.erase(held_.begin() + static_cast<std::ptrdiff_t>(i));
  }
  if (dice_.chance(50)) std::ranges::reverse(chosen);
  for (const int index : chosen) deliver(index);
}

void Script::campaign(int node, NodeSet voters) {
  timeout(node);
  if (!world_.plan().hasPreVote) return;
  std::deque<int> rest;
  for (const int index : std::exchange(pending_, {})) {
    (world_.message(index).from == node ? pending_ : rest).push_back(index);
  }
  exchange(voters | only(node), kMaxDeliveries, [this] { return wasCampaign(); });
  pending_.insert(pending_.end(), rest.begin(), rest.end());
}

bool Script::elect(int node, NodeSet voters) {
  const auto hasWon = [&] { return leader() == node && leads(node); };
  // The last winner's request tells the node the current term without giving it entries.
  const std::optional<int> news = voteRequests_[static_cast<std::size_t>(node)];
  if (news && !world_.message(*news).wasDelivered && dice_.chance(80)) deliver(*news);
  const int disorder = std::exchange(disorderPercent_, 0);
  bool isElected = false;
  bool wasIgnored = false;
  for (int attempt = 0; attempt < 3 && !isElected; ++attempt) {
    // A voter may reject candidates until its own timer has expired.
    if (attempt > 0 && (wasIgnored || world_.plan().hasPreVote)) {
      for (const int voter : membersOf(voters & ~only(node))) timeout(voter);
    }
    hold();
    const bool wasLeader = hasWon();
    if (!timeout(node)) break;
    isElected = hasWon();
    if (isElected) break;
    const int sent = world_.messageCount();
    exchange(voters | only(node), kMaxDeliveries, hasWon);
    isElected = hasWon();
    wasIgnored = !wasLeader && world_.messageCount() == sent;
  }
  disorderPercent_ = disorder;
  return isElected;
}

bool Script::establish(int node) {
  if (!elect(node, everyone())) return false;
  exchange(everyone());
  for (int i = dice_.pick({0, 1, 1, 2}); i > 0; --i) serve(node, anyWrite(), everyone());
  return true;
}

void Script::takeOver(int node, NodeSet absent) {
  const NodeSet voters = quorum(only(node), absent);
  if (!elect(node, voters)) return;
  if (dice_.chance(50)) serve(node, anyWrite(), voters);
  readKeys(node, voters);
}

void Script::flush(int node) {
  wakeEagerNodes();
  const auto isOwn = [&](int index) { return world_.message(index).from == node; };
  if (std::ranges::none_of(pending_, isOwn)) timeout(node);
}

bool Script::finish(int call, int node, NodeSet group) {
  for (int round = 0; round < 4; ++round) {
    if (round > 0) timeout(node);
    exchange(group | only(node));
    if (hasResult(call)) return true;
    if (wasRefused(call) || !leads(node)) break;
  }
  return false;
}

bool Script::serve(int node, const Request& next, NodeSet group) {
  return finish(request(node, next), node, group);
}

void Script::readKeys(int node, NodeSet group) {
  std::set<std::int64_t> keys;
  for (const Call& call : world_.clients().calls()) {
    if (call.request.type != Request::Type::Read && call.request.key <= kChainKey) {
      keys.insert(call.request.key);
    }
  }
  for (const std::int64_t key : keys) {
    if (!serve(node, {.key = key}, group)) return;
  }
}

void Script::restartAll(NodeSet nodes) {
  for (const int node : membersOf(nodes)) restart(node);
}

NodeSet Script::quorum(NodeSet wanted, NodeSet unwanted) {
  const auto missing = [&] { return world_.size() / 2 + 1 - std::popcount(wanted); };
  wanted |= dice_.someOf(everyone() & ~wanted & ~unwanted, missing());
  return wanted | dice_.someOf(everyone() & ~wanted, missing());
}

}  // namespace raftcheck::core
