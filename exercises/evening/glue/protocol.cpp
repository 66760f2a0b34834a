// Translates between raftcheck's lines of JSON and the structs of node.hpp.
//
// A check spends much of its time here. Outputs are therefore written as text, without a
// tree of JSON values; none of their strings contains a character that needs escaping.
#include "glue/protocol.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>
#include <type_traits>
#include <utility>

#include "glue/bound_raft.hpp"
#include "glue/random.hpp"

namespace evening {
namespace {

using Json = nlohmann::json;

constexpr const char* kOps[] = {"read", "write", "cas"};
constexpr const char* kRoles[] = {"follower", "candidate", "leader"};
constexpr const char* kTester = "tester";
constexpr size_t kUsualLineBytes = 160;

// Joins strings, integers and Booleans.
template <typename... Parts>
std::string join(const Parts&... parts) {
  std::string text;
  text.reserve(kUsualLineBytes);
  auto append = [&]<typename Part>(const Part& part) {
    if constexpr (std::is_same_v<Part, bool>) {
      text += part ? "true" : "false";
    } else if constexpr (std::is_integral_v<Part>) {
      char digits[20];
      text.append(digits, std::to_chars(digits, std::end(digits), part).ptr - digits);
    } else {
      text += part;
    }
  };
  (append(parts), ...);
  return text;
}

// A JSON array, with `textOf(item)` for each item.
template <typename Items, typename TextOf>
std::string arrayOf(const Items& items, TextOf textOf) {
  std::string text = "[";
  for (const auto& item : items) {
    if (text.size() > 1) text += ',';
    text += textOf(item);
  }
  return text += ']';
}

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

// An entry is one short JSON string, such as "term 2: c1#5 write key=1 value=7".
std::string textOf(const Entry& entry) {
  const Request& request = entry.request;
  std::string text =
      join("\"term ", entry.term, ": c", request.client, "#", request.number, " ",
           kOps[static_cast<int>(request.op)], " key=", request.key);
  if (request.op != Op::Read) text += " value=" + std::to_string(request.value);
  if (request.op == Op::Cas) text += " expected=" + std::to_string(request.expected);
  return text += '"';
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

std::string fieldsOf(const RequestVote& m) {
  return join(R"("type":"RequestVote","term":)", m.term, R"(,"lastLogIndex":)",
              m.lastLogIndex, R"(,"lastLogTerm":)", m.lastLogTerm);
}

std::string fieldsOf(const RequestVoteReply& m) {
  return join(R"("type":"RequestVoteReply","term":)", m.term, R"(,"voteGranted":)",
              m.voteGranted);
}

// The entries come last, because raftcheck shortens a long message at its end.
std::string fieldsOf(const AppendEntries& m) {
  return join(R"("type":"AppendEntries","term":)", m.term, R"(,"prevLogIndex":)",
              m.prevLogIndex, R"(,"prevLogTerm":)", m.prevLogTerm, R"(,"leaderCommit":)",
              m.leaderCommit, R"(,"entries":)", arrayOf(m.entries, textOf));
}

std::string fieldsOf(const AppendEntriesReply& m) {
  return join(R"("type":"AppendEntriesReply","term":)", m.term, R"(,"success":)",
              m.success, R"(,"matchIndex":)", m.matchIndex);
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

std::string fieldsOf(const Request& request, const Result& result) {
  auto error = [](int code) { return join(R"("type":"error","code":)", code); };
  if (result.status == Status::NotLeader) return error(11);
  if (result.status == Status::NoSuchKey) return error(20);
  if (result.status == Status::Mismatch) return error(22);
  if (request.op == Op::Read) return join(R"("type":"read_ok","value":)", result.value);
  return request.op == Op::Write ? R"("type":"write_ok")" : R"("type":"cas_ok")";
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

// One run of a node, from `init` to its crash.
class Life final : public Host {
 public:
  Life(const Json& init, const std::vector<std::string>& features)
      : random_{init["seed"]}, stored_(stateIn(init["records"])), synced_(stored_) {
    id = numberIn(init["node_id"]);
    for (const Json& name : init["node_ids"]) {
      if (numberIn(name) != id) peers.push_back(numberIn(name));
    }
    write(kTester, R"("type":"init_ok","in_reply_to":)", init["msg_id"].get<int>(),
          R"(,"features":)", Json(features).dump());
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
    std::visit([&](const auto& m) { write(nodeName(to), fieldsOf(m)); }, message);
  }

  void reply(const Request& request, const Result& result) override {
    write("c" + std::to_string(request.client), fieldsOf(request, result),
          R"(,"in_reply_to":)", request.number);
  }

  void setTimer(int milliseconds) override { wake_ = now_ + milliseconds; }

  int random(int low, int high) override { return random_.between(low, high); }

  // Only the differences are sent to raftcheck, so a failure's page shows what changed.
  void store(const PersistentState& state) override {
    if (state.currentTerm != stored_.currentTerm) put("currentTerm", state.currentTerm);
    if (state.votedFor != stored_.votedFor) put("votedFor", state.votedFor);
    for (size_t i = 1; i < std::max(state.log.size(), stored_.log.size()); i++) {
      if (i >= state.log.size()) {
        put(entryKey(i), "null");
      } else if (i >= stored_.log.size() || !isSame(state.log[i], stored_.log[i])) {
        put(entryKey(i), textOf(state.log[i]));
      }
    }
    stored_ = state;
  }

  void sync() override {
    if (!std::exchange(hasUnsynced_, false)) return;
    write(kTester, R"("type":"sync")");
    synced_ = stored_;
  }

  PersistentState load() override { return synced_; }

 private:
  template <typename Value>
  void put(const std::string& key, const Value& value) {
    write(kTester, R"("type":"store","key":")", key, R"(","value":)", value);
    hasUnsynced_ = true;
  }

  void writeDone() {
    std::string fields = join(R"("type":"done")");
    if (wake_) fields += join(R"(,"wake":)", *wake_);
    if (std::optional<Report> report = raft_->report()) {
      auto number = [](Term term) { return std::to_string(term); };
      fields += join(R"(,"state":{"role":")", kRoles[static_cast<int>(report->role)],
                     R"(","term":)", report->term, R"(,"log":)",
                     arrayOf(report->log, number), R"(,"commit":)", report->commit, "}");
    }
    write(kTester, fields);
  }

  // Writes a line whose body has these fields.
  template <typename... Parts>
  void write(const std::string& to, const Parts&... fields) {
    lines_.push_back(
        join(R"({"src":"n)", id, R"(","dest":")", to, R"(","body":{)", fields..., "}}"));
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
