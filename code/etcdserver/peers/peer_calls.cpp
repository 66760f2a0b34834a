// Calls the routes of an etcd that leads. Tested by
// etcdserver/peers/peer_routes_test.cpp.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "etcdserver/peers/peer_routes.hpp"
#include "rafthttp/client_pool.hpp"

namespace etcdserver {
namespace {

// Returns etcd's response, `ifGone` if the lease does not exist, or nothing to retry. A
// witness responds to every unknown route with 404, so the status alone proves nothing.
template <class Response, class Request>
std::optional<Response> postToEtcd(httplib::Client& client, const char* path,
                                   const Request& request, Response ifGone) {
  const httplib::Result result =
      client.Post(path, pb::marshal(request), "application/protobuf");
  if (!result) return std::nullopt;
  if (result->status == 404 && result->body.starts_with(kLeaseNotFoundText))
    return ifGone;
  auto response = pb::unmarshal<Response>(result->body);
  if (result->status != 200 || !response) return std::nullopt;
  return *std::move(response);
}

// etcd takes one keep-alive per request, so several threads send the missing keep-alives,
// each on its own connection. A thread stops at its first failure.
void renewAtEtcd(const csp::Context& ctx, const BorrowEtcdClient& connect,
                 const Questions& questions, Renewals& renewed) {
  constexpr std::size_t kRequestsPerConnection = 16;  // fewer do not repay a handshake
  const auto missing = static_cast<std::size_t>(
      std::ranges::count_if(renewed, [](auto& each) { return !each; }));
  if (missing == 0) return;
  csp::Atomic<std::size_t> next = 0;
  const auto send = [&] {
    const auto client = connect();
    client->set_keep_alive(true);
    for (std::size_t i = next++; i < renewed.size() && !ctx.err(); i = next++) {
      if (renewed[i]) continue;
      const pb::LeaseKeepAliveRequest& request = questions.keepAlives[i];
      renewed[i] = postToEtcd(*client, kRenewPath, request,
                              pb::LeaseKeepAliveResponse{.id = request.id});
      if (!renewed[i]) return;
    }
  };
  const std::size_t connections =
      std::min(missing / kRequestsPerConnection, kMaxConnectionsToEtcd);
  std::vector<csp::Thread> others;
  while (others.size() + 1 < connections) others.emplace_back(send);
  send();
  for (csp::Thread& thread : others) thread.join();
}

grpc::Status statusOfPromotion(const httplib::Response& response) {
  const std::string text = response.body.substr(0, response.body.find('\n'));
  if (response.status == 200) return {};
  if (response.status == 404) return statusOf(rafthttp::Errc::MemberRemoved);
  if (response.status == 408) return statusOf(base::Errc::DeadlineExceeded);
  if (response.status != 412) {
    return {grpc::Code::Unknown,
            "send the promotion to the leader, an etcd, which has rejected the forwarded "
            "request: " +
                text};
  }
  const bool isBehind = text.ends_with("in sync with leader");
  return {grpc::Code::FailedPrecondition,
          isBehind ? text : "etcdserver: can only promote a learner member"};
}

}  // namespace

bool isEtcd(const server::Server& server, raft::NodeId id) {
  return std::ranges::any_of(server.versions().peers,
                             [id](const server::KnownPeer& peer) {
                               return peer.id == id && peer.reported &&
                                      peer.reported->program == server::PeerProgram::Etcd;
                             });
}

std::optional<Answers> askEtcdWith(const csp::Context& ctx,
                                   const BorrowEtcdClient& connect,
                                   const Questions& questions, Renewals& renewed) {
  if (questions.learner != raft::kNone) return std::nullopt;  // see promoteAtEtcd
  renewed.resize(questions.keepAlives.size());
  renewAtEtcd(ctx, connect, questions, renewed);
  Answers answers;
  for (const auto& response : renewed) {
    if (!response) return std::nullopt;
    answers.keepAlives.push_back(*response);
  }
  if (!questions.timeToLive) return answers;
  if (ctx.err()) return std::nullopt;
  const auto found =
      postToEtcd(*connect(), kTimeToLivePath,
                 LeaseInternal<pb::LeaseTimeToLiveRequest>{*questions.timeToLive},
                 LeaseInternal<pb::LeaseTimeToLiveResponse>{
                     {.id = questions.timeToLive->id, .ttl = -1}});
  // An older etcd that has stopped leading reports 292 years instead of an error.
  constexpr std::int64_t kForeverSeconds = 9'200'000'000;
  if (!found || found->message.ttl > kForeverSeconds) return std::nullopt;
  answers.timeToLive = found->message;
  return answers;
}

std::optional<Answers> askEtcd(const csp::Context& ctx, const ConnectToEtcd& connect,
                               const Questions& questions, Renewals& renewed) {
  return askEtcdWith(ctx, connect, questions, renewed);
}

grpc::Status promoteAtEtcd(const server::Server& server, raft::NodeId leader,
                           raft::NodeId learner, const std::string& token) {
  httplib::Headers headers;
  if (!token.empty()) headers.emplace("Authorization", token);
  for (const server::MemberInfo& member : server.members()) {
    if (member.id != leader) continue;
    for (const std::string& url : member.peerUrls) {
      const httplib::Result result =
          rafthttp::borrowClient(server.peer(), url)
              ->Post(base::text(kPromotePath, learner), headers, "", "text/plain");
      if (result) return statusOfPromotion(*result);
    }
  }
  return statusOf(base::Errc::DeadlineExceeded);
}

}  // namespace etcdserver
