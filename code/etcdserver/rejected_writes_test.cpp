// Tests which calls a member rejects while its data is deleted.
#include <gtest/gtest.h>

#include "etcdserver/testing/solo_member_test.hpp"
#include "etcdserver/v3_server.hpp"
#include "etcdserverpb/maintenance.hpp"
#include "raftdaemon/admin_api.hpp"

namespace etcdserver {
namespace {

using namespace test;

TEST(V3Dispatch, RejectsOnlyTheWritesOfClientsWhileTheDataIsDeleted) {
  csp::Atomic<bool> isDeleted = true;
  SoloMember member;
  member.service.isDataDeleted = [&] { return isDeleted.load(); };
  SoloPart<V3Server> v3(member);
  const auto dispatch = [&](const RecordingPtr& client) {
    v3.take(recordedCall(client));
    return client->status();
  };
  const auto statusFor = [&](const char* method, const auto& request) {
    return dispatch(recordingOf(pb::marshal(request), method));
  };
  const Status rejected{Code::DataLoss, raftdaemon::kDataDeleted};
  const pb::RequestOp put{putOf("a", "1")};
  const pb::RequestOp get{pb::RangeRequest{"a"}};

  for (const char* method :
       {kPut, kDeleteRange, kCompact, kLeaseGrant, kLeaseRevoke, kLock, kUnlock,
        kCampaign, kAuthEnable, kAuthDisable, kUserAdd, kUserDelete, kUserChangePassword,
        kUserGrantRole, kUserRevokeRole, kRoleAdd, kRoleDelete, kRoleGrantPermission,
        kRoleRevokePermission}) {
    EXPECT_EQ(statusFor(method, pb::EmptyRequest()), rejected) << method;
  }
  EXPECT_EQ(statusFor(kTxn, txnOf({}, {get}, {{txnOf({}, {put})}})), rejected);
  EXPECT_EQ(statusFor(kAlarm, pb::AlarmRequest{pb::AlarmAction::Deactivate}), rejected);
  EXPECT_EQ(member.service.revision(), 1);

  for (const char* method : {kAlarm, kStatus, kMemberList, kLeaseLeases, kAuthStatus}) {
    EXPECT_EQ(statusFor(method, pb::EmptyRequest()), Status()) << method;
  }
  for (const char* method : {kAuthenticate, kUserList, kRoleGet, kMemberRemove}) {
    EXPECT_NE(statusFor(method, pb::EmptyRequest()), rejected) << method;
  }
  EXPECT_EQ(statusFor(kRange, pb::RangeRequest{"a"}), Status());
  EXPECT_EQ(statusFor(kTxn, txnOf({}, {{txnOf({}, {get})}})), Status());
  const RecordingPtr own = recordingOf(pb::marshal(txnOf({}, {put})), kTxn);
  own->request.credentials.isMember = true;  // as when a lock's waiter has left
  EXPECT_EQ(dispatch(own), Status());

  isDeleted = false;
  EXPECT_EQ(statusFor(kPut, putOf("a", "2")), Status());
}

}  // namespace
}  // namespace etcdserver
