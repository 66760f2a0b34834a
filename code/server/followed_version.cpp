// Polls the peers of a guest in an etcd cluster for their oldest version. Tested by
// server/followed_version_test.cpp.
#include "server/followed_version.hpp"

#include "csp/select.hpp"
#include "csp/timer.hpp"

namespace server {
namespace {

constexpr std::chrono::seconds kFirst{1};
constexpr std::chrono::seconds kInterval{4};  // the same interval as in etcd's leader

}  // namespace

std::string FollowedVersion::said() const {
  return known().value_or(std::string(rafthttp::kMinClusterVersion));
}

std::optional<std::string> FollowedVersion::known() const {
  const csp::MutexLock lock(lock_);
  return known_;
}

void FollowedVersion::ask(const std::vector<MemberInfo>& members,
                          rafthttp::Config config) {
  if (members.size() < 2) return;  // the peers are not known yet
  config.version = kNewestHost;
  const auto version = decideClusterVersion(members, config);
  if (!version) return;
  const csp::MutexLock lock(lock_);  // only now, because a peer may respond slowly
  known_ = version->substr(0, version->find_first_of("-+"));  // drop the peer's suffix
}

void FollowedVersion::follow(const Server& server) {
  const auto again = [] { return true; };
  const auto stop = [] { return false; };
  do {
    ask(server.members(), server.peer());
  } while (csp::select(csp::recv(csp::after(known() ? kInterval : kFirst), again),
                       csp::recv(server.done(), stop)));
}

}  // namespace server
