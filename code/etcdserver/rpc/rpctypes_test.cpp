// Tests the status codes and texts of errors.
#include "etcdserver/rpc/rpctypes.hpp"

#include <gtest/gtest.h>

#include <tuple>
#include <utility>
#include <vector>

#include "etcdserverpb/error.hpp"
#include "mvcc/error.hpp"
#include "rafthttp/error.hpp"
#if STAGE >= PLANTED_BUGS
#include "auth/error.hpp"
#endif

namespace etcdserver {
namespace {

using grpc::Code;
using grpc::Status;

// INV-API-1
TEST(Rpctypes, UnknownOutcomeMapsToUnavailable) {
  for (const auto why : {base::Errc::DeadlineExceeded, base::Errc::TimeoutDueToLeaderFail,
                         base::Errc::Stopped}) {
    EXPECT_EQ(statusOf(why).code, Code::Unavailable);
  }
}

TEST(Rpctypes, ErrorsHaveEtcdsCodesAndTexts) {
  using etcdserverpb::Errc;
  EXPECT_EQ(statusOf(base::Errc::ProposalDropped),
            (Status{Code::Unknown, "raft proposal dropped"}));
  EXPECT_EQ(statusOf(mvcc::Errc::Compacted),
            (Status{Code::OutOfRange,
                    "etcdserver: mvcc: required revision has been compacted"}));
  EXPECT_EQ(
      statusOf(Errc::NoSpace),
      (Status{Code::ResourceExhausted, "etcdserver: mvcc: database space exceeded"}));
  EXPECT_EQ(statusOf(Errc::EmptyKey),
            (Status{Code::InvalidArgument, "etcdserver: key is not provided"}));
  EXPECT_EQ(statusOf(Errc::LeaseNotFound).code, Code::NotFound);
  EXPECT_EQ(statusOf(base::Errc::UnexpectedEof).code, Code::Internal);
}

TEST(Rpctypes, RemovedMemberIsNotFound) {
  EXPECT_EQ(statusOf(rafthttp::Errc::MemberRemoved),
            (Status{Code::NotFound, "etcdserver: member not found"}));
}

#if STAGE >= PLANTED_BUGS
// The gRPC code of every error that a client can receive.

TEST(RpctypesCodes, OfRejectedRequestsAreEtcdsAndKeepTheTextOfTheError) {
  using enum grpc::Code;
  using Auth = auth::Errc;
  using Kv = etcdserverpb::Errc;
  const std::pair<grpc::Code, std::vector<base::Error>> cases[] = {
      {NotFound, {Kv::LeaseNotFound}},
      {OutOfRange, {Kv::LeaseTtlTooLarge}},
      {DataLoss, {Kv::Corrupt}},
      {Unavailable, {Kv::NoLeader}},
      {PermissionDenied, {Auth::PermissionDenied}},
      {Unauthenticated, {Auth::InvalidAuthToken}},
      {Unknown, {Auth::NoPasswordUser}},
      {InvalidArgument,
       {Kv::TooManyOps, Kv::DuplicateKey, Kv::RequestTooLarge, Auth::UserEmpty,
        Auth::RoleEmpty, Auth::AuthFailed, Auth::PermissionNotGiven,
        Auth::InvalidAuthMgmt, Auth::AuthOldRevision}},
      {FailedPrecondition, {Kv::LeaseExists, Auth::UserNotFound, Auth::AuthNotEnabled}}};
  for (const auto& [code, errors] : cases) {
    for (const base::Error why : errors) {
      EXPECT_EQ(statusOf(why), (grpc::Status{code, why.message()})) << why.message();
    }
  }
}

TEST(RpctypesCodes, OfErrorsFromLowerLayersComeWithEtcdsTexts) {
  using enum grpc::Code;
  const std::tuple<base::Error, grpc::Code, std::string> cases[] = {
      {mvcc::Errc::FutureRev, OutOfRange, "mvcc: required revision is a future revision"},
      {std::make_error_code(std::errc::no_buffer_space), ResourceExhausted,
       "too many requests"},
      {base::Errc::DeadlineExceeded, Unavailable, "request timed out"},
      {base::Errc::TimeoutDueToLeaderFail, Unavailable,
       "request timed out, possibly due to previous leader failure"},
      {base::Errc::Stopped, Unavailable, "server stopped"}};
  for (const auto& [why, code, text] : cases) {
    EXPECT_EQ(statusOf(why), (grpc::Status{code, "etcdserver: " + text})) << text;
  }
}
#endif

}  // namespace
}  // namespace etcdserver
