// Splits a batch of calls into groups that can share one deadline.
//
// A batch waits once for all of its calls, but each call's time limit runs from its own
// arrival. A call that was held up for a long time must not make the others time out, and
// a new call must not keep an old one waiting for much longer than its limit.
//
// Tested by etcdserver/services/keys_test.cpp.
#pragma once

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// A call may time out this much later than its own deadline, but never earlier.
inline constexpr std::chrono::milliseconds kMaxDeadlineDelay{500};

/// Calls `serve(context, jobs)` for each group, oldest first. The context has the
/// deadline of the group's newest call. Normally the whole batch is one group.
template <class Serve>
void serveByDeadline(std::vector<Job> jobs, Serve serve) {
  const auto arrival = [](const Job& job) { return job.call->request().came; };
  if (!std::ranges::is_sorted(jobs, {}, arrival))
    std::ranges::stable_sort(jobs, {}, arrival);
  for (auto first = jobs.begin(); first != jobs.end();) {
    const csp::TimePoint latest = arrival(*first) + kMaxDeadlineDelay;
    const auto end = std::ranges::upper_bound(first, jobs.end(), latest, {}, arrival);
    std::vector<Job> group(std::make_move_iterator(first), std::make_move_iterator(end));
    const Deadline deadline(*group.back().call);
    serve(deadline.ctx, std::move(group));
    first = end;
  }
}

}  // namespace etcdserver
