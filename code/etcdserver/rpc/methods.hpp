// The gRPC paths of the methods of etcd's API that raftetcd serves.
//
// etcd: api/etcdserverpb/rpc.proto.
#pragma once

#include <string_view>

#include "grpc/slots.hpp"

namespace etcdserver {

/// Returns how long the calls of a gRPC method last.
grpc::CallKind kindOf(std::string_view method);

/// The method that reads a key or a range of keys.
inline constexpr const char* kRange = "/etcdserverpb.KV/Range";
/// The method that writes a key.
inline constexpr const char* kPut = "/etcdserverpb.KV/Put";
/// The method that deletes a key or a range of keys.
inline constexpr const char* kDeleteRange = "/etcdserverpb.KV/DeleteRange";
/// The method that runs a transaction.
inline constexpr const char* kTxn = "/etcdserverpb.KV/Txn";
/// The method that discards the history before a revision.
inline constexpr const char* kCompact = "/etcdserverpb.KV/Compact";
/// The method that lists, raises or clears alarms.
inline constexpr const char* kAlarm = "/etcdserverpb.Maintenance/Alarm";
/// The method that returns the status of one member.
inline constexpr const char* kStatus = "/etcdserverpb.Maintenance/Status";
/// The method that returns the hash of one member's records.
inline constexpr const char* kHashKV = "/etcdserverpb.Maintenance/HashKV";
/// The method that returns the hash of one member's whole database.
inline constexpr const char* kHash = "/etcdserverpb.Maintenance/Hash";
/// The method that exchanges a user's name and password for a token.
inline constexpr const char* kAuthenticate = "/etcdserverpb.Auth/Authenticate";
/// The method that returns whether authentication is on.
inline constexpr const char* kAuthStatus = "/etcdserverpb.Auth/AuthStatus";
/// The method that returns free memory to the operating system.
inline constexpr const char* kDefragment = "/etcdserverpb.Maintenance/Defragment";
/// The method that streams a member's database file.
inline constexpr const char* kSnapshot = "/etcdserverpb.Maintenance/Snapshot";
/// The method that lists the members.
inline constexpr const char* kMemberList = "/etcdserverpb.Cluster/MemberList";
#if STAGE >= LEASE
/// The method that adds a member.
inline constexpr const char* kMemberAdd = "/etcdserverpb.Cluster/MemberAdd";
/// The method that removes a member.
inline constexpr const char* kMemberRemove = "/etcdserverpb.Cluster/MemberRemove";
/// The method that changes a member's peer URLs.
inline constexpr const char* kMemberUpdate = "/etcdserverpb.Cluster/MemberUpdate";
/// The method that promotes a learner to a voter.
inline constexpr const char* kMemberPromote = "/etcdserverpb.Cluster/MemberPromote";
/// The method that transfers leadership to another member.
inline constexpr const char* kMoveLeader = "/etcdserverpb.Maintenance/MoveLeader";
/// The method that downgrades the cluster, which raftetcd always rejects.
inline constexpr const char* kDowngrade = "/etcdserverpb.Maintenance/Downgrade";
/// The method that creates a lease.
inline constexpr const char* kLeaseGrant = "/etcdserverpb.Lease/LeaseGrant";
/// The method that revokes a lease and deletes its keys.
inline constexpr const char* kLeaseRevoke = "/etcdserverpb.Lease/LeaseRevoke";
/// The streaming method that renews leases.
inline constexpr const char* kLeaseKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";
/// The method that returns the remaining TTL of a lease.
inline constexpr const char* kLeaseTimeToLive = "/etcdserverpb.Lease/LeaseTimeToLive";
/// The method that lists all leases.
inline constexpr const char* kLeaseLeases = "/etcdserverpb.Lease/LeaseLeases";
/// The standard health check method of gRPC.
inline constexpr const char* kHealthCheck = "/grpc.health.v1.Health/Check";
/// The method of gRPC that returns the health of all services.
inline constexpr const char* kHealthList = "/grpc.health.v1.Health/List";
/// The method of gRPC that streams the health of a service.
inline constexpr const char* kHealthWatch = "/grpc.health.v1.Health/Watch";

/// Returns whether a client of `method` may send any number of requests, including none.
inline bool hasRequestStream(std::string_view method) {
  return method == kLeaseKeepAlive || method.starts_with("/etcdserverpb.Watch/");
}
#endif

#if STAGE >= WATCH
/// The method that reads a range and streams the result in chunks.
inline constexpr const char* kRangeStream = "/etcdserverpb.KV/RangeStream";
/// The streaming method that creates watchers and delivers their events.
inline constexpr const char* kWatch = "/etcdserverpb.Watch/Watch";
/// The method that waits for a lock and acquires it.
inline constexpr const char* kLock = "/v3lockpb.Lock/Lock";
/// The method that releases a lock.
inline constexpr const char* kUnlock = "/v3lockpb.Lock/Unlock";
/// The method that waits until the client leads an election.
inline constexpr const char* kCampaign = "/v3electionpb.Election/Campaign";
/// The method with which the leader of an election publishes a new value.
inline constexpr const char* kProclaim = "/v3electionpb.Election/Proclaim";
/// The method that returns the current leader of an election.
inline constexpr const char* kLeader = "/v3electionpb.Election/Leader";
/// The method that streams each change of an election's leader or its value.
inline constexpr const char* kObserve = "/v3electionpb.Election/Observe";
/// The method with which the leader of an election resigns.
inline constexpr const char* kResign = "/v3electionpb.Election/Resign";

#endif
#if STAGE >= AUTH
/// The method that turns authentication on.
inline constexpr const char* kAuthEnable = "/etcdserverpb.Auth/AuthEnable";
/// The method that turns authentication off.
inline constexpr const char* kAuthDisable = "/etcdserverpb.Auth/AuthDisable";
/// The method that adds a user.
inline constexpr const char* kUserAdd = "/etcdserverpb.Auth/UserAdd";
/// The method that returns the roles of a user.
inline constexpr const char* kUserGet = "/etcdserverpb.Auth/UserGet";
/// The method that lists the users.
inline constexpr const char* kUserList = "/etcdserverpb.Auth/UserList";
/// The method that deletes a user.
inline constexpr const char* kUserDelete = "/etcdserverpb.Auth/UserDelete";
/// The method that replaces the password of a user.
inline constexpr const char* kUserChangePassword =
    "/etcdserverpb.Auth/UserChangePassword";
/// The method that gives a role to a user.
inline constexpr const char* kUserGrantRole = "/etcdserverpb.Auth/UserGrantRole";
/// The method that takes a role from a user.
inline constexpr const char* kUserRevokeRole = "/etcdserverpb.Auth/UserRevokeRole";
/// The method that adds a role.
inline constexpr const char* kRoleAdd = "/etcdserverpb.Auth/RoleAdd";
/// The method that returns the permissions of a role.
inline constexpr const char* kRoleGet = "/etcdserverpb.Auth/RoleGet";
/// The method that lists the roles.
inline constexpr const char* kRoleList = "/etcdserverpb.Auth/RoleList";
/// The method that deletes a role.
inline constexpr const char* kRoleDelete = "/etcdserverpb.Auth/RoleDelete";
/// The method that gives a permission to a role.
inline constexpr const char* kRoleGrantPermission =
    "/etcdserverpb.Auth/RoleGrantPermission";
/// The method that takes a permission from a role.
inline constexpr const char* kRoleRevokePermission =
    "/etcdserverpb.Auth/RoleRevokePermission";

#endif
}  // namespace etcdserver
