// Translates between raftcheck's lines of JSON and the structs of node.hpp.
#include "glue/protocol.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "glue/bound_raft.hpp"
#include "glue/random.hpp"

namespace evening {
namespace {

// Fields keep their order, because raftcheck shortens a long message at its end.
using Json = nlohmann::ordered_json;

constexpr const char* kOps[] = {"read", "write", "cas"};
constexpr const char* kRoles[] = {"follower", "candidate", "leader"};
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

Op opNamed(std::string_view name) {
  return static_cast<Op>(std::find(kOps, std::end(kOps) - 1, name) - kOps);
}

// An entry is one short text, such as "term 2: c1#5 write key=1 value=7".
std::string textOf(const Entry& entry) {
  const Request& request = entry.request;
  std::string text =
      "term " + std::to_string(entry.term) + ": c" + std::to_string(request.client) +
      "#" + std::to_string(request.number) + " " + kOps[static_cast<int>(request.op)] +
      " key=" + std::to_string(request.key);
  if (request.op != Op::Read) text += " value=" + std::to_string(request.value);
  if (request.op == Op::Cas) text += " expected=" + std::to_string(request.expected);
  return text;
}

Entry entryIn(const Json& text) {
  Entry entry;
  Request& request = entry.request;
  char op[8] = "";
  std::sscanf(text.get_ref<const std::string&>().c_str(),
              "term %d: c%d#%d %7s key=%d value=%d expected=%d", &entry.term,
              &request.client, &request.number, op, &request.key, &request.value,
              &request.expected);
  request.op = opNamed(op);
  return entry;
}

Json bodyOf(const Message& message) {
  Json body;
  body["type"] = kMessageTypes[message.index()];
  body["term"] = std::visit([](const auto& m) { return m.term; }, message);
  if (auto* m = std::get_if<RequestVote>(&message)) {
    body["lastLogIndex"] = m->lastLogIndex;
    body["lastLogTerm"] = m->lastLogTerm;
  } else if (auto* m = std::get_if<RequestVoteReply>(&message)) {
    body["voteGranted"] = m->voteGranted;
  } else if (auto* m = std::get_if<AppendEntries>(&message)) {
    body["prevLogIndex"] = m->prevLogIndex;
    body["prevLogTerm"] = m->prevLogTerm;
    body["leaderCommit"] = m->leaderCommit;
    Json& entries = body["entries"] = Json::array();
    for (const Entry& entry : m->entries) entries.push_back(textOf(entry));
  } else if (auto* m = std::get_if<AppendEntriesReply>(&message)) {
    body["success"] = m->success;
    body["matchIndex"] = m->matchIndex;
  }
  return body;
}

Message messageIn(const std::string& type, const Json& body) {
  const Term term = body["term"];
  if (type == "RequestVote")
    return RequestVote{term, body["lastLogIndex"], body["lastLogTerm"]};
  if (type == "RequestVoteReply") return RequestVoteReply{term, body["voteGranted"]};
  if (type == "AppendEntriesReply")
    return AppendEntriesReply{term, body["success"], body["matchIndex"]};
  AppendEntries m{
      term, body["prevLogIndex"], body["prevLogTerm"], {}, body["leaderCommit"]};
  for (const Json& entry : body["entries"]) m.entries.push_back(entryIn(entry));
  return m;
}

Request requestIn(const Json& client, const Json& body) {
  const Op op = opNamed(body["type"].get_ref<const std::string&>());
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
    state.log.push_back(entryIn(records[entryKey(state.log.size())]));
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
    const auto& type = body["type"].get_ref<const std::string&>();
    if (type == "init") {
      raft_->start();
    } else if (type == "tick") {
      if (std::exchange(wake_, std::nullopt)) raft_->timeout();
    } else if (body.contains("term")) {
      raft_->receive(numberIn(input["src"]), messageIn(type, body));
    } else {
      raft_->request(requestIn(input["src"], body));
    }
    writeDone();
    return std::exchange(lines_, {});
  }

  void send(NodeId to, const Message& message) override {
    write(nodeName(to), bodyOf(message));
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
        put(entryKey(i), textOf(state.log[i]));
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
    Json done;
    done["type"] = "done";
    if (wake_) done["wake"] = *wake_;
    if (std::optional<Report> report = raft_->report()) {
      Json& state = done["state"];
      state["role"] = kRoles[static_cast<int>(report->role)];
      state["term"] = report->term;
      state["log"] = report->log;
      state["commit"] = report->commit;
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
