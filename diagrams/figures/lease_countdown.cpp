// Records the remaining time of a lease that is never renewed, on three members whose
// leader changes at a fixed interval, with and without checkpoints.
#include <map>
#include <variant>
#include <vector>

#include "lease/trio_test.hpp"
#include "recording.hpp"

namespace {

namespace pb = etcdserverpb;
using figures::Json;

constexpr lease::Id kLease = 7;
constexpr std::int64_t kTtlSeconds = 12 * std::int64_t{60};
constexpr int kMinutes = 24;  // the length of a run
constexpr lease::Millis kMinute = 60'000;

class Run {
 public:
  // A `changeEvery` of 0 keeps the first leader.
  Run(int changeEvery, bool usesCheckpoints) : usesCheckpoints_(usesCheckpoints) {
    trio_.elect(leader_, 0);
    trio_.propose(leader_, {pb::LeaseGrantRequest{kTtlSeconds, kLease}});
    trio_.decide(leader_, {});
    secondsAtStart_ = remainingSeconds();
    while (exists() && minute_ < kMinutes) {
      noteStoredTimes();
      ++minute_;
      const std::int64_t seconds = remainingSeconds();
      runRound();
      const bool isLast = !exists() || minute_ == kMinutes;
      const bool changes = changeEvery > 0 && minute_ % changeEvery == 0;
      if (isLast || changes) endTerm(seconds);
      if (!isLast && changes) changeLeader();
    }
  }

  Json state() const {
    return Json::object({{"terms", terms_},
                         {"stored", stored_},
                         {"checkpoints", checkpoints_},
                         {"isRevoked", !exists()}});
  }

 private:
  bool exists() const { return trio_.members.at(leader_).state.leases.contains(kLease); }

  // timeToLive rounds a whole number of seconds down, so ask 1 ms before the minute.
  std::int64_t remainingSeconds() const {
    const lease::Trio::Member& member = trio_.members.at(leader_);
    return member.lessor.timeToLive(member.state.leases, {kLease}, now() - 1).ttl;
  }

  lease::Millis now() const { return minute_ * kMinute; }

  // Notes each member's replicated time for the lease, whenever that time changes.
  void noteStoredTimes() {
    for (const auto& [id, member] : trio_.members) {
      const apply::Lease& lease = member.state.leases.at(kLease);
      const std::int64_t seconds =
          lease.remainingTtl > 0 ? lease.remainingTtl : lease.ttl;
      if (std::exchange(lastStored_[id], seconds) == seconds) continue;
      stored_[id - 1].push_back(Json::object({{"from", minute_}, {"seconds", seconds}}));
    }
  }

  // The round runs 1 ms after the minute, when a deadline on the minute has passed. Our
  // server always proposes checkpoints, so a run without them discards the requests.
  void runRound() {
    std::vector<pb::Request> requests = trio_.decide(leader_, {.began = now() + 1});
    const auto isCheckpoint = [](const pb::Request& request) {
      return std::holds_alternative<pb::LeaseCheckpointRequest>(request);
    };
    if (!usesCheckpoints_) std::erase_if(requests, isCheckpoint);
    for (const pb::Request& request : requests) {
      if (isCheckpoint(request)) checkpoints_.push_back(minute_);
    }
    if (!requests.empty()) trio_.propose(leader_, requests);
  }

  void endTerm(std::int64_t seconds) {
    terms_.push_back(Json::object({{"leader", leader_},
                                   {"from", termStart_},
                                   {"to", minute_},
                                   {"seconds", std::vector{secondsAtStart_, seconds}}}));
  }

  void changeLeader() {
    trio_.members.at(leader_).lessor.demote();
    leader_ = leader_ % trio_.members.size() + 1;
    trio_.elect(leader_, now());
    termStart_ = minute_;
    secondsAtStart_ = remainingSeconds();
  }

  bool usesCheckpoints_;
  lease::Trio trio_;
  raft::NodeId leader_ = 1;
  int minute_ = 0;
  int termStart_ = 0;
  std::int64_t secondsAtStart_ = 0;
  std::map<raft::NodeId, std::int64_t> lastStored_;

  std::vector<Json> terms_;
  std::vector<std::vector<Json>> stored_{trio_.members.size()};  // for each member
  std::vector<int> checkpoints_;                                 // their minutes
};

}  // namespace

int main() {
  std::vector<int> intervals = figures::fromTo(3, 11);
  intervals.push_back(0);
  figures::record(
      {{"interval", intervals, 8}, {"checkpoints", {0, 1}, 1}},
      Json::object({{"ttlSeconds", kTtlSeconds}, {"minutes", kMinutes}}),
      [](const figures::Position& at) { return Run(at[0], at[1] == 1).state(); });
}
