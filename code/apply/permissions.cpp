// Tested by apply/permissions_test.cpp.
#include "apply/permissions.hpp"

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <variant>

#include "apply/cost.hpp"
#include "base/check.hpp"

namespace apply {
namespace {

using auth::Access;

// Visits a request and its nested operations, and returns the first missing permission.
struct PermissionCheck {
  const auth::Store& store;
  const auth::AuthInfo& info;
  std::function<Error(std::int64_t lease)> checkLeaseWrite;

  Error operator()(const pb::RangeRequest& r) const {
    return store.checkRange(info, Access::Read, r.key, r.rangeEnd);
  }

  // A user who could not revoke a lease may not attach a key to it either.
  Error operator()(const pb::PutRequest& r) const {
    if (const Error error = store.checkRange(info, Access::Write, r.key)) return error;
    if (const Error error = checkLeaseWrite(r.lease)) return error;
    return r.prevKv ? store.checkRange(info, Access::Read, r.key) : Error();
  }

  Error operator()(const pb::DeleteRangeRequest& r) const {
    const Error error = store.checkRange(info, Access::Write, r.key, r.rangeEnd);
    if (error || !r.prevKv) return error;
    return store.checkRange(info, Access::Read, r.key, r.rangeEnd);
  }

  Error operator()(const pb::TxnRequest& r) const {
    for (const pb::Compare& c : r.compare) {
      const Error error = store.checkRange(info, Access::Read, c.key, c.rangeEnd);
      if (error) return error;
    }
    for (const auto* branch : {&r.success, &r.failure}) {
      for (const pb::RequestOp& step : *branch) {
        if (const Error error = std::visit(*this, step.request)) return error;
      }
    }
    return {};
  }

  Error operator()(const pb::LeaseRevokeRequest& r) const {
    return checkLeaseWrite(r.id);
  }
  Error operator()(const auto& /*withoutKeys*/) const { return {}; }
};

}  // namespace

auth::AuthInfo authInfoOf(const pb::RequestHeader& header) {
  return {.username = header.username, .revision = header.authRevision};
}

Error checkPermissions(const State& state, const auth::AuthInfo& info,
                       const pb::Request& request) {
  if (!state.auth->isEnabled()) return {};
  std::set<std::int64_t> checked;  // many puts of a transaction may name one large lease
  const auto checkOnce = [&](std::int64_t id) {
    if (!checked.insert(id).second) return Error();
    return checkLease(state, info, id, Access::Write);
  };
  return std::visit(PermissionCheck{*state.auth, info, checkOnce}, request);
}

Error checkRead(const auth::Store& store, const auth::AuthInfo& info,
                const pb::Request& request) {
  const auto noLeases = [](std::int64_t /*id*/) {
    RAFT_CHECK(false, "a read contains no put and revokes no lease");
    return Error();
  };
  return std::visit(PermissionCheck{store, info, noLeases}, request);
}

Error checkLease(const State& state, const auth::AuthInfo& info, std::int64_t id,
                 Access access) {
  const auto lease = state.leases.find(id);
  if (lease == state.leases.end()) return {};
  const bool isAdmin = !state.auth->checkAdmin(info);
  if (isAdmin) return {};
  for (const std::string& key : lease->second.keys) {
    if (const Error error = state.auth->checkRange(info, access, key)) return error;
  }
  return {};
}

// A change copies the auth store and may hash a password. Other requests are large if the
// leases that they name have many keys, which a visit with checks turned off counts.
bool isSmallToAuthorize(const State& state, const pb::InternalRaftRequest& entry) {
  if (!std::holds_alternative<std::monostate>(entry.auth)) return false;
  const auth::AuthInfo info = authInfoOf(entry.header);
  const bool isAdmin = !state.auth->checkAdmin(info);
  if (isAdmin) return true;
  std::size_t keys = 0;
  const auto count = [&](std::int64_t id) {
    const auto lease = state.leases.find(id);
    if (lease != state.leases.end()) keys += lease->second.keys.size();
    return Error();
  };
  const auth::Store disabled;
  const Error error = std::visit(PermissionCheck{disabled, info, count}, entry.request);
  return !error && keys <= kMaxSmallRequestKeys;
}

}  // namespace apply
