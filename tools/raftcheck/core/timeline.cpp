#include "raftcheck/core/timeline.hpp"

#include <algorithm>
#include <utility>

namespace raftcheck::core {

Timeline::Timeline(World& world, std::uint64_t seed)
    : Injector(world, seed), maxLatency_(dice_.pick({1, 4})) {
  after(0, [this] { pause(paused_); });
  if (!world.schedule().events.empty()) return;
  // The nodes may have sent messages in their first step.
  for (int i = 0; i < world.messageCount(); ++i) deliverAfter(1, i);
}

void Timeline::after(Millis delay, std::function<void()> action) {
  queue_.emplace(elapsed_ + delay, std::move(action));
}

bool Timeline::runFor(Millis duration, const std::function<bool()>& isDone) {
  const Millis end = elapsed_ + duration;
  while (true) {
    if (world_.failure() || (isDone && isDone())) return true;
    const bool hasAction = !queue_.empty() && queue_.begin()->first <= end;
    const Millis next = hasAction ? queue_.begin()->first : end;
    world_.advance(world_.now() + next - elapsed_);
    elapsed_ = next;
    if (!hasAction) return false;
    queue_.extract(queue_.begin()).mapped()();
  }
}

void Timeline::pause(NodeSet nodes) {
  paused_ = nodes;
  for (int node = 0; node < world_.size(); ++node) arm(node);
}

void Timeline::deliverAfter(Millis delay, int message) {
  after(delay, [this, message] {
    const int from = world_.message(message).from;
    const int to = world_.message(message).to;
    if (contains(paused_, to) || contains(side_, from) != contains(side_, to)) return;
    deliver(message);
  });
}

void Timeline::afterEvent(Event::Kind /*kind*/, int node) {
  const Effects effects = world_.effects();
  for (int i = effects.firstMessage; i < effects.endMessage; ++i) route(i);
  arm(node);
}

void Timeline::route(int message) {
  deliverAfter(dice_.between(1, maxLatency_), message);
}

// A replaced request stays in the queue, but no longer matches `armed_`.
void Timeline::arm(int node) {
  std::optional<Millis>& armed = armed_[static_cast<std::size_t>(node)];
  const std::optional<Millis> wake =
      contains(paused_, node) ? std::nullopt : world_.wake(node);
  if (std::exchange(armed, wake) == wake || !wake || *wake > 2 * kMaxEventTime) return;
  after(std::max(*wake - world_.now(), minTickDelay(node)), [this, node, wake, &armed] {
    // A node that keeps asking for an immediate tick must not postpone it forever.
    if (!armed || (armed != wake && *armed > world_.now())) return;
    armed.reset();
    tick(node);
  });
}

}  // namespace raftcheck::core
