// The messages of the transport's errors. Tested by rafthttp/handler_test.cpp.
#include "rafthttp/error.hpp"

#include <string>

namespace rafthttp {
namespace {

class RaftHttpCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "rafthttp"; }

  std::string message(int code) const override {
    switch (static_cast<Errc>(code)) {
      case Errc::IncompatibleVersion:
        return "incompatible version";
      case Errc::ClusterIdMismatch:
        return "cluster ID mismatch";
      case Errc::MemberRemoved:
        return "the member has been permanently removed from the cluster";
      case Errc::MemberNotFound:
        return "member not found";
      case Errc::ExceedSizeLimit:
        return "rafthttp: error limit exceeded";
      case Errc::UnknownFrame:
        return "failed to parse type in msgappv2 stream";
      case Errc::Unreachable:
        return "no connection to the peer";
      case Errc::UnexpectedStatus:
        return "unexpected http status";
      case Errc::CertificateRefused:
        return "the peer rejected this member's certificate: its address or common name "
               "is not allowed";
    }
    return "unknown error " + std::to_string(code);
  }
};

}  // namespace

Error make_error_code(Errc code) noexcept {
  static const RaftHttpCategory category;
  return {static_cast<int>(code), category};
}

}  // namespace rafthttp
