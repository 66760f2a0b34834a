// Names the reason for a rejected membership change. Tested by
// server/server_members_test.cpp.
#include "server/membership/rejection.hpp"

#include <algorithm>
#include <string>

namespace server {
namespace {

class ChangeRejectionCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "membership"; }

  std::string message(int code) const override {
    switch (static_cast<ChangeRejection>(code)) {
      case ChangeRejection::MemberNotFound:
        return "member not found";
      case ChangeRejection::PeerUrlExists:
        return "Peer URLs already exists";
      case ChangeRejection::TooManyLearners:
        return "too many learner members in cluster";
      case ChangeRejection::LastVoter:
        return "re-configuration failed due to not enough started members";
#if STAGE >= JOIN_ETCD
      case ChangeRejection::UndecidedLearner:
        return "an etcd of an unknown release has updated a learner; start that etcd, "
               "or remove that learner and add it again";
#endif
    }
    return "unknown error " + std::to_string(code);
  }
};

}  // namespace

base::Error make_error_code(ChangeRejection reason) noexcept {
  static const ChangeRejectionCategory category;
  return {static_cast<int>(reason), category};
}

base::Error whyRejected(const std::vector<MemberInfo>& members,
                        raftpb::ConfChangeType type, const MemberInfo& changed) {
  using enum raftpb::ConfChangeType;
  if (type == ConfChangeRemoveNode) {
    const bool exists = std::ranges::count(members, changed.id, &MemberInfo::id) > 0;
    return exists ? ChangeRejection::LastVoter : ChangeRejection::MemberNotFound;
  }
  for (const MemberInfo& other : members) {
    const auto shared = std::ranges::find_first_of(other.peerUrls, changed.peerUrls);
    if (other.id == changed.id || shared == other.peerUrls.end()) continue;
    return ChangeRejection::PeerUrlExists;
  }
  return type == ConfChangeAddLearnerNode ? ChangeRejection::TooManyLearners
                                          : ChangeRejection::MemberNotFound;
}

}  // namespace server
