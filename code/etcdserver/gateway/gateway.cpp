// Converts between JSON and gRPC calls. Tested by etcdserver/gateway/gateway_test.cpp.
#include "etcdserver/gateway/gateway.hpp"

#include <array>
#include <memory>
#include <optional>
#include <utility>

#if STAGE >= AUTH
#include "etcdserver/gateway/http_access.hpp"
#endif
#include "etcdserver/gateway/json_routes.hpp"
#if STAGE >= LEASE
#include "etcdserver/gateway/json_stream.hpp"
#endif
#include "etcdserver/rpc/methods.hpp"
#if STAGE >= LEASE
#include "etcdserver/gateway/websocket.hpp"
#endif
#include "etcdserverpb/auth.hpp"
#if STAGE >= AUTH
#include "etcdserverpb/auth_requests.hpp"
#include "etcdserverpb/auth_responses.hpp"
#endif
#if STAGE >= LEASE
#include "etcdserverpb/cluster.hpp"
#endif
#include "etcdserverpb/codec.hpp"
#if STAGE >= WATCH
#include "etcdserverpb/concurrency.hpp"
#endif
#if STAGE >= LEASE
#include "etcdserverpb/downgrade.hpp"
#include "etcdserverpb/lease.hpp"
#include "etcdserverpb/lease_calls.hpp"
#endif
#include "etcdserverpb/maintenance.hpp"
#include "grpc/http_stream.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using grpc::Code;

template <class Request, class Response>
constexpr JsonRoute route(std::string_view path, const char* method) {
  const auto request = [](const RequestJson& json, std::string& bytes,
                          std::string& wrong) {
    Request r;
    if (!fromJson(json, r, wrong)) return false;
    bytes = pb::marshal(r);
    return true;
  };
  const auto response = [](std::string_view bytes) -> std::optional<std::string> {
#if STAGE >= JOIN_ETCD
    const auto message = pb::unmarshal<Response>(bytes, {.allowsInvalidUtf8 = true});
#else
    const auto message = pb::unmarshal<Response>(bytes);
#endif
    if (!message) return std::nullopt;
    std::string json;
    json.reserve(jsonLengthOf(*message) + 1);  // a newline follows
    appendJson(json, *message);
    return json;
  };
  return {path, method, request, response};
}

constexpr std::array kRoutes = {
    route<pb::RangeRequest, pb::RangeResponse>("/kv/range", kRange),
    route<pb::PutRequest, pb::PutResponse>("/kv/put", kPut),
    route<pb::DeleteRangeRequest, pb::DeleteRangeResponse>("/kv/deleterange",
                                                           kDeleteRange),
    route<pb::TxnRequest, pb::TxnResponse>("/kv/txn", kTxn),
    route<pb::CompactionRequest, pb::CompactionResponse>("/kv/compaction", kCompact),
#if STAGE >= LEASE
    route<pb::LeaseGrantRequest, pb::LeaseGrantResponse>("/lease/grant", kLeaseGrant),
    route<pb::LeaseRevokeRequest, pb::LeaseRevokeResponse>("/lease/revoke", kLeaseRevoke),
    route<pb::LeaseKeepAliveRequest, pb::LeaseKeepAliveResponse>("/lease/keepalive",
                                                                 kLeaseKeepAlive),
    route<pb::LeaseTimeToLiveRequest, pb::LeaseTimeToLiveResponse>("/lease/timetolive",
                                                                   kLeaseTimeToLive),
    route<pb::EmptyRequest, pb::LeaseLeasesResponse>("/lease/leases", kLeaseLeases),
    route<pb::MemberAddRequest, pb::MemberAddResponse>("/cluster/member/add", kMemberAdd),
    route<pb::MemberRequest, pb::MemberListResponse>("/cluster/member/remove",
                                                     kMemberRemove),
    route<pb::MemberRequest, pb::MemberListResponse>("/cluster/member/update",
                                                     kMemberUpdate),
    route<pb::MemberRequest, pb::MemberListResponse>("/cluster/member/promote",
                                                     kMemberPromote),
    route<pb::MoveLeaderRequest, pb::EmptyResponse>("/maintenance/transfer-leadership",
                                                    kMoveLeader),
    route<pb::DowngradeRequest, pb::DowngradeResponse>("/maintenance/downgrade",
                                                       kDowngrade),
    route<pb::EmptyRequest, pb::SnapshotResponse>("/maintenance/snapshot", kSnapshot),
#endif
#if STAGE >= WATCH
    route<pb::WatchRequest, pb::WatchResponse>("/watch", kWatch),
    route<pb::LockRequest, pb::LockResponse>("/lock/lock", kLock),
    route<pb::UnlockRequest, pb::EmptyResponse>("/lock/unlock", kUnlock),
    route<pb::CampaignRequest, pb::CampaignResponse>("/election/campaign", kCampaign),
    route<pb::ProclaimRequest, pb::EmptyResponse>("/election/proclaim", kProclaim),
    route<pb::LeaderRequest, pb::LeaderResponse>("/election/leader", kLeader),
    route<pb::LeaderRequest, pb::LeaderResponse>("/election/observe", kObserve),
    route<pb::ProclaimRequest, pb::EmptyResponse>("/election/resign", kResign),
#endif
    route<pb::EmptyRequest, pb::AuthStatusResponse>("/auth/status", kAuthStatus),
#if STAGE >= AUTH
    route<pb::AuthenticateRequest, pb::AuthenticateResponse>("/auth/authenticate",
                                                             kAuthenticate),
    route<pb::AuthEnableRequest, pb::AuthChangeResponse>("/auth/enable", kAuthEnable),
    route<pb::AuthDisableRequest, pb::AuthChangeResponse>("/auth/disable", kAuthDisable),
    route<pb::AuthUserAddRequest, pb::AuthChangeResponse>("/auth/user/add", kUserAdd),
    route<pb::AuthUserGetRequest, pb::AuthUserGetResponse>("/auth/user/get", kUserGet),
    route<pb::AuthUserListRequest, pb::AuthUserListResponse>("/auth/user/list",
                                                             kUserList),
    route<pb::AuthUserDeleteRequest, pb::AuthChangeResponse>("/auth/user/delete",
                                                             kUserDelete),
    route<pb::AuthUserChangePasswordRequest, pb::AuthChangeResponse>(
        "/auth/user/changepw", kUserChangePassword),
    route<pb::AuthUserGrantRoleRequest, pb::AuthChangeResponse>("/auth/user/grant",
                                                                kUserGrantRole),
    route<pb::AuthUserRevokeRoleRequest, pb::AuthChangeResponse>("/auth/user/revoke",
                                                                 kUserRevokeRole),
    route<pb::AuthRoleAddRequest, pb::AuthChangeResponse>("/auth/role/add", kRoleAdd),
    route<pb::AuthRoleGetRequest, pb::AuthRoleGetResponse>("/auth/role/get", kRoleGet),
    route<pb::AuthRoleListRequest, pb::AuthRoleListResponse>("/auth/role/list",
                                                             kRoleList),
    route<pb::AuthRoleDeleteRequest, pb::AuthChangeResponse>("/auth/role/delete",
                                                             kRoleDelete),
    route<pb::AuthRoleGrantPermissionRequest, pb::AuthChangeResponse>(
        "/auth/role/grant", kRoleGrantPermission),
    route<pb::AuthRoleRevokePermissionRequest, pb::AuthChangeResponse>(
        "/auth/role/revoke", kRoleRevokePermission),
#else
    route<pb::EmptyRequest, pb::AuthStatusResponse>("/auth/authenticate", kAuthenticate),
#endif
    route<pb::EmptyRequest, pb::HashKVResponse>("/maintenance/hash", kHash),
    route<pb::AlarmRequest, pb::AlarmResponse>("/maintenance/alarm", kAlarm),
    route<pb::EmptyRequest, pb::StatusResponse>("/maintenance/status", kStatus),
    route<pb::HashKVRequest, pb::HashKVResponse>("/maintenance/hashkv", kHashKV),
    route<pb::EmptyRequest, pb::DefragmentResponse>("/maintenance/defragment",
                                                    kDefragment),
    route<pb::MemberListRequest, pb::MemberListResponse>("/cluster/member/list",
                                                         kMemberList)};

const JsonRoute* routeOf(std::string_view path) {
#if STAGE >= LEASE
  constexpr std::string_view kOlder = "/kv/lease/";  // older prefix, used by Patroni
  if (path.substr(path.find('/', 1)).starts_with(kOlder)) {
    path.remove_prefix(path.find('/', 1));
  }
#endif
  const auto found =
      std::ranges::find(kRoutes, path.substr(path.find('/', 1)), &JsonRoute::path);
  return found == kRoutes.end() ? nullptr : &*found;
}

grpc::Status statusOfUnserved(const raftnet::HttpRequest& request) {
#if STAGE >= AUTH
  const bool exists = routeOf(request.path) != nullptr;
#else
  // The paths for users and roles exist in etcd, so they are unimplemented here.
  const bool exists = routeOf(request.path) != nullptr ||
                      request.path.find("/auth/") != std::string::npos;
#endif
  return {exists ? Code::Unimplemented : Code::NotFound,
          "raftetcd does not serve " + request.method + " " + request.path};
}

// A call with one response. Over HTTP/1, it occupies its connection until it ends.
class JsonCall final : public grpc::Call {
 public:
  JsonCall(raftnet::HttpCall call, grpc::Request request, TakeSlot takeSlot)
      : route_(*routeOf(call.request().path)),
        call_(std::move(call)),
        request_(std::move(request)),
        takeSlot_(std::move(takeSlot)) {
#if STAGE >= AUTH
    request_ = withCredentials(std::move(request_), call_);
#endif
  }

  const grpc::Request& request() const override { return request_; }
  void answer(std::string_view message) override {
    std::optional<std::string> json = route_.response(message);
    if (!json) return end(statusOfUndecodable());
    respond(jsonSuccess(*std::move(json), std::move(held_)));
  }
  void holdUntilSent(const std::shared_ptr<void>& resource) override { held_ = resource; }
  void end(grpc::Status status) override { respond(jsonError(status)); }
  void restartTimeout() override { request_.came = csp::Clock::now(); }
  bool send(std::string_view) override { return false; }

  bool isOver() const override {
    if (hasEnded_) return true;
    return call_.http2Stream() != nullptr ? hasHungUp() : call_.request().isOver();
  }
  bool hasHungUp() const override { return hasEnded_ || call_.request().hasHungUp(); }

  // Waiting calls must leave connections for short calls and /health. The server cannot
  // start a JSON call again, so a call without a slot is rejected and its client retries.
  bool postpone() override {
    if (!slot_) slot_ = takeSlot_();
    if (!slot_) end({Code::ResourceExhausted, "etcdserver: too many requests"});
    return !slot_;
  }

 private:
  void respond(raftnet::HttpResponse response) {
    hasEnded_ = true;
    slot_ = nullptr;
    call_.answer(std::move(response));
  }

  const JsonRoute& route_;
  raftnet::HttpCall call_;
  grpc::Request request_;
  const TakeSlot takeSlot_;
  grpc::Slot slot_;
  std::shared_ptr<void> held_;
  bool hasEnded_ = false;
};

#if STAGE >= LEASE
// A WebSocket starts with a GET, and its requests arrive after the handshake.
void passOnWebSocket(raftnet::HttpCall call, const grpc::Handle& handle,
                     const TakeSlot& takeSlot) {
  const JsonRoute* route = routeOf(call.request().path);
  if (route == nullptr || !hasRequestStream(route->method)) {
    return call.answer(jsonError({Code::Unimplemented,
                                  "raftetcd serves only /v3/watch and "
                                  "/v3/lease/keepalive over WebSocket; use POST"}));
  }
  grpc::Request request{.method = route->method,
                        .needsLeader = call.request().needsLeader,
                        .came = call.request().came,
                        .hasMessage = false};
  passOnStream(*route, std::move(call), std::move(request), handle, takeSlot);
}

#endif
void passOnPost(raftnet::HttpCall call, const grpc::Handle& handle, TakeSlot takeSlot) {
  if (call.request().isOver()) {  // parsing a backlog would delay other clients
    return call.answer(jsonError({Code::Canceled, "context canceled"}));
  }
  auto asked = translate(call.request());
  auto* request = std::get_if<grpc::Request>(&asked);
  if (request == nullptr) return call.answer(jsonError(std::get<grpc::Status>(asked)));
#if STAGE >= LEASE
  if (staysOpen(request->method)) {
    const JsonRoute& route = *routeOf(call.request().path);
    return passOnStream(route, std::move(call), std::move(*request), handle, takeSlot);
  }
#endif
  handle(std::make_unique<JsonCall>(std::move(call), std::move(*request),
                                    std::move(takeSlot)));
}

}  // namespace

#if STAGE >= AUTH
std::span<const JsonRoute> jsonRoutes() {
  return kRoutes;
}

#endif
bool isOfGateway(std::string_view path) {
  return path.starts_with("/v3/") || path.starts_with("/v3beta/");
}

std::string_view methodOfRoute(std::string_view path) {
  const JsonRoute* route = routeOf(path);
  return route != nullptr ? route->method : "";
}

std::variant<grpc::Request, grpc::Status> translate(const raftnet::HttpRequest& request) {
  const JsonRoute* route = routeOf(request.path);
  if (route == nullptr || request.method != "POST") return statusOfUnserved(request);
  grpc::Request call{.method = route->method, .came = request.came};
  std::string_view body = withoutLeadingSpace(request.body);
#if STAGE >= LEASE
  call.needsLeader = request.needsLeader;
  call.hasMessage = !body.empty() || !hasRequestStream(call.method);
#endif
  auto message = takeRequest(*route, body);
  if (const auto* status = std::get_if<grpc::Status>(&message)) return *status;
  call.message = std::get<std::string>(std::move(message));
  return call;
}

void passOn(raftnet::HttpCall call, const grpc::Handle& handle) {
  passOn(std::move(call), handle, [] { return std::make_shared<bool>(); });  // no limit
}

void passOn(raftnet::HttpCall call, const grpc::Handle& handle, TakeSlot takeSlot) {
#if STAGE >= LEASE
  if (asksForWebSocket(call)) return passOnWebSocket(std::move(call), handle, takeSlot);
#endif
  passOnPost(std::move(call), handle, std::move(takeSlot));
}

}  // namespace etcdserver
