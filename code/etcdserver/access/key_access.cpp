// Checks the permissions of watchers and of lease calls. Tested by
// etcdserver/access/access_test.cpp.
#include "etcdserver/access/key_access.hpp"

#include <cstddef>
#include <variant>

#include "auth/error.hpp"
#include "base/text.hpp"
#include "etcdserver/access/access.hpp"

namespace etcdserver {
namespace {

// Calls `check` with the store and the user, unless authentication is off or the user has
// the role root.
template <class Check>
Error checkUnlessRoot(const Service& service, const grpc::Credentials& credentials,
                      const Check& check) {
  const auto store = service.backend.authStore();
  if (!store->isEnabled()) return {};
  const auto user = userOf(service, *store, credentials);
  if (!user) return user.error();
  if (user->username.empty()) return auth::Errc::UserEmpty;
  const bool isRoot = !store->checkAdmin(*user);
  return isRoot ? Error() : check(*store, *user);
}

// etcd's client compares the whole text to decide whether it must log in again.
std::string cancelReasonOf(Error error) {
  const grpc::Status status = statusOf(error);
  const char* code = "InvalidArgument";
  if (status.code == grpc::Code::Unauthenticated) code = "Unauthenticated";
  if (status.code == grpc::Code::PermissionDenied) code = "PermissionDenied";
  return base::text("rpc error: code = ", code, " desc = ", status.message);
}

}  // namespace

std::vector<std::string> watchRejections(const Service& service,
                                         const grpc::Credentials& credentials,
                                         const std::vector<pb::WatchRequest>& requests) {
  std::vector<std::string> rejections(requests.size());
  if (requests.empty()) return rejections;
  const auto store = service.backend.authStore();
  const auto user = userOf(service, *store, credentials);
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto* create = std::get_if<pb::WatchCreateRequest>(&requests[i].request);
    if (create == nullptr) continue;
    const std::string key = create->key.empty() ? std::string(1, '\0') : create->key;
    const Error error =
        user ? store->checkRange(*user, auth::Access::Read, key, create->rangeEnd)
             : user.error();
    if (error) rejections[i] = cancelReasonOf(error);
  }
  return rejections;
}

Error checkKeepAlive(const Service& service, const grpc::Credentials& credentials,
                     std::int64_t leaseId) {
  return checkUnlessRoot(service, credentials, [&](const auto&, const auto& user) {
    return service.backend.checkLease(user, leaseId, auth::Access::Write);
  });
}

Error checkKeys(const Service& service, const grpc::Credentials& credentials,
                const std::vector<std::string>& keys) {
  return checkUnlessRoot(service, credentials, [&](const auto& store, const auto& user) {
    for (const std::string& key : keys) {
      if (const Error error = store.checkRange(user, auth::Access::Read, key))
        return error;
    }
    return Error();
  });
}

// Each lease takes the backend's lock separately, so that entries are applied in between.
Error checkAllLeases(const Service& service, const grpc::Credentials& credentials) {
  return checkUnlessRoot(service, credentials, [&](const auto&, const auto& user) {
    std::vector<std::int64_t> ids;
    service.backend.withLeaseTtls([&ids](const auto&, const auto& leases) {
      for (const auto& each : leases) ids.push_back(each.first);
    });
    for (const std::int64_t id : ids) {
      const Error error = service.backend.checkLease(user, id, auth::Access::Read);
      if (error) return error;
    }
    return Error();
  });
}

}  // namespace etcdserver
