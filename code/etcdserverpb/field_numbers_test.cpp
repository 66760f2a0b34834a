// Compares each field table with the field numbers and names in etcd's .proto files. A
// round trip cannot find a missing or wrong row, because both directions use that row.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "etcdserverpb/auth_responses.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/concurrency.hpp"
#include "etcdserverpb/downgrade.hpp"
#include "etcdserverpb/lease_calls.hpp"
#include "etcdserverpb/raft_internal.hpp"
#include "etcdserverpb/watch.hpp"

namespace etcdserverpb {
namespace {

struct FieldLister {
  void operator()(int number, const char* name, const auto& /*member*/) const {
    *list += (list->empty() ? "" : ", ") + std::to_string(number) + " " + name;
  }

  std::string* list;
};

// Returns the rows of a message's field table in the form "1 key, 2 value".
template <class Message>
std::string fieldsOf() {
  std::string list;
  Message message;
  visitFields(message, FieldLister{&list});
  return list;
}

struct FieldTableCase {
  std::string actual;
  const char* expected;
};

void expectFields(const std::vector<FieldTableCase>& cases) {
  for (const auto& [actual, expected] : cases) EXPECT_EQ(actual, expected);
}

TEST(FieldNumbers, OfTheKvServiceAreEtcds) {
  expectFields({
      {fieldsOf<KeyValue>(),
       "1 key, 2 create_revision, 3 mod_revision, 4 version, 5 value, 6 lease"},
      {fieldsOf<ResponseHeader>(), "1 cluster_id, 2 member_id, 3 revision, 4 raft_term"},
      {fieldsOf<RangeRequest>(),
       "1 key, 2 range_end, 3 limit, 4 revision, 5 sort_order, 6 sort_target, "
       "7 serializable, 8 keys_only, 9 count_only, 10 min_mod_revision, "
       "11 max_mod_revision, 12 min_create_revision, 13 max_create_revision"},
      {fieldsOf<RangeResponse>(), "1 header, 2 kvs, 3 more, 4 count"},
      {fieldsOf<PutRequest>(),
       "1 key, 2 value, 3 lease, 4 prev_kv, 5 ignore_value, 6 ignore_lease"},
      {fieldsOf<PutResponse>(), "1 header, 2 prev_kv"},
      {fieldsOf<DeleteRangeRequest>(), "1 key, 2 range_end, 3 prev_kv"},
      {fieldsOf<DeleteRangeResponse>(), "1 header, 2 deleted, 3 prev_kvs"},
      {fieldsOf<CompactionRequest>(), "1 revision, 2 physical"},
      {fieldsOf<CompactionResponse>(), "1 header"},
      {fieldsOf<Compare>(),
       "1 result, 2 target, 3 key, 4 version, 5 create_revision, 6 mod_revision, "
       "7 value, 8 lease, 64 range_end"},
      {fieldsOf<TxnRequest>(), "1 compare, 2 success, 3 failure"},
      {fieldsOf<TxnResponse>(), "1 header, 2 succeeded, 3 responses"},
      {fieldsOf<RequestOp>(),
       "1 request_range, 2 request_put, 3 request_delete_range, 4 request_txn"},
      {fieldsOf<ResponseOp>(),
       "1 response_range, 2 response_put, 3 response_delete_range, 4 response_txn"},
  });
}

TEST(FieldNumbers, OfTheWatchServiceAreEtcds) {
  expectFields({
      {fieldsOf<Event>(), "1 type, 2 kv, 3 prev_kv"},
      {fieldsOf<WatchCreateRequest>(),
       "1 key, 2 range_end, 3 start_revision, 4 progress_notify, 5 filters, 6 prev_kv, "
       "7 watch_id, 8 fragment"},
      {fieldsOf<WatchCancelRequest>(), "1 watch_id"},
      {fieldsOf<WatchRequest>(),
       "1 create_request, 2 cancel_request, 3 progress_request"},
      {fieldsOf<WatchResponse>(),
       "1 header, 2 watch_id, 3 created, 4 canceled, 5 compact_revision, "
       "6 cancel_reason, 7 fragment, 11 events"},
  });
}

TEST(FieldNumbers, OfTheLeaseServiceAreEtcds) {
  expectFields({
      {fieldsOf<LeaseGrantRequest>(), "1 TTL, 2 ID"},
      {fieldsOf<LeaseGrantResponse>(), "1 header, 2 ID, 3 TTL"},
      {fieldsOf<LeaseRevokeRequest>(), "1 ID"},
      {fieldsOf<LeaseRevokeResponse>(), "1 header"},
      {fieldsOf<LeaseCheckpoint>(), "1 ID, 2 remaining_TTL"},
      {fieldsOf<LeaseCheckpointRequest>(), "1 checkpoints"},
      {fieldsOf<LeaseKeepAliveRequest>(), "1 ID"},
      {fieldsOf<LeaseKeepAliveResponse>(), "1 header, 2 ID, 3 TTL"},
      {fieldsOf<LeaseTimeToLiveRequest>(), "1 ID, 2 keys"},
      {fieldsOf<LeaseTimeToLiveResponse>(),
       "1 header, 2 ID, 3 TTL, 4 grantedTTL, 5 keys"},
      {fieldsOf<LeaseStatus>(), "1 ID"},
      {fieldsOf<LeaseLeasesResponse>(), "1 header, 2 leases"},
  });
}

TEST(FieldNumbers, OfTheClusterAndMaintenanceServicesAreEtcds) {
  expectFields({
      {fieldsOf<Member>(), "1 ID, 2 name, 3 peerURLs, 4 clientURLs, 5 isLearner"},
      {fieldsOf<MemberAddRequest>(), "1 peerURLs, 2 isLearner"},
      {fieldsOf<MemberAddResponse>(), "1 header, 2 member, 3 members"},
      {fieldsOf<MemberRequest>(), "1 ID, 2 peerURLs"},
      {fieldsOf<MemberListRequest>(), "1 linearizable"},
      {fieldsOf<MemberListResponse>(), "1 header, 2 members"},
      {fieldsOf<MoveLeaderRequest>(), "1 targetID"},
      {fieldsOf<EmptyResponse>(), "1 header"},
      {fieldsOf<AlarmRequest>(), "1 action, 2 memberID, 3 alarm"},
      {fieldsOf<AlarmMember>(), "1 memberID, 2 alarm"},
      {fieldsOf<AlarmResponse>(), "1 header, 2 alarms"},
      {fieldsOf<DowngradeRequest>(), "1 action, 2 version"},
      {fieldsOf<DowngradeResponse>(), "1 header, 2 version"},
      {fieldsOf<DowngradeInfo>(), "1 enabled, 2 targetVersion"},
      {fieldsOf<StatusResponse>(),
       "1 header, 2 version, 3 dbSize, 4 leader, 5 raftIndex, 6 raftTerm, "
       "7 raftAppliedIndex, 8 errors, 9 dbSizeInUse, 10 isLearner, 11 storageVersion, "
       "12 dbSizeQuota, 13 downgradeInfo"},
      {fieldsOf<HashKVRequest>(), "1 revision"},
      {fieldsOf<HashKVResponse>(),
       "1 header, 2 hash, 3 compact_revision, 4 hash_revision"},
      {fieldsOf<DefragmentResponse>(), "1 header"},
      {fieldsOf<SnapshotResponse>(), "2 remaining_bytes, 3 blob, 4 version"},
  });
}

TEST(FieldNumbers, OfTheLockAndElectionServicesAreEtcds) {
  expectFields({
      {fieldsOf<LockRequest>(), "1 name, 2 lease"},
      {fieldsOf<LockResponse>(), "1 header, 2 key"},
      {fieldsOf<UnlockRequest>(), "1 key"},
      {fieldsOf<CampaignRequest>(), "1 name, 2 lease, 3 value"},
      {fieldsOf<CampaignResponse>(), "1 header, 2 leader"},
      {fieldsOf<LeaderKey>(), "1 name, 2 key, 3 rev, 4 lease"},
      {fieldsOf<LeaderRequest>(), "1 name"},
      {fieldsOf<LeaderResponse>(), "1 header, 2 kv"},
      {fieldsOf<ProclaimRequest>(), "1 leader, 2 value"},
  });
}

TEST(FieldNumbers, OfTheAuthServiceAreEtcds) {
  expectFields({
      {fieldsOf<UserAddOptions>(), "1 no_password"},
      {fieldsOf<User>(), "1 name, 2 password, 3 roles, 4 options"},
      {fieldsOf<Permission>(), "1 permType, 2 key, 3 range_end"},
      {fieldsOf<Role>(), "1 name, 2 keyPermission"},
      {fieldsOf<AuthenticateRequest>(), "1 name, 2 password"},
      {fieldsOf<AuthUserAddRequest>(), "1 name, 2 password, 3 options, 4 hashedPassword"},
      {fieldsOf<AuthUserDeleteRequest>(), "1 name"},
      {fieldsOf<AuthUserGetRequest>(), "1 name"},
      {fieldsOf<AuthUserChangePasswordRequest>(), "1 name, 2 password, 3 hashedPassword"},
      {fieldsOf<AuthUserGrantRoleRequest>(), "1 user, 2 role"},
      {fieldsOf<AuthUserRevokeRoleRequest>(), "1 name, 2 role"},
      {fieldsOf<AuthRoleAddRequest>(), "1 name"},
      {fieldsOf<AuthRoleDeleteRequest>(), "1 role"},
      {fieldsOf<AuthRoleGetRequest>(), "1 role"},
      {fieldsOf<AuthRoleGrantPermissionRequest>(), "1 name, 2 perm"},
      {fieldsOf<AuthRoleRevokePermissionRequest>(), "1 role, 2 key, 3 range_end"},
      {fieldsOf<AuthStatusResponse>(), "1 header, 2 enabled, 3 authRevision"},
      {fieldsOf<AuthChangeResponse>(), "1 header"},
      {fieldsOf<AuthenticateResponse>(), "1 header, 2 token"},
      {fieldsOf<AuthUserGetResponse>(), "1 header, 2 roles"},
      {fieldsOf<AuthUserListResponse>(), "1 header, 2 users"},
      {fieldsOf<AuthRoleGetResponse>(), "1 header, 2 perm"},
      {fieldsOf<AuthRoleListResponse>(), "1 header, 2 roles"},
  });
}

TEST(FieldNumbers, OfALogEntryAreEtcds) {
  expectFields({
      {fieldsOf<RequestHeader>(), "1 ID, 2 username, 3 auth_revision"},
      {fieldsOf<InternalAuthenticateRequest>(), "1 name, 2 password, 3 simple_token"},
      {fieldsOf<InternalRaftRequest>(),
       "1 ID, 3 range, 4 put, 5 delete_range, 6 txn, 7 compaction, 8 lease_grant, "
       "9 lease_revoke, 10 alarm, 11 lease_checkpoint, 100 header, 1000 auth_enable, "
       "1011 auth_disable, 1012 authenticate, 1013 auth_status, 1100 auth_user_add, "
       "1101 auth_user_delete, 1102 auth_user_get, 1103 auth_user_change_password, "
       "1104 auth_user_grant_role, 1105 auth_user_revoke_role, 1106 auth_user_list, "
       "1107 auth_role_list, 1200 auth_role_add, 1201 auth_role_delete, "
       "1202 auth_role_get, 1203 auth_role_grant_permission, "
       "1204 auth_role_revoke_permission, 1300 cluster_version_set, "
       "1301 cluster_member_attr_set, 1302 downgrade_info_set, "
       "9900 downgrade_version_test"},
  });
}

}  // namespace
}  // namespace etcdserverpb
