// The rules that etcd has corrected, and the first releases that have each correction.
//
// Tested by etcdserver/peers/etcd_differences_test.cpp.
#pragma once

#include <string>
#include <vector>

#include "server/storage/application.hpp"
#include "server/version/versions.hpp"

namespace server {

/// Returns whether the release `etcd` has `fix`.
bool hasFix(const Release& etcd, EtcdFix fix);

/// Returns whether a member is, or may be, an etcd that lacks `fix`.
bool someEtcdLacks(const Versions& versions, EtcdFix fix);

/// Like someEtcdLacks(), but also counts the etcds that could join at the cluster version
/// and replay the log.
bool possibleEtcdLacks(const Versions& versions, EtcdFix fix);

/// Returns the first releases that have `fix`, as in "3.6.14 or 3.7.1".
std::string releasesWith(EtcdFix fix);

/// Returns a warning for each fix whose absence from `etcd` can make members diverge.
std::vector<std::string> warningsAbout(const Release& etcd);

}  // namespace server
