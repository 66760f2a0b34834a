// Runs a witness: it publishes its attributes and transfers the leadership to another
// member when it can. Tested by server/witness_test.cpp.
#include "server/witness.hpp"

#include <algorithm>
#include <sstream>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "server/driver/request_ids.hpp"
#include "server/membership/attributes.hpp"

namespace server {

namespace {

constexpr std::chrono::seconds kPatience{1};

}  // namespace

bool isReplaceable(const raft::Status& leader) {
  return std::ranges::any_of(leader.progress, [&](const auto& each) {
    const auto& [id, progress] = each;
    return id != leader.id && !progress.isLearner() &&
           progress.match() >= leader.hardState.commit;
  });
}

void Witness::apply(const raftpb::Entry& entry) {
  const csp::MutexLock lock(lock_);
  if (!proposal_.empty() && entry.data == proposal_) isKnown_ = true;
}

// The proposal must suit the oldest version, because a member that cannot read an entry
// stops, and stops again at every restart.
std::string Witness::proposalOf(const Server& server, MemberInfo self) {
  const csp::MutexLock lock(lock_);
  if (!proposal_.empty()) return proposal_;  // it was lost, or is not applied yet
  const auto version = version_.known();
  if (!version) return {};
  self.id = server.peer().id;
  return proposal_ = attributesOf(self, RequestIds(self.id).next(), *version);
}

void logPromotionCommand(const Server& server) {
  const raft::NodeId self = server.status().id;
  for (const MemberInfo& member : server.members()) {
    if (member.id != self || !member.isLearner) continue;
    server.peer().logger(raft::Level::Info,
                         base::text("this learner has caught up; to make it a voter, "
                                    "run: etcdctl member promote ",
                                    raft::hex(self)));
  }
}

void Witness::work(Server& server, const std::string& name,
                   const std::string& clientUrls) {
  MemberInfo self{.name = name};
  std::istringstream list(clientUrls);
  for (std::string url; std::getline(list, url, ',');) self.clientUrls.push_back(url);
  const auto isKnown = [&] {
    const csp::MutexLock lock(lock_);
    return isKnown_;
  };
  bool hasAsked = false;
  const auto look = [&] {
    if (isReplaceable(server.status())) server.tryTransferLeadershipOnShutdown();
    if (isKnown()) {
      if (!std::exchange(hasAsked, true)) logPromotionCommand(server);
      return true;
    }
    const auto proposal = proposalOf(server, self);
    const csp::Cancellable soon = csp::withTimeout({}, kPatience);
    if (!proposal.empty()) std::ignore = server.propose(soon.context, proposal);
    return true;
  };
  csp::Thread others([&] { version_.follow(server); });
  while (csp::select(csp::recv(csp::after(kPatience), look),
                     csp::recv(server.done(), [] { return false; }))) {
  }
  others.join();
}

}  // namespace server
