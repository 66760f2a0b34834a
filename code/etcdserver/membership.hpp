// The service Cluster, and what else operators ask about the members.
//
// All of it is decided by server::Cluster when the change is applied. What is checked
// here gives a client the reason in etcd's words, and keeps a change out of the log that
// would leave no majority.
//
// etcd: server/etcdserver/api/v3rpc/member.go. Tested by etcdserver/membership_test.cpp.
#pragma once

#include "etcdserver/service.hpp"

namespace etcdserver {

void answerMemberAdd(const Service& service, grpc::Call& call);      ///< gives it an id
void answerMemberRemove(const Service& service, grpc::Call& call);   ///< for ever
void answerMemberUpdate(const Service& service, grpc::Call& call);   ///< its peer URLs
void answerMemberPromote(const Service& service, grpc::Call& call);  ///< at any member
void answerMoveLeader(const Service& service, grpc::Call& call);     ///< at the leader
void answerDowngrade(const Service& service, grpc::Call& call);      ///< with a refusal
void answerHealthCheck(const Service& service, grpc::Call& call);    ///< we serve

/// What a learner says to this, which may be far behind; nothing, if it serves it.
std::optional<grpc::Status> refusalOfLearner(const grpc::Request& request);

}  // namespace etcdserver
