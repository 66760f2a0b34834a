// Rejects or rewrites the requests that an etcd would apply differently. Tested by
// etcdserver/peers/proposals_test.cpp.
#include "etcdserver/peers/proposals.hpp"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <string_view>
#include <utility>
#include <variant>

#include "apply/auth.hpp"
#include "apply/etcd_limits.hpp"
#include "apply/permissions.hpp"
#include "auth/range_set.hpp"
#include "base/text.hpp"
#include "etcdserver/peers/etcd_differences.hpp"

namespace etcdserver {
namespace {

// A single entry can enable authentication once the user root exists. Alarms count too,
// because older etcds do not always enforce two alarms at once.
bool proposerDecides(const Service& service, const server::Versions& versions) {
  return someEtcdLacks(versions, server::EtcdFix::PermissionChecks) &&
         (service.backend.authStore()->hasRole(auth::kRoot, auth::kRoot) ||
          !service.backend.summary().alarms.empty());
}

// The caller has completed a linearizable read, so the check sees every change of a role
// that had been acknowledged when the request arrived.
Error checkNow(const Service& service, const pb::InternalRaftRequest& entry) {
  return service.backend.read(
      [&](const apply::State& state) { return apply::checkAuthorized(state, entry); });
}

Error authorizeForAllMembers(const Service& service, pb::InternalRaftRequest& entry) {
  if (const Error error = checkNow(service, entry)) return error;
  entry.header.username = auth::kRoot;
  entry.header.authRevision = std::numeric_limits<std::uint64_t>::max();
  return {};
}

Error checkReversedRange(const Service& service, const pb::InternalRaftRequest& entry) {
  if (!writesWithReversedRange(entry.request)) return {};
  return service.backend.authStore()->checkAdmin(apply::authInfoOf(entry.header));
}

// A grant changes a permission only if that permission is the first with its key. Above
// 12 elements, Go's sort leaves equal keys in an order that no other member can predict.
bool dependsOnOrder(const auth::Store& store,
                    const pb::AuthRoleGrantPermissionRequest& r) {
  constexpr std::size_t kMaxStablePermissions = 12;
  const pb::Role* role = store.findRole(r.name);
  if (role == nullptr || !r.perm) return false;
  const auto same = std::ranges::equal_range(role->keyPermission, r.perm->key, {},
                                             &pb::Permission::key);
  const auto equal =
      std::ranges::count(same, r.perm->rangeEnd, &pb::Permission::rangeEnd);
  return role->keyPermission.size() > kMaxStablePermissions && equal > 0 &&
         equal < std::ssize(same);
}

// Returns `bytes` as a word for bash or zsh that consists of printable ASCII.
std::string shellWordOf(std::string_view bytes) {
  constexpr std::string_view kHexDigits = "0123456789abcdef";
  std::string word = "$'";
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (c >= ' ' && c <= '~' && c != '\'' && c != '\\') {
      word += c;
    } else {
      word += {'\\', 'x', kHexDigits[byte >> 4U], kHexDigits[byte & 15U]};
    }
  }
  return word + "'";
}

std::optional<UnusableName> findUnusableName(const std::vector<pb::Text>& names,
                                             const char* kind) {
  constexpr std::size_t kMaxShownBytes = 256;
  for (const std::string& name : names) {
    const Error error = apply::checkNameForEtcd(name);
    if (!error) continue;
    const bool isShown = name.size() <= kMaxShownBytes;
    const std::string word =
        isShown ? shellWordOf(name) : shellWordOf(name.substr(0, 32)) + "...";
    return UnusableName{
        base::text("etcd cannot use the ", kind, " ", word, ", whose name ",
                   error == pb::Errc::InvalidUtf8 ? "is not UTF-8" : "is too long"),
        base::text("run `etcdctl ", kind, " delete -- ", isShown ? word : "NAME",
                   "` with an etcdctl before 3.7")};
  }
  return std::nullopt;
}

}  // namespace

// etcd 3.4 exits at an alarm without a type, and etcd 3.5 at an unknown type.
Error prepareForLog(const Service& service, pb::Request& request) {
  const auto* alarm = std::get_if<pb::AlarmRequest>(&request);
  if (alarm == nullptr) return prepareForEtcd(request);
  if (alarm->action != pb::AlarmAction::Activate ||
      alarm->alarm == pb::AlarmType::NoSpace || alarm->alarm == pb::AlarmType::Corrupt) {
    return {};
  }
  const auto fix = alarm->alarm == pb::AlarmType::None ? server::EtcdFix::UntypedAlarm
                                                       : server::EtcdFix::Alarms;
  const bool isUnsafe = possibleEtcdLacks(service.server.versions(), fix);
  return isUnsafe ? pb::Errc::InvalidAlarmType : Error();
}

std::optional<grpc::Status> rejectionForEtcd(const Service& service,
                                             const pb::AuthRequest& request) {
  const server::Versions versions = service.server.versions();
  const auto* grant = std::get_if<pb::AuthRoleGrantPermissionRequest>(&request);
  if (grant != nullptr && possibleEtcdLacks(versions, server::EtcdFix::PermissionRange)) {
    if (!grant->perm) return statusOf(auth::Errc::PermissionNotGiven);
    if (!auth::isValidPermissionRange(grant->perm->key, grant->perm->rangeEnd)) {
      return statusOf(auth::Errc::InvalidAuthMgmt);
    }
  }
  if (grant != nullptr && !versions.etcds().empty() &&
      dependsOnOrder(*service.backend.authStore(), *grant)) {
    return grpc::Status{grpc::Code::FailedPrecondition,
                        "an etcd in this cluster could diverge at this repeated grant; "
                        "revoke the permission first"};
  }
  const auto* change = std::get_if<pb::AuthUserChangePasswordRequest>(&request);
  if (change != nullptr && change->password.empty() && !change->hashedPassword.empty() &&
      needsPlainPassword(versions)) {
    return grpc::Status{grpc::Code::FailedPrecondition,
                        "etcd 3.4 cannot apply a hashed password; send the password "
                        "itself, or upgrade the cluster to etcd 3.5"};
  }
  if (versions.mayHaveEtcd() &&
      apply::checkStringsForEtcd({.auth = request}) == pb::Errc::InvalidUtf8) {
    return grpc::Status{grpc::Code::FailedPrecondition,
                        "a name that is not UTF-8 would stop an etcd 3.7; if all etcds "
                        "are older, send this request to one of them, and otherwise "
                        "remove the etcds and the members that have not started"};
  }
  return std::nullopt;
}

std::vector<Rejected> admitAmongEtcds(const Service& service, const csp::Context& ctx,
                                      raftpb::Entries& entries) {
  const server::Versions versions = service.server.versions();
  if (entries.empty() || versions.etcds().empty()) return {};
  const bool decides = proposerDecides(service, versions);
  const Error readError = decides ? service.server.linearizableReadNotify(ctx) : Error();
  std::vector<Rejected> rejected;
  for (raftpb::Entry& encoded : std::exchange(entries, {})) {
    pb::InternalRaftRequest entry = *apply::requestIn(encoded);
    const std::string reason = disagreementAbout(versions, entry.request);
    if (!reason.empty()) {
      rejected.push_back({entry.header.id, {grpc::Code::FailedPrecondition, reason}});
      continue;
    }
    Error error = readError ? readError : checkReversedRange(service, entry);
    if (!error && decides) error = authorizeForAllMembers(service, entry);
    if (error) {
      rejected.push_back({entry.header.id, statusOf(error)});
      continue;
    }
    if (decides) encoded.data = pb::marshal(entry);
    entries.push_back(std::move(encoded));
  }
  return rejected;
}

// The deletion of an unusable name has to repeat the name. No etcd is a member then, and
// the snapshot that follows such an entry keeps it from the etcds that join later.
Error admitAmongEtcds(const Service& service, const csp::Context& ctx,
                      pb::InternalRaftRequest& entry) {
  const server::Versions versions = service.server.versions();
  const Error unusable = apply::checkStringsForEtcd(entry);
  if (unusable && (versions.mayHaveEtcd() ||
                   !deletesStoredName(*service.backend.authStore(), entry.auth))) {
    return unusable;
  }
  if (!unusable && !proposerDecides(service, versions)) return {};
  if (const Error error = service.server.linearizableReadNotify(ctx)) return error;
  if (unusable || !service.backend.summary().alarms.empty()) {
    return authorizeForAllMembers(service, entry);
  }
  // The entry keeps its user. As root's, a request in flight could grant its sender the
  // role that has just been revoked.
  return checkNow(service, entry);
}

bool deletesStoredName(const auth::Store& store, const pb::AuthRequest& request) {
  if (const auto* r = std::get_if<pb::AuthUserDeleteRequest>(&request)) {
    return store.findUser(r->name) != nullptr;
  }
  const auto* r = std::get_if<pb::AuthRoleDeleteRequest>(&request);
  return r != nullptr && store.findRole(r->role) != nullptr;
}

std::optional<UnusableName> findUnusableName(const auth::Store& store) {
  auto role = findUnusableName(store.roleNames(), "role");
  return role ? role : findUnusableName(store.userNames(), "user");
}

}  // namespace etcdserver
