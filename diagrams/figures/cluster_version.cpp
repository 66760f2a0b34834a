// Records the cluster version while raftetcds replace three etcds, under our rule and
// under the naive rule.
#include <vector>

#include "recording.hpp"
#include "server/version/naive_versions.hpp"
#include "server/version/versions.hpp"

namespace {

using figures::Json;
using rafthttp::Version;
using server::PeerProgram;
using server::PeerVersion;

constexpr int kMembers = 3;
constexpr int kLastStep = kMembers + 1;

// Steps 1 to 3 each replace an etcd. The last step brings in the next version of etcd.
std::vector<PeerVersion> membersAt(int step, int minor) {
  std::vector<PeerVersion> members;
  for (int i = 0; i < kMembers; ++i) {
    members.push_back(i < step ? PeerVersion{PeerProgram::Raftetcd, {server::kOwnVersion}}
                               : PeerVersion{PeerProgram::Etcd, {{3, minor}}});
  }
  if (step == kLastStep) members.back() = {PeerProgram::Etcd, {{3, minor + 1}}};
  return members;
}

// From step 1 on, the first member is a raftetcd and leads.
template <class Rule>
Json outcomeOf(Rule rule, int lastStep, int minor) {
  const Version original{3, minor};
  Version cluster = original;
  for (int step = 1; step <= lastStep; ++step) {
    server::Versions known{.cluster = cluster};
    for (const PeerVersion& member : membersAt(step, minor)) {
      known.peers.push_back({.reported = member});
    }
    known.peers.erase(known.peers.begin());
    cluster = rule(known).value_or(cluster);
  }
  return Json::object({{"minor", cluster.minor}, {"canReturn", cluster <= original}});
}

Json stateAt(int step, int minor) {
  std::vector<Json> members;
  for (const auto& [program, release] : membersAt(step, minor)) {
    members.push_back(Json::object(
        {{"isEtcd", program == PeerProgram::Etcd}, {"minor", release.version.minor}}));
  }
  const auto ours = [](const auto& known) { return known.nextClusterVersion(); };
  return Json::object({{"members", members},
                       {"naive", outcomeOf(server::naiveClusterVersion, step, minor)},
                       {"ours", outcomeOf(ours, step, minor)}});
}

}  // namespace

int main() {
  figures::record({{"step", figures::fromTo(0, kLastStep), 3}, {"minor", {4, 5, 6}, 4}},
                  Json::object({}),
                  [](const figures::Position& at) { return stateAt(at[0], at[1]); });
}
