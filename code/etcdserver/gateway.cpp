// Converts between JSON and gRPC calls. Tested by etcdserver/gateway_test.cpp.
#include "etcdserver/gateway.hpp"

#include <poll.h>

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#if STAGE >= LEASE
#include "etcdserver/chunks.hpp"
#endif
#include "etcdserver/json.hpp"
#include "etcdserver/methods.hpp"
#if STAGE >= LEASE
#include "etcdserverpb/cluster.hpp"
#endif
#include "etcdserverpb/codec.hpp"
#if STAGE >= WATCH
#include "etcdserverpb/concurrency.hpp"
#endif
#if STAGE >= LEASE
#include "etcdserverpb/lease.hpp"
#include "etcdserverpb/lease_calls.hpp"
#endif
#include "etcdserverpb/maintenance.hpp"
#include "raftnet/responses.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using grpc::Code;

struct Route {
  std::string_view path;  // the part after /v3
  const char* method;
  bool (*request)(const RequestJson& json, std::string& bytes, std::string& wrong);
  // Returns JSON, or nothing if the bytes cannot be decoded.
  std::optional<std::string> (*response)(std::string_view bytes);
};

template <class Request, class Response>
constexpr Route route(std::string_view path, const char* method) {
  const auto request = [](const RequestJson& json, std::string& bytes,
                          std::string& wrong) {
    Request r;
    if (!fromJson(json, r, wrong)) return false;
    bytes = pb::marshal(r);
    return true;
  };
  const auto response = [](std::string_view bytes) -> std::optional<std::string> {
    const auto message = pb::unmarshal<Response>(bytes);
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
    route<pb::EmptyRequest, pb::EmptyResponse>("/maintenance/downgrade", kDowngrade),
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
    route<pb::AlarmRequest, pb::AlarmResponse>("/maintenance/alarm", kAlarm),
    route<pb::EmptyRequest, pb::StatusResponse>("/maintenance/status", kStatus),
    route<pb::HashKVRequest, pb::HashKVResponse>("/maintenance/hashkv", kHashKV),
    route<pb::EmptyRequest, pb::DefragmentResponse>("/maintenance/defragment",
                                                    kDefragment),
    route<pb::MemberListRequest, pb::MemberListResponse>("/cluster/member/list",
                                                         kMemberList)};

#if STAGE >= LEASE
// Calls of all other methods end within seconds.
bool staysOpen(std::string_view method) {
  return method == kLeaseKeepAlive || method.starts_with("/etcdserverpb.Watch/") ||
         method.starts_with("/v3lockpb.") || method.starts_with("/v3electionpb.");
}

#endif
const Route* routeOf(std::string_view path) {
#if STAGE >= LEASE
  constexpr std::string_view kOlder = "/kv/lease/";  // older prefix, used by Patroni
  if (path.substr(path.find('/', 1)).starts_with(kOlder)) {
    path.remove_prefix(path.find('/', 1));
  }
#endif
  const auto* found =
      std::ranges::find(kRoutes, path.substr(path.find('/', 1)), &Route::path);
  return found == kRoutes.end() ? nullptr : found;
}

int httpStatusOf(Code code) {
  switch (code) {
    case Code::InvalidArgument:
    case Code::FailedPrecondition:
    case Code::OutOfRange:
      return 400;
    case Code::NotFound:
      return 404;
    case Code::ResourceExhausted:
      return 429;
    case Code::Unimplemented:
      return 501;
    case Code::Unavailable:
      return 503;
    default:
      return 500;
  }
}

raftnet::HttpResponse responseOf(int status, const Json& json) {
  return raftnet::jsonResponse(status,
                               json.dump(-1, ' ', false, Json::error_handler_t::replace));
}

// Unlike raftnet::jsonResponse, this does not copy the text, which may be very large.
raftnet::HttpResponse successOf(std::string json, std::shared_ptr<void> held = {}) {
  json += '\n';
  return {.body = std::move(json), .type = "application/json", .held = std::move(held)};
}

// Clients of etcd 3.4 and 3.5 read "error"; later clients read "message".
raftnet::HttpResponse refusalOf(const grpc::Status& status) {
  return responseOf(
      httpStatusOf(status.code),
      {{"error", status.message}, {"code", status.code}, {"message", status.message}});
}

// The code is not one that invites a retry, because the request has been executed.
grpc::Status statusOfUndecodable() {
  return {
      Code::Internal,
      "the request was executed, but its response cannot be converted to JSON; use gRPC"};
}

// A client may close its sending side and still wait for the response, which the server
// cannot tell from a disconnect. Only a call older than this counts as abandoned.
constexpr std::chrono::seconds kMinAbandonedAge{1};

// A call with one response. It occupies its connection until it ends.
class JsonCall final : public grpc::Call {
 public:
  JsonCall(raftnet::HttpCall call, grpc::Request request, TakeSlot takeSlot)
      : route_(*routeOf(call.request().path)),
        call_(std::move(call)),
        request_(std::move(request)),
        takeSlot_(std::move(takeSlot)) {}

  const grpc::Request& request() const override { return request_; }
  void answer(std::string_view message) override {
    std::optional<std::string> json = route_.response(message);
    if (!json) return end(statusOfUndecodable());
    respond(successOf(*std::move(json), std::move(held_)));
  }
  void holdUntilSent(const std::shared_ptr<void>& resource) override { held_ = resource; }
  void end(grpc::Status status) override { respond(refusalOf(status)); }
  void restartTimeout() override { request_.came = csp::Clock::now(); }
  bool send(std::string_view) override { return false; }

  bool isOver() const override {
    if (hasEnded_) return true;
    if (csp::Clock::now() - arrival_ < kMinAbandonedAge) return false;
    pollfd hangUp{.fd = call_.socket(), .events = POLLRDHUP, .revents = 0};
    return ::poll(&hangUp, 1, 0) > 0;
  }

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

  const Route& route_;
  raftnet::HttpCall call_;
  grpc::Request request_;
  const csp::TimePoint arrival_ = request_.came;  // restartTimeout() does not change it
  const TakeSlot takeSlot_;
  grpc::Slot slot_;
  std::shared_ptr<void> held_;
  bool hasEnded_ = false;
};

#if STAGE >= LEASE
// A call that may last long or have many responses. Each response is one line of JSON.
class JsonStream final : public grpc::Call {
 public:
  JsonStream(raftnet::HttpCall call, grpc::Request request)
      : route_(*routeOf(call.request().path)),
        chunks_(call.socket()),
        call_(std::move(call)),
        request_(std::move(request)) {}
  ~JsonStream() override { end({Code::Unavailable, "the server has stopped"}); }

  const grpc::Request& request() const override { return request_; }
  void answer(std::string_view message) override {
    std::optional<std::string> json = route_.response(message);
    if (!json) return end(statusOfUndecodable());
    call_.answer(successOf(*std::move(json)));
  }
  void holdUntilSent(const std::shared_ptr<void>& resource) override { held_ = resource; }
  bool send(std::string_view message) override {
    const std::optional<std::string> json = route_.response(message);
    if (!json) end(statusOfUndecodable());
    if (json) chunks_.write(R"({"result":)" + *json + "}\n");
    return json.has_value();
  }
  void end(grpc::Status status) override {
    if (chunks_.hasBegun() && !std::exchange(hasEnded_, true)) {
      const Json why = {
          {"grpc_code", status.code}, {"code", status.code}, {"message", status.message}};
      if (status.code != Code::Ok) chunks_.write(responseOf(200, {{"error", why}}).body);
      chunks_.end();
    }
    call_.answer(refusalOf(status));
  }
  bool hasRoom() override { return chunks_.flush(); }
  bool isOver() const override { return chunks_.isOver(); }
  bool postpone() override { return false; }

 private:
  const Route& route_;
  mutable Chunks chunks_;
  raftnet::HttpCall call_;
  const grpc::Request request_;
  std::shared_ptr<void> held_;
  bool hasEnded_ = false;
};

#endif
}  // namespace

bool isOfGateway(std::string_view path) {
  return path.starts_with("/v3/") || path.starts_with("/v3beta/");
}

std::variant<grpc::Request, grpc::Status> translate(const raftnet::HttpRequest& request) {
  const Route* route = routeOf(request.path);
  if (route == nullptr || request.method != "POST") {
    return grpc::Status{Code::Unimplemented,
                        "raftetcd does not serve " + request.method + " " + request.path};
  }
  grpc::Request call{.method = route->method, .came = request.came};
#if STAGE >= LEASE
  call.needsLeader = request.needsLeader;
#endif
  std::string wrong;
  if (route->request(parseRequest(request.body), call.message, wrong)) return call;
  if (wrong.empty())
    return grpc::Status{Code::InvalidArgument, "the body is not a valid JSON request"};
  return grpc::Status{Code::InvalidArgument,
                      "invalid value for " + wrong + "; keys and values are base64"};
}

void passOn(raftnet::HttpCall call, const grpc::Handle& handle) {
  passOn(std::move(call), handle, [] { return std::make_shared<bool>(); });  // no limit
}

void passOn(raftnet::HttpCall call, const grpc::Handle& handle, TakeSlot takeSlot) {
  auto asked = translate(call.request());
  if (const auto* status = std::get_if<grpc::Status>(&asked))
    return call.answer(refusalOf(*status));
#if STAGE >= LEASE
  if (auto& request = std::get<grpc::Request>(asked); staysOpen(request.method)) {
    return handle(std::make_unique<JsonStream>(std::move(call), std::move(request)));
  }
#endif
  handle(std::make_unique<JsonCall>(
      std::move(call), std::get<grpc::Request>(std::move(asked)), std::move(takeSlot)));
}

}  // namespace etcdserver
