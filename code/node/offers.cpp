// The table of offers, and its two users: the proposer and the loop. Tested by
// node/withdrawal_test.cpp.
#include "node/offers.hpp"

#include <utility>

#include "node/loop.hpp"
#include "node/node.hpp"
#if STAGE >= LEASE
#include "raft/propose_in_term.hpp"
#endif

namespace node {

std::uint64_t Offers::add(IsWanted isWanted) {
  const csp::MutexLock lock(lock_);
  offers_.emplace(++lastNumber_, Offer{std::move(isWanted)});
  return lastNumber_;
}

// The lock keeps the proposer from returning while `isWanted` looks at its calls.
bool Offers::claim(std::uint64_t number, const Channel<Error>& verdict) {
  const csp::MutexLock lock(lock_);
  const auto found = offers_.find(number);
  if (found == offers_.end()) return false;
  Offer& offer = found->second;
  if (offer.isWanted && !offer.isWanted()) return false;
  offer.verdict = verdict;
  return true;
}

Channel<Error> Offers::remove(std::uint64_t number) {
  const csp::MutexLock lock(lock_);
  return offers_.extract(number).mapped().verdict;
}

Error Node::offer(const csp::Context& ctx, raftpb::Entries entries, IsWanted isWanted) {
  const std::uint64_t number = doors_.offers->add(std::move(isWanted));
  raftpb::Message m{.type = raftpb::MessageType::MsgProp,
                    .index = number,
                    .entries = std::move(entries)};
  const Error error = stepWithWaitOption(ctx, std::move(m), true);
  const Channel<Error> claimed = doors_.offers->remove(number);
  const bool hasGivenUp = error && error == ctx.err();
  if (!hasGivenUp || !claimed) return error;
  return *claimed.recv();  // the loop sends the verdict before it does anything else
}

// A peer's proposal has no result channel, so its `index` cannot claim an offer.
Error Loop::stepIfClaimed(Proposal& p) {
  const std::uint64_t number = p.result ? std::exchange(p.message.index, 0) : 0;
  if (number != 0 && !doors_.offers->claim(number, p.result)) return base::Errc::Canceled;
#if STAGE >= LEASE
  return raft::proposeInTerm(rawNode_, std::move(p.message));
#else
  return rawNode_.step(std::move(p.message));
#endif
}

}  // namespace node
