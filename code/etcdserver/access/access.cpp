// The tables of access rules. Tested by etcdserver/access/access_test.cpp.
#include "etcdserver/access/access.hpp"

#include <algorithm>
#include <string>

#include "apply/permissions.hpp"
#include "auth/error.hpp"
#include "base/check.hpp"
#include "etcdserver/rpc/methods.hpp"
#if STAGE >= JOIN_ETCD
#include "raftpb/printable.hpp"
#endif

namespace etcdserver {
namespace {

constexpr MethodRule kMethodRules[] = {
    // Reads call checkRead(), and the state machine checks the writes.
    {kRange, AccessRule::ByRequest},
    {kPut, AccessRule::ByRequest},
    {kTxn, AccessRule::ByRequest},
    {kDeleteRange, AccessRule::ByRequest},
    {kRangeStream, AccessRule::ByRequest},
    {kCompact, AccessRule::Root},

    // Each request on these streams is checked: see etcdserver/access/key_access.hpp.
    {kWatch, AccessRule::ByRequest},
    {kLeaseKeepAlive, AccessRule::ByRequest},

    // Except for a grant, these calls also need permissions on the leases' keys.
    {kLeaseGrant, AccessRule::User},
    {kLeaseRevoke, AccessRule::User},
    {kLeaseTimeToLive, AccessRule::User},
    {kLeaseLeases, AccessRule::User},

    // The inner calls of locks and elections carry the client's credentials.
    {kLock, AccessRule::ByRequest},
    {kUnlock, AccessRule::ByRequest},
    {kCampaign, AccessRule::ByRequest},
    {kProclaim, AccessRule::ByRequest},
    {kLeader, AccessRule::ByRequest},
    {kObserve, AccessRule::ByRequest},
    {kResign, AccessRule::ByRequest},

    {kMemberList, AccessRule::User},
    {kMemberAdd, AccessRule::Root},
    {kMemberRemove, AccessRule::Root},
    {kMemberUpdate, AccessRule::Root},
    {kMemberPromote, AccessRule::Root},

    {kStatus, AccessRule::User},
    {kAlarm, AccessRule::Root},  // but any user may list the alarms
    {kDefragment, AccessRule::Root},
    {kHash, AccessRule::Root},
    {kHashKV, AccessRule::Root},
    {kSnapshot, AccessRule::Root},
    {kMoveLeader, AccessRule::Root},
    {kDowngrade, AccessRule::Root},

    // The state machine checks the calls that manage users and roles.
    {kAuthenticate, AccessRule::Open},
    {kAuthStatus, AccessRule::ByRequest},
    {kAuthEnable, AccessRule::ByRequest},
    {kAuthDisable, AccessRule::ByRequest},
    {kUserAdd, AccessRule::ByRequest},
    {kUserGet, AccessRule::ByRequest},
    {kUserList, AccessRule::ByRequest},
    {kUserDelete, AccessRule::ByRequest},
    {kUserChangePassword, AccessRule::ByRequest},
    {kUserGrantRole, AccessRule::ByRequest},
    {kUserRevokeRole, AccessRule::ByRequest},
    {kRoleAdd, AccessRule::ByRequest},
    {kRoleGet, AccessRule::ByRequest},
    {kRoleList, AccessRule::ByRequest},
    {kRoleDelete, AccessRule::ByRequest},
    {kRoleGrantPermission, AccessRule::ByRequest},
    {kRoleRevokePermission, AccessRule::ByRequest},

    {kHealthCheck, AccessRule::Open},
    {kHealthList, AccessRule::Open},
    {kHealthWatch, AccessRule::Open},
};

constexpr RouteRule kRouteRules[] = {
    {"/", AccessRule::Open, AccessRule::Open},
    {"/health", AccessRule::Open, AccessRule::Open},
    {"/livez", AccessRule::Open, AccessRule::Open},
    {"/readyz", AccessRule::Open, AccessRule::Open},
    {"/metrics", AccessRule::Open, AccessRule::Open},
    {"/version", AccessRule::Open, AccessRule::Open},
    {"/debug/vars", AccessRule::Open, AccessRule::Open},
    {"/members", AccessRule::User, AccessRule::Root},
    {"/status", AccessRule::Root, AccessRule::Root},  // it has a hash of all keys
    {"/events", AccessRule::Root, AccessRule::Root},
};

bool listsAlarms(const grpc::Request& request) {
  if (request.method != kAlarm) return false;
  const auto alarm = pb::unmarshal<pb::AlarmRequest>(request.message);
  return alarm && alarm->action == pb::AlarmAction::Get;
}

}  // namespace

std::span<const MethodRule> methodRules() {
  return kMethodRules;
}

std::span<const RouteRule> routeRules() {
  return kRouteRules;
}

const MethodRule* findMethodRule(std::string_view method) {
  const auto* found = std::ranges::find(kMethodRules, method, &MethodRule::method);
  return found == std::end(kMethodRules) ? nullptr : found;
}

const RouteRule* findRouteRule(std::string_view path) {
  const auto* found = std::ranges::find_if(kRouteRules, [path](const RouteRule& each) {
    return path == each.path || path.starts_with(std::string(each.path) + '/');
  });
  return found == std::end(kRouteRules) ? nullptr : found;
}

// A certificate counts even while authentication seems to be off, because this member
// may not yet have applied the entry that enables it.
Result<auth::AuthInfo> userOf(const Service& service, const auth::Store& store,
                              const grpc::Credentials& credentials) {
  if (credentials.isMember)
    return auth::AuthInfo{std::string(auth::kRoot), store.revision()};
  if (store.isEnabled() && !credentials.token.empty()) {
    auto user = service.tokens->userOf(credentials.token, store);
    if (!user) return Error(auth::Errc::InvalidAuthToken);
    return *std::move(user);
  }
  const bool hasName =
      service.flags.auth.usesCommonName && !credentials.commonName.empty();
  if (!hasName || !credentials.token.empty()) return auth::AuthInfo();
  return auth::AuthInfo{credentials.commonName, store.revision()};
}

Result<pb::RequestHeader> headerFor(const Service& service,
                                    const grpc::Credentials& credentials) {
  const auto user = userOf(service, *service.backend.authStore(), credentials);
  if (!user) return user.error();
#if STAGE >= JOIN_ETCD
  // A token can name a user whom an older program has created.
  if (!raftpb::isUtf8(user->username)) return Error(pb::Errc::InvalidUtf8);
#endif
  return pb::RequestHeader{.username = user->username, .authRevision = user->revision};
}

Error checkAccess(const Service& service, AccessRule rule,
                  const grpc::Credentials& credentials) {
  if (rule == AccessRule::Open || rule == AccessRule::ByRequest) return {};
  const auto store = service.backend.authStore();
  if (!store->isEnabled()) return {};
  const auto user = userOf(service, *store, credentials);
  if (!user) return user.error();
  if (user->username.empty()) return auth::Errc::UserEmpty;
  return rule == AccessRule::Root ? store->checkAdmin(*user) : Error();
}

Error checkAccess(const Service& service, const grpc::Request& request) {
  const MethodRule* row = findMethodRule(request.method);
  RAFT_CHECK(row != nullptr, "every method has an access rule");
  const AccessRule rule = listsAlarms(request) ? AccessRule::User : row->rule;
  return checkAccess(service, rule, request.credentials);
}

Result<std::uint64_t> checkRead(const Service& service,
                                const grpc::Credentials& credentials,
                                const pb::Request& read) {
  const auto store = service.backend.authStore();
  if (!store->isEnabled()) return std::uint64_t{0};
  const auto user = userOf(service, *store, credentials);
  if (!user) return user.error();
  if (const Error error = apply::checkRead(*store, *user, read)) return error;
  return user->username.empty() ? store->revision() : user->revision;  // an empty txn
}

Error recheckRead(const Service& service, std::uint64_t authRevision) {
  const auto store = service.backend.authStore();
  if (!store->isEnabled() || store->revision() == authRevision) return {};
  return auth::Errc::AuthOldRevision;
}

}  // namespace etcdserver
