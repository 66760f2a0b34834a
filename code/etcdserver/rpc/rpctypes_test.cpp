// Tests of the status codes and texts of errors.
#include "etcdserver/rpc/rpctypes.hpp"

#include <gtest/gtest.h>

#include "etcdserverpb/error.hpp"
#include "mvcc/error.hpp"
#include "rafthttp/error.hpp"

namespace etcdserver {
namespace {

using grpc::Code;
using grpc::Status;

// INV-API-1
TEST(Rpctypes, UnknownOutcomeMapsToUnavailable) {
  for (const auto why :
       {base::Errc::DeadlineExceeded, base::Errc::ProposalDropped, base::Errc::Stopped}) {
    EXPECT_EQ(statusOf(why).code, Code::Unavailable);
  }
}

TEST(Rpctypes, ErrorsHaveEtcdsCodesAndTexts) {
  using etcdserverpb::Errc;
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

}  // namespace
}  // namespace etcdserver
