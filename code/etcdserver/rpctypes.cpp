// Tested by etcdserver/rpctypes_test.cpp.
#include "etcdserver/rpctypes.hpp"

#include <system_error>

#include "etcdserverpb/error.hpp"
#include "mvcc/error.hpp"
#include "rafthttp/error.hpp"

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
    default:
      return Code::InvalidArgument;
  }
}

}  // namespace

grpc::Status statusOf(base::Error why) {
  if (why.category() == make_error_code(Errc::NoSpace).category()) {
    return {codeOf(static_cast<Errc>(why.value())), why.message()};
  }
  if (why == mvcc::Errc::Compacted || why == mvcc::Errc::FutureRev) {
    return {Code::OutOfRange, "etcdserver: " + why.message()};
  }
  if (why == std::errc::no_buffer_space) {
    return {Code::ResourceExhausted, "etcdserver: too many requests"};
  }
  if (why == rafthttp::Errc::MemberRemoved) {
    return {Code::NotFound, "etcdserver: member not found"};
  }
  if (why == base::Errc::DeadlineExceeded) {
    return {Code::Unavailable, "etcdserver: request timed out"};
  }
  if (why == base::Errc::ProposalDropped) {
    return {Code::Unavailable,
            "etcdserver: request timed out, possibly due to previous leader failure"};
  }
  if (why == base::Errc::Stopped)
    return {Code::Unavailable, "etcdserver: server stopped"};
  return {Code::Internal, "grpc: error unmarshalling request: " + why.message()};
}

}  // namespace etcdserver
