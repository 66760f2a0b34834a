// Decides whether etcd can parse a peer URL. An etcd panics when it applies a membership
// change with a URL that it cannot parse, and again at every start.
//
// etcd: NewURLs in client/pkg/types/urls.go. Tested by server/version/etcd_urls_test.cpp.
#pragma once

#include <string>
#include <vector>

#include "server/version/versions.hpp"

namespace server {

/// Returns whether every etcd that could be a member at `versions` parses all of `urls`.
/// The answer is meaningful only for URLs that rafthttp::isValidUrl accepts.
bool etcdParsesUrls(const std::vector<std::string>& urls, const Versions& versions);

}  // namespace server
