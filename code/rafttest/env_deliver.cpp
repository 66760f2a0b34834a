// The network: a list of messages, of which some arrive and some are lost. Tested by
// rafttest/interaction_env_test.cpp.
#include <algorithm>
#include <deque>
#include <utility>

#include "base/text.hpp"
#include "raftpb/describe.hpp"
#include "rafttest/interaction_env.hpp"

namespace rafttest {

using base::text;
using raftpb::MessageType;

namespace {

// The type of that name, "MsgApp".
std::optional<MessageType> typeNamed(std::string_view wanted) {
  constexpr auto last = static_cast<int>(MessageType::MsgForgetLeader);
  for (int number = 0; number <= last; ++number) {
    const auto type = static_cast<MessageType>(number);
    if (name(type) == wanted) return type;
  }
  return std::nullopt;
}

// Whom a directive names.
struct Recipient {
  NodeId id;
  bool drop;  // its messages are to be lost
};

// In their order: what is dropped first is gone before anybody receives, but for what a
// node says to itself.
std::vector<Recipient> recipientsIn(Directive& d) {
  std::vector<Recipient> all;
  for (const Arg& arg : d.args) {
    if (arg.values.empty()) all.push_back({d.number(arg.key), false});
    if (arg.key != "drop") continue;
    for (const NodeId id : d.numbersOf("drop")) {
      if (std::ranges::contains(all, id, &Recipient::id)) {
        d.complain(text("node ", id, " is both to receive and to drop; name it once"));
      }
      all.push_back({id, true});
    }
  }
  return all;
}

}  // namespace

std::string InteractionEnv::deliverMsgs(Directive& d) {
  nodesIn(d);  // whoever receives is there; whoever drops need not be
  const std::vector<Recipient> recipients = recipientsIn(d);
  std::optional<MessageType> type;
  if (const std::string wanted = d.textOf("type", ""); !wanted.empty()) {
    type = typeNamed(wanted);
    if (!type) {
      d.complain(text("there is no type ", wanted, "; write a whole name, type=MsgApp"));
    }
  }
  const std::uint64_t nth = d.numberOf("nth", 0);  // a word of ours
  if (wrong(d)) return "";

  bool any = false;
  for (const auto& [id, drop] : recipients) any = deliver(id, type, drop, nth) || any;
  if (!any) output_.print("no messages\n");
  return "";
}

// Takes out of the list what goes to that node, or the nth of it, and lets it arrive, or
// not. What the node says to it waits inside of the node, for its next Ready.
bool InteractionEnv::deliver(NodeId to, std::optional<MessageType> type, bool drop,
                             std::uint64_t nth) {
  std::deque<UnderWay> now;
  std::deque<UnderWay> later;
  std::uint64_t place = 0;
  for (UnderWay& each : underWay_) {
    bool isMeant = each.message.to == to && (!type || each.message.type == *type) &&
                   (++place == nth || nth == 0);
#if STAGE >= ASYNC_STORAGE
    if (drop && isInside(each.message)) isMeant = false;  // no network can lose it
#endif
    (isMeant ? now : later).push_back(std::move(each));
  }
  underWay_ = std::move(later);
  for (const UnderWay& each : now) {
    const std::string loss = drop ? "dropped: " : lossOf(each.message);
    output_.print(text(loss, describeMessage(each.message), "\n"));
    if (loss.empty()) {
      arrive(each);
    } else {
      observer_->lost(each);
    }
  }
  return !now.empty();
}

void InteractionEnv::arrive(const UnderWay& underWay) {
  const NodeId to = underWay.message.to;
  observer_->arrived(underWay);
  const base::Error refusal = node(to).raw->step(underWay.message);
  if (refusal) output_.print(text(refusal.message(), "\n"));
  changed(to);
}

}  // namespace rafttest
