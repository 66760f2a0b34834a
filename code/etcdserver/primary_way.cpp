// The way to the leader. Tested by etcdserver/leases_test.cpp.
#include <chrono>

#include "csp/select.hpp"
#include "etcdserver/primary.hpp"
#include "rafthttp/http.hpp"

namespace etcdserver {
namespace {

constexpr const char* kPath = "/leader/questions";
constexpr const char* kProtobuf = "application/protobuf";
constexpr std::size_t kMostAsked = 4U << 20U;  // bytes
constexpr std::chrono::milliseconds kLookAgain{20};

}  // namespace

Result<Answers> Primary::ask(const csp::Context& ctx, const Questions& questions) {
  server::Server& server = service_.server;
  Error error;
  while (!error) {
    auto answers = leads() ? askHere(ctx, questions) : askThere(server.lead(), questions);
    if (answers) return *std::move(answers);
    csp::select(csp::recv(csp::after(kLookAgain), [] {}),
                csp::recv(ctx.done(), [&] { error = ctx.err(); }),
                csp::recv(server.done(), [&] { error = base::Errc::Stopped; }));
  }
  return server.lead() == raft::kNone ? pb::Errc::NoLeader : error;
}

std::optional<Answers> Primary::askHere(const csp::Context& ctx,
                                        const Questions& questions) {
  using Reply = std::optional<Answers>;
  const Asked asked{questions, csp::Channel<Answers>::make(1, "answers")};
  if (!csp::select(csp::send(asked_, asked, [] { return true; }),
                   csp::otherwise([] { return false; }))) {
    return std::nullopt;
  }
  const auto none = [] { return Reply(); };
  return csp::select(csp::recv(asked.reply, [](Reply reply) { return reply; }),
                     csp::recv(ctx.done(), none),
                     csp::recv(service_.server.done(), none));
}

// A leader that is silent for an election timeout is about to have a successor. To wait
// for it any longer would let the leases run out there.
std::optional<Answers> Primary::askThere(raft::NodeId lead,
                                         const Questions& questions) const {
  const rafthttp::Config& config = service_.server.peer();
  for (const server::MemberInfo& member : service_.server.members()) {
    if (member.id != lead) continue;
    for (const std::string& url : member.peerUrls) {
      const auto client = rafthttp::newClient(url, config.tls);
      client->set_connection_timeout(service_.electionTimeout());
      client->set_read_timeout(service_.electionTimeout());
      const httplib::Result said = client->Post(kPath, rafthttp::headersOf(config, lead),
                                                pb::marshal(questions), kProtobuf);
      if (!said || said->status != 200) continue;
      auto answers = pb::unmarshal<Answers>(said->body);
      if (answers && answers->keepAlives.size() == questions.keepAlives.size()) {
        return *std::move(answers);
      }
    }
  }
  return std::nullopt;
}

// Whoever doesn't lead refuses, so that nothing goes round in a circle.
void Primary::handle(httplib::Server& peers) {
  peers.Post(kPath, [this](const httplib::Request& request, httplib::Response& response,
                           const httplib::ContentReader& read) {
    const auto body = rafthttp::bodyOf(read, kMostAsked);
    const auto questions = pb::unmarshal<Questions>(body.value_or(""));
    const bool isOurs = request.get_header_value("X-Etcd-Cluster-ID") ==
                        raft::hex(service_.server.peer().clusterId);
    if (!isOurs || !body || !questions) {
      return rafthttp::answer(response, 400,
                              "invalid lease request, or cluster ID mismatch");
    }
    const auto [ctx, cancel] = csp::withTimeout({}, service_.electionTimeout());
    const auto answers = askHere(ctx, *questions);
    cancel();
    if (!answers) return rafthttp::answer(response, 503, "this member is not the leader");
    response.set_content(pb::marshal(*answers), kProtobuf);
  });
}

}  // namespace etcdserver
