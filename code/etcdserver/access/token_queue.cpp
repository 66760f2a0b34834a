// Holds and releases the calls whose tokens this member does not know yet. Tested by
// etcdserver/services/auth_service_test.cpp.
#include "etcdserver/access/token_queue.hpp"

#include <tuple>
#include <utility>

namespace etcdserver {

TokenQueue::TokenQueue(const Service& service)
    : service_(service),
      forEntry_(service.workers,
                {raftnet::WorkClass::Consensus, 2, raftnet::kMaxBatchBytes},
                [this](auto calls) { catchUp(calls); }),
      forVerification_(service.workers, {raftnet::WorkClass::Slow, 2},
                       [this](auto calls) { verify(calls.front()); }) {}

bool TokenQueue::mustWait(const std::string& token) const {
  return !token.empty() && service_.backend.authStore()->isEnabled() &&
         !service_.tokens->isKnown(token);
}

void TokenQueue::add(std::string token, csp::TimePoint came, Resume resume) {
  const bool isAhead = service_.tokens->mayBeAhead(token, service_.server.applied());
  (isAhead ? forEntry_ : forVerification_)
      .add({std::move(token), came, std::move(resume)});
}

// Tokens remembers the result for a JWT, so the later checks of this call are fast.
void TokenQueue::verify(const Waiting& call) const {
  std::ignore = service_.tokens->userOf(call.token, *service_.backend.authStore());
  call.resume({});
}

void TokenQueue::catchUp(const std::vector<Waiting>& calls) const {
  const raftnet::Deadline deadline(calls.front().came);
  const Error error = service_.server.linearizableReadNotify(deadline.ctx);
  for (const Waiting& call : calls) call.resume(error);
}

}  // namespace etcdserver
