// The table of etcd's fixes by release, and the queries and warnings that use it. Tested
// by etcdserver/peers/etcd_differences_test.cpp.
#include "server/version/etcd_fixes.hpp"

#include <algorithm>
#include <array>
#include <climits>
#include <cstddef>

#include "base/text.hpp"

namespace server {
namespace {

constexpr int kNever = INT_MAX;

struct FixRow {
  EtcdFix fix;
  std::array<int, 4> sincePatch;  // in 3.4, 3.5, 3.6 and 3.7
  const char* request = nullptr;  // for the warning, if the fix has one
};

constexpr FixRow kFixes[] = {
    {EtcdFix::RangeInWrite,
     {kNever, kNever, kNever, 0},
     "a transaction that writes and also reads at an invalid revision"},
    {EtcdFix::NestedPutNeedsSpace,
     {kNever, 33, 14, 1},
     "a put in a nested transaction under the NOSPACE alarm"},
    {EtcdFix::PermissionRange, {25, 8, 0, 0}, "a permission with an empty key range"},
    {EtcdFix::NestedPermissions,
     {42, 28, 9, 0},
     "a nested transaction whose user lacks a permission"},
    {EtcdFix::TxnPutPermissions,
     {44, 30, 11, 0},
     "a transaction whose user lacks the permission for a put's prev_kv or lease"},
    {EtcdFix::PermissionChecks, {kNever, kNever, kNever, 0}},
    {EtcdFix::LongPassword, {28, 10, 0, 0}, "a password of more than 72 bytes"},
    {EtcdFix::HashedPassword, {kNever, 0, 0, 0}},
    {EtcdFix::RootRevokes, {27, 10, 0, 0}},
    {EtcdFix::UntypedAlarm, {kNever, 0, 0, 0}},
    {EtcdFix::Alarms,
     {kNever, kNever, 0, 0},
     "a write after both NOSPACE and CORRUPT were raised, and before both are disarmed,"},
    {EtcdFix::LearnerUpdate, {kNever, 31, 12, 0}, "an update of a learner's peer URLs"},
    {EtcdFix::SocketPaths, {kNever, 13, 0, 0}},
};

const FixRow& rowOf(EtcdFix fix) {
  return *std::ranges::find(kFixes, fix, &FixRow::fix);
}

}  // namespace

bool hasFix(const Release& etcd, EtcdFix fix) {
  if (etcd.version < kOldestEtcd) return false;
  if (etcd.version > kNewestEtcd) return true;
  const auto column = static_cast<std::size_t>(etcd.version.minor - kOldestEtcd.minor);
  return etcd.patch >= rowOf(fix).sincePatch.at(column);
}

bool someEtcdLacks(const Versions& versions, EtcdFix fix) {
  return std::ranges::any_of(versions.etcds(),
                             [fix](const auto& etcd) { return !hasFix(etcd, fix); });
}

bool possibleEtcdLacks(const Versions& versions, EtcdFix fix) {
  return someEtcdLacks(versions, fix) ||
         (versions.isRecorded() && !hasFix({versions.cluster}, fix));
}

std::string releasesWith(EtcdFix fix) {
  std::string releases;
  int minor = kOldestEtcd.minor;
  for (const int patch : rowOf(fix).sincePatch) {
    const Release first{{3, minor++}, patch};
    if (patch != kNever) releases += (releases.empty() ? "" : " or ") + toString(first);
  }
  return releases;
}

std::vector<std::string> warningsAbout(const Release& etcd) {
  std::vector<std::string> warnings;
  for (const FixRow& row : kFixes) {
    if (row.request == nullptr || hasFix(etcd, row.fix)) continue;
    warnings.push_back(base::text("members can diverge if a client sends ", row.request,
                                  " to etcd ", toString(etcd),
                                  "; to prevent that, upgrade to at least ",
                                  releasesWith(row.fix)));
  }
  if (!hasFix(etcd, EtcdFix::PermissionChecks)) {
    warnings.push_back(base::text(
        "etcd ", toString(etcd),
        " checks permissions differently from raftetcd, so with authentication on, "
        "members can diverge at requests that clients send to that etcd; to prevent "
        "that, upgrade to etcd 3.7.5"));
  }
  return warnings;
}

}  // namespace server
