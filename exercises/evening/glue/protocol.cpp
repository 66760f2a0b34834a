// Translates between raftcheck's lines of JSON and the structs of node.hpp.
#include "glue/protocol.hpp"

#include <cstdint>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "glue/bound_raft.hpp"
#include "glue/random.hpp"

using Json = nlohmann::json;

NLOHMANN_JSON_SERIALIZE_ENUM(Op,
                             {{Op::Read, "read"}, {Op::Write, "write"}, {Op::Cas, "cas"}})
NLOHMANN_JSON_SERIALIZE_ENUM(Role, {{Role::Follower, "follower"},
                                    {Role::Candidate, "candidate"},
                                    {Role::Leader, "leader"}})
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Request, client, number, op, key, value, expected)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Entry, term, request)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RequestVote, term, lastLogIndex, lastLogTerm)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RequestVoteReply, term, voteGranted)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AppendEntries, term, prevLogIndex, prevLogTerm,
                                   entries, leaderCommit)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AppendEntriesReply, term, success, matchIndex)

namespace evening {
namespace {

// In the order of the alternatives of Message.
constexpr const char* kMessageTypes[] = {"RequestVote", "RequestVoteReply",
                                         "AppendEntries", "AppendEntriesReply"};
constexpr const char* kTester = "tester";

// The number in the name of a node or a client: 2 for "n2".
int numberIn(const Json& name) {
  return std::atoi(name.get_ref<const std::string&>().c_str() + 1);
}

std::string nodeName(NodeId id) {
  return "n" + std::to_string(id);
}

std::string entryKey(size_t index) {
  return "log[" + std::to_string(index) + "]";
}

bool isSame(const Entry& a, const Entry& b) {
  auto fields = [](const Request& r) {
    return std::tie(r.client, r.number, r.op, r.key, r.value, r.expected);
  };
  return a.term == b.term && fields(a.request) == fields(b.request);
}

template <size_t kAlternative = 0>
std::optional<Message> messageIn(const Json& body) {
  if constexpr (kAlternative == std::variant_size_v<Message>) {
    return std::nullopt;
  } else if (body["type"] == kMessageTypes[kAlternative]) {
    return body.get<std::variant_alternative_t<kAlternative, Message>>();
  } else {
    return messageIn<kAlternative + 1>(body);
  }
}

Request requestIn(const Json& client, const Json& body) {
  Op op = body["type"];
  return {.client = numberIn(client),
          .number = body["msg_id"],
          .op = op,
          .key = body["key"],
          .value = body.value(op == Op::Cas ? "to" : "value", 0),
          .expected = body.value("from", 0)};
}

Json bodyOf(const Request& request, const Result& result) {
  auto error = [](int code) { return Json{{"type", "error"}, {"code", code}}; };
  if (result.status == Status::NotLeader) return error(11);
  if (result.status == Status::NoSuchKey) return error(20);
  if (result.status == Status::Mismatch) return error(22);
  if (request.op == Op::Read) return {{"type", "read_ok"}, {"value", result.value}};
  return {{"type", request.op == Op::Write ? "write_ok" : "cas_ok"}};
}

PersistentState stateIn(const Json& records) {
  PersistentState state;
  state.currentTerm = records.value("currentTerm", state.currentTerm);
  state.votedFor = records.value("votedFor", state.votedFor);
  while (records.contains(entryKey(state.log.size()))) {
    state.log.push_back(records[entryKey(state.log.size())]);
  }
  return state;
}

// One life of a node, from `init` to its crash.
class Life final : public Host {
 public:
  Life(const Json& init, const std::vector<std::string>& features)
      : random_{init["seed"]}, stored_(stateIn(init["records"])), synced_(stored_) {
    id = numberIn(init["node_id"]);
    for (const Json& name : init["node_ids"]) {
      if (numberIn(name) != id) peers.push_back(numberIn(name));
    }
    write(kTester,
          {{"type", "init_ok"}, {"in_reply_to", init["msg_id"]}, {"features", features}});
    raft_ = newRaft(*this);
  }

  std::vector<std::string> step(const Json& input) {
    now_ = input["now"];
    const Json& body = input["body"];
    if (body["type"] == "init") {
      raft_->start();
    } else if (body["type"] == "tick") {
      if (std::exchange(wake_, std::nullopt)) raft_->timeout();
    } else if (std::optional<Message> message = messageIn(body)) {
      raft_->receive(numberIn(input["src"]), *message);
    } else {
      raft_->request(requestIn(input["src"], body));
    }
    writeDone();
    return std::exchange(lines_, {});
  }

  void send(NodeId to, const Message& message) override {
    Json body = std::visit([](const auto& m) { return Json(m); }, message);
    body["type"] = kMessageTypes[message.index()];
    write(nodeName(to), body);
  }

  void reply(const Request& request, const Result& result) override {
    Json body = bodyOf(request, result);
    body["in_reply_to"] = request.number;
    write("c" + std::to_string(request.client), body);
  }

  void setTimer(int milliseconds) override { wake_ = now_ + milliseconds; }

  int random(int low, int high) override { return random_.between(low, high); }

  // Only the differences are sent to raftcheck, so a failure's page shows what changed.
  void store(const PersistentState& state) override {
    if (state.currentTerm != stored_.currentTerm) put("currentTerm", state.currentTerm);
    if (state.votedFor != stored_.votedFor) put("votedFor", state.votedFor);
    for (size_t i = 1; i < std::max(state.log.size(), stored_.log.size()); i++) {
      if (i >= state.log.size()) {
        put(entryKey(i), nullptr);
      } else if (i >= stored_.log.size() || !isSame(state.log[i], stored_.log[i])) {
        put(entryKey(i), state.log[i]);
      }
    }
    stored_ = state;
  }

  void sync() override {
    if (!std::exchange(hasUnsynced_, false)) return;
    write(kTester, {{"type", "sync"}});
    synced_ = stored_;
  }

  PersistentState load() override { return synced_; }

 private:
  void put(const std::string& key, const Json& value) {
    write(kTester, {{"type", "store"}, {"key", key}, {"value", value}});
    hasUnsynced_ = true;
  }

  void writeDone() {
    Json done{{"type", "done"}};
    if (wake_) done["wake"] = *wake_;
    if (std::optional<Report> report = raft_->report()) {
      done["state"] = {{"role", report->role},
                       {"term", report->term},
                       {"log", report->log},
                       {"commit", report->commit}};
    }
    write(kTester, done);
  }

  void write(const std::string& to, const Json& body) {
    lines_.push_back(R"({"src":")" + nodeName(id) + R"(","dest":")" + to +
                     R"(","body":)" + body.dump() + "}");
  }

  Random random_;
  PersistentState stored_;
  PersistentState synced_;
  bool hasUnsynced_ = false;
  std::int64_t now_ = 0;
  std::optional<std::int64_t> wake_;
  std::vector<std::string> lines_;
  std::unique_ptr<BoundRaft> raft_;
};

class RestartingNode final : public ProtocolNode {
 public:
  explicit RestartingNode(std::vector<std::string> features)
      : features_(std::move(features)) {
    features_.emplace_back("reset");
  }

  std::vector<std::string> step(std::string_view line) override {
    const Json input = Json::parse(line);
    const Json& body = input["body"];
    if (body["type"] == "init") life_ = std::make_unique<Life>(body, features_);
    return life_->step(input);
  }

 private:
  std::vector<std::string> features_;
  std::unique_ptr<Life> life_;
};

}  // namespace

std::unique_ptr<ProtocolNode> newProtocolNode(std::vector<std::string> features) {
  return std::make_unique<RestartingNode>(std::move(features));
}

}  // namespace evening
