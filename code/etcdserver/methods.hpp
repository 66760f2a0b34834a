// The methods of etcd's API that are served, by their paths.
//
// etcd: api/etcdserverpb/rpc.proto.
#pragma once

namespace etcdserver {

/// Reads.
inline constexpr const char* kRange = "/etcdserverpb.KV/Range";
/// Writes.
inline constexpr const char* kPut = "/etcdserverpb.KV/Put";
/// Deletes.
inline constexpr const char* kDeleteRange = "/etcdserverpb.KV/DeleteRange";
/// If, then, else.
inline constexpr const char* kTxn = "/etcdserverpb.KV/Txn";
/// Gives up the past.
inline constexpr const char* kCompact = "/etcdserverpb.KV/Compact";
/// Lists, raises, ends.
inline constexpr const char* kAlarm = "/etcdserverpb.Maintenance/Alarm";
/// Of one member.
inline constexpr const char* kStatus = "/etcdserverpb.Maintenance/Status";
/// Of its records.
inline constexpr const char* kHashKV = "/etcdserverpb.Maintenance/HashKV";
/// Frees memory.
inline constexpr const char* kDefragment = "/etcdserverpb.Maintenance/Defragment";
/// Its database file.
inline constexpr const char* kSnapshot = "/etcdserverpb.Maintenance/Snapshot";
/// Who the members are.
inline constexpr const char* kMemberList = "/etcdserverpb.Cluster/MemberList";
#if STAGE >= LEASE
/// One more.
inline constexpr const char* kMemberAdd = "/etcdserverpb.Cluster/MemberAdd";
/// One less.
inline constexpr const char* kMemberRemove = "/etcdserverpb.Cluster/MemberRemove";
/// One has moved.
inline constexpr const char* kMemberUpdate = "/etcdserverpb.Cluster/MemberUpdate";
/// A learner is to vote.
inline constexpr const char* kMemberPromote = "/etcdserverpb.Cluster/MemberPromote";
/// Another is to lead.
inline constexpr const char* kMoveLeader = "/etcdserverpb.Maintenance/MoveLeader";
/// Is refused.
inline constexpr const char* kDowngrade = "/etcdserverpb.Maintenance/Downgrade";
/// A lease begins.
inline constexpr const char* kLeaseGrant = "/etcdserverpb.Lease/LeaseGrant";
/// It ends.
inline constexpr const char* kLeaseRevoke = "/etcdserverpb.Lease/LeaseRevoke";
/// A stream of renewals.
inline constexpr const char* kLeaseKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";
/// What is left of it.
inline constexpr const char* kLeaseTimeToLive = "/etcdserverpb.Lease/LeaseTimeToLive";
/// All of them.
inline constexpr const char* kLeaseLeases = "/etcdserverpb.Lease/LeaseLeases";
/// gRPC's own question whether anybody is there.
inline constexpr const char* kHealthCheck = "/grpc.health.v1.Health/Check";
#endif

#if STAGE >= WATCH
/// A read whose answer comes in pieces.
inline constexpr const char* kRangeStream = "/etcdserverpb.KV/RangeStream";
/// A stream of watchers, and of their events.
inline constexpr const char* kWatch = "/etcdserverpb.Watch/Watch";
/// Waits for a lock.
inline constexpr const char* kLock = "/v3lockpb.Lock/Lock";
/// Gives it back.
inline constexpr const char* kUnlock = "/v3lockpb.Lock/Unlock";
/// Waits until a client is the first.
inline constexpr const char* kCampaign = "/v3electionpb.Election/Campaign";
/// The first one says something else.
inline constexpr const char* kProclaim = "/v3electionpb.Election/Proclaim";
/// Who is the first?
inline constexpr const char* kLeader = "/v3electionpb.Election/Leader";
/// The same at each change.
inline constexpr const char* kObserve = "/v3electionpb.Election/Observe";
/// The first one goes.
inline constexpr const char* kResign = "/v3electionpb.Election/Resign";

#endif
}  // namespace etcdserver
