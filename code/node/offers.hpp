// Offers: settles whether the event loop has taken a proposal whose caller has given up.
//
// A context's error from stepWithWaitOption does not say whether the loop has the
// proposal. A caller that wants to propose the entries again must know, so it registers
// the proposal here first, under a number that travels in the message's unused `index`.
//
// Invariant: either the loop claims an offer or the caller withdraws it, but never both.
//
// etcd never repeats a proposal, and has no equivalent. Tested by
// node/withdrawal_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "base/error.hpp"
#include "csp/channel.hpp"
#include "csp/thread_safety.hpp"

namespace node {

/// Returns whether a proposal should still reach Raft. It runs on the event loop's thread
/// while the proposer waits, so it must not block. An empty function always agrees.
using IsWanted = std::function<bool()>;

/// The proposals for which Node::offer is waiting. Any thread may call it.
class Offers {
 public:
  /// Registers an offer, and returns its number, which is never 0.
  std::uint64_t add(IsWanted isWanted);

  /// Returns whether the loop may pass the offer to Raft, because it is neither withdrawn
  /// nor unwanted. The loop must then send Raft's verdict to `verdict`.
  bool claim(std::uint64_t number, const csp::Channel<base::Error>& verdict);

  /// Ends an offer. Returns the channel for its verdict if the loop has claimed it, and
  /// otherwise nil, after which the loop cannot claim it.
  csp::Channel<base::Error> remove(std::uint64_t number);

 private:
  struct Offer {
    IsWanted isWanted;
    csp::Channel<base::Error> verdict = {};  // nil until the loop claims the offer
  };

  csp::AnnotatedMutex lock_;
  std::uint64_t lastNumber_ RAFT_GUARDED_BY(lock_) = 0;
  std::map<std::uint64_t, Offer> offers_ RAFT_GUARDED_BY(lock_);
};

}  // namespace node
