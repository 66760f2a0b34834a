// Chooses the gRPC status code and text for each error. Tested by
// etcdserver/rpc/rpctypes_test.cpp.
#include "etcdserver/rpc/rpctypes.hpp"

#include <system_error>

#if STAGE >= AUTH
#include "auth/error.hpp"
#endif
#include "etcdserverpb/error.hpp"
#include "mvcc/error.hpp"
#include "rafthttp/error.hpp"
#include "server/membership/rejection.hpp"

namespace etcdserver {
namespace {

using etcdserverpb::Errc;
using grpc::Code;

Code codeOf(Errc refusal) {
  switch (refusal) {
    case Errc::LeaseNotFound:
      return Code::NotFound;
    case Errc::LeaseExists:
      return Code::FailedPrecondition;
    case Errc::LeaseTtlTooLarge:
      return Code::OutOfRange;
    case Errc::NoSpace:
      return Code::ResourceExhausted;
    case Errc::Corrupt:
      return Code::DataLoss;
    case Errc::NoLeader:
      return Code::Unavailable;
#if STAGE >= JOIN_ETCD
    case Errc::InvalidUtf8:
      return Code::Internal;  // like every request that cannot be decoded
#endif
    default:
      return Code::InvalidArgument;
  }
}

#if STAGE >= AUTH
Code codeOf(auth::Errc refusal) {
  switch (refusal) {
    case auth::Errc::PermissionDenied:
      return Code::PermissionDenied;
    case auth::Errc::InvalidAuthToken:
      return Code::Unauthenticated;
    case auth::Errc::NoPasswordUser:
      return Code::Unknown;
    case auth::Errc::UserEmpty:
    case auth::Errc::RoleEmpty:
    case auth::Errc::AuthFailed:
    case auth::Errc::PermissionNotGiven:
    case auth::Errc::InvalidAuthMgmt:
    case auth::Errc::AuthOldRevision:
      return Code::InvalidArgument;
    default:
      return Code::FailedPrecondition;
  }
}

#endif
}  // namespace

grpc::Status statusOf(base::Error why) {
#if STAGE >= AUTH
  if (why.category() == make_error_code(auth::Errc::AuthFailed).category()) {
    return {codeOf(static_cast<auth::Errc>(why.value())), why.message()};
  }
#endif
  if (why.category() == make_error_code(Errc::NoSpace).category()) {
    return {codeOf(static_cast<Errc>(why.value())), why.message()};
  }
  if (why == mvcc::Errc::Compacted || why == mvcc::Errc::FutureRev) {
    return {Code::OutOfRange, "etcdserver: " + why.message()};
  }
  if (why == std::errc::no_buffer_space) {
    return {Code::ResourceExhausted, "etcdserver: too many requests"};
  }
  const base::Error notFound = server::ChangeRejection::MemberNotFound;
  if (why == notFound || why == rafthttp::Errc::MemberRemoved) {
    return {Code::NotFound, "etcdserver: member not found"};
  }
  if (why.category() == notFound.category()) {
    return {Code::FailedPrecondition, "etcdserver: " + why.message()};
  }
  if (why == base::Errc::ProposalDropped) return {Code::Unknown, why.message()};
  if (why == base::Errc::Canceled) return {Code::Canceled, why.message()};
  if (why == base::Errc::DeadlineExceeded) {
    return {Code::Unavailable, "etcdserver: request timed out"};
  }
  if (why == base::Errc::TimeoutDueToLeaderFail) {
    return {Code::Unavailable, "etcdserver: " + why.message()};
  }
  if (why == base::Errc::Stopped)
    return {Code::Unavailable, "etcdserver: server stopped"};
  return {Code::Internal, "grpc: error unmarshalling request: " + why.message()};
}

}  // namespace etcdserver
