// The Cluster service, and the other calls that concern members.
//
// server::Cluster decides whether a membership change is valid when the change is
// applied. The checks here give the client etcd's error text, and keep a change out of
// the log if it would leave the cluster without a quorum.
//
// etcd: server/etcdserver/api/v3rpc/member.go. Tested by
// etcdserver/services/membership_test.cpp.
#pragma once

#include "etcdserver/rpc/service.hpp"
#include "etcdserver/services/grpc_health.hpp"

namespace etcdserver {

/// Answers MemberAdd: assigns an ID to the new member and adds the member.
void answerMemberAdd(const Service& service, grpc::Call& call);

/// Answers MemberRemove. The removal is permanent.
void answerMemberRemove(const Service& service, grpc::Call& call);

/// Answers MemberUpdate, which replaces a member's peer URLs.
void answerMemberUpdate(const Service& service, grpc::Call& call);

/// Answers MemberPromote, which makes a learner a voter. Any voter can serve the call.
void answerMemberPromote(const Service& service, grpc::Call& call);

/// Answers MoveLeader, which transfers leadership. Only the leader can serve the call.
void answerMoveLeader(const Service& service, grpc::Call& call);

/// Rejects Downgrade, which raftetcd does not support. A version to which etcd would
/// not downgrade either gets etcd's error.
void answerDowngrade(const Service& service, grpc::Call& call);

/// Returns the error with which a learner rejects `request`, or nullopt if a learner may
/// serve it. A learner serves few methods, because it may be far behind the leader.
std::optional<grpc::Status> refusalOfLearner(const grpc::Request& request);

}  // namespace etcdserver
