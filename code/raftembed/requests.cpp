// Decides the outcome of each command. Tested by raftembed/requests_test.cpp.
#include "raftembed/requests.hpp"

#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "csp/select.hpp"

namespace raftembed {
namespace {

constexpr const char* kNotAppliedInTime = "the command was not applied in time";

bool isClosed(const csp::RecvChannel<csp::Unit>& channel) {
  return csp::select(csp::recv(channel, [] { return true; }),
                     csp::otherwise([] { return false; }));
}

}  // namespace

Reply rejected(std::string why) {
  return {.outcome = Outcome::Rejected, .error = std::move(why)};
}

Reply unknown(std::string why) {
  return {.outcome = Outcome::Unknown, .error = std::move(why)};
}

std::optional<Reply> Requests::add(std::string command, csp::TimePoint now,
                                   Deliver deliver) {
  if (command.size() > kMaxCommandBytes) {
    return rejected(base::text("the command has ", command.size(),
                               " bytes, but the limit is ", kMaxCommandBytes));
  }
  const csp::MutexLock lock(lock_);
  if (!closeReason_.empty()) return rejected(closeReason_);
  if (pending_ == maxPending_ || pendingBytes_ + command.size() > kMaxPendingBytes) {
    return rejected("too many commands are waiting; retry after some have their replies");
  }
  ++pending_;
  pendingBytes_ += command.size();
  waiting_.emplace(++lastAdded_,
                   Request{std::move(command), now + timeout_, std::move(deliver)});
  return std::nullopt;
}

void Requests::release(std::size_t bytes) {
  const csp::MutexLock lock(lock_);
  RAFT_CHECK(pending_ > waiting_.size() && pendingBytes_ >= bytes,
             "a command is released once, after its reply");
  --pending_;
  pendingBytes_ -= bytes;
}

std::optional<Requests::Proposal> Requests::take() {
  const csp::MutexLock lock(lock_);
  const auto next = waiting_.upper_bound(lastTaken_);
  if (next == waiting_.end()) return std::nullopt;
  lastTaken_ = next->first;
  return Proposal{lastTaken_, std::move(next->second.command), next->second.deadline};
}

void Requests::onProposed(std::uint64_t sequence, base::Error error,
                          csp::RecvChannel<csp::Unit> termIsOver) {
  const csp::MutexLock lock(lock_);
  const auto request = waiting_.find(sequence);
  if (request == waiting_.end()) return;
  if (error == base::Errc::ProposalDropped || error == std::errc::no_buffer_space) {
    return finish(request, rejected("this replica is overloaded or has lost its leader"));
  }
  // The node may have taken the proposal just before its context ended.
  if (error) return finish(request, unknown(kNotAppliedInTime));
  request->second.termIsOver = std::move(termIsOver);
}

void Requests::onApplied(std::uint64_t sequence, std::string result) {
  const csp::MutexLock lock(lock_);
  const auto request = waiting_.find(sequence);
  if (request == waiting_.end()) return;
  finish(request, {.outcome = Outcome::Applied, .result = std::move(result)});
}

// All commands have the same timeout, so the oldest command expires first.
void Requests::expire(csp::TimePoint now) {
  const csp::MutexLock lock(lock_);
  while (!waiting_.empty() && waiting_.begin()->second.deadline <= now) {
    finish(waiting_.begin(), isOldestQueued()
                                 ? rejected("no leader has accepted the command in time")
                                 : unknown(kNotAppliedInTime));
  }
}

// Commands are proposed in order, so the oldest command has the oldest term.
void Requests::abandonEndedTerms() {
  const csp::MutexLock lock(lock_);
  while (!waiting_.empty() && isClosed(waiting_.begin()->second.termIsOver)) {
    finish(waiting_.begin(), unknown("the leader has changed"));
  }
}

void Requests::close(const std::string& reason) {
  const csp::MutexLock lock(lock_);
  if (closeReason_.empty()) closeReason_ = reason;
  while (!waiting_.empty()) {
    finish(waiting_.begin(), isOldestQueued() ? rejected(reason) : unknown(reason));
  }
}

std::string Requests::closeReason() const {
  const csp::MutexLock lock(lock_);
  return closeReason_;
}

void Requests::finish(Waiting::iterator request, Reply reply) {
  waiting_.extract(request).mapped().deliver(std::move(reply));
}

bool Requests::isOldestQueued() const {
  return waiting_.begin()->first > lastTaken_;
}

}  // namespace raftembed
