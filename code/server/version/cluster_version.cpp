// Compares the versions that the peers report, to find the oldest one and to detect
// another kind of data. Tested by server/version/cluster_version_test.cpp.
#include "server/version/cluster_version.hpp"

#include <algorithm>

#include "rafthttp/version.hpp"
#include "server/storage/formats.hpp"
#if STAGE >= JOIN_ETCD
#include "server/membership/peer_version.hpp"
#endif

namespace server {

std::optional<std::string> decideClusterVersion(const std::vector<MemberInfo>& members,
                                                const rafthttp::Config& config) {
  std::string oldest = config.version;
  for (const std::string& version : askVersions(members, config)) {
    const auto theirs = rafthttp::versionOf(version);
    if (!theirs) return std::nullopt;
    if (*theirs < *rafthttp::versionOf(oldest)) oldest = version;
  }
  return oldest;
}

bool haveOtherData(const std::vector<MemberInfo>& members, const rafthttp::Config& config,
                   std::string_view data) {
  std::vector<std::string> versions = askVersions(members, config);
  std::erase(versions, "");
#if STAGE >= JOIN_ETCD
  if (data ==
      kRaftetcdSuffix) {  // raftetcd shares its data with etcd, but not with raftkv
    std::erase_if(versions, [](const std::string& version) {
      return version.find("+raft") == std::string::npos;
    });
  }
#endif
  const auto isOurs = [&](const std::string& version) {
    return version.find(data) != std::string::npos;  // a format suffix may follow
  };
  return !versions.empty() && std::ranges::none_of(versions, isOurs);
}

}  // namespace server
