// Serves the routes for etcds. Tested by etcdserver/peers/peer_routes_test.cpp.
#include "etcdserver/peers/peer_routes.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "etcdserver/peers/digests.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/maintenance.hpp"
#include "rafthttp/http.hpp"

namespace etcdserver {
namespace {

constexpr std::size_t kMaxPeerRequestBytes = 64U << 10U;

// Returns the answers, or sets an error response that makes etcd retry.
template <class Request, class ToQuestions>
std::optional<Answers> askFor(const std::string& body, const AskAsLeader& ask,
                              httplib::Response& response, ToQuestions toQuestions) {
  const auto request = pb::unmarshal<Request>(body);
  std::optional<Answers> answers = request ? ask(toQuestions(*request)) : std::nullopt;
  if (!request) rafthttp::answer(response, 400, "error unmarshalling request");
  if (request && !answers) rafthttp::answer(response, 503, "not a primary lessor");
  return answers;
}

void serveRenewal(const std::string& body, const AskAsLeader& ask,
                  httplib::Response& response) {
  const auto answers = askFor<pb::LeaseKeepAliveRequest>(
      body, ask, response, [](const auto& r) { return Questions{.keepAlives = {r}}; });
  if (!answers) return;
  const pb::LeaseKeepAliveResponse& renewed = answers->keepAlives.front();
  if (renewed.ttl <= 0) return rafthttp::answer(response, 404, kLeaseNotFoundText);
  response.set_content(pb::marshal(renewed), "application/protobuf");
}

void serveTimeToLive(const std::string& body, const AskAsLeader& ask,
                     httplib::Response& response) {
  const auto answers = askFor<LeaseInternal<pb::LeaseTimeToLiveRequest>>(
      body, ask, response,
      [](const auto& r) { return Questions{.timeToLive = r.message}; });
  if (!answers) return;
  const LeaseInternal<pb::LeaseTimeToLiveResponse> found{answers->timeToLive};
  if (found.message.ttl < 0) return rafthttp::answer(response, 404, kLeaseNotFoundText);
  response.set_content(pb::marshal(found), "application/protobuf");
}

// etcd tells the two reasons for status 412 apart by their texts.
void servePromotion(const Service& service, const httplib::Request& request,
                    httplib::Response& response) {
  const std::string digits = request.matches[1];
  pb::MemberRequest learner;  // an ID that is too large stays 0, which is no member
  std::from_chars(digits.data(), digits.data() + digits.size(), learner.id);
  const grpc::Status status =
      service.localCalls
          ->call(kMemberPromote, pb::marshal(learner),
                 {.token = grpc::tokenIn(request.get_header_value("Authorization"))})
          .status;
  if (status.code == grpc::Code::Ok) {
    return response.set_content(toJson(service.server.members()), "application/json");
  }
  if (status.code == grpc::Code::NotFound) {
    return rafthttp::answer(response, 404, "membership: ID not found");
  }
  if (status.message.ends_with("a learner member")) {
    return rafthttp::answer(response, 412,
                            "membership: can only promote a learner member");
  }
  const bool isBehind = status.message.ends_with("in sync with leader");
  const bool hasTimedOut = status == statusOf(base::Errc::DeadlineExceeded);
  rafthttp::answer(response, isBehind ? 412 : hasTimedOut ? 408 : 500, status.message);
}

// Names this member's cluster in the response, and rejects a request from another one.
bool admitPeer(const Service& service, const httplib::Request& request,
               httplib::Response& response) {
  const std::string cluster = raft::hex(service.server.peer().clusterId);
  const std::string theirs = request.get_header_value(kClusterIdHeader);
  response.set_header(kClusterIdHeader, cluster);
  if (theirs.empty() || theirs == cluster) return true;
  rafthttp::answer(response, 412, "cluster ID mismatch");
  return false;
}

void serveSum(const Service& service, const httplib::Request& request,
              httplib::Response& response) {
  if (!admitPeer(service, request, response)) return;
  const std::string digits = request.matches[1];
  std::int64_t revision = INT64_MAX;  // a revision that is too large stays the largest
  std::from_chars(digits.data(), digits.data() + digits.size(), revision);
  const auto [position, view] = service.backend.read(
      [](const apply::State& state) { return std::pair(positionOf(state), state.kv); });
  const PeerReport report{position, sumAt(view, std::min(revision, view.currentRev()))};
  response.set_content(encodeSumResponse(report), "application/json");
}

// Unlike the JSON gateway, this route encodes 64-bit integers as numbers.
void serveHash(const Service& service, const httplib::Request& request,
               const std::string& body, httplib::Response& response) {
  if (!admitPeer(service, request, response)) return;
  const auto json = nlohmann::json::parse(body, nullptr, false);
  const auto revision = json.find("revision");
  const bool hasRevision = revision != json.end();
  if (!json.is_object() || (hasRevision && !revision->is_number_integer())) {
    return rafthttp::answer(response, 400, "error unmarshalling request");
  }
  const pb::HashKVRequest asked{.revision =
                                    hasRevision ? revision->get<std::int64_t>() : 0};
  const auto [status, message] =
      service.localCalls->call(kHashKV, pb::marshal(asked), {.isMember = true});
  if (status.code != grpc::Code::Ok) {  // etcd looks for the text of mvcc's error
    return rafthttp::answer(response, status.code == grpc::Code::OutOfRange ? 400 : 503,
                            status.message);
  }
  const pb::HashKVResponse hash = *pb::unmarshal<pb::HashKVResponse>(message);
  const nlohmann::json out = {{"header", {{"revision", hash.header.revision}}},
                              {"hash", hash.hash},
                              {"compact_revision", hash.compactRevision},
                              {"hash_revision", hash.hashRevision}};
  response.set_content(out.dump(), "application/json");
}

}  // namespace

void handleEtcdRoutes(httplib::Server& peers, const Service& service, AskAsLeader ask) {
  const auto post = [&peers](const std::string& path, auto serve) {
    peers.Post(path, [serve](const httplib::Request& request, httplib::Response& response,
                             const httplib::ContentReader& read) {
      const auto body = rafthttp::bodyOf(read, kMaxPeerRequestBytes);
      if (!body) return rafthttp::answer(response, 413, "request body too large");
      serve(request, *body, response);
    });
  };
  post(kRenewPath,
       [ask](auto&, auto& body, auto& response) { serveRenewal(body, ask, response); });
  post(kTimeToLivePath, [ask = std::move(ask)](auto&, auto& body, auto& response) {
    serveTimeToLive(body, ask, response);
  });
  post(kPromotePath + std::string("([0-9]{1,20})"),
       [service](auto& request, auto&, auto& response) {
         servePromotion(service, request, response);
       });
  post(rafthttp::kHashPath, [service](auto& request, auto& body, auto& response) {
    serveHash(service, request, body, response);
  });
  peers.Get(
      kSumPath + std::string("([0-9]{1,20})"),
      [service](auto& request, auto& response) { serveSum(service, request, response); });
}

}  // namespace etcdserver
