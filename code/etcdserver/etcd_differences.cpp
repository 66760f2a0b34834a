// Tested by etcdserver/etcd_differences_test.cpp.
#include "etcdserver/etcd_differences.hpp"

#include <algorithm>
#include <array>
#include <climits>
#include <cstddef>
#include <variant>

#include "apply/etcd34.hpp"
#include "apply/txn.hpp"
#include "base/text.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;

constexpr int kNeverFixed = INT_MAX;

struct FixRow {
  EtcdFix fix;
  std::array<int, 4> sincePatch;  // in 3.4, 3.5, 3.6 and 3.7
  const char* request;
};

constexpr std::array<FixRow, 5> kFixes = {{
    {EtcdFix::RangeInWrite,
     {kNeverFixed, kNeverFixed, kNeverFixed, 0},
     "a transaction that writes and also reads at an invalid revision"},
    {EtcdFix::NestedPutNeedsSpace,
     {kNeverFixed, 33, 14, 1},
     "a put in a nested transaction under the NOSPACE alarm"},
    {EtcdFix::PermissionRange, {25, 8, 0, 0}, "a permission with an empty key range"},
    {EtcdFix::NestedPermissions,
     {42, 28, 9, 0},
     "a nested transaction whose user lacks a permission"},
    {EtcdFix::TxnPutPermissions,
     {44, 30, 11, 0},
     "a transaction whose user lacks the permission for a put's prev_kv or lease"},
}};

std::string releasesWith(const FixRow& row) {
  std::string releases;
  int minor = server::kOldestEtcd.minor;
  for (const int patch : row.sincePatch) {
    const server::Release first{{3, minor++}, patch};
    if (patch != kNeverFixed)
      releases += (releases.empty() ? "" : " or ") + toString(first);
  }
  return releases;
}

const FixRow& rowOf(EtcdFix fix) {
  return *std::ranges::find(kFixes, fix, &FixRow::fix);
}

std::string rejection(EtcdFix fix, const char* requestAndRemedy) {
  return base::text("an etcd in this cluster could diverge at ", requestAndRemedy,
                    ", or upgrade every etcd to at least ", releasesWith(rowOf(fix)));
}

template <class Predicate>
bool hasStep(const pb::TxnRequest& r, const Predicate& matches) {
  return std::ranges::any_of(r.success, matches) ||
         std::ranges::any_of(r.failure, matches);
}

bool hasWrite(const pb::TxnRequest& r) {
  return hasStep(r, [](const pb::RequestOp& step) {
    if (const auto* inner = std::get_if<pb::TxnRequest>(&step.request)) {
      return hasWrite(*inner);
    }
    return !std::holds_alternative<pb::RangeRequest>(step.request);
  });
}

bool readsAtRevision(const pb::RequestOp& step) {
  const auto* range = std::get_if<pb::RangeRequest>(&step.request);
  return range != nullptr && range->revision != 0;
}

bool isNestedTxn(const pb::RequestOp& step) {
  return std::holds_alternative<pb::TxnRequest>(step.request);
}

bool isPutWithExtras(const pb::RequestOp& step) {
  const auto* put = std::get_if<pb::PutRequest>(&step.request);
  return put != nullptr && (put->prevKv || put->lease != 0);
}

struct HasReversedRange {
  bool operator()(const pb::TxnRequest& r) const {
    return std::ranges::any_of(r.compare, *this) ||
           hasStep(r, [this](auto& step) { return std::visit(*this, step.request); });
  }
  template <class Other>
  bool operator()([[maybe_unused]] const Other& r) const {
    if constexpr (requires { r.rangeEnd; }) {
      return !r.rangeEnd.empty() && r.rangeEnd != std::string(1, '\0') &&
             r.rangeEnd < r.key;
    }
    return false;
  }
};

}  // namespace

bool hasFix(const server::Release& etcd, EtcdFix fix) {
  if (etcd.version < server::kOldestEtcd) return false;
  if (etcd.version > server::kNewestEtcd) return true;
  const auto column =
      static_cast<std::size_t>(etcd.version.minor - server::kOldestEtcd.minor);
  return etcd.patch >= rowOf(fix).sincePatch.at(column);
}

bool someEtcdLacks(const server::Versions& versions, EtcdFix fix) {
  return std::ranges::any_of(versions.etcds(),
                             [fix](const auto& etcd) { return !hasFix(etcd, fix); });
}

std::vector<std::string> warningsAbout(const server::Release& etcd) {
  std::vector<std::string> warnings;
  for (const FixRow& row : kFixes) {
    if (hasFix(etcd, row.fix)) continue;
    warnings.push_back(base::text(
        "members can diverge if a client sends ", row.request, " to etcd ",
        toString(etcd), "; to prevent that, upgrade to at least ", releasesWith(row)));
  }
  return warnings;
}

// The current state cannot excuse a request, because a compaction or an alarm may be
// applied between the proposal and the entry.
std::string disagreementAbout(const server::Versions& versions,
                              const pb::Request& request) {
  const auto* txn = std::get_if<pb::TxnRequest>(&request);
  if (txn == nullptr) return {};
  // An older etcd skips the ranges of a transaction that another member has proposed.
  if (hasStep(*txn, readsAtRevision) && hasWrite(*txn) &&
      someEtcdLacks(versions, EtcdFix::RangeInWrite)) {
    return rejection(EtcdFix::RangeInWrite,
                     "a transaction that writes and also reads at a "
                     "given revision; send that range separately");
  }
  const bool weHaveFix = versions.cluster != server::kOldestEtcd;  // see apply/etcd34.hpp
  const auto disagrees = [&](const server::Release& etcd) {
    return hasFix(etcd, EtcdFix::NestedPutNeedsSpace) != weHaveFix;
  };
  if (apply::hasOnlyNestedPuts(request) &&
      std::ranges::any_of(versions.etcds(), disagrees)) {
    return rejection(EtcdFix::NestedPutNeedsSpace,
                     "a transaction whose puts are all "
                     "nested; move a put to the top level");
  }
  return {};
}

bool needsEarlyPermissionCheck(const server::Versions& versions,
                               const pb::Request& request) {
  const auto* txn = std::get_if<pb::TxnRequest>(&request);
  if (txn == nullptr) return false;
  const bool isNested = hasStep(*txn, isNestedTxn);
  if (isNested && someEtcdLacks(versions, EtcdFix::NestedPermissions)) return true;
  return (isNested || hasStep(*txn, isPutWithExtras)) &&
         someEtcdLacks(versions, EtcdFix::TxnPutPermissions);
}

bool writesWithReversedRange(const pb::Request& request) {
  const auto* txn = std::get_if<pb::TxnRequest>(&request);
  return txn != nullptr && hasWrite(*txn) && HasReversedRange()(*txn);
}

bool hasEtcd34(const server::Versions& versions) {
  const std::vector<server::Release> etcds = versions.etcds();
  return !etcds.empty() && etcds.front().version < server::kEtcd35;
}

// At cluster version 3.4, an etcd 3.4 may also return later and replay the log.
bool needsPlainPassword(const server::Versions& versions) {
  return versions.cluster == server::kOldestEtcd || hasEtcd34(versions);
}

}  // namespace etcdserver
