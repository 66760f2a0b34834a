// The proposer thread. Tested by etcdserver/services/write_pipeline_test.cpp.
#include "etcdserver/services/write_pipeline.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "etcdserver/rpc/deadline_groups.hpp"
#include "raftnet/deferred_wakeups.hpp"
#include "server/offer.hpp"

namespace etcdserver {
namespace {

// A new batch needs one write for every so many writes that are in flight.
constexpr std::size_t kInFlightPerNewWrite = 2;

void wakeThrough(const csp::Channel<csp::Unit>& channel) {
  csp::select(csp::send(channel, csp::Unit(), [] {}), csp::otherwise([] {}));
}

bool hasBeenClosed(const csp::RecvChannel<csp::Unit>& channel) {
  return csp::select(csp::recv(channel, [] { return true; }),
                     csp::otherwise([] { return false; }));
}

}  // namespace

WritePipeline::WritePipeline(server::Server& server, Prepare prepare,
                             csp::Duration pollInterval)
    : server_(server), prepare_(std::move(prepare)), pollInterval_(pollInterval) {}

WritePipeline::~WritePipeline() {
  csp::MutexLock lock(lock_);
  isStopping_ = true;
  lock.unlock();
  wakeThrough(work_);
  thread_.join();
}

void WritePipeline::add(Job job) {
  csp::MutexLock lock(lock_);
  waiting_.push_back(std::move(job));
  const bool isEnough = waiting_.size() == wakeAtWrites_;
  lock.unlock();
  if (isEnough) raftnet::DeferredWakeups::wakeSoon([work = work_] { wakeThrough(work); });
}

void WritePipeline::run() {
  bool isPollDue = false;
  while (true) {
    finishBatches();
    std::vector<Job> jobs = takeJobs(minBatchWrites(std::exchange(isPollDue, false)));
    if (!jobs.empty()) {
      serveByDeadline(std::move(jobs), std::bind_front(&WritePipeline::propose, this));
    } else if (isDone()) {
      return;
    } else {
      isPollDue = sleep();
    }
  }
}

std::size_t WritePipeline::minBatchWrites(bool isPollDue) const {
  if (inFlight_.size() >= kMaxBatchesInFlight) return SIZE_MAX;
  if (isPollDue) return 1;
  std::size_t writes = 0;
  for (const InFlight& each : inFlight_) writes += each.isOvertaken ? 0 : each.writes;
  return std::clamp<std::size_t>(writes / kInFlightPerNewWrite, 1, kMaxBatchWrites);
}

// Takes nothing if fewer than `minWrites` are waiting; add() then wakes the thread at
// that number.
std::vector<Job> WritePipeline::takeJobs(std::size_t minWrites) {
  const csp::MutexLock lock(lock_);
  wakeAtWrites_ = minWrites;
  std::vector<Job> jobs;
  if (waiting_.size() < minWrites) return jobs;
  std::size_t bytes = 0;
  while (!waiting_.empty() && jobs.size() < kMaxBatchWrites &&
         bytes < raftnet::kMaxBatchBytes) {
    bytes += waiting_.front().size();
    jobs.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  return jobs;
}

// The event loop takes no proposal while there is no leader. Between the offers, the
// thread frees the calls whose clients have left, and looks after the batches in flight.
void WritePipeline::propose(const csp::Context& ctx, std::vector<Job> jobs) {
  Batch batch = prepare_(ctx, std::move(jobs));
  if (batch.entries.empty()) return;
  const Error error = server::offerUntilTaken(
      [&] { return server::offerBriefly(ctx, server_, batch.entries, batch.isWanted); },
      [&] {
        batch.dropDeparted(batch);
        takeDepartedJobs();
        finishBatches();
        return !batch.entries.empty();
      });
  if (error) return batch.finish(error);
  const std::size_t writes = std::exchange(batch.entries, {}).size();
  inFlight_.push_back({std::move(batch), writes, *ctx.deadline(), server_.termIsOver()});
}

std::vector<Job> WritePipeline::takeDepartedJobs() {
  const auto isDeparted = [this](const Job& job) { return hasLeft(*job.call, server_); };
  const csp::MutexLock lock(lock_);
  return raftnet::extractJobs(waiting_, waiting_.begin(), isDeparted);
}

// These are the errors of server::submitAndWait. After each, the outcome is unknown.
Error WritePipeline::failureOf(const InFlight& proposal) const {
  if (hasBeenClosed(server_.done())) return base::Errc::Stopped;
  if (csp::Clock::now() >= proposal.deadline) return base::Errc::DeadlineExceeded;
  const bool isLost = hasBeenClosed(proposal.termIsOver) &&
                      server_.transferTimeLeft() == csp::Duration::zero();
  return isLost ? base::Errc::TimeoutDueToLeaderFail : Error();
}

// The newest applied batch is found first, so that a batch that is being applied right
// now is not mistaken for an overtaken one.
void WritePipeline::finishBatches() {
  const auto isApplied = [](const InFlight& each) {
    return each.batch.lastApplied.size() > 0;
  };
  const auto newest = std::find_if(inFlight_.rbegin(), inFlight_.rend(), isApplied);
  for (auto each = newest; each != inFlight_.rend(); ++each) each->isOvertaken = true;
  for (auto each = inFlight_.begin(); each != inFlight_.end();) {
    const Error error =
        isApplied(*each) ? base::Errc::TimeoutDueToLeaderFail : failureOf(*each);
    if (error) each->batch.finish(error);
    each = error ? inFlight_.erase(each) : each + 1;
  }
}

bool WritePipeline::isDone() {
  const csp::MutexLock lock(lock_);
  return isStopping_ && waiting_.empty() && inFlight_.empty();
}

// Waits for enough writes, for the batch that should be applied next, or for the next
// poll. Returns whether a poll is due.
bool WritePipeline::sleep() {
  if (!poll_ && !inFlight_.empty()) poll_ = csp::after(pollInterval_);
  const auto next = std::ranges::find(inFlight_, false, &InFlight::isOvertaken);
  const auto applied =
      next == inFlight_.end() ? csp::Channel<apply::Outcome>() : next->batch.lastApplied;
  const auto putBack = [&](apply::Outcome outcome) {
    applied.send(std::move(outcome));
    return false;
  };
  const bool isPollDue =
      csp::select(csp::recv(work_, [] { return false; }), csp::recv(applied, putBack),
                  csp::recv(poll_, [] { return true; }));
  if (isPollDue) poll_ = {};
  return isPollDue;
}

}  // namespace etcdserver
