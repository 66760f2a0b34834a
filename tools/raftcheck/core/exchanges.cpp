#include "raftcheck/core/exchanges.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "raftcheck/core/abridge.hpp"

namespace raftcheck::core {
namespace {

constexpr int kMaxShallowDepth = 8;
constexpr int kMaxParallelExchanges = 2;
constexpr int kMaxQuotedMessages = 4;
// With the protocol's 300 timeouts: 1,200 messages, a depth of 600 plus four for each
// request, and 20 timeouts. Shrinking uses fewer timeouts, and verifies its result.
constexpr int kDeepMessagesPerTimeout = 4;
constexpr int kSpareDepthPerTimeout = 2;
constexpr int kPatienceDivisor = 15;

}  // namespace

Exchanges::Exchanges(const World& world, int timeouts)
    : world_(world),
      timeouts_(timeouts),
      patience_(world.plan().pace * timeouts / kPatienceDivisor) {
  beginWait();
}

void Exchanges::beginWait() {
  waitStart_ = world_.now();
  const auto requests = static_cast<int>(world_.clients().calls().size());
  maxDepth_ = kSpareDepthPerTimeout * timeouts_ + (1 + timeouts_ / 100) * requests;
}

void Exchanges::observe(Event::Kind kind, int node) {
  depths_.resize(static_cast<std::size_t>(world_.messageCount()));
  // Some nodes leave their answers to a tick that they request at once.
  Sighting& unanswered = unanswered_[static_cast<std::size_t>(node)];
  if (unanswered.time + 2 < world_.now()) unanswered = {};
  Sighting cause;
  if (kind == Event::Kind::Tick) cause = std::exchange(unanswered, {});
  if (kind == Event::Kind::Deliver) {
    const int message = world_.effects().delivered;
    cause = {message, depths_[static_cast<std::size_t>(message)], world_.now()};
    if (world_.effects().messages() == 0 && cause.depth > unanswered.depth)
      unanswered = cause;
  }
  depth_ = cause.depth + 1;
  cause_ = cause.message;
}

bool Exchanges::admit(int message) {
  depths_[static_cast<std::size_t>(message)] = depth_;
  if (depth_ <= kMaxShallowDepth) return true;
  Link& link = links_[endsOf(message)];
  const Message& sent = world_.message(message);
  if (isTooLong()) link.repeated[{sent.from, sent.type}] = sent.body;
  if (++deepMessages_ <= kDeepMessagesPerTimeout * timeouts_) return true;
  std::erase_if(link.deepInFlight, [&](const Sighting& other) {
    return world_.message(other.message).wasDelivered ||
           other.time + kMaxCalmLatency < world_.now();
  });
  // Different messages of one step belong together, as the chunks of a snapshot do.
  const auto isAhead = [&](const Sighting& other) {
    const Message& earlier = world_.message(other.message);
    return other.depth >= depth_ &&
           (earlier.origin != sent.origin || earlier.body == sent.body);
  };
  if (std::ranges::count_if(link.deepInFlight, isAhead) >= kMaxParallelExchanges)
    return false;
  link.deepInFlight.push_back({message, depth_, world_.now()});
  return true;
}

bool Exchanges::isEndless() const {
  return depth_ > maxDepth_ + patience_ / kMaxCalmLatency &&
         world_.now() > waitStart_ + patience_;
}

Failure Exchanges::failure() const {
  std::string message =
      base::text("The nodes answered each other ", depth_,
                 " times in a row without making progress. These messages repeat: ");
  int quoted = 0;
  for (const auto& [kind, body] : links_[endsOf(cause_)].repeated) {
    if (quoted == kMaxQuotedMessages) break;
    message += base::text(quoted++ == 0 ? "" : "; ", nodeName(kind.first), " sends ",
                          describeMessage(kind.second, body));
  }
  return {.rule = Rule::Progress,
          .message = message + ".",
          .nodes = endsOf(cause_),
          .isEndlessExchange = true};
}

NodeSet Exchanges::endsOf(int message) const {
  return only(world_.message(message).from) | only(world_.message(message).to);
}

}  // namespace raftcheck::core
