// Access rules: which user may make which call while authentication is on.
//
//   credentials ──userOf──> user ──┬─ checkAccess, before the call is dispatched
//                                  ├─ checkRead, before a read
//                                  └─ the header of an entry, checked when it is applied
//
// INV-AUTH-3: Every gRPC method and every HTTP route on a client port has a rule in one
// of the two tables of access.cpp. A method or route without a rule is not served.
//
// etcd spreads these rules over server/etcdserver/v3_server.go and api/v3rpc. Tested by
// etcdserver/access/access_test.cpp.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "auth/store.hpp"
#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// What a call needs before it is dispatched.
enum class AccessRule {
  Open,       ///< Nothing.
  User,       ///< A valid token or certificate.
  Root,       ///< A user with the role root.
  ByRequest,  ///< The request decides, so its handler or the state machine checks it.
};

/// The rule of a gRPC method, which also applies to its JSON route.
struct MethodRule {
  std::string_view method;
  AccessRule rule;
};

/// The rules of an HTTP route outside the JSON gateway, and of the paths below it.
struct RouteRule {
  std::string_view path;
  AccessRule toGet;     ///< The rule for GET.
  AccessRule toChange;  ///< The rule for all other HTTP methods.
};

std::span<const MethodRule> methodRules();  ///< Returns the rules of all gRPC methods.
std::span<const RouteRule> routeRules();    ///< Returns the rules of all HTTP routes.

/// Returns the rule of `method`, or null if it has none.
const MethodRule* findMethodRule(std::string_view method);

/// Returns the rules for `path`, or null if it has none.
const RouteRule* findRouteRule(std::string_view path);

/// Returns the user whom `credentials` identify in `store`, or an empty AuthInfo if they
/// name no user. Returns InvalidAuthToken if authentication is on and the token is
/// invalid.
Result<auth::AuthInfo> userOf(const Service& service, const auth::Store& store,
                              const grpc::Credentials& credentials);

/// Returns the header for an entry that is proposed with `credentials`. Its ID is 0.
Result<pb::RequestHeader> headerFor(const Service& service,
                                    const grpc::Credentials& credentials);

/// Returns an error unless `credentials` satisfy `rule`.
Error checkAccess(const Service& service, AccessRule rule,
                  const grpc::Credentials& credentials);

/// Returns an error unless `request` satisfies the rule of its method, which must exist.
Error checkAccess(const Service& service, const grpc::Request& request);

/// Checks a range or a read-only transaction before it runs. Returns the auth revision
/// on which the permission is based, or 0 if authentication is off.
Result<std::uint64_t> checkRead(const Service& service,
                                const grpc::Credentials& credentials,
                                const pb::Request& read);

/// Returns AuthOldRevision if users or roles have changed since checkRead() returned
/// `authRevision`. The read may then have seen keys that the user must no longer see.
Error recheckRead(const Service& service, std::uint64_t authRevision);

}  // namespace etcdserver
