// A model of etcd's issue 17506, in which a leader that was demoted during a
// LeaseTimeToLive request reported a TTL of 292 years. The model keeps the two variables
// that the race needs, and its clock stands still.
//
// In etcd: server/etcdserver/v3_server.go and server/lease/lessor.go.
// Tested by explore/lease_model_test.cpp.
#pragma once

#include <cstdint>
#include <optional>

#include "base/check.hpp"
#include "csp/machine.hpp"

namespace explore {

using Seconds = std::int64_t;  ///< A lease's remaining time to live (TTL).

constexpr Seconds kGrantedTtl = 100;         ///< The TTL that a leader reports.
constexpr Seconds kForever = 9'223'372'036;  ///< The TTL of a lease on a follower.

/// One member with one lease. Any thread may call any function. The parameters are the
/// types of the two shared variables.
template <class Flag = csp::Atomic<bool>, class Ttl = csp::Atomic<Seconds>>
class LeaseModel {
 public:
  /// Makes the member a follower, whose leases never expire.
  void demote() {
    isLeader_ = false;
    remaining_ = kForever;
  }

  /// Makes the member the leader again, and restarts the lease.
  void promote() {
    isLeader_ = true;
    remaining_ = kGrantedTtl;
  }

  /// Returns the TTL as etcd did before the fix, or nothing on a follower.
  std::optional<Seconds> naiveTimeToLive(void (*failpoint)() = [] {}) const {
    if (!isLeader_) return std::nullopt;
    failpoint();
    return remaining_;
  }

  /// Returns the TTL as etcd does since the fix, or nothing if the client must retry.
  std::optional<Seconds> timeToLive() const {
    if (!isLeader_) return std::nullopt;
    const Seconds ttl = remaining_;
    if (remaining_ == kForever) return std::nullopt;
    return ttl;
  }

 private:
  Flag isLeader_{true};
  Ttl remaining_{kGrantedTtl};
};

/// Selects the handler, and whether the member wins the next election.
enum class Variant { Naive, Fixed, Reelected };

/// A program for the explorer: handles one request while another thread demotes the
/// member.
template <Variant kVariant, class Model = LeaseModel<>>
void requestDuringDemotion() {
  Model model;
  csp::Thread readyLoop([&] {
    model.demote();
    if (kVariant == Variant::Reelected) model.promote();
  });
  const std::optional<Seconds> ttl =
      kVariant == Variant::Naive ? model.naiveTimeToLive() : model.timeToLive();
  readyLoop.join();
  RAFT_CHECK(ttl.value_or(0) <= kGrantedTtl, "the TTL is at most the granted TTL");
}

}  // namespace explore
