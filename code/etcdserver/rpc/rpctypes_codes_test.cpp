// The gRPC code of every error that a client can receive.
#include <gtest/gtest.h>

#include <tuple>
#include <utility>
#include <vector>

#include "auth/error.hpp"
#include "etcdserver/rpc/rpctypes.hpp"
#include "etcdserverpb/error.hpp"
#include "mvcc/error.hpp"

namespace etcdserver {
namespace {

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
      {base::Errc::ProposalDropped, Unavailable,
       "request timed out, possibly due to previous leader failure"},
      {base::Errc::Stopped, Unavailable, "server stopped"}};
  for (const auto& [why, code, text] : cases) {
    EXPECT_EQ(statusOf(why), (grpc::Status{code, "etcdserver: " + text})) << text;
  }
}

}  // namespace
}  // namespace etcdserver
