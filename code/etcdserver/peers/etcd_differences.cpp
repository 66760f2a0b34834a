// Lists the fixes of etcd's releases, and recognizes the requests that they affect.
// Tested by etcdserver/peers/etcd_differences_test.cpp.
#include "etcdserver/peers/etcd_differences.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "apply/etcd34.hpp"
#include "apply/txn.hpp"
#include "base/text.hpp"
#include "etcdserver/rpc/client_writes.hpp"
#include "etcdserverpb/error.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using server::EtcdFix;

std::string rejection(EtcdFix fix, const char* requestAndRemedy) {
  return base::text("an etcd in this cluster could diverge at ", requestAndRemedy,
                    ", or upgrade every etcd to at least ", releasesWith(fix));
}

template <class Predicate>
bool hasStep(const pb::TxnRequest& r, const Predicate& matches) {
  return std::ranges::any_of(r.success, matches) ||
         std::ranges::any_of(r.failure, matches);
}

bool readsAtRevision(const pb::RequestOp& step) {
  const auto* range = std::get_if<pb::RangeRequest>(&step.request);
  return range != nullptr && range->revision != 0;
}

// The operands are alternatives in etcd, which decodes only the last one that is set.
void keepOnlyTargetOperands(pb::TxnRequest& r) {
  using enum pb::CompareTarget;
  for (pb::Compare& c : r.compare) {
    if (c.target != Version) c.version = 0;
    if (c.target != Create) c.createRevision = 0;
    if (c.target != Mod) c.modRevision = 0;
    if (c.target != Value) c.value = {};
    if (c.target != Lease) c.lease = 0;
  }
  for (auto* steps : {&r.success, &r.failure}) {
    for (auto& [step] : *steps) {
      if (auto* inner = std::get_if<pb::TxnRequest>(&step))
        keepOnlyTargetOperands(*inner);
    }
  }
}

// The smallest key from which the steps so far may have deleted all keys.
using DeletedFrom = std::optional<std::string_view>;

void extend(DeletedFrom& deleted, DeletedFrom more) {
  if (more && (!deleted || *more < *deleted)) deleted = more;
}

// Returns whether a put that `counts` may follow a deletion of its key. check() has
// rejected that order unless the deletion extends to the end of the keyspace.
bool putsDeletedKey(const pb::TxnRequest& r, bool (*counts)(const pb::PutRequest&),
                    DeletedFrom& deleted) {
  const DeletedFrom before = deleted;
  for (const auto* steps : {&r.success, &r.failure}) {
    DeletedFrom inBranch = before;
    for (const auto& [step] : *steps) {
      if (const auto* erase = std::get_if<pb::DeleteRangeRequest>(&step)) {
        if (erase->rangeEnd == std::string(1, '\0')) extend(inBranch, erase->key);
      } else if (const auto* put = std::get_if<pb::PutRequest>(&step)) {
        if (counts(*put) && inBranch && put->key >= *inBranch) return true;
      } else if (const auto* inner = std::get_if<pb::TxnRequest>(&step)) {
        if (putsDeletedKey(*inner, counts, inBranch)) return true;
      }
    }
    extend(deleted, inBranch);
  }
  return false;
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

// etcd applies a deletion and a later put of one key, but a compaction at that revision
// then loses the key: etcd#22376.
base::Error prepareForEtcd(pb::Request& request) {
  auto* txn = std::get_if<pb::TxnRequest>(&request);
  if (txn == nullptr) return {};
  keepOnlyTargetOperands(*txn);
  DeletedFrom deleted;
  const auto any = [](const pb::PutRequest&) { return true; };
  return putsDeletedKey(*txn, any, deleted) ? pb::Errc::DuplicateKey : base::Error();
}

bool keepsDeletedKey(const pb::Request& request) {
  const auto* txn = std::get_if<pb::TxnRequest>(&request);
  const auto keeps = [](const pb::PutRequest& r) {
    return r.ignoreValue || r.ignoreLease;
  };
  DeletedFrom deleted;
  return txn != nullptr && putsDeletedKey(*txn, keeps, deleted);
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
