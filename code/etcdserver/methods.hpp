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

}  // namespace etcdserver
