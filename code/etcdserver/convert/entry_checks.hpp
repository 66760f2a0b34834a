// Decides whether the program that receives a converted log can apply an entry of it.
//
// Tested by etcdserver/convert/conversion_test.cpp.
#pragma once

#include <string>

#include "base/error.hpp"
#include "etcdserver/convert/problem.hpp"
#include "rafthttp/version.hpp"
#include "raftpb/message.hpp"

namespace etcdserver::convert {

/// Describes data that raftetcd does not support, such as keys of etcd's v2 API. `where`
/// says where in the source the data is.
Problem unsupported(const std::string& where, base::Error why);

/// Rejects an entry that raftetcd cannot decode, or that writes a key of etcd's v2 API.
/// `path` is the name of the source.
MaybeProblem checkForRaftetcd(const raftpb::Entry& entry, const std::string& path);

/// Rejects an entry that an etcd at the cluster version `cluster` would not apply as
/// raftetcd does. The entry must have passed checkForRaftetcd. `path` names the source.
MaybeProblem checkForEtcd(const raftpb::Entry& entry, rafthttp::Version cluster,
                          const std::string& path);

}  // namespace etcdserver::convert
