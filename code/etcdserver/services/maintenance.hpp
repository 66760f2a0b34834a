// The Maintenance service: operators' requests to one member. Each function may block.
//
// etcd: server/etcdserver/api/v3rpc/maintenance.go and member.go. Tested by
// etcdserver/services/maintenance_test.cpp.
#pragma once

#include "etcdserver/rpc/service.hpp"
#include "etcdserverpb/maintenance.hpp"

namespace etcdserver {

/// Answers Status with this member's version, database size, Raft state and alarms.
void answerStatus(const Service& service, grpc::Call& call);

/// Answers MemberList, after a ReadIndex round if the request is linearizable.
void answerMemberList(const Service& service, grpc::Call& call);

/// Converts a member's description to the message that clients receive.
pb::Member memberOf(const server::MemberInfo& member);

/// Waits for a compaction in progress, and returns free memory to the operating system.
/// Our database file has no free pages to remove.
void answerDefragment(const Service& service, grpc::Call& call);

/// Streams the current database file in chunks, followed by its SHA-256 checksum. The
/// function uses no disk space and little memory.
void answerSnapshot(const Service& service, grpc::Call& call);

}  // namespace etcdserver
