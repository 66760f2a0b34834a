// Forwards requests to the leader. Tested by etcdserver/services/leases_test.cpp.
#include <chrono>

#include "csp/select.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/peer_routes.hpp"
#endif
#include "etcdserver/peers/primary.hpp"
#include "rafthttp/client_pool.hpp"

namespace etcdserver {
namespace {

constexpr const char* kPath = "/leader/questions";
constexpr const char* kProtobuf = "application/protobuf";
constexpr std::size_t kMaxForwardedBytes = 4U << 20U;
constexpr std::chrono::milliseconds kRetryInterval{20};

}  // namespace

Result<Answers> Primary::ask(const csp::Context& ctx, const Questions& questions) {
  server::Server& server = service_.server;
#if STAGE >= JOIN_ETCD
  Renewals renewed;
  const auto askPeer = [&](raft::NodeId lead) {
    return isEtcd(server, lead) ? forwardToEtcd(ctx, lead, questions, renewed)
                                : forward(lead, questions);
  };
#else
  const auto askPeer = [&](raft::NodeId lead) { return forward(lead, questions); };
#endif
  Error error;
  while (!error) {
    const raft::NodeId lead = server.lead();
    auto answers = leads() ? askLocally(ctx, questions) : askPeer(lead);
    if (answers) return *std::move(answers);
    csp::select(csp::recv(csp::after(kRetryInterval), [] {}),
                csp::recv(ctx.done(), [&] { error = ctx.err(); }),
                csp::recv(server.done(), [&] { error = base::Errc::Stopped; }));
  }
  return server.lead() == raft::kNone ? pb::Errc::NoLeader : error;
}

std::optional<Answers> Primary::askLocally(const csp::Context& ctx,
                                           const Questions& questions) {
  using Reply = std::optional<Answers>;
#if STAGE >= JOIN_ETCD
  // The pause lasts until the new member is in the cluster, and policy() can see it.
  if (questions.clearsCheckpoints) noCheckpointsUntil_ = clock_() + 60'000;
#endif
  const Queued queued{questions, csp::Channel<Answers>::make(1, "answers")};
  if (!csp::select(csp::send(queue_, queued, [] { return true; }),
                   csp::otherwise([] { return false; }))) {
    return std::nullopt;
  }
  const auto none = [] { return Reply(); };
  return csp::select(csp::recv(queued.reply, [](Reply reply) { return reply; }),
                     csp::recv(ctx.done(), none),
                     csp::recv(service_.server.done(), none));
}

// A leader that does not respond within an election timeout is about to be replaced.
// Waiting any longer would let the leases expire at its successor.
std::optional<Answers> Primary::forward(raft::NodeId lead,
                                        const Questions& questions) const {
  const rafthttp::Config& config = service_.server.peer();
  for (const server::MemberInfo& member : service_.server.members()) {
    if (member.id != lead) continue;
    for (const std::string& url : member.peerUrls) {
      const auto client = rafthttp::borrowClient(config, url);
      client->set_connection_timeout(service_.electionTimeout());
      client->set_read_timeout(service_.electionTimeout());
      const httplib::Result result = client->Post(
          kPath, rafthttp::headersOf(config, lead), pb::marshal(questions), kProtobuf);
      if (!result || result->status != 200) continue;
      auto answers = pb::unmarshal<Answers>(result->body);
      if (answers && answers->keepAlives.size() == questions.keepAlives.size()) {
        return *std::move(answers);
      }
    }
  }
  return std::nullopt;
}

#if STAGE >= JOIN_ETCD
std::optional<Answers> Primary::forwardToEtcd(const csp::Context& ctx, raft::NodeId lead,
                                              const Questions& questions,
                                              Renewals& renewed) const {
  for (const server::MemberInfo& member : service_.server.members()) {
    if (member.id != lead) continue;
    for (const std::string& url : member.peerUrls) {
      const auto borrow = [&] {
        auto client = rafthttp::borrowClient(service_.server.peer(), url);
        client->set_connection_timeout(service_.electionTimeout());
        client->set_read_timeout(service_.electionTimeout());
        return client;
      };
      if (auto answers = askEtcdWith(ctx, borrow, questions, renewed)) return answers;
    }
  }
  return std::nullopt;
}

#endif
// A follower rejects forwarded requests, so that a request cannot travel in a loop.
void Primary::handle(httplib::Server& peers) {
#if STAGE >= JOIN_ETCD
  handleEtcdRoutes(peers, service_, [this](const Questions& questions) {
    const auto [ctx, cancel] = csp::withTimeout({}, service_.electionTimeout());
    auto answers = askLocally(ctx, questions);
    cancel();
    return answers;
  });
#endif
  peers.Post(kPath, [this](const httplib::Request& request, httplib::Response& response,
                           const httplib::ContentReader& read) {
    const auto body = rafthttp::bodyOf(read, kMaxForwardedBytes);
    const auto questions = pb::unmarshal<Questions>(body.value_or(""));
    const bool isOurs = request.get_header_value("X-Etcd-Cluster-ID") ==
                        raft::hex(service_.server.peer().clusterId);
    if (!isOurs || !body || !questions) {
      return rafthttp::answer(response, 400,
                              "invalid lease request, or cluster ID mismatch");
    }
    const auto [ctx, cancel] = csp::withTimeout({}, service_.electionTimeout());
    const auto answers = askLocally(ctx, *questions);
    cancel();
    if (!answers) return rafthttp::answer(response, 503, "this member is not the leader");
    response.set_content(pb::marshal(*answers), kProtobuf);
  });
}

}  // namespace etcdserver
