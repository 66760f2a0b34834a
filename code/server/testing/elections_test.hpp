// Elections that a test decides, for members with Options::hasElectionTimer switched off.
// In each function, `up` maps the ID of a running member to a pointer to its `server`.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "csp/eventually_test.hpp"
#include "server/server.hpp"

namespace server::test {

// Returns the member that leads the highest term, or kNone.
raft::NodeId currentLeader(const auto& up) {
  std::pair<raft::Term, raft::NodeId> newest;
  for (const auto& [id, member] : up) {
    const raft::Status status = member->server->status();
    const bool leads = status.softState.lead == id;
    newest = std::max(newest, {status.hardState.term, leads ? id : raft::kNone});
  }
  return newest.second;
}

// Returns the leader. It waits for a leadership transfer, but starts no election.
raft::NodeId awaitLeader(const auto& up) {
  raft::NodeId lead = raft::kNone;
  EXPECT_TRUE(csp::eventually([&] { return (lead = currentLeader(up)) != raft::kNone; }))
      << "no member leads; call elect() after the leader has stopped";
  return lead;
}

// Waits until each member has acknowledged the leader's whole log, and until
// `position(status)` has reached the end of that log.
void awaitFollowers(const auto& up, auto position) {
  EXPECT_TRUE(csp::eventually([&] {
    const raft::NodeId lead = currentLeader(up);
    if (lead == raft::kNone) return false;
    Server& leader = *up.at(lead)->server;
    const raft::Status status = leader.status();
    const auto& progress = status.progress;
    const raft::Index last = leader.log().lastIndex();
    const Result<raft::Term> term = leader.log().term(last);
    if (!term || *term != status.hardState.term) return false;  // no entry of its own yet
    return std::ranges::all_of(up, [&](const auto& each) {
      const auto& [id, member] = each;
      return progress.contains(id) && progress.at(id).match() >= last &&
             leader.isActive(id) && position(member->server->status()) >= last;
    });
  }));
}

// Waits until each member has applied the leader's whole log. Call it before a leadership
// transfer, which a member ignores while it has a membership change to apply.
void awaitApplied(const auto& up) {
  awaitFollowers(up, [](const raft::Status& status) { return status.applied; });
}

// Makes each member a follower without a leader. The term is new, so that a heartbeat
// that is still in flight cannot restore the old leader.
void deposeLeader(const auto& up) {
  // A member adopts the term, and then has no leader to which to forward the request.
  raftpb::Message m{.type = raftpb::MessageType::MsgTransferLeader, .from = 99};
  for (const auto& [id, member] : up) {
    m.term = std::max(m.term, member->server->status().hardState.term + 1);
  }
  for (const auto& each : up) {
    Server& server = *each.second->server;
    m.to = each.first;
    EXPECT_FALSE(server.process({}, m));
    EXPECT_TRUE(
        csp::eventually([&] { return server.status().hardState.term >= m.term; }));
  }
}

// Returns the voter with the most up-to-date log. The lowest ID wins a tie.
raft::NodeId bestCandidate(const auto& up) {
  const auto rank = [](const auto& each) {
    const Server& server = *each.second->server;
    const raft::Index last = server.log().lastIndex();
    const Result<raft::Term> term = server.log().term(last);
    const bool mayWin = term && !server.status().config.learners.contains(each.first);
    return std::pair(mayWin ? *term : 0, last);
  };
  return std::ranges::max_element(up, {}, rank)->first;
}

// Ends the current term and lets only `wanted` campaign, or bestCandidate() for kNone.
// Returns the winner once all members follow it. The transport may drop a vote while it
// reconnects, so the campaign is repeated as Raft's timer would repeat it.
raft::NodeId holdElection(const auto& up, raft::NodeId wanted) {
  deposeLeader(up);
  csp::Duration timeout = std::chrono::milliseconds(20);
  csp::TimePoint next = csp::Clock::now();
  EXPECT_TRUE(csp::eventually([&] {
    if (currentLeader(up) != raft::kNone) return true;
    if (csp::Clock::now() < next) return false;
    const raft::NodeId id = wanted != raft::kNone ? wanted : bestCandidate(up);
    EXPECT_FALSE(up.at(id)->server->campaign({}));
    next = csp::fromNow(timeout *= 2);
    return false;
  })) << "a candidate needs a running quorum and an up-to-date log";
  awaitFollowers(up, [](const raft::Status& status) { return status.hardState.commit; });
  return awaitLeader(up);
}

}  // namespace server::test
