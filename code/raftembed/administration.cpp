// Checks and proposes membership changes. Tested by raftembed/administration_test.cpp.
#include "raftembed/administration.hpp"

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "raftembed/entry.hpp"
#include "raftembed/requests.hpp"

namespace raftembed {
namespace {

using base::text;
using raftpb::ConfChangeType;
using server::MemberInfo;
using server::Server;

std::optional<MemberInfo> findMember(const Server& server, const std::string& url) {
  for (const MemberInfo& member : server.members()) {
    if (std::ranges::count(member.peerUrls, url) > 0) return member;
  }
  return std::nullopt;
}

Reply notAMember(const std::string& url) {
  return rejected(text(url, " is not in the cluster; status() lists the replicas"));
}

Reply notTheLeader() {
  return rejected("this replica is not the leader; status() names the leader");
}

Reply replyAfterProposing(base::Error error) {
  if (!error) return {.outcome = Outcome::Applied};
  return unknown(text("the change was not confirmed: ", error.message(),
                      "; call readBarrier() and status() to see whether it was made"));
}

// Server::changeMembers proposes repeatedly, which is safe because the change names a
// member ID: every copy after the first has no effect.
Reply change(Server& server, const csp::Context& ctx, ConfChangeType type,
             const MemberInfo& member) {
  if (!server.keepsQuorum(type, member)) {
    return rejected(
        "the change would leave too few reachable voters for a quorum; start or remove "
        "the replicas that are down");
  }
  return replyAfterProposing(server.changeMembers(ctx, type, member));
}

}  // namespace

Reply readBarrier(Server& server, const csp::Context& ctx) {
  if (!server.linearizableReadNotify(ctx)) return {.outcome = Outcome::Applied};
  return rejected("this replica has not caught up with a leader in time; retry");
}

// The ID is random, because a URL may be added again but a removed ID must not be.
Reply addLearner(Server& server, const csp::Context& ctx, const std::string& url) {
  if (findMember(server, url)) return rejected(text(url, " is already in the cluster"));
  const MemberInfo learner{.id = randomId(), .peerUrls = {url}, .isLearner = true};
  if (!server.allows(ConfChangeType::ConfChangeAddLearnerNode, learner)) {
    return rejected("the cluster already has a learner; promote or remove it first");
  }
  return change(server, ctx, ConfChangeType::ConfChangeAddLearnerNode, learner);
}

Reply promote(Server& server, const csp::Context& ctx, const std::string& url) {
  const auto member = findMember(server, url);
  if (!member) return notAMember(url);
  if (!member->isLearner) return rejected(text(url, " is already a voter"));
  if (server.lead() != server.peer().id) return notTheLeader();
  if (!server.isReadyToPromote(member->id)) {
    return rejected(text(url, " has not caught up yet; retry when it has"));
  }
  return change(server, ctx, ConfChangeType::ConfChangeAddNode, *member);
}

// If the last voter does not know that the removal is committed, it waits forever for the
// vote of the removed replica. It must therefore lead, so that it is the first to know.
Reply remove(Server& server, const csp::Context& ctx, const std::string& url) {
  const auto member = findMember(server, url);
  if (!member) return notAMember(url);
  if (!server.allows(ConfChangeType::ConfChangeRemoveNode, *member)) {
    return rejected(text(url, " is the last voter; promote another replica first"));
  }
  const bool leavesOneVoter = !member->isLearner && statusOf(server).voters.size() == 2;
  const raft::NodeId self = server.peer().id;
  if (leavesOneVoter && (server.lead() != self || member->id == self)) {
    return rejected(
        "only two voters are left; transfer the leadership to the voter that stays, and "
        "call remove there");
  }
  return change(server, ctx, ConfChangeType::ConfChangeRemoveNode, *member);
}

Reply transferLeadership(Server& server, const csp::Context& ctx,
                         const std::string& url) {
  const auto member = findMember(server, url);
  if (!member) return notAMember(url);
  if (member->isLearner) return rejected(text(url, " is a learner; promote it first"));
  if (server.lead() == member->id) return {.outcome = Outcome::Applied};
  if (server.lead() != server.peer().id) return notTheLeader();
  return replyAfterProposing(server.moveLeader(ctx, member->id));
}

Status statusOf(const Server& server) {
  const raft::Status raft = server.status();
  Status status{.term = raft.hardState.term,
                .committed = raft.hardState.commit,
                .applied = raft.applied};
  for (const MemberInfo& member : server.members()) {
    for (const std::string& url : member.peerUrls) {
      (member.isLearner ? status.learners : status.voters).push_back(url);
      if (member.id == raft.softState.lead) status.leader = url;
    }
  }
  std::ranges::sort(status.voters);
  std::ranges::sort(status.learners);
  return status;
}

}  // namespace raftembed
